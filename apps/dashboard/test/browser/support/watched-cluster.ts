// A cluster of real processes, and `slotmesh dashboard` as a process that watches it.

import { eventually } from '../../../../../scripts/testing/eventually.ts';
import { freePort } from '../../../../../scripts/testing/ports.ts';
import { myself } from '../../../../../scripts/testing/servers/cluster-view.ts';
import { Fleet } from '../../../../../scripts/testing/servers/fleet.ts';
import type {
  ServerKind,
  ServerProcess,
} from '../../../../../scripts/testing/servers/server-process.ts';
import { execute } from '../../../../cluster/src/main.ts';
import { Program } from '../../../../slotmesh/test/support/program.ts';
import { WAIT_MS } from './tab.ts';

const DIRECTIVES = [
  ...['--cluster-node-timeout', '4000', '--repl-diskless-sync-delay', '0'],
  ...['--cluster-slot-stats-enabled', 'yes'],
];

export class WatchedCluster {
  readonly #fleet = new Fleet();
  #dashboard: Program | null = null;
  #port = 0;

  get servers(): readonly ServerProcess[] {
    return this.#fleet.servers;
  }

  get url(): string {
    return `http://127.0.0.1:${this.#port}/`;
  }

  /** Three primaries with one replica each. The dashboard knows only the first server. */
  async start(kind: ServerKind): Promise<void> {
    const servers = await this.#fleet.start(Array(6).fill(kind), DIRECTIVES);
    await this.tool('create', ...servers.map(({ address }) => address), '--replicas', '1');
    this.#port = await freePort();
    await this.startDashboard();
  }

  /** Always on the same port. */
  async startDashboard(flags = ['--allow-actions']): Promise<void> {
    const [seed, port] = [this.servers[0].address, String(this.#port)];
    this.#dashboard = new Program(process.cwd(), 'dashboard', seed, '--port', port, ...flags);
    await this.#dashboard.printed(port);
  }

  async killDashboard(): Promise<void> {
    await this.#dashboard?.end('SIGKILL');
  }

  /** Runs the operator's tool. */
  async tool(...args: readonly string[]): Promise<void> {
    let output = '';
    const stream = { write: (text: string) => (output += text) };
    const code = await execute([...args, '--yes'], { stdout: stream, stderr: stream, env: {} });
    if (code !== 0) throw new Error(`${args[0]}: ${output}`);
  }

  /** The primary and the replica of a slot, when the replica is in sync. A busy machine may have swapped their roles. */
  shardOf(slot: number): Promise<{ primary: ServerProcess; replica: ServerProcess }> {
    const find = async () => {
      const owner = await this.servers[0].call('CLUSTER', 'SLOTS');
      const ranges = owner as [number, number, [string, number, string]][];
      const [, , [, port, id]] = ranges.find(([first, last]) => first <= slot && slot <= last)!;
      const selves = await Promise.all(this.servers.map(myself));
      const replica = this.servers[selves.findIndex(({ primaryId }) => primaryId === id)];
      const info = await replica.text('INFO', 'replication');
      if (!info.includes('master_link_status:up')) throw new Error(info);
      return { primary: this.servers.find((one) => one.port === port)!, replica };
    };
    return eventually(`slot ${slot} has a replica`, find, { timeoutMs: WAIT_MS });
  }

  async stop(): Promise<void> {
    await Promise.all([this.killDashboard(), this.#fleet.dispose()]);
  }
}
