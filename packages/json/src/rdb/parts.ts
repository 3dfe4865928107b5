import type { RdbPart } from '@slotmesh/extension';
import { Output } from '../buffers.ts';
import { DEPTH_MAX } from '../limits.ts';
import { formatNumber } from '../text/numbers.ts';
import { writeString } from '../text/strings.ts';

/** Reads the parts of a value in order. Each method throws if the next part has another type. */
export class Parts {
  readonly #iterator: Iterator<RdbPart, undefined>;

  constructor(parts: Iterable<RdbPart>) {
    this.#iterator = parts[Symbol.iterator]();
  }

  integer(): bigint {
    const { value } = this.#iterator.next();
    return typeof value === 'bigint' ? value : malformed('expected an integer');
  }

  double(): number {
    const { value } = this.#iterator.next();
    return typeof value === 'number' ? value : malformed('expected a double');
  }

  string(): Uint8Array {
    const { value } = this.#iterator.next();
    return typeof value === 'object' ? value : malformed('expected a string');
  }

  end(): void {
    if (!this.#iterator.next().done) malformed('too many parts');
  }
}

export function malformed(problem: string): never {
  throw new Error(`malformed JSON value: ${problem}`);
}

const NULL = 1n;
const STRING = 2n;
const DOUBLE = 4n;
const INTEGER = 8n;
const BOOLEAN = 16n;
const OBJECT = 32n;
const ARRAY = 64n;
const MEMBER = 128n;

/** Version 0, of RedisJSON 1: each value is a type and its content. The text still has to be parsed. */
export function treeToText(parts: Parts): Uint8Array {
  const out = new Output();
  writeTree(out, parts, 0);
  return out.view();
}

function writeTree(out: Output, parts: Parts, depth: number): void {
  if (depth > DEPTH_MAX) malformed('nested too deeply');
  const type = parts.integer();
  if (type === NULL) out.ascii('null');
  else if (type === STRING) writeString(out, parts.string());
  else if (type === DOUBLE) out.ascii(formatNumber(parts.double()));
  else if (type === INTEGER) out.ascii(formatNumber(BigInt.asIntN(64, parts.integer())));
  else if (type === BOOLEAN) out.ascii(String(parts.string()[0] === 0x31));
  else if (type === OBJECT || type === ARRAY) {
    out.ascii(type === OBJECT ? '{' : '[');
    for (let i = 0, count = Number(parts.integer()); i < count; i++) {
      if (i > 0) out.ascii(',');
      if (type === OBJECT) {
        if (parts.integer() !== MEMBER) malformed('expected a member');
        writeString(out, parts.string());
        out.ascii(':');
      }
      writeTree(out, parts, depth + 1);
    }
    out.ascii(type === OBJECT ? '}' : ']');
  } else malformed(`unknown type ${type}`);
}
