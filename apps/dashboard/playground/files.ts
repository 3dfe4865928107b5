// The files that the build writes beside the page.

import type { Scenario } from '@slotmesh/playground';

export const WORKER_FILE = 'worker.js';
export const EXAMPLE_FILE = 'example.msgpack';
/** A list of {@link CatalogEntry}. */
export const CATALOG_FILE = 'scenarios.json';

export interface CatalogEntry {
  readonly name: string;
  readonly scenario: Scenario;
}
