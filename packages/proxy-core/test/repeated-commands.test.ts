// A command that the proxy sends again has not run before, and means what it meant.

import { describe, expect, it } from 'vitest';
import { addEmptyPrimary, failOver, moveSlotOf, SlotMove, shown } from './support/operator.ts';
import { VirtualProxy } from './support/virtual-proxy.ts';

const COUNT_AND_FAIL = "redis.call('INCR', KEYS[1]) return {err = ARGV[1]}";
const COUNT = "return redis.call('INCR', KEYS[1])";

describe('a script', () => {
  it('runs once, whatever its error says', () => {
    const scene = new VirtualProxy();
    const client = scene.connect();
    const { address, port } = scene.cluster.nodes[0];
    const sha = String(client.call('SCRIPT', 'LOAD', COUNT_AND_FAIL));
    const library = `#!lua name=lib\nredis.register_function('fail', function(KEYS, ARGV) ${COUNT_AND_FAIL} end)`;
    client.call('FUNCTION', 'LOAD', library);
    let runs = 0;
    for (const error of [
      `MOVED 15495 ${address}:${port}`,
      `ASK 15495 ${address}:${port}`,
      'TRYAGAIN Multiple keys request during rehashing of slot',
      'CLUSTERDOWN The cluster is down',
      'LOADING Redis is loading the dataset in memory',
      "READONLY You can't write against a read only replica.",
      "OOM command not allowed when used memory > 'maxmemory'.",
      'EXECABORT Transaction discarded because of: LOADING data',
      'BUSY Redis is busy running a script.',
    ]) {
      for (const call of [
        ['EVAL', COUNT_AND_FAIL],
        ['EVALSHA', sha],
        ['FCALL', 'fail'],
      ]) {
        expect(shown(client.call(...call, '1', 'a', error))).toBe(`-${error}`);
        client.call('MULTI');
        client.call(...call, '1', 'a', error);
        expect(client.call('EXEC')).toMatchObject([{ message: error }]);
        runs += 2;
      }
      expect(shown(client.call('EVAL', 'return {err = ARGV[1]}', '0', error))).toBe(`-${error}`);
    }
    expect(client.call('GET', 'a')).toBe(String(runs));
  });

  it.each(['primary', 'preferReplica'] as const)(
    'follows its slot, with reads from %s',
    (reads) => {
      const scene = new VirtualProxy({ reads });
      const client = scene.connect();
      const count = () => shown(client.call('EVAL', COUNT, '1', 'a'));
      expect(count()).toBe(1);
      const move = new SlotMove(scene, 'a').moveKeys();
      expect(count()).toBe(2);
      move.close();
      expect(count()).toBe(3);
      scene.cluster.advance(3000);
      failOver(scene, 'a');
      expect(count()).toBe(4);
    },
  );

  it('can free memory when the node has none left', () => {
    const client = new VirtualProxy().connect();
    client.call('SET', 'a', '1');
    client.call('CONFIG', 'SET', 'maxmemory', '1');
    expect(shown(client.call('EVAL', COUNT, '1', 'a'))).toMatch(/^-OOM /);
    expect(client.call('EVAL', "return redis.call('DEL', KEYS[1])", '1', 'a')).toBe(1);
    expect(client.call('EVAL', 'return 7', '0')).toBe(7);
  });
});

describe('XREAD with $', () => {
  it('gets an entry that was added while its streams moved', () => {
    const scene = new VirtualProxy();
    const [reader, writer] = [scene.connect(), scene.connect()];
    writer.call('XADD', '{a}old', '1-0', 'n', '1');
    writer.call('XADD', '{a}idle', '1-0', 'n', '1');
    reader.call('HELLO', '3');
    reader.send('XREAD', 'BLOCK', '0', 'STREAMS', '{a}old', '{a}idle', '{a}new', '$', '$', '$');
    scene.cluster.advance(500);
    const move = new SlotMove(scene, 'a').moveKeys();
    writer.call('XADD', '{a}old', '2-0', 'n', '2');
    writer.call('XADD', '{a}new', '1-0', 'n', '3');
    move.close();
    expect([...(reader.next() as Map<string, unknown>)]).toEqual([
      ['{a}old', [['2-0', ['n', '2']]]],
      ['{a}new', [['1-0', ['n', '3']]]],
    ]);
  });

  it('gets an entry that was added right after a failover', () => {
    const scene = new VirtualProxy();
    const reader = scene.connect();
    reader.call('XADD', 'a', '1-0', 'n', '1');
    reader.send('XREAD', 'BLOCK', '0', 'STREAMS', 'a', '$');
    scene.cluster.advance(500);
    // The old primary is silent, so the reader stays there for a while.
    const owner = scene.ownerOf('a');
    scene.cluster.nodes[owner].pause();
    scene.cluster.advance(100);
    scene.cluster.agree();
    scene.cluster.call(owner + 3, 'XADD', 'a', '2-0', 'n', '2');
    scene.cluster.nodes[owner].kill();
    expect(reader.next()).toEqual([['a', [['2-0', ['n', '2']]]]]);
  });
});

describe('a command that blocks', () => {
  it.each([
    [['BLPOP', 'a', '10']],
    [['BLMOVE', 'a', '{a}b', 'LEFT', 'LEFT', '10']],
    [['BLMOVEM', 'a', '{a}b', 'LEFT', 'LEFT', '10', 'COUNT', '2', 'OBO']],
    [['BZMOVE', 'a', '{a}b', 'MIN', '10', 'COUNT', '2']],
    [['BZMPOP', '10', '1', 'a', 'MIN']],
    [['XREAD', 'COUNT', '1', 'BLOCK', '10000', 'STREAMS', 'a', '$']],
  ])('counts its timeout from the start: %j', (command) => {
    const scene = new VirtualProxy();
    const { time } = scene.cluster;
    const client = scene.connect();
    client.call('GET', 'a');
    const startMs = time.nowMs;
    client.send(...command);
    time.advance(6000);
    moveSlotOf(scene, 'a');
    expect(client.next()).toBeNull();
    expect(Math.floor((time.nowMs - startMs) / 1000)).toBe(10);
  });

  it('waits through more moves and failovers than the retries would allow', () => {
    const scene = new VirtualProxy({ retrySeconds: 2 });
    const [worker, producer] = [scene.connect(), scene.connect()];
    worker.send('BLPOP', 'a', '0');
    for (let i = 0; i < 3; i++) {
      scene.cluster.advance(6000);
      moveSlotOf(scene, 'a');
    }
    scene.cluster.advance(6000);
    failOver(scene, 'a');
    producer.call('RPUSH', 'a', 'job');
    expect(shown(worker.next())).toEqual(['a', 'job']);
  });

  it('waits on a new primary that imports its first slot', () => {
    const scene = new VirtualProxy();
    const [worker, producer] = [scene.connect(), scene.connect()];
    new SlotMove(scene, 'a', addEmptyPrimary(scene));
    worker.send('BLPOP', 'a', '0');
    scene.cluster.advance(15_000);
    producer.call('RPUSH', 'a', 'job');
    expect(shown(worker.next())).toEqual(['a', 'job']);
  });

  it('follows the stream of its group, and ends when that is deleted', () => {
    const scene = new VirtualProxy();
    const [worker, producer] = [scene.connect(), scene.connect()];
    const read = ['XREADGROUP', 'GROUP', 'streams', 'me', 'BLOCK', '0', 'STREAMS', 'a', '>'];
    producer.call('XGROUP', 'CREATE', 'a', 'streams', '$', 'MKSTREAM');
    worker.send(...read);
    scene.cluster.advance(500);
    moveSlotOf(scene, 'a');
    producer.call('XADD', 'a', '1-0', 'n', '1');
    expect(shown(worker.next())).toEqual([['a', [['1-0', ['n', '1']]]]]);
    worker.send(...read);
    scene.cluster.advance(500);
    producer.call('DEL', 'a');
    expect(shown(worker.next())).toMatch(/^-(UNBLOCKED|NOGROUP) /);
  });
});
