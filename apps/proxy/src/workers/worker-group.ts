// Who serves the clients of a proxy: one worker in the same process, or several in processes of their own.

import type { Socket } from 'node:net';
import type { Logger } from '@slotmesh/io';
import type { ProxyReport } from '@slotmesh/proxy-core';
import type { ProxySettings } from '../settings/settings.ts';

/** What all workers of a proxy have in common. */
export interface WorkerOptions {
  readonly settings: ProxySettings;
  readonly log: Logger;
  /** The id of the one node that cluster clients see. */
  readonly nodeId: string;
}

export interface WorkerGroup {
  readonly clientCount: number;
  /** `port` is where clients connect. Rejects with a {@link WorkerError}. */
  start(port: number): Promise<void>;
  /** Serves a client. Nothing was read from the socket yet. */
  accept(id: number, socket: Socket): void;
  changeSettings(settings: ProxySettings): void;
  report(): Promise<ProxyReport>;
  /** Gives the clients `drainSeconds` to leave. Then answers the commands that they have sent, and closes all connections. */
  stop(): Promise<void>;
}

/** A worker process has ended before it could serve clients. */
export class WorkerError extends Error {
  override readonly name = 'WorkerError';
  readonly code = 'WORKER';
}
