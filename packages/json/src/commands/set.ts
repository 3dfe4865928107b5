// Hot path: JSON.SET, JSON.MSET and JSON.MERGE. Each changes the matches of its path. If there is none, it may add one member.

import {
  arg,
  type Command,
  CommandError,
  defineCommand,
  reply,
  type WritableKey,
} from '@slotmesh/extension';
import { type Budget, DEPTH_MAX } from '../limits.ts';
import type { Path, Selector } from '../path/path.ts';
import { Routes } from '../path/routes.ts';
import { firstMatch } from '../path/search.ts';
import { Document } from '../storage/document.ts';
import { addMember, replace } from '../storage/edit.ts';
import { encode } from '../storage/encode.ts';
import { memberOf } from '../storage/items.ts';
import { merge } from '../storage/merge.ts';
import { type Node, rootOf } from '../storage/node.ts';
import type { Name } from '../text/names.ts';
import { BF16, type FloatFormat, FP16, FP32, FP64 } from '../text/numbers.ts';
import { type Json, parseJson } from '../text/parse-json.ts';
import { optionOf, REST, wordOf, writePathOf } from './arguments.ts';
import { tooDeep, wrongArity } from './errors.ts';
import { budgetOf, editDocument, hasDocument, storeDocument } from './keys.ts';
import { chargeCopies, routesOf } from './matches.ts';

const OK = reply.status('OK');
const FLOAT_FORMATS: Partial<Record<string, FloatFormat>> = { BF16, FP16, FP32, FP64 };
/** A patch makes an edit for every few of its bytes. */
const MERGE_WORK_PER_BYTE = 16;
const TRIPLE = { key: arg.writableKey(), path: arg.bytes(), value: arg.bytes() };

const set = defineCommand({
  name: 'json.set',
  summary: 'Stores a document, or sets the values at a path.',
  args: { ...TRIPLE, options: REST },
  isDeterministic: true,
  run({ key, path: source, value, options }, call) {
    const { condition, floats } = readOptions('json.set', options);
    const exists = hasDocument(key);
    const json = parseJson(value, floats);
    const budget = budgetOf(call);
    const path = writePathOf(source, budget, call);
    if (!exists && condition === 'XX') return null;
    if (path.segments.length === 0) {
      if (exists && condition === 'NX') return null;
      storeDocument(key, json.text);
      return OK;
    }
    const document = editBelowRoot(key, budget);
    if (setBelowRoot(document, path, json, condition)) return OK;
    if (call.isUpstash && condition !== 'XX' && path.isSingular && lacksParent(document, path))
      throw new CommandError('ERR the parent of the path does not exist, or is no object');
    return null;
  },
});

const mset = defineCommand({
  name: 'json.mset',
  summary: 'Sets values in several documents at once.',
  args: { triples: arg.many(arg.group(TRIPLE)) },
  isDeterministic: true,
  run({ triples }, call) {
    const budget = budgetOf(call);
    const routes = new Routes();
    // As in RedisJSON, all paths refer to the documents as they were before the command.
    const plans = triples.map(({ key, path: source, value }) => {
      hasDocument(key);
      const path = writePathOf(source, budget, call);
      if (path.segments.length === 0) return null;
      const document = editBelowRoot(key, budget);
      const found = findReplaced(document, path, routes, value.length);
      const place = found.length > 0 ? null : findPlace(document, path);
      return {
        found: place === null ? found.slice() : [routes.add(place.parent)],
        name: place?.name,
      };
    });
    triples.forEach(({ key, value }, i) => {
      const json = parseJson(value);
      const plan = plans[i];
      if (plan === null) storeDocument(key, json.text);
      else {
        const document = editDocument(key, budget);
        for (const route of plan.found) {
          const node = routes.follow(document, route);
          if (plan.name === undefined) tryReplace(node, json);
          else tryAdd(node && { parent: node, name: plan.name }, json);
        }
      }
    });
    return OK;
  },
});

const mergeCommand = defineCommand({
  name: 'json.merge',
  summary: 'Applies a merge patch (RFC 7396) to the values at a path.',
  args: { ...TRIPLE, options: REST },
  isDeterministic: true,
  run({ key, path: source, value, options }, call) {
    readOptions('json.merge', options);
    const exists = hasDocument(key);
    const json = parseJson(value);
    const budget = budgetOf(call);
    const path = writePathOf(source, budget, call);
    if (exists || path.segments.length > 0) {
      return mergeMatches(editBelowRoot(key, budget), path, json) ? OK : null;
    }
    storeDocument(key, json.text);
    return OK;
  },
});

export const setCommands: readonly Command[] = [set, mset, mergeCommand];

interface Options {
  condition: 'NX' | 'XX' | null;
  floats: FloatFormat | null;
}

function readOptions(command: string, words: readonly Uint8Array[] = []): Options {
  const options: Options = { condition: null, floats: null };
  const isSet = command === 'json.set';
  for (let i = 0; i < words.length; i++) {
    const option = optionOf(words[i]);
    if (isSet && (option === 'NX' || option === 'XX') && options.condition === null) {
      options.condition = option;
    } else if (isSet && option === 'FPHA') {
      options.floats = FLOAT_FORMATS[optionOf(words[++i] ?? wrongArity(command))] ?? null;
      if (options.floats === null) throw new CommandError('ERR invalid FPHA type');
    } else if (option === 'FORMAT') {
      const format = wordOf(words[++i] ?? wrongArity(command));
      if (format === 'BSON') throw new CommandError('ERR FORMAT BSON is not supported');
      if (format !== 'JSON' && format !== 'STRING') throw new CommandError('ERR wrong format');
    } else throw new CommandError('ERR syntax error');
  }
  return options;
}

function editBelowRoot(key: WritableKey, budget: Budget): Document {
  if (key.type === null) throw new CommandError('ERR new objects must be created at the root');
  return editDocument(key, budget);
}

function setBelowRoot(
  document: Document,
  path: Path,
  json: Json,
  condition: Options['condition'],
): boolean {
  if (condition !== 'NX' && path.isSingular) {
    const node = firstMatch(document, path);
    if (node !== null) return tryReplace(node, json);
  } else if (condition !== 'NX') {
    const routes = new Routes();
    const found = findReplaced(document, path, routes, json.text.length);
    let isSet = false;
    for (const route of found) isSet = tryReplace(routes.follow(document, route), json) || isSet;
    if (found.length > 0) return isSet;
  }
  return condition !== 'XX' && tryAdd(findPlace(document, path), json);
}

function mergeMatches(document: Document, path: Path, json: Json): boolean {
  const routes = new Routes();
  const found = routesOf(document, path, routes);
  if (found.length === 0) {
    const place = findPlace(document, path);
    if (place !== null && place.parent.depth + 1 + json.depth > DEPTH_MAX) tooDeep();
    return tryAdd(place, json);
  }
  chargeCopies(document, found.length, json.text.length * MERGE_WORK_PER_BYTE);
  const patch = rootOf(new Document(encode(json.text), document.budget));
  let isMerged = false;
  for (const route of found) {
    const node = routes.follow(document, route);
    if (node === null || node.depth + json.depth > DEPTH_MAX) continue;
    merge(node, patch);
    isMerged = true;
  }
  if (isMerged) document.touch();
  return isMerged;
}

function findReplaced(document: Document, path: Path, routes: Routes, bytes: number): number[] {
  const found = routes.outermost(routesOf(document, path, routes));
  chargeCopies(document, found.length, bytes);
  return found;
}

/** Where a new member would go. */
interface Place {
  readonly parent: Node;
  readonly name: Name;
}

function findPlace(document: Document, path: Path): Place | null {
  if (!path.isSingular) throw new CommandError('Err wrong static path');
  const last = path.segments.at(-1) as Selector;
  if (last.kind === 'index') {
    if (firstMatch(document, path) === null) throw new CommandError('ERR array index out of range');
    return null;
  }
  const parent = firstMatch(document, {
    isSingular: true,
    segments: path.segments.slice(0, -1),
  });
  return parent && { parent, name: last };
}

function lacksParent(document: Document, path: Path): boolean {
  return firstMatch(document, path) === null && findPlace(document, path)?.parent.kind !== 'object';
}

/** RedisJSON replies null, not an error, where a value would be too deep. */
function tryReplace(node: Node | null, json: Json): boolean {
  if (node === null || node.depth + json.depth > DEPTH_MAX) return false;
  replace(node, json.text);
  return true;
}

function tryAdd(place: Place | null, json: Json): boolean {
  if (place?.parent.kind !== 'object') return false;
  const { parent, name } = place;
  if (parent.depth + 1 + json.depth > DEPTH_MAX || memberOf(parent, name) !== null) return false;
  addMember(parent, name, json.text);
  return true;
}
