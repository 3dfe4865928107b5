import { describe, expect, it } from 'vitest';
import { DISK_FULL } from '../support/controlled-files.ts';
import { LoneServer } from '../support/lone-server.ts';

const SAVING = { config: 'save 3600 1' };

function sigterm(node: LoneServer): { hasEnded: boolean | null } {
  const outcome: { hasEnded: boolean | null } = { hasEnded: null };
  node.hostTime.soon(() =>
    node.server.stop({ save: 'default', now: false, force: false }, (hasEnded) => {
      outcome.hasEnded = hasEnded;
    }),
  );
  node.settle();
  return outcome;
}

describe('a server that is told to end', () => {
  it.each([
    ['SET late 1', ''],
    ['MULTI\r\nSET late 1\r\nEXEC', '+OK\r\n'],
  ])('acknowledges no write that its last file does not have: %j', (write, replies) => {
    const node = LoneServer.running(SAVING);
    expect(node.run('SET early 1')).toBe('+OK\r\n');
    const client = node.connect();
    node.files.isHeld = true;
    const end = sigterm(node);
    client.write(`GET early\r\n${write}\r\n`);
    node.time.advance(1000);
    expect(client.received).toBe(`$1\r\n1\r\n${replies}`);
    node.files.release();
    node.time.advance(1000);
    expect(end.hasEnded).toBe(true);
    expect(LoneServer.running({ ...SAVING, after: node }).run('MGET early late')).toBe(
      '*2\r\n$1\r\n1\r\n$-1\r\n',
    );
  });

  it('answers every SHUTDOWN with an error if the data cannot be saved', () => {
    const node = LoneServer.running(SAVING);
    node.files.isHeld = true;
    const clients = [node.connect(), node.connect()];
    for (const client of clients) client.write('SHUTDOWN\r\nPING\r\n');
    node.time.advance(1000);
    expect(clients.map(({ received, isClosed }) => [received, isClosed])).toEqual([
      ['', false],
      ['', false],
    ]);
    node.files.failure = DISK_FULL;
    node.files.release();
    node.time.advance(1000);
    for (const { received } of clients) {
      expect(received).toBe('-ERR Errors trying to SHUTDOWN. Check logs.\r\n+PONG\r\n');
    }
  });

  it('goes on, and executes what waited, if the data cannot be saved', () => {
    const node = LoneServer.running(SAVING);
    node.files.isHeld = true;
    const end = sigterm(node);
    const client = node.connect();
    client.write('INCR n\r\n');
    node.settle();
    expect(client.received).toBe('');
    node.files.failure = DISK_FULL;
    node.files.release();
    node.time.advance(1000);
    expect(end.hasEnded).toBe(false);
    expect(client.received).toBe(':1\r\n');
  });
});
