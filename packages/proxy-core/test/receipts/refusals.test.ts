// A durable shard that refuses commands for a while: the proxy's clients get no error, and their commands keep their order.

import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { Receipts } from '../../../commands/src/services/receipts/receipts.ts';
import { durableShard, heal, holdReplies, repliesTo, sendLines } from '../support/durable-shard.ts';
import { shown } from '../support/operator.ts';
import { last } from '../support/single-shard.ts';
import { VirtualProxy } from '../support/virtual-proxy.ts';

const INCREMENT = "return(redis.call('INCR',KEYS[1]))";

type Scene = ReturnType<typeof durableShard>;

/** At the primary. No time passes. */
function configure({ cluster }: Scene, name: string, value: string): void {
  const { server } = cluster.nodes[0];
  server.config.set([[name, value]]);
  server.processor.readSettings();
}

/** Each makes the primary refuse writes, and returns what ends that. */
const CAUSES: Record<string, (scene: Scene) => () => void> = {
  NOREPLICAS(scene) {
    configure(scene, 'min-replicas-to-write', '3');
    return () => configure(scene, 'min-replicas-to-write', '1');
  },
  MISCONF({ cluster }) {
    const { disk, server } = cluster.nodes[0];
    const full = { code: 'ENOSPC', message: 'No space left on device' };
    disk.intercept = ({ path }, proceed) => proceed(path.includes('appendonly') ? full : undefined);
    cluster.connect(0).send(['SET', 'other', '1'], () => 0);
    cluster.time.advanceUntil(() => server.processor.availability.fileFailure !== null, 1000);
    return () => {
      disk.intercept = null;
    };
  },
};

describe.each(Object.entries(CAUSES))('a passing %s', (_name, begin) => {
  it.each([
    ['a write', ['INCR n', 'GET n'], [2, '2']],
    ['a script without flags', [`EVAL ${INCREMENT} 1 n`], [2]],
    [
      'such a script in a transaction',
      ['MULTI', `EVAL ${INCREMENT} 1 n`, 'EXEC'],
      ['OK', 'QUEUED', [2]],
    ],
  ])('is waited out for %s', (_what, lines, expected) => {
    const scene = durableShard();
    const client = scene.connect();
    client.call('INCR', 'n');
    const end = begin(scene);
    sendLines(scene, client, lines);
    scene.cluster.advance(300);
    end();
    expect(repliesTo(client, lines)).toEqual(expected);
    expect(client.call('GET', 'n')).toBe('2');
  });
});

it('a watched transaction waits until writes resume, and then answers null', () => {
  const scene = durableShard();
  const client = scene.connect();
  // The first transaction opens the link.
  last(client, 'WATCH n', 'MULTI', 'DEL n', 'EXEC', 'WATCH n', 'MULTI', 'INCR n');
  const end = CAUSES.NOREPLICAS(scene);
  sendLines(scene, client, ['EXEC']);
  scene.cluster.advance(2000);
  expect(client.received).toEqual([]);
  end();
  expect([client.next(), client.call('GET', 'n')]).toEqual([null, null]);
});

// Each way between the proxy and the primary takes 100 ms. So the proxy passes a second command on before it learns of a refusal.
describe('a refused write is not overtaken', () => {
  /** The primary refuses the write, and takes writes again 10 ms later. */
  function afterRefusal(line: string) {
    const scene = durableShard();
    const client = scene.connect();
    client.call('SET', 'log', '');
    scene.cluster.setDelay(0, 100);
    const end = CAUSES.NOREPLICAS(scene);
    client.send(...line.split(' '));
    scene.cluster.advance(110);
    end();
    return { scene, client };
  }

  it('by a later write', () => {
    const { client } = afterRefusal('APPEND log a');
    client.send('APPEND', 'log', 'b');
    expect([client.next(), client.next()]).toEqual([1, 2]);
  });

  it.each(['PUBLISH news x', "EVAL return(redis.call('PUBLISH','news','x')) 0"])(
    'by %s',
    (line) => {
      const { client } = afterRefusal('APPEND log a');
      client.send(...line.split(' '));
      expect([client.next(), client.next()]).toEqual([1, 0]);
    },
  );

  it('by a later write that finds no memory', () => {
    const { scene, client } = afterRefusal('DEL log');
    configure(scene, 'maxmemory', '1');
    client.send('APPEND', 'log', 'b');
    expect(repliesTo(client, ['DEL', 'APPEND'])).toEqual([1, expect.stringMatching(/^-OOM /)]);
  });

  it('by a write that waits while the link is opened again', () => {
    const { scene } = afterRefusal('INCR n');
    const client = scene.connect();
    // The second attempt of INCR finds the link closed. Its third opens the link, between the two writes.
    scene.cluster.advance(240);
    client.send('APPEND', 'log', 'a');
    scene.cluster.advance(130);
    client.send('APPEND', 'log', 'b');
    expect([client.next(), client.next()]).toEqual([1, 2]);
  });
});

describe('with a full memory', () => {
  const FLAGGED = `#!lua\n${INCREMENT}`;
  const OOM = expect.stringMatching(/^-(EXECABORT .*: )?OOM command not allowed/);

  it.each([
    ['a write', [['INCR', 'n']]],
    ['a transaction', [['MULTI'], ['INCR', 'n'], ['EXEC']]],
    ['a script', [['EVAL', FLAGGED, '1', 'n']]],
  ])('%s keeps its error through a failover, although a later write has run', (_what, commands) => {
    const scene = durableShard();
    const client = scene.connect();
    client.call('SET', 'n', '1');
    configure(scene, 'maxmemory', '1');
    const member = holdReplies(scene);
    for (const words of [...commands, ['DEL', 'n']]) client.send(...words);
    scene.cluster.advance(20);
    scene.cluster.nodes[0].kill();
    member.resume();
    const names = [...commands.map(([name]) => name), 'DEL'];
    expect(repliesTo(client, names).slice(-2)).toEqual([OOM, 1]);
  });

  it('a script that the node refuses is not sent again without MULTI', () => {
    const scene = durableShard();
    const client = scene.connect();
    configure(scene, 'maxmemory', '1');
    expect(shown(client.call('EVAL', FLAGGED, '1', 'n'))).toEqual(OOM);
    const stats = new TextDecoder().decode(scene.cluster.call(0, 'INFO', 'commandstats'));
    expect(stats).toMatch(/cmdstat_eval:.*rejected_calls=1,/);
  });
});

it('a node that is loading does not pass for one without durable writes', () => {
  const scene = durableShard({}, { appendonly: 'no', 'key-load-delay': '1000000' });
  const { cluster } = scene;
  const client = scene.connect();
  client.call('MSET', 'a', '1', 'b', '2', 'c', '3');
  cluster.call(0, 'SAVE');
  cluster.advance(1000);
  for (const node of cluster.nodes) node.kill();
  cluster.nodes[0].start();
  cluster.advance(10);
  let reply = '';
  cluster.connect(0).send(['SLOTMESH.RECEIPTS', 'OPEN', '60'], (one) => {
    reply = String(shown(one));
  });
  expect(cluster.nodes[0].server.processor.availability.isLoading).toBe(true);
  cluster.time.advanceUntil(() => reply !== '', 1000);
  expect(reply).toMatch(/^-TRYAGAIN /);
});

it('a script is not blamed for two broken links to a primary that keeps its place', () => {
  const scene = durableShard();
  const { cluster } = scene;
  const client = scene.connect();
  const line = `EVAL ${INCREMENT} 1 n`;
  expect(last(client, line)).toBe(1);
  const { sockets } = cluster.network;
  const links = () =>
    [...sockets].filter((end) => end.isOpener && end.process === scene.proxy.process);
  for (const attempt of [1, 2]) {
    // The link has been opened, and none of its commands arrives any more.
    const hasTicket = () =>
      cluster.nodes[0].server.processor.dataset.receipts.links.size === attempt;
    cluster.setDelay(0, 20);
    cluster.time.advanceUntil(hasTicket, 5000);
    const broken = links();
    for (const { peer } of broken) peer.held = [];
    if (attempt === 1) sendLines(scene, client, [line]);
    cluster.advance(700);
    for (const end of broken) cluster.network.break(end, [end, end.peer]);
  }
  expect([client.next(), client.call('GET', 'n')]).toEqual([2, '2']);
});

it('a write that is lost after a refused OPEN is sent again', () => {
  const scene = durableShard();
  const { cluster } = scene;
  const client = scene.connect();
  client.call('GET', 'n');
  for (const other of [1, 2]) cluster.nodes[other].kill();
  cluster.advance(8000);
  cluster.setDelay(0, 100);
  client.send('INCR', 'n');
  // The reply to OPEN has arrived, and the write is in flight.
  cluster.advance(250);
  cluster.nodes[0].kill();
  cluster.setDelay(0, 0);
  heal(scene);
  expect([client.next(), client.call('GET', 'n')]).toEqual([1, '1']);
});

it('a blocking command does not wait for ever on a connection whose OPEN is never answered', () => {
  const scene = durableShard();
  const { cluster } = scene;
  const client = scene.connect();
  cluster.call(0, 'RPUSH', 'jobs', 'one');
  const swallowed = vi.spyOn(Receipts.prototype, 'execute').mockReturnValueOnce(true);
  onTestFinished(() => swallowed.mockRestore());
  client.send('BLPOP', 'jobs', '0');
  cluster.advance(10_000);
  expect(swallowed.mock.calls.length).toBeGreaterThan(1);
  expect(client.received).toEqual([['jobs', 'one']]);
});

it('a blocking command waits through a pause of writes that delays its OPEN', () => {
  const scene = durableShard();
  const { cluster } = scene;
  const client = scene.connect();
  cluster.call(0, 'RPUSH', 'jobs', 'one');
  cluster.call(0, 'CLIENT', 'PAUSE', '17000', 'WRITE');
  client.send('BLPOP', 'jobs', '0');
  cluster.advance(20_000);
  expect(client.received).toEqual([['jobs', 'one']]);
});

it('does not blame a read for the silence of a node that has answered on other connections', () => {
  const scene = new VirtualProxy({}, { primaries: 1, replicas: 1 });
  const { cluster } = scene;
  const [writer, reader] = [scene.connect(), scene.connect()];
  writer.call('SET', 'a', 'text');
  cluster.call(0, 'CLIENT', 'PAUSE', '4000', 'WRITE');
  writer.send('SET', 'a', 'text');
  cluster.advance(10);
  reader.send('LCS', 'a', 'a');
  cluster.advance(3000);
  expect(reader.received).toEqual([]);
  cluster.call(0, 'CLIENT', 'KILL', 'TYPE', 'normal');
  expect(reader.next()).toBe('text');
});
