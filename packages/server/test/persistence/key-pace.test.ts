// Saves and loads that directives slow down, and what can be done meanwhile.

import { expect, it } from 'vitest';
import { LoneServer } from '../support/lone-server.ts';
import { Machines } from '../support/machines.ts';

const config = 'enable-debug-command yes';

it('rdb-key-save-delay gives each key its time, and BGSAVE CANCEL keeps the old file', () => {
  const node = LoneServer.running({ config: `${config}\nrdb-key-save-delay 100000` });
  node.run('DEBUG POPULATE 10\r\nBGSAVE');
  node.time.advance(900);
  expect(node.run('INFO persistence')).toContain('rdb_bgsave_in_progress:1');
  node.time.advance(200);
  expect(node.run('INFO persistence')).toContain('rdb_saves:1');

  node.run('SET later 1\r\nBGSAVE');
  expect(node.run('BGSAVE CANCEL')).toBe('+Background saving cancelled\r\n');
  node.time.advance(2000);
  expect(node.run('BGSAVE CANCEL')).toMatch(/^-ERR Background saving is currently not/);
  expect(node.run('DEBUG RELOAD NOSAVE\r\nDBSIZE')).toBe('+OK\r\n:10\r\n');
});

it('key-load-delay keeps a server loading', () => {
  const first = LoneServer.running({ config });
  first.run('DEBUG POPULATE 10\r\nSAVE');
  const node = new LoneServer({ config: 'key-load-delay 100000', after: first });
  node.start(() => undefined);
  node.time.advance(900);
  expect(node.run('DBSIZE')).toMatch(/^-LOADING/);
  node.time.advance(200);
  expect(node.run('DBSIZE')).toBe(':10\r\n');
});

it('FLUSHALL cancels a save, and with save rules the keys do not come back', () => {
  const node = LoneServer.running({ config: `${config}\nsave 3600 1000` });
  node.run('DEBUG POPULATE 10\r\nSAVE\r\nCONFIG SET rdb-key-save-delay 1000000\r\nBGSAVE');
  node.time.advance(1000);
  expect(node.run('FLUSHALL')).toBe('+OK\r\n');
  node.time.advance(1000);
  expect(node.run('INFO persistence')).toContain('rdb_changes_since_last_save:0');
  expect(LoneServer.running({ after: node }).run('DBSIZE')).toBe(':0\r\n');
});

it('a snapshot for a replica stays slow while a shutdown waits, and the final save does not', () => {
  const machines = new Machines(['rdb-key-save-delay 100000000\nshutdown-timeout 2'], 1);
  for (const key of 'abc') machines.call(0, `SET ${key} 1`);
  const replica = machines.add('', '10.0.0.1');
  machines.call(replica, 'CLUSTER MEET 10.0.0.0 6379');
  machines.time.advance(2000);
  machines.call(replica, `CLUSTER REPLICATE ${machines.call(0, 'CLUSTER MYID')}`);
  machines.time.advance(2000);
  machines.call(0, 'SET d 1');
  machines.call(0, 'SHUTDOWN SAVE');
  expect(machines.log(0).join('\n')).toMatch(/0 of 1 replicas are in sync.*DB saved on disk/s);
  expect(machines.call(replica, 'DBSIZE')).toBe(0);
});
