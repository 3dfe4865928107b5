import { IMPORT_FAILED, IMPORT_POSITION } from '@slotmesh/slot-migration/internal';

/** Ends a CLUSTER IMPORT. The message is the error reply. */
export class ImportRefusal extends Error {}

export function wrongPosition(reason: string): ImportRefusal {
  return new ImportRefusal(`${IMPORT_POSITION} ${reason}`);
}

export function failure(reason: string): ImportRefusal {
  return new ImportRefusal(`${IMPORT_FAILED} ${reason}`);
}
