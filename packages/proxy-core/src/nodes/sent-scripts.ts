// Hot path: per script. The texts of the scripts that clients have sent, for nodes that lack them (`link-scripts.ts`).
//
// A script belongs to its user, not to one connection: a pool sends the text on one connection, and the digest on the others.

import { sha1Hex } from '@slotmesh/acl';
import { TextMap } from '@slotmesh/machine/internal';

/** For each way of sending. Beyond them the least recently used script is forgotten. Valkey keeps 500 of EVAL. */
const SCRIPTS_MAX = 5_000;
const BYTES_MAX = 16 * 1024 * 1024;
/** A node may close a shared connection at a longer argument. */
const TEXT_BYTES_MAX = 1024 * 1024;

export interface SentScript {
  /** The digest, then the user. */
  readonly key: string;
  readonly user: string;
  readonly text: Uint8Array;
}

export class ScriptCache {
  /** The least recently used first. */
  readonly #byKey: TextMap<SentScript> = new TextMap();
  /** Some clients send the text with every call, and comparing is much faster than hashing. */
  readonly #lastByLength: Map<number, SentScript> = new Map();
  #newest: SentScript | null = null;
  #bytes = 0;

  /** `digest` is in lower case. */
  find(user: string, digest: string): SentScript | undefined {
    const script = this.#byKey.size === 0 ? undefined : this.#byKey.get(digest + user);
    return script && this.#touch(script);
  }

  /** Copies the text if it is new. Returns undefined if it is too long. */
  add(user: string, text: Uint8Array): SentScript | undefined {
    if (text.length > TEXT_BYTES_MAX) return undefined;
    const last = this.#lastByLength.get(text.length);
    if (last?.user === user && hasSameBytes(last.text, text)) return this.#touch(last);
    const key = sha1Hex(text) + user;
    if (!this.#byKey.has(key)) this.#bytes += text.length;
    const script = this.#touch(this.#byKey.get(key) ?? { key, user, text: new Uint8Array(text) });
    this.#lastByLength.set(text.length, script);
    for (const oldest of this.#byKey.values()) {
      if (this.#byKey.size <= SCRIPTS_MAX && this.#bytes <= BYTES_MAX) break;
      this.delete(oldest);
    }
    return script;
  }

  delete({ key, text }: SentScript): void {
    if (this.#byKey.delete(key)) this.#bytes -= text.length;
    this.#lastByLength.delete(text.length);
  }

  clear(): void {
    for (const script of this.#byKey.values()) this.delete(script);
  }

  #touch(script: SentScript): SentScript {
    if (script === this.#newest) return script;
    this.#newest = script;
    this.#byKey.delete(script.key);
    this.#byKey.set(script.key, script);
    return script;
  }
}

/** Generated scripts of EVAL cannot evict those of SCRIPT LOAD. */
export class SentScripts {
  readonly evaluated: ScriptCache = new ScriptCache();
  readonly loaded: ScriptCache = new ScriptCache();

  clear(): void {
    this.evaluated.clear();
    this.loaded.clear();
  }
}

/** The texts have the same length. */
function hasSameBytes(one: Uint8Array, other: Uint8Array): boolean {
  for (let i = 0; i < one.length; i++) if (one[i] !== other[i]) return false;
  return true;
}
