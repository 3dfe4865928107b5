import {
  arg,
  type Call,
  type Command,
  CommandError,
  defineCommand,
  type Reply,
  type WritableKey,
} from '@slotmesh/extension';
import { IntList, Output } from '../buffers.ts';
import { DEPTH_MAX, VISIT_WORK } from '../limits.ts';
import { parsePath } from '../path/parse-path.ts';
import { firstMatch } from '../path/search.ts';
import { areEqual } from '../storage/compare.ts';
import { Document } from '../storage/document.ts';
import { insertItems, remove, removeItems } from '../storage/edit.ts';
import { encode } from '../storage/encode.ts';
import { countItems, Items, itemAt, refresh } from '../storage/items.ts';
import { Node, rootOf } from '../storage/node.ts';
import { parseJson } from '../text/parse-json.ts';
import { indexOf, OPTIONAL, operandOf, optionOf, REST, writePathOf } from './arguments.ts';
import { missingPath, needsResp3, tooDeep, wrongKind } from './errors.ts';
import { budgetOf, editDocument, readDocument } from './keys.ts';
import { editedReply, editMatches, mapMatches } from './matches.ts';
import { formattedReply, listReply, replyFormatOf } from './replies.ts';

const NOT_AN_ARRAY = 'not an array';

const arrappend = defineCommand({
  name: 'json.arrappend',
  summary: 'Appends values to the arrays at a path.',
  args: { key: arg.writableKey(), path: arg.bytes(), values: arg.many(arg.bytes()) },
  isDeterministic: true,
  run: ({ key, path, values }, call) => insert(key, path, null, values, call),
});

const arrinsert = defineCommand({
  name: 'json.arrinsert',
  summary: 'Inserts values before an index of the arrays at a path.',
  args: {
    key: arg.writableKey(),
    path: arg.bytes(),
    index: arg.bytes(),
    values: arg.many(arg.bytes()),
  },
  isDeterministic: true,
  run: ({ key, path, index, values }, call) => insert(key, path, indexOf(index), values, call),
});

const arrindex = defineCommand({
  name: 'json.arrindex',
  summary: 'Finds the first index of a value in the arrays at a path.',
  args: { key: arg.key(), path: arg.bytes(), value: arg.bytes(), start: OPTIONAL, stop: OPTIONAL },
  run({ key, path: source, value, start, stop }, call) {
    const from = start ? indexOf(start) : 0;
    const to = stop ? indexOf(stop) : 0;
    const budget = budgetOf(call);
    const wanted = rootOf(new Document(encode(operandOf(value)), budget));
    const document = readDocument(key, budget);
    const path = parsePath(source, budget);
    if (document === null) missingPath();
    const find = (array: Node): number => {
      const count = countItems(array);
      const end = to > 0 ? to : count + to;
      const items = new Items(array).skip(nearestIndex(from, count));
      for (let item = items.next(); item !== null && item.index < end; item = items.next()) {
        if (areEqual(item, wanted, true)) return item.index;
      }
      return -1;
    };
    if (!path.isLegacy) return mapMatches(document, path, 'array', find);
    const node = firstMatch(document, path) ?? missingPath();
    return node.kind === 'array' ? find(node) : wrongKind('array');
  },
});

const arrpop = defineCommand({
  name: 'json.arrpop',
  summary: 'Removes and returns one item of the arrays at a path; by default the last.',
  args: { key: arg.writableKey(), pathAndIndex: REST },
  isDeterministic: true,
  freesMemory: true,
  run({ key, pathAndIndex: words = [] }, call) {
    const hasFormat = words.length > 1 && optionOf(words[0]) === 'FORMAT';
    const format = hasFormat ? replyFormatOf(words[1], 'STRINGS') : 'text';
    // A replica gets the command of a RESP3 client over RESP2.
    if (hasFormat && call.protocol === 2 && !call.isReplayed) needsResp3();
    const [source, position] = hasFormat ? words.slice(2) : words;
    const index = position ? indexOf(position, -1) : -1;
    const document = editDocument(key, budgetOf(call));
    const path = writePathOf(source, document.budget, call);
    if (path.isLegacy && format !== 'text') {
      throw new CommandError('Legacy paths are supported only with FORMAT STRINGS');
    }

    // The stored bytes of the removed items wait in one buffer. The result of an edit is the number of its item there.
    const removed = new Output();
    const ends = new IntList();
    ends.push(0);
    const { results, last } = editMatches(document, path, {
      kind: 'array',
      shiftsItems: true,
      apply(array) {
        const item = itemAt(array, nearestIndex(index, countItems(array)));
        if (item === null) return null;
        document.copyTo(removed, item.start, item.end);
        ends.push(removed.length);
        remove(item);
        return ends.length - 1;
      },
    });
    const items = new Document(removed.bytes, document.budget);
    const replyOf = (n: number | null): Reply =>
      n === null
        ? null
        : formattedReply(new Node(items, ends.items[n - 1], ends.items[n]), format, null);
    if (!path.isLegacy) return listReply(results.length, (i) => replyOf(results[i]));
    if (last === null) document.touch();
    return last === undefined ? missingPath(NOT_AN_ARRAY) : replyOf(last);
  },
});

const arrtrim = defineCommand({
  name: 'json.arrtrim',
  summary: 'Keeps only an inclusive range of the arrays at a path.',
  args: { key: arg.writableKey(), path: arg.bytes(), start: arg.bytes(), stop: arg.bytes() },
  isDeterministic: true,
  freesMemory: true,
  run({ key, path: source, start, stop }, call) {
    const first = indexOf(start);
    const last = indexOf(stop);
    const document = editDocument(key, budgetOf(call));
    const path = writePathOf(source, document.budget, call);
    const edited = editMatches(document, path, {
      kind: 'array',
      shiftsItems: true,
      apply(array) {
        const count = countItems(array);
        const from = first >= count ? count : nearestIndex(first, count);
        const to = Math.max(from, Math.min(nearestIndex(last, count) + 1, count));
        removeItems(array, to, count);
        removeItems(refresh(array), 0, from);
        return to - from;
      },
    });
    if (edited.last !== undefined) document.touch();
    return editedReply(path, edited, NOT_AN_ARRAY);
  },
});

export const arrayCommands: readonly Command[] = [arrappend, arrinsert, arrindex, arrpop, arrtrim];

/** Without an index it appends. */
function insert(
  key: WritableKey,
  source: Uint8Array,
  index: number | null,
  values: readonly Uint8Array[],
  call: Call,
): Reply {
  let depth = 0;
  let work = 0;
  const texts = values.map((value) => {
    const json = parseJson(value);
    depth = Math.max(depth, json.depth);
    work += json.text.length + VISIT_WORK;
    return json.text;
  });
  const document = editDocument(key, budgetOf(call));
  const path = writePathOf(source, document.budget, call);
  const edited = editMatches(document, path, {
    kind: 'array',
    shiftsItems: index !== null,
    work,
    apply(array) {
      const count = countItems(array);
      const at = index !== null && index < 0 ? count + index : (index ?? count);
      if (at < 0 || at > count) throw new CommandError('ERR index out of bounds');
      if (array.depth + 1 + depth > DEPTH_MAX) tooDeep();
      insertItems(array, at, texts);
      return count + texts.length;
    },
  });
  return editedReply(path, edited, NOT_AN_ARRAY);
}

/** A negative index counts from the end. One outside of the array means its first or last item. */
function nearestIndex(index: number, count: number): number {
  return Math.max(0, index < 0 ? count + index : Math.min(index, count - 1));
}
