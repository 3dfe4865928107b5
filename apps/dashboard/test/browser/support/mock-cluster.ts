// An invented cluster, for what real processes cannot do on demand: hold an election half way, or have a hundred nodes.

import {
  applyUpdate,
  EMPTY_VIEW,
  type HeatColumn,
  type History,
  type NodeView,
  type Present,
  type ShardView,
  type TimelineEvent,
  type Update,
  type View,
} from '@slotmesh/observer';

/** Node `2n` is the primary of shard `n`, and node `2n + 1` its replica. */
export class MockCluster {
  view: View;
  onUpdate: (update: Update) => void = () => {};
  #lastId = 0;

  constructor(shardCount: number) {
    const start = (shard: number): number => Math.round((shard * 16_384) / shardCount);
    const shards = Array.from(
      { length: shardCount },
      (_, n): ShardView => ({
        primary: idOf(2 * n),
        replicas: [idOf(2 * n + 1)],
        slots: [[start(n), start(n + 1) - 1]],
        slotCount: start(n + 1) - start(n),
      }),
    );
    const nodes = Array.from(
      { length: 2 * shardCount },
      (_, n): NodeView => ({
        ...{ id: idOf(n), address: addressOf(n), hostname: null, server: 'slotmesh 0.0.0' },
        ...{ configEpoch: 1 + (n >> 1), failure: null, silence: null },
        ...(n % 2 === 0
          ? { role: 'primary', primary: null, replication: null }
          : { role: 'replica', primary: idOf(n - 1), replication: 'online' }),
      }),
    );
    const health = { status: 'ok', problem: null, findings: [] } as const;
    this.view = { ...EMPTY_VIEW, atMs: 1.8e12, health, nodes, shards, allowsActions: true };
  }

  change(replace: Partial<Present>, append: Partial<History> = {}, elapsedMs = 0): void {
    const update: Update = { kind: 'change', atMs: this.view.atMs + elapsedMs, replace, append };
    this.view = applyUpdate(this.view, update);
    this.onUpdate(update);
  }

  changeNode(n: number, change: Partial<NodeView>): void {
    const nodes = this.view.nodes.map((one) => (one.id === idOf(n) ? { ...one, ...change } : one));
    this.change({ nodes });
  }

  /** Something happens to node `n`, a tenth of a second after the last update. */
  emit(kind: TimelineEvent['kind'], n: number, more: Partial<TimelineEvent> = {}): void {
    const event: TimelineEvent = {
      ...{ id: ++this.#lastId, atMs: this.view.atMs + 100, kind, node: idOf(n) },
      ...{ by: null, epoch: null, replaces: null, text: `${addressOf(n)}: ${kind}.`, ...more },
    };
    this.change({}, { events: [event] }, 100);
  }

  logSlowCommand(key: string): void {
    const command = {
      ...{ id: ++this.#lastId, atMs: this.view.atMs, node: idOf(0), durationMs: 12 },
      ...{ command: 'HGETALL', keys: [key], client: '10.0.1.1:50000', clientName: 'worker' },
    };
    this.change({}, { slowCommands: [command] });
  }

  /** One second passes, in which every figure changes. Every fifth second has a heat column. */
  tick(): void {
    const atMs = this.view.atMs + 1000;
    const second = Math.floor(atMs / 1000);
    const wave = (n: number): number => 1.5 + Math.sin(second / 9 + n * n);
    const nodes = this.view.nodes
      .filter(({ silence }) => silence === null)
      .map(({ id, role }, n) => ({
        ...{ id, commandsPerSecond: 9000 * wave(n), latencyMs: wave(n + 1) / 3 },
        ...{ memoryBytes: 2e8 * wave(n + 2), memoryBytesMax: 0, keys: 1e5 * wave(n + 3) },
        ...{ connections: 40 * wave(n + 4), lagBytes: role === 'replica' ? 900 * wave(n) : null },
      }));
    const sum = (name: 'commandsPerSecond' | 'memoryBytes' | 'keys' | 'connections'): number =>
      nodes.reduce((total, load) => total + load[name], 0);
    const totals = {
      ...{ atMs, commandsPerSecond: sum('commandsPerSecond'), memoryBytes: sum('memoryBytes') },
      ...{ keys: sum('keys'), connections: sum('connections'), latencyMs: wave(0) },
    };
    const cells = Array.from({ length: 256 }, (_, n) => (n === 70 ? 3000 : 100 * wave(n)));
    const column: HeatColumn = {
      ...{ atMs, keys: cells, bytes: cells, operations: cells },
      hottest: [{ metric: 'operations', slot: 4500, value: 2900 }],
    };
    const heat = second % 5 === 0 ? { heat: [column] } : {};
    this.change({}, { totals: [totals], loads: [{ atMs, nodes }], ...heat }, 1000);
  }

  /** A second with an event and a slow command on `key`, as one update. */
  busySecond(key: string): void {
    const { onUpdate } = this;
    const append: Partial<History> = {};
    this.onUpdate = (update) => Object.assign(append, update.kind === 'change' && update.append);
    this.tick();
    this.emit('slots-moved', 0);
    this.logSlowCommand(key);
    this.onUpdate = onUpdate;
    onUpdate({ kind: 'change', atMs: this.view.atMs, replace: {}, append });
  }

  /** The first primary fails, and its replica gets one vote. */
  beginFailover(): void {
    this.changeNode(0, { silence: { sinceMs: this.view.atMs, reason: 'connection refused' } });
    this.emit('silent', 0);
    this.tick();
    this.emit('pfail', 0, { by: idOf(2) });
    this.emit('fail', 0);
    this.changeNode(0, { failure: 'fail' });
    const finding = {
      code: 'NODE_UNREACHABLE',
      severity: 'failure',
      nodes: [idOf(0)],
      message: `The primary ${addressOf(0)} does not answer.`,
      advice: 'Start it again.',
    } as const;
    this.change({ health: { status: 'failure', problem: null, findings: [finding] } });
    this.emit('election', 1, { epoch: 99, replaces: idOf(0) });
    this.emit('vote', 1, { epoch: 99, replaces: idOf(0), by: idOf(2) });
  }

  /** The replica gets a second vote, and is promoted. */
  finishFailover(): void {
    this.emit('vote', 1, { epoch: 99, replaces: idOf(0), by: idOf(4) });
    this.emit('promoted', 1, { epoch: 99, replaces: idOf(0) });
    this.changeNode(1, { role: 'primary', primary: null, replication: null, configEpoch: 99 });
    const [first, ...others] = this.view.shards;
    this.change({ shards: [{ ...first, primary: idOf(1), replicas: [idOf(0)] }, ...others] });
  }
}

export function idOf(n: number): string {
  return String(n).padStart(4, '0').repeat(10);
}

export function addressOf(n: number): string {
  return `10.0.0.${n + 1}:6379`;
}
