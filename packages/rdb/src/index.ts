/**
 * **A file as keys and values.** `readRdb` takes a stream, and gives strings, arrays, sets and maps:
 *
 * ```js
 * for await (const { key, type, value, expiresAtMs } of readRdb(createReadStream('dump.rdb'))) {
 *   if (type === 'hash') console.log(key, value.get('name'));
 * }
 * ```
 *
 * It leaves out what has no plain form: consumer groups, and the expiry of fields. `RdbReader` has everything.
 *
 * **Reading.** Supports versions 1 to 15 of Redis and versions 80 and 81 of Valkey 9, with strings, lists, sets, sorted sets,
 * hashes (also with expiring fields), streams with their consumer groups, values of modules (as bytes), and function libraries,
 * in all encodings up to Redis 8.12. Pending entries that were released with XNACK get the consumer `RELEASED_CONSUMER`. Refused
 * by name are: arrays, Roaring bitmaps, sets with expiring members, rate limiters, path hashes, metadata that modules attach to keys, and files that are compressed as
 * a whole. A hash with a template is read as a plain hash. `readRdb`, payloads and a reader with `readsNewer` also take later versions.
 * Versions from 15 and from 81 on are tested with handmade files only.
 * Formats that only release candidates wrote are refused with a reason. If other data follow the file, as in replication,
 * `consumedBytes` is the length of the file and `rest()` returns the bytes behind it.
 *
 * **Validity of bytes.** Bytes in events are views, valid until the next call of `next` or `push`. A chunk must not change
 * until `next` has returned null. `parseDumpPayload` returns views of the payload. The result of `RdbWriter.take` belongs to
 * you until you pass it to `recycle`.
 *
 * **Large collections.** With the option `collections` the reader hands collections to a visitor while their bytes arrive:
 * element by element, or packed (listpacks, intsets) exactly as Redis has them in memory. `visitDumpPayload` does the same for
 * a payload. A visitor with the method `string` takes the strings of a file too, which is faster than events. One with
 * `streamGroups` takes consumer groups piece by piece. With the option `isSliced`, the reader also cuts its work inside long strings.
 * `RdbWriter.begin` and `DumpWriter` write a value part by part, and `RdbEncoder.longString` a string in slices.
 *
 * **Memory** grows with the bytes that have arrived, not with announced lengths. A value is returned as a whole, so all its
 * bytes are kept until the last one arrives. `RdbLimits` limits a string (512 MiB), a value with everything that it unpacks to
 * (1 GiB), and the elements of a value (16,777,216).
 *
 * **Damaged input.** A checksum only proves that the bytes did not change by accident. So the reader always checks all inner
 * structures: lengths, order, duplicates, and the pending entries of streams. Redis does some of this only with
 * `sanitize-dump-payload yes`, and some of it never. Errors are `RdbError`s with a `code`, the `offset`, and the `key` if it is
 * known. Empty collections in files are skipped and counted, as in Redis. The stored numbers of stream entries are ignored,
 * because some versions of Redis wrote wrong ones.
 *
 * `parseFunctionPayload` and `functionPayload` read and write the payloads of FUNCTION DUMP.
 *
 * **Writing.** Supports versions 9 to 12 of Redis and version 80 of Valkey 9; the default is 10. Strings are written exactly
 * like in Redis (as integers if possible, compressed above 20 bytes), up to 8 MiB. Collections are written in the plain form of their type,
 * which every server reads and repacks.
 *
 * **Numbers.** Times are numbers up to 2^53 milliseconds and bigints above, so they are always exact. Ids and counters of
 * streams are bigints.
 *
 * ## Tests against Redis
 *
 * The tests read files and payloads of redis-server 7.0.15 with all its encodings, and compare every value with the replies of
 * commands. They restore our payloads in redis-server and compare digests, and start it with our files after a check with
 * `redis-check-rdb`. They also compare how both read hand-made payloads in the forms of older servers. Every file is read
 * whole, byte by byte and split at random. Files and payloads that are cut off anywhere or have any byte changed are refused.
 * Random damage with a correct checksum results in a value that can be written again, or in an `RdbError`.
 *
 * @packageDocumentation
 */

export { Crc64 } from '@slotmesh/kernels/internal';
export { type RdbKey, type RdbPlainValue, readRdb } from './async/read-rdb.ts';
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
export type { RdbLongString } from './encoding/long-string.ts';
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
  RdbGroupVisitor,
  RdbRange,
  RdbStreamFacts,
} from './visitor.ts';
export { SKIP_COLLECTIONS } from './visitor.ts';
export { RdbWriter, type RdbWriterOptions } from './writer.ts';
