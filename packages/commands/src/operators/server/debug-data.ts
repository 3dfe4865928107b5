// DEBUG's subcommands about data: DIGEST, DIGEST-VALUE, OBJECT, POPULATE.

import { keySlotOfRange } from '@slotmesh/crc16-slots';
import { type Database, NO_EXPIRY } from '@slotmesh/keyspace';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { integerOf, latin1Bytes, latin1Of } from '../../bytes/bytes.ts';
import { NO_SUCH_KEY } from '../../data/errors.ts';
import { Digest } from '../../data/registry/digest.ts';
import type { CommandContext } from '../../engine/context.ts';
import { encodingOf } from '../../generic/keys/object.ts';
import { KeyEventClass } from '../../services/notifications/key-events.ts';

/** The type, the version and the checksum around a value in a payload. */
const PAYLOAD_EXTRA_BYTES = 11;
const EXPIRES: Uint8Array = latin1Bytes('!!expire!!');
const POPULATE_KEYS_MAX = 0x7fff_ffff;
/** DIGEST holds this many keys at a time. */
const KEYS_PER_STEP = 1000;

/** Mixes in the value of a key, if it is there. */
function mixValue(
  digest: Digest,
  context: CommandContext,
  database: Database,
  key: Uint8Array,
): Digest {
  const { nowMs, server, collections } = context;
  if (!database.find(slotOf(context, key), key, 0, key.length, nowMs)) return digest;
  server.types.of(database.foundKind).digest(database.foundCell, digest, collections);
  return database.foundExpireAtMs === NO_EXPIRY ? digest : digest.xor(EXPIRES);
}

function slotOf(context: CommandContext, key: Uint8Array): number {
  return context.server.ports.cluster === null ? 0 : keySlotOfRange(key, 0, key.length);
}

/** Of all data, whatever the order of the keys: equal data have equal digests, also between this server and Redis. */
export function debugDigest(context: CommandContext, reply: ReplyWriter): void {
  const total = new Digest();
  for (const [number, database] of context.server.databases.entries()) {
    if (database.size === 0) continue;
    total.mixNumber(number);

    // With those whose time is over and that nobody has deleted, as the real server does it.
    context.withExpired('keep', () => {
      let cursor = 0n;
      do {
        const keys: Uint8Array[] = [];
        cursor = database.scan(cursor, KEYS_PER_STEP, -1, context.nowMs, (key) => keys.push(key));
        for (const key of keys) {
          total.xor(mixValue(new Digest().mix(key), context, database, key).bytes);
        }
      } while (cursor !== 0n);
    });
  }
  reply.simple(total.toString());
}

export function debugDigestValue(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  reply.array(args.count - 2);
  for (let i = 2; i < args.count; i++) {
    const key = args.buffer.slice(args.starts[i], args.ends[i]);
    reply.simple(mixValue(new Digest(), context, context.database, key).toString());
  }
}

/** Length of the value in an RDB file that is not compressed. */
function serializedLength({ server, database }: CommandContext): number {
  return server.payloads.dumpFound(database).length - PAYLOAD_EXTRA_BYTES;
}

export function debugObject(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  const { database, nowMs } = context;
  const key = args.buffer.slice(args.starts[2], args.ends[2]);
  const { touchOnFind } = database;
  database.touchOnFind = false;
  // Tests use it to see that an expired key is still stored.
  context.server.keyspace.expiredKeys = 'keep';
  // Also a key that has expired and is not deleted yet.
  const found = context.withExpired('keep', () =>
    database.find(slotOf(context, key), key, 0, key.length, nowMs),
  );
  database.touchOnFind = touchOnFind;
  if (!found) {
    context.error(NO_SUCH_KEY);
    return;
  }
  const idleS = Math.floor(database.foundIdleMs / 1000);
  const lastUsedS = Math.floor(nowMs / 1000) - idleS;
  reply.simple(
    `Value at:0x0 refcount:1 encoding:${encodingOf(context, key.length)} ` +
      `serializedlength:${serializedLength(context)} ` +
      `lru:${lastUsedS & 0xff_ffff} lru_seconds_idle:${idleS}`,
  );
}

/** `key:0`, `key:1`, ... with the values `value:0`, `value:1`, ..., cut or filled up with zero bytes to a size. */
export function debugPopulate(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  const count = integerOf(args, 2);
  const size = args.count > 4 ? integerOf(args, 4) : 0;
  const isKnown = count !== null && size !== null;
  if (!isKnown || count < 0 || count > POPULATE_KEYS_MAX || size < 0) {
    context.error('ERR value is out of range, must be positive');
    return;
  }
  const { database, nowMs, session } = context;
  const { keyEvents } = context.server;
  const prefix = args.count > 3 ? latin1Of(args, 3) : 'key';
  for (let i = 0; i < Number(count); i++) {
    const key = latin1Bytes(`${prefix}:${i}`);
    const slot = slotOf(context, key);
    if (database.find(slot, key, 0, key.length, nowMs)) continue;
    const text = latin1Bytes(`value:${i}`);
    const value = new Uint8Array(size === 0 ? text.length : Number(size));
    value.set(text.subarray(0, value.length));
    database.setValue(slot, key, 0, key.length, value, 0, value.length, NO_EXPIRY);
    if (!keyEvents.isObserved) continue;
    keyEvents.touched(session.database, key, 0, key.length, session);
    keyEvents.publish(session.database, key, 0, key.length, KeyEventClass.created, 'new');
  }
  reply.simple('OK');
}
