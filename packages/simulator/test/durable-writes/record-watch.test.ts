// Random runs rarely reach this end of the exemption `waived`, so the nodes are stand-ins.

import { SlotSet } from '@slotmesh/crc16-slots';
import { describe, expect, it } from 'vitest';
import { RecordWatch } from '../../src/durable-writes/record-watch.ts';
import { Guarantees } from '../../src/history/guarantees.ts';

const SLOT = 7;

function leader(index, generation, slotEpoch) {
  const record = {
    ...{ shard: `s${index}`, lineage: `l${index}`, generation, term: 1, version: 0, slotEpoch },
    ...{ phase: 'on', slots: SlotSet.of(SLOT), move: null },
    ...{ members: [], keepers: [], formerKeepers: [] },
  };
  const registers = new Map([[record.shard, { chosen: record, accepted: record }]]);
  const machine = {
    ...{ record, proposal: null, registers, savedRegisters: registers, isLeading: true },
    slotsOf: () => record.slots,
  };
  const topology = { self: index, ownerOf: () => index };
  return { index, topology, server: { cluster: { durable: { machine } } } };
}

describe('a slot that a node lists after ACCEPT-LOSS, though its shard has given it away', () => {
  function disputed() {
    const [owner, outdated] = [leader(0, 1, 14), leader(1, 2, 4)];
    const guarantees = new Guarantees();
    const history = { busySlots: [SLOT], guarantees };
    const watch = new RecordWatch({
      nodes: [owner, outdated],
      history,
      options: {},
      note: () => undefined,
    });
    watch.settled(owner);
    guarantees.waive(SLOT, 1);
    for (const node of [outdated, owner]) watch.settled(node);
    const endDispute = () => {
      outdated.topology.ownerOf = () => owner.index;
      for (const node of [outdated, owner]) watch.settled(node);
    };
    return { guarantees, endDispute };
  }

  it('is promised again when only its owner claims it, until the owner ends its generation', () => {
    const { guarantees, endDispute } = disputed();
    expect(guarantees.periodOf(SLOT)).toBeNull();
    endDispute();
    expect(guarantees.periodOf(SLOT)).toBe(2);
    guarantees.waive(SLOT, 1);
    expect(guarantees.periodOf(SLOT)).toBeNull();
  });

  it('stays without a promise if an operator has given it up again meanwhile', () => {
    const { guarantees, endDispute } = disputed();
    guarantees.waive(SLOT, 1);
    endDispute();
    expect(guarantees.periodOf(SLOT)).toBeNull();
  });
});
