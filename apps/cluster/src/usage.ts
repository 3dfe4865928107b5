// The texts of `--help`: for one command, and for all.

import { CONNECTION_HELP } from '@slotmesh/connect';

interface CommandHelp {
  readonly name: string;
  readonly operands: string;
  readonly summary: string;
  /** The words after the command's name. */
  readonly example: string;
  readonly options?: string;
  readonly movesSlots?: true;
}

const COMMANDS: readonly CommandHelp[] = [
  {
    name: 'check',
    operands: 'ADDRESS [--replicas N] [--ignore-hosts | --strict-placement]',
    summary: 'Shows the primaries, what is wrong, and what to do about it.',
    example: '127.0.0.1:7000',
    options: `
  --replicas N               how many replicas each primary should have (default 1, or the preset's)
  --ignore-preset            no warning of settings that break the promise of the nodes' preset
  --ignore-hosts             no word of hosts, machines and zones whose loss would take a shard down
  --strict-placement         those are warnings, with exit code 4; by default they are only notes`,
  },
  {
    name: 'create',
    operands: 'ADDRESS... [--replicas N] [--durable] [--single-shard]',
    summary: 'Forms a cluster of empty nodes, with replicas on other machines and in other zones.',
    example: '127.0.0.1:7000 127.0.0.1:7001 127.0.0.1:7002',
    options: `
  --replicas N               replicas per primary (default 0)
  --durable                  with durable writes; one primary and two replicas then fail over too
  --single-shard             all nodes form one shard, in which commands may cross slots`,
  },
  {
    name: 'add-node',
    operands: 'ADDRESS NEW [--replica | --replica-of NODE]',
    summary: 'Adds the empty node at the address NEW, as a primary without slots or as a replica.',
    example: '127.0.0.1:7000 127.0.0.1:7006 --replica',
    options: `
  --replica                  as a replica of the primary with the fewest
  --replica-of NODE          as a replica in the shard of this node`,
  },
  {
    name: 'remove-node',
    operands: 'ADDRESS NODE',
    summary:
      'Moves the slots and replicas of a node to the others, resets it, and has the cluster forget it.',
    example: '127.0.0.1:7000 127.0.0.1:7005',
    movesSlots: true,
  },
  {
    name: 'failover',
    operands: 'ADDRESS [NODE | --from NODE] [--force | --takeover]',
    summary: 'Promotes the replica NODE, or the one at ADDRESS.',
    example: '127.0.0.1:7000 --from 127.0.0.1:7001',
    options: `
  --from NODE                promotes the most advanced replica of this primary
  --force                    without the primary; loses the writes that the replica has not received
  --takeover                 without the votes of the other primaries too`,
  },
  {
    name: 'durable',
    operands: 'ADDRESS on | off | accept-loss NODE',
    summary: 'Turns durable writes on or off. With them, no failover loses an acknowledged write.',
    example: '127.0.0.1:7000 on',
    options: `
  accept-loss NODE           a shard that is down, because no node has all acknowledged writes,
                             continues with the data of NODE; recover does that too
  --discard NODE             with accept-loss: gives up the better data of this node`,
  },
  {
    name: 'single-shard',
    operands: 'ADDRESS on | off',
    summary: 'On: the cluster stays one shard, and commands may cross slots. Off: it may grow.',
    example: '127.0.0.1:7000 off',
  },
  {
    name: 'config',
    operands:
      'ADDRESS [set NAME VALUE... | reset NAME... | add-password FILE | only-password FILE | store]',
    summary: 'Shows each changed setting with its origin, or changes one for the whole cluster.',
    example: '127.0.0.1:7000 set notify-keyspace-events Ex',
    options: `
  set NAME VALUE             stores a shared setting, also for nodes that are down or join later;
                             a value that would stop the store needs --yes
  reset NAME                 gives it the default, which may be that of the preset
  add-password FILE          the user default also gets the password in this file
  only-password FILE         it keeps no other one
  store                      a cluster begins to store its users, functions and settings`,
  },
  {
    name: 'recover',
    operands: 'ADDRESS [--keep NODE]... [--discard NODE]...',
    summary: 'Finds out why shards are down, says what would be lost, and brings them back.',
    example: '127.0.0.1:7000 --dry-run',
    options: `
  --keep NODE                its shard continues with the data of this node, not with the best copy
  --discard NODE             gives up the data of this node, although they are better`,
  },
  {
    name: 'scale',
    operands: 'ADDRESS [--shards N] [--replicas N] [--no-wait]',
    summary: 'Changes the shape of a cluster that runs itself, and names the nodes that may stop.',
    example: '127.0.0.1:7000 --shards 4',
    options: `
  --shards N                 the wanted number of shards
  --replicas N               the wanted number of replicas of each
  --no-wait                  ends when the nodes have saved the wish, before any of them may stop`,
  },
  {
    name: 'automation',
    operands: 'ADDRESS pause | resume',
    summary: 'Stops all changes of a cluster that runs itself, or lets them continue.',
    example: '127.0.0.1:7000 pause',
  },
  {
    name: 'rebalance',
    operands: 'ADDRESS [--strategy NAME] [--weight NODE=N]... [--watch]',
    summary: 'Moves slots so that every primary has its share.',
    example: '127.0.0.1:7000 --weight 127.0.0.1:7001=2 --dry-run',
    movesSlots: true,
    options: `
  --strategy NAME            even: the same number of slots for each primary
                             weighted: slots by weight
                             adaptive: keys and bytes by weight (default)
  --weight NODE=N            share of a primary, 1 by default; 0 empties it; may be repeated
  --threshold PERCENT        do nothing if every primary is this close to its share (default 2)
  --slots-max N              move at most this many slots
  --skip-empty               give nothing to primaries without slots
  --watch                    keep the cluster balanced until Ctrl-C
  --interval SECONDS         time between two measurements of --watch (default 60)
  --start-threshold PERCENT  --watch starts if a primary is this far from its share (default 10)`,
  },
  {
    name: 'move',
    operands: 'ADDRESS --from NODE --to NODE --slots SLOTS',
    summary: "Moves slots from one primary to another. SLOTS is a list such as '0-99 200'.",
    example: '127.0.0.1:7000 --from 127.0.0.1:7000 --to 127.0.0.1:7001 --slots 0-99',
    movesSlots: true,
  },
  {
    name: 'fix',
    operands: 'ADDRESS [--abandon-unreachable]',
    summary: 'Gives every slot one owner, and moves stray keys there.',
    example: '127.0.0.1:7000 --dry-run',
    movesSlots: true,
    options: `
  --abandon-unreachable      treat primaries that do not answer as lost, with their keys`,
  },
  {
    name: 'call',
    operands: 'ADDRESS [--only primaries|replicas] [--] COMMAND [ARGUMENT]...',
    summary: 'Sends a command to every node, without asking first.',
    example: '127.0.0.1:7000 --only primaries DBSIZE',
  },
  {
    name: 'backup',
    operands: 'ADDRESS DIRECTORY [--keep N [--every TIME]]',
    summary: 'Saves a snapshot of each primary in a new directory.',
    example: '127.0.0.1:7000 ./backup',
    options: `
  --keep N                   adds a dated backup to DIRECTORY, reads it back, and keeps the
                             newest N
  --every TIME               keeps running, and takes one every 30m, 6h, 1d or the like
  --metrics-port PORT        serves the age of the newest one to Prometheus
  --bind IP                  the address of that port (127.0.0.1)`,
  },
  {
    name: 'restore',
    operands:
      'ADDRESS DIRECTORY [--replace-keys | --missing-only] [--with-users] [--with-settings]',
    summary: 'Writes a backup, or the newest of a directory, into an empty cluster of any shape.',
    example: '127.0.0.1:7000 ./backup',
    options: `
  --replace-keys             also into a cluster with keys; overwrites those that the backup has
  --missing-only             only shards that the cluster has lost, and only keys that do not exist
  --slots SLOTS              with it: these slots are the lost ones
  --with-users               also the users; the one that logs in here stays on, with its passwords
  --with-settings            also the shared settings`,
  },
  {
    name: 'import',
    operands: 'ADDRESS --from SOURCE [--cut-over | --abort]',
    summary: 'Copies a running server, a cluster or their files into an empty slotmesh cluster.',
    example: '127.0.0.1:7000 --from redis://old:6379 --cut-over',
    options: `
  --from SOURCE              a URL or host:port, which is followed until Ctrl-C; an RDB file;
                             or an append-only file or folder
  --cut-over                 compares all keys, stops the source's writes, and lets the cluster serve
  --stop-limit SECONDS       the longest stop of writes before it lifts the fence again (default 2)
  --writes-stopped           cuts over without a fence, if no write arrives; for a source without CONFIG
  --sentinel-name NAME       the primary, if SOURCE is a Sentinel that watches several
  --abort                    deletes an unfinished import; with --from it also lifts the source's fence
  --from-user NAME           the login at the source, if its URL has none
  --from-pass-file PATH      its password, which may also be in SLOTMESH_FROM_AUTH
  --from-tls                 TLS for the source; also --from-cacert, --from-cert, --from-key, --from-sni,
                             --from-any-name, --from-insecure and --from-secret-file`,
  },
];

const ADDRESS = 'ADDRESS is host:port or the URL of any node, or a list: db1:6379,db2:6379.';
const NODE = 'NODE is an address, a host with one node, a node id or the beginning of one.';

const MOVING_OPTIONS = `
  --key-by-key               use no atomic migration; the next three options imply it
  --keys-per-migrate N       keys in one MIGRATE (default 10)
  --keys-per-second N        limit
  --slots-at-once N          slots that may be open at a time (default 64)
  --ignore-memory            move slots even if the target seems to have no room for their keys
  --replace-keys             if two nodes have a key with different values, keep the one of the slot's owner`;

const PLAN_OPTIONS = `
  --dry-run                  only show the plan
  --yes                      do not ask before the start
  --time-limit SECONDS       stop after this time, as after Ctrl-C`;

const COMMON_OPTIONS = `
  --json                     one JSON object per line

Connection, with one login for all nodes:
${CONNECTION_HELP}`;

const PLAN_END = `Ctrl-C stops after the current step or batch of keys, and leaves no slot open. A second Ctrl-C ends at once.
After an interruption, run the same command again.

Exit codes: 0 done, 1 failed, 2 wrong command line, 3 stopped before the end, 130 ended by a second Ctrl-C.`;

const CHECK_END =
  'Exit codes of check: 0 in order, 1 a failure, 2 wrong command line, 4 only warnings.';

/** The help of the first command among the arguments, or that of all commands. */
export function usageOf(args: readonly string[]): string {
  const [command] = args.flatMap((word) => COMMANDS.filter(({ name }) => name === word));
  return command === undefined ? usageOfAll() : usageOfOne(command);
}

function usageOfOne(command: CommandHelp): string {
  const { name, operands, summary, example, options = '', movesSlots } = command;
  const hasPlan = name !== 'check';
  return `Usage: slotmesh ${name} ${operands}

${summary}
${ADDRESS}${operands.includes('NODE') ? `\n${NODE}` : ''}

Example:
  slotmesh ${name} ${example}

Options:${options}${movesSlots ? MOVING_OPTIONS : ''}${hasPlan ? PLAN_OPTIONS : ''}${COMMON_OPTIONS}
${hasPlan ? PLAN_END : CHECK_END}
`;
}

function usageOfAll(): string {
  const forms = COMMANDS.map(({ name, operands }) => `slotmesh-cluster ${name} ${operands}`);
  const moving = COMMANDS.filter(({ movesSlots }) => movesSlots).map(({ name }) => name);
  return `Usage: ${forms.join('\n       ')}

Manages a running cluster of slotmesh, Redis or Valkey while clients use it.
${ADDRESS}
${NODE}

${COMMANDS.map(({ name, summary, options = '' }) => `${name}: ${summary}${options}`).join('\n')}

Options of ${moving.join(', ')}:${MOVING_OPTIONS}

Options of all commands:${PLAN_OPTIONS}${COMMON_OPTIONS}
${PLAN_END}
${CHECK_END}
`;
}
