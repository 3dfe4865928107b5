// The table of mutants.

import { APPEND_ONLY } from './append-only.ts';
import { AUTOMATION } from './automation.ts';
import { CACHE } from './cache.ts';
import { CLIENTS } from './clients.ts';
import { CLONES } from './clones.ts';
import { COLLECTIONS } from './collections.ts';
import { CONFIGURATION } from './configuration.ts';
import { DEFINITIONS } from './definitions.ts';
import { DURABLE } from './durable.ts';
import { ELECTIONS } from './elections.ts';
import { EPOCHS } from './epochs.ts';
import { BESIDE_EXEMPTIONS } from './exemptions.ts';
import { FAILURES } from './failures.ts';
import { HTTP } from './http.ts';
import { IMPORT } from './import.ts';
import { LEASE } from './lease.ts';
import { LOST_WRITES } from './lost-writes.ts';
import { MEMBERSHIP } from './membership.ts';
import { MIGRATION } from './migration.ts';
import { type Mutant, MutantError } from './mutant.ts';
import { ONE_SERVER } from './one-server.ts';
import { OPERATOR } from './operator.ts';
import { READS } from './reads.ts';
import { RECEIPTS_AND_MESSAGES } from './receipts.ts';
import { RECOMMENDED } from './recommended.ts';
import { RECOVERY } from './recovery.ts';
import { REPLICATION } from './replication.ts';
import { SERVER } from './server.ts';
import { SHORT_MESSAGES } from './short-messages.ts';
import { STORAGE } from './storage.ts';
import { STRANGERS } from './strangers.ts';
import { TOOL } from './tool.ts';
import { YEAR } from './year.ts';

export const MUTANTS: readonly Mutant[] = [
  ...FAILURES,
  ...MEMBERSHIP,
  ...EPOCHS,
  ...STRANGERS,
  ...LEASE,
  ...SHORT_MESSAGES,
  ...STORAGE,
  ...ELECTIONS,
  ...REPLICATION,
  ...RECOVERY,
  ...LOST_WRITES,
  ...CLONES,
  ...SERVER,
  ...MIGRATION,
  ...COLLECTIONS,
  ...CLIENTS,
  ...APPEND_ONLY,
  ...DEFINITIONS,
  ...DURABLE,
  ...READS,
  ...CACHE,
  ...HTTP,
  ...TOOL,
  ...AUTOMATION,
  ...YEAR,
  ...RECOMMENDED,
  ...OPERATOR,
  ...RECEIPTS_AND_MESSAGES,
  ...ONE_SERVER,
  ...IMPORT,
  ...CONFIGURATION,
  ...BESIDE_EXEMPTIONS,
];

/** The mutant of that name. Throws {@link MutantError}. */
export function findMutant(name: string): Mutant {
  const mutant = MUTANTS.find((one) => one.name === name);
  if (mutant !== undefined) return mutant;
  const names = MUTANTS.map((one) => one.name).join(', ');
  throw new MutantError('NO_SUCH_MUTANT', `there is no mutant '${name}'; there are ${names}`);
}
