// Numbers at the edges of what C's integers and JavaScript's numbers can hold, in every numeric argument of every command.
//
// The forms come from the command table, so a command that is added to it is tried as well. After each command the key
// that it may have changed is read back in every way that prints a number.

import type { ArgumentSpec } from '@slotmesh/command-table';
import { dumpPayload } from '@slotmesh/rdb';
import { SERVED_COMMANDS } from '../../src/served-commands.ts';
import type { TestCommand } from './transcript.ts';

const POWERS: readonly number[] = [31, 32, 53, 63, 64];

/** Around each power of two, and other ways to write a number or something like one. */
export const EDGES: readonly string[] = [
  '0', '-0', '1', '-1', '+1', '007', ' 1', '1 ', '1\t', '0x10', '1.0', '1e3', '1e400', 'nan', 'inf', '-inf', '', '-', '9'.repeat(5000),
  '9223372036854775307', '9223372036854775308', '9223372036854775', '9223372036854776', '-9223372036854776',
  ...POWERS.flatMap((power) => [-1n, 0n, 1n].map((by) => String(2n ** BigInt(power) + by))),
  ...POWERS.flatMap((power) => [-1n, 0n, 1n].map((by) => String(by - 2n ** BigInt(power)))),
]; // biome-ignore format: a table

/** Where the number goes. */
const EDGE = Symbol('edge');
type Form = readonly (string | Uint8Array | typeof EDGE)[];

/** Commands whose effect or reply has no counterpart in another server. */
const LEFT_OUT: ReadonlySet<string> = new Set([
  'psync', // makes a replica of the connection
  'lolwut',
]);

/** What goes before and after a command, where it is not the reading back of a key. */
const FRAMES: ReadonlyMap<string, readonly [before: TestCommand[], after: TestCommand[]]> = new Map(
  [
    ['wait', [[['MULTI']], [['EXEC']]]],
    ['client|pause', [[], [['CLIENT', 'UNPAUSE']]]],
    ['replicaof', [[], [['REPLICAOF', 'NO', 'ONE']]]],
    ['slaveof', [[], [['REPLICAOF', 'NO', 'ONE']]]],
    ['select', [[], [['SELECT', '0']]]],
  ],
);

const READING_BACK: readonly TestCommand[] = [
  ['TYPE', 'k'],
  ['PEXPIRETIME', 'k'],
  ['EXPIRETIME', 'k'],
  ['PTTL', 'k'],
  ['TTL', 'k'],
  ['STRLEN', 'k'],
  ['GETRANGE', 'k', '-20', '-1'],
  ['OBJECT', 'IDLETIME', 'k'],
];

const isLater = (since = ''): boolean => since > '7.0.15';
const isNumeric = ({ type }: ArgumentSpec): boolean =>
  type === 'integer' || type === 'double' || type === 'unix-time';

/** Values of the arguments that are not being tested. */
const WORDS: ReadonlyMap<string, string | Uint8Array> = new Map<string, string | Uint8Array>([
  ['serialized-value', dumpPayload({ type: 'string', bytes: Buffer.from('41'), start: 0, end: 2 })],
  ['encoding', 'i64'],
  ['unix-time-seconds', '99999999999'],
  ['unix-time-milliseconds', '99999999999999'],
  ['milliseconds', '1000000'],
  ['ttl', '0'],
]);

/** Every way to write an argument with one number in it replaced by {@link EDGE}. */
function formsOf(spec: ArgumentSpec): Form[] {
  const token = spec.token === undefined ? [] : [spec.token];
  if (isLater(spec.since)) return [];
  if (isNumeric(spec)) return [[...token, EDGE]];
  const parts = spec.arguments ?? [];
  if (spec.type === 'oneof') return parts.flatMap(formsOf).map((form) => [...token, ...form]);
  return formsOfAll(parts).map((form) => [...token, ...form]);
}

/** The same of a list of arguments: the others take their defaults, and are left out where they may be. */
function formsOfAll(specs: readonly ArgumentSpec[]): Form[] {
  return specs.flatMap((spec, i) =>
    formsOf(spec).map((form) => [
      ...specs.slice(0, i).flatMap(plain),
      ...form,
      ...specs.slice(i + 1).flatMap(plain),
    ]),
  );
}

function plain(spec: ArgumentSpec): Form {
  // Only a polygon, which is a later option, needs no center.
  if (spec.flags?.includes('optional') && spec.name !== 'from') return [];
  const token = spec.token === undefined ? [] : [spec.token];
  if (spec.type === 'pure-token') return token;
  if (spec.type === 'oneof') return [...token, ...plain(spec.arguments![0])];
  if (spec.type === 'block') return [...token, ...spec.arguments!.flatMap(plain)];
  return [
    ...token,
    WORDS.get(spec.name) ?? (isNumeric(spec) ? '1' : spec.type === 'key' ? 'k' : 'v'),
  ];
}

/** Each command with each edge in each of its numeric arguments, by the name of the command. */
export function edgeCommands(isCluster: boolean): Map<string, TestCommand[]> {
  const commands = new Map<string, TestCommand[]>();
  for (const { fullName, facts } of SERVED_COMMANDS.table.all) {
    const isLeftOut = LEFT_OUT.has(fullName) || isLater(facts.since);
    if (fullName.startsWith('cluster|') !== isCluster || isLeftOut) continue;
    const forms = formsOfAll(facts.arguments ?? []);
    if (forms.length === 0) continue;
    const [before, after] = frameOf(fullName);
    const lines = forms.flatMap((form) =>
      EDGES.map((edge) => [
        ...fullName.split('|'),
        ...form.map((word) => (word === EDGE ? edge : word)),
        ...(fullName === 'client|pause' ? ['WRITE'] : []),
      ]),
    );
    commands.set(
      fullName,
      lines.filter(isComparable).flatMap((line) => [...before, line, ...after]),
    );
  }
  return commands;
}

function frameOf(name: string): readonly [before: TestCommand[], after: readonly TestCommand[]] {
  if (name.startsWith('cluster|')) return [[['CLUSTER', 'RESET', 'HARD']], [['CLUSTER', 'INFO']]];
  const isRestore = name.startsWith('restore');
  return FRAMES.get(name) ?? [[isRestore ? ['DEL', 'k'] : ['SET', 'k', '41']], READING_BACK];
}

function isComparable(command: TestCommand): boolean {
  const line = command.map((word) => (typeof word === 'string' ? word : '')).join(' ');
  // Gone for one server and still there for the other.
  if (/^(p?expire|p?setex|restore\S*) k 1( |$)| [EP]X 1$/.test(line)) return false;
  // Strings of hundreds of megabytes.
  if (/^(setbit|setrange|bitfield) .*\b([12]\d{9}|4294967\d{3})\b/.test(line)) return false;
  // Documented: a wait or pause whose end does not fit 64 bits, and epochs that leave no room for later ones.
  if (/^(wait 1|client pause) 9223372036854775[38]/.test(line)) return false;
  return !/^cluster set-config-epoch 9\d{15}/.test(line);
}

/** Each edge in each numeric argument of the commands of Redis 8. The replies that follow do not depend on the clock. */
export function newerEdgeCommands(): TestCommand[] {
  const templates = [
    ...[
      'BYINT #',
      'BYFLOAT #',
      'UBOUND #',
      'LBOUND # SATURATE',
      'BYFLOAT 1 UBOUND # SATURATE',
      'EXAT #',
      'PXAT #',
    ].map((options) => `INCREX k ${options}`),
    ...[
      'MSETEX 1 k v EXAT #',
      'XDELEX s IDS # 1',
      'XACKDEL s g IDS # 1',
      'XNACK s g FAIL IDS # 1',
      'XNACK s g FAIL IDS 1 1 RETRYCOUNT #',
    ],
  ];
  return templates.flatMap((template) =>
    EDGES.flatMap((edge) => [
      ['SET', 'k', '41'],
      ['XGROUP', 'CREATE', 's', 'g', '0', 'MKSTREAM'],
      template.split(' ').map((word) => (word === '#' ? edge : word)),
      ['GET', 'k'],
    ]),
  );
}
