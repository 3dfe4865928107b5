import { expect, test } from 'vitest';
import { Config } from '../../src/config/config.ts';
import { loadConfigText } from '../../src/config/load.ts';
import { rewriteConfigText } from '../../src/config/rewrite.ts';
import { LoneServer } from '../support/lone-server.ts';

const MODULES = `loadmodule /usr/lib/redis/modules/redisbloom.so ERROR_RATE 0.01 CF_MAX_EXPANSIONS 8
loadmodule redisearch.so MAXSEARCHRESULTS 5
loadmodule ./modules/redisjson/rejson.so
loadmodule redistimeseries.so
search-workers 4
ts-compaction-policy ""
`;
const TEXT = `${MODULES}bf-error-rate "0.010000"
bf-initial-size 100
bf-expansion-factor 2
user app on nopass ~* -@all +@json -@search +@timeseries -FT.DROPINDEX
slotmesh-json-max-work 5000
`;

function loaded(text: string): Config {
  const config = new Config();
  loadConfigText(config, text);
  return config;
}

test('a server starts with the lines for the modules of Redis 8', () => {
  const node = LoneServer.running({ config: TEXT });
  expect(node.run('JSON.SET k $ 1')).toBe('+OK\r\n');
  expect(node.run('BF.ADD b x')).toBe(':1\r\n');
  expect(node.run('FT.SEARCH i x')).toContain('does not have search');
  expect(node.run('ACL LIST')).toContain('+@json -@search +@timeseries -ft.dropindex');
  expect(node.run('ACL DRYRUN app JSON.GET k')).toBe('+OK\r\n');
  expect(node.run('ACL DRYRUN app GET k')).toContain('no permissions');
});

test('a rewrite keeps the lines, and the skipped ones are named', () => {
  const rewritten = rewriteConfigText(TEXT, loaded(TEXT));
  expect(rewritten).toContain(MODULES);
  expect(loaded(rewritten).ignored()).toEqual([
    'cf-max-expansions',
    'loadmodule redisearch.so',
    'loadmodule redistimeseries.so',
    'search-workers',
    'ts-compaction-policy',
  ]);
});

test.each([
  ['bf-error-rate 0.001', 'BF.RESERVE'],
  ['bf-error-rate low', 'between 0 and 1'],
  ['loadmodule redisbloom.so INITIAL_SIZE 400', 'BF.RESERVE'],
  ['loadmodule redisbloom.so INITIAL_SIZE', 'has no value'],
  ['loadmodule redisbloom.so port 1', 'has no argument port'],
  ['loadmodule not-rejson.so', 'not supported'],
  ['user app -@serach', 'Unknown command or category'],
])('%s is refused', (line, reason) => {
  expect(() => loaded(line)).toThrow(reason);
});
