// The worker of this process: the logic of `@slotmesh/proxy-core` on real sockets.

import type { Socket } from 'node:net';
import { Connection } from '@slotmesh/io';
import {
  createProxyCore,
  type Peers,
  type ProxyCore,
  type ProxyReport,
} from '@slotmesh/proxy-core';
import { NODE_HOST } from '../host/node-host.ts';
import type { ProxySettings } from '../settings/settings.ts';
import type { WorkerGroup, WorkerOptions } from './worker-group.ts';

export class LocalWorker implements WorkerGroup {
  settings: ProxySettings;
  readonly #core: ProxyCore;

  /** Without `peers`, it is the only worker. */
  constructor({ settings, log, nodeId }: WorkerOptions, peers?: Peers) {
    this.settings = settings;
    this.#core = createProxyCore({
      host: NODE_HOST,
      settings,
      log,
      nodeId,
      ...(peers && { peers }),
    });
  }

  get clientCount(): number {
    return this.#core.clientCount;
  }

  async start(port: number): Promise<void> {
    this.#core.start(port);
  }

  accept(id: number, socket: Socket): void {
    Connection.accepted(socket, (connection) => this.#core.accept(connection, id));
  }

  changeSettings(settings: ProxySettings): void {
    this.settings = settings;
    this.#core.changeSettings(settings);
  }

  async report(): Promise<ProxyReport> {
    return this.#core.report();
  }

  /** See {@link ProxyCore.run}. */
  run(command: Uint8Array): Uint8Array {
    return this.#core.run(command);
  }

  stop(): Promise<void> {
    return new Promise((resolve) => this.#core.stop(resolve));
  }
}
