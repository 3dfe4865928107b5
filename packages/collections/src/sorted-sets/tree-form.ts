// Hot path: large sorted sets; bench in bench/collections.bench.ts.
//
// Two trees hold the members: one by the hash of the member, with the score as value, and one by score. Behind their state the
// value has a byte that is 1 if a member has had the score -0. The tree by score has no difference between 0 and -0, because
// the order of members has none.

import { compareBytes, type KeyProbe } from '@slotmesh/arena';
import type { Blocks } from '../blocks.ts';
import { hashOf, type MemberSource } from '../member-source.ts';
import { NewElement } from '../ordered/new-element.ts';
import { OrderedTree } from '../ordered/ordered-tree.ts';
import { HASH_MIN } from '../ordered/scan-position.ts';
import type { CollectionParts } from '../parts.ts';
import {
  beginTreeChange,
  endTreeChange,
  openTree,
  saveTree,
  treeValueBytes,
  type ValueCell,
  writeTreeHead,
} from '../value.ts';
import type { ShownMember, SortedSetForm } from './form.ts';
import type { MemberTable } from './member-table.ts';
import { scoreOfKey, writeKeyBehind, writeScoreKey } from './score-order.ts';

const BY_MEMBER = 0;
const BY_SCORE = 1;
const NEGATIVE_ZERO_AT: number = treeValueBytes(2);
const VALUE_BYTES: number = treeValueBytes(2, 1);
const SCORE_BYTES = 8;
/** To look a member up takes about as long as to pass this many in a walk through the tree. */
const WALKED_PER_LOOKUP = 8;
const NO_BYTES: Uint8Array = new Uint8Array(0);

export class TreeForm implements SortedSetForm {
  readonly #member: ShownMember;
  readonly #blocks: Blocks;
  readonly #probe: KeyProbe;
  readonly #byMember: OrderedTree;
  readonly #byScore: OrderedTree;
  #cell!: ValueCell;
  /** The tree whose current element is the current member. */
  #current: OrderedTree;

  /** Its name is the member that {@link find} has searched for. */
  readonly #element = new NewElement();
  readonly #score: Float64Array = new Float64Array(1);
  readonly #scoreBytes: Uint8Array = new Uint8Array(this.#score.buffer);

  constructor(parts: CollectionParts, member: ShownMember) {
    this.#member = member;
    this.#blocks = parts.blocks;
    this.#probe = parts.probe;
    this.#byMember = new OrderedTree(parts.blocks, { keyWords: 1, valueBytes: SCORE_BYTES });
    this.#byScore = new OrderedTree(parts.blocks, { keyWords: 2, valueBytes: 0 });
    this.#current = this.#byMember;
  }

  open(cell: ValueCell): void {
    this.#cell = cell;
    const { bytes, start } = cell;
    openTree(bytes, start, BY_MEMBER, this.#byMember);
    openTree(bytes, start, BY_SCORE, this.#byScore);
  }

  /** Moves the members of a sorted set, which may be in the same cell, to trees, and opens them. */
  take(form: SortedSetForm, cell: ValueCell): void {
    const before = this.#blocks.ownedBytes;
    this.#byMember.create();
    this.#byScore.create();
    let hasNegativeZero = false;
    for (let more = form.seek(0); more; more = form.next()) {
      const member = this.#member;
      const { score } = form;
      hasNegativeZero ||= Object.is(score, -0);
      this.find(member.bytes, member.start, member.end);
      this.#insert(score);
    }
    this.#storeIn(cell, before, hasNegativeZero);
  }

  /** Makes trees of the members of a table, and opens them. */
  createOf(cell: ValueCell, table: MemberTable): void {
    const before = this.#blocks.ownedBytes;
    const { count, scores, hashes } = table;
    const named = (i: number): NewElement => {
      table.show(i);
      return this.#element.setName(table.memberBytes, table.memberStart, table.memberEnd);
    };
    let hasNegativeZero = false;
    let order = table.orderBy(hashes);
    this.#byMember.createOf(count, (position) => {
      const i = order[position];
      hasNegativeZero ||= Object.is(scores[i], -0);
      this.#byMember.key[0] = hashes[i];
      this.#elementWith(scores[i]);
      return named(i);
    });
    order = table.orderBy(scores);
    this.#element.setValue(NO_BYTES, 0, 0);
    this.#byScore.createOf(count, (position) => {
      writeScoreKey(this.#byScore.key, scores[order[position]]);
      return named(order[position]);
    });
    this.#element.setName(NO_BYTES, 0, 0);
    this.#storeIn(cell, before, hasNegativeZero);
  }

  #storeIn(cell: ValueCell, before: number, hasNegativeZero: boolean): void {
    cell.resize(VALUE_BYTES);
    writeTreeHead(cell.bytes, cell.start, 2);
    cell.bytes[cell.start + NEGATIVE_ZERO_AT] = hasNegativeZero ? 1 : 0;
    this.#cell = cell;
    this.#save(before);
  }

  get count(): number {
    return this.#byScore.count;
  }

  // ---- searching -------------------------------------------------------------------------------------------------

  find(bytes: Uint8Array, start: number, end: number): boolean {
    this.#element.setName(bytes, start, end);
    this.#current = this.#byMember;
    return this.#findMember(bytes, start, end);
  }

  hasMemberOf(source: MemberSource): boolean {
    this.#current = this.#byMember;
    this.#byMember.key[0] = hashOf(source, this.#probe);
    return this.#byMember.findNext(source.memberBytes, source.memberStart, source.memberEnd);
  }

  get memberHash(): number | null {
    return this.#current === this.#byMember ? this.#byMember.keyWord(0) : null;
  }

  #findMember(bytes: Uint8Array, start: number, end: number): boolean {
    const tree = this.#byMember;
    this.#probe.read(bytes, start, end);
    tree.key[0] = this.#probe.hash;
    return tree.find(bytes, start, end);
  }

  get score(): number {
    const tree = this.#current;
    if (tree === this.#byMember) return this.#storedScore();
    const score = scoreOfKey(tree.keyWord(0), tree.keyWord(1));
    return score === 0 && this.#hasNegativeZero ? this.#shownZero() : score;
  }

  get #hasNegativeZero(): boolean {
    return this.#cell.bytes[this.#cell.start + NEGATIVE_ZERO_AT] !== 0;
  }

  /** 0 or -0. */
  #shownZero(): number {
    const { nameBytes, nameStart, nameEnd } = this.#byScore.page;
    this.#findMember(nameBytes, nameStart, nameEnd);
    return this.#storedScore();
  }

  /** The value of the current element of the tree by member. */
  #storedScore(): number {
    const { view, valueStart } = this.#byMember.page;
    return view.getFloat64(valueStart, true);
  }

  get rank(): number {
    if (this.#current === this.#byMember) this.#findInOrder(this.#storedScore());
    return this.#byScore.rank;
  }

  /** Searches the tree by score for the place of the member that was searched for. */
  #findPlace(score: number): void {
    writeScoreKey(this.#byScore.key, score);
    const { nameBytes, nameStart, nameEnd } = this.#element;
    this.#byScore.find(nameBytes, nameStart, nameEnd);
  }

  /** As {@link #findPlace}, if the member has this score. */
  #findInOrder(score: number): void {
    writeScoreKey(this.#byScore.key, score);
    const { nameBytes, nameStart, nameEnd } = this.#element;
    this.#byScore.findExisting(nameBytes, nameStart, nameEnd);
  }

  countBelow(score: number, isIncluded: boolean): number {
    const tree = this.#byScore;
    if (isIncluded) writeKeyBehind(tree.key, score);
    else writeScoreKey(tree.key, score);
    tree.find(NO_BYTES, 0, 0);
    return tree.rank;
  }

  countBefore(bytes: Uint8Array, start: number, end: number, isIncluded: boolean): number {
    const tree = this.#byScore;
    if (!tree.seek(0)) return 0;
    for (let word = 0; word < tree.key.length; word++) tree.key[word] = tree.keyWord(word);
    const isFound = tree.find(bytes, start, end);
    return tree.rank + (isFound && isIncluded ? 1 : 0);
  }

  // ---- reading in order ------------------------------------------------------------------------------------------

  seek(index: number): boolean {
    return this.#byScore.seek(index) && this.#show(this.#byScore);
  }

  next(): boolean {
    return this.#current.next() && this.#show(this.#current);
  }

  previous(): boolean {
    return this.#byScore.previous() && this.#show(this.#byScore);
  }

  #show(tree: OrderedTree): true {
    const { nameBytes, nameStart, nameEnd } = tree.page;
    this.#member.set(nameBytes, nameStart, nameEnd);
    this.#current = tree;
    return true;
  }

  seekScanPosition(position: number): boolean {
    const tree = this.#byMember;
    tree.key[0] = position + HASH_MIN;
    tree.find(NO_BYTES, 0, 0);
    return tree.show() && this.#show(tree);
  }

  get scanPosition(): number {
    return this.#byMember.keyWord(0) - HASH_MIN;
  }

  // ---- changing --------------------------------------------------------------------------------------------------

  add(score: number): void {
    const before = beginTreeChange(this.#cell, this.#blocks);
    this.#insert(score);
    this.#noteZero(score);
    this.#save(before);
  }

  /** Inserts the member that was searched for into both trees. */
  #insert(score: number): void {
    const element = this.#elementWith(score);
    this.#byMember.insert(element);
    this.#findPlace(score);
    this.#byScore.insert(element.setValue(NO_BYTES, 0, 0));
  }

  move(score: number): void {
    const old = this.#storedScore();
    const before = beginTreeChange(this.#cell, this.#blocks);
    const element = this.#elementWith(score);
    this.#byMember.replace(element);
    this.#findInOrder(old);
    writeScoreKey(this.#byScore.key, score);
    if (!this.#byScore.move()) {
      this.#byScore.remove();
      this.#findPlace(score);
      this.#byScore.insert(element.setValue(NO_BYTES, 0, 0));
    }
    this.#noteZero(score);
    this.#save(before);
  }

  remove(): void {
    const score = this.#storedScore();
    const before = beginTreeChange(this.#cell, this.#blocks);
    this.#byMember.remove();
    this.#findInOrder(score);
    this.#byScore.remove();
    this.#save(before);
  }

  removeRange(start: number, end: number): void {
    const before = beginTreeChange(this.#cell, this.#blocks);
    if ((end - start) * WALKED_PER_LOOKUP > this.count) this.#removeMembersByWalk(start, end);
    else this.#removeMembersByLookup(start, end);
    this.#byScore.removeIf(start, end, () => true);
    this.#save(before);
  }

  /** Removes the members that a table has, in one walk through each tree. */
  removeAllOf(table: MemberTable): void {
    const before = beginTreeChange(this.#cell, this.#blocks);
    const probe = this.#probe;
    this.#byMember.removeIf(0, this.count, (page, i) => {
      page.show(i);
      return table.findName(page.nameBytes, page.nameStart, page.nameEnd, page.keyWord(i, 0)) >= 0;
    });
    this.#byScore.removeIf(0, this.count, (page, i) => {
      page.show(i);
      probe.read(page.nameBytes, page.nameStart, page.nameEnd, page.view);
      return table.findName(page.nameBytes, page.nameStart, page.nameEnd, probe.hash) >= 0;
    });
    this.#save(before);
  }

  /** Removes the members of a range of positions from the tree by member. */
  #removeMembersByLookup(start: number, end: number): void {
    const tree = this.#byScore;
    tree.seek(start);
    for (let i = start; i < end; i++) {
      if (i > start) tree.next();
      const { nameBytes, nameStart, nameEnd } = tree.page;
      this.#probe.read(nameBytes, nameStart, nameEnd, tree.page.view);
      this.#byMember.key[0] = this.#probe.hash;
      this.#byMember.findExisting(nameBytes, nameStart, nameEnd);
      this.#byMember.remove();
    }
  }

  /** The same, by comparing each member with both ends of the range. */
  #removeMembersByWalk(start: number, end: number): void {
    const compareWithFirst = this.#comparisonWith(start);
    const compareWithLast = this.#comparisonWith(end - 1);
    this.#byMember.removeIf(0, this.count, (page, i) => {
      page.show(i);
      return compareWithFirst() >= 0 && compareWithLast() <= 0;
    });
  }

  /** The result is negative if the element that the tree by member shows comes before the member at a position. */
  #comparisonWith(index: number): () => number {
    const tree = this.#byScore;
    tree.seek(index);
    const score = scoreOfKey(tree.keyWord(0), tree.keyWord(1));
    const { nameBytes, nameStart, nameEnd } = tree.page;
    return () => {
      const other = this.#storedScore();
      if (other !== score) return other < score ? -1 : 1;
      const { page } = this.#byMember;
      return compareBytes(
        page.nameBytes,
        page.nameStart,
        page.nameEnd,
        nameBytes,
        nameStart,
        nameEnd,
      );
    };
  }

  #elementWith(score: number): NewElement {
    this.#score[0] = score;
    return this.#element.setValue(this.#scoreBytes, 0, SCORE_BYTES);
  }

  #noteZero(score: number): void {
    if (Object.is(score, -0)) this.#cell.bytes[this.#cell.start + NEGATIVE_ZERO_AT] = 1;
  }

  /** Stores the state of the trees. `before` is what {@link beginTreeChange} has returned. */
  #save(before: number): void {
    const { bytes, start } = this.#cell;
    saveTree(bytes, start, BY_MEMBER, this.#byMember);
    saveTree(bytes, start, BY_SCORE, this.#byScore);
    endTreeChange(this.#cell, this.#blocks, before);
  }
}
