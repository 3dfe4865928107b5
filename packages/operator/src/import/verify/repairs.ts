// Changes keys of the cluster beside the stream. Offsets do not show whether a successor has those changes, so each gets a number.

import { encodeCommands } from '@slotmesh/resp';
import type { Command } from '@slotmesh/slot-migration/internal';
import { ImportError } from '../errors.ts';
import type { Job } from '../job.ts';
import { type Difference, dataDiffer, keyText } from '../key-states.ts';
import { importCommand, type Shard } from '../target.ts';
import type { Task } from '../tasks.ts';

const KEYS_NOTED = 20;

export class Repairs {
  /** Keys that have differed. */
  keyCount = 0;
  /** The highest that a shard may have. */
  #number = 0;
  readonly #job: Job;
  readonly #id: string;

  constructor(job: Job, id: string) {
    this.#job = job;
    this.#id = id;
  }

  /** As with the stream, each shard gets all commands, and runs those on its keys. */
  *run(
    shards: readonly Shard[],
    [part, offset]: readonly [part: number, offset: number],
    commands: readonly Command[],
    differences: readonly Difference[],
  ): Task<void> {
    try {
      yield* this.#send(shards, part, offset, encodeCommands(commands));
    } catch (error) {
      if (!(error instanceof ImportError) || differences.length === 0) throw error;
      throw new ImportError(
        'DATA_DIFFER',
        `${dataDiffer(differences).message}. Copying again has failed: ${error.message}`,
      );
    }
    for (const one of differences) {
      if (this.keyCount++ < KEYS_NOTED)
        this.#job.output.note(`Copied again: ${keyText(one)} ${one.problem}.`);
    }
  }

  /** Returns a number that exactly those nodes have that have all repairs, also those of earlier runs. */
  *seal(shards: readonly Shard[]): Task<number> {
    if (this.#highest(shards) > 0) yield* this.#send(shards, 0, 0, new Uint8Array(0));
    return this.#number;
  }

  #highest(shards: readonly Shard[]): number {
    return Math.max(this.#number, ...shards.map(({ record }) => record?.repairs ?? 0));
  }

  *#send(shards: readonly Shard[], part: number, offset: number, bytes: Uint8Array): Task<void> {
    this.#number = this.#highest(shards) + 1;
    const command = importCommand('REPAIR', this.#id, part, offset, this.#number, bytes);
    yield* this.#job.target.broadcast(shards, [command]);
  }
}
