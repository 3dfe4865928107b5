// Reads the new entries of a node's slow log. Of their arguments only the keys are kept: the others may be passwords or personal data.

import { CommandDecoder, encodeCommand, type Reply } from '@slotmesh/resp';
import { listOf, textOf } from '@slotmesh/resp/internal';
import type { SlotFinder } from '@slotmesh/router';
import type { ClusterReply } from '@slotmesh/slot-migration';
import { CLIENT_NAME, type Command } from '../nodes/access.ts';
import { numberOf } from '../nodes/replies.ts';
import type { SlowCommand } from '../view/view.ts';

/** Of a node that logs more in a round, the older ones are missed. */
const ENTRIES_PER_ROUND = 10;
const KEYS_MAX = 8;
/** The server puts it in the place of the arguments that it has dropped. */
const OMISSION = /^\.\.\. \(\d+ more arguments\)$/;

export class SlowLog {
  readonly command: Command = ['SLOWLOG', 'GET', String(ENTRIES_PER_ROUND)];
  #entries: readonly (readonly Reply[])[] = [];
  #lastId = -1;

  /** The node has restarted, and counts from the beginning. */
  rewind(): void {
    this.#entries = [];
    this.#lastId = -1;
  }

  /** Takes the reply to {@link command}. */
  take(reply: ClusterReply): void {
    this.#entries = listOf(reply).slice(0, ENTRIES_PER_ROUND).map(listOf);
  }

  /** The entries since the last call, the oldest first. The observer's own commands would crowd out the others on a busy machine. */
  drain(node: string, finder: SlotFinder): Omit<SlowCommand, 'id'>[] {
    const news = this.#entries.filter(([id]) => numberOf(id) > this.#lastId).reverse();
    this.#lastId = Math.max(this.#lastId, ...news.map(([id]) => numberOf(id)));
    const ofOthers = news.filter((entry) => textOf(entry[5]) !== CLIENT_NAME);
    return ofOthers.map(([, seconds, microseconds, words, client, clientName]) => ({
      atMs: 1000 * numberOf(seconds),
      node,
      durationMs: numberOf(microseconds) / 1000,
      ...nameAndKeysOf(listOf(words).map(textOf), finder),
      client: textOf(client),
      clientName: textOf(clientName),
    }));
  }
}

/** An unknown command, such as that of a module, shows no keys. */
function nameAndKeysOf(words: string[], finder: SlotFinder): Pick<SlowCommand, 'command' | 'keys'> {
  if (words.length === 0) return { command: '', keys: [] };
  const decoder = new CommandDecoder();
  decoder.push(encodeCommand(words));
  decoder.next();
  finder.find(decoder);
  const { command, keys } = finder;
  return {
    command: (command?.fullName.replace('|', ' ') ?? words[0]).toUpperCase(),
    keys: Array.from(
      keys.positions.subarray(0, Math.min(keys.count, KEYS_MAX)),
      (i) => words[i],
    ).filter((key) => !OMISSION.test(key)),
  };
}
