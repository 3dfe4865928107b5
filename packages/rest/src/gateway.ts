import { checkOptions } from './access.ts';
import type { Shared } from './batch.ts';
import type { RestBackend, RestOptions } from './contract.ts';
import { Budget } from './limits.ts';
import { type RestSession, Session } from './session.ts';

/** Serves Upstash's HTTP protocol in front of one server or proxy. */
export class RestGateway {
  readonly #shared: Shared;

  /** Throws a TypeError if a token or an origin is wrong. */
  constructor(options: RestOptions) {
    checkOptions(options);
    this.#shared = { options, budget: new Budget(), reads: null, responseCount: 0 };
  }

  /** For one HTTP connection. It connects to the server at its first request with a valid token. */
  openSession(backend: RestBackend): RestSession {
    return new Session(this.#shared, backend);
  }
}
