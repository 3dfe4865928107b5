// Writes ../replies.txt from the replies of RedisBloom in Redis 8:
//
//   node --import ./scripts/lib/register-ts.mjs packages/bloom/test/support/record.ts /PATH/redisbloom.so

import { writeFileSync } from 'node:fs';
import { encodeCommand } from '@slotmesh/resp';
import { RawClient } from '../../../../scripts/testing/clients/raw-client.ts';
import { REDIS_8 } from '../../../../scripts/testing/newer-servers.ts';
import { ServerProcess } from '../../../../scripts/testing/servers/server-process.ts';
import { type Case, transcriptOf } from './cases.ts';

const server = await ServerProcess.start(REDIS_8, [
  '--cluster-enabled',
  'no',
  '--loadmodule',
  process.argv[2],
]);
const client = await RawClient.open(server.port);
const call = (words: Case): Promise<string> => client.write(encodeCommand(words)).next();

writeFileSync(new URL('../replies.txt', import.meta.url), await transcriptOf(call));
client.close();
await server.dispose();
