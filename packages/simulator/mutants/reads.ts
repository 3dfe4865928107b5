// Mutants of the reads of a durable shard: the wait for the writes of their keys, and the read lease.

import type { SimulationOptions } from '../src/options.ts';
import { runs } from './durable.ts';
import type { Edit, Mutant } from './mutant.ts';

const SERVER = 'server/src/features/durable';

/** A shard with the lease. Its network and disks are so fast that a failover fits into a lease. */
function leased(fault: string): Partial<SimulationOptions> {
  return {
    ...runs(fault),
    // A successor without a replica serves soonest.
    ...(fault === 'lease-firewall' ? { nodes: 4, voters: 3 } : { nodes: 3, voters: 1 }),
    ...{ appendfsync: 'always', clockRate: { min: 0.99, max: 1.01 } },
    // Grants have to be in flight when a pause begins.
    delay: fault === 'lease-pause' ? { minMs: 2, meanMs: 3 } : { minMs: 1, meanMs: 2 },
    ...{ disk: { minMs: 0, meanMs: 1 }, faultyMs: 6000 },
    directives: { 'slotmesh-read-lease': 'yes' },
  };
}

function mutant(
  name: string,
  breaks: string,
  edit: Edit,
  fault: string,
  seedsMean: number,
): Mutant {
  const source = 'docs/internals/specification.md#reads';
  const search = { options: leased(fault), foundBy: ['N1'], seedsMean, seedsMax: 8 * seedsMean };
  return { name, source, breaks, edits: [edit], ...search };
}

export const READS: readonly Mutant[] = [
  mutant(
    'read-ignores-its-keys',
    'A read does not wait for the unconfirmed writes of its keys.',
    {
      file: `${SERVER}/durable-shard.ts`,
      find: 'this.waits.noteRead(session, offset);',
      replace: '',
    },
    'lease-firewall',
    2,
  ),
  mutant(
    'successor-ignores-promise',
    'A member leads although the lease that it has granted may still hold.',
    {
      file: 'durability/src/durability.ts',
      find: '|| context.nowMs < this.promisedUntilMs',
      replace: '',
    },
    'lease-firewall',
    20,
  ),
  mutant(
    'lease-outlasts-promise',
    'The leader counts twice as long as its members.',
    {
      file: 'durability/src/leader.ts',
      find: 'askedMs + READ_LEASE_MS',
      replace: 'askedMs + 2 * READ_LEASE_MS',
    },
    'lease-firewall',
    6,
  ),
  mutant(
    'lease-counts-from-grant',
    'The leader counts its lease from the arrival of a grant.',
    {
      file: `${SERVER}/read-lease.ts`,
      find: '? Number(found[2]) : undefined',
      replace: '? this.#nowMs() : undefined',
    },
    'lease-pause',
    7,
  ),
  mutant(
    'lease-of-one-member',
    'The grant of any member is enough for a lease.',
    {
      file: 'durability/src/followers.ts',
      find: 'askedMs = Math.min(askedMs, follower.askedMs);',
      replace: 'askedMs = Math.max(...this.#awaited.map((one) => one.askedMs));',
    },
    'lease-one-member',
    6,
  ),
];
