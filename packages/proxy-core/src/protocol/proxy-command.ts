// The row of PROXY for the table of commands. The command itself is in commands/proxy.ts.

import type { CommandFacts } from '@slotmesh/command-table';

export const PROXY_COMMAND: CommandFacts = {
  name: 'proxy',
  arity: -2,
  flags: 'admin noscript loading stale',
  since: '',
  group: 'server',
};
