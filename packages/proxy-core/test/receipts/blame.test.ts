// Only a command that may have stopped its node is blamed for a silence.

import { expect, it } from 'vitest';
import { suspicionsOf } from '../../src/nodes/suspicion.ts';
import { durableShard, heal, leaderOf, repliesTo, sendLines } from '../support/durable-shard.ts';
import { shown } from '../support/operator.ts';
import { VirtualProxy } from '../support/virtual-proxy.ts';

const SUSPECTS = {
  get: { hazard: 'none', runsScript: false },
  keys: { hazard: 'slow', runsScript: false },
  lcs: { hazard: 'stall', runsScript: false },
  eval: { hazard: 'stall', runsScript: true },
};
SUSPECTS.named = { ...SUSPECTS.eval, isOverdue: true };
SUSPECTS.unnamed = { ...SUSPECTS.eval, isOverdue: false };
const BLAMED = /may have stopped the node$/;

it.each([
  ['answering', 'eval keys', 'none none'],
  ['busy', 'eval eval keys', 'proven none none'],
  ['busy', 'get eval', 'none none'],
  ['busy', 'lcs', 'none'],
  ['busy', 'unnamed named', 'none proven'],
  ['answering', 'unnamed named', 'none proven'],
  ['silent', 'get eval', 'none sole'],
  ['silent', 'get keys', 'none sole'],
  ['silent', 'keys keys', 'shared shared'],
  ['silent', 'keys lcs', 'shared sole'],
  ['silent', 'eval lcs', 'shared shared'],
])('a node that is %s with %s: %s', (state, names, expected) => {
  const requests = names.split(' ').map((name) => ({ isOverdue: null, ...SUSPECTS[name] }));
  expect(suspicionsOf(requests, state).join(' ')).toBe(expected);
});

/** A node freezes for 8 s whenever it is sent this text, up to `count` times. Returns the frozen nodes. */
function freezeAt({ cluster }, text, count) {
  const { network } = cluster;
  const send = network.send.bind(network);
  const frozen = [];
  network.send = (to, item) => {
    const node = cluster.nodes.find(({ address }) => address === to.localAddress);
    const isPoison = item.kind === 'data' && Buffer.from(item.bytes).includes(text);
    if (isPoison && node?.isAnswering && frozen.length < count) {
      frozen.push(node);
      node.pause();
      cluster.time.after(8000, () => node.resume());
    }
    return send(to, item);
  };
  return frozen;
}

it('the scripts of other clients outlast a script that stops one primary after the other', () => {
  const scene = durableShard({ retrySeconds: 60 });
  const [culprit, ...others] = Array.from({ length: 6 }, () => scene.connect());
  const count = "EVAL return(redis.call('INCR',KEYS[1])) 1 n";
  expect(culprit.call(...count.split(' '))).toBe(1);
  // The first attempts reach each successor together.
  for (const i of [0, 1, 2]) scene.cluster.setDelay(i, 20);
  const frozen = freezeAt(scene, 'poison', 3);
  culprit.send('EVAL', 'return "poison"', '0');
  for (const client of others) client.send(...count.split(' '));
  expect(shown(culprit.next())).toMatch(BLAMED);
  expect(frozen.length).toBeGreaterThan(1);
  expect(others.map((client) => shown(client.next())).sort()).toEqual([2, 3, 4, 5, 6]);
  heal(scene);
  expect(culprit.call('GET', 'n')).toBe('6');
});

it('a reader that blocks outlasts any number of frozen primaries', () => {
  const scene = durableShard();
  const [reader, writer] = [scene.connect(), scene.connect()];
  writer.call('XADD', 'events', '1-1', 'a', 'b');
  sendLines(scene, reader, ['XREAD BLOCK 0 STREAMS events 1-1']);
  for (let i = 0; i < 4; i++) {
    scene.cluster.nodes[leaderOf(scene)].pause();
    scene.cluster.advance(12_000);
    heal(scene);
  }
  writer.call('XADD', 'events', '2-1', 'a', 'b');
  expect(repliesTo(reader, ['XREAD'])).toEqual([[['events', [['2-1', ['a', 'b']]]]]]);
});

it('durable writes are a fact of each shard', () => {
  const directives = { appendonly: 'yes', appendfsync: 'always' };
  const scene = new VirtualProxy({}, { primaries: 3, replicas: 2, directives });
  const { cluster } = scene;
  const [durable, classic] = ['a', 'b'];
  expect(cluster.call(scene.ownerOf(durable), 'CLUSTER', 'DURABLE', 'ON')).toBe('OK');
  cluster.advance(5000);
  const client = scene.connect();
  // The last answer to OPEN is that of the durable shard.
  for (const key of [classic, durable]) expect(client.call('SET', key, '1')).toBe('OK');
  const read = (key) => {
    const frozen = freezeAt(scene, 'LCS', 1);
    const reply = shown(client.call('LCS', key, key));
    expect(frozen).toHaveLength(1);
    cluster.advance(15_000);
    return reply;
  };
  expect(read(classic)).toMatch(BLAMED);
  expect(client.call('SET', classic, '1')).toBe('OK');
  expect(read(durable)).toBe('1');
});
