import { describe, expect, it } from 'vitest';
import { Bench, connect, entry, notices, OPTIONS, ping, sent } from './support.ts';

const ADDRESS = { host: '10.0.0.5', port: 7000, altPort: 0, busPort: 17000 };
const { nodeTimeoutMs } = OPTIONS;

describe('a handshake', () => {
  it('ends when there was no answer within its timeout', () => {
    const bench = new Bench();
    bench.gossip.meet(bench.nowMs, ADDRESS);
    expect(notices(bench.run(nodeTimeoutMs))).toEqual([]);
    expect(notices(bench.run(200))).toEqual(['handshakeTimedOut']);
    expect(bench.topology.size).toBe(1);
  });

  it('starts its timeout again after a pause of the process', () => {
    const bench = new Bench();
    bench.run(200);
    bench.gossip.meet(bench.nowMs, ADDRESS);
    bench.nowMs += 5 * nodeTimeoutMs;
    const effects = bench.input({ kind: 'tick' });
    expect(effects.map(({ kind }) => kind)).toContain('connect');
    expect(notices(bench.run(nodeTimeoutMs))).toEqual([]);
    expect(notices(bench.run(200))).toEqual(['handshakeTimedOut']);
  });

  it.each([
    ['is not completed if FORGET was ordered later', ['meet', 'forget'], 1],
    ['brings back a node that was forgotten before', ['forget', 'meet'], 2],
    ['is completed if MEET was ordered again', ['meet', 'forget', 'meet'], 2],
  ])('%s', (_what, orders, size) => {
    const bench = new Bench();
    const { node } = bench.member('a');
    const address = bench.topology.addressOf(node);
    for (const order of orders) {
      bench.nowMs++;
      if (order === 'meet') bench.gossip.meet(bench.nowMs, address);
      else bench.gossip.forget(bench.nowMs, node, { push: () => 0 });
    }
    bench.message(connect(bench), ping('pong', 'a'));
    expect(bench.topology.size).toBe(size);
  });
});

describe('a new member that shows no sign of knowing this node, and closes the link', () => {
  it.each([
    ['gets the MEET again', false, 1],
    [
      'gets no MEET, which would undo a FORGET, once a node from its gossip has sent a PING',
      true,
      0,
    ],
  ])('%s', (_what, isPinged, meetCount) => {
    const bench = new Bench();
    bench.gossip.meet(bench.nowMs, ADDRESS);
    const first = connect(bench);
    bench.message(first, ping('pong', 'a', {}, { gossip: [entry('b')] }));
    bench.message(connect(bench), ping('pong', 'b'));
    if (isPinged) bench.message(bench.accept(entry('b').host), ping('ping', 'b'));
    bench.input({ kind: 'linkDown', link: first });
    const second = connect(bench);
    bench.message(second, ping('pong', 'a'));
    expect(sent(bench.run(200)).filter((one) => one.startsWith('meet'))).toHaveLength(meetCount);
  });
});
