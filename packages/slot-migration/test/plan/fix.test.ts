// One row per situation. `redis-cli` is what `redis-cli --cluster fix` of Redis 7.0.15 does where that is not the same;
// `real-fix.test.ts` runs it.

import { SlotSet } from '@slotmesh/crc16-slots';
import { describe, expect, it } from 'vitest';
import { type ClusterView, type FixAction, planFix, slotsToCount } from '../../src/index.ts';

/** What a node says about slot 7. `a` also has the slots 0-6, `b` 8-10000, and `c` the rest. */
interface About7 {
  readonly owns?: boolean;
  readonly keys?: number;
  readonly epoch?: number;
  readonly to?: string;
  readonly from?: string;
}

const OTHER_SLOTS = { a: '0-6', b: '8-10000', c: '10001-16383' } as const;
type Id = keyof typeof OTHER_SLOTS;

/** Views of the nodes. Every node knows the claims of all others, unless they contradict its own. */
function viewsOf(about: Readonly<Record<Id, About7 | 'silent'>>): ClusterView[] {
  const ids = Object.keys(OTHER_SLOTS) as Id[];
  const claims = (id: Id): boolean => (about[id] as About7).owns ?? false;
  return ids.flatMap((self) => {
    const mine = about[self];
    if (mine === 'silent') return [];
    const nodes = ids.map((id, i) => {
      const slots = SlotSet.parse(OTHER_SLOTS[id]);
      const seen = claims(id) && (id === self || !claims(self));
      return {
        id,
        host: '127.0.0.1',
        port: 7000 + i,
        flags: ['master'],
        role: 'primary' as const,
        primary: null,
        configEpoch: (about[id] as About7).epoch ?? i + 1,
        slots: seen ? slots.with(7) : slots,
      };
    });
    return {
      self,
      nodes,
      migrating: new Map(mine.to === undefined ? [] : [[7, mine.to]]),
      importing: new Map(mine.from === undefined ? [] : [[7, mine.from]]),
      keys: new Map([[7, mine.keys ?? 0]]),
    };
  });
}

const textOf = (action: FixAction): string =>
  action.kind === 'moveKeys'
    ? `move keys ${action.from} to ${action.to}`
    : `${action.node}: ${action.args.slice(1).join(' ')}`;

describe('a slot with one owner', () => {
  it.each<[string, Record<Id, About7>, string[]]>([
    [
      'an interrupted migration goes on (redis-cli: to the node with most keys, if both have some)',
      { a: { owns: true, keys: 5, to: 'b' }, b: { from: 'a', keys: 2 }, c: {} },
      ['move keys a to b', 'b: SETSLOT 7 NODE b', 'a: SETSLOT 7 NODE b'],
    ],
    [
      'a migration with a second importer goes on, and the second one is closed',
      { a: { owns: true, to: 'b' }, b: { from: 'a' }, c: { from: 'a' } },
      ['b: SETSLOT 7 NODE b', 'a: SETSLOT 7 NODE b', 'c: SETSLOT 7 STABLE'],
    ],
    [
      'the target imports from a node that had the slot before',
      { a: { owns: true, to: 'b', keys: 1 }, b: { from: 'c' }, c: {} },
      [
        'b: SETSLOT 7 IMPORTING a',
        'move keys a to b',
        'b: SETSLOT 7 NODE b',
        'a: SETSLOT 7 NODE b',
      ],
    ],
    [
      'only migrating: closed',
      { a: { owns: true, to: 'b', keys: 5 }, b: {}, c: {} },
      ['a: SETSLOT 7 STABLE'],
    ],
    [
      'migrating to one node, importing on another: closed (redis-cli: to the importing node)',
      { a: { owns: true, to: 'b', keys: 5 }, b: {}, c: { from: 'a' } },
      ['a: SETSLOT 7 STABLE', 'c: SETSLOT 7 STABLE'],
    ],
    [
      'only importing: closed',
      { a: { owns: true }, b: { from: 'a' }, c: {} },
      ['b: SETSLOT 7 STABLE'],
    ],
    [
      'several importers with keys: the keys go back (redis-cli: to the node with most keys)',
      { a: { owns: true }, b: { from: 'a', keys: 2 }, c: { from: 'a', keys: 1 } },
      [
        'b: SETSLOT 7 IMPORTING a',
        'move keys b to a',
        'b: SETSLOT 7 STABLE',
        'c: SETSLOT 7 IMPORTING a',
        'move keys c to a',
        'c: SETSLOT 7 STABLE',
      ],
    ],
    [
      'keys on another node: they go to the owner',
      { a: { owns: true, keys: 1 }, b: { keys: 1 }, c: {} },
      ['b: SETSLOT 7 IMPORTING a', 'move keys b to a', 'b: SETSLOT 7 STABLE'],
    ],
    ['nothing wrong', { a: { owns: true, keys: 1 }, b: {}, c: {} }, []],
  ])('%s', (_, about, actions) => {
    const { steps, problems } = planFix(viewsOf(about));
    expect(problems).toEqual([]);
    expect(steps.flatMap((step) => step.actions.map(textOf))).toEqual(actions);
  });
});

describe('a slot with several owners', () => {
  it('goes to the greatest config epoch (redis-cli: to the node with most keys)', () => {
    const { steps } = planFix(
      viewsOf({ a: { owns: true, keys: 9, to: 'b' }, b: { owns: true, keys: 1 }, c: {} }),
    );
    expect(steps.map(({ owner, reason }) => [owner, reason])).toEqual([
      ['b', 'a and b claim the slot, and the greatest config epoch is that of b'],
    ]);
    expect(steps[0].actions.map(textOf)).toEqual([
      'b: BUMPEPOCH',
      'a: DELSLOTS 7',
      'a: SETSLOT 7 STABLE',
      'a: SETSLOT 7 NODE b',
      'a: SETSLOT 7 IMPORTING b',
      'move keys a to b',
      'a: SETSLOT 7 STABLE',
    ]);
  });

  it('goes to the node with most keys if the epochs are equal', () => {
    const owner = (a: number, b: number): string =>
      planFix(
        viewsOf({
          a: { owns: true, keys: a, epoch: 5 },
          b: { owns: true, keys: b, epoch: 5 },
          c: {},
        }),
      ).steps[0].owner;
    expect([owner(1, 2), owner(2, 1), owner(0, 0)]).toEqual(['b', 'a', 'a']);
  });
});

describe('a slot without an owner', () => {
  it.each<[string, Record<Id, About7>, string[]]>([
    [
      'no keys: to the node with the fewest slots (redis-cli: to a random one)',
      { a: {}, b: {}, c: { from: 'b' } },
      ['a: ADDSLOTS 7', 'a: BUMPEPOCH', 'c: SETSLOT 7 STABLE'],
    ],
    ['keys on one node', { a: {}, b: {}, c: { keys: 3 } }, ['c: ADDSLOTS 7', 'c: BUMPEPOCH']],
    [
      'keys on several nodes: most keys, after all slots are covered',
      { a: { keys: 1 }, b: {}, c: { keys: 3, from: 'a' } },
      [
        'c: ADDSLOTS 7',
        'c: SETSLOT 7 STABLE',
        'c: BUMPEPOCH',
        'a: SETSLOT 7 NODE c',
        'a: SETSLOT 7 IMPORTING c',
        'move keys a to c',
        'a: SETSLOT 7 STABLE',
      ],
    ],
  ])('%s', (_, about, actions) => {
    expect(planFix(viewsOf(about)).steps.flatMap((step) => step.actions.map(textOf))).toEqual(
      actions,
    );
  });

  it('is taken from the wrong owner in the table first', () => {
    const [a, b, c] = viewsOf({ a: {}, b: {}, c: {} });
    const nodes = a.nodes.map((node) =>
      node.id === 'b' ? { ...node, slots: node.slots.with(7) } : node,
    );
    const { steps } = planFix([{ ...a, nodes }, b, c]);
    expect(steps[0].actions.map(textOf)).toEqual([
      'a: DELSLOTS 7',
      'a: ADDSLOTS 7',
      'a: BUMPEPOCH',
    ]);
  });

  it('is shared out in ranges if there are many', () => {
    const views = viewsOf({ a: {}, b: {}, c: {} }).map((view) => ({
      ...view,
      nodes: view.nodes.map((node) => (node.id === 'b' ? { ...node, slots: SlotSet.EMPTY } : node)),
      keys: new Map(Array.from({ length: 10001 }, (_, slot) => [slot, 0] as const)),
    }));
    const { steps, explain } = planFix(views);
    expect(steps.map(({ owner, slots }) => `${owner} ${slots}`)).toEqual([
      'a 7-5000',
      'b 5001-10000',
    ]);
    expect(explain()[0]).toBe(
      '1. Slots 7-5000 to a: no node has these slots, and a has the fewest slots.',
    );
  });
});

describe('what could lose data is only reported', () => {
  const problemsOf = (views: ClusterView[]): string[] => {
    const { steps, problems } = planFix(views);
    expect(steps).toEqual([]);
    return problems.map(({ code, slots }) => `${code} ${slots}`);
  };

  it('the slots of a primary that does not answer', () => {
    const views = viewsOf({ a: { owns: true }, b: {}, c: 'silent' });
    expect(problemsOf(views)).toEqual(['PRIMARY_UNREACHABLE 10001-16383']);
  });

  it('a migration to a primary that does not answer', () => {
    const views = viewsOf({ a: { owns: true, to: 'c' }, b: {}, c: 'silent' });
    expect(problemsOf(views)).toEqual(['PRIMARY_UNREACHABLE 7 10001-16383']);
  });

  it('keys that have not been counted', () => {
    const views = viewsOf({ a: { owns: true, to: 'b' }, b: {}, c: {} });
    expect(String(slotsToCount(views))).toBe('7');
    expect(problemsOf(views.map(({ keys: _, ...view }) => view))).toEqual(['KEYS_NOT_COUNTED 7']);
  });

  it('a cluster that does not answer', () => {
    expect(problemsOf([])).toEqual(['NO_PRIMARY 0-16383']);
  });

  it('unless the missing primary is given up', () => {
    const views = viewsOf({ a: { owns: true, to: 'c' }, b: {}, c: 'silent' }).map((view) => ({
      ...view,
      keys: new Map(Array.from({ length: 16384 }, (_, slot) => [slot, 0] as const)),
    }));
    const { steps, problems } = planFix(views, { abandonUnreachable: true });
    expect(problems).toEqual([]);
    expect(steps.map(({ owner, slots }) => `${owner} ${slots}`)).toEqual(['a 10001-16383', 'a 7']);
  });
});
