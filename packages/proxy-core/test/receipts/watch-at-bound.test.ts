// A transaction with WATCH cannot be sent again. So the large replies of other clients may delay it, but must not make EXEC answer null.

import { expect, it } from 'vitest';
import { durableShard } from '../support/durable-shard.ts';
import { shown } from '../support/operator.ts';
import { VirtualClient } from '../support/virtual-proxy.ts';

const RECEIPTS = 'SLOTMESH.RECEIPTS';
const PAGE_BYTES = 4_300_000;
const bytesOf = (size: number): Uint8Array => new Uint8Array(size).fill(0x78);

/** A watcher that has run one transaction, and other clients whose replies each fill the proxy's bound. */
function crowdedProxy(delayMs: number) {
  const scene = durableShard({}, { appendonly: 'no' });
  const [watcher, ...others] = Array.from({ length: 5 }, () => scene.connect());
  scene.cluster.call(0, 'SET', 'page', bytesOf(PAGE_BYTES));
  others[0].call('INCR', 'opened');
  watcher.call('WATCH', 'n');
  expect(exec(watcher, ['INCR', 'n'])).toEqual([1]);
  const crowd = (): void => {
    scene.cluster.setDelay(0, delayMs);
    for (const other of others) other.send('GETEX', 'page', 'EX', '1000');
    scene.cluster.advance(delayMs + 1);
    const { receipts } = scene.cluster.nodes[0].server.processor.dataset;
    expect(receipts.usedBytes).toBeGreaterThan(PAGE_BYTES);
  };
  return { scene, watcher, others, crowd };
}

function send(client: VirtualClient, commands: (string | Uint8Array)[][]): void {
  for (const words of [['MULTI'], ...commands, ['EXEC']]) client.send(...words);
}

function replyToExec(client: VirtualClient, commandCount: number): unknown {
  for (let i = 0; i <= commandCount; i++) client.next();
  return shown(client.next());
}

function exec(client: VirtualClient, ...commands: (string | Uint8Array)[][]): unknown {
  send(client, commands);
  return replyToExec(client, commands.length);
}

it('EXEC runs after a wait that other writes do not outlast', () => {
  const { watcher, others, crowd } = crowdedProxy(200);
  watcher.call('WATCH', 'n');
  crowd();
  expect(exec(watcher, ['INCR', 'n'])).toEqual([2]);
  for (const other of others) expect(other.next()).toHaveLength(PAGE_BYTES);
});

it('EXEC runs although its WATCH has had such a wait', () => {
  const { watcher, crowd } = crowdedProxy(200);
  crowd();
  watcher.call('WATCH', 'n');
  expect(exec(watcher, ['INCR', 'n'])).toEqual([2]);
});

it.each(['node', 'proxy'])('EXEC runs although the %s stalls while it waits', (which) => {
  const { scene, watcher, crowd } = crowdedProxy(20);
  watcher.call('WATCH', 'n');
  crowd();
  send(watcher, [['INCR', 'n']]);
  scene.cluster.advance(150);
  const stalled = which === 'node' ? scene.cluster.nodes[0] : scene.proxy.process!;
  stalled.pause();
  scene.cluster.advance(1000);
  stalled.resume();
  expect(replyToExec(watcher, 1)).toEqual([2]);
});

it('a transaction runs that is larger than the commands that may wait', () => {
  const { watcher, crowd } = crowdedProxy(20);
  watcher.call('WATCH', 'n');
  crowd();
  const sets = Array.from({ length: 20 }, () => ['SET', 'k', bytesOf(500_000)]);
  expect(exec(watcher, ...sets)).toEqual(sets.map(() => 'OK'));
});

it('EXEC answers null if a key changes while it waits', () => {
  const { scene, watcher, crowd } = crowdedProxy(200);
  watcher.call('WATCH', 'n');
  crowd();
  send(watcher, [['INCR', 'n']]);
  scene.cluster.advance(100);
  scene.cluster.connect(0).send(['SET', 'n', '7'], () => 0);
  expect([replyToExec(watcher, 1), watcher.call('GET', 'n')]).toEqual([null, '7']);
});

it('a transaction that waits does not outlive a client that gives up', () => {
  const { scene, watcher, others, crowd } = crowdedProxy(20);
  watcher.call('WATCH', 'n');
  crowd();
  send(watcher, [['SET', 'n', 'old']]);
  scene.cluster.advance(100);
  watcher.connection.halfClose();
  for (const other of others) other.next();
  expect(others[0].call('GET', 'n')).toBe('1');
});

it('EXEC waits within the bound, and runs although another link has broken unnoticed', () => {
  const { cluster } = durableShard({}, { appendonly: 'no' });
  const [broken, watcher] = [0, 1].map(() => {
    const link = new VirtualClient(cluster, cluster.nodes[0]);
    link.call(RECEIPTS, 'OPEN', '30');
    link.send(RECEIPTS, 'ACK', '0', 'FROM', 'a');
    return link;
  });
  cluster.call(0, 'SET', 'page', bytesOf(PAGE_BYTES));
  watcher.call('WATCH', 'n');
  broken.call('GETEX', 'page', 'EX', '1000');
  send(watcher, [['INCR', 'n']]);
  cluster.advance(300);
  expect(cluster.call(0, 'GET', 'n')).toBe(null);
  expect(replyToExec(watcher, 1)).toEqual([1]);
});

it('a link whose own reply was unacknowledged for too long still runs a watched transaction', () => {
  const { cluster } = durableShard({}, { appendonly: 'no' });
  const open = (): VirtualClient => {
    const link = new VirtualClient(cluster, cluster.nodes[0]);
    link.call(RECEIPTS, 'OPEN', '30');
    link.send(RECEIPTS, 'ACK', '0', 'FROM', 'a');
    return link;
  };
  const link = open();
  cluster.call(0, 'RPUSH', 'jobs', bytesOf(PAGE_BYTES));
  link.call('BLPOP', 'jobs', '0');
  cluster.advance(1000);
  open().call('PING');
  link.send(RECEIPTS, 'ACK', '1');
  link.call('WATCH', 'n');
  expect(exec(link, ['INCR', 'n'])).toEqual([1]);
});
