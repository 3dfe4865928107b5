// What the seals of an incremental file report as synced.

import { AofWriter } from '@slotmesh/aof';
import { CommandDecoder, encodeCommand, latin1 } from '@slotmesh/resp';
import { expect, it } from 'vitest';
import { Appender } from '../../src/persistence/aof/appender.ts';

/** An appender whose disk ends one operation at each `step`. */
function open(position = 0, start = {}) {
  const pending: (() => void)[] = [];
  let text = '';
  const file = {
    write(_at, bytes, done) {
      text += latin1(bytes);
      pending.push(() => done(null));
    },
    sync: (done) => pending.push(() => done(null)),
  };
  const owner = {
    time: { monotonicMs: () => 0, wallMs: () => 0 },
    syncIntervalMs: 0,
    writeDelayMs: 0,
    history: () => null,
    progressed: () => undefined,
  };
  const writer = new AofWriter({ seed: 1, position });
  return {
    appender: new Appender(owner, 0, { file, writer, ...start }),
    step: () => pending.shift()?.(),
    seals: () => [...text.matchAll(/#SEAL:.* s=(\d+) .*\r\n/g)],
  };
}

it('reports no part of a batch as synced, because a crash may tear the rest', () => {
  const { appender, step, seals } = open();
  const decoder = new CommandDecoder();
  for (let i = 0; i < 40; i++) {
    // Batches are written in blocks of 256 KiB.
    decoder.push(encodeCommand(['SET', 'key', 'v'.repeat(i % 8 === 0 ? 600_000 : 1)]));
    decoder.next();
    appender.command(0, decoder, null);
    appender.flush();
    step();
  }
  const ends = [0, ...seals().map(({ index, 0: line }) => index + line.length)];
  const reported = seals().map(([, bytes]) => Number(bytes));
  expect(reported.at(-1)).toBeGreaterThan(600_000);
  expect(reported.filter((bytes) => !ends.includes(bytes))).toEqual([]);
});

it('does not report the start of a tail that begins inside a batch', () => {
  const { appender, step, seals } = open(1000, { tail: [new Uint8Array(100)], reportedBytes: 60 });
  appender.flush();
  step();
  expect(seals().map(([, bytes]) => bytes)).toEqual(['60']);
});
