import type { DataHandlers } from '../../../data/context.ts';
import { bitfieldCommand, bitfieldRoCommand } from './bitfield.ts';
import { bitcountCommand, bitposCommand, getbitCommand, setbitCommand } from './bitmaps.ts';
import { bitopCommand } from './bitop.ts';

export const BITMAPS: DataHandlers<'bitmaps'> = {
  setbit: setbitCommand,
  getbit: getbitCommand,
  bitcount: bitcountCommand,
  bitpos: bitposCommand,
  bitop: bitopCommand,
  bitfield: bitfieldCommand,
  bitfield_ro: bitfieldRoCommand,
};
