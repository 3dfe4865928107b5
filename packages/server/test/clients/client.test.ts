// When replies leave, and how much a client may send or leave unread.

import { describe, expect, it } from 'vitest';
import { DISK_FULL } from '../support/controlled-files.ts';
import { LoneServer, type TextClient } from '../support/lone-server.ts';

const OK = '+OK\r\n';

/** A node of a cluster whose next saves wait for `files.release()`. */
function withSlowDisk(): { node: LoneServer; client: TextClient } {
  const node = LoneServer.running({ isCluster: true });
  const client = node.connect();
  node.settle();
  node.files.isHeld = true;
  return { node, client };
}

function ownsSlot({ server }: LoneServer, slot: number): boolean {
  const { topology } = server.cluster as NonNullable<typeof server.cluster>;
  return topology.ownerOf(slot) === topology.self;
}

describe('a change of the cluster is acknowledged when it is saved', () => {
  it.each([
    ['by itself', 'CLUSTER ADDSLOTS 5\r\n', OK],
    ['in a transaction', 'MULTI\r\nCLUSTER ADDSLOTS 5\r\nEXEC\r\n', `${OK}+QUEUED\r\n*1\r\n${OK}`],
    ['before other commands', 'CLUSTER ADDSLOTS 5\r\nPING\r\n', `${OK}+PONG\r\n`],
    ['before the client leaves', 'CLUSTER ADDSLOTS 5\r\nQUIT\r\n', OK + OK],
  ])('%s', (_, commands, replies) => {
    const { node, client } = withSlowDisk();
    client.write(commands);
    node.time.advance(1000);
    expect(ownsSlot(node, 5)).toBe(true);
    expect(client.received).toBe('');
    node.files.release();
    node.settle();
    expect(client.received).toBe(replies);
  });

  it('behind a command that was paused', () => {
    const { node, client } = withSlowDisk();
    const { processor } = node.server;
    processor.pauseWrites('failover');
    client.write('PUBLISH a b\r\nCLUSTER ADDSLOTS 5\r\n');
    node.time.advance(1000);
    expect(ownsSlot(node, 5)).toBe(false);
    processor.resumeWrites('failover');
    node.settle();
    expect(ownsSlot(node, 5)).toBe(true);
    node.files.release();
    node.settle();
    expect(client.received).toBe(`:0\r\n${OK}`);
  });

  it('behind a command that blocks', () => {
    const { node, client } = withSlowDisk();
    client.write('WAIT 1 100\r\nCLUSTER ADDSLOTS 5\r\n');
    node.time.advance(1000);
    expect(ownsSlot(node, 5)).toBe(true);
    expect(client.received).not.toContain(OK);
    node.files.release();
    node.settle();
    expect(client.received).toBe(`:0\r\n${OK}`);
  });

  it('to a client that has finished sending', () => {
    const { node, client } = withSlowDisk();
    client.write('CLUSTER ADDSLOTS 5\r\n');
    client.socket.halfClose();
    node.time.advance(1000);
    expect([client.received, client.isClosed]).toEqual(['', false]);
    node.files.release();
    node.settle();
    expect([client.received, client.isClosed]).toEqual([OK, true]);
  });

  it('and never if it cannot be saved; the state is shown then', () => {
    const { node, client } = withSlowDisk();
    const reader = node.connect();
    client.write('CLUSTER ADDSLOTS 5\r\n');
    node.settle();
    reader.write('CLUSTER SLOTS\r\n');
    node.settle();
    expect(reader.received).toBe('');
    node.files.failure = DISK_FULL;
    node.files.release();
    node.settle();
    expect([client.received, client.isClosed]).toEqual(['', true]);
    expect(reader.received).toMatch(/^\*1\r\n\*3\r\n:5\r\n:5\r\n/);
  });
});

it('replies leave after the stream of the writes before them, also when they are long', () => {
  const node = LoneServer.running({ config: 'repl-diskless-sync-delay 0' });
  const replica = node.connect();
  for (const command of ['REPLCONF capa eof capa psync2', 'PSYNC ? -1', 'REPLCONF ACK 0']) {
    replica.write(`${command}\r\n`);
    node.time.advance(1000);
  }
  node.run('SETRANGE big 399999 x');
  const client = node.connect();
  const count = (text: string, word: string) => text.split(word).length - 1;
  let acknowledged = 0;
  client.onReceived = () => {
    acknowledged = count(client.received, OK);
    expect(count(replica.received, 'mark')).toBeGreaterThanOrEqual(acknowledged);
  };
  client.write(`${'SET mark 1\r\nGET big\r\n'.repeat(12)}PING\r\n`);
  node.settle();
  expect(client.received).toHaveLength(12 * (5 + 9 + 400_000 + 2) + 7);
  expect(acknowledged).toBe(12);
});

describe('output that is not read', () => {
  const BIG = 1_000_000;

  /** A client that has asked for so many large values, and reads nothing. */
  function slowReader(config: string, replies = 1) {
    const node = LoneServer.running({ config });
    node.run(`SETRANGE big ${BIG - 1} x`);
    const client = node.connect();
    client.socket.pause();
    client.write('GET big\r\n'.repeat(replies));
    node.settle();
    return { node, client };
  }

  it('ends its client at the hard limit, while a command runs', () => {
    const node = LoneServer.running({ config: 'client-output-buffer-limit normal 5mb 0 0' });
    node.run(`SETRANGE big ${BIG - 1} x`);
    const client = node.connect();
    client.write(`MGET${' big'.repeat(300)}\r\nSET after 1\r\n`);
    node.settle();
    expect([client.received, client.isClosed]).toEqual(['', true]);
    expect(node.lines.join('\n')).toContain('closed for overcoming of output buffer limits (hard)');
    expect(node.run('EXISTS after')).toBe(':0\r\n');
  });

  it('ends a subscriber whose replies were dropped, although it is none any more', () => {
    const node = LoneServer.running({ config: 'client-output-buffer-limit pubsub 1mb 0 0' });
    const client = node.connect();
    const names = Array.from({ length: 100 }, (_, i) => `${i}`.padEnd(50_000, 'c'));
    for (const name of names) {
      client.write(`SUBSCRIBE ${name}\r\n`);
      node.settle();
    }
    expect(client.isClosed).toBe(false);
    client.write('UNSUBSCRIBE\r\n');
    node.settle();
    expect(client.isClosed).toBe(true);
  });

  it('ends its client at the soft limit after some time, without anything else to happen', () => {
    const { node, client } = slowReader('client-output-buffer-limit normal 0 500kb 10');
    node.time.advance(9000);
    expect(client.isClosed).toBe(false);
    node.time.advance(3000);
    expect(client.isClosed).toBe(true);
  });

  it('counts as traffic while it leaves, and keeps its client from being idle only then', () => {
    const { node, client } = slowReader('timeout 10', 3);
    for (let i = 0; i < 2; i++) {
      node.time.advance(8000);
      client.socket.resume();
      node.time.step();
      client.socket.pause();
    }
    node.time.advance(8000);
    expect(client.isClosed).toBe(false);
    node.time.advance(5000);
    expect(client.isClosed).toBe(true);
  });

  it('does not keep the connection of a client that has left', () => {
    const { node, client } = slowReader('', 3);
    client.write('QUIT\r\n');
    node.time.advance(1000);
    expect(node.server.clients.size).toBe(0);
    expect(client.isClosed).toBe(false);
    node.time.advance(7000);
    expect(client.isClosed).toBe(true);
  });
});

describe('what a waiting client sends', () => {
  it('is kept in order, byte by byte', () => {
    const node = LoneServer.running();
    const { processor } = node.server;
    const client = node.connect();
    processor.pauseWrites('failover');
    client.write('SET a 0\r\n');
    node.settle();
    for (const byte of `${'INCR a\r\n'.repeat(100)}GET a\r\n`) client.write(byte);
    node.settle();
    expect(client.received).toBe('');
    processor.resumeWrites('failover');
    node.settle();
    expect(client.received).toMatch(/^\+OK\r\n:1\r\n:2\r\n.*:100\r\n\$3\r\n100\r\n$/s);
  });

  it('is kept up to a limit: beyond it the client is closed, and nothing of it runs', () => {
    const node = LoneServer.running({ config: 'client-query-buffer-limit 1mb' });
    const { processor } = node.server;
    processor.pauseWrites('failover');
    const client = node.connect();
    client.write('SET a 0\r\n');
    client.write('INCR a\r\n'.repeat(100_000));
    node.settle();
    expect(client.isClosed).toBe(false);
    client.write('INCR a\r\n'.repeat(100_000));
    node.settle();
    expect(client.isClosed).toBe(true);
    expect(node.lines.join('\n')).toContain('reached max query buffer length');
    processor.resumeWrites('failover');
    expect(node.run('EXISTS a')).toBe(':0\r\n');
  });

  it.each([
    ['disconnects', (client: TextClient) => client.socket.destroy()],
    ['finishes sending', (client: TextClient) => client.socket.halfClose()],
  ])('does not run when the client %s before its turn', (_, leave) => {
    const node = LoneServer.running();
    const client = node.connect();
    client.write('WAIT 1 0\r\nSET a 1\r\n');
    node.settle();
    leave(client);
    node.settle();
    expect(client.isClosed).toBe(true);
    expect(node.server.clients.size).toBe(0);
    expect(node.run('EXISTS a')).toBe(':0\r\n');
  });
});
