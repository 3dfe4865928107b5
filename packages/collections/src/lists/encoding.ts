// Hot path: whether OBJECT ENCODING calls a list a listpack or a quicklist; bench in apps/node/bench/all-commands.
//
// The name follows Valkey's rule, whatever form the list has here. A listpack becomes a quicklist when an addition would exceed
// `list-max-listpack-size`. A quicklist becomes a listpack again when it has shrunk to half of that.

import type { Blocks } from '../blocks.ts';
import { EMPTY_LISTPACK } from '../listpack/listpack.ts';
import type { Tree } from '../tree/tree.ts';
import { Form, formOf, LARGE_ENCODING, type ValueCell } from '../value.ts';
import { leafBytes } from './leaf.ts';

export class ListEncoding {
  /** The limits of a listpack. */
  bytesMax = 0;
  countMax = 0;

  readonly #blocks: Blocks;
  readonly #tree: Tree;

  /** `tree` is the one in which the list is open, if it has one. */
  constructor(blocks: Blocks, tree: Tree) {
    this.#blocks = blocks;
    this.#tree = tree;
  }

  /** To be called before texts of `textBytes` are added. `count` is the number of elements afterwards. Moves the tree's cursor. */
  grow(cell: ValueCell, textBytes: number, count: number): void {
    if (cell.bytes[cell.start] >= LARGE_ENCODING) return;
    if (count <= this.countMax && this.#listpackBytes(cell) + textBytes <= this.bytesMax) return;
    cell.resize(cell.end - cell.start);
    cell.bytes[cell.start] |= LARGE_ENCODING;
  }

  /** To be called after elements were removed or replaced. `count` of them are left. */
  shrink(cell: ValueCell, count: number): void {
    const { bytes, start } = cell;
    if (bytes[start] < LARGE_ENCODING || count > this.countMax / 2) return;
    if (formOf(bytes, start) === Form.trees && this.#tree.depth > 0) return;
    if (this.#listpackBytes(cell) <= this.bytesMax / 2) bytes[start] &= ~LARGE_ENCODING;
  }

  #listpackBytes({ bytes, start, end }: ValueCell): number {
    if (formOf(bytes, start) === Form.listpack) return end - start - 1;
    const tree = this.#tree;
    if (tree.depth === 0) return EMPTY_LISTPACK.length + leafBytes(this.#blocks, tree.root);
    let total = EMPTY_LISTPACK.length;
    tree.seekIndex(0);
    do total += leafBytes(this.#blocks, tree.leaf);
    while (tree.next());
    return total;
  }
}
