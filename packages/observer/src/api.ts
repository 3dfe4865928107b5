// What an observer needs of its host, and what it offers.
//
// A host calls an observer from its event loop only: never from inside a method of `ObserverHost`.

import type { NodeAddress } from '@slotmesh/slot-migration';
import type { Action, ActionResult } from './view/actions.ts';
import type { Update } from './view/update.ts';

/** Time and connections. The hosts of a server and of a proxy have all of it. */
export interface ObserverHost {
  readonly time: {
    /** Unix time in milliseconds. */
    wallMs(): number;
    /** Milliseconds since any moment. Never decreases. */
    monotonicMs(): number;
    after(delayMs: number, task: () => void): { cancel(): void };
  };
  readonly network: {
    /** Bytes that are written before the connection is open are sent then. */
    connect(
      target: NodeAddress,
      handler: {
        /** `chunk` is valid during the call only. */
        onData(chunk: Uint8Array): void;
        onClosed(reason?: { readonly kind: string; readonly code?: string }): void;
      },
    ): { write(bytes: Uint8Array): void; destroy(): void };
  };
}

/** The settings of an observer. */
export interface ObserverOptions {
  readonly host: ObserverHost;
  /** Any nodes of the cluster. The observer finds the others. */
  readonly seeds: readonly NodeAddress[];
  readonly credentials?: { readonly user?: string; readonly password: string };
  /** False by default: every action is refused. */
  readonly allowsActions?: boolean;
}

/** Watches one cluster. It has no connection and no timer while it has nothing to do. */
export interface Observer {
  /**
   * Watches the cluster until the returned function is called. `listener` gets the whole view during this call, and then
   * up to ten updates a second.
   */
  subscribe(listener: (update: Update) => void): () => void;
  /** Begins an action. Any value is safe to pass: one that is no action is refused. */
  act(action: Action): ActionResult;
  /** Reads all nodes once, and calls `done` with their metrics in the text format of Prometheus. Needs no subscriber. */
  scrape(done: (text: string) => void): void;
  /** Closes all connections and ends a running action. */
  stop(): void;
}
