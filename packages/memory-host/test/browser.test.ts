// The same bundle runs a whole cluster in Node.js and in a browser.

import { runInThisContext } from 'node:vm';
import { beforeAll, expect, it } from 'vitest';
import { type Bundle, bundle, runInBrowser } from '../../../scripts/testing/browser.ts';
import { needProgram } from '../../../scripts/testing/installed.ts';

/** Six nodes, a write, a key that lives for 30 days, the failover of its primary, and a read through a proxy. */
const PROGRAM = `(() => {
  const { MemoryClient, MemoryCluster } = memoryHost;
  const cluster = new MemoryCluster({ replicas: 1 });
  const text = (reply) => (reply instanceof Uint8Array ? new TextDecoder().decode(reply) : String(reply));
  const call = (...args) => text(cluster.call(...args));
  const seen = [call(0, 'SET', 'b', 'kept', 'EX', String(30 * 24 * 3600)), call(0, 'GET', 'b')];
  cluster.nodes[0].kill();
  cluster.agree();
  seen.push(call(3, 'GET', 'b'));
  const { address: host, port } = cluster.startProxy();
  const client = new MemoryClient((handler) => cluster.open({ host, port }, handler));
  client.send(['GET', 'b'], (reply) => seen.push(text(reply)));
  cluster.advance(1000);
  cluster.moveClocks(30 * 24 * 3600 * 1000);
  seen.push(call(3, 'GET', 'b'));
  return seen.join(' ');
})()`;

let made: Bundle;
beforeAll(async () => {
  made = await bundle('memory-host', 'memoryHost');
});

it('uses nothing of Node.js', () => {
  const foreign = made.modules.filter((path) => /node:|browser-external|node_modules/.test(path));
  expect(foreign).toEqual([]);
});

it('runs a cluster in Node.js', () => {
  runInThisContext(made.code);
  expect(runInThisContext(PROGRAM)).toBe('OK kept kept kept null');
});

it('runs the same cluster in a browser', ({ skip }) => {
  const seen = runInBrowser(made, PROGRAM);
  needProgram('chromium', seen !== null, skip);
  expect(seen).toBe('OK kept kept kept null');
});
