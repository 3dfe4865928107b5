// One ClusterCore under test: the test hands in inputs and commands, and inspects the effects.

import { seededRandom } from '@slotmesh/machine';
import { type NodeIndex, Topology } from '@slotmesh/topology';
import {
  type ClusterEffect,
  type ClusterInput,
  type ClusterOptions,
  clusterDefaults,
  type OperatorCommand,
  type OperatorOutcome,
} from '../src/index.ts';
import { ClusterCore } from '../src/internal/index.ts';

export const NODE_TIMEOUT_MS = 2000;

/** The defaults of redis.conf, but for the node timeout. */
export const DEFAULTS: ClusterOptions = { ...clusterDefaults, nodeTimeoutMs: NODE_TIMEOUT_MS };

/** A node id that is easy to read in a failure. */
export function id(letter: string): string {
  return letter.repeat(40);
}

export class TestNode {
  nowMs: number;
  readonly topology: Topology;
  readonly core: ClusterCore;
  /** The number of keys in a slot. */
  readonly keys = new Map<number, number>();
  /** Effects since the last {@link take}. */
  #effects: ClusterEffect[] = [];

  constructor(options: Partial<ClusterOptions> = {}, nowMs = 1_700_000_000_000) {
    this.nowMs = nowMs;
    this.topology = new Topology({ id: id('m'), address: addressOf('m'), createdMs: nowMs });
    this.core = new ClusterCore({
      topology: this.topology,
      options: { ...DEFAULTS, ...options },
      random: seededRandom(1),
      nowMs,
      facts: {
        keyCountInSlot: (slot) => this.keys.get(slot) ?? 0,
        keyCount: () => [...this.keys.values()].reduce((sum, count) => sum + count, 0),
        replicationOffset: () => 0,
        primaryLinkUp: () => false,
        lastPrimaryInteractionMs: () => null,
        isLoading: () => false,
        isDurable: () => true,
        syncsEveryWrite: () => false,
        isWriting: () => false,
        isMember: () => null,
        hasDurableWrites: () => false,
        probesClosedLinks: () => false,
        awaitsOffsetOf: () => null,
        yieldsTo: () => true,
      },
    });
  }

  /** Adds another node to the table. */
  add(letter: string): NodeIndex {
    const address = addressOf(letter);
    return this.topology.addNode({ id: id(letter), address, createdMs: this.nowMs });
  }

  /** Handles one input, ends its batch, and returns the effects. */
  input(input: ClusterInput): ClusterEffect[] {
    this.core.step(this.nowMs, input, this.#sink);
    return this.take();
  }

  /** Carries out a command and ends its batch. {@link take} has the effects. */
  execute(command: OperatorCommand): OperatorOutcome {
    return this.core.execute(this.nowMs, command, this.#sink);
  }

  /** Ends the batch and returns the effects since the last call. */
  take(): ClusterEffect[] {
    this.core.settle(this.nowMs, this.#sink);
    this.core.invariants();
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }

  readonly #sink = { push: (effect: ClusterEffect): number => this.#effects.push(effect) };
}

function addressOf(letter: string) {
  return { host: `10.0.0.${letter.charCodeAt(0)}`, port: 7000, altPort: 0, busPort: 17000 };
}
