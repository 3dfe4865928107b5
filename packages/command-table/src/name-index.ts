// Hot path: finds a command by its name as it lies in the input, in any case.
// Nothing is indexed by a name as an object would be, so `__proto__` is just an unknown command.

interface Named {
  readonly facts: { readonly name: string };
}

/** Finds commands by their name in the input, in upper or lower case. */
export class NameIndex<Entry extends Named> {
  /** In the order in which they were given. */
  readonly commands: readonly Entry[];
  readonly #names: readonly Uint8Array[];
  /** Open addressing: place in `commands`, or -1. */
  readonly #places: Int16Array;

  /** `names` has a name in lower case for each command; by default its own. */
  constructor(
    commands: readonly Entry[],
    names: readonly string[] = commands.map(({ facts }) => facts.name),
  ) {
    this.commands = commands;
    this.#names = names.map((name) =>
      Uint8Array.from(name, (character) => character.charCodeAt(0)),
    );
    let size = 8;
    while (size < commands.length * 4) size *= 2;
    this.#places = new Int16Array(size).fill(-1);
    this.#names.forEach((name, place) => {
      let at = hashName(name, 0, name.length) & (size - 1);
      while (this.#places[at] >= 0) at = (at + 1) & (size - 1);
      this.#places[at] = place;
    });
  }

  /** The command of that name, or null. */
  find(bytes: Uint8Array, start: number, end: number): Entry | null {
    const places = this.#places;
    const mask = places.length - 1;
    let at = hashName(bytes, start, end) & mask;
    for (;;) {
      const place = places[at];
      if (place < 0) return null;
      if (isName(this.#names[place], bytes, start, end)) return this.commands[place];
      at = (at + 1) & mask;
    }
  }
}

/** Each byte in lower case. */
const LOWER: Uint8Array = /* @__PURE__ */ Uint8Array.from({ length: 256 }, (_, byte) =>
  byte >= 0x41 && byte <= 0x5a ? byte | 0x20 : byte,
);

/** Length, first, middle and last byte tell command names apart well; a collision costs a comparison. */
function hashName(bytes: Uint8Array, start: number, end: number): number {
  const length = end - start;
  if (length === 0) return 0;
  const sample = bytes[start] | (bytes[start + (length >> 1)] << 8) | (bytes[end - 1] << 16);
  return Math.imul((sample | 0x202020) ^ (length << 24), 0x9e3779b1) >>> 20;
}

/** Whether the bytes are `name`, which is in lower case, in any case. */
function isName(name: Uint8Array, bytes: Uint8Array, start: number, end: number): boolean {
  const length = end - start;
  if (name.length !== length || name[0] !== LOWER[bytes[start]]) return false;
  for (let i = 1; i < length; i++) if (name[i] !== LOWER[bytes[(start + i) | 0]]) return false;
  return true;
}
