// A message has no note of the time. A write that follows a message in its unit needs one.

import { expect, it } from 'vitest';
import { primaries, running } from './joined.ts';
import { protectedStore } from './protected.ts';
import { rewind } from './rewind-tool.ts';

const PUBLISH = "redis.call('PUBLISH', 'news', 'x')";
const INCR = "redis.call('INCR', KEYS[1])";
const SCRIPTS = [
  `${PUBLISH} ${INCR}`,
  `${PUBLISH} ${PUBLISH} ${PUBLISH} ${INCR} ${PUBLISH}`,
  `redis.call('GET', 'missing') ${INCR}`,
  `redis.call('SPUBLISH', KEYS[1], 'x') ${INCR}`,
  `for i = 1, 20 do redis.call('PUBLISH', 'news', string.rep('x', 2^20)) end ${INCR}`,
];

it.each([
  ['its primary', false],
  ['a former replica', true],
])('a write that follows messages has its own time at %s', (_, losesPrimary) => {
  const site = protectedStore(1, { 'notify-keyspace-events': 'KEAm' });
  site.ask('SET', 'n', '0');
  const timesMs = SCRIPTS.map((script) => {
    site.ask('PUBLISH', 'news', 'before');
    site.servers.advance(20);
    const beforeMs = Math.floor(site.servers.nodes[0].wallMs);
    site.servers.advance(20);
    site.ask('EVAL', script, '1', 'n');
    return beforeMs;
  });
  site.servers.advance(1000);
  if (losesPrimary) {
    const [primary] = primaries(site);
    const successor = running(site).find((node) => node !== primary) as number;
    expect(site.call(successor, 'CLUSTER', 'FAILOVER')).toBe('OK');
    site.servers.advance(5000);
    expect(primaries(site)).toEqual([successor]);
  }
  for (const node of running(site)) {
    const files = [...site.servers.nodes[node].disk.files].filter(([path]) =>
      /\.incr\./.test(path),
    );
    const text = files.map(([, bytes]) => new TextDecoder('latin1').decode(bytes)).join('');
    const order = text.match(/slotmesh-at \d+|\nINCR\r/g)?.map((word) => word.trim()[0]) ?? [];
    expect(order.join('')).toContain('sI'.repeat(SCRIPTS.length));
  }
  for (const [count, atMs] of [...timesMs.entries()].reverse()) {
    rewind(site, { until: { atMs } });
    expect(String(site.ask('GET', 'n'))).toBe(String(count));
  }
});
