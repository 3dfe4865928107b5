// Where a copy of the data stands, and the only comparison of two copies. docs/internals/specification.md says why it holds.
//
// Every promotion and every start of a primary begins a new history, which continues the former one at its offset. A copy knows the
// histories that have led to it, like the timelines of PostgreSQL. Two copies have the same stream up to where their lines part.

/** The last write of a copy that never had one, and the fork of two copies that share no history. */
export const NONE = -1;
/** A line must fit into a comment of the append-only file and into a reply to PSYNC, which have 1 KiB each. */
const FORKS_MAX = 12;
const FORK = '[0-9a-f]{40}-\\d{1,16}-\\d{1,10}';
const POSITION = new RegExp(
  `^([0-9a-f]{40})/(\\d{1,16})/(-1|\\d{1,16})/((?:${FORK}(?:_${FORK}){0,${FORKS_MAX - 1}})?)$`,
);

/** Which writes a copy has. */
export interface CopyPosition {
  /** The present history, and the length of the stream. */
  readonly id: string;
  readonly offset: number;
  /** The stream has no write after this offset. */
  readonly lastWrite: number;
  /** The earlier histories, the latest first: `<id>-<end>-<database>`, joined by `_`. It is text because it is stored far more often than read. */
  readonly line: string;
}

/** Where a line leaves a history. `db` is selected there; null if that is not known. */
export interface Fork {
  readonly id: string;
  readonly offset: number;
  readonly db: number | null;
}

export interface Comparison {
  /** `ahead`: only the first copy has writes after the fork. `diverged`: both have. */
  readonly relation: 'same' | 'behind' | 'ahead' | 'diverged';
  /** Null if the two share no history. */
  readonly fork: Fork | null;
}

/** How `copy` relates to `other`, and where their streams part. */
export function compareCopies(copy: CopyPosition, other: CopyPosition): Comparison {
  const fork = forkOf(copy, other);
  const sharedOffset = fork?.offset ?? NONE;
  const lacksSome = other.lastWrite > sharedOffset;
  if (copy.lastWrite > sharedOffset) return { relation: lacksSome ? 'diverged' : 'ahead', fork };
  return { relation: lacksSome ? 'behind' : 'same', fork };
}

/** Whether `copy` has writes that `other` lacks. */
export function hasWritesBeyond(copy: CopyPosition, other: CopyPosition): boolean {
  const { relation } = compareCopies(copy, other);
  return relation === 'ahead' || relation === 'diverged';
}

function forkOf(copy: CopyPosition, other: CopyPosition): Fork | null {
  const others = historiesOf(other);
  for (const own of historiesOf(copy)) {
    const shared = others.find(({ id }) => id === own.id);
    if (shared !== undefined) return shared.offset < own.offset ? shared : own;
  }
  return null;
}

/** The latest first. A replica takes the line of its primary before it has caught up, so a fork can be beyond its offset. */
export function historiesOf({ id, offset, line }: CopyPosition): Fork[] {
  const earlier = (line === '' ? [] : line.split('_')).map((word): Fork => {
    const [id, end, db] = word.split('-');
    return Number(end) > offset
      ? { id, offset, db: null }
      : { id, offset: Number(end), db: Number(db) };
  });
  return [{ id, offset, db: null }, ...earlier];
}

/** The id of the history in which the last write was made. */
export function historyOfLastWrite(copy: CopyPosition): string {
  return historiesOf(copy).findLast(({ offset }) => offset >= copy.lastWrite)?.id ?? copy.id;
}

/** The line of a history that continues `copy`, whose stream has selected `db`. */
export function lineAfter(copy: CopyPosition, db: number): string {
  const forks = historiesOf(copy);
  if (forks.length > FORKS_MAX) {
    // Restarts without writes must not displace the histories that have some. But replicas may be in the latest ones.
    const idle = forks.findLastIndex(({ offset }) => offset >= copy.lastWrite) - 1;
    forks.splice(idle > FORKS_MAX / 2 ? idle : FORKS_MAX, 1);
  }
  return forks.map((fork) => `${fork.id}-${fork.offset}-${fork.db ?? db}`).join('_');
}

/** Redis, Valkey and older releases name only a history and an offset. Every byte may then be a write. */
export function positionAt(id: string, offset: number): CopyPosition {
  return { id, offset, lastWrite: offset, line: '' };
}

/** One word, for files and messages. */
export function formatPosition({ id, offset, lastWrite, line }: CopyPosition): string {
  return `${id}/${offset}/${lastWrite}/${line}`;
}

/** Null for any other text. */
export function parsePosition(text = ''): CopyPosition | null {
  const match = POSITION.exec(text);
  if (match === null) return null;
  const [offset, lastWrite] = [Number(match[2]), Number(match[3])];
  const isValid = Number.isSafeInteger(offset) && lastWrite <= offset;
  return isValid ? { id: match[1], offset, lastWrite, line: match[4] } : null;
}
