// Commands that describe values. For a missing key or path, RedisJSON has a different reply in almost each of them.

import { arg, type Command, defineCommand, type Reply } from '@slotmesh/extension';
import { isLegacyPath, parsePath, tryParsePath } from '../path/parse-path.ts';
import type { Path } from '../path/path.ts';
import { firstMatch } from '../path/search.ts';
import type { Document } from '../storage/document.ts';
import { countItems } from '../storage/items.ts';
import type { Node } from '../storage/node.ts';
import { OPTIONAL, REST } from './arguments.ts';
import { missingKey, missingPath, wrongKind } from './errors.ts';
import { budgetOf, readDocument } from './keys.ts';
import { Matches, mapMatches } from './matches.ts';
import { namesReply, respReply } from './replies.ts';

interface Inspection {
  readonly name: string;
  readonly summary: string;
  /** A legacy path that is invalid or has no match gives null, not an error. */
  readonly isLenient?: boolean;
  /** In RESP3 the reply is inside one more array. */
  readonly isWrapped?: boolean;
  withoutKey(isLegacy: boolean): Reply;
  /** For a legacy path. */
  first(node: Node): Reply;
  all(document: Document, path: Path): Reply;
}

export const inspectCommands: readonly Command[] = [
  inspection({
    name: 'json.type',
    summary: 'Returns the types of the values at a path.',
    isLenient: true,
    isWrapped: true,
    withoutKey: () => null,
    first: typeOf,
    all: (document, path) => new Matches(document, path).reply(typeOf),
  }),
  inspection({
    name: 'json.strlen',
    summary: 'Returns the lengths in bytes of the strings at a path.',
    withoutKey: (isLegacy) => (isLegacy ? null : missingKey()),
    first: (node) => (node.kind === 'string' ? node.stringLength() : wrongKind('string')),
    all: (document, path) => mapMatches(document, path, 'string', (node) => node.stringLength()),
  }),
  inspection({
    name: 'json.arrlen',
    summary: 'Returns the lengths of the arrays at a path.',
    withoutKey: (isLegacy) => (isLegacy ? null : missingKey()),
    first: (node) => (node.kind === 'array' ? countItems(node) : missingPath('not an array')),
    all: (document, path) => mapMatches(document, path, 'array', countItems),
  }),
  inspection({
    name: 'json.objlen',
    summary: 'Counts the members of the objects at a path.',
    isLenient: true,
    withoutKey: (isLegacy) => (isLegacy ? null : missingPath('not an object')),
    first: (node) => (node.kind === 'object' ? countItems(node) : wrongKind('object')),
    all: (document, path) => mapMatches(document, path, 'object', countItems),
  }),
  inspection({
    name: 'json.objkeys',
    summary: 'Returns the names of the members of the objects at a path.',
    isLenient: true,
    withoutKey: (isLegacy) => (isLegacy ? null : missingKey()),
    first: (node) => (node.kind === 'object' ? namesReply(node) : missingPath('not an object')),
    all: (document, path) =>
      new Matches(document, path)
        .charge()
        .reply((node) => (node.kind === 'object' ? namesReply(node) : null)),
  }),
  inspection({
    name: 'json.resp',
    summary: 'Returns the values at a path as nested arrays.',
    withoutKey: () => null,
    first: respReply,
    all: (document, path) => new Matches(document, path).charge().reply(respReply),
  }),
  inspection({
    name: 'json.debug memory',
    summary: 'Returns the bytes in which the values at a path are stored.',
    withoutKey: (isLegacy) => (isLegacy ? 0 : []),
    first: (node) => node.bytes,
    all: (document, path) => new Matches(document, path).reply((node) => node.bytes),
  }),
  defineCommand({
    name: 'json.debug help',
    summary: 'Lists the subcommands.',
    args: {},
    run: () => [
      'MEMORY <key> [path] - the stored size of a value in bytes',
      'HELP                - the list of subcommands',
    ],
  }),
];

function inspection(facts: Inspection): Command {
  return defineCommand({
    name: facts.name,
    summary: facts.summary,
    args: { key: arg.key(), path: OPTIONAL, ignored: REST },
    run({ key, path }, call) {
      const result = inspect(facts, readDocument(key, budgetOf(call)), path);
      return facts.isWrapped && call.protocol === 3 ? [result] : result;
    },
  });
}

function inspect(
  facts: Inspection,
  document: Document | null,
  source: Uint8Array | undefined,
): Reply {
  if (document === null) return facts.withoutKey(isLegacyPath(source));
  if (!isLegacyPath(source)) return facts.all(document, parsePath(source, document.budget));
  const path = (facts.isLenient ? tryParsePath : parsePath)(source, document.budget);
  const node = path && firstMatch(document, path);
  if (node !== null) return facts.first(node);
  return facts.isLenient ? null : missingPath();
}

function typeOf(node: Node): string {
  return node.kind === 'number' && typeof node.number() === 'bigint' ? 'integer' : node.kind;
}
