// What a page does, without a browser.

import { get, type IncomingMessage } from 'node:http';
import { createInterface } from 'node:readline';
import {
  type Action,
  type ActionResult,
  applyUpdate,
  EMPTY_VIEW,
  type View,
} from '@slotmesh/observer';
import { eventually } from '../../../../scripts/testing/eventually.ts';

export class Viewer {
  view: View = EMPTY_VIEW;
  readonly #url: string;
  readonly #response: IncomingMessage;

  private constructor(url: string, response: IncomingMessage) {
    this.#url = url;
    this.#response = response;
    const lines = createInterface({ input: response }).on('error', () => undefined);
    lines.on('line', (line) => {
      if (line !== '') this.view = applyUpdate(this.view, JSON.parse(line.replace(/^data: /, '')));
    });
  }

  static async open(url: string): Promise<Viewer> {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      get(`${url}events`, { agent: false }, resolve).on('error', reject);
    });
    if (response.statusCode === 200) return new Viewer(url, response);
    response.destroy();
    throw new Error(`status ${response.statusCode}`);
  }

  until(isReached: (view: View) => unknown): Promise<View> {
    const check = (): View => {
      const { health, nodes, operation, heatAdvice, events } = this.view;
      if (isReached(this.view)) return this.view;
      throw new Error(JSON.stringify({ health, operation, heatAdvice, events, nodes }));
    };
    return eventually(String(isReached), check, { timeoutMs: 90_000 });
  }

  async act(action: Action): Promise<ActionResult> {
    const headers = { 'content-type': 'application/json' };
    const request = { method: 'POST', headers, body: JSON.stringify(action) };
    return (await (await fetch(`${this.#url}actions`, request)).json()) as ActionResult;
  }

  close(): void {
    this.#response.destroy();
  }
}
