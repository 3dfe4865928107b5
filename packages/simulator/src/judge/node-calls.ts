// Hot path: per command of a node. Finds out which attempt of a client a node is executing, and reports that to the ledger.

import { CommandFlag } from '@slotmesh/command-table';
import { keySlot } from '@slotmesh/crc16-slots';
import { type Arguments, latin1 } from '@slotmesh/resp';
import { PROXY } from '../applications/proxy.ts';
import type { Surroundings } from '../applications/surroundings.ts';
import { canBlock, isBlocking } from '../workload/operation.ts';
import { scriptNameIn, workMsOf } from '../workload/scripts.ts';
import type { CallEnd, SimNode, WatchedCall } from '../world/contract.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';
import type { Attempt } from './attempt.ts';
import { type Running, signatureOf } from './ledger.ts';
import type { SlotModel } from './slot-model.ts';

type Session = WatchedCall['session'];

/** The proxy cannot distinguish a shorter wait from a slow refusal: see docs/internals/proxy-and-tools.md. */
const BLOCKED_MS_MIN = 250;

interface Blocked {
  readonly attempt: Attempt;
  readonly node: SimNode;
  readonly life: number;
  readonly sinceMs: number;
}

export class NodeCalls {
  readonly #parts: Surroundings;
  /** What each session is executing. A script that is paused stays here until it has finished. */
  readonly #running = new WeakMap<Session, Running>();
  /** The blocking command that each session has executed last. */
  readonly #blocked = new Map<Session, Blocked>();
  /** The slot of the key that each session is receiving from MIGRATE. */
  readonly #restoring = new WeakMap<Session, SlotModel>();

  constructor(parts: Surroundings) {
    this.#parts = parts;
  }

  commandBeginning(node: SimulatedNode, call: WatchedCall, args: Arguments): void {
    const { session, command, nowMs } = call;
    if (session.isPrimaryLink) return;
    if (session.caller !== null) {
      this.#step(node, session.caller, call, args);
      return;
    }
    const running = this.#running.get(session);
    if (command.keys.length === 0 || (running !== undefined && call.isRepeated)) return;
    const words = wordsOf(args);
    if (command.fullName === 'migrate' || command.fullName === 'restore-asking') {
      this.#noteMigration(node, call, words);
    } else if (running === undefined) this.#begin(node, call, words);
    else if (isNext(running, call, words)) running.calls.push({ nowMs, steps: 0, error: null });
  }

  #begin(node: SimulatedNode, call: WatchedCall, words: readonly string[]): void {
    const { session, command, nowMs, isRepeated } = call;
    const attempt = this.#find(node, call, words);
    if (attempt === undefined) return;
    const isWoken = isRepeated && canBlock(command);
    const running = { attempt, node, isWoken, calls: [{ nowMs, steps: 0, error: null }] };
    this.#running.set(session, running);
    this.#blocked.delete(session);
    this.#parts.ledger.begin(running);
  }

  commandEnded(
    node: SimulatedNode,
    { session, command, isInner, nowMs }: WatchedCall,
    { error, isWithdrawn }: CallEnd,
  ): void {
    this.#restoring.get(session)?.changedAt(node, true, nowMs);
    this.#restoring.delete(session);
    const running = this.#running.get(session);
    if (running === undefined) return;
    const { attempt, calls } = running;
    const isExec = (command.flags & CommandFlag.exec) !== 0;
    const isUnit = isExec || (command.flags & CommandFlag.script) !== 0;
    if (isUnit && running.node.server.processor.isBusy) return;
    if (!isExec) calls[calls.length - 1].error ??= error;
    // The proxy may send a single command as a transaction.
    if (isInner) return;
    this.#running.delete(session);
    if (isWithdrawn && isUnit) return;
    if (isBlocking(attempt.operation)) {
      const sinceMs = this.#parts.world.nowMs;
      this.#blocked.set(session, { attempt, node, life: node.life, sinceMs });
    }
    this.#parts.ledger.executed(running);
  }

  /** To be called often: notes which attempts are still waiting at a node. */
  noteBlocked(): void {
    const { nowMs } = this.#parts.world;
    for (const [session, { attempt, node, life, sinceMs }] of this.#blocked) {
      if (session.isWaiting && !session.closed && node.isUp && node.life === life) {
        if (nowMs - sinceMs >= BLOCKED_MS_MIN) attempt.blockedMs = nowMs;
      } else this.#blocked.delete(session);
    }
  }

  /** A script calls a command. */
  #step(node: SimulatedNode, caller: Session, { command }: WatchedCall, args: Arguments): void {
    const running = this.#running.get(caller);
    const call = running?.calls.at(-1);
    if (running !== undefined && call !== undefined) {
      const steps = running.attempt.operation.calls[running.calls.length - 1].script?.steps ?? [];
      const [last, next] = [steps[call.steps - 1], steps.at(call.steps)];
      // The commands of the leaderboard run others, which are no steps of the script.
      const isNext =
        next?.command.fullName === command.fullName && next.words.length === args.count;
      if (isNext || !last?.command.fullName.startsWith('board.')) call.steps++;
    }
    if (command.fullName === 'echo') node.work(workMsOf(wordsOf(args)));
  }

  #find(
    node: SimNode,
    { session, command }: WatchedCall,
    words: readonly string[],
  ): Attempt | undefined {
    const { ledger, fail } = this.#parts;
    const signature = signatureOf(command, words);
    const isProxy = session.address.startsWith(`${PROXY.host}:`);
    const attempt = ledger.find(isProxy ? PROXY.host : session.address, signature);
    if (attempt !== undefined) return attempt;
    // The proxy may read what it likes, and writes the locks of split transactions.
    if (words[1]?.startsWith('__lock__:')) return undefined;
    const isWrite = (command.flags & CommandFlag.write) !== 0;
    const isOurScript = scriptNameIn(words) !== undefined && words[0].endsWith('_RO') === false;
    if (isProxy && (isWrite || isOurScript)) {
      fail('C12', `the proxy sends a command that it has answered: ${signature}`, node.index);
    }
    return undefined;
  }

  #noteMigration(node: SimulatedNode, call: WatchedCall, words: readonly string[]): void {
    const isSource = call.command.fullName === 'migrate';
    const keys = isSource ? words.slice(words.indexOf('KEYS') + 1) : [words[1]];
    const slot = this.#parts.ledger.slotOf(keySlot(keys[0]));
    if (slot === undefined) return;
    if (isSource) slot.migrating(node, keys, call.nowMs);
    else {
      slot.prepare(node, [], true, call.nowMs);
      this.#restoring.set(call.session, slot);
    }
  }
}

/** Whether a command of a transaction is the next one of the client, and not one that the proxy has added. */
function isNext({ attempt, calls }: Running, call: WatchedCall, words: readonly string[]): boolean {
  const next = attempt.operation.calls.at(calls.length);
  if (next === undefined) return false;
  return signatureOf(next.command, next.words) === signatureOf(call.command, words);
}

export function wordsOf({ buffer, starts, ends, count }: Arguments): string[] {
  return Array.from({ length: count }, (_, i) => latin1(buffer, starts[i], ends[i]));
}
