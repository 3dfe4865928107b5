// Commands of any size from short texts, such as `HSET $key [$m $v]`.
//
// Words in brackets are repeated for each element. If the whole text is in brackets, each element gets a command of its own.
//
//   $key $copy $dest   the key, a copy of it that may be changed, and a free name; all are in one slot
//   $n                 the number of elements; if a command is split, of those in it
//   $i $m $id $k       of an element: its number, its member, its stream id, and a key of its own
//   $v $lon            a value, and a longitude
//   $array $object     as JSON: an empty array, and an object with the number of an element

import { createHash } from 'node:crypto';

/** The slot of the hash tag that all keys have. */
export const SLOT = 7233;

/** How much data a template is about. */
export interface Extent {
  readonly keys: number;
  /** Of each key. */
  readonly elements: number;
  readonly valueBytes: number;
}

/** Encoded commands, and how many they are. */
export interface Requests {
  readonly pieces: readonly Buffer[];
  readonly count: number;
}

const PIECE_BYTES = 1024 * 1024;

let noise = '';

/** Hex digits that LZF cannot shorten much. */
function valueText(bytes: number): string {
  noise ||= createHash('shake256', { outputLength: 50_000 }).digest('hex');
  return noise.repeat(Math.ceil(bytes / noise.length)).slice(0, bytes);
}

/** The commands of a template for all keys. With `elementsMax`, a command with more elements is split. */
export function expand(template: string, extent: Extent, elementsMax = extent.elements): Requests {
  const [head, repeated, tail] = [...template.split(/[[\]]/), '', ''].map(wordsOf);
  const { keys, elements } = extent;
  const value = template.includes('$v') ? valueText(extent.valueBytes) : '';
  const step = repeated.length === 0 ? elements : head.length === 0 ? 1 : elementsMax;
  const pieces: Buffer[] = [];
  let text = '';
  let count = 0;
  const write = (words: readonly string[], key: number, i: number, n: number): void => {
    for (const word of words) {
      const argument = word === '$v' ? value : filledIn(word, key, i, n);
      text += `$${argument.length}\r\n${argument}\r\n`;
    }
    if (text.length < PIECE_BYTES) return;
    pieces.push(Buffer.from(text, 'latin1'));
    text = '';
  };
  for (let key = 0; key < keys; key++) {
    for (let first = 0; first < elements; first += step, count++) {
      const end = repeated.length === 0 ? first : Math.min(elements, first + step);
      text += `*${head.length + (end - first) * repeated.length + tail.length}\r\n`;
      const n = Math.min(step, elements - first);
      write(head, key, first, n);
      for (let i = first; i < end; i++) write(repeated, key, i, n);
      write(tail, key, first, n);
    }
  }
  return { pieces: [...pieces, Buffer.from(text, 'latin1')], count };
}

function wordsOf(text: string): string[] {
  return text.split(' ').filter((word) => word !== '');
}

function filledIn(word: string, key: number, i: number, elements: number): string {
  switch (word) {
    case '$key':
    case '$copy':
    case '$dest':
      return `{g}${word.slice(1)}:${key}`;
    case '$n':
      return `${elements}`;
    case '-$n':
      return `${-elements}`;
    case '$i':
      return `${i}`;
    case '$m':
      return `item:${1e7 + i}`;
    case '$id':
      return `${i + 1}-1`;
    case '$k':
      return `{g}item:${1e7 + i}`;
    case '$array':
      return '[]';
    case '$object':
      return `{"n":${i},"s":"item"}`;
    case '$lon':
      return `${(i % 1e6) / 1e4}`;
    default:
      return word;
  }
}
