// Decides which addresses are watched.
//
// The survey of `slotmesh check` runs against the watchers' latest replies instead of the nodes, so it never waits. Each address that
// it asks gets a watcher, and an address that it no longer asks loses it. So the observer finds and forgets nodes exactly as the tools do.

import type { SurveyedNode } from '@slotmesh/operator';
import type { ClusterReply, NodeCall } from '@slotmesh/slot-migration';
import type { Membership } from '../nodes/membership.ts';
import { addressText, failureOf } from '../nodes/replies.ts';
import { type Member, opinionsOf } from './members.ts';
import { withoutRepeats } from './node-tables.ts';
import { NOT_ASKED_YET, NodeWatcher, type WatcherParts } from './node-watcher.ts';

export interface Survey {
  readonly members: readonly Member[];
  /** Why no node answers. Null if one does. */
  readonly problem: string | null;
  /** False while an address has neither answered nor failed. */
  readonly isComplete: boolean;
}

export class Watchers {
  readonly #membership: Membership;
  readonly #parts: WatcherParts;
  readonly #byAddress = new Map<string, NodeWatcher>();
  #members: readonly Member[] = [];
  #hasFoundCluster = false;

  constructor(membership: Membership, parts: WatcherParts) {
    this.#membership = membership;
    this.#parts = parts;
  }

  tick(isRound: boolean): void {
    for (const watcher of this.#byAddress.values()) watcher.tick(isRound);
  }

  pause(): void {
    for (const watcher of this.#byAddress.values()) watcher.pause();
  }

  survey(): Survey {
    const asked = new Set<string>();
    let problem: string | null = null;
    try {
      const task = this.#membership.survey();
      let step = task.next();
      while (!step.done) {
        const calls = step.value.kind === 'call' ? step.value.calls : [];
        for (const { address } of calls) asked.add(addressText(address));
        const seen = new Set<string>();
        step = task.next({ nowMs: 0, replies: calls.map((call) => this.#latestReply(call, seen)) });
      }
      this.#members = this.#membersOf(step.value.map((node) => this.#withWholeTable(node)));
    } catch (error) {
      problem = (error as Error).message;
      this.#members = this.#members.map((member) => this.#silenced(member));
    }
    for (const [address, watcher] of this.#byAddress) {
      if (asked.has(address)) continue;
      watcher.pause();
      this.#byAddress.delete(address);
    }
    const isComplete = [...this.#byAddress.values()].every((one) => one.failure !== NOT_ASKED_YET);
    // A seed that has not answered yet may belong to another cluster.
    this.#hasFoundCluster ||= isComplete && problem === null;
    if (!this.#hasFoundCluster) this.#membership.forget();
    return { members: this.#members, problem, isComplete };
  }

  #latestReply({ address, command }: NodeCall, seenLines: Set<string>): ClusterReply {
    let watcher = this.#byAddress.get(addressText(address));
    if (watcher === undefined) {
      watcher = new NodeWatcher(address, this.#parts);
      this.#byAddress.set(addressText(address), watcher);
      watcher.tick(true);
    }
    if (watcher.failure !== null) return watcher.failure;
    if (command[0] === 'FUNCTION') return watcher.libraries;
    // INFO changes all the time, so its readers take it from the watcher.
    return command[1] === 'NODES' && watcher.table ? withoutRepeats(watcher.table, seenLines) : '';
  }

  #withWholeTable(node: SurveyedNode): SurveyedNode {
    const { report } = node;
    const view = report && this.#byAddress.get(addressText(report.address))?.table?.view;
    return report && view ? { ...node, report: { ...report, view } } : node;
  }

  #membersOf(nodes: readonly SurveyedNode[]): Member[] {
    const opinions = opinionsOf(nodes);
    const earlier = new Map(this.#members.map((member) => [member.id, member]));
    return nodes.flatMap((node): Member[] => {
      const was = earlier.get(node.id);
      if (node.silence === NOT_ASKED_YET.reason) return was === undefined ? [] : [was];
      const { configEpoch = 0, failure = null } = opinions.get(node.id) ?? {};
      const answering = node.report && this.#byAddress.get(addressText(node.report.address));
      const watcher = answering ?? was?.watcher ?? null;
      const silentSinceMs = answering ? null : this.#silentSinceMs(was);
      return [{ ...node, watcher, configEpoch, failure, silentSinceMs }];
    });
  }

  /** A member after a survey that no node has answered. */
  #silenced(member: Member): Member {
    const failure = member.watcher?.failure ?? null;
    if (failure === NOT_ASKED_YET) return member;
    const silence = failureOf(failure) ?? member.silence;
    return { ...member, report: null, silence, silentSinceMs: this.#silentSinceMs(member) };
  }

  #silentSinceMs(was: Member | undefined): number {
    return (
      was?.silentSinceMs ?? was?.watcher?.answeredAtMs ?? this.#parts.access.host.time.wallMs()
    );
  }
}
