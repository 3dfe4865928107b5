// Who serves the clients of a proxy: one worker in the same process, or several in processes of their own.

import type { Socket } from 'node:net';
import type { Logger } from '@slotmesh/io';
import type { ProxyReport } from '@slotmesh/proxy-core';
import type { TlsMaterials } from '../host/tls.ts';
import type { ProxySettings } from '../settings/settings.ts';

/** What SIGHUP loads again. */
export interface Setup {
  readonly settings: ProxySettings;
  readonly tls: TlsMaterials;
}

/** A client that has just connected. */
export interface Arrival {
  readonly id: number;
  /** Whether it has come to the TLS port. Its worker does the handshake. */
  readonly isTls: boolean;
  /** Whether it speaks HTTP. */
  readonly isRest?: boolean;
  /** Set if it has come to the unix socket. */
  readonly unixPath?: string;
}

/** What all workers of a proxy have in common. */
export interface WorkerOptions extends Setup {
  readonly log: Logger;
  /** The id of the one node that cluster clients see. */
  readonly nodeId: string;
}

export interface WorkerGroup {
  readonly clientCount: number;
  /** `port` is where clients connect. Rejects with a {@link WorkerError}. */
  start(port: number): Promise<void>;
  /** Serves a client. Nothing was read from the socket yet. */
  accept(arrival: Arrival, socket: Socket): void;
  changeSetup(setup: Setup): void;
  report(): Promise<ProxyReport>;
  /** Gives the clients `drainSeconds` to leave. Then answers the commands that have begun, and closes all connections. */
  stop(): Promise<void>;
}

/** A worker process has ended before it could serve clients. */
export class WorkerError extends Error {
  override readonly name = 'WorkerError';
  readonly code = 'WORKER';
}
