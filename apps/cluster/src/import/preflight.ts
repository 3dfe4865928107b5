// Names what will not fit or travel, before anything is copied. What would fail is refused, and the rest becomes a remark of the plan.

import { SLOT_COUNT, type SlotSet } from '@slotmesh/crc16-slots';
import { extensionsOf } from '@slotmesh/operator/internal';
import { ReplyError } from '@slotmesh/resp';
import { fieldsOf, type Info, listOf, textOf } from '@slotmesh/resp/internal';
import { databasesOf, type Libraries } from '@slotmesh/slot-migration/internal';
import { refuse } from './errors.ts';
import { READ_FENCE } from './fence.ts';
import { type Channel, nameOf, type Server } from './servers.ts';
import type { Source, SourcePrimary } from './source.ts';
import type { Shard, Target } from './target.ts';

/** What the cluster has to hold. */
export interface Load {
  readonly databaseMax: number;
  readonly parts: readonly { readonly slots: SlotSet; readonly bytes: number }[];
  readonly libraries: Libraries;
}

/** The estimate of the memory is rough, so only this multiple of a limit is refused. */
const HOPELESS_SHARE = 2;
const NAMES_SHOWN = 12;
const SETTINGS = ['maxmemory-policy', 'notify-keyspace-events', 'appendonly'];

export function megabytes(bytes: number): string {
  return `${(bytes / 1e6).toFixed(1)} MB`;
}

function listed(names: readonly string[]): string {
  const more = names.length - NAMES_SHOWN;
  return names.slice(0, NAMES_SHOWN).join(', ') + (more > 0 ? ` and ${more} more` : '');
}

/** The replicas need it too, because one of them may have to continue. @throws ImportError */
export function requireImporters(shards: readonly Shard[]): void {
  for (const shard of shards) {
    const replicas = shard.replicas.flatMap(({ name, report }) =>
      report ? { name, ...report } : [],
    );
    for (const { name, info } of [{ name: nameOf(shard), info: shard.info }, ...replicas]) {
      if (!info.has('import_active')) refuse(`${name} is no slotmesh that can import. Upgrade it`);
    }
  }
}

/** Returns remarks. @throws ImportError */
export async function checkRoom(
  { channel }: Target,
  shards: readonly Shard[],
  { databaseMax, parts }: Load,
): Promise<string[]> {
  const remarks: string[] = [];
  for (const shard of shards) {
    const bytes = parts.reduce(
      (sum, { slots, bytes: own }) =>
        sum + (own * slots.intersection(shard.slots).count) / slots.count,
      0,
    );
    const replicas = shard.replicas.flatMap(({ id, report }) =>
      report ? { node: id, ...report } : [],
    );
    for (const server of [shard, ...replicas]) {
      const [selected] = await channel.exchange(server, [['SELECT', String(databaseMax)]]);
      if (selected instanceof ReplyError) {
        refuse(
          `the source has keys in database ${databaseMax}, which ${nameOf(server)} does not have. Use a single shard, or raise cluster-databases`,
        );
      }
      const limit =
        Number(server.info.get('maxmemory')) || Number(server.info.get('total_system_memory'));
      if (!(limit > 0 && bytes > limit)) continue;
      const problem = `${nameOf(server)} would get about ${megabytes(bytes)}, and has room for ${megabytes(limit)}`;
      if (bytes > HOPELESS_SHARE * limit) refuse(problem);
      remarks.push(`Warning: ${problem}. The import stops when the memory is full.`);
    }
  }
  return remarks;
}

export function loadOf(primaries: readonly SourcePrimary[], libraries: Libraries): Load {
  const databases = primaries.flatMap(({ info }) => [...databasesOf(info).keys()]);
  const bytesOf = (info: Info) => Number(info.get('used_memory_dataset') ?? 0);
  const parts = primaries.map(({ slots, info }) => ({ slots, bytes: bytesOf(info) }));
  return { databaseMax: Math.max(0, ...databases), parts, libraries };
}

/** @throws ImportError */
export async function requireSource(
  { channel }: Source,
  primaries: readonly SourcePrimary[],
  shards: readonly Shard[],
  cutsOver: boolean,
): Promise<void> {
  for (const primary of primaries) {
    const name = nameOf(primary);
    const version = primary.info.get('redis_version') ?? 'unknown';
    if (!(Number.parseInt(version, 10) >= 7)) {
      refuse(`${name} has version ${version}, and a live import needs 7.0. Import its RDB file`);
    }
    if (shards.some(({ info }) => info.get('run_id') === primary.info.get('run_id'))) {
      refuse(`${name} is a node of the cluster that would import`);
    }
    // Its min-replicas-to-write stops the reads of the last comparison too.
    if (cutsOver && (primary.info.get('durable_mode') ?? 'off') !== 'off') {
      refuse(`${name} has durable writes, so it cannot be fenced. Turn them off first`);
    }
    if (primary.hasOpenSlots) refuse(`slots of ${name} are moving. Let that finish first`);
    const needed = [
      ['PSYNC', '?', '-1'],
      ['REPLCONF', 'ACK', '0'],
      ...(cutsOver ? FOR_CUT_OVER : []),
    ];
    const lacking = await forbidden(channel, primary, needed);
    if (lacking.length > 0) {
      refuse(`${name} does not allow ${lacking.join(', ')}. Allow that, or import its RDB file`);
    }
    if (cutsOver) await channel.call(primary, [READ_FENCE]);
  }
}

const FOR_CUT_OVER = [
  ['SCAN', '0'],
  ['EXISTS', 'key'],
  ['DUMP', 'key'],
  ['PEXPIRETIME', 'key'],
  ['CONFIG', 'SET', 'min-replicas-to-write', '0'],
];

/** The commands that the server lacks or forbids, as far as it says so. None of them runs. */
async function forbidden(
  channel: Channel,
  server: Server,
  commands: string[][],
): Promise<string[]> {
  const [user] = await channel.exchange(server, [['ACL', 'WHOAMI']]);
  if (!(user instanceof Uint8Array)) return [];
  const dryRuns = commands.map((command) => ['ACL', 'DRYRUN', user, ...command]);
  const replies = await channel.exchange(server, dryRuns);
  const isForbidden = (reply: unknown) =>
    reply instanceof ReplyError
      ? /not found/.test(reply.message)
      : /permission/.test(textOf(reply));
  return commands.filter((_, i) => isForbidden(replies[i])).map(([name]) => name);
}

/** What stays behind. A question that a server refuses gives no remark. */
export async function remarksOn(
  source: Source,
  primaries: readonly SourcePrimary[],
  target: Target,
  [shard]: readonly Shard[],
): Promise<string[]> {
  const questions = [
    ['ACL', 'USERS'],
    ['CONFIG', 'GET', ...SETTINGS],
    ['INFO', 'modules'],
  ];
  const [users, settings, modules] = await source.channel.exchange(primaries[0], questions);
  const [ownUsers, ownSettings, ownModules] = await target.channel.exchange(shard, questions);
  const lacking = (names: string[], own: string[]) => names.filter((one) => !own.includes(one));
  const [wanted, present] = [settings, ownSettings].map(fieldsOf);
  const differing = SETTINGS.filter((name) => wanted.has(name) && present.has(name))
    .map((name) => [name, textOf(wanted.get(name)), textOf(present.get(name))])
    .filter(([, one, other]) => [...one].sort().join() !== [...other].sort().join())
    .map(([name, one, other]) => `${name} is "${one}" at the source and "${other}" here`);
  const lists: [string, string[]][] = [
    [
      'The cluster lacks these users',
      lacking(listOf(users).map(textOf), listOf(ownUsers).map(textOf)),
    ],
    ['Settings differ', differing],
    [
      'The import stops at a value of these modules',
      lacking(extensionsOf(modules), extensionsOf(ownModules)),
    ],
    [
      'Clients of the source have used commands that the cluster lacks',
      await unknownCommands(source, primaries, target, shard),
    ],
  ];
  return [
    'Users, settings, cached scripts and published messages are not copied.',
    ...lists.flatMap(([text, names]) => (names.length > 0 ? `${text}: ${listed(names)}.` : [])),
  ];
}

async function unknownCommands(
  source: Source,
  primaries: readonly Server[],
  target: Target,
  shard: Server,
): Promise<string[]> {
  const used = new Set<string>();
  for (const primary of primaries) {
    const [stats] = await source.channel.exchange(primary, [['INFO', 'commandstats']]);
    for (const [, name] of textOf(stats).matchAll(/^cmdstat_([^|:]+)/gm)) used.add(name);
  }
  if (used.size === 0) return [];
  const [known] = await target.channel.exchange(shard, [['COMMAND', 'INFO', ...used]]);
  return [...used].filter((_, i) => listOf(known)[i] === null);
}

/** Commands of the source that have crossed slots. Only a single shard takes them from clients. */
export async function crossSlotRemarks(
  { channel }: Target,
  shards: readonly Shard[],
): Promise<string[]> {
  if (shards[0].info.get('single_shard') === '1') return [];
  const calls = new Map<string, number>();
  for (const shard of shards) {
    for (const [field, value] of await channel.info(shard, 'crossslotstats')) {
      const name = field.replace(/^crossslotstat_/, '');
      calls.set(name, (calls.get(name) ?? 0) + Number(/calls=(\d+)/.exec(value)?.[1] ?? 0));
    }
  }
  if (calls.size === 0) return [];
  const names = [...calls].map(([name, count]) => `${name} (${count})`);
  const advice =
    shards[0].slots.count === SLOT_COUNT ? ' CLUSTER SINGLE-SHARD ON allows them.' : '';
  return [
    `Warning: these commands have crossed slots, and will get CROSSSLOT: ${listed(names)}.${advice}`,
  ];
}
