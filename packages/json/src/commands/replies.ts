// Values as RESP. The items of a reply are made while the server writes them, so that a million take no room on the heap.

import { CommandError, type Reply, reply } from '@slotmesh/extension';
import { textOf } from '../storage/decode.ts';
import { countItems, Items } from '../storage/items.ts';
import type { Node } from '../storage/node.ts';
import { indentText, type Spacing } from '../text/indent.ts';
import { isInt64, type JsonNumber } from '../text/numbers.ts';
import { unescaped } from '../text/strings.ts';
import { wordOf } from './arguments.ts';

/** EXPAND gives RESP3's types for everything; EXPAND1 only for null, booleans and numbers. */
export type ReplyFormat = 'text' | 'EXPAND' | 'EXPAND1';

/** Each command has its own word for plain text. */
export function replyFormatOf(bytes: Uint8Array, textWord: string): ReplyFormat {
  const word = wordOf(bytes);
  if (word === textWord) return 'text';
  if (word === 'EXPAND' || word === 'EXPAND1') return word;
  throw new CommandError('ERR wrong reply format');
}

export function numberReply(value: JsonNumber): Reply {
  return isInt64(value) ? value : reply.double(Number(value));
}

export function formattedReply(node: Node, format: ReplyFormat, spacing: Spacing | null): Reply {
  const isExpanded =
    format === 'EXPAND' || (format === 'EXPAND1' && !node.isContainer && node.kind !== 'string');
  if (isExpanded) return expandedReply(node);
  return spacing === null ? textOf(node) : indentText(textOf(node), spacing, node.document.budget);
}

function expandedReply(node: Node): Reply {
  switch (node.kind) {
    case 'null':
      return null;
    case 'boolean':
      return node.isTrue;
    case 'number':
      return numberReply(node.number());
    case 'string':
      return node.string();
    case 'array':
      return reply.array(countItems(node), mapItems(node, expandedReply));
    case 'object':
      return new Members(node);
  }
}

/** A map that holds nothing: it reads the members when the server iterates over it. */
class Members extends Map<Reply, Reply> {
  readonly #object: Node;

  constructor(object: Node) {
    super();
    this.#object = object;
  }

  override get size(): number {
    return countItems(this.#object);
  }

  override [Symbol.iterator](): MapIterator<[Reply, Reply]> {
    return mapItems<[Reply, Reply]>(this.#object, (member) => [
      nameOf(member),
      expandedReply(member),
    ]);
  }
}

/** The form of JSON.RESP: a container is an array that begins with its bracket. */
export function respReply(node: Node): Reply {
  if (node.kind === 'boolean') return reply.status(String(node.isTrue));
  if (!node.isContainer) return expandedReply(node);
  return reply.array(1 + countItems(node) * (node.kind === 'object' ? 2 : 1), respItems(node));
}

function* respItems(container: Node): Generator<Reply> {
  const isObject = container.kind === 'object';
  yield reply.status(isObject ? '{' : '[');
  const items = new Items(container);
  for (let item = items.next(); item !== null; item = items.next()) {
    if (isObject) yield nameOf(item);
    yield respReply(item);
  }
}

export function namesReply(object: Node): Reply {
  return reply.array(countItems(object), mapItems(object, nameOf));
}

/** An array of `length` items that are made one at a time. */
export function listReply(length: number, itemAt: (index: number) => Reply): Reply {
  return length === 1 ? [itemAt(0)] : reply.array(length, generate(length, itemAt));
}

function* generate(length: number, itemAt: (index: number) => Reply): Generator<Reply> {
  for (let i = 0; i < length; i++) yield itemAt(i);
}

function* mapItems<T>(container: Node, convert: (item: Node) => T): Generator<T, undefined> {
  const items = new Items(container);
  for (let item = items.next(); item !== null; item = items.next()) yield convert(item);
}

function nameOf(member: Node): Uint8Array {
  return unescaped(member.name().bytes);
}
