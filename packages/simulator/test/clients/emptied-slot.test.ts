// A replica deletes all keys of a slot right after its promotion. No earlier move of the slot excuses that.

import { expect, test } from 'vitest';
import { optionsOf, type SimNode, Simulation } from '../../src/index.ts';
import { ownSlots, slotsTaken } from '../../src/tables.ts';

/** The broken rule; undefined if the run has no promotion after a move. */
function emptySlot(seed: number, move: string) {
  const operators = {
    actions: [move, 'failover-forced'],
    everyMs: 400,
    stepMs: 2,
    interruption: 0,
  };
  const simulation = new Simulation(optionsOf(seed, { judge: 'clients', faults: [], operators }));
  const { world } = simulation;
  const moved = new Set<number>();
  let isEmptied = false;
  const strike = (node: SimNode) => {
    for (const slot of moved) {
      if (isEmptied || !ownSlots(node).has(slot) || node.data.keysOf(slot).length < 3) continue;
      node.send([['CLUSTER', 'FLUSHSLOT', `${slot}`]]);
      isEmptied = node.data.keysOf(slot).length === 0;
    }
  };
  world.observe({
    executed(node, command) {
      for (const slot of slotsTaken(node, command)) moved.add(slot);
    },
    noticed(node, { kind }) {
      if (kind === 'configEpochTaken') world.after(0, () => strike(node));
    },
  });
  while ((isEmptied || simulation.phase !== 'healing') && simulation.advance(10));
  return isEmptied ? (simulation.result().failure?.invariant ?? 'none') : undefined;
}

test.each(['reshard', 'migrate-slots'])(
  'the loss of a slot is noticed after %s',
  (move) => {
    let rule: string | undefined;
    for (let seed = 3; seed < 30 && rule === undefined; seed++) rule = emptySlot(seed, move);
    expect(rule).toBe('C1');
  },
  120_000,
);
