// `config set` and `config reset` with values that would do harm.

import { describe, expect, it } from 'vitest';
import type { AdminCommand } from '../../src/index.ts';
import { Site } from '../admin/site.ts';
import { range } from './joined.ts';
import { protectedStore } from './protected.ts';
import { serverOf } from './store.ts';

const SECONDS = 'slotmesh-aof-history-seconds';
const OUTPUT = 'client-output-buffer-limit';

function set(...words: string[]): AdminCommand & { name: 'config' } {
  const pairs = words.flatMap((word, i) => (i % 2 === 0 ? [[word, words[i + 1]] as const] : []));
  return { name: 'config', action: 'set', pairs, isCautious: true };
}
const reset = (...names: string[]) =>
  ({ name: 'config', action: 'reset', names, isCautious: true }) as const;
const withYes = (command: AdminCommand & { name: 'config' }) => ({ ...command, isCautious: false });
const planOf = (site: Site, command: AdminCommand) => site.run(site.admin().plan(command));
const values = (site: Site, name: string) =>
  range(3).map((node) => serverOf(site, node).config.text(name));

describe('in a store', () => {
  it('a node timeout that was meant in seconds needs --yes', () => {
    const command = set('cluster-node-timeout', '15');
    expect(() => planOf(protectedStore(), command)).toThrow(/is in milliseconds/);
  });

  it('a value that locks the tool out is always refused, and the least one works', () => {
    const site = protectedStore();
    for (const command of [
      set('maxclients', '3'),
      set(OUTPUT, 'normal 1 0 0'),
      set('timeout', '5', OUTPUT.toUpperCase(), 'pubsub 0 0 0 NORMAL 8KB 0 0'),
    ]) {
      expect(() => site.operate(withYes(command))).toThrow(/would lock this tool out/);
    }
    expect(values(site, 'timeout')).toEqual(['0', '0', '0']);
    const isAccepted = (limit: number): boolean => {
      try {
        return planOf(site, set('maxclients', `${limit}`)).start !== null;
      } catch {
        return false;
      }
    };
    site.operate(set('maxclients', `${range(30).find(isAccepted)}`, OUTPUT, 'normal 34kb 0 0'));
    site.operate(reset('maxclients', OUTPUT));
    expect(values(site, 'maxclients')).toEqual(['10000', '10000', '10000']);
  });

  it('a value that stops it needs --yes, and the way back does not', () => {
    const site = protectedStore();
    const stopping = set('min-slaves-to-write', '3');
    expect(() => site.operate(stopping)).toThrow(/stop the store: .* 2 running replicas.* --yes/);
    expect(values(site, 'min-replicas-to-write')).toEqual(['1', '1', '1']);
    site.operate(withYes(stopping));
    expect(site.lines.join()).toContain('Warning: This stops the store');
    site.operate(set('min-replicas-to-write', '2'));
    site.servers.advance(1000);
    expect(site.ask('SET', 'a', 'b')).toBe('OK');
  });

  it('the node names a bad value, and other values need no question', () => {
    const site = protectedStore();
    expect(() => site.operate(set('maxclients', 'few'))).toThrow(/couldn't be parsed/);
    const plan = planOf(site, set('timeout', '1', SECONDS, '604800', 'maxclients', '500'));
    expect([plan.needsQuestion, plan.lines.length]).toEqual([undefined, 1]);
  });

  it('a set or a reset that deletes history says so', () => {
    const site = protectedStore();
    site.operate(set(SECONDS, '604800'));
    for (const command of [set(SECONDS, '3600'), reset(SECONDS)])
      expect(planOf(site, command).needsQuestion).toBeUndefined();
    expect(planOf(site, set(SECONDS, '0')).lines.join()).toContain('deletes the whole history');
    for (const node of site.servers.nodes) node.moveClock(2 * 86_400_000);
    const plan = planOf(site, reset(SECONDS));
    expect(plan.needsQuestion).toBe(true);
    expect(plan.lines.join()).toMatch(/history that is older than 86,?400 seconds/);
  });

  it('a long value reaches all nodes, and one past the limit none', () => {
    const site = protectedStore();
    const name = 'latency-tracking-info-percentiles';
    const setList = (count: number) =>
      site.call(0, 'CONFIG', 'SET', 'slotmesh-scope', 'cluster', name, `${'99.5 '.repeat(count)}1`);
    expect(setList(13_000_000)).toMatch(/^-ERR .* allows at most 62914560 bytes each/);
    expect(values(site, name)).toEqual(range(3).map(() => '50 99 99.9'));
    expect(setList(250_000)).toBe('OK');
    expect(values(site, name).map(({ length }) => length)).toEqual(range(3).map(() => 1_250_001));
  });
});

describe('in a cluster without durable writes', () => {
  const stored = (replicas: number, directives = {}) => {
    const site = Site.empty(3 + 3 * replicas, directives);
    for (const [i, { disk }] of site.servers.nodes.entries()) {
      disk.files.set('/secret', new TextEncoder().encode('0123456789abcdef0123456789abcdef'));
      expect(site.call(i, 'CONFIG', 'SET', 'slotmesh-secret-file', 'secret')).toBe('OK');
    }
    const seeds = range(3 + 3 * replicas).map((node) => site.address(node));
    site.operate({ name: 'create', replicas }, { seeds });
    site.operate({ name: 'config', action: 'store' });
    return site;
  };
  const expectRefusal = (site: Site, command: AdminCommand, cause: string) =>
    expect(() => planOf(site, command)).toThrow(new RegExp(`stop the store: .*${cause}`));

  it('timeouts that break the links need --yes, also when a reset brings them', () => {
    const site = stored(1);
    expectRefusal(site, set('cluster-node-timeout', '15'), 'is in milliseconds');
    site.operate(set('min-replicas-to-write', '1'));
    expectRefusal(site, set('repl-timeout', '5'), 'keep losing their links');
    site.operate(set('repl-timeout', '5', 'repl-ping-replica-period', '1'));
    expectRefusal(site, reset('repl-ping-replica-period'), 'keep losing their links');
    site.operate(set('min-replicas-max-lag', '0', 'min-replicas-to-write', '2'));
    expectRefusal(site, reset('min-replicas-max-lag'), '1 running replica,');
  });

  it('so do values that turn a present fault into an outage', () => {
    const site = stored(0, {
      'cluster-require-full-coverage': 'no',
      'maxmemory-policy': 'allkeys-lru',
      'stop-writes-on-bgsave-error': 'no',
    });
    const names = [
      'cluster-require-full-coverage',
      'maxmemory-policy',
      'stop-writes-on-bgsave-error',
    ];
    expect(planOf(site, reset(...names)).lines).toHaveLength(1);
    site.call(0, 'CONFIG', 'SET', 'maxmemory', '1');
    expectRefusal(site, reset(names[1]), 'is full');
    site.servers.nodes[0].disk.intercept = ({ path, step }, proceed) =>
      proceed(path.endsWith('.rdb') ? { code: 'EIO', step } : null);
    site.call(0, 'BGSAVE');
    site.kill(2);
    site.servers.advance(6000);
    expectRefusal(site, reset(names[2]), 'last save');
    expectRefusal(site, set(names[0], 'yes'), 'needs all slots');
  });
});
