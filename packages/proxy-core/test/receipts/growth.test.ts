// Receipts leave nothing behind on a node, however many links have come and gone.

import { expect, it } from 'vitest';
import { utf8Text } from '../../src/runtime/bytes.ts';
import { oneShard } from '../support/single-shard.ts';
import type { VirtualProxy } from '../support/virtual-proxy.ts';

const BLOCKED_CLIENTS = 10_000;
const DEATHS = 1000;
const SETTINGS = { retrySeconds: 5, nodeTimeoutSeconds: 5, maxClients: 2 * BLOCKED_CLIENTS };
/** A link's receipts outlast its connection by both times of the proxy and ten seconds. */
const KEPT_MS = 20_000;

function durableShard(): VirtualProxy {
  const scene = oneShard('ON', SETTINGS);
  expect(scene.cluster.call(0, 'CONFIG', 'SET', 'maxclients', `${SETTINGS.maxClients}`)).toBe('OK');
  expect(scene.cluster.call(0, 'CLUSTER', 'DURABLE', 'ON')).toBe('OK');
  scene.cluster.advance(5000);
  return scene;
}

/** A field of INFO at each node, the primary first. */
function fieldOf({ cluster }: VirtualProxy, name: string): number[] {
  const line = new RegExp(`^${name}:(\\d+)`, 'm');
  return cluster.nodes.map((_, i) =>
    Number(line.exec(utf8Text(cluster.call(i, 'INFO', 'clients', 'slotmesh') as Uint8Array))?.[1]),
  );
}

function expectNothingLeft(scene: VirtualProxy): void {
  scene.proxy.kill();
  scene.cluster.advance(KEPT_MS + 5000);
  for (const name of ['receipt_links', 'receipt_bytes', 'blocked_clients'])
    expect(fieldOf(scene, name), name).toEqual([0, 0, 0]);
  // The client that asks, and at a replica the link to its primary.
  expect(fieldOf(scene, 'connected_clients')).toEqual([1, 2, 2]);
}

it('10,000 blocked clients keep one receipt each while they pop, and none after their proxy has died', () => {
  const scene = durableShard();
  const producer = scene.connect();
  const clients = Array.from({ length: BLOCKED_CLIENTS }, () => scene.connect());
  const block = (): void => {
    for (const client of clients) client.send('BLPOP', 'jobs', '0');
    scene.cluster.advance(1000);
    expect(fieldOf(scene, 'blocked_clients')[0]).toBe(BLOCKED_CLIENTS);
  };
  const bytesAfterRound = (): number[] => {
    const jobs = clients.map((_, i) => String(i).padStart(100));
    producer.call('RPUSH', 'jobs', ...jobs);
    expect(new Set(clients.map((client) => String(client.next()))).size).toBe(BLOCKED_CLIENTS);
    block();
    return fieldOf(scene, 'receipt_bytes');
  };
  block();
  expect(Math.min(...fieldOf(scene, 'receipt_links'))).toBeGreaterThanOrEqual(BLOCKED_CLIENTS);
  const [first] = bytesAfterRound();
  expect(first).toBeGreaterThan(0);
  // Numbers in the notes can take a byte more.
  for (const bytes of bytesAfterRound()) expect(bytes).toBeLessThan(1.1 * first);
  expectNothingLeft(scene);
}, 300_000);

it('a proxy that dies 1,000 times leaves only the receipts of its last lives', () => {
  const scene = durableShard();
  const lifeMs = 200;
  for (let death = 1; death <= DEATHS; death++) {
    scene.connect().send('BLPOP', 'empty', '0');
    const client = scene.connect();
    expect(client.call('INCR', 'n')).toBe(death);
    scene.cluster.advance(lifeMs);
    scene.proxy.kill();
    scene.proxy.start();
    if (death % 250 !== 0) continue;
    // Each life has opened two links that write. The sweep comes once a second.
    for (const links of fieldOf(scene, 'receipt_links')) {
      expect(links).toBeGreaterThan(0);
      expect(links).toBeLessThanOrEqual((2 * (KEPT_MS + 2000)) / lifeMs);
    }
  }
  expectNothingLeft(scene);
}, 300_000);
