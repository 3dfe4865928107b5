// Sockets and files as a program for fbea207 uses them.

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { testFolder } from '../../../scripts/testing/lifetimes.ts';
import {
  Backoff,
  type BufferedConnection,
  type CloseReason,
  ClusterClock,
  Connection,
  DurableFile,
  listenTcp,
  nodeFileSystem,
  ReconnectingLink,
  removeLeftovers,
  TurnEnd,
} from '../src/index.ts';

const host = '127.0.0.1';
const turnEnd = new TurnEnd();
const random = { uint32: () => 0, below: () => 0 };
const ignore = (): void => undefined;

/** `onClosed` gets the reasons of the accepted connections. */
async function serve(
  onAccepted: (connection: BufferedConnection) => void,
  onClosed: (reason: CloseReason) => void = ignore,
): Promise<number> {
  const listener = await listenTcp({ host, port: 0 }, turnEnd, (connection) => {
    onAccepted(connection);
    return { onData: ignore, onClosed };
  });
  onTestFinished(() => listener.close());
  return listener.port;
}

it('sends written bytes and those of an output source, and then ends', async () => {
  const port = await serve((connection) => {
    connection.write(Buffer.from('one '));
    connection.setOutputSource(() => Buffer.from('two'));
    expect([connection.waitingBytes, connection instanceof Connection]).toEqual([4, true]);
    connection.end();
  });
  let text = '';
  const reason = await new Promise((onClosed) => {
    const onData = (chunk: Uint8Array) => {
      text += Buffer.from(chunk);
    };
    Connection.open({ host, port }, turnEnd, { onConnected: ignore, onData, onClosed });
  });
  expect([text, reason]).toEqual(['one two', { kind: 'ended' }]);
  await expect(listenTcp({ host, port }, turnEnd, () => expect.fail())).rejects.toThrow(
    'EADDRINUSE',
  );
});

it('closes a connection whose output exceeds its limit', async () => {
  const reasons: CloseReason[] = [];
  const port = await serve(
    (connection) => {
      connection.limits = { hardBytes: 1000, softBytes: 0, softMs: 0 };
      connection.write(new Uint8Array(32 << 20));
    },
    (reason) => reasons.push(reason),
  );
  Connection.open({ host, port }, { onData: ignore, onClosed: ignore });
  await expect.poll(() => reasons, { timeout: 60_000 }).toMatchObject([{ kind: 'outputLimit' }]);
});

it('connects again after a link was idle for too long', async () => {
  const port = await serve(ignore);
  const events: unknown[] = [];
  await new Promise<void>((resolve) => {
    const link = new ReconnectingLink({ host, port, random, idleTimeoutMs: 1 }, turnEnd, {
      onUp: () => {
        if (events.push('up') === 1) return;
        link.close();
        resolve();
      },
      onData: ignore,
      onDown: (reason) => events.push(reason),
    });
  });
  expect(events).toEqual(['up', { kind: 'timeout', phase: 'idle' }, 'up']);
});

it('saves the latest state once for many requests, and removes leftovers', async () => {
  const directory = testFolder();
  const path = join(directory, 'state');
  let writes = 0;
  const file = new DurableFile(path, () => Buffer.from(`write ${++writes}`));
  await Promise.all([file.save(), file.save(), file.save()]);
  expect(readFileSync(path, 'utf8')).toBe('write 2');
  writeFileSync(`${path}.tmp-1-1`, '');
  await expect(removeLeftovers(path, nodeFileSystem)).resolves.toEqual(['state.tmp-1-1']);
  expect(readdirSync(directory)).not.toContain('state.tmp-1-1');
});

it('doubles the delay between attempts, and keeps a clock that ignores jumps', () => {
  const backoff = new Backoff(random);
  const first = backoff.failed();
  expect(backoff.failed()).toBe(2 * first);
  let [wallMs, monotonicMs] = [5000, 0];
  const clock = new ClusterClock({ wallMs: () => wallMs, monotonicMs: () => monotonicMs });
  [wallMs, monotonicMs] = [0, 10];
  expect(clock.now()).toBe(5010);
});
