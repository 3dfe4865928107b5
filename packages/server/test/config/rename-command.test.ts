import { expect, it } from 'vitest';
import { Config } from '../../src/config/config.ts';
import { loadConfigText } from '../../src/config/load.ts';
import { kill } from '../support/appending.ts';
import { LoneServer } from '../support/lone-server.ts';
import { Machines } from '../support/machines.ts';
import { keyOf } from '../support/moving.ts';

const config = `rename-command FLUSHALL ""
rename-command SET put
rename-command CONFIG first
rename-command first Setup`;

it('gives clients, transactions and scripts only the new names', () => {
  const one = LoneServer.running({ config });
  expect(one.run('PUT a 1\r\nsetup GET hz')).toBe('+OK\r\n*2\r\n$2\r\nhz\r\n$2\r\n10\r\n');
  for (const command of ['FLUSHALL', 'SET a 2', 'CONFIG GET hz', 'first GET hz', '""']) {
    expect(one.run(command)).toMatch(/^-ERR unknown command/);
  }
  expect(one.run('MULTI\r\nFLUSHALL\r\nEXEC')).toContain('-EXECABORT');
  expect(one.run(`EVAL "return redis.call('flushall')" 0`)).toContain('Unknown command');
  expect(one.run(`EVAL "return redis.call('set', 'a', 2)" 0`)).toContain('Unknown command');
  expect(one.run(`EVAL "return redis.call('put', 'a', 3, 'GET')" 0`)).toBe('$1\r\n1\r\n');
});

it('shows in COMMAND as in redis-server', () => {
  const one = LoneServer.running({ config });
  const count = (server: LoneServer) => Number(server.run('COMMAND COUNT').slice(1));
  expect(count(one)).toBe(count(LoneServer.running()) - 1);
  expect(one.run('COMMAND INFO flushall set')).toBe('*2\r\n$-1\r\n$-1\r\n');
  expect(one.run('COMMAND INFO put')).toContain('$3\r\nset\r\n');
  expect(one.run('COMMAND GETKEYS put a 1')).toBe('*1\r\n$1\r\na\r\n');
  expect(one.run('COMMAND LIST FILTERBY PATTERN flush*')).toBe('*1\r\n$7\r\nflushdb\r\n');
});

it.each([
  ['rename-command nosuch x', 'No such command'],
  ['rename-command get ""\nrename-command get x', 'No such command'],
  ['rename-command get x\nrename-command set x', 'already exists'],
  ['rename-command get ""\nrename-command set get', 'already exists'],
  ['rename-command get é', 'printable ASCII'],
])('refuses %j', (text, reason) => {
  expect(() => loadConfigText(new Config(), text)).toThrow(reason);
});

it('replicates and migrates by the true names, to nodes that have other names', () => {
  const [SOURCE, TARGET, REPLICA] = [0, 1, 2];
  const disabled = ['SET', 'RPUSH', 'MULTI', 'EXEC', 'RESTORE', 'DEL'].map(
    (name) => `rename-command ${name} ""`,
  );
  const renamed = 'rename-command SET put\nrename-command RPUSH add';
  const machines = new Machines([renamed, disabled.join('\n'), disabled.join('\n')], 2);
  const [text, list] = [keyOf(0, 0), keyOf(0, 1)];
  const script = "redis.call('add', KEYS[1], 'b') redis.call('add', KEYS[1], 'c')";
  machines.call(SOURCE, `PUT ${text} 1 EX 100`);
  machines.call(SOURCE, `ADD ${list} a`);
  machines.call(SOURCE, ['EVAL', script, '1', list]);
  machines.time.advance(100);
  expect(machines.call(REPLICA, 'INFO commandstats')).toContain('cmdstat_rpush:calls=3');
  expect(machines.call(REPLICA, 'DBSIZE')).toBe(2);

  const target = machines.call(TARGET, 'CLUSTER MYID');
  machines.call(SOURCE, `CLUSTER MIGRATESLOTS SLOTSRANGE 0 0 NODE ${target}`);
  machines.time.advance(2000);
  expect(machines.call(TARGET, `LRANGE ${list} 0 -1`)).toEqual(['a', 'b', 'c']);
  expect(machines.call(TARGET, `GET ${text}`)).toBe('1');
  expect(machines.call(REPLICA, 'DBSIZE')).toBe(0);
});

it('loads its append-only file, which has the true names of renamed and disabled commands', () => {
  const names = ['FLUSHALL wipe', 'SET put', 'MULTI ""', 'EXEC ""', 'SELECT ""', 'PEXPIREAT ""'];
  const lines = names.map((pair) => `rename-command ${pair}`);
  const durable = `appendonly yes\nappendfsync always\n${lines.join('\n')}`;
  const one = LoneServer.running({ config: durable });
  const script = "redis.call('put', 'b', 2) redis.call('put', 'c', 3)";
  one.run(`PUT old 1\r\nWIPE\r\nPUT a 1\r\nEXPIRE a 1000\r\nEVAL "${script}" 0`);
  one.time.advance(2000);
  const again = LoneServer.running({ config: durable, after: kill(one) });
  expect(again.run('EXISTS old\r\nEXISTS a b c\r\nPERSIST a')).toBe(':0\r\n:3\r\n:1\r\n');
  expect(again.run('FLUSHALL')).toMatch(/^-ERR unknown command/);
});
