// Where our server and Valkey 9.1 differ on purpose, or Valkey fails. Scenes that would meet one of these are
// not played, so each of them is as narrow as it can be. The list is shown in docs/compatibility.md and docs/internals/conformance.md.

import type { Step, Words } from '../../../scripts/testing/scenes/language.ts';

export interface KnownDifference {
  readonly reason: string;
  /** Whether the difference can show in this scene. */
  readonly applies: (steps: readonly Step[]) => boolean;
}

export const KNOWN_DIFFERENCES: readonly KnownDifference[] = [
  {
    reason:
      'Valkey closes a connection after its last reply. With CLIENT REPLY OFF or SKIP there is none, so that it stays open after QUIT, a protocol error or CLIENT KILL of itself; ours closes it.',
    applies: (steps) =>
      clientsOf(steps).some(
        (own) =>
          sends(own, /^client reply/) &&
          (sends(own, /^(quit|client kill)/) ||
            own.some(({ verb }) => verb === 'raw' || verb === 'cut')),
      ),
  },
  {
    reason:
      'With BCAST tracking, Valkey sends one invalidation per turn of its event loop, and slotmesh one per command. So they differ if the connection changes its state in that turn.',
    applies: (steps) =>
      sends(steps, /^client tracking on .*bcast/) &&
      steps.some((step) => {
        const changes = /^(hello|reset|quit|[sp]?(un)?subscribe|client (tracking|reply))/;
        return 'commands' in step && step.commands.length > 1 && sends([step], changes);
      }),
  },
  {
    reason:
      'A monitor that sends CLIENT REPLY SKIP twice sees the second one; with Valkey it does not.',
    applies: (steps) =>
      clientsOf(steps).some(
        (own) => sends(own, /^monitor/) && countCommands(own, /^client reply skip/) > 1,
      ),
  },
  {
    reason:
      'MONITOR never shows what AUTH was given, also within HELLO; Valkey does where AUTH has too many arguments, or too few.',
    applies: (steps) => sends(steps, /^monitor/) && sends(steps, /^(auth|hello .*auth)/),
  },
  {
    reason:
      'MIGRATE does not stop our server, so it is refused within MULTI. Valkey sends the keys, and all clients wait.',
    applies: (steps) => sends(steps, /^multi/) && sends(steps, /^migrate/),
  },
  {
    reason:
      'MIGRATE does not stop our server: when a pause ends, the commands of other clients run while MIGRATE waits for its target.',
    applies: (steps) => sends(steps, /^client pause/) && sends(steps, /^migrate/),
  },
  {
    reason:
      'MIGRATE does not stop our server: commands of other clients can run between MIGRATE and a CLIENT KILL that follows it.',
    applies: (steps) => sends(steps, /^client kill/) && sends(steps, /^migrate/),
  },
  {
    reason: 'Valkey lists the channels of PUBSUB CHANNELS in a different order in each process.',
    applies: (steps) =>
      sends(steps, /^pubsub (shard)?channels/) &&
      (sends(steps, /^s?subscribe .* /) || countCommands(steps, /^s?subscribe/) > 1),
  },
  {
    reason:
      'Valkey lists large hashes, and sets with members that are not integers, in a different order in each process.',
    applies: (steps) =>
      (sends(steps, /^(hgetall|hkeys|hvals|hscan) /) && sends(steps, /^hm?set .*x{65}/s)) ||
      (sends(steps, /^(smembers|sscan|sunion|sinter|sdiff) /) && sends(steps, /^sadd /)),
  },
  {
    reason:
      'After a pause or CLIENT UNBLOCK, Valkey resumes all clients in one turn of its event loop. A client that sends QUIT there, or breaks the protocol, stays visible to the others for that turn.',
    applies: (steps) =>
      (sends(steps, /^client pause/) ||
        (sends(steps, /^client unblock/) && sends(steps, /^quit/))) &&
      sends(steps, /^(info|client (list|kill|info|tracking on .*redirect))/),
  },
  {
    reason:
      'BITFIELD SET of -9223372036854775808 with OVERFLOW SAT stores the smallest value of the type. Valkey stores the largest.',
    applies: (steps) => sends(steps, /^bitfield .*-9223372036854775808/s),
  },
  {
    reason:
      'OBJECT ENCODING of a string follows from its value. Valkey calls a string raw that a command has changed in place, however short it is.',
    applies: (steps) =>
      sends(steps, /^object encoding/) &&
      sends(steps, /^(append|setrange|setbit|bitfield|bitop|pfadd|pfmerge|incrbyfloat) /),
  },
  {
    reason:
      'A field expires in the year 4199 at the latest, as in Redis. A later time from a Valkey primary is lowered to that.',
    applies: (steps) => sends(steps, /^h(p?expire(at)?|[gs]etex) .*\d{11}/s),
  },
  {
    reason: 'CLIENT UNBLOCK with too many arguments is an error. Valkey ignores them.',
    applies: (steps) => sends(steps, /^client unblock [^ ]* [^ ]* /),
  },
  {
    reason:
      'Input that arrives in pieces behind a blocked or paused command is handled when the wait ends. Valkey can leave it until more arrives.',
    applies: (steps) =>
      clientsOf(steps).some(
        (own) =>
          own.some(({ verb }) => ['raw', 'cut', 'pieces'].includes(verb)) &&
          (sends(own, /^(b[lrz]|xread|wait)/) || sends(steps, /^client pause/)),
      ),
  },
  {
    reason: 'A client name with a zero byte is refused. Valkey checks the name only up to there.',
    applies: (steps) => sends(steps, /^(client|hello .*) setname [^ ]*\0/s),
  },
  {
    reason: 'Valkey counts a WAIT twice if CLIENT UNBLOCK ends it with an error.',
    applies: (steps) => sends(steps, /^wait/) && sends(steps, /^client unblock .* error/),
  },
  {
    reason:
      'A command whose number of keys is wrong fails on both servers. A restricted user can get NOPERM from one, and a syntax error from the other.',
    applies: (steps) =>
      sends(steps, /^hello . auth u/) &&
      (hasUnbalancedRead(steps) ||
        sends(steps, /^(z(diff|inter|union)\w*|sintercard|b?[lz]mpop|eval\w*|fcall\w*|msetex) /s)),
  },
  {
    reason:
      'A client that has killed itself is gone at once. In Valkey it can be killed again in the same turn.',
    applies: (steps) =>
      countCommands(steps, /^client kill/) > 1 && sends(steps, /^client kill .*skipme no/),
  },
  {
    reason:
      'CLIENT LIST counts the queue of a transaction whose watched key has changed. Valkey empties it.',
    applies: (steps) =>
      sends(steps, /^watch/) && sends(steps, /^multi/) && sends(steps, /^client list/),
  },
  {
    reason:
      'Every change of a user closes its subscribers of channels that it may not use. Valkey keeps one that subscribed as another user.',
    applies: (steps) =>
      sends(steps, /^acl setuser/) &&
      clientsOf(steps).some((own) => sends(own, /^[ps]?subscribe/) && sends(own, /^hello . auth/)),
  },
  {
    reason:
      'XREADGROUP, XCLAIM, XAUTOCLAIM and HGETEX can change their key, so they need permission to write it. Valkey only asks for permission to read.',
    applies: (steps) =>
      sends(steps, /^acl setuser .*%r~/) && sends(steps, /^(x(readgroup|claim|autoclaim)|hgetex)/),
  },
  {
    reason:
      'keyspace_hits: SET with IFEQ and GET counts no hit for a key of another type. Valkey counts one.',
    applies: (steps) => sends(steps, /^set (?=.* ifeq ).* get\b/s),
  },
  {
    reason:
      'A score of -0 is stored as 0. Valkey keeps the sign in a sorted set that is a `skiplist`.',
    applies: (steps) => sends(steps, /^z(add|incrby) .* -0 /s) && sends(steps, /x{65}/),
  },
  {
    reason: 'LSET takes its index with 64 bits. Valkey cuts it to 32 in a small list.',
    applies: (steps) => sends(steps, /^lset [^ ]* -?\d{10}/),
  },
  {
    reason:
      'Within EXEC, CLIENT REPLY counts for the whole reply of EXEC, and CLIENT KILL of itself lets EXEC finish. With Valkey both cut the array short.',
    applies: (steps) => sends(steps, /^exec/) && sends(steps, /^client (reply|kill)/),
  },
];

const TRACKED_KEYS =
  'tracking_total_keys and tracking_total_items: the tracked keys of a client are dropped when it disconnects, which frees their memory. Valkey keeps them until they change.';

/** Figures of INFO that are not compared. */
export const UNCERTAIN_FIGURES: ReadonlyMap<string, string> = new Map([
  [
    'expired_keys',
    'expired_keys: if a command overwrites or deletes an expired key without a look-up, only one of the two servers may count it.',
  ],
  ['tracking_total_keys', TRACKED_KEYS],
  ['tracking_total_items', TRACKED_KEYS],
]);

function hasUnbalancedRead(steps: readonly Step[]): boolean {
  return commandsOf(steps).some(
    (words) => words[0].startsWith('xread') && (words.length - words.indexOf('STREAMS')) % 2 === 0,
  );
}

function commandsOf(steps: readonly Step[]): Words[] {
  return steps.flatMap((step) => ('commands' in step ? step.commands : []));
}

function clientsOf(steps: readonly Step[]): Step[][] {
  return [...new Set(steps.map(({ client }) => client))].map((client) =>
    steps.filter((step) => step.client === client),
  );
}

/** Whether the clients send a command that matches. */
export function sends(steps: readonly Step[], command: RegExp): boolean {
  return countCommands(steps, command) > 0;
}

/** How many commands of the scene match; they are compared in lower case, with blanks between their arguments. */
export function countCommands(steps: readonly Step[], command: RegExp): number {
  const matches = (words: Words): boolean => command.test(words.join(' ').toLowerCase());
  return commandsOf(steps).filter(matches).length;
}
