// The flags for the shape only count at the founding. This reports those that differ from what the cluster has stored.
//
// A flag that has agreed once is not compared again: an operator who changes a running cluster knows that.

import type { ClusterRecord } from '@slotmesh/operator/internal';
import { NO_NODE } from '@slotmesh/topology';
import type { AutomationParts } from './parts.ts';
import { flagsOf } from './settings.ts';

const NAMES = ['shards', 'replicas', 'durable', 'single-shard'] as const;
type Name = (typeof NAMES)[number];
/** The modes reach a node a moment after its role. */
const REPORTED_AFTER_MS = 5000;

export class IgnoredFlags {
  /** Each difference with its remedy; empty if there is none. */
  text = '';
  readonly #parts: AutomationParts;
  #names: readonly Name[] = NAMES;
  #sinceMs: number | null = null;

  constructor(parts: AutomationParts) {
    this.#parts = parts;
  }

  /** `record`: null unless this node is a member. */
  tick(record: ClusterRecord | null): void {
    if (this.#names.length === 0) return;
    const { cluster, host, log } = this.#parts;
    const { topology } = cluster;
    const primary = topology.primaryOf(topology.self);
    const hasSlots = topology.isVoter(primary === NO_NODE ? topology.self : primary);
    if (record === null || record.needsDurable || !hasSlots) {
      this.#sinceMs = null;
      this.text = '';
      return;
    }
    const differences = this.#names.map((name) => this.#difference(name, record));
    this.#names = this.#names.filter((_, i) => differences[i] !== null);
    const nowMs = host.time.monotonicMs();
    this.#sinceMs ??= nowMs;
    if (nowMs - this.#sinceMs < REPORTED_AFTER_MS) return;
    const text = differences.filter(Boolean).join('; ');
    if (text !== '' && text !== this.text) {
      log.warning(`Ignored: ${text}. Run that slotmesh command, or change the flag.`);
    }
    this.text = text;
  }

  #difference(name: Name, record: ClusterRecord): string | null {
    const { cluster, server } = this.#parts;
    const directive = `slotmesh-${name}` as const;
    const value = server.config.text(directive);
    if (!server.config.isGiven(directive)) {
      // Any other value is a preset's. Its shape yields to an operator's change, but its promise of durable writes stays.
      if (value === '0' || value === 'no') return null;
      if (name === 'single-shard' || (name !== 'durable' && record.version > 1)) return null;
    }
    const word = (stored: string, command: string): string | null =>
      stored === value
        ? null
        : `${directive} ${value} (stored: ${stored}; to apply it: '${command}')`;
    if (name === 'shards' || name === 'replicas') {
      if (flagsOf(server.config)[name] === undefined) return null;
      return word(`${record[name]}`, `scale ADDRESS --${name} ${value}`);
    }
    const isOn = name === 'durable' ? cluster.durable?.machine.record : cluster.singleShard?.isOn;
    return word(isOn ? 'yes' : 'no', `${name} ADDRESS ${isOn ? 'off' : 'on'}`);
  }
}
