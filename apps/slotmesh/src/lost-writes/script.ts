// Writes commands as lines that `slotmesh cli` reads. The lines are printable ASCII, whatever the bytes are.

import { keyForSlot } from '@slotmesh/crc16-slots';
import { quote } from '@slotmesh/prompt';
import type { CommandArgument } from '@slotmesh/resp';

const PIECE_BYTES: number = 64 * 1024;
/** Printable ASCII without the blank, quotes and the backslash. */
const PLAIN = /^[!#-&(-[\]-~]+$/;

export class Script {
  /** A slot of the shard whose writes are being printed. */
  slot: number | undefined;
  readonly #write: (text: string) => Promise<void>;
  #text = '';
  /** Null if the client may have forgotten it. */
  #database: number | null = 0;
  #isInTransaction = false;
  #hasSelectedInside = false;

  constructor(write: (text: string) => Promise<void>) {
    this.#write = write;
  }

  async select(database: number): Promise<void> {
    if (database === this.#database) return;
    this.#database = database;
    this.#hasSelectedInside = this.#isInTransaction;
    await this.line(['SELECT', String(database)]);
  }

  /** A client follows no redirection inside of a transaction, so a read of `key` leads it to the right node first. */
  async begin(key: Uint8Array | undefined): Promise<void> {
    if (key !== undefined) await this.line(['EXISTS', key]);
    else await this.leadToShard();
    await this.line(['MULTI']);
    this.#isInTransaction = true;
  }

  /** For a command without a key, which no node redirects. */
  async leadToShard(): Promise<void> {
    if (this.slot === undefined || this.#isInTransaction) return;
    await this.line(['EXISTS', keyForSlot(this.slot)]);
  }

  /** Does nothing outside of a transaction. */
  async end(word: 'EXEC' | 'DISCARD'): Promise<void> {
    if (!this.#isInTransaction) return;
    this.#isInTransaction = false;
    if (this.#hasSelectedInside) this.#database = null;
    await this.line([word]);
  }

  async line(words: Iterable<CommandArgument>): Promise<void> {
    let separator = '';
    for (const word of words) {
      this.#text += separator;
      separator = ' ';
      const bytes = word instanceof Uint8Array ? word : Buffer.from(word);
      if (bytes.length > PIECE_BYTES) await this.#longWord(bytes);
      else {
        const quoted = quote(bytes);
        this.#text += PLAIN.test(quoted.slice(1, -1)) ? quoted.slice(1, -1) : quoted;
      }
      if (this.#text.length >= PIECE_BYTES) await this.flush();
    }
    this.#text += '\n';
  }

  async #longWord(bytes: Uint8Array): Promise<void> {
    this.#text += '"';
    for (let at = 0; at < bytes.length; at += PIECE_BYTES) {
      this.#text += quote(bytes.subarray(at, at + PIECE_BYTES)).slice(1, -1);
      await this.flush();
    }
    this.#text += '"';
  }

  async flush(): Promise<void> {
    const text = this.#text;
    this.#text = '';
    await this.#write(text);
  }
}
