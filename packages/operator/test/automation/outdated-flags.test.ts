// What the flags and files of a restarted node do to the users and settings that its cluster stores.

import { describe, expect, it } from 'vitest';
import { setupNotes } from '../../src/health/setup-notes.ts';
import type { Site } from '../admin/site.ts';
import { awaitReady, flags, machines, range, wipe } from './joined.ts';
import { launch, protectedStore, restart } from './protected.ts';
import { serverOf } from './store.ts';

const ALL = range(3);
const SLOWLOG = 'slowlog-max-len';
const HISTORY = 'slotmesh-aof-history-seconds';
const LIMITS = 'client-output-buffer-limit';
const DAY_MS = 86_400_000;
const STORE = { 'slotmesh-preset': 'store', 'slotmesh-secret-file': 'secret' };

const thrice = <T>(value: T) => [value, value, value];
const values = (site: Site, name: string) =>
  ALL.map((node) => serverOf(site, node).config.text(name));
const set = (site: Site, name: string, value: string) =>
  site.call(0, 'CONFIG', 'SET', 'slotmesh-scope', 'cluster', name, value);
const reset = (site: Site, name: string) => site.call(0, 'CLUSTER', 'SETTINGS', 'RESET', name);

/** For each node, those of the usual passwords that it accepts. */
const passwords = (site: Site, user = 'default') =>
  ALL.map((node) => {
    const { users } = serverOf(site, node).config;
    return ['first', 'second', 'third', 'new']
      .filter((one) => users.authenticate(user, one))
      .join();
  });

const outdated = (site: Site) =>
  ALL.map((node) => {
    const fields = serverOf(site, node).cluster?.definitions?.fields() ?? [];
    return fields.find(([name]) => name === 'cluster_flags_outdated')?.[1];
  });

/** As ACL SETUSER at node 0, which needs no login this way. */
function setPassword(site: Site, password: string) {
  serverOf(site, 0).config.users.set('default', ['resetpass', `>${password}`]);
  site.servers.advance(500);
}

/** Each has given up waiting for the others before the next one starts. */
function startInTurn(site: Site, order: readonly number[]) {
  for (const node of order) {
    launch(site, node);
    site.servers.advance(8000);
  }
}

function restartWithout(site: Site, node: number, name: string) {
  site.servers.nodes[node].unconfigure(name);
  restart(site, node);
}

function restartWithUsers(site: Site, node: number, lines: string) {
  const text = `user default on nopass ~* &* +@all\n${lines}`;
  site.servers.nodes[node].disk.files.set('/users.acl', new TextEncoder().encode(text));
  restart(site, node, { aclfile: 'users.acl' });
}

function founded(own: Record<string, string>[]) {
  const site = machines(3, flags(1, 2, STORE));
  for (const node of ALL) site.servers.nodes[node].configure(own[node]);
  launch(site, ...ALL);
  awaitReady(site, ...ALL);
  site.servers.advance(3000);
  return site;
}

describe('a file with a password that was revoked while its node was down', () => {
  /** Only node 0 has seen the password `second`, which the files of the others have. Its clock goes back, and theirs are ahead. */
  function revoked() {
    const site = protectedStore(1, { requirepass: 'first' });
    site.kill(1, 2);
    for (const { node, byMs } of ALL.map((node) => ({ node, byMs: node ? DAY_MS : -DAY_MS })))
      site.servers.nodes[node].moveClock(byMs);
    for (const password of ['second', 'third']) setPassword(site, password);
    for (const node of [1, 2]) site.servers.nodes[node].configure({ requirepass: 'second' });
    site.servers.nodes[0].configure({ requirepass: 'third' });
    site.kill(0);
    return site;
  }

  it.each([[[0, 1, 2]], [[1, 0, 2]], [[1, 2, 0]]])('is outdated, in the order %j', (order) => {
    const site = revoked();
    startInTurn(site, order);
    expect(passwords(site)).toEqual(thrice('third'));
    expect(outdated(site)).toEqual(['', 'requirepass', 'requirepass']);
    restart(site, 1);
    expect(passwords(site)).toEqual(thrice('third'));
    expect(outdated(site)[1]).toBe('requirepass');
  });

  it('is outdated at a node with an empty folder', () => {
    const site = revoked();
    wipe(site, 1);
    startInTurn(site, [1, 0, 2]);
    expect(passwords(site)).toEqual(thrice('third'));
    expect(outdated(site)[1]).toBe('requirepass');
  });

  it('gives way to a new password, also at a node that starts first and alone', () => {
    const site = revoked();
    site.servers.nodes[1].configure({ requirepass: 'new' });
    startInTurn(site, [1, 0, 2]);
    expect(passwords(site)).toEqual(thrice('new'));
  });
});

it('a node with an empty folder and a clock from before the founding takes the password', () => {
  const site = protectedStore(1, { requirepass: 'second' });
  wipe(site, 1);
  site.servers.nodes[1].moveClock(-DAY_MS);
  restart(site, 1, { requirepass: 'first' });
  expect(passwords(site)).toEqual(thrice('second'));
});

describe('a changed flag', () => {
  it('does not undo a command in the middle of a rolling restart, and `check` names it', () => {
    const site = protectedStore(1, { [SLOWLOG]: '10' });
    restart(site, 1, { [SLOWLOG]: '20' });
    set(site, SLOWLOG, '30');
    restart(site, 2, { [SLOWLOG]: '20' });
    expect(values(site, SLOWLOG)).toEqual(thrice('30'));
    const notes = setupNotes(site.run(site.admin().nodes()));
    expect(notes).toMatchObject([{ code: 'FLAG_OUTDATED', nodes: [site.id(2)] }]);
    expect(notes[0].message).toContain(SLOWLOG);
    set(site, SLOWLOG, '20');
    expect(outdated(site)).toEqual(thrice(''));
  });

  it.each(ALL)('is undone by node %i, after all nodes have started with it at once', (node) => {
    const site = protectedStore(1, { requirepass: 'first', [SLOWLOG]: '10' });
    site.kill(...ALL);
    for (const one of site.servers.nodes) one.configure({ requirepass: 'second', [SLOWLOG]: '20' });
    launch(site, ...ALL);
    awaitReady(site, ...ALL);
    expect([passwords(site), values(site, SLOWLOG)]).toEqual([thrice('second'), thrice('20')]);
    restart(site, node, { requirepass: 'first', [SLOWLOG]: '10' });
    expect([passwords(site), values(site, SLOWLOG)]).toEqual([thrice('first'), thrice('10')]);
  });

  it('brings no revoked password back with new rights', () => {
    const site = protectedStore();
    restartWithUsers(site, 0, 'user shop on >first +get');
    site.call(0, 'ACL', 'SETUSER', 'shop', '+set');
    site.call(0, 'ACL', 'SAVE');
    site.call(0, 'ACL', 'SETUSER', 'shop', 'resetpass', '>second');
    restart(site, 0);
    restartWithUsers(site, 0, 'user shop on >first +get +set +del');
    expect(passwords(site, 'shop')).toEqual(thrice('second'));
    expect(serverOf(site, 2).config.users.get('shop')?.line).toContain('+del');
  });

  it('brings no user back that a command has deleted', () => {
    const site = protectedStore();
    restartWithUsers(site, 1, 'user shop on >first +get');
    site.call(0, 'ACL', 'DELUSER', 'shop');
    restartWithUsers(site, 1, 'user shop on >second +get +set');
    restartWithUsers(site, 2, 'user shop on >third +get');
    expect(passwords(site, 'shop')).toEqual(thrice(''));
    expect(outdated(site)).toEqual(['', 'user "shop"', 'user "shop"']);
  });

  it('lets an operator in a second time, at another node', () => {
    const site = protectedStore();
    for (const [node, password] of [
      [1, 'first'],
      [2, 'second'],
      [2, 'second'],
    ] as const) {
      restartWithUsers(site, node, `user rescue on >${password} +@all`);
      expect(passwords(site, 'rescue')).toEqual(thrice(password));
      restartWithUsers(site, node, '');
      expect(passwords(site, 'rescue')).toEqual(thrice(''));
    }
  });
});

describe('a reset or a removed flag', () => {
  it('gives a store its day of history, also after a restart', () => {
    const site = founded(thrice({ [HISTORY]: '604800' }));
    restartWithout(site, 1, HISTORY);
    expect(values(site, HISTORY)).toEqual(thrice('86400'));
    set(site, HISTORY, '604800');
    expect(reset(site, HISTORY)).toBe('OK');
    restart(site, 2);
    expect(values(site, HISTORY)).toEqual(thrice('86400'));
  });

  it('takes no value of a command away', () => {
    const site = founded(thrice({ [HISTORY]: '3600' }));
    set(site, HISTORY, '604800');
    restartWithout(site, 1, HISTORY);
    expect(values(site, HISTORY)).toEqual(thrice('604800'));
    expect(outdated(site)).toEqual(thrice(''));
  });

  it('changes only its own node, if the founders had different histories', () => {
    const site = founded([{ [HISTORY]: '60' }, { [HISTORY]: '604800' }, {}]);
    restart(site, 0, { [HISTORY]: '120' });
    expect(values(site, HISTORY)).toEqual(['120', '604800', '86400']);
    restartWithout(site, 0, HISTORY);
    expect(values(site, HISTORY)).toEqual(['86400', '604800', '86400']);
    reset(site, HISTORY);
    expect(values(site, HISTORY)).toEqual(thrice('86400'));
  });
});

describe('one class of the output limits', () => {
  const memory = (gigabytes: number) => ({ maxmemory: `${gigabytes}000000000` });
  const limits = (normal: number, gigabytes: number, pubsub: number) =>
    `normal ${normal} 0 0 slave ${gigabytes}000000000 0 0 pubsub ${pubsub} 0 0`;

  it('is stored and listed alone, after a founding, a command and a flag', () => {
    const site = founded(ALL.map((node) => ({ ...memory(node + 1), [LIMITS]: 'pubsub 5 0 0' })));
    const expectAll = (normal: number, pubsub: number) =>
      expect(values(site, LIMITS)).toEqual(ALL.map((node) => limits(normal, node + 1, pubsub)));
    set(site, LIMITS, 'normal 9000000 0 0');
    expectAll(9_000_000, 5);
    restart(site, 1, { [LIMITS]: 'pubsub 6 0 0' });
    expectAll(9_000_000, 6);
    // A backup takes the listed values.
    const admin = site.admin();
    const { settings } = site.run(admin.settings(site.run(admin.nodes())));
    expect(settings.filter(({ name }) => name === LIMITS).map(({ value }) => value)).toEqual([
      'normal 9000000 0 0 pubsub 6 0 0',
    ]);
    restart(site, 2, memory(8));
    expect(values(site, LIMITS)[2]).toBe(limits(9_000_000, 8, 6));
  });

  it('leaves the other classes with nodes whose flags differ', () => {
    const normal = (node: number) => ({ [LIMITS]: `normal ${node + 1}000000 0 0` });
    const site = founded(ALL.map((node) => ({ ...memory(1), ...normal(node) })));
    set(site, LIMITS, 'pubsub 5 0 0');
    restart(site, 1, normal(6));
    expect(values(site, LIMITS)).toEqual([1e6, 7e6, 3e6].map((bytes) => limits(bytes, 1, 5)));
  });
});
