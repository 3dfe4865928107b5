// Users in backups and in `check`: their names and patterns are bytes, and a restore keeps its own way in.

import { latin1 } from '@slotmesh/resp';
import { describe, expect, it } from 'vitest';
import { type Manifest, readManifest, writeManifest } from '../../src/backup/manifest.ts';
import { Folder } from './folder.ts';
import { Site } from './site.ts';

const HIGH_BYTES = String.fromCharCode(...Array.from({ length: 128 }, (_, i) => 128 + i));
const USERS = [
  `\xfe on >a ~${HIGH_BYTES}* +get`,
  '\xff on >b &\xac\xed* (~\xff* +set)',
  '\xef\xbb\xbf\xc3\xa9 on >c ~\xc3\xa9* ~\xe9* +get',
  '__proto__ on >d',
];

function setUser(site: Site, line: string, nodes = [...site.servers.nodes.keys()]): void {
  const words = line.split(' ').map((word) => Buffer.from(word, 'latin1'));
  for (const node of nodes) expect(site.servers.call(node, 'ACL', 'SETUSER', ...words)).toBe('OK');
}

const usersAt = (site: Site, node: number): string[] =>
  site.servers.nodes[node].server.config.users.list().map(({ line }) => line);

function backupWith(...lines: string[]) {
  const [source, folder] = [Site.formed(2), new Folder()];
  source.fill(5);
  for (const line of lines) setUser(source, line);
  source.operate({ name: 'backup', folder });
  return { source, folder };
}

/** A backup whose users are these texts. */
function backupOf(users: Record<string, string>): Folder {
  const { folder } = backupWith();
  writeManifest(folder, { ...(readManifest(folder) as Manifest), users });
  return folder;
}

describe('bytes that are not UTF-8', () => {
  it('return from a backup as they were', () => {
    const { source, folder } = backupWith(...USERS);
    const site = Site.formed(2);
    site.operate({ name: 'restore', folder, withUsers: true });
    expect([usersAt(site, 0), usersAt(site, 1)]).toEqual([usersAt(source, 0), usersAt(source, 1)]);
    expect(site.lines.join()).toContain('"\\xfe", "\\xff"');
  });

  it('are compared by check', () => {
    const site = Site.formed(3);
    setUser(site, '\xfe on', [0]);
    setUser(site, '\xff on', [1, 2]);
    setUser(site, 'app ~\xfe', [0]);
    setUser(site, 'app ~\xff', [1, 2]);
    const found = site.findings(0).filter(({ code }) => code === 'USERS_DIFFER');
    expect(found.map(({ message }) => message.split(' ')[2])).toEqual([
      '"app"',
      '"\\xfe"',
      '"\\xff"',
    ]);
  });

  it('are missing in a backup of 0.7.0, which restores its text and names the damage', () => {
    const folder = backupOf({ é: 'on nopass ~é* +get', app: 'on nopass ~\ufffd* +get' });
    const site = Site.formed(2);
    site.operate({ name: 'restore', folder, withUsers: true });
    expect(usersAt(site, 1).at(-1)).toMatch(/^user \xc3\xa9 on .*~\xc3\xa9\* /);
    expect(site.lines.join()).toContain('Check these users afterwards: "app".');
  });
});

describe('a restore', () => {
  it('without users says that the backup has some', () => {
    const site = Site.formed(2);
    site.operate({ name: 'restore', folder: backupWith('a', 'b').folder });
    expect(site.lines.join()).toContain('The backup has 2 users beside default');
    expect(usersAt(site, 0)).toHaveLength(1);
  });

  it.each([
    ['off resetchannels -@all', /on nopass .*~\* &\* .*\+@all$/, /and its rights. It stays on/],
    ['on nopass ~a +@all -@dangerous', /on nopass .*~\* &\* .*\+@all$/, /and its rights/],
    ['off ~* +@all -flushall', /on nopass .*\+@all -flushall$/, /former rights. It stays on/],
  ])('leaves its own user able to change users: %s', (rules, expected, said) => {
    const folder = backupOf({ default: rules, shop: 'on nopass +get' });
    const site = Site.formed(2);
    site.operate({ name: 'restore', folder, withUsers: true });
    expect(site.lines.join()).toMatch(said);
    for (const node of [0, 1]) {
      expect(usersAt(site, node)).toEqual([expect.stringMatching(expected), expect.any(String)]);
      expect(site.call(node, 'ACL', 'SETUSER', 'another')).toBe('OK');
    }
  });

  it('refuses settings that would lock it out, before it writes a key', () => {
    const { folder } = backupWith();
    writeManifest(folder, { ...(readManifest(folder) as Manifest), settings: { maxclients: '1' } });
    const site = Site.formed(2);
    expect(() => site.operate({ name: 'restore', folder, withSettings: true })).toThrow(
      /lock this/,
    );
    expect([0, 1].map((node) => site.call(node, 'DBSIZE'))).toEqual([0, 0]);
  });
});

it('an operation that does not concern users lists none', () => {
  const site = Site.formed(2, 1);
  const sent: string[] = [];
  site.answer = ({ command: [name] }) =>
    void sent.push(typeof name === 'string' ? name : latin1(name));
  site.operate({ name: 'failover', node: site.name(2), becomes: 'primary', mode: 'safe' });
  expect(sent).toContain('INFO');
  expect(sent).not.toContain('ACL');
});
