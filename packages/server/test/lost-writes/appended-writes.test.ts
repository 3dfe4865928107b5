// A node without a backlog takes the commands after the fork from its append-only file.

import { expect, it } from 'vitest';
import { ALWAYS } from '../support/durable-cluster.ts';
import { Store } from './store.ts';

/** Of `INCR a` in the replication stream. */
const INCR_BYTES = 21;

class Appending extends Store {
  constructor() {
    super({ ...ALWAYS, 'repl-diskless-sync-delay': '0' }, 1);
    this.until(() => this.nodes[1].server.replication.isLinkUp);
    this.run('SET kept 1');
  }

  /** Runs commands in one turn. Returns the offset before them. */
  run(...commands: string[]): number {
    const { offset } = this.nodes[0].server.replication;
    const replies = this.send(0, ...commands);
    this.until(() => replies.length === commands.length);
    return offset;
  }

  savedAfterCrash(forkOffset: number, unwrittenBytes = 0): string {
    const { historyId, offset } = this.nodes[0].server.replication;
    this.kill(0, 1);
    this.start(0);
    this.keep({ historyId, offset: offset + unwrittenBytes, forkOffset, stream: null });
    expect(this.paths).toHaveLength(1);
    return this.paths[0].endsWith('.rdb') ? 'a whole copy' : this.words();
  }
}

it('finds a fork at a seal', () => {
  const node = new Appending();
  const fork = node.run('SCRIPT LOAD return', 'MULTI', 'INCR a', 'INCR a', 'EXEC');
  node.advance(11_000);
  node.run('INCR b');
  expect(node.savedAfterCrash(fork)).toBe('SELECT 0 MULTI INCR a INCR a EXEC INCR b');
});

it('finds a fork between two seals', () => {
  const node = new Appending();
  const start = node.run('INCR a', 'INCR b', 'INCR c', 'INCR d');
  expect(node.savedAfterCrash(start + 2 * INCR_BYTES)).toBe('SELECT 0 INCR c INCR d');
});

it('does not guess on which side of the fork another command was', () => {
  const node = new Appending();
  const start = node.run('INCR a', 'INCR b', 'SCRIPT LOAD return', 'INCR c');
  expect(node.savedAfterCrash(start + 2 * INCR_BYTES)).toBe('a whole copy');
});

it('does not use a file that was rewritten after the fork', () => {
  const node = new Appending();
  const fork = node.run('INCR a', 'BGREWRITEAOF');
  node.advance(1000);
  node.run('INCR b');
  expect(node.savedAfterCrash(fork)).toBe('a whole copy');
});

it('does not use a file that lacks the last write', () => {
  const node = new Appending();
  expect(node.savedAfterCrash(node.run('INCR a'), INCR_BYTES)).toBe('a whole copy');
});
