// The source's side of an atomic migration, with a target that answers late, refuses, or does not answer at all.

import { SlotSet } from '@slotmesh/crc16-slots';
import { ReplyDecoder } from '@slotmesh/resp';
import { describe, expect, it } from 'vitest';
import {
  type SaveState,
  SlotExport,
  type SlotExportCluster,
  type SlotSource,
} from '../../src/index.ts';

/** Keys that were never sent, or have changed since. */
class FakeSource implements SlotSource {
  keysLeft = 1;
  keysSent = 0;
  isHeld = false;
  isBusy = false;
  /** A large collection is being copied. */
  isCopying = false;

  get isCopied(): boolean {
    return this.keysSent > 0 && !this.isCopying;
  }

  next(): Uint8Array | null {
    if (this.keysLeft === 0) return null;
    this.keysSent += this.keysLeft;
    this.keysLeft = 0;
    return new TextEncoder().encode('keys');
  }

  startOver(): void {
    this.keysLeft = 1;
    this.keysSent = 0;
  }

  holdWrites(): void {
    this.isHeld = true;
  }

  releaseWrites(): void {
    this.isHeld = false;
  }
}

class FakeCluster implements SlotExportCluster {
  currentOwner: 'source' | 'target' | 'other' = 'source';
  hasMajority = true;
  hasLostTarget = false;
  saved: SaveState = 'saved';
  /** What the migration has told the cluster about its last step. */
  readonly log: string[] = [];

  owner(): 'source' | 'target' | 'other' {
    return this.currentOwner;
  }

  isOwnerFor(): boolean {
    return this.hasMajority;
  }

  isTargetLost(): boolean {
    return this.hasLostTarget;
  }

  saveState(): SaveState {
    return this.saved;
  }

  startHandover(): number {
    this.log.push('start');
    return 7;
  }

  endHandover(isTargetLost: boolean): void {
    this.log.push(isTargetLost ? 'outbid' : 'end');
  }
}

/** A migration, with what its target receives. */
class Trial {
  readonly source = new FakeSource();
  readonly cluster = new FakeCluster();
  nowMs = 1000;
  readonly migration = new SlotExport({
    name: 'a'.repeat(40),
    sourceId: 'b'.repeat(40),
    slots: SlotSet.parse('0-9'),
    credentials: [],
    takeoverMsMax: 100,
    source: this.source,
    cluster: this.cluster,
  });

  connect(): void {
    this.migration.opened();
  }

  /** What the migration sends now: the words after CLUSTER SYNCSLOTS. */
  sent(): string[] {
    // A command is an array of strings, as a reply may be.
    const decoder = new ReplyDecoder({ strings: true });
    const words: string[] = [];
    for (let bytes = this.#next(); bytes !== null; bytes = this.#next()) {
      decoder.push(bytes);
      words.push((decoder.next() as string[]).slice(2, 4).join(' '));
    }
    return words;
  }

  #next(): Uint8Array | null {
    return this.migration.next(this.nowMs);
  }

  answer(...replies: readonly string[]): void {
    for (const reply of replies) {
      this.migration.receive(new TextEncoder().encode(`${reply}\r\n`), this.nowMs);
    }
  }

  pass(ms: number): void {
    this.nowMs += ms;
    this.migration.watch(this.nowMs);
  }

  /** Up to the question whether the target has everything. */
  prepare(): void {
    this.connect();
    this.sent();
    this.answer('+OK');
    this.sent();
    this.answer('+OK');
    expect(this.sent()).toEqual(['PREPARE 100']);
  }

  /** Up to the moment when the target may take the slots. */
  grant(): void {
    this.prepare();
    this.answer('+READY');
    expect(this.sent()).toEqual(['TAKE 7']);
    expect(this.migration.state).toBe('failover-granted');
  }
}

describe('batches', () => {
  it('are sent again with their numbers if the target continues, and from 1 on if it has nothing', () => {
    const trial = new Trial();
    trial.connect();
    trial.sent();
    trial.answer('+OK');
    expect(trial.sent()).toEqual(['KEYS 1']);
    trial.source.keysLeft = 1;
    expect(trial.sent()).toEqual(['KEYS 2']);
    trial.answer('+OK');
    for (const [answer, sent] of [
      ['+CONTINUE', ['KEYS 2']],
      ['+OK', ['KEYS 1']],
    ] as const) {
      trial.migration.closed(trial.nowMs);
      trial.connect();
      trial.sent();
      trial.answer(answer);
      expect(trial.sent()).toEqual(sent);
    }
  });

  it('wait while a command is interrupted', () => {
    const trial = new Trial();
    trial.source.isBusy = true;
    trial.connect();
    trial.sent();
    trial.answer('+OK');
    expect(trial.sent()).toEqual([]);
    trial.source.isBusy = false;
    expect(trial.sent()).toEqual(['KEYS 1']);
  });
});

describe('writes', () => {
  it('do not wait before the target has stored the last copy', () => {
    const trial = new Trial();
    trial.connect();
    trial.sent();
    trial.answer('+OK');
    trial.sent();
    expect(trial.source.isHeld).toBe(false);
    trial.answer('+OK');
    trial.sent();
    expect(trial.source.isHeld).toBe(true);
  });

  it('go on if a large collection is found in the last step', () => {
    const trial = new Trial();
    trial.prepare();
    trial.source.isCopying = true;
    trial.sent();
    expect(trial.source.isHeld).toBe(false);
    trial.answer('+READY');
    expect(trial.migration.state).toBe('replicating');
    trial.source.isCopying = false;
    expect(trial.sent()).toEqual(['PREPARE 100']);
  });
});

describe('the last step', () => {
  it('ends when the cluster says that the target has the slots', () => {
    const trial = new Trial();
    trial.grant();
    trial.answer('+OK');
    trial.pass(100);
    expect(trial.source.isHeld).toBe(true);
    trial.cluster.currentOwner = 'target';
    trial.pass(100);
    expect(trial.migration.state).toBe('success');
    expect(trial.source.isHeld).toBe(false);
    expect(trial.cluster.log).toEqual(['start', 'end']);
  });

  it('does not follow an answer that comes after clients were let go', () => {
    const trial = new Trial();
    trial.prepare();
    trial.pass(3001);
    expect(trial.source.isHeld).toBe(false);
    trial.source.keysLeft = 1;
    trial.answer('+READY');
    expect(trial.migration.state).toBe('replicating');
    expect(trial.cluster.log).toEqual([]);
  });

  it('waits if this node may have been replaced', () => {
    const trial = new Trial();
    trial.cluster.hasMajority = false;
    trial.prepare();
    trial.answer('+READY');
    expect(trial.migration.state).toBe('replicating');
    expect(trial.source.isHeld).toBe(false);
  });

  it('waits until the config epoch that the target outbids is saved', () => {
    const trial = new Trial();
    trial.cluster.saved = 'pending';
    trial.prepare();
    trial.answer('+READY');
    expect([trial.sent(), trial.cluster.log]).toEqual([[], ['start']]);
    trial.cluster.saved = 'saved';
    expect(trial.sent()).toEqual(['PREPARE 100']);
    trial.answer('+READY');
    expect(trial.sent()).toEqual(['TAKE 7']);
  });

  it('lets clients go on while the configuration of the cluster cannot be saved', () => {
    const trial = new Trial();
    trial.cluster.saved = 'failing';
    trial.prepare();
    trial.answer('+READY');
    expect(trial.source.isHeld).toBe(false);
    expect(trial.migration.message).toMatch(/cannot save/);
    expect(trial.cluster.log).toEqual([]);
  });

  it('does not begin while the target counts as failed', () => {
    const trial = new Trial();
    trial.prepare();
    trial.cluster.hasLostTarget = true;
    trial.answer('+READY');
    expect(trial.sent()).toEqual(['CANCEL']);
    expect(trial.migration.state).toBe('failed');
    expect(trial.source.isHeld).toBe(false);
    expect(trial.cluster.log).toEqual([]);
  });

  it.each([
    ['is loading its data', '-LOADING', 'LOADING'],
    ['does not agree', '-ERR not yours', 'not yours'],
    ['says that it has the slots', '+TAKEN', ''],
  ])('holds writes back while a target %s', (_, reply, message) => {
    const trial = new Trial();
    trial.grant();
    trial.migration.closed(trial.nowMs);
    trial.connect();
    expect(trial.sent()).toEqual([expect.stringMatching('^ESTABLISH')]);
    trial.answer(reply);
    trial.pass(100);
    expect(trial.sent()).toEqual([]);
    expect(trial.migration.state).toBe('failover-granted');
    expect(trial.migration.message).toContain(message);
    expect(trial.source.isHeld).toBe(true);
    trial.pass(1000);
    expect(trial.sent()).toEqual([expect.stringMatching('^ESTABLISH')]);
  });

  it('is repeated if the target has not taken the slots', () => {
    const trial = new Trial();
    trial.grant();
    trial.answer('-ERR too late');
    expect(trial.sent()).toEqual([expect.stringMatching('^ESTABLISH')]);
    trial.answer('+CONTINUE');
    expect(trial.source.isHeld).toBe(false);
    expect(trial.cluster.log).toEqual(['start', 'end']);
    trial.pass(2000);
    expect(trial.sent()).toEqual(['PREPARE 100']);
  });

  it('asks again if the cluster says nothing', () => {
    const trial = new Trial();
    trial.grant();
    trial.answer('+OK');
    trial.pass(5001);
    expect(trial.sent()).toEqual([expect.stringMatching('^ESTABLISH')]);
  });

  it('keeps the slots with a greater config epoch if the target has failed', () => {
    const trial = new Trial();
    trial.grant();
    trial.cluster.hasLostTarget = true;
    trial.pass(100);
    expect(trial.migration.state).toBe('failed');
    expect(trial.cluster.log).toEqual(['start', 'outbid']);
  });

  it('outbids only with a majority, and holds writes until the new epoch is saved', () => {
    const trial = new Trial();
    const { cluster, source } = trial;
    trial.prepare();
    trial.answer('+READY');
    Object.assign(cluster, { hasLostTarget: true, hasMajority: false });
    trial.pass(100);
    expect([cluster.log, source.isHeld]).toEqual([['start'], true]);
    Object.assign(cluster, { hasMajority: true, saved: 'pending' });
    trial.pass(100);
    expect([cluster.log, source.isHeld]).toEqual([['start', 'outbid'], true]);
    Object.assign(cluster, { hasLostTarget: false, saved: 'saved' });
    trial.pass(100);
    expect([trial.migration.state, source.isHeld]).toEqual(['failed', false]);
  });
});
