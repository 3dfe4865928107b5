// Moves the blocks of a tree out of retired segments, a few per call.
//
// A block does not know what refers to it, so the mover walks down from the root. It moves only blocks with one owner, because it knows
// only one reference. A value without a key may be read in slices by a reader that remembers blocks. While such values exist, the
// mover does not enter shared blocks.

import { UNIT_BITS, UNIT_WORDS } from '@slotmesh/arena';
import type { Blocks } from './blocks.ts';
import { hasReferences, referencesIn, replaceReference } from './references.ts';
import { replaceRoot, rootOf, treesIn } from './value.ts';

/** More than the levels of any value: a stream has a tree of groups, and each group has trees of its own. */
const LEVELS_MAX = 64;
/** The unit of work is about a microsecond: four looks at a block, or the copy of 4 KiB. */
const VISIT_WORK = 0.25;
const COPIED_BYTES_PER_WORK = 4096;

/** Moves blocks out of the segments that `Arena.retireSparse` has chosen. */
export class TreeMover {
  /** The work that may still be done, in units of about a microsecond. The caller sets it. */
  workLeft = 0;
  /** The last call has run out of work. The next one continues at that position, so it must get the same value, or follow {@link restart}. */
  isCut = false;
  readonly #blocks: Blocks;
  /** By level: the reference at which to continue. If the tree changes meanwhile, some blocks may be missed. */
  readonly #path: Int32Array = new Int32Array(LEVELS_MAX);

  constructor(blocks: Blocks) {
    this.#blocks = blocks;
  }

  restart(): void {
    this.#path.fill(0);
    this.isCut = false;
  }

  /** Moves the blocks of a value in the form `trees`, and updates its roots in place. */
  moveValue(bytes: Uint8Array, start: number): void {
    const roots = Array.from({ length: treesIn(bytes, start) }, (_, i) => rootOf(bytes, start, i));
    this.isCut = false;
    this.#visitAll(roots, 0, (i, to) => replaceRoot(bytes, start, i, to));
  }

  /** Moves the blocks of one tree, and returns its new root. */
  moveTree(root: number): number {
    this.isCut = false;
    return this.#visit(root, 0);
  }

  #visitAll(
    references: readonly number[],
    level: number,
    replace: (i: number, to: number) => void,
  ): void {
    const from = this.#path[level];
    this.#path[level] = 0;
    for (let i = from; i < references.length; i++) {
      // Each call gets past at least one block.
      if (i > from && this.workLeft <= 0) this.isCut = true;
      else {
        const to = this.#visit(references[i], level + 1);
        if (to !== references[i]) replace(i, to);
      }
      if (this.isCut) {
        this.#path[level] = i;
        return;
      }
    }
  }

  /** Returns the block's new reference. */
  #visit(old: number, level: number): number {
    const blocks = this.#blocks;
    this.workLeft -= VISIT_WORK;
    const isShared = blocks.isShared(old);
    if (isShared && blocks.hasUnkeyedValues) return old;
    const ref = !isShared && blocks.arena.isRetired(old >>> UNIT_BITS) ? this.#move(old) : old;
    if (!hasReferences(blocks, ref)) return ref;
    const references: number[] = [];
    referencesIn(blocks, ref, references);
    this.#visitAll(references, level, (i, to) => replaceReference(blocks, ref, references[i], to));
    return ref;
  }

  #move(ref: number): number {
    const blocks = this.#blocks;
    const units = blocks.arena.unitsAt(ref);
    const to = blocks.arena.allocate(units);
    const at = blocks.first(ref);
    blocks.words(to).set(blocks.words(ref).subarray(at, at + units * UNIT_WORDS), blocks.first(to));
    this.workLeft -= 1 + blocks.bytesAt(ref) / COPIED_BYTES_PER_WORK;
    blocks.arena.free(ref);
    return to;
  }
}
