// The value of the pair `slotmesh-durable` in nodes.conf: `register;register;data=<data id>/<offset>[/<history id>]`.
// It shares that file with the node's id, so a keeper that has lost its promises is another node.

import { formatRegister, parseRegister, type Register } from '@slotmesh/durability';

const KEPT_ID = /^data=([0-9a-f]{16})\/(-1|\d{1,16})(?:\/([0-9a-f]{40}))?$/;

/** A data id that the next start may use, if it loads at least this offset. */
export interface KeptId {
  readonly dataId: string;
  /** -1: the file had no replication history. */
  readonly offset: number;
  /** That of a clean stop. Null: the append-only file has all that was acknowledged, under whatever history. */
  readonly historyId: string | null;
}

export interface SavedState {
  readonly registers: readonly Register[];
  readonly kept: KeptId | null;
}

/** '' if there is nothing to save. */
export function formatState({ registers, kept }: SavedState): string {
  const words = registers.map(formatRegister);
  if (kept !== null) {
    const history = kept.historyId === null ? '' : `/${kept.historyId}`;
    words.push(`data=${kept.dataId}/${kept.offset}${history}`);
  }
  return words.join(';');
}

/** Null if the text is damaged. */
export function parseState(text: string): SavedState | null {
  const words = text === '' ? [] : text.split(';');
  const [, dataId, offset, historyId = null] = KEPT_ID.exec(words.at(-1) ?? '') ?? [];
  const kept = dataId === undefined ? null : { dataId, offset: Number(offset), historyId };
  const registers = (kept === null ? words : words.slice(0, -1)).map(parseRegister);
  return registers.every((register) => register !== null) ? { registers, kept } : null;
}
