// Real servers in memory, and an operator who runs tasks on them in virtual time.

import { MemoryClient, MemoryCluster, MemoryNode, MemoryServers } from '@slotmesh/memory-host';
import {
  type CommandArgument,
  encodeCommands,
  latin1,
  type Reply,
  ReplyError,
} from '@slotmesh/resp';
import {
  type ClusterReply,
  type MigrationResult,
  type NodeAddress,
  type NodeCall,
  NoReply,
  PeerIdentity,
} from '@slotmesh/slot-migration';
import { expect } from 'vitest';
import { seededRandom } from '../../../machine/src/index.ts';
import {
  type AdminCommand,
  type AdminOptions,
  type AdminRequest,
  type AdminTask,
  ClusterAdmin,
  checkHealth,
  type Download,
  type Finding,
  type NodeName,
} from '../../src/index.ts';

const DIRECTIVES = {
  'cluster-enabled': 'yes',
  'cluster-node-timeout': '2000',
  'enable-debug-command': 'yes',
  'slotmesh-writable-delay-ms': '0',
};
const READS =
  /^(INFO|GET|EXISTS|DBSIZE|MULTI|EXEC|SELECT|ASKING|MEMORY|COMMAND|CLIENT|CONFIG GET|FUNCTION LIST|ACL LIST|CLUSTER (NODES|INFO|MYID|DURABLE STATUS|HISTORY LIST|COUNTKEYSINSLOT|GETKEYSINSLOT|SLOT-STATS|GETSLOTMIGRATIONS))\b/;

/** Each run of a restore has a new id, which is in its mark and in its staging keys. */
const RUN_ID = /\b[0-9a-f]{8}-\d+(-\d*)?/g;
const KILLS_MAX = 1000;

export const QUICK = { 'cluster-node-timeout': '500' };
export const LIBRARY = "#!lua name=lib\nredis.register_function('one', function() return 1 end)";

/** The tool's process has ended. */
export class Killed extends Error {}

export class Site {
  readonly servers: MemoryServers;
  /** What the operator was shown in the latest run. */
  lines: string[] = [];
  /** Called after each change that the tool makes, with its description. */
  onChange: (change: string) => void = () => undefined;
  /** Called before each request. */
  onRequest: (request: AdminRequest) => void = () => undefined;

  /** A reply in place of the node's. */
  answer: (call: NodeCall) => ClusterReply | undefined = () => undefined;

  /** The node whose address the operator gives to the tool. */
  seed = 0;
  /** The tool's way to a node. Null: there is none. */
  route: (address: NodeAddress) => NodeAddress | null = (address) => address;

  private constructor(servers: MemoryServers) {
    this.servers = servers;
  }

  /** Nodes that know nothing of each other. Each has a host of its own. */
  static empty(count: number, directives: Record<string, string> = {}): Site {
    const site = new Site(
      new MemoryServers(count, { directives: { ...DIRECTIVES, ...directives } }),
    );
    for (const node of site.servers.nodes) node.start();
    site.servers.advance(1);
    return site;
  }

  /** Empty nodes that share hosts: `[1, 1, 2]` puts two on the first host, and one on the second. */
  static onHosts(hosts: readonly number[], directives: Record<string, string> = {}): Site {
    const servers = new MemoryServers(0);
    const { time, network } = servers;
    for (const [i, host] of hosts.entries()) {
      const own = { dir: '/', port: `${7000 + i}`, 'protected-mode': 'no', save: '' };
      const node = new MemoryNode({
        ...{ time, network, random: seededRandom(1, i + 1), unixStartMs: 1.7e12 },
        ...{ machine: `node ${i}`, address: `10.0.0.${host}`, log: () => undefined },
        directives: { ...DIRECTIVES, 'repl-diskless-sync-delay': '0', ...own, ...directives },
      });
      (servers.nodes as MemoryNode[]).push(node);
      node.start();
    }
    servers.advance(1);
    return new Site(servers);
  }

  /** Formed, with durable writes, and quick to notice a failure. */
  static durable(
    primaries: number,
    replicas: number,
    directives: Record<string, string> = {},
  ): Site {
    const site = Site.formed(primaries, replicas, { ...QUICK, ...directives });
    site.operate({ name: 'durable', mode: 'on' });
    site.servers.advance(100);
    return site;
  }

  /** The primaries come first, then a replica of each. */
  static formed(primaries: number, replicas = 0, directives: Record<string, string> = {}): Site {
    const all = { ...DIRECTIVES, ...directives };
    return new Site(new MemoryCluster({ primaries, replicas, directives: all }));
  }

  address(node: number): NodeAddress {
    const { address, port } = this.servers.nodes[node];
    return { host: address, port };
  }

  name(node: number): NodeName {
    const { host, port } = this.address(node);
    return { text: `${host}:${port}`, hosts: [host], port };
  }

  id(node: number): string {
    return String(this.call(node, 'CLUSTER', 'MYID'));
  }

  /** Bytes become text, and an error `-MESSAGE`. */
  call(node: number, ...args: string[]): unknown {
    return plain(this.servers.call(node, ...args));
  }

  /** Follows MOVED. */
  ask(...args: string[]): unknown {
    const reply = this.call(
      this.servers.nodes.findIndex(({ isAnswering }) => isAnswering),
      ...args,
    );
    const [, target] = /^-MOVED \d+ (.+)/.exec(String(reply)) ?? [];
    return target === undefined ? reply : this.call(this.#numberOf(target), ...args);
  }

  #numberOf(name: string): number {
    return this.servers.nodes.findIndex(({ address, port }) => `${address}:${port}` === name);
  }

  /** From now on, no write of the node's append-only file ends. Returns a function that mends the disk. */
  hangDisk(node: number): () => void {
    const { disk } = this.servers.nodes[node];
    const held: (() => void)[] = [];
    let isHanging = true;
    disk.intercept = ({ path }, proceed) => {
      if (isHanging && path.includes('aof')) held.push(proceed);
      else proceed();
    };
    return () => {
      isHanging = false;
      for (const proceed of held) proceed();
    };
  }

  /** Makes INFO of one node show the replication history of another, as that of Redis does after it has copied that node. */
  showHistory(node: number, of: number): void {
    const [id, address] = [this.id(node), this.address(node)];
    const [history] = /master_replid:\w+/.exec(String(this.call(of, 'INFO'))) as string[];
    this.answer = ({ address: { host }, command }) => {
      if (host !== address.host || command[0] !== 'INFO' || this.id(node) !== id) return undefined;
      const info = String(this.call(node, ...(command as string[])));
      return new TextEncoder().encode(info.replace(/master_replid:\w+/, history));
    };
  }

  kill(...nodes: number[]): void {
    for (const node of nodes) this.servers.nodes[node].kill();
  }

  start(...nodes: number[]): void {
    for (const node of nodes) this.servers.nodes[node].start();
    this.servers.advance(1);
  }

  /** As SIGTERM does. */
  stop(...nodes: number[]): void {
    for (const node of nodes) {
      this.servers.connect(node).send(['SHUTDOWN'], () => undefined);
      this.servers.time.advanceUntil(() => !this.servers.nodes[node].isRunning, 20_000);
    }
  }

  /** Writes keys all over the slots. Returns a function that expects them. */
  fill(count: number): () => void {
    const keys = Array.from({ length: count }, (_, i) => `key ${i}`);
    for (const key of keys) expect(this.ask('SET', key, `of ${key}`)).toBe('OK');
    return () =>
      expect(keys.map((key) => this.ask('GET', key))).toEqual(keys.map((key) => `of ${key}`));
  }

  admin(options: Partial<AdminOptions> = {}): ClusterAdmin {
    const show = (text: string) => this.lines.push(text);
    return new ClusterAdmin({ seeds: [this.address(this.seed)], onNote: show, ...options });
  }

  /** Plans a command and carries it out. Null if there was nothing to do. */
  operate(command: AdminCommand, options: Partial<AdminOptions> = {}): MigrationResult | null {
    const admin = this.admin(options);
    const plan = this.run(admin.plan(command));
    this.lines = [...plan.lines];
    return plan.start && this.run(plan.start());
  }

  /**
   * Kills the tool after each change that no earlier run has made, and starts it again, until a run ends by itself. So a run
   * begins in every state that the operation passes. Returns the changes.
   */
  operateWithKills(command: AdminCommand, options: Partial<AdminOptions> = {}): string[] {
    const seen = new Set<string>();
    this.onChange = (line) => {
      const change = line.replace(RUN_ID, 'RUN');
      if (seen.has(change)) return;
      seen.add(change);
      if (seen.size > KILLS_MAX) throw new Error(`each run makes a new change, such as ${change}`);
      throw new Killed();
    };
    for (;;) {
      try {
        expect(this.operate(command, options)?.outcome ?? 'done').toBe('done');
        this.onChange = () => undefined;
        return [...seen];
      } catch (error) {
        if (!(error instanceof Killed)) throw error;
      }
    }
  }

  /** For each shard, its nodes with the primary first, and the number of its slots: `0+3:5461`. */
  shards(seed = this.seed): string[] {
    const nodes = this.run(this.admin({ seeds: [this.address(seed)] }).nodes());
    const numberOf = ({ host, port }: NodeAddress) => this.#numberOf(`${host}:${port}`);
    return nodes
      .filter(({ primary }) => primary === null)
      .map((node) => {
        const replicas = nodes.filter(({ primary }) => primary === node.id);
        return `${[node, ...replicas].map(numberOf).join('+')}:${node.slots.count}`;
      });
  }

  findings(replicas = 1, hosts = false): Finding[] {
    return checkHealth(this.run(this.admin().survey()), { replicas, hosts });
  }

  /** Runs `check` until it finds nothing. */
  expectHealthy(replicas = 1, hosts = false): void {
    const look = (): Finding[] => {
      // The counts of stray keys are costly, so they come last.
      const findings = checkHealth(this.run(this.admin().nodes()), { replicas, hosts });
      return findings.length > 0 ? findings : this.findings(replicas, hosts);
    };
    let findings = look();
    for (let ms = 100; ms < 10_000 && findings.length > 0; ms *= 1.5) {
      this.servers.advance(Math.round(ms));
      findings = look();
    }
    expect(findings).toEqual([]);
  }

  run<T>(task: AdminTask<T>): T {
    let step = task.next();
    while (!step.done) {
      const request = step.value;
      this.onRequest(request);
      let replies: ClusterReply[] = [];
      if (request.kind === 'wait') this.servers.advance(request.ms);
      else if (request.kind === 'call') replies = this.#send(request.calls);
      else replies = request.downloads.map((one) => this.#download(one));
      step = task.next({ nowMs: this.servers.time.nowMs, replies });
    }
    return step.value;
  }

  /** Reads are pipelined. Each change is awaited, so that the tool can be killed after it. */
  #send(calls: readonly NodeCall[]): ClusterReply[] {
    const clients = new Map<string, MemoryClient>();
    const refusals = new Map<string, ClusterReply>();
    const replies = calls.map((): ClusterReply => new NoReply('no reply in time'));
    let pending = 0;
    const flush = () => this.servers.time.advanceUntil(() => pending === 0, calls[0].timeoutMs);
    try {
      for (const [i, { address: named, command }] of calls.entries()) {
        const address = this.route(named);
        const answer = this.answer(calls[i]);
        if (answer !== undefined) replies[i] = answer;
        if (address === null || answer !== undefined) continue;
        const key = `${address.host}:${address.port}`;
        const client =
          clients.get(key) ?? new MemoryClient((handler) => this.servers.open(address, handler));
        clients.set(key, client);
        if (!refusals.has(key)) {
          const own = calls.filter((one) => one.address === named);
          refusals.set(key, this.#checkPeer(client, own, calls[i].timeoutMs));
        }
        const refusal = refusals.get(key) ?? null;
        if (refusal !== null) {
          replies[i] = refusal;
          continue;
        }
        pending++;
        client.send(command, (reply) => {
          replies[i] = reply === undefined ? new NoReply('the connection was closed') : reply;
          pending--;
        });
        const line = lineOf(command);
        if (READS.test(line)) continue;
        flush();
        this.onChange(`${address.host} ${line}`);
      }
      flush();
      return [...replies];
    } finally {
      for (const client of clients.values()) client.close();
    }
  }

  #checkPeer(client: MemoryClient, calls: readonly NodeCall[], timeoutMs: number): ClusterReply {
    const check = new PeerIdentity().check(calls);
    let step = check.next();
    while (!step.done) {
      const replies: ClusterReply[] = [];
      client.send(step.value, (reply) =>
        replies.push(reply ?? new NoReply('the connection was closed')),
      );
      this.servers.time.advanceUntil(() => replies.length > 0, timeoutMs);
      step = check.next(replies[0] ?? new NoReply('no reply in time'));
    }
    return step.value;
  }

  #download({ address, greeting, command, timeoutMs, receive }: Download): ClusterReply {
    const { time } = this.servers;
    const chunks: Uint8Array[] = [];
    let isClosed = false;
    const socket = this.servers.open(address, {
      onData: (chunk) => chunks.push(chunk.slice()),
      onClosed: () => {
        isClosed = true;
      },
    });
    const next = () => {
      time.advanceUntil(() => chunks.length > 0 || isClosed, timeoutMs);
      return chunks.shift();
    };
    try {
      for (const one of greeting) {
        socket.write(encodeCommands([one]));
        next();
      }
      socket.write(encodeCommands([command]));
      for (let chunk = next(); chunk !== undefined; chunk = next()) {
        if (receive(chunk, time.nowMs)) return null;
      }
      return new NoReply('the connection was closed');
    } finally {
      socket.destroy();
    }
  }
}

function lineOf(command: readonly CommandArgument[]): string {
  const words = command.slice(0, 8);
  return words
    .map((word) => (typeof word === 'string' ? word : latin1(word.subarray(0, 40))))
    .join(' ');
}

function plain(reply: Reply): unknown {
  if (reply instanceof Uint8Array) return latin1(reply);
  if (reply instanceof ReplyError) return `-${reply.message}`;
  return Array.isArray(reply) ? reply.map(plain) : reply;
}
