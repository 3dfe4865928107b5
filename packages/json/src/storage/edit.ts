// Hot path. The changes of a document. Each takes canonical text, and leaves all nodes of the document stale.

import { asciiBytes, NO_BYTES, Output } from '../buffers.ts';
import { hashName, type Name } from '../text/names.ts';
import { unescaped } from '../text/strings.ts';
import { COLON, COMMA, QUOTE } from '../text/syntax.ts';
import { type Block, type NewItems, NO_ITEMS, spliceTree } from './blocks.ts';
import { encode } from './encode.ts';
import { countItems, itemAt, searchNameIndex } from './items.ts';
import { FOOTER_BYTES, NAME_ENTRY_BYTES, TEXT_BYTES_MAX } from './layout.ts';
import type { Node } from './node.ts';

export function replace(node: Node, text: Uint8Array): void {
  if (node.parent?.isText) spliceText(node, node.start, node.end, text);
  else spliceWithin(node, node.start, node.end, encode(text));
}

export function empty(container: Node): void {
  replace(container, asciiBytes(container.kind === 'array' ? '[]' : '{}'));
}

/** Returns the new length of the content. */
export function appendString(string: Node, text: Uint8Array): number {
  const added = text.subarray(1, -1);
  const length = string.stringLength() + unescaped(added).length;
  if (string.isText) spliceText(string, string.end - 1, string.end - 1, added);
  else {
    const footer = string.end - FOOTER_BYTES;
    string.document.setUint32(footer, length);
    spliceWithin(string, footer - 1, footer - 1, added);
  }
  return length;
}

export function insertItems(array: Node, index: number, texts: readonly Uint8Array[]): void {
  const added = itemsFor(array, texts, null);
  if (array.isText) {
    insertText(array, itemAt(array, index), added.bytes);
    return;
  }
  changeIndexed(array, texts.length, (root) => {
    spliceTree(array.document, root, { from: index, to: index, added });
  });
}

export function removeItems(array: Node, from: number, to: number): void {
  if (from === to) return;
  if (to - from === countItems(array)) empty(array);
  else if (array.isText) {
    const { start } = itemAt(array, from)!;
    const { end } = itemAt(array, to - 1)!;
    if (from === 0) spliceText(array, start, end + 1, NO_BYTES);
    else spliceText(array, start - 1, end, NO_BYTES);
  } else {
    changeIndexed(array, from - to, (root) => {
      spliceTree(array.document, root, { from, to, added: NO_ITEMS });
    });
  }
}

/** The object must not have the name. */
export function addMember(object: Node, name: Name, text: Uint8Array): void {
  const added = itemsFor(object, [text], name);
  if (object.isText) {
    insertText(object, null, added.bytes);
    return;
  }
  const count = object.footerCount;
  const { entryAt } = searchNameIndex(object, name);
  const entry = new Output(NAME_ENTRY_BYTES);
  entry.uint32(hashName(name.bytes, name.start, name.end));
  entry.uint32(count);
  changeIndexed(object, 1, (root) => {
    object.document.splice(entryAt, entryAt, entry.view());
    spliceTree(object.document, root, { from: count, to: count, added });
  });
}

/** Removes an item from its parent. In an object the last member takes its place, as in RedisJSON, so the others keep their numbers. */
export function remove(node: Node): void {
  const parent = node.parent!;
  if (parent.kind === 'array') {
    removeItems(parent, node.index, node.index + 1);
    return;
  }
  const last = itemAt(parent, countItems(parent) - 1)!;
  if (last.index === 0) empty(parent);
  else if (!parent.isText) removeIndexedMember(parent, node, last);
  else if (node.index === last.index) spliceText(parent, node.itemStart - 1, node.end, NO_BYTES);
  else {
    const rest = new Output(last.end - node.end);
    node.document.copyTo(rest, last.itemStart, last.end);
    node.document.copyTo(rest, node.end, last.itemStart - 1);
    spliceText(parent, node.itemStart, last.end, rest.view());
  }
}

function removeIndexedMember(object: Node, member: Node, last: Node): void {
  const { document } = object;
  const { entryAt } = searchNameIndex(object, member.name());
  document.setUint32(searchNameIndex(object, last.name()).entryAt + 4, member.index);
  changeIndexed(object, -1, (root) => {
    document.splice(entryAt, entryAt + NAME_ENTRY_BYTES, NO_BYTES);
    let added = NO_ITEMS;
    if (last.index > member.index + 1) {
      const moved = new Output(last.end + 1 - last.itemStart);
      document.copyTo(moved, last.itemStart, last.end + 1);
      added = { bytes: moved.view(), entries: [{ bytes: moved.length, items: 1 }] };
      root = spliceTree(document, root, { from: last.index, to: last.index + 1, added: NO_ITEMS });
    }
    const change = { from: member.index, to: member.index + 1, added };
    spliceTree(document, root, change);
  });
}

function itemsFor(container: Node, texts: readonly Uint8Array[], name: Name | null): NewItems {
  const out = new Output();
  const entries = texts.map((text) => {
    const start = out.length;
    if (name !== null) {
      out.byte(QUOTE);
      out.copy(name.bytes, name.start, name.end);
      out.byte(QUOTE);
      out.byte(COLON);
    }
    out.copy(container.isText ? text : encode(text));
    out.byte(COMMA);
    return { bytes: out.length - start, items: 1 };
  });
  return { bytes: out.view(), entries };
}

/** Inserts items before `next`, or at the end. There, their last comma moves to their front. */
function insertText(container: Node, next: Node | null, items: Uint8Array): void {
  const at = next?.itemStart ?? container.end - 1;
  if (next === null) items.copyWithin(1, 0)[0] = COMMA;
  spliceText(container, at, at, container.isEmpty ? items.subarray(1) : items);
}

/** Changes a range of a node that is plain text. If the text around it becomes too long to scan, it gets an index. */
function spliceText(node: Node, start: number, end: number, text: Uint8Array): void {
  let top = node;
  while (top.parent?.isText) top = top.parent;
  const bytes = top.bytes - (end - start) + text.length;
  if (bytes <= TEXT_BYTES_MAX) {
    spliceWithin(top, start, end, text);
    return;
  }
  const whole = new Output(bytes);
  top.document.copyTo(whole, top.start, start);
  whole.copy(text);
  top.document.copyTo(whole, end, top.end);
  replace(top, whole.view());
}

/** Runs `change` with the root block, and keeps the footer and the enclosing blocks right. */
function changeIndexed(container: Node, addedItems: number, change: (root: Block) => void): void {
  const { document } = container;
  const { length } = document;
  const count = container.footerCount + addedItems;
  const start = container.start + 1;
  change({ start, bytes: container.blockEnd() - start, items: container.footerCount });
  const growth = document.length - length;
  document.setUint32(container.end + growth - FOOTER_BYTES, count);
  recordGrowth(container, growth);
}

function spliceWithin(node: Node, start: number, end: number, bytes: Uint8Array): void {
  node.document.splice(start, end, bytes);
  recordGrowth(node, bytes.length - (end - start));
}

/** The enclosing directories follow the node, so they have moved by its growth. */
function recordGrowth(node: Node, growth: number): void {
  if (growth === 0) return;
  for (let size = node.sizes; size !== null; size = size.outer) {
    node.document.setUint32(size.at + growth, size.bytes + growth);
  }
}
