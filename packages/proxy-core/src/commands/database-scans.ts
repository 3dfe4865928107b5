// FLUSHDB, DBSIZE and RANDOMKEY in an emulated database. The nodes would apply them to all databases, so the proxy scans.

import { keySlot } from '@slotmesh/crc16-slots';
import { encodeCommand } from '@slotmesh/resp';
import { isVisible, keysOfDatabase, prefixOf } from '../cross-slot/databases.ts';
import { argumentsOf, wordAt } from '../protocol/arguments.ts';
import {
  elementsOf,
  errorOf,
  errorReply,
  isString,
  nullString,
  stringIn,
  stringReply,
} from '../protocol/merge-replies.ts';
import { latin1Bytes, startsWith } from '../runtime/bytes.ts';
import { all, type Task } from '../runtime/task.ts';
import type { NodesCall } from './rule.ts';
import { scan } from './scan.ts';

const MINUS = 0x2d;
const KEYS_PER_SCAN = '1000';
const DRAWS_MAX = 16;
/** Only a pattern for all keys matches this name. */
const ANY_KEY = '\0any key\0';

/** FLUSHDB. A node's own would delete the keys of all databases. */
export function* flushDatabase(call: NodesCall): Task<Uint8Array> {
  const { args } = call;
  if (args.count > 2 || (args.count === 2 && !/^a?sync$/.test(wordAt(args, 1)))) {
    return errorReply('ERR syntax error');
  }
  // Otherwise the keys that the user may delete would be gone, and the others would stay.
  if (!call.mayRun(['UNLINK', prefixOf(call.client.database) + ANY_KEY])) {
    return errorReply('NOPERM through the proxy FLUSHDB needs UNLINK for all keys of the database');
  }
  const unlink = (key: Uint8Array) => call.send(keySlot(key), encodeCommand(['UNLINK', key]));
  const error = yield* scanDatabase(call, function* (keys) {
    return errorOf(yield* all(keys.map(unlink)));
  });
  return error ?? latin1Bytes('+OK\r\n');
}

/** DBSIZE. */
export function* countDatabase(call: NodesCall): Task<Uint8Array> {
  let count = 0;
  const error = yield* scanDatabase(call, (keys) => {
    count += keys.length;
    return null;
  });
  return error ?? latin1Bytes(`:${count}\r\n`);
}

/** RANDOMKEY in database 0. `draw` returns a key of any database. If it finds only others, the result is the first key of a scan. */
export function* randomKeyOfDatabase(
  call: NodesCall,
  draw: () => Task<Uint8Array>,
): Task<Uint8Array> {
  for (let i = 0; i < DRAWS_MAX; i++) {
    const reply = yield* draw();
    if (!isString(reply) || isVisible(0, stringIn(reply))) return reply;
  }
  const found = yield* scanDatabase(call, ([key]) => (key === undefined ? null : stringReply(key)));
  return found ?? nullString(call.client.protocol);
}

/** Passes the keys of the client's database to `visit`, with their prefix. Ends with the first reply of `visit` or error of a node, or null. */
function* scanDatabase(
  call: NodesCall,
  visit: (keys: Uint8Array[]) => Task<Uint8Array | null> | Uint8Array | null,
): Task<Uint8Array | null> {
  const { database } = call.client;
  const options = ['MATCH', `${prefixOf(database)}*`, 'COUNT', KEYS_PER_SCAN].map(latin1Bytes);
  let cursor = latin1Bytes('0');
  do {
    const reply = yield* scan(call, argumentsOf([latin1Bytes('SCAN'), cursor, ...options]));
    if (reply[0] === MINUS) return reply;
    const [next, keys] = elementsOf(reply);
    const visiting = visit([...keysOfDatabase(database, keys)]);
    const result = visiting === null || visiting instanceof Uint8Array ? visiting : yield* visiting;
    if (result !== null) return result;
    cursor = stringIn(next);
  } while (!startsWith(cursor, '0'));
  return null;
}
