// One shard in cluster mode with the data of a workload, and with its feature: durable writes, TLS or a proxy.

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { residentBytes } from '../../../../scripts/bench/costs.ts';
import type { TestCertificates } from '../../../../scripts/testing/certificates.ts';
import { eventually, until } from '../../../../scripts/testing/eventually.ts';
import { VALKEY_9 } from '../../../../scripts/testing/newer-servers.ts';
import { Fleet, follow, joinAll } from '../../../../scripts/testing/servers/fleet.ts';
import type {
  ServerKind,
  ServerProcess,
} from '../../../../scripts/testing/servers/server-process.ts';
import { BY_TLS, startWithTls, TLS_LINKS } from '../../../../scripts/testing/servers/tls.ts';
import { portOf, bin as proxyProgram } from '../../../proxy/test/support/program.ts';
import { Client } from '../growth/client.ts';
import { type Confirmation, waitFor, waitForDisks } from '../support/closed-load.ts';
import { encoded, type OpenLoad } from './open-load.ts';
import type { Command, Workload } from './workloads.ts';

const DURABLE_REPLICAS = 2;
export const FILL_BATCH = 500;

export class Deployment implements OpenLoad {
  port = 0;
  ca: string | undefined;
  readonly perSecond: number;
  /** The primary, then its replicas. */
  nodes: readonly ServerProcess[] = [];
  /** Resident memory of the primary before it has data. */
  idleBytes = 0;
  /** What Valkey's clients send in place of durable writes. */
  readonly confirmation: Confirmation | null;
  readonly #kind: ServerKind;
  readonly #workload: Workload;
  readonly #fleet = new Fleet();
  #proxy: ChildProcess | null = null;

  constructor(kind: ServerKind, workload: Workload) {
    this.#kind = kind;
    this.#workload = workload;
    this.perSecond = workload.perSecond;
    const wait = workload.preset === 'store' ? waitForDisks : waitFor;
    this.confirmation =
      workload.feature === 'durable' && kind === VALKEY_9 ? wait(DURABLE_REPLICAS) : null;
  }

  get processes(): readonly { readonly pid: number }[] {
    const pid = this.#proxy?.pid;
    return pid === undefined ? this.nodes : [...this.nodes, { pid }];
  }

  /** Valkey gets no proxy. */
  async start(certificates: TestCertificates): Promise<void> {
    const { feature, fillCount, fill } = this.#workload;
    await this.#startNodes(certificates);
    const [primary, ...replicas] = this.nodes;
    await primary.call('CLUSTER', 'ADDSLOTSRANGE', 0, 16383);
    await joinAll(this.nodes, feature === 'tls' ? BY_TLS : {});
    for (const replica of replicas) await follow(replica, primary, this.nodes);
    if (this.#kind !== VALKEY_9 && feature === 'durable') await turnDurableOn(primary);
    if (this.#kind !== VALKEY_9 && feature === 'proxy') {
      const args = [proxyProgram, '--cluster', primary.address, '--port', '0'];
      this.#proxy = spawn(this.#kind.command, args, { stdio: ['ignore', 'pipe', 'inherit'] });
      this.port = await portOf(this.#proxy);
    }
    this.idleBytes = residentBytes(primary.pid);
    await Client.with(primary.port, async (client) => {
      for (let first = 0; first < fillCount; first += FILL_BATCH) {
        const batch = encoded(Array.from({ length: FILL_BATCH }, (_, i) => fill(first + i)));
        await client.send({ pieces: [Buffer.from(batch)], count: FILL_BATCH });
      }
    });
  }

  async #startNodes(certificates: TestCertificates): Promise<void> {
    const { feature, directives, preset } = this.#workload;
    const kinds = Array(1 + (feature === 'durable' ? DURABLE_REPLICAS : 1)).fill(this.#kind);
    const args = ['--cluster-node-timeout', '15000', ...directives];
    if (preset && this.#kind !== VALKEY_9) args.push('--slotmesh-preset', preset);
    if (feature === 'tls') {
      args.push(...TLS_LINKS, '--tls-auth-clients', 'no');
      const nodes = await startWithTls(this.#fleet, kinds, certificates, args);
      this.nodes = nodes;
      this.port = nodes[0].tlsPort;
      this.ca = certificates.client.ca;
    } else {
      this.nodes = await this.#fleet.start(kinds, args);
      this.port = this.nodes[0].port;
    }
  }

  next(): readonly Command[] {
    const { reads, writes } = this.#workload;
    const drawn = Math.floor(Math.random() * (reads.length + writes.length));
    if (drawn < reads.length) return [reads[drawn]()];
    const write = writes[drawn - reads.length]();
    return this.confirmation === null ? [write] : [write, this.confirmation.command];
  }

  /** Promotes a replica, and waits until the others follow it. Only without TLS and proxy. */
  async failOver(): Promise<void> {
    const [former, heir, ...others] = this.nodes;
    await heir.call('CLUSTER', 'FAILOVER');
    const replicas = this.nodes.length - 1;
    await until('all nodes follow the heir', async () => {
      return (await heir.text('INFO', 'replication')).match(/state=online/g)?.length === replicas;
    });
    await eventually('the heir takes writes', () => heir.call('SET', 'promoted', 1));
    this.nodes = [heir, former, ...others];
    this.port = heir.port;
  }

  async dispose(): Promise<void> {
    if (this.#proxy?.kill()) await once(this.#proxy, 'exit');
    await this.#fleet.dispose();
  }
}

async function turnDurableOn(primary: ServerProcess): Promise<void> {
  await eventually('the primary takes the order', () => primary.call('CLUSTER', 'DURABLE', 'ON'));
  const isOn = async () => (await primary.text('INFO', 'slotmesh')).includes('durable_mode:on');
  await until('durable writes are on', isOn);
}
