// Checks a running source before anything is copied, and names what stays behind.

import { ReplyError } from '@slotmesh/resp';
import {
  fieldsOf,
  type Info,
  listOf,
  losslessArgumentOf,
  losslessTextOf,
  textOf,
} from '@slotmesh/resp/internal';
import { NoReply } from '@slotmesh/slot-migration';
import { databasesOf, type Libraries } from '@slotmesh/slot-migration/internal';
import { extensionsOf } from '../../admin/extensions.ts';
import { quotedName } from '../../admin/users.ts';
import type { Server } from '../connection.ts';
import { Disruption, refuse } from '../errors.ts';
import type { ImportCommand } from '../ports.ts';
import { type Load, listed, megabytes } from '../preflight.ts';
import { type Channel, nameOf } from '../servers.ts';
import type { Shard, Target } from '../target.ts';
import type { Task } from '../tasks.ts';
import { READ_FENCE, requireFenceable, WITHOUT_FENCE } from './fence.ts';
import { hasEvictedMany, roomOf } from './pace.ts';
import type { Source, SourcePrimary } from './source.ts';

const SETTINGS = ['maxmemory-policy', 'notify-keyspace-events', 'appendonly'];

export function loadOf(primaries: readonly SourcePrimary[], libraries: Libraries): Load {
  const databases = primaries.flatMap(({ info }) => [...databasesOf(info).keys()]);
  const bytesOf = (info: Info) => Number(info.get('used_memory_dataset') ?? 0);
  const parts = primaries.map(({ slots, info }) => ({ slots, bytes: bytesOf(info) }));
  return { databaseMax: Math.max(0, ...databases), parts, libraries };
}

/** @throws ImportError */
export function* requireSource(
  { channel }: Source,
  primaries: readonly SourcePrimary[],
  shards: readonly Shard[],
  { cutsOver, writesStopped }: ImportCommand,
): Task<void> {
  for (const primary of primaries) {
    const name = nameOf(primary);
    const version = primary.info.get('redis_version') ?? 'unknown';
    if (!(Number.parseFloat(version) >= 6.2)) {
      refuse(`${name} has version ${version}, and a live import needs 6.2. Import its RDB file`);
    }
    if (shards.some(({ info }) => info.get('run_id') === primary.info.get('run_id'))) {
      refuse(`${name} is a node of the cluster that would import`);
    }
    if (primary.hasOpenSlots) refuse(`slots of ${name} are moving. Let that finish first`);
    const needed = [
      ['PSYNC', '?', '-1'],
      ['REPLCONF', 'ACK', '0'],
      ...(cutsOver ? FOR_CUT_OVER : []),
    ];
    const lacking = yield* forbidden(channel, primary, needed);
    if (lacking.length > 0) {
      refuse(`${name} does not allow ${lacking.join(', ')}. Allow that, or import its RDB file`);
    }
    if (!cutsOver || writesStopped) continue;
    const [values] = yield* channel.exchange(primary, [READ_FENCE]);
    if (values instanceof NoReply) throw new Disruption(`${name}: ${values.reason}`);
    const set = ['CONFIG', 'SET', 'min-replicas-to-write', '0'];
    if (listOf(values).length === 0 || (yield* forbidden(channel, primary, [set])).length > 0) {
      refuse(`${name} does not allow CONFIG, so it cannot be fenced. ${WITHOUT_FENCE}`);
    }
    yield* requireFenceable(channel, primary);
  }
}

/** The tool's connections count for `maxmemory`. In Redis and Valkey, so does a histogram for each command that it is the first to use. */
const TOOL_BYTES = { slotmesh: 64_000, other: 1_000_000 };

/** The first replica also makes a server keep a backlog. Returns remarks. @throws ImportError */
export function checkSourceRoom(primary: SourcePrimary): string[] {
  const { info } = primary;
  const backlogBytes =
    info.get('repl_backlog_active') === '0' ? Number(info.get('repl_backlog_size')) : 0;
  const bytes = backlogBytes + TOOL_BYTES[info.has('slotmesh_version') ? 'slotmesh' : 'other'];
  const room = roomOf(info);
  if (!(room < bytes)) return [];
  const problem = `${nameOf(primary)} has room for ${megabytes(room)}, and an import needs ${megabytes(bytes)} there`;
  if (hasEvictedMany(info)) return [`Warning: ${problem}. It will evict more keys.`];
  refuse(
    `${problem}. Raise its maxmemory${backlogBytes > 0 ? ', or lower its repl-backlog-size' : ''}`,
  );
}

const FOR_CUT_OVER = [
  ['SCAN', '0'],
  ['EXISTS', 'key'],
  ['DUMP', 'key'],
  ['PEXPIRETIME', 'key'],
];

/** The commands that the server lacks or forbids, as far as it says so. None of them runs. */
function* forbidden(channel: Channel, server: Server, commands: string[][]): Task<string[]> {
  const [user] = yield* channel.exchange(server, [['ACL', 'WHOAMI']]);
  if (!(user instanceof Uint8Array)) return [];
  const dryRuns = commands.map((command) => ['ACL', 'DRYRUN', user, ...command]);
  const replies = yield* channel.exchange(server, dryRuns);
  const isForbidden = (reply: unknown) =>
    reply instanceof ReplyError
      ? /not found/.test(reply.message)
      : /permission/.test(textOf(reply));
  return commands.filter((_, i) => isForbidden(replies[i])).map(([name]) => name);
}

/** What stays behind. A question that a server refuses gives no remark. */
export function* remarksOn(
  source: Source,
  primaries: readonly SourcePrimary[],
  target: Target,
  [shard]: readonly Shard[],
): Task<string[]> {
  const questions = [
    ['ACL', 'USERS'],
    ['INFO', 'modules'],
    ...SETTINGS.map((name) => ['CONFIG', 'GET', name]),
  ];
  const [users, modules, ...settings] = yield* source.channel.exchange(primaries[0], questions);
  const [ownUsers, ownModules, ...ownSettings] = yield* target.channel.exchange(shard, questions);
  const lacking = (names: string[], own: string[]): string[] => {
    const known = new Set(own);
    return names.filter((one) => !known.has(one));
  };
  const [wanted, present] = [settings, ownSettings].map((replies) =>
    fieldsOf(replies.flatMap(listOf)),
  );
  const differing = SETTINGS.filter((name) => wanted.has(name) && present.has(name))
    .map((name) => [name, textOf(wanted.get(name)), textOf(present.get(name))])
    .filter(([, one, other]) => [...one].sort().join() !== [...other].sort().join())
    .map(([name, one, other]) => `${name} is "${one}" at the source and "${other}" here`);
  const isSearch = (name: string) => /^(search|searchlight|ft)$/i.test(name);
  const [indexes] = extensionsOf(modules).some(isSearch)
    ? yield* source.channel.exchange(primaries[0], [['FT._LIST']])
    : [[]];
  const lists: [string, string[]][] = [
    [
      'The cluster lacks these users',
      lacking(listOf(users).map(losslessTextOf), listOf(ownUsers).map(losslessTextOf)).map(
        (name) => (losslessArgumentOf(name) === name ? name : quotedName(name)),
      ),
    ],
    ['Settings differ', differing],
    [
      'These search indexes are skipped, and their keys are copied',
      Array.isArray(indexes) ? indexes.map(textOf) : ['all'],
    ],
    [
      'The import stops at a value of these modules',
      lacking(extensionsOf(modules), extensionsOf(ownModules)).filter((name) => !isSearch(name)),
    ],
    [
      'Clients of the source have used commands that the cluster lacks',
      yield* unknownCommands(source, primaries, target, shard),
    ],
  ];
  return [
    'Users, settings, cached scripts and published messages are not copied.',
    ...lists.flatMap(([text, names]) => (names.length > 0 ? `${text}: ${listed(names)}.` : [])),
  ];
}

function* unknownCommands(
  source: Source,
  primaries: readonly Server[],
  target: Target,
  shard: Server,
): Task<string[]> {
  const used = new Set<string>();
  for (const primary of primaries) {
    const [stats] = yield* source.channel.exchange(primary, [['INFO', 'commandstats']]);
    for (const [, name] of textOf(stats).matchAll(/^cmdstat_([^|:]+)/gm)) used.add(name);
  }
  if (used.size === 0) return [];
  const [known] = yield* target.channel.exchange(shard, [['COMMAND', 'INFO', ...used]]);
  return [...used].filter((_, i) => listOf(known)[i] === null);
}
