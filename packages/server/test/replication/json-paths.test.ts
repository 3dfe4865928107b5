// Writes whose path another node could refuse.

import { expect, test } from 'vitest';
import { LoneServer } from '../support/lone-server.ts';
import { Machines } from '../support/machines.ts';

test.each([
  'SET k $[?abs(@)] 2',
  'MSET k $.a[0] 2 k $[?abs(@)] 2',
  'MERGE k $[?abs(@)] 2',
  'DEL k $[?abs(@)]',
  'CLEAR k $[?abs(@)]',
  'NUMINCRBY k $[?abs(@)] 1',
  'TOGGLE k $[?!@.x]',
  `STRAPPEND k $[?!@.x] '"s"'`,
  'ARRAPPEND k $[?!@.x] 1',
  'ARRINSERT k $[?!@.x] 0 1',
  'ARRPOP k $[?!@.x]',
  'ARRTRIM k $[?!@.x] 1 1',
])('JSON.%s is refused while a replica of Redis would skip it', (line) => {
  const node = LoneServer.running({
    config: 'repl-diskless-sync-delay 0\nslotmesh-replica-modules ReJSON',
  });
  const replica = node.connect();
  for (const command of ['REPLCONF capa eof', 'PSYNC ? -1', 'REPLCONF ACK 0']) {
    replica.write(`${command}\r\n`);
    node.time.advance(200);
  }
  const document = '{"n":1,"a":[1,2],"b":true,"s":""}';
  expect(node.run(`JSON.SET k $ '${document}'`)).toBe('+OK\r\n');
  expect(node.run(`JSON.${line}`)).toMatch(/^-ERR the replica .* would lose this write/);
  expect(node.run('JSON.GET k')).toContain(document);
  expect(replica.received.match(/JSON\.\w+/g)).toEqual(['JSON.SET']);
});

test('a replica that knows newer paths gets the command', () => {
  const machines = new Machines(['', ''], 1);
  machines.call(0, 'JSON.SET k $ [1,2,3]');
  expect(machines.call(0, 'JSON.DEL k $[?!(@==2)]')).toBe(2);
  machines.time.advance(100);
  expect(machines.call(1, 'JSON.GET k', ['READONLY'])).toBe('[2]');
  expect(machines.call(1, 'INFO commandstats')).toContain('json.del');
});

test('a replica of an earlier release gets the document, and never the command from the backlog', () => {
  const node = LoneServer.running({ config: 'repl-diskless-sync-delay 0' });
  const attach = (psync) => {
    const replica = node.connect();
    for (const command of ['REPLCONF capa eof capa extension:ReJSON', psync, 'REPLCONF ACK 0']) {
      replica.write(`${command}\r\n`);
      node.time.advance(200);
    }
    return replica;
  };
  const replica = attach('PSYNC ? -1');
  node.run('JSON.SET k $ [1,2,3]');
  expect(node.run('JSON.DEL k $[?!(@<3)]')).toBe(':1\r\n');
  expect(replica.received.match(/JSON\.\w+|SLOTMESH\.\w+/g)).toEqual([
    'JSON.SET',
    'SLOTMESH.PATCH',
  ]);
  const [, id, offset] = /FULLRESYNC (\w+) (\d+)/.exec(replica.received);
  const resume = `PSYNC ${id} ${Number(offset) + 1}`;
  expect(attach(resume).received).toContain('CONTINUE');
  node.run('CLIENT KILL TYPE replica');
  expect(node.run('JSON.DEL k $[?!(@<2)]')).toBe(':1\r\n');
  expect(attach(resume).received).toContain('FULLRESYNC');
});

test('the limit of work is that of each node, and never applies to the writes of its primary', () => {
  const machines = new Machines(['slotmesh-json-max-work 0', 'slotmesh-json-max-work 1'], 1);
  const path = `$[${Array(100).fill(0)}]`;
  machines.call(0, 'JSON.SET k $ [0]');
  machines.call(0, `JSON.NUMINCRBY k ${path} 1`);
  machines.time.advance(100);
  expect(machines.call(1, 'JSON.GET k', ['READONLY'])).toBe('[100]');
  expect(String(machines.call(1, `JSON.GET k ${path}`, ['READONLY']))).toContain(
    'slotmesh-json-max-work',
  );
  expect(String(machines.call(1, 'CONFIG SET slotmesh-json-max-work 0'))).toContain('immutable');
});
