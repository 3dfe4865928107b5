// Hot path. Decides how a path is read: as a legacy path or not, and by which version of Redis.
//
// Redis 8.10 gives a few paths of 8.8 another meaning: `$.a~` is the member "a~" in 8.8, and the names inside "a" in 8.10. Programs and
// append-only files rely on the older meaning. So the newer one applies only if the path has other syntax that 8.8 lacks.
// `@ in [1]` is the exception. Our releases have stored it with both meanings, so such a path keeps both.

import { CommandError } from '@slotmesh/extension';
import { Output } from '../buffers.ts';
import { type Budget, PATH_BYTES_MAX } from '../limits.ts';
import { checkUtf8 } from '../text/strings.ts';
import { DOT, MINUS, OPEN_ARRAY } from '../text/syntax.ts';
import { PathParser } from './grammar.ts';
import type { Expression, Path, Query, SegmentList } from './path.ts';
import {
  DOLLAR,
  isBlank,
  isCallAt,
  OPEN_GROUP,
  PLUS,
  Scanner,
  SPACE,
  skipBlanks,
  TILDE,
} from './scanner.ts';

const ROOT: Query = {
  isLegacy: false,
  isSingular: true,
  isPortable: true,
  older: null,
  segments: [],
  computed: null,
};
const LEGACY_ROOT: Query = { ...ROOT, isLegacy: true };

export function isLegacyPath(bytes: Uint8Array | undefined): boolean {
  if (bytes === undefined) return true;
  if (bytes[0] === DOLLAR) return !isRootAt(bytes, 0);
  if (!isSign(bytes[0])) return bytes[0] !== OPEN_GROUP && !isCallAt(bytes, 0);
  const operand = skipBlanks(bytes, 1);
  return bytes[operand] !== OPEN_GROUP && !(operand > 1 && isRootAt(bytes, operand));
}

/** A path to values of the document. An omitted path is the legacy root. */
export function parsePath(bytes: Uint8Array | undefined, budget: Budget): Path {
  const query = parseQuery(bytes, budget);
  if (isPath(query)) return query;
  throw new CommandError(
    'ERR computed/projection expressions are only supported by JSON.GET/JSON.MGET/JSON.RESP',
  );
}

/** A path that may also compute values, such as `$.a.length()`. */
export function parseQuery(bytes: Uint8Array | undefined, budget: Budget): Query {
  if (bytes === undefined || (bytes.length === 1 && bytes[0] === DOT)) return LEGACY_ROOT;
  if (bytes.length === 1 && bytes[0] === DOLLAR) return ROOT;
  if (bytes.length > PATH_BYTES_MAX && budget.isLimited) {
    throw new CommandError(`ERR the path is longer than ${PATH_BYTES_MAX} bytes`);
  }
  const isLegacy = isLegacyPath(bytes);
  const scanner = new Scanner(isLegacy ? withRoot(bytes) : bytes, 'usual');
  let usual: Expression;
  try {
    usual = new PathParser(scanner, budget).parse();
  } catch (error) {
    const older = readAsMembers(scanner, budget);
    if (older === null) throw error;
    return queryOf(older, isLegacy, false);
  }
  if (scanner.isNewer) checkUtf8(bytes);
  const isRooted = isLegacy && isRootedSince810(bytes);
  if (!scanner.isAmbiguous && !isRooted) return queryOf(usual, isLegacy, !scanner.isNewer);

  const again = new PathParser(new Scanner(isRooted ? bytes : scanner.bytes, '8.10'), budget);
  if (!scanner.isNewer) {
    // Redis 8.10 refuses some valid paths of 8.8, such as `$.a~.b`.
    const newer = tryParse(again);
    return { ...queryOf(usual, isLegacy, false), computed: newer?.kind === 'root' ? null : newer };
  }
  const older = readAsMembers(scanner, budget);
  const newer = older === null ? again.parse() : (tryParse(again) ?? older);
  if (newer === older) return queryOf(newer, isLegacy, false);
  const query = queryOf(newer, isLegacy && !isRooted, false);
  if (older === null || isPath(query)) return { ...query, older };
  return { ...queryOf(older, isLegacy, false), computed: newer };
}

export function isPath(query: Query): query is Query & Path {
  return query.segments !== null;
}

function queryOf(expression: Expression, isLegacy: boolean, isPortable: boolean): Query {
  if (expression.kind !== 'root') {
    return {
      isLegacy,
      isSingular: false,
      isPortable,
      older: null,
      segments: null,
      computed: expression,
    };
  }
  const { isSingular, segments } = expression;
  return { isLegacy, isSingular, isPortable, older: null, segments, computed: null };
}

/** The path with `@.in[1]` for `@ in [1]`. Null if `first` has met no such part, or if Redis 8.8 refuses the path. */
function readAsMembers(first: Scanner, budget: Budget): (Expression & SegmentList) | null {
  if (!first.hasOperatorOrMember) return null;
  const scanner = new Scanner(first.bytes, '8.8');
  const expression = tryParse(new PathParser(scanner, budget));
  return expression?.kind === 'root' && !scanner.isNewer ? expression : null;
}

function tryParse(parser: PathParser): Expression | null {
  try {
    return parser.parse();
  } catch (error) {
    if (error instanceof CommandError) return null;
    throw error;
  }
}

function withRoot(legacy: Uint8Array): Uint8Array {
  const prefix = legacy[0] === DOT ? '$' : '$.';
  const full = new Output(prefix.length + legacy.length);
  full.ascii(prefix);
  full.copy(legacy);
  return full.view();
}

/** Before a letter or a space, `$` is part of a legacy name. */
function isRootAt(bytes: Uint8Array, at: number): boolean {
  if (bytes[at] !== DOLLAR) return false;
  if (at + 1 === bytes.length) return true;
  const next = bytes[at + 1];
  return next === DOT || next === OPEN_ARRAY || (next !== SPACE && isBlank(next));
}

/** `$~` and `-$.a` begin with a legacy name in Redis 8.8. */
function isRootedSince810(bytes: Uint8Array): boolean {
  return isSign(bytes[0]) ? isRootAt(bytes, 1) : bytes[0] === DOLLAR && bytes[1] === TILDE;
}

function isSign(byte: number): boolean {
  return byte === MINUS || byte === PLUS;
}
