// Holds the check to `command-table`: a command whose cost can grow needs a template, or a row here that says why it has none.

import { COMMANDS } from '@slotmesh/command-table';
import { DATA_SHAPES } from './data-shapes.ts';

/** Constant or logarithmic, with nothing added. */
const FLAT = /^O\((1|log\(N\)|log N)\)(\.?$|, N )/;

/** Commands without a template in `walks.ts`, by the reason. */
const WITHOUT_TEMPLATE: Readonly<Record<string, string>> = {
  'a shape of clients sends it': `
    publish subscribe unsubscribe psubscribe punsubscribe spublish ssubscribe sunsubscribe pubsub|channels pubsub|numsub
    pubsub|shardchannels pubsub|shardnumsub watch unwatch exec discard unlink client|list eval fcall script|load script|flush
    acl|setuser acl|list acl|users acl|save acl|load acl|deluser`,
  'a step of the data sends it': `
    flushall migrate restore-asking psync sync cluster|migrateslots cluster|syncslots`,
  'it runs the code of a command that is measured': `
    flushdb cluster|flushslot clusterscan restore save shutdown eval_ro evalsha evalsha_ro fcall_ro function|restore script|exists
    acl|getuser client|kill client|unpause`,
  'its cost is the product of two sizes': 'lcs',
  'its data have a fixed size': 'pfcount pfmerge',
  'a directive limits its data':
    'acl|log commandlog|get commandlog|reset slowlog|get slowlog|reset',
  'it walks only the tables of the server or of the cluster': `
    acl|cat command|docs command|info command|list config|get config|set debug module|list latency|doctor latency|histogram
    latency|latest latency|reset client|capa cluster|addslots cluster|addslotsrange cluster|automation cluster|import cluster|cancelslotmigrations
    cluster|count-failure-reports cluster|delslots cluster|delslotsrange cluster|durable cluster|events lostwrites cluster|getslotmigrations
    cluster|keyslot cluster|links cluster|nodes cluster|pauseslotmigrations cluster|replicas cluster|reset cluster|single-shard cluster|settings cluster|history
    cluster|resumeslotmigrations cluster|shards cluster|slaves cluster|slot-stats cluster|slots`,
};

/** The full names of the commands that the check would miss. */
export function uncoveredCommands(commands = COMMANDS): string[] {
  const covered = new Set(Object.values(WITHOUT_TEMPLATE).join(' ').split(/\s+/));
  for (const template of DATA_SHAPES.flatMap(({ walks }) => walks)) {
    const [name, subcommand] = template.toLowerCase().split(' ');
    covered.add(name).add(`${name}|${subcommand}`);
  }
  return commands
    .flatMap(
      (one) => one.subcommands?.map((sub) => ({ ...sub, name: `${one.name}|${sub.name}` })) ?? one,
    )
    .filter(({ name, complexity = '' }) => !FLAT.test(complexity) && !covered.has(name))
    .map(({ name }) => name);
}
