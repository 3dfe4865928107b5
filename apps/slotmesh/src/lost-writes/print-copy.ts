// Prints a whole copy. Nothing tells which of its values are newer than the cluster's, so the commands only create keys that are
// missing. A value of several commands is built under another name, and then renamed with RENAMENX.

import { keyForSlot, SlotSet } from '@slotmesh/crc16-slots';
import { type KeyCommand, KeyCommands, RdbCensus } from '@slotmesh/operator/internal';
import type { Libraries } from '@slotmesh/slot-migration/internal';
import type { Script } from './script.ts';

/** Of payloads for RESTORE. Every server since Redis 7.2 reads it. */
const RDB_VERSION = 11;

/** Leaves out the function libraries that are in `loaded`. @throws RdbError */
export async function printCopy(
  chunks: AsyncIterable<Uint8Array>,
  script: Script,
  loaded: Libraries | null,
): Promise<void> {
  const census = new RdbCensus(SlotSet.EMPTY);
  const source = new KeyCommands({ slots: SlotSet.ALL, skip: 0, version: RDB_VERSION });
  const keys = new MissingKeys(script);
  try {
    for await (const chunk of chunks) {
      census.push(chunk);
      for (const { commands } of source.batches(chunk))
        for (const one of commands) await keys.add(one);
    }
    census.end();
    await keys.finish();
  } finally {
    await keys.drop();
  }
  for (const code of census.libraries) {
    const isLoaded = [...(loaded?.values() ?? [])].some((one) => Buffer.compare(one, code) === 0);
    if (isLoaded) continue;
    await script.leadToShard();
    await script.line(['FUNCTION', 'LOAD', code]);
  }
}

/** Rewrites commands that replace keys. */
class MissingKeys {
  readonly #script: Script;
  #open: { readonly key: Uint8Array; readonly draft: Uint8Array } | null = null;

  constructor(script: Script) {
    this.#script = script;
  }

  async add({ slot, database, command }: KeyCommand): Promise<void> {
    // All commands of a key have the same object as their first argument of bytes.
    const key = command.find((word) => word instanceof Uint8Array) as Uint8Array;
    if (key !== this.#open?.key) await this.finish();
    await this.#script.select(database);
    if (command[0] === 'SET') return this.#script.line([...command, 'NX']);
    // RENAMENX would fail for a key that has expired.
    if (command[0] === 'PEXPIREAT' && Number(command[2]) <= Date.now()) return this.drop();
    this.#open ??= {
      key,
      draft: Buffer.concat([Buffer.from(`{${keyForSlot(slot)}}lost-writes:`), key]),
    };
    const { draft } = this.#open;
    await this.#script.line(command.map((word) => (word === key ? draft : word)));
  }

  async finish(): Promise<void> {
    if (this.#open !== null)
      await this.#script.line(['RENAMENX', this.#open.draft, this.#open.key]);
    await this.drop();
  }

  async drop(): Promise<void> {
    if (this.#open !== null) await this.#script.line(['UNLINK', this.#open.draft]);
    this.#open = null;
  }
}
