// The work of a plain client library: counters, a queue and a channel.

import { setTimeout as sleep } from 'node:timers/promises';
import { count, Ledger, onError, repeat } from './report.ts';

export const INCREMENT = "return redis.call('INCR', KEYS[1])";

/** Each library does these in its usual way. */
export interface Commands {
  increment(key: string): Promise<unknown>;
  /** These three return the replies of several increments. */
  pipeline(key: string): Promise<unknown[]>;
  transaction(key: string): Promise<unknown[]>;
  script(key: string): Promise<unknown[]>;
  push(key: string, item: string): Promise<unknown>;
  /** Blocks if the library can. */
  pop(key: string): Promise<string | number | null | undefined>;
  /** Null if messages have no promise in this setup. */
  readonly messages: {
    publish(channel: string, text: string): Promise<unknown>;
    subscribe(channel: string, onMessage: (text: unknown) => void): Promise<unknown>;
  } | null;
}

export async function useCommands(library: string, commands: Commands): Promise<void> {
  count('INCR', async () => [await commands.increment(`${library}:plain`)]);
  for (const way of ['pipeline', 'transaction', 'script'] as const)
    count(way, () => commands[way](`${library}:${way}`));

  const items = new Ledger('item');
  repeat(async (number) => {
    await commands.push(`${library}:queue`, String(number));
    items.acknowledged(number);
  });
  void consume(() => commands.pop(`${library}:queue`), items);

  const { messages } = commands;
  if (messages === null) return;
  const news = new Ledger('message');
  await messages.subscribe(`${library}:news`, (text) => news.arrivedInOrder(Number(text)));
  repeat(async (number) => {
    await messages.publish(`${library}:news`, String(number));
    news.acknowledged(number);
  });
}

async function consume(pop: () => ReturnType<Commands['pop']>, items: Ledger): Promise<never> {
  for (;;) {
    const item = await pop().catch(onError);
    if (item) items.arrived(item);
    else await sleep(100);
  }
}
