// A Sentinel's address stands for the primary that it watches.

import { fieldsOf, type Info, listOf, textOf } from '@slotmesh/resp/internal';
import type { Server } from '../connection.ts';
import { Disruption, refuse } from '../errors.ts';
import { listed } from '../preflight.ts';
import { type Channel, nameOf } from '../servers.ts';
import { sleep, type Task } from '../tasks.ts';

const PAUSE_MS = 100;

export function isSentinel(info: Info): boolean {
  return (info.get('redis_mode') ?? info.get('server_mode')) === 'sentinel';
}

/** With the process that the Sentinel has met there. `name` is needed if it watches several. @throws Disruption, ImportError */
export function* watchedPrimary(
  channel: Channel,
  sentinel: Server,
  name: string | undefined,
  patienceMs: number,
): Task<Server> {
  const [reply] = yield* channel.call(sentinel, [['SENTINEL', 'MASTERS']]);
  const watched = listOf(reply).map((one) => (field: string) => textOf(fieldsOf(one).get(field)));
  const [primary, other] = watched.filter((one) => name === undefined || one('name') === name);
  const subject = `the Sentinel ${nameOf(sentinel)}`;
  if (watched.length === 0) throw new Disruption(`${subject} watches no primary`);
  if (primary === undefined || other !== undefined) {
    refuse(
      `${subject} watches ${listed(watched.map((one) => one('name')))}. Choose with --sentinel-name`,
    );
  }
  if (primary('runid') === '' || primary('flags').includes('failover_in_progress')) {
    if (patienceMs <= 0) throw new Disruption(`${subject} has no working primary now`);
    yield* sleep(PAUSE_MS);
    return yield* watchedPrimary(channel, sentinel, name, patienceMs - PAUSE_MS);
  }
  return {
    address: { host: primary('ip'), port: Number(primary('port')) },
    runId: primary('runid'),
  };
}
