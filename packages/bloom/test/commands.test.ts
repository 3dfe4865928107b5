import { readFileSync } from 'node:fs';
import { MemoryServers } from '@slotmesh/memory-host';
import { encodeCommand, ReplyError } from '@slotmesh/resp';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { header, items, transcriptOf } from './support/cases.ts';

function start() {
  const servers = new MemoryServers(1);
  servers.nodes[0].start(() => undefined);
  servers.advance(100);
  return { servers, call: (...words: (string | Uint8Array)[]) => servers.call(0, ...words) };
}

it('gives the recorded replies of RedisBloom, in RESP2 and RESP3', async () => {
  const { servers } = start();
  const [{ address, port }] = servers.nodes;
  const chunks: Buffer[] = [];
  const socket = servers.open(
    { host: address, port },
    { onData: (chunk) => chunks.push(Buffer.from(chunk)), onClosed() {} },
  );
  const transcript = await transcriptOf((words) => {
    socket.write(encodeCommand(words));
    servers.advance(1);
    return Buffer.concat(chunks.splice(0)).toString('latin1');
  });
  expect(transcript).toBe(readFileSync(new URL('replies.txt', import.meta.url), 'utf8'));
});

it('copies a filter in chunks of at most 16 MiB', () => {
  const { call } = start();
  const added = items(0, 600);
  call('BF.INSERT', 'a', 'CAPACITY', '400', 'EXPANSION', '30000', 'ITEMS', ...added);
  const scan = (iterator: number) =>
    call('BF.SCANDUMP', 'a', `${iterator}`) as [number, Uint8Array];
  const sizes: number[] = [];
  for (let [next, chunk] = scan(0); next !== 0; [next, chunk] = scan(next)) {
    sizes.push(chunk.length);
    expect(call('BF.LOADCHUNK', 'b', `${next}`, chunk)).toBe('OK');
  }
  expect(sizes).toEqual([126, 552, 2 ** 24, expect.any(Number)]);
  expect(call('BF.MEXISTS', 'b', ...added)).toEqual(added.map(() => 1));
  expect(call('BF.DEBUG', 'b')).toEqual(call('BF.DEBUG', 'a'));
});

it('refuses a filter past a limit, and changes nothing', () => {
  const { call } = start();
  expect(String(call('BF.RESERVE', 'a', '1e-9', '1000000000'))).toContain('the limit is 2 GiB');
  expect(String(call('BF.LOADCHUNK', 'a', '1', header({ bytes: 2 ** 50 })))).toContain('2 GiB');
  expect(String(call('BF.RESERVE', 'a', '0.01', '1000000000'))).toContain('proto-max-bulk-len');
  expect(call('EXISTS', 'a')).toBe(0);
  call('CONFIG', 'SET', 'proto-max-bulk-len', '1mb');
  call('BF.RESERVE', 'a', '0.01', '100', 'EXPANSION', '32768');
  const before = call('DUMP', 'a');
  expect(String(call('BF.MADD', 'a', ...items(0, 200)))).toContain('proto-max-bulk-len');
  expect(call('DUMP', 'a')).toEqual(before);
});

it('refuses a damaged first chunk, or makes a filter that works and can be restored', () => {
  const { call } = start();
  call('CONFIG', 'SET', 'proto-max-bulk-len', '1mb');
  const added = items(0, 40);
  const outcomes = new Set<string>();
  fc.assert(
    fc.property(
      fc.array(fc.tuple(fc.nat(72), fc.nat(255)), { minLength: 1, maxLength: 2 }),
      (edits) => {
        const chunk = header();
        for (const [at, byte] of edits) chunk[at] = byte;
        const reply = call('BF.LOADCHUNK', 'a', '1', chunk);
        outcomes.add(reply instanceof ReplyError ? reply.message : String(reply));
        if (reply === 'OK') {
          const replies = call('BF.MADD', 'a', ...added);
          if (!Array.isArray(replies)) expect(String(replies)).toMatch(/2 GiB|proto-max-bulk-len/);
          expect(call('RESTORE', 'b', '0', call('DUMP', 'a') as Uint8Array)).toBe('OK');
          expect(call('BF.DEBUG', 'b')).toEqual(call('BF.DEBUG', 'a'));
        }
        expect(call('DEL', 'a', 'b')).toBe(reply === 'OK' ? 2 : 0);
      },
    ),
    { numRuns: 300 },
  );
  expect([...outcomes].sort()).toEqual(['ERR received bad data', 'OK']);
});
