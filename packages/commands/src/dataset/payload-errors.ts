// Error replies for payloads of DUMP and FUNCTION DUMP.

import type { RdbError, RdbErrorCode } from '@slotmesh/rdb';

/** What is wrong with the end of a payload, which has its version and its checksum. */
const UNREADABLE: ReadonlySet<RdbErrorCode> = new Set([
  'NO_PAYLOAD',
  'UNSUPPORTED_VERSION',
  'CHECKSUM_MISMATCH',
]);

/** The error reply for a payload that was refused. `badContent`: the reply if its content is damaged. */
export function payloadErrorOf(error: RdbError, badContent: string): string {
  return UNREADABLE.has(error.code) ? 'ERR DUMP payload version or checksum are wrong' : badContent;
}
