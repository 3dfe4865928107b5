// Answers the requests that the guard lets through. `index.ts` lists the routes.

import type { IncomingMessage, ServerResponse } from 'node:http';
import { METRICS_CONTENT_TYPE } from '@slotmesh/metrics';
import type { Action, Observer } from '@slotmesh/observer';
import type { DataService } from './data/data-service.ts';
import type { Guard } from './guard.ts';
import { readPageFile } from './page-files.ts';
import { VIEWERS_MAX, Viewers } from './viewers.ts';

const ACTION_BYTES_MAX = 4096;
const DATA_BYTES_MAX = 1024 * 1024;
const JSON_ROUTES = ['/actions', '/data'];

const HEADERS = {
  'content-security-policy':
    "default-src 'self'; img-src 'self' data:; object-src 'none'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  'cross-origin-opener-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
  'x-content-type-options': 'nosniff',
  'x-frame-options': 'DENY',
  'referrer-policy': 'same-origin',
  'cache-control': 'no-store',
};

export class Routes {
  readonly #guard: Guard;
  readonly #observer: () => Promise<Observer>;
  readonly #allowsActions: boolean;
  /** Null if the page may not read data. */
  readonly #data: (() => Promise<DataService>) | null;
  readonly #viewers = new Viewers();

  constructor(
    guard: Guard,
    observer: () => Promise<Observer>,
    allowsActions: boolean,
    data: (() => Promise<DataService>) | null,
  ) {
    this.#guard = guard;
    this.#observer = observer;
    this.#allowsActions = allowsActions;
    this.#data = data;
  }

  async answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const path = pathOf(request);
    const refusal = this.#guard.refusalOf(request);
    if (refusal?.status === 401) {
      response.setHeader('www-authenticate', 'Basic realm="slotmesh dashboard", charset="UTF-8"');
    }
    if (refusal !== null) return refuse(response, refusal.status, refusal.reason);
    const methods = JSON_ROUTES.includes(path)
      ? ['POST']
      : path === '/events'
        ? ['GET']
        : ['GET', 'HEAD'];
    if (!methods.includes(request.method ?? '')) {
      response.setHeader('allow', methods.join(', '));
      return refuse(response, 405, `this route takes ${methods[0]}`);
    }
    if (path === '/actions') return this.#act(request, response);
    if (path === '/data') return this.#serveData(request, response);
    if (path === '/events') return this.#watch(response);
    if (path === '/metrics') {
      return (await this.#observer()).scrape((text) =>
        send(response, 200, METRICS_CONTENT_TYPE, text),
      );
    }
    const file = await readPageFile(path);
    if (file === null) refuse(response, 404, 'there is no such file');
    else send(response, 200, file.type, file.bytes);
  }

  async #watch(response: ServerResponse): Promise<void> {
    const observer = await this.#observer();
    if (response.destroyed) return;
    if (this.#viewers.isFull) return refuse(response, 503, `${VIEWERS_MAX} pages are open already`);
    // The last header keeps nginx from collecting the events.
    const stream = { 'content-type': 'text/event-stream', 'x-accel-buffering': 'no' };
    response.writeHead(200, { ...HEADERS, ...stream });
    this.#viewers.add(response, observer);
  }

  async #act(request: IncomingMessage, response: ServerResponse): Promise<void> {
    if (!this.#allowsActions) {
      return refuse(response, 403, 'actions are off: start the dashboard with --allow-actions');
    }
    const action = await readJson(request, response, ACTION_BYTES_MAX);
    if (action === undefined) return;
    const result = (await this.#observer()).act(action as Action);
    sendResult(response, result.isAccepted ? 202 : 422, result);
  }

  async #serveData(request: IncomingMessage, response: ServerResponse): Promise<void> {
    if (this.#data === null) {
      return refuse(
        response,
        403,
        'keys and values are hidden: start the dashboard with --allow-data',
      );
    }
    const closed = new Promise((resolve) => response.once('close', resolve));
    const body = await readJson(request, response, DATA_BYTES_MAX);
    if (body === undefined) return;
    sendResult(response, ...(await (await this.#data()).answer(body, closed)));
  }
}

/** The body. Undefined if the request has been refused. */
async function readJson(
  request: IncomingMessage,
  response: ServerResponse,
  bytesMax: number,
): Promise<unknown> {
  const { 'content-type': type = '', 'content-length': length } = request.headers;
  // A form of another page cannot have this type.
  if (!/^application\/json\b/i.test(type)) return refuse(response, 415, 'send application/json');
  if (!(Number(length) <= bytesMax)) {
    response.setHeader('connection', 'close');
    return refuse(response, 413, `send a Content-Length of at most ${bytesMax}`);
  }
  try {
    return JSON.parse(Buffer.concat(await request.toArray()).toString());
  } catch {
    return refuse(response, 400, 'the body is not JSON');
  }
}

function pathOf({ url = '' }: IncomingMessage): string {
  return url.split('?')[0];
}

function refuse(response: ServerResponse, status: number, reason: string): void {
  if (JSON_ROUTES.includes(pathOf(response.req)))
    sendResult(response, status, { isAccepted: false, reason });
  else send(response, status, 'text/plain; charset=utf-8', `${reason}\n`);
}

function sendResult(response: ServerResponse, status: number, result: object): void {
  send(response, status, 'application/json', JSON.stringify(result));
}

function send(response: ServerResponse, status: number, type: string, body: string | Buffer): void {
  response.writeHead(status, { ...HEADERS, 'content-type': type }).end(body);
}
