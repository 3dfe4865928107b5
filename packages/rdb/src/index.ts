export { type RdbKey, type RdbPlainValue, readRdb } from './async/read-rdb.ts';
export { Crc64 } from './crc64.ts';
export {
  type DumpedValue,
  type DumpOptions,
  DumpWriter,
  dumpPayload,
  type ParseDumpOptions,
  parseDumpPayload,
  visitDumpPayload,
} from './dump.ts';
export { RdbEncoder } from './encoding/encoder.ts';
export { RdbError, type RdbErrorCode, RdbUsageError, type RdbUsageErrorCode } from './errors.ts';
export type {
  RdbAux,
  RdbDatabase,
  RdbEnd,
  RdbEntry,
  RdbEvent,
  RdbFunctionLibrary,
  RdbHeader,
  RdbModuleAux,
  RdbSizes,
  RdbSlotImport,
  RdbSlotInfo,
} from './events.ts';
export {
  DEFAULT_VERSION as DEFAULT_RDB_VERSION,
  NO_EXPIRY,
  QuicklistNode as RdbListNode,
  Type as RdbType,
  VALKEY_VERSION as VALKEY_RDB_VERSION,
} from './format.ts';
export { functionPayload, parseFunctionPayload } from './function-payload.ts';
export { DEFAULT_RDB_LIMITS, type RdbLimits } from './limits.ts';
export { LzfCompressor, lzfDecompress } from './lzf.ts';
export { RdbReader, type RdbReaderOptions } from './reader.ts';
export type {
  RdbHash,
  RdbList,
  RdbModule,
  RdbPendingEntry,
  RdbSet,
  RdbSortedSet,
  RdbStream,
  RdbStreamConsumer,
  RdbStreamEntry,
  RdbStreamGroup,
  RdbStreamHistory,
  RdbStreamId,
  RdbString,
  RdbTime,
  RdbValue,
} from './value.ts';
export { RELEASED_CONSUMER } from './value.ts';
export type {
  RdbCollectionType,
  RdbCollectionVisitor,
  RdbEntryHead,
  RdbEntryVisitor,
  RdbRange,
  RdbStreamFacts,
} from './visitor.ts';
export { RdbWriter, type RdbWriterOptions } from './writer.ts';
