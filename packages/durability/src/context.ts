import type { Millis } from '@slotmesh/machine';
import type {
  DurabilityEffect,
  DurabilityFacts,
  DurabilityMessage,
  DurabilityOptions,
  ElectionFacts,
} from './contract.ts';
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
