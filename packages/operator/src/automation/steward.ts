// The steward brings a cluster to its wanted shape. The primary of slot 0 runs it.
//
// In each round it reads all nodes, and does what the first rule with something to do says. It saves nothing, so a successor continues at
// any point. It never forces a failover, moves no slot key by key, and repairs nothing that would cost data.

import type { NodeAddress } from '@slotmesh/slot-migration';
import { Run } from '@slotmesh/slot-migration/internal';
import {
  newestRecord,
  newRecord,
  REPLICAS_MAX,
  recording,
  type Shape,
} from '../admin/cluster-record.ts';
import { carryOut, type Step } from '../admin/steps.ts';
import { isImporting, isLive, ownersOf, type SurveyedNode, survey } from '../admin/survey.ts';
import type { AdminTask } from '../admin/task.ts';
import * as healing from './healing.ts';
import * as reshaping from './reshaping.ts';
import { type Rule, Situation, waitFor } from './situation.ts';
import { releaseSurplus, spreadCopies, spreadPrimaries } from './spreading.ts';

/** What a round needs from the node that runs it. */
export interface StewardOptions {
  /** The steward's own. */
  readonly address: NodeAddress;
  /** How long an absent node may take to return. Places are improved after a tenth of it without a change. */
  readonly patienceMs: number;
  /** A node may take this long to save a change, so the time limits of a round grow with it. */
  readonly nodeTimeoutMs?: number;
  /** They only seed the record of a cluster that has none. */
  readonly flags: Partial<Shape> & { readonly isDurable: boolean };
  readonly onStep: (text: string) => void;
}

/** `waitsFor` completes the sentence "It waits for ...". */
export type Round =
  | { readonly kind: 'acted' | 'idle' }
  | { readonly kind: 'waiting'; readonly waitsFor: string };

const REPLY_TIMEOUT_MS = 3000;
/** A migration that keeps failing must not hold up the healing. */
const RETRIES_MS = 2000;
/** A huge node timeout must not let one silent node stop the rounds. */
const SAVE_MS_MAX = 60_000;
const CALM_SHARE = 0.1;

function firstDue(situation: Situation, rules: readonly Rule[]): Step[] {
  for (const rule of rules) {
    const steps = rule(situation);
    if (steps.length > 0) return steps;
  }
  return [];
}

/** Between its rounds it remembers only times, so a new one waits longer, but decides the same. */
export class Steward {
  #run: Run | null = null;
  #absentSinceMs = new Map<string, number>();
  /** When each of the present steps has run last, by its text. */
  #ranAtMs = new Map<string, number>();
  /** The processes and their roles, and since when they have been the same. */
  #calm = { roles: '', sinceMs: 0 };

  /** @throws MigrationError, AdminError: the next round may succeed */
  *round(options: StewardOptions): AdminTask<Round> {
    const { address, nodeTimeoutMs = 0 } = options;
    const saveMs = Math.min(nodeTimeoutMs, SAVE_MS_MAX);
    const run = new Run({
      seeds: [address],
      replyTimeoutMs: Math.max(REPLY_TIMEOUT_MS, saveMs),
      patienceMs: Math.max(RETRIES_MS, saveMs),
      onNote: (text) => text.startsWith('Warning') && options.onStep(text.replace(/\.$/, '')),
    });
    this.#run = run;
    const steps = this.#plan(run, yield* survey(run.cluster), options);
    const before = this.#ranAtMs;
    this.#ranAtMs = new Map(steps.map(({ text }) => [text, before.get(text) ?? -Infinity]));
    if (steps.length === 0) return { kind: 'idle' };
    if (steps[0].kind === 'wait') return { kind: 'waiting', waitsFor: steps[0].text };
    for (const step of steps) {
      if (!before.has(step.text)) options.onStep(step.text);
      try {
        yield* carryOut(run, [step], this.#ranAtMs);
      } catch (error) {
        // The next round must not skip this step as sent, and run those that depend on it.
        this.#ranAtMs.set(step.text, -Infinity);
        throw error;
      }
    }
    if (!before.has(steps[0].text)) return { kind: 'acted' };
    return { kind: 'waiting', waitsFor: `the step '${steps[0].text}'` };
  }

  /** Cancels the migration of the present round, which leaves the slots at their source. */
  interrupt(): void {
    this.#run?.cancel();
  }

  #plan(run: Run, nodes: readonly SurveyedNode[], { patienceMs, flags }: StewardOptions): Step[] {
    const { nowMs } = run.cluster;
    const sinceMs = ({ id }: SurveyedNode): number => this.#absentSinceMs.get(id) ?? nowMs;
    const absent = nodes.filter((node) => !isLive(node));
    this.#absentSinceMs = new Map(absent.map((node) => [node.id, sinceMs(node)]));
    const roles = String(nodes.map(({ primary, report }) => [report?.info.get('run_id'), primary]));
    if (roles !== this.#calm.roles) this.#calm = { roles, sinceMs: nowMs };
    const isCalm = nowMs - this.#calm.sinceMs >= CALM_SHARE * patienceMs;
    const record = newestRecord(nodes);
    if (record === null) return adoption(nodes, flags);
    const improvePlaces: Rule = (situation) => {
      const steps = firstDue(situation, [releaseSurplus, spreadCopies, spreadPrimaries]);
      return isCalm || steps.length === 0 ? steps : waitFor(`calm before '${steps[0].text}'`);
    };
    return firstDue(new Situation(record, nodes, (node) => nowMs - sinceMs(node) < patienceMs), [
      () => recording('Pass the wanted shape on', record, nodes),
      () => (record.isPaused ? waitFor("'automation resume'") : []),
      healing.awaitAnswers,
      healing.introduce,
      healing.awaitService,
      healing.fillShards,
      healing.forgetReplaced,
      healing.admitNewcomers,
      healing.awaitQuiet,
      reshaping.turnDurableOn,
      ({ owners }) => (owners.some(isImporting) ? waitFor('the cut-over of the import') : []),
      reshaping.buildShards,
      (situation) => reshaping.moveSlots(situation, run),
      reshaping.dissolveEmptyShards,
      reshaping.retireLeaving,
      improvePlaces,
      reshaping.awaitNodes,
    ]);
  }
}

/** Gives a record to a cluster that was created by hand, once all its nodes run with `--join`. Flags never make it smaller. */
function adoption(nodes: readonly SurveyedNode[], flags: StewardOptions['flags']): Step[] {
  const silent = nodes.find((node) => !isLive(node));
  if (silent !== undefined) return waitFor(`${silent.name} to run with --join: ${silent.silence}`);
  const owners = ownersOf(nodes).length;
  const shards = Math.max(owners, flags.shards ?? 1);
  const present = nodes.filter(({ primary }) => primary !== null).length / Math.max(1, owners);
  // `create` may still be assigning the replicas.
  const possible = nodes.length / shards - 1;
  const replicas = Math.floor(
    Math.min(Math.max(present, flags.replicas ?? possible), REPLICAS_MAX),
  );
  // Two stewards in a row must choose the same id. It is reversed, so that it is not that of a node.
  const [first] = nodes.map(({ id }) => id).sort();
  const id = [...first].reverse().join('');
  const record = {
    ...newRecord(id, { shards, replicas }),
    version: 1,
    needsDurable: flags.isDurable,
  };
  return firstDue(new Situation(record, nodes), [
    healing.awaitService,
    () =>
      recording(`Adopt the cluster with --shards ${shards} --replicas ${replicas}`, record, nodes),
  ]);
}
