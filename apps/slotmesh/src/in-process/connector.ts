// Lets ioredis and iovalkey speak to servers in memory: they take a connector in place of a socket.

import { Duplex } from 'node:stream';

/**
 * A class of connectors. ioredis and iovalkey each declare theirs with private members, which no other class can have, so the
 * instances have the one type that fits both.
 */
export type StreamConnector = new (options: unknown) => never;

/** Where a client wants to go: the options of ioredis have these fields. */
interface Target {
  readonly host?: string | undefined;
  readonly port?: number | undefined;
}

/** `open` gives a stream to the server with that address. */
export function connectorOf(open: (target: Target) => Duplex | Promise<Duplex>): StreamConnector {
  class Connector {
    readonly #target: Target;
    #stream: Duplex | null = null;
    #isWanted = false;

    constructor(options: Target) {
      this.#target = options;
    }

    async connect(): Promise<Duplex> {
      this.#isWanted = true;
      const opened = open(this.#target);
      this.#stream = opened instanceof Duplex ? opened : await opened;
      if (this.#isWanted) return this.#stream;
      this.#stream.destroy();
      // The words of ioredis, which reports no error for them after `disconnect`.
      throw new Error('Connection is closed.');
    }

    disconnect(): void {
      this.#isWanted = false;
      this.#stream?.end();
    }

    check(): boolean {
      return true;
    }
  }
  return Connector as unknown as StreamConnector;
}
