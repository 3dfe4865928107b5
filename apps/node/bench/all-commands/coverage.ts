// Holds the benchmark to `command-table`: a command needs a row, or a reason here why it has none.

import { COMMANDS } from '@slotmesh/command-table';
import { partsOf } from './row.ts';
import { STAGES } from './stages.ts';

/** Commands without a row, by the reason. The subcommands HELP print a fixed text, and have none either. */
const WITHOUT_ROW: Readonly<Record<string, string>> = {
  'the benchmarks of files, replication and migration measure it': `
    save bgsave bgrewriteaof psync sync replconf replicaof slaveof migrate cluster|migrateslots cluster|syncslots cluster|setslot`,
  'it changes the configuration, and waits for the disk or for other nodes': `
    acl|load acl|save config|rewrite failover cluster|addslots cluster|addslotsrange cluster|bumpepoch cluster|delslots
    cluster|delslotsrange cluster|failover cluster|flushslots cluster|forget cluster|meet cluster|replicate cluster|reset
    cluster|saveconfig cluster|set-config-epoch`,
  'it cannot be repeated':
    'shutdown monitor script|kill function|kill cluster|cancelslotmigrations',
  'it is a diagnostic or a toy that does other work on each server': `
    debug lolwut pfdebug pfselftest latency|doctor latency|graph memory|doctor memory|malloc-stats memory|purge`,
  'our node does not have its feature':
    'module|load module|loadex module|unload script|debug xcfgset xidmprecord',
  'only Redis 8.10 or later has it': 'lmovem blmovem zmove bzmove zmovemember sunioncard sdiffcard',
  'no peer has it':
    'cluster|automation cluster|durable cluster|events cluster|import cluster|pauseslotmigrations cluster|resumeslotmigrations cluster|single-shard cluster|settings cluster|history lostwrites',
};

/** The commands that a row measures, as `client` and as `client|list`. */
export function commandsOf(row: string): string[] {
  return partsOf(row.toLowerCase())
    .measured.split(/;\S* /)
    .flatMap((command) => {
      const [name, subcommand] = command.replace('{', '').split(' ');
      return [name, `${name}|${subcommand}`];
    });
}

/** The full names of the commands that have neither a row nor a reason. */
export function unmeasuredCommands(commands = COMMANDS): string[] {
  const covered = new Set([
    ...Object.values(WITHOUT_ROW).join(' ').split(/\s+/),
    ...STAGES.flatMap(({ groups }) => Object.values(groups).flat()).flatMap(commandsOf),
  ]);
  return commands
    .flatMap(({ name, subcommands }) => subcommands?.map((sub) => `${name}|${sub.name}`) ?? name)
    .filter((name) => !covered.has(name) && !name.endsWith('|help'));
}
