// A store of Maps that grows and shrinks under writes. It keeps one copy, so a member that is killed loses its keys.
//
//   node map-store.mjs 7001
//   node map-store.mjs 7002 127.0.0.1:17001    # members use the client port plus 10000
//   redis-cli -c -p 7001 SET greeting hello    # also GET, DEL, DBSIZE and PING
//
// Ctrl-C hands the keys to the other members.

import { createServer } from 'node:net';
import { pipeline } from 'node:stream/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { joinCluster, keySlot } from '@slotmesh/member';
import { encodeReply, ReplyError, readCommands, SimpleString } from '@slotmesh/resp';

const [port, ...seeds] = process.argv.slice(2);
const slots = Array.from({ length: 16384 }, () => new Map());
const member = await joinCluster({
  port: Number(port) + 10000,
  seeds,
  meta: `127.0.0.1:${port}`,
  store: {
    keys: (slot) => slots[slot].keys(),
    get: (slot, key) => slots[slot].get(key),
    set: (slot, key, value) => slots[slot].set(key, value),
    drop: (slot) => slots[slot].clear(),
  },
});
member.on('slots', () => console.log(`${member.slots.count} slots are here`));

const text = (bytes) => Buffer.from(bytes).toString('latin1'); // keeps binary keys apart

async function execute([name, ...args]) {
  const command = `${text(name).toUpperCase()}/${args.length}`;
  if (command === 'PING/0') return new SimpleString('PONG');
  if (command === 'DBSIZE/0') return slots.reduce((sum, map) => sum + map.size, 0);
  if (command.startsWith('HELLO/')) return new ReplyError('NOPROTO This store speaks RESP2');
  if (!['GET/1', 'SET/2', 'DEL/1'].includes(command)) return new ReplyError('ERR unknown command');
  const [key, value] = args;
  const slot = keySlot(key);
  for (let tries = 0; !member.owns(key); tries++) {
    if (tries === 500) return new ReplyError('CLUSTERDOWN The slot has no owner');
    await sleep(10); // the slot may be moving
    const owner = member.ownerOf(key);
    if (owner && owner.id !== member.self.id) return new ReplyError(`MOVED ${slot} ${owner.meta}`);
  }
  // No await between owns() and the access, so the slot cannot start to move in between.
  if (command === 'GET/1') return slots[slot].get(text(key));
  if (command === 'DEL/1') return Number(slots[slot].delete(text(key)));
  slots[slot].set(text(key), Uint8Array.from(value));
  return new SimpleString('OK');
}

async function* replies(input) {
  for await (const args of readCommands(input)) yield encodeReply(await execute(args));
}

createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
  const input = socket.iterator({ destroyOnReturn: false });
  pipeline(replies(input), socket).catch(() => socket.destroy());
}).listen(Number(port), '127.0.0.1');

process.once('SIGINT', () => member.leave().then(() => process.exit()));
