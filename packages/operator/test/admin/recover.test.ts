import { SlotSet } from '@slotmesh/crc16-slots';
import { describe, expect, it } from 'vitest';
import type { AdminCommand } from '../../src/index.ts';
import { Folder } from './folder.ts';
import { QUICK, Site } from './site.ts';

const RECOVER: AdminCommand = { name: 'recover' };
const APPENDING = { appendonly: 'yes' };

const modeOf = (site: Site, node: number) =>
  (site.call(node, 'CLUSTER', 'DURABLE', 'STATUS') as string[])[1];

function dataFiles(site: Site, node: number): [string, Uint8Array][] {
  const { files } = site.servers.nodes[node].disk;
  return [...files]
    .filter(([path]) => /appendonly|\.rdb/.test(path))
    .map(([path, bytes]) => [path, bytes.slice()]);
}

function replaceData(site: Site, node: number, files: [string, Uint8Array][] = []): void {
  const { disk } = site.servers.nodes[node];
  for (const [path] of dataFiles(site, node)) disk.files.delete(path);
  for (const [path, bytes] of files) disk.files.set(path, bytes);
}

describe('a shard whose nodes have all crashed', () => {
  /** The primary has lost its files, node 1 has 10 keys, and node 2 has 20. */
  function crashed(): [Site, () => void] {
    const site = Site.durable(1, 2, APPENDING);
    site.fill(10);
    site.servers.advance(1100);
    site.kill(1);
    const expectKeys = site.fill(20);
    site.servers.advance(1100);
    site.kill(0, 2);
    replaceData(site, 0);
    site.start(0, 1, 2);
    site.servers.advance(1000);
    return [site, expectKeys];
  }

  it('says that a cache starts empty', () => {
    const site = Site.durable(1, 2, { 'slotmesh-disposable': 'yes', save: '' });
    site.kill(0, 1, 2);
    site.start(0, 1);
    site.servers.advance(10_000);
    expect(site.run(site.admin().plan(RECOVER)).lines.join()).toContain('this cache starts empty');
  });

  it('continues with the best copy, also if the tool is interrupted', () => {
    const [site, expectKeys] = crashed();
    const { lines } = site.run(site.admin().plan(RECOVER));
    expect(lines.slice(0, 5).map((line) => line.replace(/offset \d+/, 'offset N'))).toEqual([
      'The shard of slots 0-16383 is down: its primary 10.0.0.1:6379 may lack acknowledged writes. Its copies:',
      '  10.0.0.3:6379: 20 keys, offset N',
      '  10.0.0.2:6379: 10 keys, offset N',
      '  10.0.0.1:6379: 0 keys, offset N',
      'Warning: acknowledged writes that 10.0.0.3:6379 lacks are lost for good.',
    ]);
    site.operateWithKills(RECOVER);
    expectKeys();
    site.expectHealthy(2);
    expect(site.operate(RECOVER)).toBeNull();
    expect(site.lines).toEqual(['Nothing to do: no shard is down.']);
  });

  it('discards a better copy only if it is named', () => {
    const [site] = crashed();
    const [empty, older, best] = [0, 1, 2].map((node) => site.name(node));
    const refused: AdminCommand[] = [
      { name: 'recover', keep: [older] },
      { name: 'accept-loss', node: older },
      { name: 'recover', keep: [empty], discard: [older] },
    ];
    for (const command of refused) {
      expect(() => site.operate(command)).toThrow(/10.0.0.3:6379 \(20 keys.*--discard 10.0.0.3/);
    }
    expect(() => site.operate({ name: 'remove-node', node: best })).toThrow("Run 'recover' first");
    expect(() => site.operate({ name: 'durable', mode: 'off' })).toThrow("Run 'recover' first");
    site.operate({ name: 'recover', keep: [older], discard: [best] });
    site.expectHealthy(2);
    expect(site.call(2, 'DBSIZE')).toBe(10);
  });

  it('stops if a better copy returns after the operator has agreed', () => {
    const [site, expectKeys] = crashed();
    site.kill(2);
    const plan = site.run(site.admin().plan(RECOVER));
    site.start(2);
    site.servers.advance(100);
    expect(() => site.run(plan.start!())).toThrow('10.0.0.3:6379 (20 keys');
    site.operate(RECOVER);
    expectKeys();
  });
});

it.each([0, 2])('continues with node %i, the last of a single shard', (last) => {
  const site = Site.durable(1, 2);
  const expectKeys = site.fill(10);
  const lost = [0, 1, 2].filter((node) => node !== last);
  site.kill(...lost);
  site.seed = last;
  site.operateWithKills(RECOVER);
  expectKeys();
  site.start(...lost);
  site.expectHealthy(2);
  expectKeys();
});

it('promotes the replica with the most data where no election is possible', () => {
  const site = Site.formed(1, 2, QUICK);
  site.servers.setCut(0, 1, true);
  const expectKeys = site.fill(10);
  site.servers.advance(10);
  site.kill(0);
  site.seed = 1;
  expect(() => site.operate({ name: 'fix', abandonUnreachable: true })).toThrow("run 'recover'");
  site.operateWithKills(RECOVER);
  expectKeys();
});

it.each([RECOVER, { name: 'fix', abandonUnreachable: true } as const])(
  '$name gives up a lost shard, and the others keep their keys and their mode',
  (command) => {
    const site = Site.durable(3, 1);
    site.ask('SET', 'b', 'kept');
    site.kill(2, 5);
    site.operateWithKills(command);
    site.expectHealthy();
    expect([modeOf(site, 0), modeOf(site, 1), site.ask('GET', 'b')]).toEqual(['on', 'on', 'kept']);
    site.fill(10)();
  },
);

it('gives up one of two shards', () => {
  const site = Site.durable(2, 1);
  site.ask('SET', 'b', 'kept');
  site.kill(1, 3);
  site.operateWithKills(RECOVER);
  expect([site.shards(), site.ask('GET', 'b')]).toEqual([['0+2:16384'], 'kept']);
  site.fill(10)();
});

it.each([
  ['source', 0],
  ['target', 1],
])('ends a move whose %s is lost after the slots were given up', (_, lost) => {
  const site = Site.durable(4, 0);
  site.ask('SET', 'b', 'kept');
  const { machine } = site.servers.nodes[0].server.cluster!.durable!;
  const order = ['CLUSTER', 'MIGRATESLOTS', 'SLOTSRANGE', '3300', '3300', 'NODE', site.id(1)];
  site.servers.setDelay(1, 1);
  site.servers.connect(0).send(order, () => undefined);
  site.servers.time.advanceUntil(() => machine.record?.move != null, 5000);
  expect(machine.record?.move?.slots.has(3300)).toBe(true);
  site.kill(lost);
  site.seed = 2;
  site.servers.advance(1500);
  site.operateWithKills(RECOVER);
  site.expectHealthy(0);
  if (lost === 1) expect(site.ask('GET', 'b')).toBe('kept');
  expect(site.ask('SET', 'b', 'new')).toBe('OK');
});

it('changes nothing because of a primary that only the tool cannot reach', () => {
  const site = Site.formed(1, 1);
  site.seed = 1;
  site.route = (address) => (address.host === site.address(0).host ? null : address);
  site.onChange = (change) => expect.fail(change);
  expect(() => site.operate(RECOVER, { patienceMs: 3000 })).toThrow(
    'other nodes still reach 10.0.0.1:6379',
  );
});

describe('with durable writes, the runbook', () => {
  const ALWAYS = { ...APPENDING, appendfsync: 'always' };

  it.each([
    [1, 2, APPENDING],
    [3, 1, ALWAYS],
  ])('goes back to a point in time with %i primaries', (primaries, replicas, directives) => {
    const site = Site.durable(primaries, replicas, directives);
    const followers = Array.from({ length: replicas }, (_, i) => (i + 1) * primaries);
    site.ask('SET', 'b', 'good');
    site.servers.advance(1100);
    const mark = Buffer.from('# slotmesh: rolled back to an earlier point\n');
    const files = dataFiles(site, 0);
    for (const file of files)
      if (file[0].endsWith('.manifest')) file[1] = Buffer.concat([mark, file[1]]);
    site.ask('SET', 'b', 'bad');
    site.stop(...followers, 0);
    replaceData(site, 0, files);
    site.start(0, ...followers);
    site.expectHealthy(replicas);
    expect(site.ask('GET', 'b')).toBe('good');
    expect(dataFiles(site, 0).filter(([, bytes]) => Buffer.from(bytes).includes(mark))).toEqual([]);
    site.operate({ name: 'failover', node: site.name(0), becomes: 'replica', mode: 'safe' });
    expect(site.ask('GET', 'b')).toBe('good');
  });

  it('restores a shard from an RDB file', () => {
    const site = Site.durable(1, 2, { save: '3600 1' });
    site.ask('SET', 'b', 'good');
    site.call(0, 'SAVE');
    const files = dataFiles(site, 0);
    site.ask('SET', 'b', 'bad');
    site.stop(2, 1, 0);
    for (const node of [0, 1, 2]) replaceData(site, node, node === 0 ? files : []);
    site.start(0, 1, 2);
    site.operate(RECOVER);
    site.expectHealthy(2);
    expect(site.ask('GET', 'b')).toBe('good');
  });

  it('creates, replaces, upgrades, grows, shrinks, backs up and restores', () => {
    const site = Site.empty(5, { ...QUICK, ...APPENDING });
    const add = (node: number, of: number | null) =>
      site.operate({
        name: 'add-node',
        address: site.address(node),
        replicaOf: of === null ? of : site.name(of),
      });
    const demote = (node: number) =>
      site.operate({ name: 'failover', node: site.name(node), becomes: 'replica', mode: 'safe' });
    const remove = (node: number) => site.operate({ name: 'remove-node', node: site.name(node) });
    const seeds = [0, 1, 2].map((node) => site.address(node));
    site.operateWithKills({ name: 'create', replicas: 2, durable: true }, { seeds });
    site.expectHealthy(2, true);
    const expectKeys = site.fill(20);

    site.seed = 1;
    add(3, 0);
    demote(0);
    remove(0);
    site.kill(0);
    for (const node of [1, 2, 3]) {
      demote(node);
      site.stop(node);
      site.start(node);
      site.expectHealthy(2, true);
    }
    add(4, null);
    site.operate({
      name: 'move',
      from: site.name(Number.parseInt(site.shards()[0], 10)),
      to: site.name(4),
      slots: SlotSet.parse('0-199'),
    });
    const folder = new Folder();
    site.operate({ name: 'backup', folder });
    remove(4);
    site.expectHealthy(2, true);
    expectKeys();

    const spare = Site.durable(1, 2);
    spare.operate({ name: 'restore', folder });
    expect([spare.call(0, 'DBSIZE'), spare.ask('GET', 'key 7')]).toEqual([20, 'of key 7']);
  });
});
