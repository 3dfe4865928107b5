// Saves and loads that directives slow down, and what can be done meanwhile.

import { expect, it } from 'vitest';
import { LoneServer } from '../support/lone-server.ts';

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
