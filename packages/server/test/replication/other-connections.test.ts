// Connections that use the commands of replicas and are none.

import { expect, it } from 'vitest';
import { LoneServer, type TextClient } from '../support/lone-server.ts';

const CONFIG = 'repl-diskless-sync-delay 0\nmin-replicas-max-lag 10';

function connect(node: LoneServer, ...commands: string[]): TextClient {
  const client = node.connect();
  for (const command of commands) {
    client.write(`${command}\r\n`);
    node.time.advance(200);
  }
  return client;
}

it('a client that wants only a snapshot is closed behind its end mark', () => {
  const node = LoneServer.running({ config: CONFIG });
  const client = connect(node, 'REPLCONF capa eof rdb-only 1', 'SYNC');
  expect(client.received).toMatch(/\$EOF:(\w{40})\r\nREDIS.*\1$/s);
  expect(client.isClosed).toBe(true);
  expect(node.run('INFO replication')).toContain('connected_slaves:0');
});

it.each([
  [
    'waits for a snapshot only',
    'repl-diskless-sync-delay 100',
    ['REPLCONF capa eof rdb-only 1', 'PSYNC ? -1'],
  ],
  ['taps the stream with SYNC', CONFIG, ['SYNC']],
  ['has only sent REPLCONF', CONFIG, ['REPLCONF listening-port 1', 'REPLCONF ACK 1000']],
  ['is a monitor', CONFIG, ['MONITOR', 'PSYNC ? -1']],
])('nothing waits for or counts on a client that %s', (_name, config, commands) => {
  const node = LoneServer.running({ config });
  connect(node, ...commands);
  const { replication } = node.server;
  expect(node.run('WAIT 0 0')).toBe(':0\r\n');
  node.run('SET a 1');
  expect(replication.isEveryReplicaUpToDate).toBe(true);
  expect(replication.hasOlderReplica).toBe(false);
  node.run('CONFIG SET min-replicas-to-write 1');
  expect(node.run('SET a 2')).toMatch(/^-NOREPLICAS/);
});

it('a monitor is a normal client to CLIENT LIST and CLIENT KILL', () => {
  const node = LoneServer.running();
  const monitor = connect(node, 'MONITOR');
  expect(node.run('CLIENT LIST TYPE normal')).toContain('flags=O');
  expect(node.run('CLIENT KILL TYPE replica')).toBe(':0\r\n');
  expect(node.run('CLIENT KILL TYPE normal')).toBe(':1\r\n');
  expect(monitor.isClosed).toBe(true);
});

it('MONITOR puts nothing into the stream of a replica', () => {
  const node = LoneServer.running({ config: CONFIG });
  const replica = connect(node, 'PSYNC ? -1', 'MONITOR');
  const { received } = replica;
  node.run('GET a');
  expect(replica.received).toBe(received);
  expect(received).not.toMatch(/\+OK\r\n$/);
});

it('a replica whose command has a reply is disconnected before the reply gets into its stream', () => {
  const replica = connect(LoneServer.running({ config: CONFIG }), 'PSYNC ? -1', 'ECHO hello');
  expect(replica.received).not.toContain('hello');
  expect(replica.isClosed).toBe(true);
});
