// CLUSTERSCAN finds every key that stays in the cluster, whatever happens to its slot during the scan.

import { keySlot } from '@slotmesh/crc16-slots';
import { expect, it } from 'vitest';
import { Machines, NODE_TIMEOUT_MS } from '../support/machines.ts';
import { keyOf } from '../support/moving.ts';

const SLOT = 100;
const KEYS = [0, SLOT, SLOT + 1, 8191, 8192, 16_383].flatMap((slot) =>
  Array.from({ length: 12 }, (_, i) => keyOf(slot, i)),
);

/** A client that follows redirections. */
class Scan {
  readonly machines = new Machines(['', '', ''], 2);
  readonly found: string[] = [];
  cursor = '0';

  constructor() {
    for (const key of KEYS) this.call(`SET ${key} 1`);
    this.machines.time.advance(100);
  }

  call(command: string): unknown {
    let reply = this.machines.call(0, command);
    for (let moves = 0; moves < 3; moves++) {
      const [, kind, node] = /^-(MOVED|ASK) \d+ 10\.0\.0\.(\d)/.exec(String(reply)) ?? [];
      if (kind === undefined) break;
      reply = this.machines.call(Number(node), command, kind === 'ASK' ? ['ASKING'] : undefined);
    }
    return reply;
  }

  until(isReached: () => boolean): void {
    do {
      const [cursor, keys] = this.call(`CLUSTERSCAN ${this.cursor} COUNT 3`) as [string, string[]];
      this.cursor = cursor;
      this.found.push(...keys);
    } while (!isReached());
  }

  intoSlot(): void {
    this.until(() => this.found.some((key) => keySlot(key) === SLOT));
  }

  expectAll(): void {
    this.until(() => this.cursor === '0');
    expect(new Set(this.found)).toEqual(new Set(KEYS));
  }

  setSlot(node: number, state: string, other: number): void {
    const id = this.machines.call(other, 'CLUSTER MYID');
    expect(this.machines.call(node, `CLUSTER SETSLOT ${SLOT} ${state} ${id}`)).toBe('OK');
  }

  /** Opens the slot, and moves some of the keys that the scan has not found yet. */
  move(count: number): void {
    this.setSlot(1, 'IMPORTING', 0);
    this.setSlot(0, 'MIGRATING', 1);
    const here = this.machines.call(0, `CLUSTER GETKEYSINSLOT ${SLOT} 100`) as string[];
    const keys = here.sort(
      (a, b) => Number(this.found.includes(a)) - Number(this.found.includes(b)),
    );
    for (const key of keys.slice(0, count)) {
      expect(this.machines.call(0, `MIGRATE 10.0.0.1 6379 ${key} 0 1000`)).toBe('OK');
    }
  }
}

it('finds each key once in a cluster at rest', () => {
  const scan = new Scan();
  scan.expectAll();
  expect(scan.found).toHaveLength(KEYS.length);
});

it('finds the keys of a slot that stays open', () => {
  const scan = new Scan();
  scan.intoSlot();
  scan.move(6);
  scan.expectAll();
});

it.each(['source', 'target'])(
  'finds the keys of a slot whose move ends while the %s is scanned',
  (part) => {
    const scan = new Scan();
    scan.intoSlot();
    scan.move(6);
    if (part === 'target') scan.until(() => /^t\w/.test(scan.cursor));
    scan.move(12);
    scan.setSlot(1, 'NODE', 1);
    scan.machines.time.advance(100);
    scan.expectAll();
  },
);

it('starts a slot again after a failover', () => {
  const scan = new Scan();
  scan.intoSlot();
  scan.machines.call(2, 'CLUSTER FAILOVER');
  scan.machines.time.advance(NODE_TIMEOUT_MS);
  scan.expectAll();
  expect(scan.found.length).toBeGreaterThan(KEYS.length);
});
