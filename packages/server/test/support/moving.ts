// Three servers in memory among which slots move as a whole.

import { keyForSlot } from '@slotmesh/crc16-slots';
import { MemoryCluster } from '@slotmesh/memory-host';
import { type Reply, ReplyError } from '@slotmesh/resp';
import { expect } from 'vitest';

/** Numbers of the nodes. */
export const SOURCE = 0;
export const TARGET = 1;
export const OTHER = 2;

/** Key `i` of a slot. */
export function keyOf(slot: number, i: number): string {
  return `${keyForSlot(slot, 'key:')}${i}`;
}

export function plain(reply: Reply | undefined): unknown {
  if (reply instanceof Uint8Array) return new TextDecoder().decode(reply);
  if (reply instanceof ReplyError) return `-${reply.message}`;
  return Array.isArray(reply) ? reply.map(plain) : reply;
}

/** Slots move as a whole from the first node to the second one. */
export class Moving {
  readonly cluster: MemoryCluster;

  constructor(replicas = 0, delayMs = 0, more: Readonly<Record<string, string>> = {}) {
    const directives = { 'cluster-node-timeout': '2000', 'enable-debug-command': 'yes', ...more };
    this.cluster = new MemoryCluster({ replicas, delayMs, directives });
  }

  call(node: number, ...args: string[]): unknown {
    return plain(this.cluster.call(node, ...args));
  }

  replicaOf(primary: number): number {
    return this.cluster.nodes.findIndex((_, node) =>
      String(this.call(node, 'CLUSTER', 'NODES')).includes(`myself,slave ${this.id(primary)}`),
    );
  }

  id(node: number): string {
    return String(this.call(node, 'CLUSTER', 'MYID'));
  }

  fill(slots: number, perSlot: number): void {
    for (let slot = 0; slot < slots; slot++) {
      for (let i = 0; i < perSlot; i++) {
        this.call(SOURCE, 'SET', keyOf(slot, i), `${slot} ${i}`);
      }
    }
  }

  migrate(last: number, target = TARGET): unknown {
    const range = ['SLOTSRANGE', '0', `${last}`];
    return this.call(SOURCE, 'CLUSTER', 'MIGRATESLOTS', ...range, 'NODE', this.id(target));
  }

  /** Closes the connection of the migration at its target, as a fault of the network would. */
  breakConnection(): void {
    for (const session of [...this.cluster.nodes[TARGET].server.processor.clients]) {
      if (session.migrationLink === 'import') session.transport.close();
    }
  }

  /** The latest migration of a node. */
  latest(node: number): Record<string, unknown> {
    const [fields] = this.call(node, 'CLUSTER', 'GETSLOTMIGRATIONS') as unknown[][];
    const entries = fields.flatMap((name, i) => (i % 2 === 0 ? [[name, fields[i + 1]]] : []));
    return Object.fromEntries(entries);
  }

  /** Lets time pass until the latest migration has one of these states. */
  until(...states: string[]): Record<string, unknown> {
    for (let i = 0; i < 2000; i++) {
      const latest = this.latest(SOURCE);
      if (states.includes(String(latest.state))) return latest;
      this.cluster.advance(10);
    }
    throw new Error(`the migration stays ${JSON.stringify(this.latest(SOURCE))}`);
  }

  /** A migration that takes seconds: ten slots with ten keys each. */
  static slowly(replicas = 0): Moving {
    const moving = new Moving(replicas);
    moving.fill(10, 10);
    moving.call(SOURCE, 'SET', keyOf(0, 0), 'x'.repeat(200_000));
    moving.call(SOURCE, 'CONFIG', 'SET', 'slotmesh-slot-migration-rate', '100000');
    expect(moving.migrate(9)).toBe('OK');
    moving.cluster.advance(100);
    expect(moving.latest(SOURCE).state).toBe('snapshotting');
    return moving;
  }

  /** What clients that ask the right node find in the ten slots. */
  values(node: number): unknown[] {
    return Array.from({ length: 10 }, (_, i) => this.call(node, 'GET', keyOf(i, 1)));
  }

  sizes(): unknown[] {
    return [SOURCE, TARGET].map((node) => this.call(node, 'DBSIZE'));
  }
}
