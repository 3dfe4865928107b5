// What every copy of a stream must have in common, in a form that does not depend on the kind of server or on its clock.

import type { TestCommand } from './transcript.ts';

/** The questions for the streams and groups that the generated commands use. */
export const STREAM_QUESTIONS: readonly TestCommand[] = ['s', 't', 'u'].flatMap((key) => [
  ['XRANGE', key, '-', '+'],
  ['XINFO', 'STREAM', key],
  ['XINFO', 'GROUPS', key],
  ...['g', 'h'].flatMap((group) => [
    ['XPENDING', key, group, '-', '+', '1000'],
    ['XINFO', 'CONSUMERS', key, group],
  ]),
]);

/** Without times, which differ between two servers, and without the nodes of the radix tree, which only Redis has. */
export function timeless(reply: string): string {
  return reply
    .replaceAll(/\b1[7-9]\d{11}\b/g, 'now')
    .replaceAll(/((?:idle|inactive)\r\n):\d+/g, '$1:idle')
    .replaceAll(/(\*4\r\n\$\d+\r\n\d+-\d+\r\n\$\d+\r\n\w*\r\n):\d{1,5}\r/g, '$1:idle\r')
    .replaceAll(/(radix-tree-nodes\r\n):\d+/g, '$1:nodes');
}

/** Only Redis 8 computes the lag of a group as we do after a trim. */
export function withoutLag(reply: string): string {
  return reply.replaceAll(/(\r\nlag\r\n)[^\r]+/g, '$1');
}

/** An answer to {@link STREAM_QUESTIONS} without the fields that some servers lack, and without the division into nodes. */
export function commonState(reply: string): string {
  return timeless(reply)
    .replaceAll(
      /\$\d+\r\n(inactive|radix-tree-\w+|idmp-\w+|[ip]ids-\w+|iids-\w+)\r\n[^\r]+\r\n/g,
      '',
    )
    .replaceAll(/\*\d+\r\n(?=\$\d\r\n(length|name)\r\n)/g, '');
}
