// An append-only file that remembers what it is fed, and a node that has one.

import { CommandArguments, CommandDecoder, encodeCommands } from '@slotmesh/resp';
import { wordsOf } from '../../../../scripts/testing/resp.ts';
import type { AppendOnlyFacts, AppendOnlyPort, ReplicationFeed } from '../../src/index.ts';
import { NO_APPEND_ONLY_FACTS } from '../../src/ports/append-only-port.ts';
import { type Replicating, replicating } from './replicating.ts';
import type { TestNode } from './test-node.ts';
import { lineOf, type StreamCommand } from './test-replication.ts';

export class TestFile implements AppendOnlyPort {
  readonly commands: StreamCommand[] = [];
  readonly feed: ReplicationFeed & { isActive: boolean } = {
    isActive: true,
    command: (database, args) => {
      this.commands.push({ database, words: wordsOf(args) });
      this.position++;
    },
  };
  isOn = true;
  position = 0;
  syncedPosition = 0;
  holdsReads = true;
  failure: string | null = null;
  outcome: ReturnType<AppendOnlyPort['rewrite']> = 'started';
  /** What DEBUG LOADAOF waits for. */
  readonly reloads: ((error: string | null) => void)[] = [];
  more: Partial<AppendOnlyFacts> = {};

  /** What was fed since the last call, a line for each command: `0 SET k v`. */
  take(): string[] {
    return this.commands.splice(0).map(lineOf);
  }

  /** What was fed, as a file has it. */
  get bytes(): Uint8Array {
    return encodeCommands(
      this.commands.flatMap(({ database, words }) => {
        const command = words.map((word) => Buffer.from(word, 'latin1'));
        return database < 0 ? [command] : [['select', String(database)], command];
      }),
    );
  }

  rewrite(): ReturnType<AppendOnlyPort['rewrite']> {
    return this.outcome;
  }

  reload(done: (error: string | null) => void): void {
    this.reloads.push(done);
  }

  facts(): AppendOnlyFacts {
    return { ...NO_APPEND_ONLY_FACTS, ...this.more };
  }
}

export function appending(
  role: 'primary' | 'replica' = 'primary',
): Replicating & { readonly file: TestFile } {
  const file = new TestFile();
  return { ...replicating(role, { appendOnly: file }), file };
}

/** Replays a file. Returns a line for each command that was not applied: its number, the outcome and the error. */
export function replayed(node: TestNode, bytes: Uint8Array): string[] {
  const replay = node.processor.openReplay();
  const decoder = new CommandDecoder();
  decoder.push(bytes);
  const source = Object.assign(new CommandArguments(), {
    entryStart: -1,
    next: () => {
      if (!decoder.next()) return null;
      decoder.moveTo(source);
      source.entryStart++;
      return 'command' as const;
    },
  });
  const problems: string[] = [];
  replay.apply(source, (outcome, at) => problems.push(`${at} ${outcome}: ${replay.lastError}`));
  replay.close();
  return problems;
}

/** Loads a file. Throws unless every command succeeds. */
export function load(node: TestNode, bytes: Uint8Array): TestNode {
  const [problem] = replayed(node, bytes);
  if (problem !== undefined) throw new Error(problem);
  return node;
}
