import { expect, it } from 'vitest';
import { Config } from '../../src/config/config.ts';
import { loadConfigText } from '../../src/config/load.ts';
import { backlogBytes } from '../../src/config/memory-sizes.ts';
import { rewriteConfigText } from '../../src/config/rewrite.ts';

const MIB = 1 << 20;
const STORE = ['slotmesh-join a,b,c', 'slotmesh-preset store'];

function load(lines: string[], containerMiB = 512) {
  const config = new Config({
    initial: '/',
    find: (path) => path,
    memoryBytes: () => containerMiB * MIB,
  });
  loadConfigText(config, lines.join('\n'));
  return config;
}
const values = (lines: string[], containerMiB?: number) =>
  Object.fromEntries(load(lines, containerMiB).entries());

it.each([
  ['appendfsync everysec', { appendfsync: 'everysec', appendonly: 'yes' }],
  ['appendonly no', { save: '3600 1 300 100 60 10000' }],
  ['save 60 1', { save: '60 1' }],
  ['slotmesh-shards 3', { 'slotmesh-single-shard': 'no', 'slotmesh-replicas': '2' }],
  ['slotmesh-replicas 1', { 'min-replicas-to-write': '0' }],
  ['maxmemory 64mb', { 'repl-backlog-size': `${4 * MIB}` }],
  ['slotmesh-memory-limit 1792mb', { maxmemory: `${1024 * MIB}` }],
  [
    'client-output-buffer-limit pubsub 1 2 3',
    { 'client-output-buffer-limit': `normal 0 0 0 slave ${170 * MIB} 0 0 pubsub 1 2 3` },
  ],
])('%s overrides a preset, before or after it', (line, expected) => {
  expect(values([line, ...STORE])).toMatchObject(expected);
  expect(values([...STORE, line])).toEqual(values([line, ...STORE]));
});

it.each(['appendonly yes', 'save 60 1'])('a cache with %s is not disposable', (line) => {
  expect(values([...STORE, 'slotmesh-preset cache', line])['slotmesh-disposable']).toBe('no');
});

it('a later preset leaves nothing of an earlier one', () => {
  expect(values(['cluster-enabled yes', 'slotmesh-preset cache', ...STORE])).toEqual(values(STORE));
  expect(values(['slotmesh-preset cache', 'slotmesh-preset none'])).toEqual(values([]));
});

it('a rewritten file keeps what was set, and still follows the container', () => {
  const config = load(STORE);
  config.set([['appendfsync', 'everysec']]);
  expect(values([rewriteConfigText('', config)], 1792)).toEqual(
    values([...STORE, 'appendfsync everysec'], 1792),
  );
});

it.each([
  [['slotmesh-join a', 'slotmesh-join b'], '--join is repeated'],
  [['slotmesh-durable yes', 'appendonly yes'], 'power failure'],
  [[...STORE, 'no-appendfsync-on-rewrite yes'], 'power failure'],
  [[...STORE, 'maxmemory 1gb'], 'above the 170mb'],
  [[...STORE, 'maxmemory 512'], 'Give a unit'],
  [['slotmesh-memory-limit 1gb'], 'no effect without --preset'],
  [['maxmemory 64mb', 'repl-backlog-size 64mb'], `only ${32 * MIB} bytes`],
])('warns of %j', (lines, warning) => {
  expect(load(lines).warnings()).toEqual([expect.stringContaining(warning)]);
});

it.each(['store', 'cache'])('does not warn of the preset %s', (name) => {
  expect(load([...STORE, STORE[0], `slotmesh-preset ${name}`]).warnings()).toEqual([]);
});

it('does not limit the backlog without maxmemory', () => {
  expect(backlogBytes(load(['repl-backlog-size 64mb']))).toBe(64 * MIB);
});
