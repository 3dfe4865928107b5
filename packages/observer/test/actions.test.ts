import { keyForSlot } from '@slotmesh/crc16-slots';
import { describe, expect, it } from 'vitest';
import type { Action } from '../src/index.ts';
import { Scene } from './scene.ts';

const allowed = { allowsActions: true };
const KEYS = 300;

/** Four primaries. The first has all keys. */
function lopsided(): Scene {
  const scene = new Scene({ primaries: 4, replicas: 0, delayMs: 20 }, allowed);
  const client = scene.cluster.connect(0);
  for (let i = 0; i < KEYS; i++) client.send(['SET', keyForSlot(i * 13), 'x'], () => undefined);
  scene.text(0, 'CLUSTER', 'MIGRATESLOTS', 'SLOTSRANGE', '0', '0', 'NODE', scene.ids[1]);
  for (const from of [2, 3]) {
    const range = [String(from * 4096), String(from * 4096 + 2999)];
    scene.text(from, 'CLUSTER', 'MIGRATESLOTS', 'SLOTSRANGE', ...range, 'NODE', scene.ids[0]);
    scene.cluster.advance(3000);
  }
  return scene.watch();
}

const slotCounts = ({ view }: Scene) => view.shards.map(({ slotCount }) => slotCount);

describe('actions', () => {
  it('are off by default', () => {
    const scene = new Scene().watch();
    expect(scene.view.allowsActions).toBe(false);
    expect(scene.observer.act({ kind: 'failover', node: scene.ids[3] })).toEqual({
      isAccepted: false,
      reason: 'actions are off',
    });
  });

  it.each([
    [null, "'kind' must be"],
    [{ kind: 'flushall' }, "'kind' must be"],
    [{ kind: 'failover', node: '' }, "'node' must be"],
    [{ kind: 'failover', node: 'a'.repeat(40), force: 'no' }, "'force' must be"],
    [{ kind: 'plan-rebalance' }, "'strategy' must be"],
    [{ kind: 'rebalance' }, "'proposal' must be"],
    [{ kind: 'rebalance', proposal: 1 }, 'plan again'],
    [{ kind: 'cancel', source: 5 }, "'source' must be"],
    [{ kind: 'pause' }, 'no rebalance is running'],
    [{ kind: 'resume' }, 'no rebalance is paused'],
  ])('refuse %j', (action, reason) => {
    const scene = new Scene({ primaries: 1, replicas: 0 }, allowed);
    expect(scene.observer.act(action as Action)).toEqual({
      isAccepted: false,
      reason: expect.stringContaining(reason),
    });
    expect(scene.sent).toBe('');
  });
});

describe('a failover', () => {
  it.each([
    ['replica', 3],
    ['primary', 0],
  ])('of a %s swaps the roles', (_, index) => {
    const scene = new Scene({}, allowed).watch();
    expect(scene.complete({ kind: 'failover', node: scene.ids[index] })?.state).toBe('done');
    scene.until(() => scene.node(3)?.role === 'primary' && scene.node(0)?.role === 'replica');
    expect(scene.story).toEqual(expect.arrayContaining(['action', 'promoted 3', 'following 0']));
  });

  it('needs force if the primary is dead, and runs alone', () => {
    const scene = new Scene({ directives: { 'cluster-node-timeout': '60000' } }, allowed).watch();
    const action = { kind: 'failover', node: scene.ids[3] } as const;
    scene.cluster.nodes[0].kill();
    expect(scene.complete(action)).toMatchObject({
      state: 'failed',
      message: expect.stringContaining('10.0.0.1:6379 does not answer'),
    });
    scene.observer.act({ ...action, force: true });
    expect(scene.observer.act(action)).toMatchObject({ reason: 'another action is running' });
    scene.until(() => scene.node(3)?.role === 'primary');
  });
});

describe('a rebalance', () => {
  function begin(scene: Scene): void {
    const before = slotCounts(scene);
    scene.complete({ kind: 'plan-rebalance', strategy: 'even' });
    const { id, moves, lines } = scene.view.proposal!;
    expect(moves.length).toBeGreaterThan(1);
    expect(lines.join('\n')).toContain('10.0.0.1:6379');
    expect(slotCounts(scene)).toEqual(before);
    expect(scene.observer.act({ kind: 'rebalance', proposal: id })).toEqual({ isAccepted: true });
    scene.until(({ operation }) => operation?.progress?.slotsDone);
  }

  it('pauses, resumes, and continues without a subscriber', () => {
    const scene = lopsided();
    begin(scene);
    expect(scene.complete({ kind: 'pause' })?.state).toBe('paused');
    scene.cluster.advance(5000);
    expect(scene.view.migrations).toEqual([]);
    expect(Math.max(...slotCounts(scene))).toBeGreaterThan(5000);
    expect(scene.observer.act({ kind: 'plan-rebalance', strategy: 'even' }).isAccepted).toBe(false);
    scene.observer.act({ kind: 'resume' });
    scene.unsubscribe();
    scene.cluster.advance(30_000);
    scene.watch().cluster.advance(2000);
    expect(scene.view.operation).toMatchObject({ state: 'done', progress: { slotsLeft: 0 } });
    expect(Math.max(...slotCounts(scene))).toBeLessThan(4200);
    expect(scene.view.totals.at(-1)?.keys).toBe(KEYS);
    expect(scene.view.events.map(({ text }) => text).join()).toMatch(/has received \d+ slots from/);
  });

  it('is cancelled', () => {
    const scene = lopsided();
    begin(scene);
    expect(scene.complete({ kind: 'cancel' })?.state).toBe('cancelled');
    expect(scene.observer.act({ kind: 'resume' }).isAccepted).toBe(false);
  });
});

describe("another tool's atomic migration", () => {
  it('is shown, paused and cancelled', () => {
    const scene = new Scene({ replicas: 0 }, allowed).watch();
    const [source, target] = scene.ids;
    scene.text(0, 'SET', keyForSlot(3), 'x');
    scene.cluster.setDelay(1, 300);
    scene.text(0, 'CLUSTER', 'MIGRATESLOTS', 'SLOTSRANGE', '0', '9', 'NODE', target);
    scene.text(0, 'CLUSTER', 'PAUSESLOTMIGRATIONS');
    scene.cluster.setDelay(1, 0);
    scene.until(({ migrations }) => migrations[0]?.message === 'paused');
    expect(scene.view.migrations).toMatchObject([
      { source, target, slots: [[0, 9]], method: 'atomic', keysTotal: 1 },
    ]);
    for (const [kind, done] of [
      ['pause', 'paused'],
      ['cancel', 'cancelled'],
    ] as const) {
      scene.observer.act({ kind, source });
      const text = `The migrations from 10.0.0.1:6379 are ${done}.`;
      scene.until(({ events }) => events.at(-1)?.text === text);
    }
    scene.until(({ migrations }) => migrations.length === 0);
    expect(slotCounts(scene)).toEqual([5461, 5461, 5462]);
  });
});
