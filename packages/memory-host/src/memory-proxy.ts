// One machine in memory, and the proxy that runs on it at times.

import type { Random } from '@slotmesh/machine';
import {
  createProxyCore,
  DEFAULT_PROXY_SETTINGS,
  type ProxyCore,
  type ProxyCoreSettings,
} from '@slotmesh/proxy-core';
import { newDisk } from './memory-disk.ts';
import { MemoryHost } from './memory-host.ts';
import type { VirtualNetwork } from './virtual-network.ts';
import { VirtualProcess } from './virtual-process.ts';
import type { VirtualTime } from './virtual-time.ts';

/** What the machine of a proxy in memory consists of. */
export interface MemoryProxyParts {
  readonly time: VirtualTime;
  readonly network: VirtualNetwork;
  readonly random: Random;
  /** The machine's name for network conditions. */
  readonly machine: string;
  /** Where clients connect. */
  readonly address: string;
  readonly port: number;
  /** Unix time at the beginning of virtual time, by this machine's wall clock. */
  readonly unixStartMs?: number;
  /** Settings that are left out have their defaults. */
  readonly settings: Partial<ProxyCoreSettings> & Pick<ProxyCoreSettings, 'cluster'>;
  /** The limit on its working memory. Default: 1 GiB. */
  readonly memoryBudgetBytes?: number | undefined;
  readonly log: (line: string) => void;
}

/** A proxy as a process on a network in memory. */
export class MemoryProxy {
  readonly machine: string;
  readonly address: string;
  readonly port: number;
  readonly #parts: MemoryProxyParts;
  #running: { readonly process: VirtualProcess; readonly core: ProxyCore } | null = null;

  constructor(parts: MemoryProxyParts) {
    this.#parts = parts;
    this.machine = parts.machine;
    this.address = parts.address;
    this.port = parts.port;
  }

  /** The process that runs now, which can be paused; null if none does. */
  get process(): VirtualProcess | null {
    return this.#running?.process ?? null;
  }

  /** The proxy that runs now. Throws if none does. */
  get core(): ProxyCore {
    if (this.#running === null) throw new Error(`no proxy runs on ${this.address}`);
    return this.#running.core;
  }

  /** Starts a proxy. Clients can connect at once; their commands wait until it has found the cluster. */
  start(): void {
    const { time, network, random, address, port, unixStartMs, settings, log } = this.#parts;
    if (this.#running !== null) throw new Error(`a proxy runs on ${address} already`);
    const started = new VirtualProcess(time, unixStartMs);
    started.machine = this.machine;
    const host = new MemoryHost({ process: started, network, address, disk: newDisk(), random });
    const { memoryBudgetBytes } = this.#parts;
    const given = Object.entries({ ...settings }).filter(([, value]) => value !== undefined);
    const core = createProxyCore({
      host,
      settings: { ...DEFAULT_PROXY_SETTINGS, ...Object.fromEntries(given) },
      log: { notice: log, warning: log },
      ...(memoryBudgetBytes !== undefined && { memoryBudgetBytes }),
    });
    const refused = host.network.listen([
      { kind: 'clients', port, accept: (connection) => core.accept(connection) },
    ]);
    if (refused !== null) throw new Error(`${address}:${port} is taken`);
    this.#running = { process: started, core };
    started.soon(() => core.start(port));
  }

  /** Stops the proxy as SIGTERM does: it accepts no more clients, and ends when it has answered the others. */
  stop(): void {
    if (this.#running === null) return;
    const { process: stopping, core } = this.#running;
    stopping.soon(() => {
      this.#parts.network.listen(stopping, this.address, []);
      core.stop(() => this.kill());
    });
  }

  /** Ends the proxy as `kill -9` does. */
  kill(): void {
    const ended = this.process;
    if (ended === null) return;
    ended.end();
    this.#parts.network.processEnded(ended, this.address, true);
    this.#running = null;
  }
}
