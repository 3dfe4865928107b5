// Each command that can name several keys, with keys of different slots. A standalone server is the model.

import { keySlot } from '@slotmesh/crc16-slots';
import { MemoryServers } from '@slotmesh/memory-host';
import { describe, expect, it } from 'vitest';
import { DurableCluster } from '../support/durable-cluster.ts';
import { plain } from '../support/moving.ts';
import { Talk } from '../support/talk.ts';

const DEBUG = { 'enable-debug-command': 'yes', appendonly: 'yes' };
const LONG = 'x'.repeat(100_000);

const DATA = [
  ...['MSET s1 abc', 'MSET s2 abd', `SET long ${LONG}`, 'RPUSH l1 1 2 3', 'RPUSH l2 4 5'],
  ...['SADD t1 a b c', 'SADD t2 b c d', 'ZADD z1 1 a 2 b', 'ZADD z2 3 b 4 c'],
  ...['PFADD p1 a b', 'PFADD p2 c', 'XADD x1 1-1 f v', 'XADD x2 1-1 g w'],
  ...['XGROUP CREATE x1 g 0', 'XGROUP CREATE x2 g 0', 'GEOADD geo 13 38 a 15 37 b'],
  ...['SET w1 3', 'SET w2 1', 'SET w3 2', 'HSET h1 f one', 'HSET h2 f two'],
  ...['JSON.SET j1 $ {"a":1}', 'JSON.SET j2 $ {"a":2}'],
];

const SWAP = "redis.call('RENAME',KEYS[1],KEYS[2]);return(redis.call('MGET',KEYS[2],'s2'))";
const READ = "return(redis.call('MGET',KEYS[1],KEYS[2]))";
const LIBRARY = `#!lua name=lib
redis.register_function('swap', function(KEYS) ${SWAP} end)
redis.register_function{function_name='read', flags={'no-writes', 'no-cluster'}, callback=function(KEYS) ${READ} end}`;
/** As SCRIPT LOAD names the two scripts. */
const [SWAP_SHA, READ_SHA] = ['<swap>', '<read>'];

const COMMANDS = [
  ...['DEL s1 l1 new', 'UNLINK s1 l1', 'EXISTS s1 l1 new', 'TOUCH s1 l1', 'WATCH s1 l1'],
  ...['RENAME l1 new', 'RENAME s1 z1', 'RENAMENX t1 new', 'RENAMENX t1 t2'],
  ...['COPY z1 new', 'COPY z1 s1', 'COPY z1 s1 REPLACE', 'COPY z1 new DB 5', 'SWAPDB 0 9'],
  ...['SORT l1 STORE new', 'SORT l1 BY w* GET h*->f GET # STORE l2', 'SORT_RO l1 BY w* GET w*'],
  ...['MGET s1 s2 l1', `MSET new 1 s2 2 long ${LONG.toUpperCase()}`, 'MSETNX new 1 other 2'],
  ...['MSETNX new 1 s1 2', 'MSETEX 2 new 1 s1 2 PXAT 99999999999999', 'LCS s1 s2'],
  ...['BITOP XOR new s1 s2', 'BITOP OR long s1 long', 'PFCOUNT p1 p2', 'PFMERGE new p1 p2'],
  ...['PFMERGE p1 p2', 'LMOVE l1 new LEFT RIGHT', 'LMOVE l1 l2 LEFT RIGHT', 'RPOPLPUSH l1 new'],
  ...['BLMOVE l1 new LEFT RIGHT 0', 'BRPOPLPUSH l1 l2 0', 'BLPOP new l2 0', 'BRPOP new l2 0'],
  ...['LMPOP 2 new l2 LEFT COUNT 9', 'BLMPOP 0 2 new l2 LEFT COUNT 9', 'SMOVE t1 new a'],
  ...['SMOVE t1 t2 a', 'SINTER t1 t2', 'SUNION t1 t2', 'SDIFF t1 t2', 'SINTERCARD 2 t1 t2'],
  ...['SINTERSTORE new t1 t2', 'SUNIONSTORE s1 t1 t2', 'SDIFFSTORE s1 t1 t1', 'ZUNION 2 z1 t2'],
  ...['ZINTER 2 z1 z2', 'ZDIFF 2 z1 z2', 'ZINTERCARD 2 z1 z2', 'ZUNIONSTORE new 2 z1 z2'],
  ...['ZINTERSTORE s1 2 z1 z2', 'ZDIFFSTORE new 2 z1 z2', 'ZRANGESTORE new z1 0 -1'],
  ...['ZMPOP 2 new z2 MIN COUNT 9', 'BZMPOP 0 2 new z2 MAX', 'BZPOPMIN new z2 0'],
  ...['BZPOPMAX new z2 0', 'GEOSEARCHSTORE new geo FROMMEMBER a BYRADIUS 900 km'],
  ...['GEORADIUS geo 13 38 900 km STORE new', 'GEORADIUSBYMEMBER geo a 900 km STOREDIST new'],
  ...['XREAD STREAMS x1 x2 0 0', 'XREADGROUP GROUP g c NOACK STREAMS x1 x2 > >'],
  ...['LMOVEM l1 new LEFT LEFT COUNT 9 OBO', 'BLMOVEM l1 l2 LEFT RIGHT 0', 'ZMOVE z1 new MIN'],
  ...['BZMOVE z1 z2 MAX 0 COUNT 9', 'ZMOVEMEMBER z1 z2 NX MEMBERS 2 a b'],
  ...['SUNIONCARD 2 t1 t2', 'SDIFFCARD 2 t1 t2'],
  ...['JSON.MGET j1 j2 $.a', 'JSON.MSET j1 $.a 5 new $ [1]'],
  ...[`EVAL ${SWAP} 2 s1 new`, `EVALSHA ${SWAP_SHA} 2 s1 new`, 'FCALL swap 2 s1 new'],
  ...[`EVAL_RO ${READ} 2 s1 s2`, `EVALSHA_RO ${READ_SHA} 2 s1 s2`, 'FCALL_RO read 2 s1 s2'],
];

function ask(servers: MemoryServers, node: number, command: string): unknown {
  return plain(servers.call(node, ...command.split(' ')));
}

function fill(servers: MemoryServers): void {
  ask(servers, 0, 'FLUSHALL');
  for (const command of DATA) ask(servers, 0, command);
}

/** Fails for a key that is stored under another slot than its own, where commands on that key alone would miss it. */
function digestOf(servers: MemoryServers, node: number): unknown {
  const { databases } = servers.nodes[node].server.processor.dataset;
  for (const database of databases) {
    database.forEachKey(0, (bytes, start, end) => {
      const key = bytes.slice(start, end);
      const slot = servers.nodes[node].server.cluster === null ? 0 : keySlot(key);
      expect(database.keysInSlot(slot, 100, 0)).toContainEqual(key);
    });
  }
  return ask(servers, node, 'DEBUG DIGEST');
}

describe('a single shard', () => {
  const model = new MemoryServers(1, { directives: DEBUG });
  model.nodes[0].start();
  model.advance(100);
  const cluster = new DurableCluster({ primaries: 1, isOn: false, directives: DEBUG });
  cluster.ask(0, 'CLUSTER SINGLE-SHARD ON');
  cluster.advance(1000);
  const shas = [model, cluster].map((servers) => {
    servers.call(0, 'FUNCTION', 'LOAD', LIBRARY);
    return [SWAP, READ].map((script) => String(plain(servers.call(0, 'SCRIPT', 'LOAD', script))));
  })[0];
  const withShas = (text: string) => text.replace(SWAP_SHA, shas[0]).replace(READ_SHA, shas[1]);

  it('is tried with every command that can have several keys', () => {
    const tried = new Set(COMMANDS.map((command) => command.split(' ')[0].toLowerCase()));
    const others = ['migrate', 'ssubscribe', 'sunsubscribe'];
    const several = cluster.nodes[0].server.config.extensions.served.table.all.filter(
      ({ keys, onlyKey }) => keys.length > 0 && onlyKey <= 0,
    );
    const missing = several.map(({ fullName }) => fullName).filter((name) => !tried.has(name));
    expect(missing.sort()).toEqual(others);
  });

  it.each(COMMANDS.map((command) => [command.slice(0, 60), withShas(command)]))(
    'runs %s as a standalone server does, also in a transaction',
    (_, command) => {
      const isWatch = command.startsWith('WATCH');
      for (const words of isWatch
        ? [[command]]
        : [[command], ['MULTI', command, 'GET s2', 'EXEC']]) {
        const [expected, seen] = [model, cluster].map((servers) => {
          fill(servers);
          const talk = new Talk(servers as DurableCluster, 0);
          talk.send(...words);
          return talk.hear(20);
        });
        expect(JSON.stringify(expected)).not.toMatch(/ERR|WRONGTYPE/);
        expect(seen).toEqual(expected);
        for (const node of cluster.shard) expect(digestOf(cluster, node)).toBe(digestOf(model, 0));
      }
    },
  );

  it('loads all of them from its append-only file', () => {
    for (const command of COMMANDS) {
      for (const data of DATA) cluster.ask(0, data);
      cluster.ask(0, withShas(command));
    }
    cluster.advance(2000);
    const digest = digestOf(cluster, 0);
    for (const node of [2, 1, 0]) cluster.stop(node, 'NOSAVE');
    cluster.start(0, 1, 2);
    cluster.until(() => cluster.ask(0, 'SWAPDB 3 3') === 'OK');
    expect(digestOf(cluster, 0)).toBe(digest);
  });
});
