// Hot path: the second argument of a handler; bench in apps/node/bench/leaderboard.bench.ts.

import type { Call } from '@slotmesh/extension';
import type { ArgumentCursor } from './argument-parser.ts';
import { InnerCommands } from './inner-commands.ts';

/** The public members are getters, so a handler can destructure them and pays only for those. */
export class HandlerCall implements Call {
  readonly #cursor: ArgumentCursor;
  readonly #runsCommands: boolean;

  constructor(cursor: ArgumentCursor, runsCommands: boolean) {
    this.#runsCommands = runsCommands;
    this.#cursor = cursor;
  }

  get nowMs(): number {
    const { scope } = this.#cursor;
    scope.isRepeatable = false;
    return scope.context.nowMs;
  }

  get protocol(): 2 | 3 {
    return this.#cursor.scope.context.session.reply.protocol;
  }

  get isReplayed(): boolean {
    return this.#cursor.scope.isReplayed;
  }

  get isUpstash(): boolean {
    return this.#cursor.scope.context.isUpstash;
  }

  get execute(): Call['execute'] {
    return this.#executor(false) as Call['execute'];
  }

  get executeBinary(): Call['executeBinary'] {
    return this.#executor(true) as Call['executeBinary'];
  }

  usesFeature(name: string): void {
    const { scope } = this.#cursor;
    const { replication } = scope.context.server;
    // The target of a migration announces nothing.
    if (scope.context.isFollowed || replication?.admitFeature?.(name) === false)
      scope.isRepeatable = false;
  }

  #executor(isBinary: boolean): (...words: unknown[]) => unknown {
    if (!this.#runsCommands)
      throw new TypeError('to use execute, give the command runsCommands: true');
    const cursor = this.#cursor;
    const commands = InnerCommands.of(cursor.scope.context);
    return (...words) => commands.run(cursor, words, isBinary);
  }
}
