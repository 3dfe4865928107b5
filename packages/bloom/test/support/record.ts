// Writes ../replies.txt from the replies of RedisBloom in Redis 8:
//
//   node --import ./scripts/lib/register-ts.mjs packages/bloom/test/support/record.ts /PATH/redisbloom.so

import { on } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { encodeCommand, ReplyDecoder } from '@slotmesh/resp';
import { REDIS_8 } from '../../../../scripts/testing/newer-servers.ts';
import { ServerProcess } from '../../../../scripts/testing/servers/server-process.ts';
import { type Case, transcriptOf } from './cases.ts';

const server = await ServerProcess.start(REDIS_8, [
  '--cluster-enabled',
  'no',
  '--loadmodule',
  process.argv[2],
]);
const socket = connect(server.port, '127.0.0.1');
const chunks = on(socket, 'data');

async function call(words: Case): Promise<string> {
  socket.write(encodeCommand(words));
  let text = '';
  for (const decoder = new ReplyDecoder(); decoder.next() === undefined; ) {
    const [chunk] = (await chunks.next()).value;
    text += chunk.toString('latin1');
    decoder.push(chunk);
  }
  return text;
}

writeFileSync(new URL('../replies.txt', import.meta.url), await transcriptOf(call));
socket.destroy();
await server.dispose();
