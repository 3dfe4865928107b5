// CLUSTER DURABLE, and what the mode refuses.

import { describe, expect, it } from 'vitest';
import { CLOSED, DurableCluster, P, R1, R2 } from '../support/durable-cluster.ts';

const nodesConfOf = (cluster: DurableCluster, node: number): string =>
  new TextDecoder().decode(cluster.nodes[node].disk.files.get('/nodes.conf'));

describe('CLUSTER DURABLE', () => {
  it('leaves no trace in a cluster that has never used it', () => {
    const cluster = new DurableCluster({ isOn: false });
    cluster.advance(3000);
    expect(cluster.ask(P, 'CLUSTER DURABLE STATUS')).toEqual(['durable_mode', 'off']);
    expect(cluster.ask(P, 'CLUSTER DURABLE OFF')).toBe('OK');
    expect(`${cluster.ask(P, 'INFO everything')}${nodesConfOf(cluster, P)}`).not.toMatch(
      /durable_|-durable/,
    );
    expect(cluster.ask(P, 'CLUSTER INFO')).not.toContain('messages_module');
  });

  it('says why it cannot start', () => {
    const cluster = new DurableCluster({ isOn: false });
    const refusal = (node = P) => String(cluster.ask(node, 'CLUSTER DURABLE ON'));
    cluster.advance(1000);
    expect(refusal(R1)).toMatch(/primary with slots/);
    cluster.ask(P, 'CONFIG SET maxmemory-policy allkeys-lru');
    expect(refusal()).toMatch(/maxmemory-policy noeviction: eviction deletes/);
    cluster.ask(P, 'CONFIG SET maxmemory-policy noeviction');
    cluster.ask(P, `CLUSTER SETSLOT 5 MIGRATING ${cluster.idOf(1)}`);
    expect(refusal()).toMatch(/slots are moving/);
    cluster.ask(P, 'CLUSTER SETSLOT 5 STABLE');
    const id = cluster.idOf(R2);
    cluster.kill(R2);
    cluster.advance(100);
    expect(refusal()).toContain(`${id} is unreachable`);
  });

  it('promises nothing until every replica is a member, and the replica says why it is none', () => {
    const cluster = new DurableCluster({ isOn: false });
    cluster.ask(R2, 'CONFIG SET replica-read-only no');
    cluster.until(() => cluster.ask(P, 'CLUSTER DURABLE ON') === 'OK');
    cluster.advance(3000);
    expect(cluster.status(P)).toMatchObject({ mode: 'starting', stall: 'starting' });
    expect(cluster.status(P).stall_reason).toContain(cluster.idOf(R2));
    expect(cluster.ask(R2, 'CONFIG SET replica-read-only yes')).toBe('OK');
    cluster.until(() => cluster.status(P).mode === 'on');
    expect(cluster.ask(P, 'INFO slotmesh')).toContain('durable_member_count:3');
  });

  it('refuses to move slots key by key, and harmful settings, until it is turned off', () => {
    const cluster = new DurableCluster();
    const target = cluster.idOf(1);
    const orders: [number, string][] = [
      [P, `CLUSTER SETSLOT 20 MIGRATING ${target}`],
      [1, `CLUSTER SETSLOT 20 NODE ${target}`],
      [P, 'CLUSTER DELSLOTS 30'],
      [1, 'CLUSTER DELSLOTS 30'],
      [1, 'CLUSTER ADDSLOTS 30'],
      [P, 'CLUSTER FLUSHSLOTS'],
      [P, 'CLUSTER RESET'],
      [P, 'CLUSTER DURABLE ACCEPT-LOSS'],
      [R1, 'CLUSTER DURABLE ACCEPT-LOSS'],
      [R1, 'CONFIG SET maxmemory-policy volatile-lru'],
      [R1, 'CONFIG SET replica-read-only no'],
    ];
    for (const [node, order] of orders) {
      expect(String(cluster.ask(node, order)), order).toMatch(/ERR .*durable writes/i);
    }
    for (const node of [P, 1]) expect(cluster.ask(node, 'CLUSTER DURABLE OFF')).toBe('OK');
    cluster.advance(100);
    expect(cluster.shard.map((node) => cluster.status(node).mode)).toEqual(['off', 'off', 'off']);
    expect(cluster.ask(P, `CLUSTER MIGRATESLOTS SLOTSRANGE 0 10 NODE ${target}`)).toBe('OK');
    cluster.advance(3000);
    cluster.nodes[R1].pause();
    const replies = cluster.send(P, 'SET b 1');
    expect(cluster.until(() => replies.length === 1)).toBeLessThan(20);
    cluster.nodes[R1].resume();
    for (const node of [P, 1]) expect(cluster.ask(node, 'CLUSTER DURABLE ON')).toBe('OK');
    cluster.until(() => cluster.status(P).mode === 'on' && cluster.status(1).mode === 'on');
    expect(nodesConfOf(cluster, 2)).not.toContain(':off:');
  });

  it('does not start a node of the shard with a harmful setting', () => {
    const cluster = new DurableCluster();
    cluster.kill(R1);
    cluster.nodes[R1].configure({ 'maxmemory-policy': 'allkeys-lru' });
    let message = '';
    cluster.nodes[R1].start((error) => {
      message = error?.message ?? '';
    });
    cluster.advance(10);
    expect(message).toMatch(/durable writes, which need maxmemory-policy noeviction/);
  });

  it('starts a replica again that has joined the shard with a harmful setting', () => {
    const cluster = new DurableCluster({ isOn: false });
    cluster.ask(R2, 'CONFIG SET maxmemory-policy allkeys-lru');
    cluster.nodes[R2].configure({ 'maxmemory-policy': 'allkeys-lru' });
    expect(cluster.ask(R2, `CLUSTER REPLICATE ${cluster.idOf(1)}`)).toBe('OK');
    cluster.advance(5000);
    cluster.until(() => cluster.ask(P, 'CLUSTER DURABLE ON') === 'OK');
    cluster.until(() => cluster.status(P).mode === 'on');
    expect(cluster.ask(R2, `CLUSTER REPLICATE ${cluster.idOf(P)}`)).toBe('OK');
    cluster.until(() => cluster.status(R2).stall === 'setting');
    cluster.advance(1000);
    cluster.stop(R2);
    cluster.start(R2);
    cluster.until(() => cluster.nodes[R2].isAnswering);
    expect(cluster.status(R2)).toMatchObject({ role: 'outsider', stall: 'setting' });
    expect(cluster.ask(R2, 'CONFIG SET maxmemory-policy noeviction')).toBe('OK');
    expect(cluster.settled(3)).toBe(P);
  });

  it('lets a replica leave only while its leader has the data', () => {
    const cluster = new DurableCluster();
    const [other, former] = [cluster.idOf(1), cluster.idOf(R2)];
    expect(cluster.ask(R2, 'CLUSTER RESET SOFT')).toBe('OK');
    expect(cluster.idOf(R2)).not.toBe(former);
    expect(nodesConfOf(cluster, R2)).not.toContain('slotmesh-durable');
    cluster.until(() => !cluster.status(P).keepers.includes(former));
    cluster.holdBack(R1);
    cluster.kill(P);
    cluster.advance(100);
    for (const order of [
      `CLUSTER REPLICATE ${other}`,
      'CLUSTER REPLICATE NO ONE',
      'CLUSTER RESET',
    ]) {
      expect(String(cluster.ask(R1, order))).toMatch(/last copy/);
    }
  });

  it('closes the connections whose replies wait when a founding resets the node', () => {
    const cluster = new DurableCluster();
    cluster.nodes[R1].pause();
    const replies = cluster.send(P, 'DEL b');
    cluster.advance(20);
    expect(replies).toEqual([]);
    const node = cluster.nodes[P].server.cluster;
    node.automation = { isFounding: true };
    const outcome = node.execute({ kind: 'reset', hard: true });
    node.automation = null;
    expect(outcome).toMatchObject({ ok: true });
    cluster.advance(20);
    expect(replies).toEqual([CLOSED]);
  });

  it('refuses a failover at a new replica that has not received the record', () => {
    const cluster = new DurableCluster();
    const [primary, former] = [cluster.idOf(P), cluster.idOf(R2)];
    cluster.ask(P, 'SET b 1');
    cluster.ask(R2, 'CLUSTER RESET HARD');
    cluster.until(() => !cluster.status(P).keepers.includes(former));
    for (const node of cluster.nodes.keys()) if (node !== P) cluster.setCut(R2, node, true);
    cluster.ask(R2, `CLUSTER MEET ${cluster.places[P].host} ${cluster.places[P].port}`);
    cluster.until(() => cluster.ask(R2, `CLUSTER REPLICATE ${primary}`) === 'OK');
    cluster.kill(P);
    expect(cluster.status(R2).mode).toBe('off');
    for (const mode of ['FORCE', 'TAKEOVER']) {
      const reply = cluster.ask(R2, `CLUSTER FAILOVER ${mode}`);
      expect(String(reply)).toMatch(/has not received the record/);
    }
    expect(cluster.ask(cluster.settled(1), 'GET b')).toBe('1');
  });

  it('allows a takeover after the primary has turned the mode off and died', () => {
    const cluster = new DurableCluster();
    cluster.send(P, 'CLUSTER DURABLE OFF');
    cluster.until(() => cluster.status(R1).mode === 'off');
    cluster.kill(P);
    expect(cluster.ask(R1, 'CLUSTER FAILOVER TAKEOVER')).toBe('OK');
  });

  it('frees the slots of a shard that was forgotten, once its loss is accepted', () => {
    const cluster = new DurableCluster({ replicas: 0 });
    const lost = cluster.idOf(P);
    cluster.kill(P);
    for (const node of [1, 2]) expect(cluster.ask(node, `CLUSTER FORGET ${lost}`)).toBe('OK');
    expect(cluster.ask(2, 'CLUSTER DURABLE OFF')).toBe('OK');
    cluster.until(() => cluster.status(2).mode === 'off');
    expect(String(cluster.ask(2, 'CLUSTER ADDSLOTS 0'))).toMatch(/durable writes/);
    expect(cluster.ask(1, 'CLUSTER DURABLE ACCEPT-LOSS')).toBe('OK');
    cluster.until(() => cluster.ask(2, 'CLUSTER ADDSLOTS 0') === 'OK');
    expect(cluster.status(1)).toMatchObject({ mode: 'on', term: '1' });
  });

  it('gives a keeper a new id at a soft reset, also when the mode is off again', () => {
    const cluster = new DurableCluster();
    for (const node of [0, 1, 2]) cluster.ask(node, 'CLUSTER DURABLE OFF');
    cluster.until(() => cluster.nodes[R1].server.cluster.durable.machine.liveRecords.length === 0);
    const id = cluster.idOf(R1);
    expect(cluster.ask(R1, 'CLUSTER RESET SOFT')).toBe('OK');
    expect(cluster.idOf(R1)).not.toBe(id);
  });

  it('moves a replica from one shard to another', () => {
    const cluster = new DurableCluster();
    expect(cluster.ask(R2, `CLUSTER REPLICATE ${cluster.idOf(1)}`)).toBe('OK');
    cluster.until(() => cluster.status(1).member_count === '4');
    expect(cluster.settled(2)).toBe(P);
  });
});
