import type { FamilyHandlers } from '../../../engine/command-handler.ts';
import { pfaddCommand, pfcountCommand, pfmergeCommand } from './hyperloglog.ts';
import { pfdebugCommand, pfselftestCommand } from './inspection.ts';

export const HYPERLOGLOG: FamilyHandlers<'hyperloglog'> = {
  pfadd: pfaddCommand,
  pfcount: pfcountCommand,
  pfmerge: pfmergeCommand,
  pfdebug: pfdebugCommand,
  pfselftest: pfselftestCommand,
};
