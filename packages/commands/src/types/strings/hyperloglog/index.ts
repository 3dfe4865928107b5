import type { DataHandlers } from '../../../data/context.ts';
import { pfaddCommand, pfcountCommand, pfmergeCommand } from './hyperloglog.ts';
import { pfdebugCommand, pfselftestCommand } from './inspection.ts';

export const HYPERLOGLOG: DataHandlers<'hyperloglog'> = {
  pfadd: pfaddCommand,
  pfcount: pfcountCommand,
  pfmerge: pfmergeCommand,
  pfdebug: pfdebugCommand,
  pfselftest: pfselftestCommand,
};
