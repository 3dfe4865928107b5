// Hot path: JSON.GET and JSON.MGET.

import { arg, type Command, defineCommand, type Reply } from '@slotmesh/extension';
import { compareBytes, NO_BYTES, Output } from '../buffers.ts';
import { isLegacyPath, parseQuery } from '../path/parse-path.ts';
import type { Query } from '../path/path.ts';
import { firstMatch } from '../path/search.ts';
import { textOf, writeText } from '../storage/decode.ts';
import type { Document } from '../storage/document.ts';
import { indentText, type Spacing } from '../text/indent.ts';
import { checkUtf8, writeString } from '../text/strings.ts';
import {
  CLOSE_ARRAY,
  CLOSE_OBJECT,
  COLON,
  COMMA,
  OPEN_ARRAY,
  OPEN_OBJECT,
} from '../text/syntax.ts';
import { optionOf, REST } from './arguments.ts';
import { missingPath, needsResp3, wrongArity } from './errors.ts';
import { budgetOf, documentType, readDocument } from './keys.ts';
import { isComputed, Matches, resolve } from './matches.ts';
import { formattedReply, listReply, type ReplyFormat, replyFormatOf } from './replies.ts';

const get = defineCommand({
  name: 'json.get',
  summary: 'Returns the values at one or more paths as JSON.',
  args: { key: arg.key(), path: REST },
  run({ key, path: words = [] }, call): Reply {
    const { paths, format, spacing } = readOptions(words, call.protocol);
    const budget = budgetOf(call);
    const document = readDocument(key, budget);
    if (document === null) {
      // An invalid path is an error here too.
      for (const path of paths) parseQuery(path, budget);
      return null;
    }
    if (format !== 'text' && call.protocol === 3) {
      return listReply(Math.max(paths.length, 1), (index) => {
        const path = resolve(document, parseQuery(paths[index], budget));
        return new Matches(document, path)
          .charge()
          .reply((node) => formattedReply(node, format, spacing));
      });
    }
    const text =
      paths.length > 1
        ? textByPaths(document, paths)
        : (textAt(document, parseQuery(paths[0], budget)) ?? missingPath());
    return spacing === null ? text : indentText(text, spacing, budget);
  },
});

const mget = defineCommand({
  name: 'json.mget',
  summary: 'Returns the values at one path of several keys as JSON.',
  args: { keys: arg.many(arg.key()), path: arg.bytes() },
  run({ keys, path: source }, call) {
    const budget = budgetOf(call);
    const path = parseQuery(source, budget);
    return listReply(keys.length, (index) => {
      if (keys[index].type !== documentType.name) return null;
      return textAt(readDocument(keys[index], budget)!, path);
    });
  },
});

export const getCommands: readonly Command[] = [get, mget];

interface Options {
  readonly paths: Uint8Array[];
  format: ReplyFormat;
  spacing: Spacing | null;
}

/** Options and paths come in any order. */
function readOptions(words: readonly Uint8Array[], protocol: number): Options {
  const options: Options = { paths: [], format: 'text', spacing: null };
  for (let i = 0; i < words.length; i++) {
    const option = optionOf(words[i]);
    if (option === 'FORMAT') {
      if (protocol === 2 && options.paths.length === 0) needsResp3();
      options.format = replyFormatOf(words[++i] ?? wrongArity('json.get'), 'STRING');
    } else if (option === 'INDENT' || option === 'NEWLINE' || option === 'SPACE') {
      const value = words[++i] ?? wrongArity('json.get');
      checkUtf8(value);
      options.spacing ??= { indent: NO_BYTES, newline: NO_BYTES, space: NO_BYTES };
      options.spacing = { ...options.spacing, [option.toLowerCase()]: value };
    } else if (option !== 'NOESCAPE') options.paths.push(words[i]);
  }
  return options;
}

/** An array of all matches; for a legacy path the first match, or null. */
function textAt(document: Document, query: Query): Uint8Array | null {
  const path = resolve(document, query);
  if (!isComputed(path) && path.isLegacy) {
    const node = firstMatch(document, path);
    if (node === null) return null;
    document.budget.countReply(node.bytes);
    return textOf(node);
  }
  const matches = new Matches(document, path).charge();
  const out = new Output(matches.bytes + Math.max(matches.count, 1) + 1);
  out.byte(OPEN_ARRAY);
  for (let i = 0; i < matches.count; i++) {
    if (i > 0) out.byte(COMMA);
    writeText(out, matches.at(i));
  }
  out.byte(CLOSE_ARRAY);
  return out.view();
}

/** An object with a member for each path. If one path begins with `$`, all give arrays. */
function textByPaths(document: Document, sources: readonly Uint8Array[]): Uint8Array {
  const isLegacy = sources.every(isLegacyPath);
  const sorted = sources.toSorted(compareBytes);
  const repeated = new Set(
    sorted.filter((each, i) => i > 0 && compareBytes(each, sorted[i - 1]) === 0),
  );
  const out = new Output();
  out.byte(OPEN_OBJECT);
  for (const source of sources) {
    if (repeated.has(source)) continue;
    const path = parseQuery(source, document.budget);
    if (out.length > 1) out.byte(COMMA);
    writeString(out, source);
    out.byte(COLON);
    out.copy(textAt(document, { ...path, isLegacy }) ?? missingPath());
  }
  out.byte(CLOSE_OBJECT);
  return out.view();
}
