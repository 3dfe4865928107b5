// A row of the benchmark is a short text, such as `CLONE set:$n => SREM $k {m$i}x$n`.
//
//   A => B      A prepares each repetition, and only B is measured
//   A; B        both commands make one repetition
//   $n, $b      make a small and a large row: a number of elements, or of bytes
//   $k          a key of this repetition alone, which is deleted afterwards
//   CLONE key   copies a key to $k by RESTORE. After COPY, the measured command would pay for our copy-on-write
//   $r, $r%16   the number of the repetition, and a number below 16 that changes with it
//   {...}x16    these words 16 times, with their number in $i
//   $v16        a value of 16 bytes that changes with the repetition
//   set:16      a key of the stage's data. It has several copies, and the repetitions take them in turn
//   $(A)        the server's reply to A

import { createHash } from 'node:crypto';
import { encodeCommands, ReplyDecoder } from '@slotmesh/resp';
import type { Client } from '../growth/client.ts';
import type { Requests } from '../growth/template.ts';

/** A small collection is a listpack on all servers, and a large one is not. */
const SIZES = { $n: [16, 5000], $b: [16, 100_000] };
/** A prime that spreads consecutive repetitions over a collection. */
const STRIDE = 7919;

const COPIES = 3;
const DATA_KEY = /(?<= [a-z]+2?):(16|1000|5000|100000)(?=[ ;)]|$)/g;
/** Values begin at this many places of one text. */
const VALUE_STARTS = 1000;

const SCRIPT = "return redis.call('GET', KEYS[1])";
/** Arguments with spaces in them. */
const TEXTS = new Map([
  ['$script', SCRIPT],
  ['$other', `local v$r = 1 ${SCRIPT}`],
  ['$sum', 'local sum = 0 for i = 1, #ARGV do sum = sum + ARGV[i] end return sum'],
  [
    '$library',
    `#!lua name=bench\nredis.register_function{function_name='get', callback=function(KEYS) local v$r = 1 ${SCRIPT} end, flags={'no-writes'}}`,
  ],
]);

/** The rows of a text with one on each line, in both sizes where they have two. */
export function rowsOf(text: string): string[] {
  return text
    .trim()
    .split(/\s*\n\s*/)
    .flatMap((line) => {
      const sized = Object.entries(SIZES).find(([name]) => line.includes(name));
      return sized?.[1].map((size) => line.replaceAll(sized[0], `${size}`)) ?? line;
    });
}

export function partsOf(row: string): { readonly setup: string; readonly measured: string } {
  const [measured, setup = ''] = row.split(' => ').reverse();
  return { setup: setup.replace(/^CLONE ([^;]+)/, 'RESTORE $$k 0 $$(DUMP $1)'), measured };
}

/** Encodes `count` repetitions of a part of a row. */
export type Encoder = (first: number, count: number) => Requests;

/** Asks the client's server for the replies that the text quotes. */
export async function encoderOf(part: string, client: Client): Promise<Encoder> {
  const text = withCopy(part, `$r%${COPIES}`);
  const values = new Map<string, (repetition: number) => string | Uint8Array>();
  let plain = text.replace(/\{([^}]*)\}x(\d+)/g, (_, words: string, length: string) =>
    Array.from({ length: Number(length) }, (_, i) => words.replaceAll('$i', `${i}`)).join(' '),
  );
  for (const [word, bytes] of text.matchAll(/\$v(\d+)/g)) {
    const length = Number(bytes);
    const digits = createHash('shake256', { outputLength: (length + VALUE_STARTS) / 2 }).digest(
      'hex',
    );
    values.set(word, (repetition) => digits.slice(repetition % VALUE_STARTS).slice(0, length));
  }
  for (const [quote, command] of text.matchAll(/\$\(([^)]*)\)/g)) {
    const decoder = new ReplyDecoder();
    decoder.push(await send(client, command));
    const reply = decoder.next();
    const word = `$${values.size}`;
    const value = reply instanceof Uint8Array ? Buffer.from(reply) : String(reply);
    values.set(word, () => value);
    plain = plain.replace(quote, () => word);
  }
  const commands = plain === '' ? [] : plain.split('; ').map((command) => command.split(' '));
  const encode = (repetition: number): Uint8Array =>
    encodeCommands(
      commands.map((words) =>
        words.map(
          (word) => values.get(word)?.(repetition) ?? numbered(TEXTS.get(word) ?? word, repetition),
        ),
      ),
    );
  const constant = text.includes('$') ? null : encode(0);
  return (first, count) => ({
    pieces: [Buffer.concat(Array.from({ length: count }, (_, i) => constant ?? encode(first + i)))],
    count: count * commands.length,
  });
}

/** Sends `count` repetitions of a text, and returns the last reply. Rejects if a reply is an error. */
async function send(client: Client, text: string, count = 1): Promise<Uint8Array> {
  return client.send((await encoderOf(text, client))(0, count));
}

/** Makes data of a stage, with all copies of its keys. */
export async function store(client: Client, text: string, count: number): Promise<void> {
  const texts = Array.from({ length: COPIES }, (_, copy) => withCopy(text, `${copy}`));
  for (const one of new Set(texts)) await send(client, one, count);
}

function withCopy(text: string, copy: string): string {
  return text.replace(DATA_KEY, (size) => `${size}/${copy}`);
}

function numbered(word: string, repetition: number): string {
  if (!word.includes('$')) return word;
  return word
    .replace('$k', `own:${repetition}`)
    .replace(/\$r%(\d+)/g, (_, limit: string) => `${(repetition * STRIDE) % Number(limit)}`)
    .replaceAll('$r', `${repetition}`);
}
