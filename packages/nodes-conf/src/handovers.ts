// The value of the pair `slotmesh-handovers`: `<target id>,<range>,<range>;<target id>,...`.

import { SlotRangeError, SlotSet } from '@slotmesh/crc16-slots';
import type { Handover } from '@slotmesh/topology';
import { NodesConfError } from './errors.ts';
import { quote } from './labels.ts';
import { isNodeId } from './nodes-conf.ts';

export function formatHandovers(handovers: readonly Handover[]): string {
  const format = ({ targetId, slots }: Handover): string => `${targetId} ${slots}`;
  return handovers.map(format).join(';').replaceAll(' ', ',');
}

export function readHandovers(text: string, line: number): Handover[] {
  return text.split(';').map((entry) => {
    const [targetId, ...ranges] = entry.split(',');
    try {
      return checkHandover({ targetId, slots: SlotSet.parse(ranges.join(' ')) }, line);
    } catch (error) {
      if (!(error instanceof SlotRangeError)) throw error;
      throw new NodesConfError('BAD_SLOT', line, `a handover: ${error.message}`);
    }
  });
}

/** The target need not be a member, and the slots need not be this node's: the node then ends the handover. */
export function checkHandover(handover: Handover, line = 0): Handover {
  const { targetId, slots } = handover;
  if (isNodeId(targetId) && slots.count > 0) return handover;
  const reason = `the handover to ${quote(targetId)} needs a node id and slots`;
  throw new NodesConfError('BAD_VARS', line, reason);
}
