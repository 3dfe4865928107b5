// What one change costs beside many users: bytes on the bus and on the disks, and walks through all users.

import { Users } from '@slotmesh/acl';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { DELETIONS_MAX, EntryTable } from '../../src/features/definitions/entries.ts';
import { Exchange } from '../../src/features/definitions/exchange.ts';
import {
  type DefinitionMessage,
  encodeMessage,
  formatChanges,
  formatFile,
  hasAppendedSaves,
  parseFile,
} from '../../src/features/definitions/formats.ts';
import { SETTLE_MS, Site } from './site.ts';

const FILE = 'nodes.conf.users';

afterEach(() => vi.restoreAllMocks());

function siteWith(count: number, spares = 0): Site {
  const lines = Array.from({ length: count }, (_, i) => `user tenant${i} on ~${i}:* +get\n`);
  return new Site({ aclFiles: [lines.join('')], spares });
}

function fileOf(site: Site, node: number): Uint8Array {
  return site.nodes[node].disk.files.get(`/${FILE}`)!;
}

/** Of 30 changes at all three nodes, with the pauses in which the nodes check each other. */
function costBeside(count: number) {
  const site = siteWith(count);
  const cost = { busBytes: 0, diskBytes: 0, walks: 0 };
  const { receive } = Exchange.prototype;
  vi.spyOn(Exchange.prototype, 'receive').mockImplementation(function (this: Exchange, ...args) {
    cost.busBytes += encodeMessage(args[2]).length;
    receive.apply(this, args);
  });
  for (const { files } of site.nodes.map(({ disk }) => disk)) {
    const set = files.set.bind(files);
    vi.spyOn(files, 'set').mockImplementation((path, bytes) => {
      const old = files.get(path) ?? new Uint8Array(0);
      const isAppended = Buffer.compare(old, bytes.subarray(0, old.length)) === 0;
      if (path === `/${FILE}`) cost.diskBytes += bytes.length - (isAppended ? old.length : 0);
      return set(path, bytes);
    });
  }
  const walks = [vi.spyOn(EntryTable.prototype, 'all'), vi.spyOn(Users.prototype, 'list')];
  for (let i = 0; i < 10; i++) {
    expect(site.run(0, `ACL SETUSER new${i} on`)).toBe('OK');
    expect(site.run(1, `ACL SETUSER tenant${i} +set`)).toBe('OK');
    expect(site.run(2, `ACL DELUSER new${i}`)).toBe(1);
    site.advance(i % 5 === 0 ? 11_000 : 0);
  }
  cost.walks = walks[0].mock.calls.length + walks[1].mock.calls.length;
  vi.restoreAllMocks();
  expect(site.rules('tenant9')).toEqual(site.all(expect.stringContaining('+set')));
  return cost;
}

it('a change costs no more beside 5,000 users than beside ten', () => {
  const [few, many] = [costBeside(10), costBeside(5000)];
  expect(many.walks).toBe(0);
  expect(many.busBytes).toBeLessThan(1.2 * few.busBytes);
  expect(many.diskBytes).toBeGreaterThan(0);
  expect(many.diskBytes).toBeLessThan(few.diskBytes);
});

it('a node that joins gets each user once, and sends none back', () => {
  const site = siteWith(5000, 1);
  const receive = vi.spyOn(Exchange.prototype, 'receive');
  site.meet(3);
  site.advance(SETTLE_MS);
  const batches = receive.mock.calls.flatMap(([, , one]) => (one.kind === 'entries' ? [one] : []));
  expect(batches.flatMap(({ entries }) => entries)).toHaveLength(5000);
});

it('a deletion does not sort all remembered deletions', () => {
  let id = 0;
  const table = new EntryTable(() => ++id);
  table.change(new Map(Array.from({ length: DELETIONS_MAX + 1 }, (_, i) => [`n${i}`, null])), 5);
  const all = vi.spyOn(table, 'all');
  for (let i = 0; i < 10; i++) table.change(new Map([[`more${i}`, null]]), 6 + i);
  expect(all).not.toHaveBeenCalled();
  table.change(new Map([['oldest', null]]), 1);
  expect(['oldest', 'n10', 'n11'].map((name) => table.get(name)?.text)).toEqual([
    undefined,
    undefined,
    null,
  ]);
});

describe('a file with appended saves', () => {
  it('has every confirmed change after a crash, and is whole after a clean stop', () => {
    const site = siteWith(100);
    // The founding has nearly doubled a file. Each is written anew, so that it has room for the next saves.
    for (const { disk } of site.nodes) disk.files.delete(`/${FILE}`);
    site.run(0, 'ACL SETUSER bob on');
    site.run(0, 'ACL SETUSER alice on');
    site.run(1, 'ACL DELUSER tenant7');
    const users = site.users();
    for (const node of site.nodes) node.kill();
    expect(site.members.map((i) => hasAppendedSaves(fileOf(site, i)))).toEqual(site.all(true));
    for (const node of site.nodes) node.start();
    site.advance(1);
    expect(site.users()).toEqual(users);
    site.advance(SETTLE_MS);
    site.ask(site.connect(2), 'SHUTDOWN');
    site.advance(SETTLE_MS);
    expect(hasAppendedSaves(fileOf(site, 2))).toBe(false);
    expect(site.read(2, FILE)).toContain('"alice"');
  });

  it('stays within twice its size, and is written again after it was deleted', () => {
    const site = siteWith(100);
    const sizeBytes = fileOf(site, 0).length;
    for (let i = 0; i < 200; i++) {
      site.run(0, `ACL SETUSER tenant1 resetkeys ~${i}`);
      expect(fileOf(site, 0).length).toBeLessThan(2.01 * sizeBytes);
    }
    site.nodes[0].disk.files.delete(`/${FILE}`);
    site.run(0, 'ACL SETUSER alice');
    expect(parseFile(fileOf(site, 0))).toHaveLength(101);
  });

  it.each(['openAppend', 'write', 'sync'])('confirms nothing when %s fails', (failing) => {
    const site = siteWith(100);
    const { disk } = site.nodes[0];
    disk.intercept = ({ step }, proceed) =>
      proceed(step === failing ? { code: 'EIO', step } : null);
    expect(site.ask(site.connect(0), 'ACL SETUSER alice')).toBeUndefined();
    disk.intercept = null;
    site.advance(SETTLE_MS);
    expect(site.run(0, 'ACL SETUSER bob')).toBe('OK');
    expect(parseFile(fileOf(site, 0))).toHaveLength(102);
  });

  const entry = (name: string, text = 'on') => ({ name, text, bornMs: 1, changedMs: 0, id: 1 });
  const textOf = (bytes: Uint8Array) => new TextDecoder().decode(bytes);
  const parse = (text: string) => parseFile(new TextEncoder().encode(text));
  const whole = textOf(formatFile([entry('a'), entry('b')]));
  const first = textOf(formatChanges([entry('\xff\n'), 'a']));
  const second = textOf(formatChanges([entry('b', 'off'), entry('c')]));

  it('loses only a save that a crash has cut, and all of that save', () => {
    for (let end = 0; end < second.length - 1; end++) {
      const cut = second.slice(0, end);
      expect(parse(whole + cut)).toEqual([entry('a'), entry('b')]);
      expect(parse(`${whole + first + cut}\0\0`)).toEqual([entry('b'), entry('\xff\n')]);
    }
  });

  it('may have been copied by an editor, and is refused if it is damaged in the middle', () => {
    const text = whole + first + second;
    for (const copy of [text, `\uFEFF${text}`, text.replaceAll('\n', '\r\n'), text.trimEnd()])
      expect(parse(copy)).toEqual([entry('b', 'off'), entry('\xff\n'), entry('c')]);
    expect(parse(whole + first.replace('on', 'no') + second)).toMatch(/checksum of an appended/);
  });
});

describe('whole tables are compared', () => {
  it('with a node that joins, and with one that returns after the others have restarted', () => {
    const site = siteWith(100, 1);
    site.nodes[2].kill();
    site.run(0, 'ACL DELUSER tenant1');
    for (const i of [0, 1]) site.nodes[i].kill();
    for (const i of [0, 1, 2]) site.nodes[i].start();
    site.advance(SETTLE_MS);
    site.meet(3);
    site.advance(SETTLE_MS);
    expect(new Set(site.users([0, 1, 2, 3])).size).toBe(1);
    expect(site.rules('tenant1')).toEqual(site.all(null));
  });

  it('with a member that does not say that it keeps a log', () => {
    let id = 0;
    const table = new EntryTable(() => ++id);
    table.change(new Map([['a', 'on']]), 1);
    const sent: DefinitionMessage[] = [];
    const exchange = new Exchange(table, (_, message) => sent.push(message) > 0);
    exchange.receive(0, 'old', { kind: 'ask', digest: 'ff' });
    expect(sent.at(-1)).toEqual({ kind: 'fetch', from: '', ids: [1] });
  });
});
