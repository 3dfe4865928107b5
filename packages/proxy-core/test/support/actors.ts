// Clients that run side by side on virtual time. Each is a generator that yields a pipeline, and gets the last reply of it.

import type { MemoryCluster } from '@slotmesh/memory-host';
import { type Reply, ReplyError } from '@slotmesh/resp';
import type { VirtualClient } from './virtual-proxy.ts';

export type Pipeline = readonly (readonly string[])[];
export type Actor<T = void> = Generator<Pipeline, T, Reply>;

const RUN_MS_MAX = 120_000;

/** Commands as lines of words. */
export function pipeline(...lines: string[]): Pipeline {
  return lines.map((line) => line.split(' '));
}

export function transaction(...lines: string[]): Pipeline {
  return pipeline('MULTI', ...lines, 'EXEC');
}

/** Runs the actors to their ends, and throws at an error reply. `meanwhile` is called with the number of each millisecond. */
export function runActors(
  cluster: MemoryCluster,
  actors: readonly (readonly [VirtualClient, Actor])[],
  meanwhile: (step: number) => void = () => undefined,
): void {
  const running = new Set(actors.map(([client, actor]) => ({ client, actor, awaited: 0 })));
  for (let step = 0; running.size > 0; step++) {
    if (step === RUN_MS_MAX) throw new Error(`${running.size} actors do not end`);
    for (const one of running) {
      if (one.client.received.length < one.awaited) continue;
      const replies = one.client.received.splice(0);
      const error = replies.flat().find((reply) => reply instanceof ReplyError);
      if (error !== undefined) throw error;
      const next = one.actor.next(replies.at(-1) ?? null);
      if (next.done) running.delete(one);
      for (const command of next.value ?? []) one.client.send(...command);
      one.awaited = next.value?.length ?? 0;
    }
    meanwhile(step);
    cluster.advance(1);
  }
}
