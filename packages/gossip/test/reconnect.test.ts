import { MessageFlag } from '@slotmesh/cluster-bus';
import { SlotSet } from '@slotmesh/crc16-slots';
import { expect, it } from 'vitest';
import { Bench, connect, id, OPTIONS, ping, sent } from './support.ts';

it('connects to an unreachable node with pauses that grow to a second', () => {
  const bench = new Bench();
  const address = { host: '10.0.0.9', port: 7000, altPort: 0, busPort: 17000 };
  bench.topology.addNode({ id: id('a'), address, createdMs: bench.nowMs });
  const attemptsMs: number[] = [];
  const startMs = bench.nowMs;
  while (bench.nowMs < startMs + 60_000) {
    for (const effect of bench.run(100)) {
      if (effect.kind !== 'connect') continue;
      attemptsMs.push(bench.nowMs - startMs);
      bench.input({ kind: 'linkDown', link: effect.link });
    }
  }
  expect(attemptsMs.slice(0, 6)).toEqual([100, 200, 400, 800, 1600, 2600]);
  expect(attemptsMs.length).toBeLessThan(65);
});

it('gives a connection half a node timeout to open, so that the next one comes before the node counts as failed', () => {
  const bench = new Bench();
  const address = { host: '10.0.0.9', port: 7000, altPort: 0, busPort: 17000 };
  const node = bench.topology.addNode({ id: id('a'), address, createdMs: bench.nowMs });
  const [first] = bench.run(100).filter((effect) => effect.kind === 'connect');
  expect(first).toBeDefined();
  const later = bench.run(OPTIONS.nodeTimeoutMs / 2 + 200);
  expect(later.map(({ kind }) => kind)).toContain('connect');
  expect(bench.topology.isPfail(node)).toBe(false);
});

it('gives a connection more time to open the longer the node is silent, up to two node timeouts', () => {
  const bench = new Bench();
  const address = { host: '10.0.0.9', port: 7000, altPort: 0, busPort: 17000 };
  bench.topology.addNode({ id: id('a'), address, createdMs: bench.nowMs });
  const attemptsMs: number[] = [];
  while (attemptsMs.length < 7) {
    if (bench.run(100).some(({ kind }) => kind === 'connect')) attemptsMs.push(bench.nowMs);
  }
  const timeouts = attemptsMs.slice(1).map((ms, i) => (ms - attemptsMs[i]) / OPTIONS.nodeTimeoutMs);
  expect(timeouts.map((one) => Math.floor(2 * one) / 2)).toEqual([0.5, 0.5, 1, 2, 2, 2]);
});

it('asks a voter whose token is missing with growing pauses, although the lease lacks its answer', () => {
  const bench = new Bench({ lease: true, nodeTimeoutMs: 15_000, noRandomPing: true });
  const address = { host: '10.0.0.9', port: 7000, altPort: 0, busPort: 17000 };
  const node = bench.topology.addNode({ id: id('a'), address, createdMs: bench.nowMs });
  bench.topology.assignSlots(SlotSet.ALL, node);
  const link = connect(bench);
  const messageFlags = MessageFlag.linkProofs | MessageFlag.leaseAware | MessageFlag.uncounted;
  const answer = () => bench.message(link, ping('pong', 'a', { slots: SlotSet.ALL, messageFlags }));
  answer();
  const askedMs: number[] = [];
  for (let ms = 100; ms <= 10_000; ms += 100) {
    if (!sent(bench.run(100)).includes(`ping ${link}`)) continue;
    askedMs.push(ms);
    answer();
  }
  expect(askedMs).toEqual([100, 400, 1600, 5400, 9200]);
});
