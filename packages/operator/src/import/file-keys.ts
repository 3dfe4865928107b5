// The keys of an RDB file with the digests of their values, to compare a cluster with the file.

import { type RdbEntryHead, RdbReader } from '@slotmesh/rdb';
import { DIGEST_LIMITS, type Exactness, ValueDigest } from './value-digest.ts';

/** A key of the file, without its value. */
export interface FileKey {
  readonly database: number;
  readonly key: Uint8Array;
  /** As PEXPIRETIME answers. */
  readonly expiry: string;
  readonly digest: string;
  /** Only with an exact digest: it is a hash whose fields have all expired. */
  readonly hasExpired?: true;
}

class Collector extends ValueDigest {
  readonly keys: FileKey[] = [];
  #head!: Omit<FileKey, 'digest'>;

  key({ database, keyBytes, keyStart, keyEnd, expireAtMs }: RdbEntryHead): void {
    const key = new Uint8Array(keyBytes.subarray(keyStart, keyEnd));
    this.#head = { database, key, expiry: String(expireAtMs) };
  }

  override end(): boolean {
    const hasElements = super.end();
    const key = { ...this.#head, digest: this.result };
    if (hasElements) this.keys.push(this.hasExpired ? { ...key, hasExpired: true } : key);
    return hasElements;
  }
}

/** A batch for each chunk. @throws RdbError */
export function* fileKeys(chunks: Iterable<Uint8Array>, exact?: Exactness): Generator<FileKey[]> {
  const collector = new Collector(exact);
  const reader = new RdbReader({ collections: collector, limits: DIGEST_LIMITS, readsNewer: true });
  for (const chunk of chunks) {
    reader.push(chunk);
    for (let event = reader.next(); event !== null; event = reader.next()) {
      if (event.kind !== 'entry') continue;
      const { value } = event;
      if (value.type !== 'string' && value.type !== 'module') continue;
      collector.key(event);
      collector.ofWhole(value);
      collector.end();
    }
    yield collector.keys.splice(0);
  }
  reader.end();
}
