// Rewinds some keys with ordinary commands, while clients work. Each key changes at one moment, and the same run can be repeated.

import { keySlot } from '@slotmesh/crc16-slots';
import type { Command } from '@slotmesh/slot-migration/internal';
import { groupBy } from '../admin/survey.ts';
import { type KeyCommand, KeyCommands } from '../backup/key-commands.ts';
import { isHarmless } from '../backup/staging.ts';
import { all, errorOf, retry } from '../import/errors.ts';
import type { Job } from '../import/job.ts';
import { nameOf } from '../import/servers.ts';
import type { Shard } from '../import/target.ts';
import type { StopSignal, Task } from '../import/tasks.ts';
import { type Difference, idOf, type PastPart } from './past.ts';

const KEYS_PER_BATCH = 1000;
/** That of payloads for RESTORE. */
const RDB_VERSION = 11;

function* send(
  { target }: Job,
  shards: readonly Shard[],
  batch: readonly KeyCommand[],
): Task<void> {
  const sendTo = function* (shard: Shard): Task<void> {
    const own = groupBy(
      batch.filter(({ slot }) => shard.slots.has(slot)),
      ({ database }) => database,
    );
    const commands = [...own].flatMap(([database, list]): Command[] => [
      ['SELECT', String(database)],
      ...list.map(({ command }) => command),
    ]);
    if (commands.length === 0) return;
    for (const [i, reply] of (yield* target.channel.exchange(shard, commands)).entries()) {
      const error = errorOf(reply, nameOf(shard), String(commands[i][0]));
      if (error !== null && !isHarmless(commands[i], reply)) throw error;
    }
  };
  yield* all(shards.map(sendTo));
}

/** After a disruption it continues with the key that it was writing. */
export function* rewindKeys(
  job: Job,
  signal: StopSignal,
  parts: readonly PastPart[],
  { written, deleted }: Difference,
  missingOnly: boolean,
): Task<void> {
  const { target, output, disrupted } = job;
  const wants = (database: number, key: Uint8Array): boolean => written.has(idOf(database, key));
  const online = missingOnly ? 'missing' : 'replace';
  const done = parts.map(() => 0);
  let deletedCount = 0;
  yield* retry(signal, disrupted, function* (progressed) {
    const shards = yield* target.shards();
    for (const [i, { slots, chunks }] of parts.entries()) {
      const source = new KeyCommands({ slots, skip: done[i], version: RDB_VERSION, online, wants });
      for (const chunk of chunks()) {
        for (const { commands, keysDone } of source.batches(chunk)) {
          signal.check();
          yield* send(job, shards, commands);
          if (keysDone > done[i]) progressed();
          done[i] = keysDone;
          const keysWritten = done.reduce((sum, count) => sum + count, 0);
          output.status(`${keysWritten} of ${written.size} keys written`, {
            phase: 'copying',
            keysWritten,
          });
        }
      }
    }
    for (; deletedCount < deleted.length; deletedCount += KEYS_PER_BATCH) {
      signal.check();
      const keys = deleted.slice(deletedCount, deletedCount + KEYS_PER_BATCH);
      yield* send(
        job,
        shards,
        keys.map(({ database, key }) => ({
          slot: keySlot(key),
          database,
          command: ['UNLINK', key],
        })),
      );
      progressed();
    }
  });
}
