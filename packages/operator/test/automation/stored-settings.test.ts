import { describe, expect, it } from 'vitest';
import { setupNotes } from '../../src/health/setup-notes.ts';
import { Folder } from '../admin/folder.ts';
import { Site } from '../admin/site.ts';
import { awaitReady, flags, joined, machines, primaries, range, until, wipe } from './joined.ts';
import { launch, protectedStore, replace, restart } from './protected.ts';
import { serverOf } from './store.ts';

const ALL = range(3);
const SLOWLOG = 'slowlog-max-len';

const values = (site: Site, name: string) =>
  ALL.map((node) => serverOf(site, node).config.text(name));
const accepts = (site: Site, user: string, password: string) =>
  ALL.map((node) => serverOf(site, node).config.users.authenticate(user, password) !== null);
const notes = (site: Site) => setupNotes(site.run(site.admin().nodes())).map(({ code }) => code);
const set = (site: Site, name: string, value: string) =>
  site.operate({ name: 'config', action: 'set', pairs: [[name, value]] });
const thrice = <T>(value: T) => [value, value, value];

/** Logs in first. */
function callAs(site: Site, node: number, password: string, ...words: string[]) {
  const client = site.servers.connect(node);
  const replies: unknown[] = [];
  for (const command of [['AUTH', password], words])
    client.send(command, (reply) => replies.push(reply));
  site.servers.time.advanceUntil(() => replies.length === 2, 5000);
  return replies[1];
}

/** As release 0.6.0 has founded it: its nodes get the preset only later. */
function upgraded() {
  const site = protectedStore(1, {
    'slotmesh-preset': 'none',
    'slotmesh-durable': 'yes',
    appendonly: 'yes',
  });
  for (const node of ALL) restart(site, node, { 'slotmesh-preset': 'store' });
  return site;
}

describe('a cluster that is founded with a preset and a secret', () => {
  it('keeps them while its nodes return without those files, one soon after the other', () => {
    const site = protectedStore();
    expect(site.call(1, 'ACL', 'SETUSER', 'shop', 'on', '>pw', '~*', '+@all')).toBe('OK');
    site.servers.advance(500);
    for (const node of ALL) {
      const { files } = site.servers.nodes[node].disk;
      site.kill(node);
      site.servers.advance(300);
      const lost = [...files.keys()].filter((path) => /nodes\.conf\.(?!bak)/.test(path));
      expect(lost).toContain('/nodes.conf.flags');
      for (const path of lost) files.delete(path);
      launch(site, node);
      site.servers.advance(2000);
    }
    expect(accepts(site, 'shop', 'pw')).toEqual(thrice(true));
  });

  it('keeps users, functions and settings through restarts, and gives them to a blank node', () => {
    const site = protectedStore();
    expect(site.call(1, 'ACL', 'SETUSER', 'shop', 'on', '>pw', '~*', '+@all')).toBe('OK');
    site.call(
      primaries(site)[0],
      'FUNCTION',
      'LOAD',
      "#!lua name=lib\nredis.register_function('one', function() return 1 end)",
    );
    set(site, 'notify-keyspace-events', 'Ex');
    expect([site.call(0, 'ACL', 'SAVE'), site.call(0, 'CONFIG', 'REWRITE')]).toEqual(['OK', 'OK']);
    restart(site, 0);
    restart(site, 1);
    replace(site, 2, { 'notify-keyspace-events': 'K$' });
    expect(accepts(site, 'shop', 'pw')).toEqual(thrice(true));
    expect(values(site, 'notify-keyspace-events')).toEqual(thrice('xE'));
    expect(values(site, 'slotmesh-aof-history-seconds')).toEqual(thrice('86400'));
    expect(site.call(2, 'CLUSTER', 'INFO')).toContain('cluster_functions_digest');
    expect(notes(site)).toEqual([]);
  });

  it('lets CONFIG SET at a node change that node only, and says so', () => {
    const site = protectedStore();
    expect(site.call(1, 'CONFIG', 'SET', SLOWLOG, '7')).toBe('OK');
    set(site, 'timeout', '900');
    expect(values(site, SLOWLOG)).toEqual(['128', '7', '128']);
    expect(notes(site)).toEqual(['SETTINGS_DIFFER']);
    expect(site.call(1, 'CONFIG', 'REWRITE')).toMatch(/has not stored slowlog-max-len$/);
    const admin = site.admin();
    const { settings } = site.run(admin.settings(site.run(admin.nodes())));
    const origins = settings.map(({ name, origin, nodes }) => `${name} ${origin} ${nodes.length}`);
    expect(origins).toEqual(
      expect.arrayContaining([
        `${SLOWLOG} command 1`,
        'timeout cluster-command 3',
        'appendfsync preset 3',
      ]),
    );
    site.operate({ name: 'config', action: 'reset', names: [SLOWLOG, 'timeout'] });
    expect([values(site, SLOWLOG), values(site, 'timeout')]).toEqual([thrice('128'), thrice('0')]);
  });

  it.each([
    ['maxmemory', '1gb', /belongs to each node/],
    ['requirepass', '', /belongs to a user/],
    ['no-such-thing', '1', /is no directive/],
    [SLOWLOG, 'many', /couldn't be parsed/],
  ])('refuses to store %s %s', (name, value, message) => {
    const site = protectedStore();
    expect(() => set(site, name, value)).toThrow(message);
    expect(values(site, 'maxmemory')).toEqual(thrice('0'));
  });

  it('takes a changed flag as the latest change, and an old one as none', () => {
    const site = protectedStore(1, { [SLOWLOG]: '10' });
    restart(site, 0, { [SLOWLOG]: '20' });
    expect(values(site, SLOWLOG)).toEqual(thrice('20'));
    restart(site, 1);
    expect(values(site, SLOWLOG)).toEqual(thrice('20'));
    site.kill(0);
    site.seed = 1;
    set(site, SLOWLOG, '30');
    restart(site, 0);
    expect(values(site, SLOWLOG)).toEqual(thrice('30'));
  });

  it('takes a new password in a rolling restart, and keeps the rights that a command has changed', () => {
    const site = protectedStore(1, { requirepass: 'first' });
    site.kill(2);
    expect(callAs(site, 0, 'first', 'ACL', 'SETUSER', 'default', '-flushall')).toBe('OK');
    restart(site, 2, { requirepass: 'second' });
    restart(site, 1);
    replace(site, 0);
    expect([accepts(site, 'default', 'first'), accepts(site, 'default', 'second')]).toEqual([
      thrice(false),
      thrice(true),
    ]);
    expect(serverOf(site, 0).config.users.default.line).toContain('-flushall');
  });

  it('keeps its password when a node starts without one, and later undoes nothing with the old one', () => {
    const site = protectedStore(1, { requirepass: 'first' });
    callAs(site, 0, 'first', 'CONFIG', 'SET', 'requirepass', 'second');
    restart(site, 1, { requirepass: '' });
    expect(accepts(site, 'default', 'anything')).toEqual(thrice(false));
    restart(site, 1, { requirepass: 'first' });
    expect(accepts(site, 'default', 'second')).toEqual(thrice(true));
  });

  it('keeps a user revoked that ACL SAVE has written, and follows an edit of the file', () => {
    const file = (text: string) =>
      new TextEncoder().encode(`user default on nopass ~* &* +@all\n${text}`);
    const site = protectedStore();
    site.servers.nodes[0].disk.files.set('/users.acl', file(''));
    restart(site, 0, { aclfile: 'users.acl' });
    site.call(0, 'ACL', 'SETUSER', 'shop', 'on', '>pw');
    expect(site.call(0, 'ACL', 'SAVE')).toBe('OK');
    site.call(1, 'ACL', 'DELUSER', 'shop');
    restart(site, 0);
    expect(accepts(site, 'shop', 'pw')).toEqual(thrice(false));
    site.servers.nodes[0].disk.files.set('/users.acl', file('user report on >r'));
    restart(site, 0);
    expect(accepts(site, 'report', 'r')).toEqual(thrice(true));
  });

  it('takes the same change at each node in turn, as tools send it', () => {
    const site = protectedStore();
    site.call(0, 'ACL', 'SETUSER', 'shop', 'on', '>a', '>b');
    const replies = ALL.map((node) => site.call(node, 'ACL', 'SETUSER', 'shop', '<a', '(~x +get)'));
    expect(replies).toEqual(thrice('OK'));
    expect(serverOf(site, 2).config.users.get('shop')?.line.split('(')).toHaveLength(2);
    expect(site.call(1, 'ACL', 'SETUSER', 'shop', '<typo')).toMatch(/^-ERR/);
  });

  it('fails over, and replaces a machine, after a command has changed the password', () => {
    const site = protectedStore(1, { requirepass: 'first' });
    const [primary] = primaries(site);
    callAs(site, primary, 'first', 'ACL', 'SETUSER', 'default', 'resetpass', '>second');
    replace(site, primary);
    until(site, () => callAs(site, primaries(site)[0], 'second', 'SET', 'a', '1') === 'OK');
    expect(accepts(site, 'default', 'first')).toEqual(thrice(false));
  });

  it('is told of an empty password', () => {
    const site = protectedStore();
    site.call(0, 'ACL', 'SETUSER', 'shop', 'on', '>');
    expect(notes(site)).toEqual(['PASSWORD_MISSING']);
  });

  it('lets an operator in again by a new user in the flags of one node', () => {
    const site = protectedStore();
    site.call(0, 'ACL', 'SETUSER', 'default', 'off');
    site.servers.nodes[1].disk.files.set(
      '/users.acl',
      new TextEncoder().encode('user default on nopass ~* &* +@all\nuser rescue on >pw +@all'),
    );
    restart(site, 1, { aclfile: 'users.acl' });
    expect([accepts(site, 'rescue', 'pw'), accepts(site, 'default', '')]).toEqual([
      thrice(true),
      thrice(false),
    ]);
  });

  it('takes no client for a node that only says so', () => {
    const site = protectedStore(1, { requirepass: 'first' });
    expect(site.call(0, 'AUTH', 'NODE', 'BY', 'LINK')).toBe('-ERR syntax error');
  });
});

it('a cluster that `create` forms of nodes with a preset and a secret stores its settings', () => {
  const site = Site.empty(3, { 'slotmesh-preset': 'store', 'slotmesh-secret-file': 'secret' });
  site.kill(...ALL);
  launch(site, ...ALL);
  site.servers.advance(100);
  site.operate({ name: 'create', replicas: 2 }, { seeds: ALL.map((node) => site.address(node)) });
  expect(values(site, 'slotmesh-aof-history-seconds')).toEqual(thrice('86400'));
});

describe.each(['--join', 'create'])('the flags of the founders, with %s', (way) => {
  const STORE = { 'slotmesh-preset': 'store', 'slotmesh-secret-file': 'secret' };
  const HISTORY = 'slotmesh-aof-history-seconds';

  function founded(own: Record<string, string>[], users: string[] = []) {
    const site = machines(3, way === 'create' ? STORE : flags(1, 2, STORE));
    for (const node of ALL) site.servers.nodes[node].configure(own[node]);
    for (const [node, line] of users.entries())
      site.servers.nodes[node].disk.files.set('/users.acl', new TextEncoder().encode(line));
    launch(site, ...ALL);
    site.servers.advance(100);
    const seeds = ALL.map((node) => site.address(node));
    if (way === 'create') site.operate({ name: 'create', replicas: 2 }, { seeds });
    else awaitReady(site, ...ALL);
    site.servers.advance(3000);
    return site;
  }

  function startAgain(site: Site, node: number, directives = {}) {
    site.kill(node);
    site.servers.nodes[node].configure(directives);
    launch(site, node);
    site.servers.advance(10_000);
  }

  it.each(ALL)('stay with their nodes if they differ, whichever is node %i', (odd) => {
    const of = (mine: string, others: string) => ALL.map((node) => (node === odd ? mine : others));
    const own = { appendfsync: 'everysec', [HISTORY]: '0', 'maxmemory-policy': 'noeviction' };
    const site = founded(
      ALL.map((node) => ({
        maxclients: `${100 + node}`,
        ...(node === odd ? own : { 'maxmemory-policy': 'allkeys-lru' }),
      })),
    );
    const expectOwn = () => {
      expect(values(site, 'maxclients')).toEqual(['100', '101', '102']);
      expect(values(site, 'appendfsync')).toEqual(of('everysec', 'always'));
      expect(values(site, 'maxmemory-policy')).toEqual(of('noeviction', 'allkeys-lru'));
      expect(values(site, HISTORY)).toEqual(of('0', '86400'));
      expect(notes(site)).not.toContain('SETTINGS_DIFFER');
    };
    expectOwn();
    for (const node of ALL) startAgain(site, node);
    expectOwn();
    startAgain(site, 1, { maxclients: '500' });
    expect(values(site, 'maxclients')).toEqual(['100', '500', '102']);
    set(site, 'maxclients', '900');
    startAgain(site, 1);
    expect(values(site, 'maxclients')).toEqual(thrice('900'));
  });

  it('are stored if they are alike', () => {
    const site = founded(thrice({ [SLOWLOG]: '10', [HISTORY]: '60' }));
    const admin = site.admin();
    const { settings } = site.run(admin.settings(site.run(admin.nodes())));
    expect(settings.map(({ name, origin, nodes }) => `${name} ${origin} ${nodes.length}`)).toEqual(
      expect.arrayContaining([`${SLOWLOG} cluster-flag 3`, `${HISTORY} cluster-flag 3`]),
    );
    expect(values(site, HISTORY)).toEqual(thrice('60'));
  });

  it('keep their own rules for one user', () => {
    const users = ALL.map((node) => `user default on nopass ~* &* +@all\nuser shop on >pw${node}`);
    const site = founded(thrice({ aclfile: 'users.acl' }), users);
    expect(accepts(site, 'shop', 'pw0')).toEqual([true, false, false]);
    expect(accepts(site, 'shop', 'pw2')).toEqual([false, false, true]);
    expect(notes(site)).toContain('SETTINGS_NOT_STORED');
  });
});

it('a new store with an open bus keeps its history, and stores nothing else', () => {
  const site = joined(1, 2, { 'slotmesh-preset': 'store' });
  site.kill(1);
  site.start(1);
  awaitReady(site, 1);
  expect(values(site, 'slotmesh-aof-history-seconds')).toEqual(thrice('86400'));
  expect(() => site.operate({ name: 'config', action: 'store' })).toThrow(/is not protected/);
});

it('without a protected bus, a node says that its password has become invalid', () => {
  const site = joined(1, 2, { requirepass: 'first' });
  const canLogIn = () =>
    serverOf(site, 1)
      .cluster?.automation?.fields()
      .find(([name]) => name === 'join_can_log_in')?.[1];
  expect(canLogIn()).toBe(1);
  callAs(site, 1, 'first', 'ACL', 'SETUSER', 'default', 'resetpass', '>second');
  expect(canLogIn()).toBe(0);
});

describe('an existing cluster', () => {
  it('keeps the users of each node apart, until they are equal and the operator has them stored', () => {
    const site = upgraded();
    site.call(1, 'ACL', 'SETUSER', 'shop', 'on', '>pw');
    for (const node of ALL) site.call(node, 'CONFIG', 'SET', SLOWLOG, '7');
    site.servers.advance(5000);
    expect(accepts(site, 'shop', 'pw')).toEqual([false, true, false]);
    expect(notes(site)).toEqual(['SETTINGS_NOT_STORED', 'NO_HISTORY']);
    expect(() => set(site, SLOWLOG, '1')).toThrow(/does not store its settings/);
    expect(() => site.operate({ name: 'config', action: 'store' })).toThrow(/users differ: "shop"/);
    for (const node of [0, 2]) site.call(node, 'ACL', 'SETUSER', 'shop', 'on', '>pw');
    site.operate({ name: 'config', action: 'store' });
    for (const node of ALL) restart(site, node);
    expect(accepts(site, 'shop', 'pw')).toEqual(thrice(true));
    expect(values(site, SLOWLOG)).toEqual(thrice('7'));
    expect(site.operate({ name: 'config', action: 'store' })).toBeNull();
  });

  it('does not begin to store them because a blank node has the files of a cluster that does', () => {
    const [other, site] = [protectedStore(), upgraded()];
    wipe(site, 2);
    for (const [path, bytes] of other.servers.nodes[0].disk.files) {
      if (/conf\.(flags|settings)$/.test(path)) site.servers.nodes[2].disk.files.set(path, bytes);
    }
    restart(site, 2);
    expect(site.call(0, 'CLUSTER', 'INFO')).not.toContain('cluster_users_digest');
  });

  it('does not begin to store them because a machine is replaced, or while a node is down', () => {
    const site = upgraded();
    replace(site, 2);
    expect(site.call(2, 'CLUSTER', 'INFO')).not.toContain('cluster_users_digest');
    site.kill(2);
    expect(() => site.operate({ name: 'config', action: 'store' })).toThrow(
      /its users are unknown/,
    );
  });
});

describe('restore', () => {
  it('brings the users and settings of a backup back only if asked', () => {
    const [source, folder] = [Site.formed(1, 0), new Folder()];
    source.call(0, 'ACL', 'SETUSER', 'shop', 'on', '>pw', '(~a +get)');
    source.call(0, 'CONFIG', 'SET', SLOWLOG, '7');
    source.operate({ name: 'backup', folder });
    const site = protectedStore();
    site.operate({ name: 'restore', folder });
    expect([accepts(site, 'shop', 'pw'), values(site, SLOWLOG)]).toEqual([
      thrice(false),
      thrice('128'),
    ]);
    site.operate({ name: 'restore', folder, withUsers: true, withSettings: true });
    expect(site.lines.join()).toContain('These return: "shop"');
    restart(site, 0);
    expect([accepts(site, 'shop', 'pw'), values(site, SLOWLOG)]).toEqual([
      thrice(true),
      thrice('7'),
    ]);
    expect(site.call(1, 'ACL', 'LIST')).toEqual(source.call(0, 'ACL', 'LIST'));
  });

  it('with missingOnly leaves a shard alone that clients have emptied, but not one that has restarted empty', () => {
    const [site, folder] = [Site.formed(2, 0), new Folder()];
    site.fill(20);
    site.servers.advance(2000);
    site.operate({ name: 'backup', folder });
    const sizes = () => [0, 1].map((node) => site.call(node, 'DBSIZE'));
    const [, before] = sizes();
    site.call(0, 'FLUSHALL');
    site.kill(1);
    site.servers.advance(2000);
    site.start(1);
    site.servers.advance(6000);
    expect(sizes()).toEqual([0, 0]);
    site.operate({ name: 'restore', folder, missingOnly: true });
    expect(sizes()).toEqual([0, before]);
  });

  it('with missingOnly brings a lost shard back, and leaves deletions and new values alone', () => {
    const [site, folder] = [Site.formed(3, 0), new Folder()];
    const keys = range(90).map((i) => `key ${i}`);
    for (const key of keys) site.ask('RPUSH', key, 'a', 'b');
    site.operate({ name: 'backup', folder });
    const [lost, healthy] = [2, 0].map((node) => site.call(node, 'KEYS', '*') as string[]);
    for (const key of healthy.slice(1)) site.ask('DEL', key);
    const restore = { name: 'restore', folder, missingOnly: true } as const;
    expect(site.operate(restore)).toBeNull();
    site.kill(2);
    site.servers.advance(6000);
    site.operate({ name: 'recover', keep: [], discard: [] });
    until(site, () => site.ask('EXISTS', lost[0]) === 0);
    site.ask('RPUSH', lost[0], 'new');
    site.operateWithKills(restore);
    expect(lost.map((key) => site.ask('LRANGE', key, '0', '-1'))).toEqual(
      lost.map((_, i) => (i === 0 ? ['new'] : ['a', 'b'])),
    );
    expect(Number(site.call(0, 'DBSIZE')) + Number(site.call(1, 'DBSIZE'))).toBe(
      keys.length - healthy.length + 1,
    );
  });
});
