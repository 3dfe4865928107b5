// A cluster in memory with durable writes. The tests use its first shard, which has the key `b`.

import { MemoryCluster, type VirtualSocket } from '@slotmesh/memory-host';
import { plain } from './moving.ts';

const NODE_TIMEOUT_MS = 2000;
/** The nodes of the first shard. */
export const [P, R1, R2] = [0, 3, 6];
export const ALWAYS = { appendonly: 'yes', appendfsync: 'always' };
/** How long a script takes by logging the word `compute`. Its node does nothing else meanwhile, and time passes for the others. */
export const COMPUTE_MS = 10;
/** What a command gets whose connection is closed. */
export const CLOSED = Symbol('closed');

interface Options {
  /** With 1, the nodes of the shard are 0, 1 and so on. */
  readonly primaries?: number;
  readonly replicas?: number;
  readonly directives?: Readonly<Record<string, string>>;
  readonly isOn?: boolean;
  readonly seed?: number;
}

export class DurableCluster extends MemoryCluster {
  readonly shard: readonly number[];
  /** By node: how far its clocks are ahead, because it computes. */
  readonly #aheadMs = new Map<number, number>();

  constructor({ primaries = 3, replicas = 2, directives, isOn = true, seed = 1 }: Options = {}) {
    super({
      primaries,
      replicas,
      seed,
      delayMs: 1,
      directives: { 'cluster-node-timeout': String(NODE_TIMEOUT_MS), ...directives },
      // A script takes a millisecond by logging this word.
      log: (node, line) => {
        if (line.endsWith('work')) this.nodes[node].leap(1);
        else if (line.endsWith('compute')) this.stall(node);
      },
    });
    this.shard = Array.from({ length: 1 + replicas }, (_, index) => index * primaries);
    if (!isOn) return;
    const leaders = [...Array(primaries).keys()];
    for (const node of leaders) this.until(() => this.ask(node, 'CLUSTER DURABLE ON') === 'OK');
    this.until(() => leaders.every((node) => this.status(node).mode === 'on'));
    this.advance(10);
  }

  /** The present turn of a node takes {@link COMPUTE_MS} longer. */
  stall(index: number): void {
    const node = this.nodes[index];
    const beforeMs = this.#aheadMs.get(index) ?? 0;
    this.#aheadMs.set(index, beforeMs + COMPUTE_MS);
    node.leap(COMPUTE_MS);
    if (beforeMs > 0) return;
    node.pause();
    this.time.after(0, () => {
      const aheadMs = this.#aheadMs.get(index) ?? 0;
      this.time.after(aheadMs, () => {
        this.#aheadMs.delete(index);
        node.leap(-aheadMs);
        node.resume();
      });
    });
  }

  /** The reply to a command whose words are separated by blanks. */
  ask(node: number, command: string): unknown {
    return plain(this.call(node, ...command.split(' ')));
  }

  /** Sends commands on a new connection. The list fills as the replies arrive. */
  send(node: number, ...commands: string[]): unknown[] {
    const client = this.connect(node);
    const replies: unknown[] = [];
    for (const command of commands) {
      client.send(command.split(' '), (reply) => {
        replies.push(reply === undefined ? CLOSED : plain(reply));
      });
    }
    return replies;
  }

  /** The fields of CLUSTER DURABLE STATUS, without their prefix. */
  status(node: number): Record<string, string> {
    const fields = this.nodes[node].server.cluster?.durable?.fields() ?? [];
    return Object.fromEntries(fields.map(([name, value]) => [name.slice(8), String(value)]));
  }

  idOf(node: number): string {
    return this.ask(node, 'CLUSTER MYID') as string;
  }

  /** Returns how long it took. */
  until(isDone: () => boolean, limitMs = 60_000): number {
    const startMs = this.time.nowMs;
    while (!isDone()) {
      if (this.time.nowMs - startMs > limitMs) {
        const states = this.shard.map((node) => this.nodes[node].isRunning && this.status(node));
        throw new Error(`${isDone} did not come true: ${JSON.stringify(states, null, 1)}`);
      }
      this.advance(10);
    }
    return this.time.nowMs - startMs;
  }

  /** The node that serves the first shard, if there is one. */
  get leader(): number | undefined {
    return this.shard.find((node) => {
      const { isAnswering } = this.nodes[node];
      if (!isAnswering || this.status(node).role !== 'leader') return false;
      return this.nodes[node].server.notReadyReason === null;
    });
  }

  /** Waits for a leader with `memberCount` members, and returns it. */
  settled(memberCount: number): number {
    this.until(() => {
      const { leader } = this;
      return leader !== undefined && this.status(leader).member_count === String(memberCount);
    });
    return this.leader as number;
  }

  /** Cuts these nodes off from all others. */
  isolate(...nodes: number[]): void {
    for (const node of nodes) {
      for (const other of this.nodes.keys())
        if (!nodes.includes(other)) this.setCut(node, other, true);
    }
  }

  kill(...nodes: number[]): void {
    for (const node of nodes) this.nodes[node].kill();
  }

  /** Keeps a replica from replacing its primary, until the returned function is called. */
  holdBack(node: number): () => void {
    this.ask(node, 'CONFIG SET cluster-replica-no-failover yes');
    return () => void this.ask(node, 'CONFIG SET cluster-replica-no-failover no');
  }

  /** A firewall between one node and some others. It replaces the one before. */
  reject(node: number, others: readonly number[]): void {
    const machines = others.map((other) => this.nodes[other].machine);
    const rejects = ({ process, peer }: VirtualSocket): boolean => {
      const ends = [process.machine, peer.process.machine];
      return ends.includes(this.nodes[node].machine) && ends.some((end) => machines.includes(end));
    };
    Object.assign(this.conditions, { rejects });
    for (const socket of [...this.network.sockets].filter(rejects)) {
      this.network.break(socket, [socket, socket.peer]);
    }
  }

  /** From now on each operation on a file with this ending takes so long. By default none ends. */
  slowDisk(node: number, ending = '', delayMs = Number.POSITIVE_INFINITY): void {
    this.nodes[node].disk.intercept = ({ path }, proceed) => {
      if (!path.endsWith(ending)) proceed();
      else if (Number.isFinite(delayMs)) this.time.after(delayMs, () => proceed());
    };
  }

  /** Waits until another node than `former` has acknowledged a write. Returns that node, and how long it took. */
  successorOf(former: number): [node: number, ms: number] {
    const others = this.shard.filter((node) => node !== former && this.nodes[node].isRunning);
    let successor = -1;
    const startMs = this.time.nowMs;
    this.until(() => {
      for (const node of others.filter((one) => (this.status(one).role ?? 'leader') === 'leader')) {
        if (this.ask(node, 'SET {b}probe 1') === 'OK') successor = node;
      }
      return successor >= 0;
    });
    return [successor, this.time.nowMs - startMs];
  }

  start(...nodes: number[]): void {
    for (const node of nodes) this.nodes[node].start();
    this.advance(10);
  }

  /** SHUTDOWN with these arguments. */
  stop(node: number, how = 'SAVE'): void {
    this.send(node, `SHUTDOWN ${how}`);
    this.until(() => !this.nodes[node].isRunning);
  }
}
