import { expect, it } from 'vitest';
import { library, NODE_TIMEOUT_MS, SETTLE_MS, Site } from './site.ts';

const fullSyncs = (site: Site): number =>
  site.lines.filter((line) => /full resync/i.test(line)).length;

it('every command that changes libraries reaches all primaries and their replicas', () => {
  const site = new Site({ primaries: 2, replicas: 2 });
  const syncs = fullSyncs(site);
  const after = (node: number, line: string, ...more: (string | Uint8Array)[]): unknown[] => {
    expect(site.run(node, line, ...more)).not.toMatch(/^-/);
    site.advance(10);
    const results = [site.results('a'), site.results('b')];
    expect(results).toEqual(results.map(([first]) => site.all(first)));
    return results.map(([first]) => first);
  };
  expect(after(0, 'FUNCTION LOAD', library('a', 1))).toEqual(['1', null]);
  const dump = site.call(1, 'FUNCTION', 'DUMP') as Uint8Array;
  expect(after(1, 'FUNCTION LOAD REPLACE', library('a', 2))).toEqual(['2', null]);
  expect(after(1, 'FUNCTION LOAD', library('b', 3))).toEqual(['2', '3']);
  expect(after(0, 'FUNCTION RESTORE', dump, 'REPLACE')).toEqual(['1', '3']);
  expect(after(0, 'FUNCTION DELETE a')).toEqual([null, '3']);
  expect(after(1, 'FUNCTION RESTORE', dump, 'FLUSH')).toEqual(['1', null]);
  expect(after(0, 'FUNCTION FLUSH')).toEqual([null, null]);
  const client = site.connect(0);
  site.ask(client, 'MULTI');
  for (const name of ['a', 'b']) site.ask(client, 'FUNCTION LOAD', library(name, 4));
  site.ask(client, 'FUNCTION DELETE a');
  expect(site.ask(client, 'EXEC')).toEqual(['a', 'b', 'OK']);
  expect(after(0, 'PING')).toEqual([null, '4']);
  expect(syncs).toBeGreaterThan(0);
  expect(fullSyncs(site)).toBe(syncs);
});

it('a client may still send its command to each primary', () => {
  const site = new Site({ primaries: 2, replicas: 2 });
  const onBoth = (line: string, ...more: (string | Uint8Array)[]) =>
    [0, 1].map((node) => site.run(node, line, ...more));
  expect(onBoth('FUNCTION LOAD', library('a', 1))).toEqual(['a', 'a']);
  expect(site.run(1, 'FUNCTION LOAD', library('a', 2))).toBe("-ERR Library 'a' already exists");
  const dump = site.call(0, 'FUNCTION', 'DUMP') as Uint8Array;
  expect(onBoth('FUNCTION DELETE a')).toEqual(['OK', 'OK']);
  expect(site.run(0, 'FUNCTION DELETE b')).toBe('-ERR Library not found');
  expect(onBoth('FUNCTION RESTORE', dump)).toEqual(['OK', 'OK']);
  site.advance(10);
  expect(site.results('a')).toEqual(site.all('1'));
  expect(site.run(3, 'INFO replication')).toContain('master_link_status:up');
});

it('a promoted replica gets what its primary has missed, and so does a new primary', () => {
  const site = new Site({ replicas: 1, spares: 1 });
  site.run(1, 'FUNCTION LOAD', library('old', 1));
  site.nodes[0].kill();
  site.run(1, 'FUNCTION LOAD', library('new', 2));
  site.run(1, 'FUNCTION DELETE old');
  expect([site.results('old', [3]), site.results('new', [3])]).toEqual([['1'], [null]]);
  site.advance(4 * NODE_TIMEOUT_MS);
  site.nodes[0].start();
  site.advance(SETTLE_MS);
  site.meet(4);
  site.advance(SETTLE_MS);
  expect(site.results('old', [0, 3, 4])).toEqual([null, null, null]);
  expect(site.results('new', [0, 3, 4])).toEqual(['2', '2', '2']);
});

it.each(['no', 'yes'])(
  'a deleted library does not return from a file: appendonly %s',
  (appendonly) => {
    const site = new Site({ directives: { appendonly } });
    site.run(0, 'FUNCTION LOAD', library('old', 1));
    site.run(0, 'FUNCTION LOAD', library('kept', 2));
    site.run(2, 'SAVE');
    site.advance(SETTLE_MS);
    site.nodes[2].kill();
    site.run(0, 'FUNCTION DELETE old');
    site.nodes[2].start();
    site.advance(SETTLE_MS);
    expect(site.results('old')).toEqual(site.all(null));
    expect(site.results('kept')).toEqual(site.all('2'));
    if (appendonly === 'no') return;
    const files = [...site.nodes[2].disk.files.keys()].filter((path) => path.includes('incr'));
    const text = files.map((path) => site.read(2, path.slice(1))).join('');
    expect(text).toMatch(/name=old.*name=kept.*DELETE\r\n\$3\r\nold/s);
  },
);

it('a primary changes no library while its writes are paused', () => {
  const site = new Site({ primaries: 2 });
  site.run(1, 'CLIENT PAUSE 5000 WRITE');
  site.run(0, 'FUNCTION LOAD', library('a', 1));
  expect(site.results('a')).toEqual(['1', null]);
  site.advance(6000);
  expect(site.results('a')).toEqual(['1', '1']);
});

it('of two libraries with the same function, all nodes load the newer one', () => {
  const site = new Site({ replicas: 1 });
  site.isolate(2);
  site.run(0, 'FUNCTION LOAD', library('first', 1, 'f'));
  site.run(2, 'FUNCTION LOAD', library('second', 2, 'f'));
  site.heal();
  expect(site.results('f')).toEqual(site.all('2'));
  expect(site.field(0, 'cluster_functions_left_out')).toBe('1');
  expect(site.lines).toContain(
    '0: cluster-sync-functions leaves "first" out: "Function f already exists"',
  );
  site.run(1, 'FUNCTION DELETE second');
  site.advance(10);
  expect(site.results('f')).toEqual(site.all('1'));
  expect(site.field(0, 'cluster_functions_left_out')).toBe('0');
});

it('large libraries with any bytes travel in batches, up to the limit', () => {
  const site = new Site({ primaries: 2, spares: 1 });
  const padded = (name: string, bytes: number) =>
    Buffer.from(`${library(name, name)} --[[${'\0\xff"'.repeat(bytes / 3)}]]`, 'latin1');
  for (const name of ['a', 'b', 'c']) site.run(0, 'FUNCTION LOAD', padded(name, 150_000));
  expect(site.run(0, 'FUNCTION LOAD', padded('d', 1_200_000))).toMatch(
    /at most 1048576 bytes each/,
  );
  expect(site.run(0, 'CLUSTER SETTINGS STORE')).toBe('OK');
  site.advance(SETTLE_MS);
  expect(site.run(0, 'FUNCTION LOAD', padded('d', 17 * 2 ** 20))).toBe('d');
  expect(site.run(0, 'FUNCTION LOAD', padded('e', 21 * 2 ** 20))).toMatch(
    /at most 62914560 bytes each/,
  );
  site.meet(2);
  site.advance(SETTLE_MS);
  const codes = (node: number) => [...site.nodes[node].server.processor.functionCodes].sort();
  expect(codes(2).length).toBe(4);
  expect(codes(2).join() === codes(0).join()).toBe(true);
});
