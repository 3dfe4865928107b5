// Commands that describe values. For a missing key or path, RedisJSON has a different reply in almost each of them.

import { arg, type Command, defineCommand, type Reply } from '@slotmesh/extension';
import { parsePath, parseQuery } from '../path/parse-path.ts';
import type { Path } from '../path/path.ts';
import { firstMatch } from '../path/search.ts';
import type { Document } from '../storage/document.ts';
import { countItems } from '../storage/items.ts';
import type { Node } from '../storage/node.ts';
import { OPTIONAL, REST } from './arguments.ts';
import { missingKey, missingPath, wrongKind } from './errors.ts';
import { budgetOf, readDocument } from './keys.ts';
import { isComputed, Matches, mapMatches, resolve } from './matches.ts';
import { namesReply, respReply } from './replies.ts';

interface Inspection {
  readonly name: string;
  readonly summary: string;
  /** A legacy path that has no match gives null, not an error. */
  readonly isLenient?: boolean;
  /** In RESP3 the reply is inside one more array. */
  readonly isWrapped?: boolean;
  withoutKey(isLegacy: boolean): Reply;
  /** For a legacy path. */
  first(node: Node): Reply;
  all(document: Document, path: Path): Reply;
}

const ARGUMENTS = { key: arg.key(), path: OPTIONAL, ignored: REST };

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
  defineCommand({
    name: 'json.resp',
    summary: 'Returns the values at a path as nested arrays.',
    args: ARGUMENTS,
    run({ key, path: source }, call) {
      const budget = budgetOf(call);
      const document = readDocument(key, budget);
      const query = parseQuery(source, budget);
      if (document === null) return null;
      const path = resolve(document, query);
      if (isComputed(path) || !path.isLegacy)
        return new Matches(document, path).charge().reply(respReply);
      return respReply(firstMatch(document, path) ?? missingPath());
    },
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
    args: ARGUMENTS,
    run({ key, path }, call) {
      const budget = budgetOf(call);
      const result = inspect(facts, readDocument(key, budget), parsePath(path, budget));
      return facts.isWrapped && call.protocol === 3 ? [result] : result;
    },
  });
}

function inspect(facts: Inspection, document: Document | null, path: Path): Reply {
  if (document === null) return facts.withoutKey(path.isLegacy);
  if (!path.isLegacy) return facts.all(document, path);
  const node = firstMatch(document, path);
  if (node !== null) return facts.first(node);
  return facts.isLenient ? null : missingPath();
}

function typeOf(node: Node): string {
  return node.kind === 'number' && typeof node.number() === 'bigint' ? 'integer' : node.kind;
}
