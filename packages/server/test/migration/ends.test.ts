// The end of a slot's move among servers in memory: nodes die or change their roles between the steps, and shards lose their last slot.

import { MemoryCluster } from '@slotmesh/memory-host';
import { describe, expect, it } from 'vitest';
import { keyOf, plain } from '../support/moving.ts';
import { Talk } from '../support/talk.ts';

const [SOURCE, TARGET, THIRD, SOURCE_REPLICA, TARGET_REPLICA] = [0, 1, 2, 3, 4];
const SLOT = 0;
const KEY = keyOf(SLOT, 0);
const NODE_TIMEOUT_MS = 2000;
const PATIENCE_MS = 30_000;
const ALL_PACKETS = '-2';
const PONGS = '1';
const NO_PACKETS = '-1';

/** Primaries with one replica each. The first primary has the key. */
class Scene {
  readonly cluster: MemoryCluster;
  readonly ids: readonly string[];

  constructor(primaries = 3) {
    const directives = {
      'cluster-node-timeout': `${NODE_TIMEOUT_MS}`,
      'enable-debug-command': 'yes',
    };
    this.cluster = new MemoryCluster({ primaries, replicas: 1, delayMs: 1, directives });
    this.ids = this.cluster.nodes.map((_, node) => String(this.call(node, 'CLUSTER', 'MYID')));
    this.call(SOURCE, 'SET', KEY, 'value');
  }

  call(node: number, ...args: string[]): unknown {
    return plain(this.cluster.call(node, ...args));
  }

  setSlot(at: number, state: string, node: number): unknown {
    return this.call(at, 'CLUSTER', 'SETSLOT', `${SLOT}`, state, this.ids[node]);
  }

  migrate(source: number, target: number): unknown {
    const { address } = this.cluster.nodes[target];
    return this.call(source, 'MIGRATE', address, '6379', KEY, '0', '500');
  }

  /** All steps but the last: the slot is open, and its key is at the target. */
  moveKey(target = TARGET): void {
    expect(this.setSlot(target, 'IMPORTING', SOURCE)).toBe('OK');
    expect(this.setSlot(SOURCE, 'MIGRATING', target)).toBe('OK');
    expect(this.migrate(SOURCE, target)).toBe('OK');
    this.cluster.advance(50);
  }

  migrateSlots(source: number, range: readonly [number, number], target: number): void {
    const words = ['SLOTSRANGE', ...range.map(String), 'NODE', this.ids[target]];
    expect(this.call(source, 'CLUSTER', 'MIGRATESLOTS', ...words)).toBe('OK');
    this.until(() => this.ownerAt(source, range[0]) === target);
  }

  allowReplicaMigration(word: 'yes' | 'no', ...nodes: number[]): void {
    for (const node of nodes)
      this.call(node, 'CONFIG', 'SET', 'cluster-allow-replica-migration', word);
  }

  leaveLastSlot(): void {
    this.migrateSlots(
      SOURCE,
      [1, this.table(SOURCE).slotsOf(this.table(SOURCE).self).count - 1],
      THIRD,
    );
    this.cluster.agree();
  }

  /** The target has no slots, and keeps its replica. */
  emptyTarget(): void {
    this.allowReplicaMigration('no', ...this.ids.keys());
    const [{ start, end }] = this.table(TARGET).slotsOf(this.table(TARGET).self).ranges();
    this.migrateSlots(TARGET, [start, end], THIRD);
    this.cluster.agree();
  }

  dropPackets(type: string, ...nodes: number[]): void {
    for (const node of nodes) this.call(node, 'DEBUG', 'DROP-CLUSTER-PACKET-FILTER', type);
  }

  /** The replica receives nothing more of its primary. */
  detach(primary: number, replica: number): void {
    this.cluster.setCut(primary, replica, true);
    this.call(primary, 'CLIENT', 'KILL', 'TYPE', 'replica');
  }

  failOver(replica: number): void {
    expect(this.call(replica, 'CLUSTER', 'FAILOVER')).toBe('OK');
    this.until(() => this.primaryOf(replica) === replica);
    this.cluster.advance(500);
  }

  table(node: number) {
    const topology = this.cluster.nodes[node].server.cluster?.topology;
    if (topology === undefined) throw new Error('not a node of a cluster');
    return topology;
  }

  ownerAt(node: number, slot = SLOT): number {
    const table = this.table(node);
    return this.ids.findIndex((id) => table.find(id) === table.ownerOf(slot));
  }

  /** The node itself if it is a primary. */
  primaryOf(node: number): number {
    const table = this.table(node);
    if (table.isPrimary(table.self)) return node;
    return this.ids.indexOf(table.idOf(table.primaryOf(table.self)));
  }

  until(isReached: () => boolean): void {
    expect(this.cluster.time.advanceUntil(isReached, PATIENCE_MS)).toBe(true);
  }

  /** All running nodes agree that this node owns the slot. It serves the key, and has not left the slot open. */
  expectServedBy(owner: number): void {
    const running = [...this.ids.keys()].filter((node) => this.cluster.nodes[node].isRunning);
    this.until(() => running.every((node) => this.ownerAt(node) === owner));
    this.cluster.agree();
    expect(this.call(owner, 'GET', KEY)).toBe('value');
    expect(this.call(owner, 'SET', KEY, 'new')).toBe('OK');
    for (const node of running) expect(this.call(node, 'CLUSTER', 'NODES')).not.toContain('[');
  }
}

describe('a target dies, and its replica has not heard that it took the slot', () => {
  const cases = [
    { has: 'slots', told: [TARGET, SOURCE, THIRD] },
    { has: 'slots', told: [TARGET, SOURCE] },
    { has: 'slots', told: [SOURCE] },
    { has: 'no slots', told: [TARGET, SOURCE, THIRD] },
    { has: 'no slots', told: [SOURCE] },
  ];
  it.each(cases)('the replica takes it: the target has $has, told are $told', ({ has, told }) => {
    const scene = new Scene();
    if (has === 'no slots') scene.emptyTarget();
    scene.moveKey();
    const others = [...scene.ids.keys()].filter((node) => node !== TARGET);
    scene.dropPackets(ALL_PACKETS, ...others);
    scene.detach(TARGET, TARGET_REPLICA);
    for (const node of told) expect(scene.setSlot(node, 'NODE', TARGET)).toBe('OK');
    scene.cluster.nodes[TARGET].kill();
    scene.cluster.advance(50);
    scene.dropPackets(NO_PACKETS, ...others);
    scene.expectServedBy(TARGET_REPLICA);
  });

  it('the replica takes the last slot of a source that has followed the target', () => {
    const scene = new Scene(5);
    const replica = 5 + TARGET;
    scene.leaveLastSlot();
    scene.moveKey();
    scene.cluster.nodes[TARGET].kill();
    expect(scene.setSlot(SOURCE, 'NODE', TARGET)).toBe('OK');
    scene.expectServedBy(replica);
  });

  it.each(['slots', 'no slots'])('the replica takes slots that moved as a whole: %s', (has) => {
    const scene = new Scene();
    if (has === 'no slots') scene.emptyTarget();
    scene.dropPackets(ALL_PACKETS, TARGET_REPLICA);
    scene.migrateSlots(SOURCE, [0, 9], TARGET);
    scene.cluster.nodes[TARGET].kill();
    scene.cluster.advance(50);
    scene.dropPackets(NO_PACKETS, TARGET_REPLICA);
    scene.expectServedBy(TARGET_REPLICA);
  });
});

describe('only the source is told that the slot has moved', () => {
  it('the target takes it', () => {
    const scene = new Scene();
    scene.moveKey();
    expect(scene.setSlot(SOURCE, 'NODE', TARGET)).toBe('OK');
    scene.expectServedBy(TARGET);
  });

  it('the target takes it after the source has died unheard', () => {
    const scene = new Scene();
    scene.moveKey();
    scene.dropPackets(ALL_PACKETS, TARGET, THIRD);
    expect(scene.setSlot(SOURCE, 'NODE', TARGET)).toBe('OK');
    scene.cluster.nodes[SOURCE].kill();
    scene.cluster.advance(50);
    scene.dropPackets(NO_PACKETS, TARGET, THIRD);
    scene.expectServedBy(TARGET);
  });

  it('the replica of the target is elected, although the source has the greater config epoch', () => {
    const scene = new Scene();
    scene.call(SOURCE, 'CLUSTER', 'BUMPEPOCH');
    scene.moveKey();
    const others = [...scene.ids.keys()].filter((node) => node !== TARGET);
    scene.dropPackets(ALL_PACKETS, ...others);
    for (const node of [TARGET, SOURCE]) expect(scene.setSlot(node, 'NODE', TARGET)).toBe('OK');
    scene.cluster.nodes[TARGET].kill();
    scene.cluster.advance(50);
    scene.dropPackets(NO_PACKETS, ...others);
    scene.expectServedBy(TARGET_REPLICA);
  });
});

it('a target without a majority keeps a slot that it has just imported', () => {
  const scene = new Scene();
  const { cluster } = scene;
  scene.moveKey();
  scene.dropPackets(PONGS, TARGET);
  cluster.advance(NODE_TIMEOUT_MS + 100);
  for (const other of [SOURCE, THIRD, SOURCE_REPLICA, 5]) {
    for (const node of [TARGET, TARGET_REPLICA]) cluster.setCut(node, other, true);
  }
  expect(scene.setSlot(TARGET, 'NODE', TARGET)).toBe('OK');
  for (const node of [SOURCE, THIRD, SOURCE, THIRD, SOURCE]) {
    scene.call(node, 'CLUSTER', 'BUMPEPOCH');
    cluster.advance(20);
  }
  cluster.mendCuts();
  cluster.advance(600);
  scene.dropPackets(NO_PACKETS, TARGET);
  scene.call(TARGET, 'DEBUG', 'CLUSTERLINK', 'KILL', 'TO', scene.ids[THIRD]);
  scene.expectServedBy(TARGET);
});

describe('a node still imports a slot whose move was given up', () => {
  it.each([
    { told: [THIRD, SOURCE], isCut: false },
    { told: [THIRD, SOURCE], isCut: true },
    { told: [SOURCE], isCut: false },
  ])(
    'it leaves the slot to the node with the keys: told are $told, cut $isCut',
    ({ told, isCut }) => {
      const scene = new Scene();
      expect(scene.setSlot(TARGET, 'IMPORTING', SOURCE)).toBe('OK');
      scene.moveKey(THIRD);
      scene.cluster.setCut(TARGET, THIRD, isCut);
      for (const node of told) expect(scene.setSlot(node, 'NODE', THIRD)).toBe('OK');
      scene.cluster.advance(5 * NODE_TIMEOUT_MS);
      scene.cluster.mendCuts();
      scene.cluster.advance(2 * NODE_TIMEOUT_MS);
      expect(scene.call(TARGET, 'CLUSTER', 'SETSLOT', `${SLOT}`, 'STABLE')).toBe('OK');
      scene.expectServedBy(THIRD);
    },
  );
});

describe('a shard gives away its last slot', () => {
  const words = ['yes', 'no'] as const;
  const cases = ['source first', 'target first', 'as a whole'].flatMap((way) =>
    words.flatMap((primary) => words.map((replica) => ({ way, primary, replica }))),
  );
  it.each(cases)('$way; the primary may migrate: $primary, its replica: $replica', (one) => {
    const scene = new Scene();
    scene.leaveLastSlot();
    scene.allowReplicaMigration(one.primary, SOURCE);
    scene.allowReplicaMigration(one.replica, SOURCE_REPLICA);
    if (one.way === 'as a whole') scene.migrateSlots(SOURCE, [SLOT, SLOT], TARGET);
    else {
      scene.moveKey();
      // The source hears nothing before it is told. Otherwise it may be a replica by then, and refuse.
      scene.dropPackets(ALL_PACKETS, SOURCE);
      for (const node of one.way === 'source first' ? [SOURCE, TARGET] : [TARGET, SOURCE]) {
        expect(scene.setSlot(node, 'NODE', TARGET)).toBe('OK');
      }
      scene.dropPackets(NO_PACKETS, SOURCE);
    }
    scene.cluster.advance(NODE_TIMEOUT_MS);
    scene.expectServedBy(TARGET);
    expect(scene.primaryOf(SOURCE)).toBe(one.primary === 'yes' ? TARGET : SOURCE);
    const stays = one.primary === 'no' && one.replica === 'no';
    expect(scene.primaryOf(SOURCE_REPLICA)).toBe(stays ? SOURCE : TARGET);
  });

  it('a shard that may not migrate stays, also if the target had no slots', () => {
    const scene = new Scene();
    scene.leaveLastSlot();
    scene.emptyTarget();
    scene.migrateSlots(SOURCE, [SLOT, SLOT], TARGET);
    scene.expectServedBy(TARGET);
    expect([SOURCE, SOURCE_REPLICA].map((node) => scene.primaryOf(node))).toEqual([SOURCE, SOURCE]);
  });

  it.each([
    { leaves: 'the source', deaf: SOURCE_REPLICA },
    { leaves: 'its replica', deaf: SOURCE },
  ])('SETSLOT that waits for the replica says OK when $leaves follows the slot', ({ deaf }) => {
    const scene = new Scene();
    scene.leaveLastSlot();
    scene.moveKey();
    scene.dropPackets(ALL_PACKETS, deaf);
    scene.cluster.setDelay(SOURCE_REPLICA, 100);
    const replies: unknown[] = [];
    const client = scene.cluster.connect(SOURCE);
    const command = ['CLUSTER', 'SETSLOT', `${SLOT}`, 'NODE', scene.ids[TARGET]];
    if (deaf === SOURCE) {
      expect(scene.setSlot(TARGET, 'NODE', TARGET)).toBe('OK');
      scene.cluster.advance(50);
    }
    for (const args of [command, ['PING']])
      client.send(args, (reply) => replies.push(plain(reply)));
    if (deaf !== SOURCE) expect(scene.setSlot(TARGET, 'NODE', TARGET)).toBe('OK');
    scene.until(() => replies.length === 2);
    expect(replies).toEqual(['OK', 'PONG']);
  });

  it('a replica stays with a primary that has refused to give the slot away', () => {
    const scene = new Scene();
    scene.leaveLastSlot();
    scene.call(SOURCE, 'DEL', KEY);
    scene.cluster.setDelay(SOURCE_REPLICA, 100);
    let answer: unknown;
    const command = ['CLUSTER', 'SETSLOT', `${SLOT}`, 'NODE', scene.ids[TARGET]];
    scene.cluster.connect(SOURCE).send(command, (reply) => {
      answer = plain(reply);
    });
    scene.cluster.advance(20);
    scene.call(SOURCE, 'SET', KEY, 'value');
    scene.cluster.advance(2 * NODE_TIMEOUT_MS);
    expect(answer).toMatch(/still hold keys/);
    expect(scene.primaryOf(SOURCE_REPLICA)).toBe(SOURCE);
    scene.expectServedBy(SOURCE);
  });
});

it('a SETSLOT NODE that has waited for replicas does not take a slot whose import has ended', () => {
  const scene = new Scene();
  scene.setSlot(TARGET, 'IMPORTING', SOURCE);
  scene.cluster.setDelay(TARGET_REPLICA, 100);
  const [late, other] = [new Talk(scene.cluster, TARGET), new Talk(scene.cluster, TARGET)];
  late.send(`CLUSTER SETSLOT ${SLOT} NODE ${scene.ids[TARGET]}`);
  expect(late.hear(20)).toEqual([]);
  other.send('MULTI', `CLUSTER SETSLOT ${SLOT} STABLE`, 'EXEC');
  expect(late.hear(1000)).toEqual([expect.stringContaining('import of the slot has ended')]);
  scene.expectServedBy(SOURCE);
});

it.each([0, 1])('SETSLOT waits for no snapshot; other replicas: %i', (others) => {
  const scene = new Scene();
  if (others === 0) scene.cluster.nodes[TARGET_REPLICA].kill();
  scene.call(TARGET, 'CONFIG', 'SET', 'repl-diskless-sync', 'yes', 'repl-diskless-sync-delay', '5');
  expect(scene.call(SOURCE_REPLICA, 'CLUSTER', 'REPLICATE', scene.ids[TARGET])).toBe('OK');
  scene.until(() => String(scene.call(TARGET, 'INFO', 'replication')).includes('wait_bgsave'));
  scene.moveKey();
  for (const node of [TARGET, SOURCE]) expect(scene.setSlot(node, 'NODE', TARGET)).toBe('OK');
  scene.expectServedBy(TARGET);
});

it("ends a replica's subscriptions to a slot that SETSLOT in the stream gives away", () => {
  const scene = new Scene();
  scene.moveKey();
  const client = scene.cluster.connect(SOURCE_REPLICA);
  const replies: unknown[] = [];
  client.send(['SSUBSCRIBE', KEY], () => undefined);
  scene.cluster.advance(50);
  replies.push(scene.call(SOURCE_REPLICA, 'PUBSUB', 'SHARDCHANNELS'));
  for (const node of [SOURCE, TARGET]) scene.setSlot(node, 'NODE', TARGET);
  scene.expectServedBy(TARGET);
  replies.push(scene.call(SOURCE_REPLICA, 'PUBSUB', 'SHARDCHANNELS'));
  expect(replies).toEqual([[KEY], []]);
});

describe('a manual failover', () => {
  type Step = (scene: Scene, source: number, target: number) => unknown;
  const open: Step[] = [
    (scene, source, target) => scene.setSlot(target, 'IMPORTING', source),
    (scene, source, target) => scene.setSlot(source, 'MIGRATING', target),
    (scene, source, target) => scene.migrate(source, target),
  ];
  const atSource: Step = (scene, source, target) => scene.setSlot(source, 'NODE', target);
  const atTarget: Step = (scene, _, target) => scene.setSlot(target, 'NODE', target);
  const ORDERS = { source: [...open, atSource, atTarget], target: [...open, atTarget, atSource] };
  const cases = [SOURCE_REPLICA, TARGET_REPLICA].flatMap((replica) =>
    (['source', 'target'] as const).flatMap((first) =>
      (first === 'source' ? [0, 1, 2, 3, 4] : [3, 4]).map((step) => ({ replica, first, step })),
    ),
  );

  it.each(cases)('of node $replica before step $step, $first first', ({ replica, first, step }) => {
    const scene = new Scene();
    ORDERS[first].forEach((run, i) => {
      if (i === step) scene.failOver(replica);
      expect(run(scene, scene.primaryOf(SOURCE), scene.primaryOf(TARGET))).toBe('OK');
    });
    scene.expectServedBy(scene.primaryOf(TARGET));
  });

  it.each(cases)('of node $replica during step $step, $first first', ({ replica, first, step }) => {
    const scene = new Scene();
    scene.cluster.setDelay(replica, 20);
    ORDERS[first].forEach((run, i) => {
      const [source, target] = [scene.primaryOf(SOURCE), scene.primaryOf(TARGET)];
      if (i === step) {
        expect(scene.call(replica, 'CLUSTER', 'FAILOVER')).toBe('OK');
        scene.cluster.advance(10);
      }
      const answer = run(scene, source, target);
      if (i === step) {
        scene.cluster.advance(1000);
        expect(scene.primaryOf(replica)).toBe(replica);
      }
      if (answer === 'OK') return;
      // A tool repeats the step at the new primary.
      expect(answer).toMatch(/only with masters|not a master|Try again|MOVED|IOERR/);
      expect(run(scene, scene.primaryOf(SOURCE), scene.primaryOf(TARGET))).toMatch(/^(OK|NOKEY)$/);
    });
    scene.expectServedBy(scene.primaryOf(TARGET));
  });
});

it('CLUSTER INFO says ok only while the node takes writes', () => {
  const scene = new Scene();
  const client = scene.cluster.connect(SOURCE);
  const seen = new Set<string>();
  for (let i = 0; i < 1200; i++) {
    if (i === 10) for (const node of [TARGET, THIRD]) scene.cluster.nodes[node].pause();
    if (i === 400) for (const node of [TARGET, THIRD]) scene.cluster.nodes[node].resume();
    let state = '';
    client.send(['CLUSTER', 'INFO'], (reply) => {
      state = String(plain(reply)).split('\r')[0];
    });
    client.send(['SET', KEY, 'value'], (reply) => seen.add(`${state} ${plain(reply)}`));
    scene.cluster.advance(10);
  }
  expect([...seen]).toEqual([
    'cluster_state:ok OK',
    'cluster_state:fail -CLUSTERDOWN The cluster is down',
  ]);
});
