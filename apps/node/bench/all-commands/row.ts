// A row of the benchmark is a short text, such as `CLONE set:$n => SREM $k {m$i}x$n`.
//
//   A => B      A prepares each repetition, and only B is measured
//   A; B        both commands make one repetition
//   $n, $b      make a small and a large row: a number of elements, or of bytes
//   $k          a key of this repetition alone, which is deleted afterwards
//   CLONE key   copies a key to $k by RESTORE. After COPY, the measured command would pay for our copy-on-write
//   $r, $r%16   the number of the repetition, and a number below 16 that changes with it
//   {...}x16    these words 16 times, with their number in $i
//   $v16        a value of 16 bytes
//   $(A)        the server's reply to A

import { createHash } from 'node:crypto';
import { encodeCommands, ReplyDecoder } from '@slotmesh/resp';
import type { Client } from '../growth/client.ts';
import type { Requests } from '../growth/template.ts';

/** A small collection is a listpack on all servers, and a large one is not. */
const SIZES = { $n: [16, 5000], $b: [16, 100_000] };
/** A prime that spreads consecutive repetitions over a collection. */
const STRIDE = 7919;

const SCRIPT = "return redis.call('GET', KEYS[1])";
/** Arguments with spaces in them. */
const TEXTS = new Map([
  ['$script', SCRIPT],
  ['$sum', 'local sum = 0 for i = 1, #ARGV do sum = sum + ARGV[i] end return sum'],
  [
    '$library',
    `#!lua name=bench\nredis.register_function{function_name='get', callback=function(KEYS) ${SCRIPT} end, flags={'no-writes'}}`,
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
export async function encoderOf(text: string, client: Client): Promise<Encoder> {
  const values = new Map<string, string | Uint8Array>(TEXTS);
  let plain = text.replace(/\{([^}]*)\}x(\d+)/g, (_, words: string, length: string) =>
    Array.from({ length: Number(length) }, (_, i) => words.replaceAll('$i', `${i}`)).join(' '),
  );
  for (const [word, bytes] of text.matchAll(/\$v(\d+)/g)) {
    values.set(word, createHash('shake256', { outputLength: Number(bytes) / 2 }).digest('hex'));
  }
  for (const [quote, command] of text.matchAll(/\$\(([^)]*)\)/g)) {
    const decoder = new ReplyDecoder();
    decoder.push(await send(client, command));
    const reply = decoder.next();
    const word = `$${values.size}`;
    values.set(word, reply instanceof Uint8Array ? Buffer.from(reply) : String(reply));
    plain = plain.replace(quote, () => word);
  }
  const commands = plain === '' ? [] : plain.split('; ').map((command) => command.split(' '));
  const encode = (repetition: number): Uint8Array =>
    encodeCommands(
      commands.map((words) => words.map((word) => values.get(word) ?? numbered(word, repetition))),
    );
  const constant = /\$[kr]/.test(text) ? null : encode(0);
  return (first, count) => ({
    pieces: [Buffer.concat(Array.from({ length: count }, (_, i) => constant ?? encode(first + i)))],
    count: count * commands.length,
  });
}

/** Sends `count` repetitions of a text, and returns the last reply. Rejects if a reply is an error. */
export async function send(client: Client, text: string, count = 1): Promise<Uint8Array> {
  return client.send((await encoderOf(text, client))(0, count));
}

function numbered(word: string, repetition: number): string {
  if (!word.includes('$')) return word;
  return word
    .replace('$k', `own:${repetition}`)
    .replace(/\$r%(\d+)/g, (_, limit: string) => `${(repetition * STRIDE) % Number(limit)}`)
    .replace('$r', `${repetition}`);
}
