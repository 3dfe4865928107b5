// When a link acknowledges its replies.

import type { RoutedRequest } from '@slotmesh/router';
import { expect, it } from 'vitest';
import { LinkReceipts } from '../../src/nodes/link-receipts.ts';
import { utf8Bytes, utf8Text } from '../../src/runtime/bytes.ts';

const write = (): RoutedRequest => ({ isRead: false, previousInLane: null }) as never;

/** The words after the command's name. */
function wordsOf(command: Uint8Array | null): string | null {
  const lines = command === null ? null : utf8Text(command).split('\r\n');
  return lines?.filter((_, i) => i > 2 && i % 2 === 0).join(' ') ?? null;
}

function openedLink(proxy: object = {}, ticket = 'first'): LinkReceipts {
  const link = new LinkReceipts(proxy);
  const reply = utf8Bytes(`+${ticket}\r\n`);
  link.mustOpen(write());
  link.opened(reply, 0, reply.length);
  return link;
}

/** A link with one answered write. */
function afterReply(size: number): LinkReceipts {
  const [link, request] = [openedLink(), write()];
  link.writes(request, 1);
  link.answered(request, size);
  return link;
}

it('the links of a proxy give one name, and those of another proxy give another', () => {
  const proxy = {};
  const links = [openedLink(proxy, 'a'), openedLink(proxy, 'b'), openedLink({}, 'c')];
  const names = links.map((link) => wordsOf(link.writes(write(), 1)));
  expect(names).toEqual(['ACK 0 FROM a', 'ACK 0 FROM a', 'ACK 0 FROM c']);
});

it('a short reply is acknowledged with the next write, and a long one at once', () => {
  const [short, long] = [afterReply(100), afterReply(20_000)];
  expect(wordsOf(short.urgentAcknowledgement())).toBe(null);
  expect(wordsOf(short.writes(write(), 1))).toBe('ACK 1');
  expect(wordsOf(long.urgentAcknowledgement())).toBe('ACK 1');
  expect(wordsOf(long.urgentAcknowledgement())).toBe(null);
});

it('a long reply that arrives with a refusal is acknowledged before OPEN, so that the node frees it', () => {
  const link = afterReply(20_000);
  link.refused();
  expect(link.mustOpen(write())).toBe(true);
  expect(wordsOf(link.writesOwn())).toBe('ACK 1');
});
