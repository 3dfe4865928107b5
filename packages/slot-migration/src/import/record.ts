// What a shard stores about an import, beside its keys. docs/internals/import.md has the format.

import { SlotRangeError, SlotSet } from '@slotmesh/crc16-slots';

/** A place in the replication stream of a source, between two transactions. */
export interface ImportPosition {
  /** The replication id. */
  readonly history: string;
  readonly offset: number;
  /** The database that the stream has selected there. */
  readonly database: number;
}

/** The data of one primary of the source, or of a file. */
export interface ImportPart {
  readonly slots: SlotSet;
  /** The shard's keys in these slots are those that the source had there. Null while they are incomplete. */
  readonly position: ImportPosition | null;
}

/** The state of an import at one shard. */
export interface ImportRecord {
  readonly version: 1;
  /** Equal on all shards of one import. */
  readonly id: string;
  readonly source: string;
  /** `fenced`: the tool may have stopped the writes of the source. `done`: the shard serves clients. */
  readonly state: 'copying' | 'fenced' | 'done';
  /** The slots of this shard. */
  readonly slots: SlotSet;
  readonly parts: readonly ImportPart[];
  /** The number of the last repair, which has changed keys beside the stream. */
  readonly repairs?: number;
}

/** The shard is not where the command expects it. The tool reads the record again, and continues from there. */
export const IMPORT_POSITION = 'IMPORTPOSITION';
/** The shard cannot take what the source has sent. */
export const IMPORT_FAILED = 'IMPORTFAILED';

/** A replica announces this name among its extensions if it can follow an import. */
export const IMPORT_EXTENSION = 'slotmesh-import';

const STATES: readonly unknown[] = ['copying', 'fenced', 'done'];

/** Whether a shard has the data that were verified. `marks`: the offset of each part, and then the number of the last repair, if any. */
export function hasReached(
  { parts, repairs = 0 }: ImportRecord,
  marks: readonly number[],
): boolean {
  const hasOffsets = parts.every(
    ({ position }, i) => position !== null && position.offset >= marks[i],
  );
  return hasOffsets && repairs >= (marks[parts.length] ?? 0);
}

/** One line of ASCII. */
export function formatImportRecord(record: ImportRecord): string {
  const escaped = (char: string) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return JSON.stringify(record).replace(/[^ -~]/g, escaped);
}

/** Null if the text is damaged, or of another version. */
export function parseImportRecord(text: string): ImportRecord | null {
  try {
    const { version, id, source, state, slots, parts, repairs } = JSON.parse(text) ?? {};
    const hasTexts = [id, source, slots].every((one) => typeof one === 'string');
    if (version !== 1 || !hasTexts || !STATES.includes(state)) return null;
    if (!Array.isArray(parts) || !parts.every(isPart)) return null;
    return {
      ...{ version, id, source, state, slots: SlotSet.parse(slots) },
      parts: parts.map(({ slots: own, position }) => ({ slots: SlotSet.parse(own), position })),
      ...(Number.isSafeInteger(repairs) && { repairs }),
    };
  } catch (error) {
    if (error instanceof SyntaxError || error instanceof SlotRangeError) return null;
    throw error;
  }
}

function isPart(part: { slots?: unknown; position?: Partial<ImportPosition> | null }): boolean {
  if (typeof part?.slots !== 'string') return false;
  if (part.position === null) return true;
  const { history, offset, database } = part.position ?? {};
  const isCount = (number: unknown) => Number.isSafeInteger(number) && Number(number) >= 0;
  return typeof history === 'string' && isCount(offset) && isCount(database);
}
