import { describe, expect, it } from 'vitest';
import type { Entry } from '../../src/features/definitions/entries.ts';
import { formatFile, parseFile } from '../../src/features/definitions/formats.ts';
import { NODE_TIMEOUT_MS, OFF, SETTLE_MS, Site } from './site.ts';

const ALICE = 'ACL SETUSER alice on >secret ~* +@all';

describe('a change of users', () => {
  it('is on all nodes when it is confirmed, with hashes only', () => {
    const site = new Site({ replicas: 3 });
    expect(site.run(4, ALICE, '(+get ~other:*)')).toBe('OK');
    expect(site.rules('alice')).toEqual(site.all(site.rules('alice')[4]));
    for (const node of site.members) {
      expect(site.read(node, 'nodes.conf.users')).toMatch(/"alice".*#2bb80d53/);
      expect(site.read(node, 'nodes.conf.users')).not.toContain('secret');
    }
    expect(site.run(0, 'AUTH alice secret')).toBe('OK');
    expect(site.field(4, 'cluster_users_unconfirmed')).toBe('0');
    expect(site.field(0, 'cluster_users_digest')).toBe(site.field(4, 'cluster_users_digest'));
  });

  it('ends the connections of a deleted user on other nodes', () => {
    const site = new Site();
    site.run(0, ALICE);
    const client = site.connect(2);
    expect(site.ask(client, 'AUTH alice secret')).toBe('OK');
    expect(site.run(1, 'ACL DELUSER alice')).toBe(1);
    expect(site.users()).toEqual(site.all('default'));
    expect(site.ask(client, 'PING')).toBeUndefined();
  });

  it('may come from a transaction, from ACL LOAD and from requirepass', () => {
    const site = new Site({ aclFiles: [] });
    const client = site.connect(0);
    for (const line of ['MULTI', ALICE, 'ACL SETUSER bob on']) site.ask(client, line);
    expect(site.ask(client, 'EXEC')).toEqual(['OK', 'OK']);
    expect(site.users()).toEqual(site.all('alice bob default'));
    site.write(1, 'users.acl', 'user bob off\nuser carol on\n');
    expect(site.run(1, 'ACL LOAD')).toBe('OK');
    expect(site.users()).toEqual(site.all('bob carol default'));
    expect(site.run(2, 'CONFIG SET requirepass word')).toBe('OK');
    expect(site.run(0, 'PING')).toMatch(/^-NOAUTH/);
    expect(site.run(0, 'AUTH word')).toBe('OK');
  });

  it('is confirmed without a node that is cut off, and that node is named', () => {
    const site = new Site();
    site.isolate(2);
    expect(site.run(0, ALICE)).toBe('OK');
    expect(site.field(0, 'cluster_users_unconfirmed_nodes')).toBe(site.id(2));
    site.heal();
    expect(site.users()).toEqual(site.all('alice default'));
    expect(site.field(0, 'cluster_users_unconfirmed_nodes')).toBe('');
  });

  it('is refused beyond the limit', () => {
    const site = new Site({ primaries: 1 });
    const reply = site.run(0, 'ACL SETUSER', 'x'.repeat(2 ** 20));
    expect(reply).toBe('-ERR cluster-sync-users allows at most 1048576 bytes each');
    expect(site.users()).toEqual(['default']);
  });
});

describe('after a partition', () => {
  it('a deletion beats earlier and later changes of the other side', () => {
    const site = new Site();
    site.run(0, ALICE);
    site.isolate(2);
    site.nodes[0].moveClock(-3_600_000);
    for (let i = 0; i < 3; i++) site.run(2, `ACL SETUSER alice ~early:${i} resetkeys`, `>p${i}`);
    site.run(0, 'ACL DELUSER alice');
    site.run(2, 'ACL SETUSER alice >late');
    site.heal();
    expect(site.users()).toEqual(site.all('default'));
    site.run(0, 'ACL SETUSER alice');
    expect(site.rules('alice')).toEqual(site.all(expect.stringMatching(/^off [^#]*$/)));
  });

  it('the later of two changes wins, and other users of both sides stay', () => {
    const site = new Site();
    site.run(0, ALICE);
    site.isolate(2);
    for (const rule of ['-get', '-set', '-del']) site.run(0, 'ACL SETUSER alice', rule);
    site.run(2, 'ACL SETUSER alice off');
    site.run(0, 'ACL SETUSER bob');
    site.run(2, 'ACL SETUSER carol');
    const [wanted] = site.rules('alice', [2]);
    site.heal();
    expect(site.rules('alice')).toEqual(site.all(wanted));
    expect(site.users()).toEqual(site.all('alice bob carol default'));
  });
});

describe('a node that starts', () => {
  it('has its users from its own file, even if all nodes were down', () => {
    const site = new Site();
    site.run(0, ALICE);
    for (const node of site.nodes) node.kill();
    site.nodes[1].start();
    site.advance(1);
    expect(site.users([1])).toEqual(['alice default']);
    expect(site.run(1, 'DBSIZE')).toMatch(/^-LOADING/);
    expect(site.run(1, 'ACL SETUSER bob')).toMatch(/has not compared its users/);
    site.advance(6000);
    expect(site.run(1, 'DBSIZE')).toBe(0);
    expect(site.lines).toContainEqual(expect.stringContaining('1: No majority has answered'));
  });

  it('serves no user that was deleted meanwhile, although its ACL file has it', () => {
    const file = 'user alice on >secret ~* +@all\n';
    const site = new Site({ aclFiles: [file, file, file] });
    site.nodes[2].kill();
    site.run(0, 'ACL DELUSER alice');
    site.nodes[2].start();
    site.advance(0);
    const client = site.connect(2);
    const replies = new Set<unknown>();
    site.ask(client, 'AUTH alice secret');
    while (!replies.has(undefined)) replies.add(site.ask(client, 'DBSIZE'));
    expect([...replies]).toEqual([expect.stringMatching(/^-LOADING/), undefined]);
    site.advance(SETTLE_MS);
    for (const node of site.nodes) node.kill();
    for (const node of site.nodes) node.start();
    site.advance(SETTLE_MS);
    expect(site.users()).toEqual(site.all('default'));
    expect(site.run(2, 'DBSIZE')).toBe(0);
  });

  it('refuses a damaged file, and does without it', () => {
    const site = new Site();
    site.run(0, ALICE);
    site.nodes[1].kill();
    site.write(1, 'nodes.conf.users', site.read(1, 'nodes.conf.users').replace('on ', 'off'));
    const errors: unknown[] = [];
    site.nodes[1].start((error) => errors.push(error?.message));
    site.advance(10);
    expect(errors).toEqual([expect.stringContaining('nodes.conf.users: its checksum is wrong')]);
    site.nodes[1].disk.files.delete('/nodes.conf.users');
    site.nodes[1].start();
    site.advance(SETTLE_MS);
    expect(site.users()).toEqual(site.all('alice default'));
  });
});

it('a user whose new rules cannot be read is locked until they are corrected', () => {
  const site = new Site();
  site.run(0, ALICE);
  const client = site.connect(1);
  site.ask(client, 'AUTH alice secret');
  // Node 0 comes back with an entry as a newer server would have written it.
  site.nodes[0].kill();
  const { files } = site.nodes[0].disk;
  const [entry] = parseFile(files.get('/nodes.conf.users')!) as Entry[];
  const newer = { ...entry, text: 'on nopass +newer', changedMs: entry.changedMs + 1, id: 1 };
  files.set('/nodes.conf.users', formatFile([newer]));
  site.nodes[0].start();
  site.advance(SETTLE_MS);
  expect(site.ask(client, 'DBSIZE')).toMatch(/^-NOPERM/);
  expect(site.run(1, 'AUTH alice secret')).toMatch(/^-WRONGPASS/);
  expect(site.field(1, 'cluster_users_left_out')).toBe('1');
  site.run(2, ALICE);
  expect(site.ask(client, 'DBSIZE')).toBe(0);
  expect(site.field(1, 'cluster_users_left_out')).toBe('0');
});

describe('a node that joins', () => {
  it('gets the users, and neither opens the cluster nor overrules it', () => {
    const own = 'user alice on nopass\nuser bob on nopass\nuser carol on nopass\n';
    const site = new Site({ spares: 1, aclFiles: ['user alice off\n', '', '', own] });
    site.run(0, 'ACL SETUSER bob');
    site.run(0, 'ACL DELUSER bob');
    site.run(0, 'ACL SETUSER dave');
    site.run(3, 'ACL SETUSER dave on nopass');
    site.run(0, 'CONFIG SET requirepass word');
    const before = ['alice', 'dave', 'default'].map((name) => site.rules(name)[0]);
    site.meet(3);
    site.advance(SETTLE_MS);
    expect(site.users([0, 3])).toEqual(['alice carol dave default', 'alice carol dave default']);
    const after = ['alice', 'dave', 'default'].map((name) => site.rules(name, [0, 3]));
    expect(after).toEqual(before.map((rules) => [rules, rules]));
  });

  it('after CLUSTER RESET brings neither its deletions nor its old users back', () => {
    const site = new Site({ primaries: 2, replicas: 1 });
    site.run(0, ALICE);
    site.run(0, 'ACL SETUSER bob');
    const id = site.id(2);
    expect(site.run(2, 'CLUSTER RESET HARD')).toBe('OK');
    for (const node of [0, 1]) site.run(node, `CLUSTER FORGET ${id}`);
    site.run(2, 'ACL DELUSER alice');
    site.run(0, 'ACL DELUSER bob');
    site.run(2, 'ACL SETUSER bob on');
    site.meet(2);
    site.advance(SETTLE_MS);
    expect(site.users()).toEqual(site.all('alice default'));
  });
});

describe('the setting', () => {
  it('spreads the users of a running cluster; the node where it was turned on first wins', () => {
    const site = new Site({ directives: OFF });
    site.run(0, 'ACL SETUSER alice off');
    site.run(1, 'ACL SETUSER alice on');
    site.run(2, 'ACL SETUSER bob');
    expect(site.run(0, 'CLUSTER INFO')).not.toMatch(/cluster_users|messages_module/);
    for (const node of [1, 0]) site.run(node, 'CONFIG SET cluster-sync-users yes');
    site.advance(SETTLE_MS);
    expect(site.field(0, 'cluster_users_unconfirmed_nodes')).toBe(site.id(2));
    expect(site.users([2])).toEqual(['bob default']);
    site.run(2, 'CONFIG SET cluster-sync-users yes');
    site.advance(SETTLE_MS);
    expect(site.users()).toEqual(site.all('alice bob default'));
    expect(site.rules('alice')).toEqual(site.all(expect.stringMatching(/^on /)));
  });

  it('does not bring back what was deleted while it was off', () => {
    const site = new Site();
    site.run(0, ALICE);
    for (const node of site.members) site.run(node, 'CONFIG SET cluster-sync-users no');
    for (const node of site.members) expect(site.run(node, 'ACL DELUSER alice')).toBe(1);
    for (const node of site.nodes) node.kill();
    for (const node of site.nodes) node.start();
    site.advance(SETTLE_MS);
    expect(site.users()).toEqual(site.all('default'));
  });

  it('needs a protected bus', () => {
    const open = new Site({ primaries: 1, directives: { ...OFF, 'slotmesh-secret-file': '' } });
    expect(open.run(0, 'CONFIG SET cluster-sync-functions yes')).toMatch(/needs a protected bus/);
    const site = new Site({ primaries: 1 });
    expect(site.run(0, 'CONFIG SET slotmesh-secret-file', '')).toMatch(/cluster-sync-users is yes/);
    site.nodes[0].kill();
    site.write(0, 'secret', `${site.read(0, 'secret')}\nnone\n`);
    const errors: unknown[] = [];
    site.nodes[0].start((error) => errors.push(error?.message));
    site.advance(10);
    expect(errors).toEqual([expect.stringContaining('cluster-sync-users needs a protected bus')]);
  });
});

it('a node with a full disk obeys deletions, but confirms nothing and takes no change', () => {
  const site = new Site();
  site.run(0, ALICE);
  const { disk } = site.nodes[2];
  disk.intercept = (_, proceed) => proceed({ code: 'ENOSPC', step: 'write' });
  // The first change finds the disk full. A closed connection says that its outcome is unknown.
  expect(site.ask(site.connect(2), 'ACL SETUSER bob')).toBeUndefined();
  expect(site.run(2, 'ACL SETUSER carol')).toMatch(/^-ERR .*cannot save.*No space left/);
  expect(site.run(0, 'ACL DELUSER alice')).toBe(1);
  expect(site.rules('alice')).toEqual(site.all(null));
  expect(site.field(0, 'cluster_users_unconfirmed_nodes')).toBe(site.id(2));
  expect(site.field(2, 'cluster_users_save_error')).toContain('No space left');
  disk.intercept = null;
  site.advance(5 * NODE_TIMEOUT_MS + SETTLE_MS);
  expect(site.users()).toEqual(site.all('bob default'));
  expect(site.field(0, 'cluster_users_unconfirmed')).toBe('0');
});

it('a cluster has more than 10,000 users, and one command deletes them for good', () => {
  const names = Array.from({ length: 10_500 }, (_, i) => `tenant${i}`);
  const file = names.map((name) => `user ${name} on ~${name}:* +get\n`).join('');
  const site = new Site({ primaries: 2, aclFiles: [file, ''] });
  const counts = () => site.members.map((i) => site.nodes[i].server.config.users.list().length);
  expect(site.run(1, ALICE)).toBe('OK');
  expect(counts()).toEqual(site.all(10_502));
  // The table rests between these changes, and each reply still waits for both disks.
  for (const name of ['bob', 'carol']) {
    expect(site.run(1, `ACL SETUSER ${name}`)).toBe('OK');
    for (const node of site.members)
      expect(site.read(node, 'nodes.conf.users').includes(`"${name}"`)).toBe(true);
  }
  expect(site.run(1, 'ACL DELUSER', ...names)).toBe(10_500);
  site.advance(SETTLE_MS);
  expect(counts()).toEqual(site.all(4));
});
