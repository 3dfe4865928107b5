// The tool and the recommended setup: three nodes with `--join` and `--preset store`.

import { ReplyError } from '@slotmesh/resp';
import { NoReply } from '@slotmesh/slot-migration';
import { describe, expect, it } from 'vitest';
import { type AdminCommand, checkHealth } from '../../src/index.ts';
import { Folder } from '../admin/folder.ts';
import { Killed, Site } from '../admin/site.ts';
import { awaitReady, flags, joined, machines, primaries, until, wipe } from './joined.ts';

const STORE = { 'slotmesh-preset': 'store' };
const RECOVER = { name: 'recover' } as const;

function store(directives = {}) {
  const site = joined(1, 2, { ...STORE, ...directives });
  const [primary] = primaries(site);
  site.seed = primary;
  return { site, primary, replicas: [0, 1, 2].filter((node) => node !== primary) };
}

function check(site: Site): string {
  const findings = checkHealth(site.run(site.admin().survey()));
  return findings.map(({ code, message, advice }) => `${code} ${message} ${advice}`).join('\n');
}

/** Adds these lines to the INFO of a node, where they overrule the real ones. */
function showInfo(site: Site, node: number, lines: () => string[]): void {
  site.answer = ({ address, command }) => {
    if (address.host !== site.address(node).host || command[0] !== 'INFO') return undefined;
    const info = site.call(node, ...(command as string[]));
    return new TextEncoder().encode([info, ...lines(), ''].join('\r\n'));
  };
}

describe('recover', () => {
  it.each(['primary', 'replica'])(
    'fails while only the %s is left, and its advice works',
    (role) => {
      const { site, primary, replicas } = store();
      const expectKeys = site.fill(3);
      site.seed = role === 'primary' ? primary : replicas[0];
      const lost = [0, 1, 2].filter((node) => node !== site.seed);
      wipe(site, ...lost);
      site.servers.advance(5000);
      for (let run = 0; run < 2; run++)
        expect(() => site.operate(RECOVER)).toThrow(/refuses commands.*another node with --join/);
      site.start(...lost);
      awaitReady(site, 0, 1, 2);
      expectKeys();
    },
  );

  it('ends only when the blank nodes have made the shard serve', () => {
    const { site, primary, replicas } = store();
    site.fill(1);
    wipe(site, ...replicas);
    site.start(...replicas);
    site.servers.advance(5000);
    expect(site.operate(RECOVER)?.outcome).toBe('done');
    expect(site.call(primary, 'GET', 'key 0')).toBe('of key 0');
  });

  it('compares no copies while one is loading, and check does not advise it', () => {
    const { site, primary, replicas } = store();
    site.kill(primary, replicas[1]);
    site.seed = replicas[0];
    site.servers.advance(5000);
    showInfo(site, site.seed, () => ['loading:1', 'loading_loaded_bytes:5']);
    expect(check(site)).toContain('to load the data');
    expect(check(site)).not.toMatch(/recover|abandon/);
    expect(() => site.operate(RECOVER, { patienceMs: 2000 })).toThrow('makes no progress');
  });
});

describe('a wait', () => {
  it.each([
    ['loading:1', 'loading_loaded_bytes'],
    ['master_sync_in_progress:1', 'master_sync_read_bytes'],
    ['durable_role:outsider', 'aof_rewrite_written_bytes'],
  ])('with %s counts from the last progress', (state, counter) => {
    const site = Site.empty(2);
    site.operate({ name: 'create', replicas: 0 });
    const { time } = site.servers;
    const add = { name: 'add-node', address: site.address(1), replicaOf: 'any' } as const;
    const lines = (bytes: number) => ['master_link_status:down', state, `${counter}:${bytes}`];
    showInfo(site, 1, () => lines(1));
    expect(() => site.operate(add, { patienceMs: 2000 })).toThrow('timed out');
    const endMs = time.nowMs + 6000;
    showInfo(site, 1, () => (time.nowMs < endMs ? lines(time.nowMs) : []));
    expect(site.operate(add, { patienceMs: 2000 })?.outcome).toBe('done');
  });
});

describe('check', () => {
  it.each([
    ['store', 'appendfsync', 'everysec'],
    ['store', 'no-appendfsync-on-rewrite', 'yes'],
    ['store', 'maxmemory-policy', 'volatile-lru'],
    ['store', 'min-replicas-to-write', '0'],
    ['cache', 'maxmemory-policy', 'noeviction'],
  ])('warns of a %s with %s %s', (preset, directive, value) => {
    const { site, replicas } = store({ 'slotmesh-preset': preset });
    expect(check(site)).toBe('');
    site.call(replicas[0], 'CONFIG', 'SET', directive, value);
    expect(check(site)).toContain(`PRESET_NOT_KEPT ${directive} is ${value}`);
  });

  it('counts the copies, and advises no new shard for a full single shard', () => {
    const { site, primary, replicas } = store();
    site.kill(replicas[0]);
    site.servers.advance(3000);
    site.call(primary, 'CONFIG', 'SET', 'maxmemory', '1');
    expect(check(site)).toMatch(/--memory-limit.*1 of 2 working replicas/s);
    expect(check(site)).not.toMatch(/rebalance|add-node/);
  });

  it.each([
    [new ReplyError('WRONGPASS invalid username-password pair'), 'refuses the login'],
    [new NoReply("Hostname/IP does not match certificate's altnames"), '--sni'],
  ])('advises no recovery for %o', (reply, advice) => {
    const { site, primary, replicas } = store();
    for (const seed of [primary, replicas[0]]) {
      site.seed = seed;
      site.answer = ({ address }) => (address.host === site.address(seed).host ? undefined : reply);
      expect(check(site)).toContain(advice);
      expect(check(site)).not.toMatch(/recover|remove-node|abandon/);
    }
  });
});

it('takes a node that waits for the others for no cluster', () => {
  const site = machines(3, flags(1, 2, STORE));
  site.start(0);
  site.servers.advance(1000);
  expect(check(site)).toContain('Start all nodes of --join');
  expect(check(site)).not.toMatch(/create|recover|fix/);
  const commands: AdminCommand[] = [
    { name: 'durable', mode: 'off' },
    { name: 'single-shard', mode: 'off' },
    { name: 'failover', node: site.name(0), becomes: 'primary', mode: 'safe' },
  ];
  for (const command of commands) expect(() => site.operate(command)).toThrow('has not joined');
});

it('refuses the addresses of two clusters, but not a blank or a dead one', () => {
  const site = Site.empty(4);
  const seeds = [0, 1, 2, 3].map((node) => site.address(node));
  const backUp = () => site.operate({ name: 'backup', folder: new Folder() }, { seeds });
  site.kill(0);
  site.operate({ name: 'create', replicas: 0 }, { seeds: [seeds[2]] });
  expect(backUp()?.outcome).toBe('done');
  site.operate({ name: 'create', replicas: 0 }, { seeds: [seeds[3]] });
  expect(backUp).toThrow('2 different clusters');
  expect(() => site.run(site.admin({ seeds }).survey())).toThrow('2 different clusters');
});

it.each([false, true])('restores a full store into one of its size; killed: %s', (isKilled) => {
  const maxmemory = `${2 << 20}`;
  const [source, { site, primary }] = [store({ maxmemory }), store({ maxmemory })];
  let count = 0;
  const fill = () => source.site.call(source.primary, 'SETRANGE', `${count}`, '20000', 'x');
  while (fill() === 20_001) count++;
  expect(fill()).toMatch(/^-OOM/);
  const folder = new Folder();
  source.site.operate({ name: 'backup', folder });
  if (isKilled) {
    site.onChange = (change) => {
      if (change.includes('CONFIG SET')) throw new Killed();
    };
    expect(() => site.operate({ name: 'restore', folder })).toThrow(Killed);
    site.onChange = () => undefined;
  }
  expect(site.operate({ name: 'restore', folder })?.outcome).toBe('done');
  expect(site.call(primary, 'DBSIZE')).toBe(count);
  expect(site.call(primary, 'CONFIG', 'GET', 'maxmemory')).toEqual(['maxmemory', maxmemory]);
});

describe('with all disks full', () => {
  function fullStore() {
    const scene = store();
    const { servers } = scene.site;
    scene.site.fill(2);
    for (const { disk } of servers.nodes)
      disk.intercept = ({ step }, proceed) => proceed({ code: 'ENOSPC', step });
    servers.connect(scene.primary).send(['SET', 'key 1', 'unsaved'], () => undefined);
    servers.advance(10_000);
    return scene;
  }

  it('confirmed keys are read, and writes resume with the disks', () => {
    const { site, primary } = fullStore();
    expect(site.call(primary, 'GET', 'key 0')).toBe('of key 0');
    expect(site.servers.nodes[primary].server.notReadyReason).toBeNull();
    expect(site.call(primary, 'MGET', 'key 0', 'key 1')).toMatch(/^-CLUSTERDOWN/);
    expect(site.call(primary, 'SET', 'a', '1')).toMatch(/^-MISCONF/);
    expect(check(site)).not.toContain('nodes that are missing');
    expect(() => site.operate(RECOVER)).toThrow('refuses commands');
    for (const { disk } of site.servers.nodes) disk.intercept = null;
    site.expectHealthy();
    site.fill(2)();
  });

  it('a backup saves the data', () => {
    const { site } = fullStore();
    const folder = new Folder();
    site.operate({ name: 'backup', folder });
    const target = store().site;
    target.operate({ name: 'restore', folder });
    expect(target.ask('GET', 'key 0')).toBe('of key 0');
  });

  it('no read is answered without every member, which may have taken over', () => {
    const { site, primary, replicas } = fullStore();
    site.servers.setCut(primary, replicas[0], true);
    const replies: unknown[] = [];
    site.servers.connect(primary).send(['GET', 'key 0'], (reply) => replies.push(reply));
    until(site, () => replies.length > 0);
    expect(replies).toEqual([undefined]);
    expect(site.call(primary, 'GET', 'key 0')).toMatch(/^-CLUSTERDOWN/);
  });
});
