// The requests and answers of `POST /data`. Keys, values and patterns are strings with one character for each byte.

export interface DataRequests {
  /** `cursor` is empty at first, and then the `next` of the last answer. An empty `type` is any. */
  keys: { readonly pattern: string; readonly type: string; readonly cursor: string };
  /** `cursor` is empty, a `next`, or a position in a string, list or sorted set. */
  value: { readonly key: string; readonly cursor: string };
  /** `line` is text as it was typed. With an empty `node` id, the command decides where it goes. */
  command: { readonly line: string; readonly node: string };
}

export interface DataAnswers {
  keys: KeyPage;
  value: ValuePage;
  command: CommandResult;
}

export interface Refused {
  readonly isAccepted: false;
  readonly reason: string;
}

/** The beginning of a string, and its whole length. */
export interface Excerpt {
  readonly bytes: string;
  readonly length: number;
}

export interface KeyRow {
  readonly name: Excerpt;
  /** Null if the name is too long to be read whole, or the node refuses the key. */
  readonly facts: KeyFacts | null;
}

export interface KeyFacts {
  /** `none` if the key does not exist. */
  readonly type: string;
  /** Null if the node refuses MEMORY USAGE. */
  readonly memoryBytes: number | null;
  /** Null if it does not expire. */
  readonly ttlMs: number | null;
  readonly slot: number;
}

/** It may be empty although `next` is not null. */
export interface KeyPage {
  readonly keys: readonly KeyRow[];
  readonly next: string | null;
  /** Why primaries were left out. */
  readonly problems: readonly string[];
}

export interface ValuePage extends KeyFacts {
  /** The bytes of a string or a document, or the elements of a collection or a filter. Null for a type that cannot be shown. */
  readonly length: number | null;
  /** A string or a document has one row with one cell; a large document has none. An entry of a stream has a row for each field. */
  readonly rows: readonly (readonly Excerpt[])[];
  readonly next: string | null;
}

export interface CommandResult {
  /** `node` is an address. */
  readonly replies: readonly { node: string; text: string; isError: boolean }[];
  readonly mayHaveWritten: boolean;
}
