// No command takes a serving shard down, founds a second cluster, or acts on another node than it means.

import { SlotSet } from '@slotmesh/crc16-slots';
import { ReplyError } from '@slotmesh/resp';
import { NoReply, PeerIdentity } from '@slotmesh/slot-migration';
import { describe, expect, it } from 'vitest';
import { type AdminCommand, checkHealth } from '../../src/index.ts';
import { QUICK, Site } from './site.ts';

const MINIMUM = { 'min-replicas-to-write': '1' };
const IMPATIENT = { patienceMs: 1000 };

const removal = (site: Site, node: number): AdminCommand => ({
  name: 'remove-node',
  node: site.name(node),
});
const promotion = (site: Site, node: number, mode: 'safe' | 'takeover' = 'safe'): AdminCommand => ({
  name: 'failover',
  node: site.name(node),
  becomes: 'primary',
  mode,
});

function expectRefusal(site: Site, command: AdminCommand, reason: RegExp): void {
  site.onChange = (change) => expect.unreachable(change);
  expect(() => site.operate(command)).toThrow(reason);
  site.onChange = () => undefined;
}

/** `x1`: in zone x, on machine x1. */
function place(site: Site, names: string): Site {
  for (const [node, name] of names.split(' ').entries()) {
    site.call(
      node,
      'CONFIG',
      'SET',
      'cluster-announce-machine',
      name,
      'availability-zone',
      name[0],
    );
  }
  return site;
}

describe('remove-node', () => {
  it('refuses a keeper beside a dead one, and takes the dead one', () => {
    const site = Site.durable(1, 2);
    site.kill(2);
    site.servers.advance(2000);
    expectRefusal(site, removal(site, 1), /too few working keepers.*Bring back 10.0.0.3/);
    site.operate(removal(site, 2));
    expect(site.lines.at(-1)).toMatch(/fewer than 3 nodes/);
    expectRefusal(site, removal(site, 1), /too few working keepers.*Add a node/);
    site.fill(3)();
  });

  it('refuses the keeper of another shard whose replica has just died', () => {
    const site = Site.durable(3, 1, { 'cluster-node-timeout': '15000' });
    expect(site.call(0, 'INFO', 'slotmesh')).toMatch(new RegExp(`keepers:.*${site.id(4)}`));
    site.kill(3);
    expectRefusal(site, removal(site, 4), /the shard of 10.0.0.1:6379 has too few/);
  });

  it('refuses the keeper that a shard needs to replace its dead primary', () => {
    const site = Site.durable(3, 1, { 'cluster-replica-no-failover': 'yes' });
    site.kill(0);
    site.seed = 1;
    expectRefusal(site, removal(site, 4), /the shard of 10.0.0.4:6379 has too few/);
  });

  it('refuses any node while no node of a durable shard answers, because it may be a keeper', () => {
    const site = Site.durable(3, 1, { 'cluster-node-timeout': '15000' });
    expect(site.call(0, 'INFO', 'slotmesh')).toMatch(new RegExp(`keepers:.*${site.id(4)}`));
    site.kill(0, 3);
    site.seed = 1;
    expectRefusal(site, removal(site, 4), /no node of the shard of 10.0.0.1:6379 answers/);
  });

  it('refuses a keeper that only the tool cannot reach', () => {
    const site = Site.durable(1, 2);
    site.kill(2);
    site.route = (address) => (address.host === site.address(1).host ? null : address);
    expectRefusal(site, removal(site, 1), /too few working keepers/);
  });

  it('stops if a keeper dies after the plan was shown', () => {
    const site = Site.durable(1, 2);
    const plan = site.run(site.admin(IMPATIENT).plan(removal(site, 1)));
    site.kill(2);
    expect(() => site.run(plan.start!())).toThrow(/too few working keepers/);
    site.fill(3)();
  });
});

describe('min-replicas-to-write', () => {
  it('keeps the last replica in its shard', () => {
    const site = Site.formed(2, 1, MINIMUM);
    const reason = /has 0 replicas, and its min-replicas-to-write is 1/;
    const single = Site.formed(1, 1, MINIMUM);
    expectRefusal(single, removal(single, 1), reason);
    const change = { name: 'add-node', address: site.address(2), replicaOf: site.name(1) } as const;
    expectRefusal(site, change, reason);
  });

  it.each([
    ['formed', 2, 'yes'],
    ['formed', 2, 'no'],
    ['durable', 3, 'yes'],
  ] as const)(
    'empties a shard before its last replica leaves: %s, %i, migration %s',
    (form, shards, migrates) => {
      const site = Site[form](shards, 1, {
        ...MINIMUM,
        'cluster-allow-replica-migration': migrates,
      });
      const checkKeys = site.fill(20);
      site.operate(removal(site, shards + 1));
      expect(site.lines.join('\n')).toMatch(/1\. Move .*Reset .*its slots move away first/s);
      checkKeys();
      site.fill(20)();
      site.operate(removal(site, 1));
      expect(String(site.call(0, 'CLUSTER', 'INFO'))).toContain(`known_nodes:${2 * shards - 2}`);
    },
  );

  it('does not empty a shard whose other replica is down', () => {
    const site = Site.formed(2, 2, MINIMUM);
    const [, dead, last] = site.shards()[0].split(/[+:]/).map(Number);
    site.kill(dead);
    expectRefusal(site, removal(site, last), /its min-replicas-to-write is 1/);
  });

  it('gives the slots of a removed node only to primaries that take writes', () => {
    const site = Site.empty(5, MINIMUM);
    site.operate(
      { name: 'create', replicas: 1 },
      { seeds: [0, 1, 2, 3].map((i) => site.address(i)) },
    );
    site.operate({ name: 'add-node', address: site.address(4), replicaOf: null });
    site.operate(removal(site, 1));
    expect(site.shards()).toContain('0+2+3:16384');
  });

  it('keeps slots from a primary without replicas', () => {
    const site = Site.empty(3, MINIMUM);
    site.operate({ name: 'create', replicas: 1 }, { seeds: [0, 1].map((i) => site.address(i)) });
    site.operate({ name: 'add-node', address: site.address(2), replicaOf: null });
    const reason = /would refuse writes at their target/;
    expectRefusal(site, { name: 'rebalance', weights: [] }, reason);
    const slots = SlotSet.of(1);
    expectRefusal(site, { name: 'move', from: site.name(0), to: site.name(2), slots }, reason);
  });

  it('keeps a replica that needs more replicas from taking over', () => {
    const site = Site.formed(1, 2);
    site.call(1, 'CONFIG', 'SET', 'min-replicas-to-write', '3');
    expectRefusal(site, promotion(site, 1), /would refuse writes/);
    site.operate({ name: 'failover', node: site.name(0), becomes: 'replica', mode: 'safe' });
    expect(site.shards()).toEqual(['2+0+1:16384']);
  });
});

it('does not take the last copy out of a shard that is down', () => {
  const site = Site.formed(2, 1);
  site.kill(1);
  const change = { name: 'add-node', address: site.address(3), replicaOf: site.name(0) } as const;
  expectRefusal(site, change, /is down, and may need its data/);
});

it('does not abandon a primary that only the tool cannot reach', () => {
  const site = Site.formed(3);
  site.route = (address) => (address.host === site.address(2).host ? null : address);
  expectRefusal(site, { name: 'fix', abandonUnreachable: true }, /other nodes reach it/);
});

it('warns that few shards have no failover without durable writes', () => {
  const site = Site.durable(1, 2);
  site.operate({ name: 'durable', mode: 'off' });
  expect(site.lines.at(-1)).toMatch(/no replica can then take over by itself/);
});

describe('a node that knows no cluster', () => {
  it.each(['recover', 'fix'] as const)('gets no slots from %s', (name) => {
    const site = Site.durable(1, 2);
    site.kill(0);
    site.servers.nodes[0].disk.files.clear();
    site.start(0);
    expectRefusal(site, { name }, /is in no cluster, and would found a second one/);
    expect(site.findings().map(({ advice }) => advice)).not.toContainEqual(
      expect.stringMatching(/'fix'|'recover'/),
    );
  });

  it('gets none after a reset that has kept its epoch', () => {
    const site = Site.formed(1, 1);
    site.call(1, 'CLUSTER', 'RESET', 'SOFT');
    site.seed = 1;
    expectRefusal(site, { name: 'recover' }, /is in no cluster/);
  });

  it('gets no more from recover if it has kept its keys', () => {
    const site = Site.formed(2);
    site.fill(10);
    site.call(0, 'SAVE');
    site.kill(0);
    const { files } = site.servers.nodes[0].disk;
    for (const path of [...files.keys()]) if (path.includes('nodes.conf')) files.delete(path);
    site.start(0);
    site.servers.advance(100);
    expect(site.call(0, 'DBSIZE')).not.toBe(0);
    expectRefusal(site, { name: 'recover' }, /is in no cluster/);
  });
});

describe("a replica with another shard's data", () => {
  it('is not promoted', () => {
    const site = Site.formed(2, 2, QUICK);
    const [wrong, right] = [2, 4];
    site.showHistory(wrong, 1);
    expectRefusal(site, promotion(site, wrong, 'takeover'), /outside of its shard/);
    site.kill(0);
    site.seed = 1;
    const { lines } = site.run(site.admin().plan({ name: 'recover' }));
    expect(lines).toContain(`  ${site.name(wrong).text}: has the data of another shard`);
    expect(lines.join()).toContain(`Promote ${site.name(right).text}`);
  });
});

describe('an address that passes to another node', () => {
  it('gets no command that was meant for the former one', () => {
    const site = Site.formed(1, 2);
    const plan = site.run(site.admin(IMPATIENT).plan(removal(site, 1)));
    const [own, other] = [site.address(1), site.address(2)];
    const otherId = site.id(2);
    site.onRequest = (request) => {
      const isReset =
        request.kind === 'call' && request.calls.some(({ command }) => command[1] === 'RESET');
      site.route = (address) => (isReset && address.host === own.host ? other : address);
    };
    expect(() => site.run(plan.start!())).toThrow(/another node has its address/);
    expect(site.shards()).toEqual(['0+1+2:16384']);
    expect(site.id(2)).toBe(otherId);
  });

  it('is not added in place of the node that was shown', () => {
    const site = Site.empty(3);
    for (const node of [0, 2]) {
      site.operate({ name: 'create', replicas: 0 }, { seeds: [site.address(node)] });
    }
    const command = { name: 'add-node', address: site.address(1), replicaOf: null } as const;
    const plan = site.run(site.admin().plan(command));
    site.route = (address) => (address.host === site.address(1).host ? site.address(2) : address);
    expect(() => site.run(plan.start!())).toThrow(/another node has the address/);
  });

  it('is not the target of another MIGRATE', () => {
    const site = Site.formed(3);
    for (const key of ['{b}1', '{b}2', '{b}3']) site.call(0, 'SET', key, '1');
    const slots = SlotSet.of(site.call(0, 'CLUSTER', 'KEYSLOT', 'b') as number);
    const target = site.address(1).host;
    const batches: string[] = [];
    site.onChange = (change) => {
      if (!change.includes(' MIGRATE ')) return;
      batches.push(change);
      site.route = (address) => (address.host === target ? site.address(2) : address);
    };
    const limits = { ...IMPATIENT, isKeyByKey: true, keysPerMigrate: 1, keysPerSecond: 5 };
    const command = { name: 'move', from: site.name(0), to: site.name(1), slots } as const;
    expect(() => site.operate(command, limits)).toThrow(/does not answer/);
    expect(batches).toHaveLength(1);
  });

  it('is noticed by a user who may not run CLUSTER MYID', () => {
    const table = new TextEncoder().encode('b :1@2 master - 0\na :1@2 myself,master - 0\n');
    const verdictFor = (node: string) => {
      const check = new PeerIdentity().check([{ node }]);
      expect(check.next().value).toEqual(['CLUSTER', 'MYID']);
      expect(check.next(new ReplyError('NOPERM')).value).toEqual(['CLUSTER', 'NODES']);
      return check.next(table).value;
    };
    expect(verdictFor('a')).toBeNull();
    expect(verdictFor('b')).toEqual(new NoReply('another node has its address: a'));
  });
});

describe('places', () => {
  it('decide the shard of a new replica', () => {
    const site = place(Site.empty(4), 'x1 x2 y1 x1');
    site.operate({ name: 'create', replicas: 0 }, { seeds: [0, 1, 2].map((i) => site.address(i)) });
    site.operate({ name: 'add-node', address: site.address(3), replicaOf: 'any' });
    expect(site.shards()).toContainEqual(expect.stringMatching(/^2\+3:/));
  });

  it('are findings only on request, if the addresses do not show them', () => {
    const site = place(Site.formed(3, 1), 'x1 x2 x3 x1 x3 x2');
    const nodes = site.run(site.admin().nodes());
    expect(checkHealth(nodes, { hosts: true })).toEqual([]);
    expect(checkHealth(nodes, { hosts: true, machines: true })).toMatchObject([
      { message: expect.stringContaining('The loss of machine x1 would take the shard of') },
    ]);
  });
});
