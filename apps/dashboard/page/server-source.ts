// The dashboard's server as a source: server-sent events in, POST requests out.

import type { Update } from '@slotmesh/observer';
import type { Source } from './source.ts';

/** The server sends an update every second. A longer silence means that it hangs, or that the network is gone. */
const SILENT_SECONDS_MAX = 5;
const ACTION_TIMEOUT_MS = 10_000;

/** A route beside the page. `fetch` refuses the page's own URL if that contains a password. */
const urlOf = (route: string): URL => new URL(route, location.origin + location.pathname);

/** Resolves with the answer, whatever its status. */
export async function post<Answer>(
  route: string,
  body: object,
  signal: AbortSignal,
): Promise<Answer> {
  const headers = { 'Content-Type': 'application/json' };
  const request = { method: 'POST', headers, body: JSON.stringify(body), signal };
  return (await fetch(urlOf(route), request)).json();
}

export const serverSource: Source = {
  // EventSource neither notices silence nor retries after an HTTP error, so one timer does both.
  // The timer counts its ticks, so a tab that was frozen does not blame the server.
  subscribe(onUpdate, onLost) {
    let silentSeconds = 0;
    // Updates that arrive together are delivered in one task. The page draws once for them, so a slow device catches up.
    const arrived: Update[] = [];
    const deliver = (): void => {
      for (const update of arrived.splice(0)) onUpdate(update);
    };
    const drop = (): void => {
      events.close();
      deliver();
      onLost();
    };
    const connect = (): EventSource => {
      silentSeconds = 0;
      const opened = new EventSource(urlOf('events'));
      opened.onerror = drop;
      opened.onmessage = ({ data }) => {
        silentSeconds = 0;
        if (arrived.push(JSON.parse(data)) === 1) setTimeout(deliver);
      };
      return opened;
    };
    let events = connect();
    const timer = setInterval(() => {
      if (events.readyState === EventSource.CLOSED) events = connect();
      else if (++silentSeconds > SILENT_SECONDS_MAX) drop();
    }, 1000);
    return () => {
      clearInterval(timer);
      arrived.length = 0;
      events.close();
    };
  },

  async act(action) {
    try {
      return await post('actions', action, AbortSignal.timeout(ACTION_TIMEOUT_MS));
    } catch {
      const reason = "The dashboard's server has not answered. The action may have begun.";
      return { isAccepted: false, reason };
    }
  },
};
