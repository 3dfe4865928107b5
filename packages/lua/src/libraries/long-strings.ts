// Hot path: strings that library functions make. They have a limit, and count as memory of the program.

import { callError } from '../errors.ts';
import { made } from '../runtime/growth.ts';
import { requireRoom } from '../runtime/memory.ts';
import { STRING_LENGTH_MAX } from '../runtime/operations.ts';

/** The longest part of a text that may consist of many strings. */
const PART_LENGTH = 8192;

/** The limit lies far below the longest string that JavaScript can hold. */
export function checkLength(length: number): void {
  if (length > STRING_LENGTH_MAX) throw callError('resulting string too large');
}

/** Converts a text part by part. A replacement in a whole long text would hold all of its matches at once. */
export function convertInParts(text: string, convert: (part: string) => string): string {
  if (text.length <= PART_LENGTH) return made(convert(text));
  const result = new TextBuilder();
  for (let at = 0; at < text.length; at += PART_LENGTH)
    result.add(convert(text.slice(at, at + PART_LENGTH)));
  return result.toString();
}

/**
 * Makes a long string out of many short ones.
 *
 * JavaScript keeps a sum of strings as a tree, which takes 32 bytes for each of them. A program could fill the memory with it long
 * before the text is too long. So each finished part of the text becomes a plain string.
 */
export class TextBuilder {
  #finished = '';
  #part = '';

  add(text: string): void {
    if (text.length > PART_LENGTH) {
      this.#finishPart();
      this.#finish(text);
    } else {
      this.#part += text;
      if (this.#part.length > PART_LENGTH) this.#finishPart();
    }
  }

  toString(): string {
    return made(this.#finished + this.#part);
  }

  #finishPart(): void {
    this.#finish(made(this.#part));
    this.#part = '';
  }

  #finish(part: string): void {
    checkLength(this.#finished.length + part.length);
    requireRoom(this.#finished.length + part.length);
    this.#finished += part;
  }
}
