import type { Millis } from '@slotmesh/machine';
import type {
  DurabilityEffect,
  DurabilityFacts,
  DurabilityMessage,
  DurabilityOptions,
  ElectionFacts,
} from './contract.ts';
import type { ShardRecord } from './record.ts';
import type { Registers } from './registers.ts';

/** What the parts of the machine share during a step. */
export interface Context {
  readonly facts: DurabilityFacts;
  readonly electionFacts: ElectionFacts;
  readonly registers: Registers;
  options: DurabilityOptions;
  nowMs: Millis;
  push(effect: DurabilityEffect): void;
  /** A message to this node itself takes the same path as any other, so its own answer waits for the disk too. */
  send(to: string, message: DurabilityMessage): void;
}

/** Once the mode is on, the keepers alone decide who leads. Until then a primary needs the cluster's lease. */
export function mayLead({ facts }: Context, { phase }: ShardRecord): boolean {
  return facts.mayLead() && (phase === 'on' || facts.lacksLease?.() !== true);
}
