import { MemoryServers } from '@slotmesh/memory-host';
import { expect, it } from 'vitest';

it('logs a failing link to the primary once in ten seconds, and at once after the link has worked', () => {
  const lines: string[] = [];
  const servers = new MemoryServers(2, { log: (_, line) => lines.push(line) });
  const [primary, replica] = servers.nodes;
  const countAfter = (ms: number) => {
    servers.advance(ms);
    return lines.splice(0).filter((line) => line === 'Connection with primary lost.').length;
  };
  replica.start();
  servers.advance(1);
  servers.call(1, 'REPLICAOF', primary.address, `${primary.port}`);
  expect(countAfter(15_000)).toBe(2);
  primary.start();
  expect(countAfter(3000)).toBe(0);
  primary.kill();
  expect(countAfter(3000)).toBe(1);
});
