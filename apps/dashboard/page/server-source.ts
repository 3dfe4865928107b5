// The dashboard's server as a source: server-sent events in, POST requests out.

import type { Source } from './source.ts';

/** The server sends an update every second. A longer silence means that it hangs, or that the network is gone. */
const SILENCE_MS_MAX = 5000;
const RECONNECT_DELAY_MS = 1000;
const ACTION_TIMEOUT_MS = 10_000;

/** A route beside the page. `fetch` refuses the page's own URL if that contains a password. */
const urlOf = (route: string): URL => new URL(route, location.origin + location.pathname);

export const serverSource: Source = {
  // EventSource neither notices silence nor retries after an HTTP error, so one timer does both.
  subscribe(onUpdate, onLost) {
    let events: EventSource;
    let timer = 0;
    const schedule = (task: () => void, delayMs: number): void => {
      clearTimeout(timer);
      timer = window.setTimeout(task, delayMs);
    };
    const reconnect = (): void => {
      events.close();
      onLost();
      schedule(connect, RECONNECT_DELAY_MS);
    };
    const connect = (): void => {
      events = new EventSource(urlOf('events'));
      events.onerror = reconnect;
      events.onmessage = ({ data }) => {
        schedule(reconnect, SILENCE_MS_MAX);
        onUpdate(JSON.parse(data));
      };
      schedule(reconnect, SILENCE_MS_MAX);
    };
    connect();
    return () => {
      clearTimeout(timer);
      events.close();
    };
  },

  async act(action) {
    try {
      const response = await fetch(urlOf('actions'), {
        method: 'POST',
        headers: { 'Content-Type': 'application/json' },
        body: JSON.stringify(action),
        signal: AbortSignal.timeout(ACTION_TIMEOUT_MS),
      });
      return await response.json();
    } catch {
      const reason = "The dashboard's server has not answered. The action may have begun.";
      return { isAccepted: false, reason };
    }
  },
};
