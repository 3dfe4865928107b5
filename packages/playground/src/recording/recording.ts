// Plays a recording of the simulator as scenes.

import type { RunRecording } from '@slotmesh/simulator';
import { shortened } from '../bounds.ts';
import { type Flight, flightKindOf, type Scene, type SceneNode } from '../scene.ts';
import { checkRecording, type RecordedNode } from './check.ts';

/** What a page shows of a recording. It is plain data. */
export interface RecordingFrame extends Scene {
  readonly seed: number;
  readonly durationMs: number;
  /** The invariant that the run has broken. */
  readonly failure: string | null;
  /** The latest events up to the frame's time, the oldest first. `number` counts all events of the run. */
  readonly events: readonly {
    readonly number: number;
    readonly atMs: number;
    /** Empty for an event of no node. */
    readonly node: string;
    readonly what: string;
    readonly detail: string;
  }[];
}

const EVENTS_SHOWN = 100;
const TEXT_LENGTH_MAX = 1000;
const FLIGHTS_MAX = 2000;

/** The simulator's own names, which the texts of its events use. */
const nameOf = (index: number): string => `n${index}`;

/** A recorded run, and a position in it. */
export class Recording {
  readonly #run: RunRecording;
  /** By their indices, after the first `#viewCount` views. */
  #nodes: RecordedNode[] = [];
  #viewCount = 0;
  #nowMs = 0;
  #hasNewFlights = true;

  /** `decoded` is the MessagePack value of a file. Throws a `RecordingError` if it cannot be played. */
  constructor(decoded: unknown) {
    this.#run = checkRecording(decoded);
    this.seek(0);
  }

  /** Goes forward, at most to the end of the run. */
  advance(forMs: number): void {
    this.seek(this.#nowMs + forMs);
  }

  /** Goes to a time of the run, or to its nearest end. */
  seek(atMs: number): void {
    const { views, simulatedMs } = this.#run;
    const nowMs = Math.min(Math.max(0, atMs), simulatedMs);
    if (nowMs < this.#nowMs) [this.#nodes, this.#viewCount] = [[], 0];
    this.#nowMs = nowMs;
    // The first view also stands for the moments before it.
    while (this.#viewCount === 0 || views[this.#viewCount]?.atMs <= nowMs) {
      for (const [index, changes] of views[this.#viewCount++].nodes) {
        this.#nodes[index] = { ...this.#nodes[index], ...changes };
      }
      this.#hasNewFlights = true;
    }
  }

  /** The present state, and the messages that have left since the last call. */
  takeFrame(): RecordingFrame {
    const { seed, simulatedMs, failure, events } = this.#run;
    const end = events.findLastIndex(([atMs]) => atMs <= this.#nowMs) + 1;
    const start = Math.max(0, end - EVENTS_SHOWN);
    const flights = this.#hasNewFlights ? this.#flights() : [];
    this.#hasNewFlights = false;
    return {
      nowMs: this.#nowMs,
      nodes: this.#nodes.flatMap(sceneNodeOf),
      flights,
      seed,
      durationMs: simulatedMs,
      failure: failure && shortened(failure, TEXT_LENGTH_MAX),
      events: events.slice(start, end).map(([atMs, node, what, detail], i) => ({
        number: start + i,
        atMs,
        node: node < 0 ? '' : nameOf(node),
        what: shortened(what, TEXT_LENGTH_MAX),
        detail: shortened(detail, TEXT_LENGTH_MAX),
      })),
    };
  }

  /** A recording only counts the messages between two views, so they fly from one view to the next. */
  #flights(): Flight[] {
    const [last, next] = this.#run.views.slice(this.#viewCount - 1, this.#viewCount + 1);
    return (next?.messages ?? []).slice(0, FLIGHTS_MAX).map(([from, to, kind]) => ({
      kind: flightKindOf(kind),
      from: nameOf(from),
      to: nameOf(to),
      sentMs: last.atMs,
      takesMs: next.atMs - last.atMs,
    }));
  }
}

function sceneNodeOf(node: RecordedNode, index: number): SceneNode {
  const { process: state, isReplica, slots, configEpoch, isClusterOk, keys } = node;
  return {
    ...{ process: state, isReplica, slots, configEpoch, isClusterOk, keys },
    name: nameOf(index),
    address: shortened(node.address, TEXT_LENGTH_MAX),
    primary: node.primary === null ? null : nameOf(node.primary),
    suspected: node.suspected.map(nameOf),
    failed: node.failed.map(nameOf),
    cutFrom: node.cutFrom.map(nameOf),
  };
}
