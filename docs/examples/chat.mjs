// A chat whose rooms are sharded over processes. The owner of a room numbers its lines, so all readers see one order.
//
//   node chat.mjs 7001
//   node chat.mjs 7002 127.0.0.1:7001
//   node chat.mjs 7003 127.0.0.1:7001
//
// Type `ROOM TEXT` into any of them. Kill one, and the others take over its rooms. Ctrl-D leaves.

import { createInterface } from 'node:readline';
import { joinCluster, keySlot } from '@slotmesh/member';

const [port, ...seeds] = process.argv.slice(2);
const member = await joinCluster({ port: Number(port), seeds, nodeTimeoutMs: 2000 });
const lineCounts = new Map(); // by room, for the rooms that this process owns

for (const event of ['join', 'fail', 'leave']) {
  member.on(event, ({ address }) => console.log(`* ${event} ${address}`));
}
member.on('warning', ({ message }) => console.log(`* ${message}`));

member.on('slots', ({ lost }) => {
  for (const room of lineCounts.keys()) if (lost.has(keySlot(room))) lineCounts.delete(room);
  console.log(`* ${member.slots.count} slots are here`);
});

member.on('message', ({ channel, data, from }) => {
  if (channel === 'show') return console.log(String(data).replace(/\p{Cc}/gu, ' '));
  const { room, text } = JSON.parse(data);
  const epoch = member.epochOf(room);
  if (epoch === undefined) return member.publish('show', `* ${room} is moving: say it again`, from);
  // A new owner counts from 1 again, but its epoch is greater.
  const count = (lineCounts.get(room) ?? 0) + 1;
  lineCounts.set(room, count);
  member.publish('show', `[${room} ${epoch}.${count} at ${port}] ${from.port}: ${text}`);
});

await member.ready();
for await (const line of createInterface({ input: process.stdin })) {
  const [room, ...words] = line.split(' ');
  member.publish('say', JSON.stringify({ room, text: words.join(' ') }), member.ownerOf(room));
}
await member.leave();
