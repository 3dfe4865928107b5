import fc from 'fast-check';
import { expect, it } from 'vitest';
import { chooseKeepers } from '../src/keeper-choice.ts';

/** A node's name is its zone, its host in that zone, and a number: `ax1`. This node is the first one. */
function choose(nodes, members, present, gone = []) {
  const facts = {
    self: () => ({ node: nodes[0], dataId: '' }),
    reachableNodes: () => nodes.slice(1).filter((node) => !gone.includes(node)),
    isGone: (node) => gone.includes(node),
    placeOf: (node) => ({ zone: node[0].replace('-', ''), host: node.slice(0, 2) }),
  };
  const copies = members.map((node) => ({ node, dataId: '' }));
  return chooseKeepers(facts as never, copies, present).sort();
}

it('spreads the keepers again when a host returns', () => {
  const nodes = ['-x1', '-x2', '-y1', '-y2', '-z1', '-z2'];
  const members = ['-x1', '-y2'];
  const first = choose(nodes, members, []);
  expect(first).toEqual(['-x1', '-y2', '-z1']);
  const crowded = choose(nodes, members, first, ['-z1', '-z2']);
  expect(crowded).toEqual(['-x1', '-x2', '-y2']);
  expect(choose(nodes, members, crowded)).toEqual(first);
});

it('prefers another zone to a member, and a member to a node that is only as far away', () => {
  const nodes = ['ax1', 'ay1', 'bx1', 'by1', 'cx1'];
  expect(choose(nodes, ['ax1', 'ay1', 'by1'], [])).toEqual(['ax1', 'by1', 'cx1']);
});

it('keeps a keeper that is gone while no node can replace it', () => {
  const nodes = ['-x1', '-y1', '-z1'];
  expect(choose(nodes, ['-x1'], nodes, ['-z1'])).toEqual(nodes);
});

it('uses as many hosts and zones as there are, and then changes nothing', () => {
  const name = fc.stringMatching(/^[abc][xy][12]$/);
  const scene = fc
    .uniqueArray(name, { minLength: 3 })
    .chain((nodes) =>
      fc.tuple(
        fc.constant(nodes),
        fc.subarray(nodes),
        fc.shuffledSubarray(nodes, { maxLength: 3 }),
      ),
    );
  const spread = (nodes, length) => new Set(nodes.map((node) => node.slice(0, length))).size;
  fc.assert(
    fc.property(scene, ([nodes, members, present]) => {
      const keepers = choose(nodes, members, present);
      expect(keepers).toContain(nodes[0]);
      for (const length of [1, 2, 3]) {
        expect(spread(keepers, length)).toBe(Math.min(3, spread(nodes, length)));
      }
      expect(choose(nodes, members, keepers)).toEqual(keepers);
      expect(choose(nodes, members, keepers.toReversed())).toEqual(keepers);
    }),
    { numRuns: 2000 },
  );
});
