// The shared secret in a run. A link opens if both ends have the same one, as in all of `@slotmesh/memory-host`.

import type { SimulationOptions } from '../options.ts';
import { syncsDefinitions } from './directives.ts';

export const SECRET_FILE = 'secret';

/** Faults that give a run a secret. No seed draws them. */
export const SECRET_FAULT_NAMES: readonly string[] = ['outsiders', 'secret-change'];

/** The secrets of a cluster are numbered from 1. Number 0 is that of another cluster. */
export function secretOf(generation: number): string {
  return `the-secret-of-generation-number-${generation}`;
}

/** The generations in the file of a new member, or of a stranger. Empty: there is no file. */
export function firstSecrets(options: SimulationOptions, isMember: boolean): number[] {
  const { secret, faults } = options;
  const hasSecret = secret ?? faults.some(({ name }) => SECRET_FAULT_NAMES.includes(name));
  return hasSecret || syncsDefinitions(options) ? [isMember ? 1 : 0] : [];
}
