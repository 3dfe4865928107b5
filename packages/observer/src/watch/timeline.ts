// Words events, and drops repeated ones: every node reports a failure, and a survey notices it once more.

import type { SurveyedNode } from '@slotmesh/operator';
import type { ViewStore } from '../view/store.ts';
import type { TimelineEvent, TimelineEventKind } from '../view/view.ts';

/** An event before it has a number and a text. */
export interface Occurrence {
  readonly atMs: number;
  readonly kind: TimelineEventKind;
  readonly node?: string;
  readonly by?: string;
  readonly epoch?: number;
  /** The id of a second node, such as the new primary. */
  readonly other?: string;
  /** A part of the text. */
  readonly detail?: string;
}

const OPINIONS: readonly TimelineEventKind[] = ['pfail', 'fail', 'recovered'];
const OF_ELECTIONS: readonly TimelineEventKind[] = ['election', 'vote', 'promoted'];
/** The times of two reports of one event differ by up to this, in either direction. */
const SKEW_MS_MAX = 500;
/** An older opinion may have changed while nobody was watching. */
const OPINION_AGE_MS_MAX = 60_000;

export class Timeline {
  readonly #store: ViewStore;
  #nextId = 1;
  /** The addresses of the members by their ids, and of those that have just left. */
  #names = new Map<string, string>();
  /** The primary that each member follows, or has followed last. */
  #primaries = new Map<string, string | null>();

  constructor(store: ViewStore) {
    this.#store = store;
  }

  /** Call it before the events of a survey are added. */
  learn(members: readonly SurveyedNode[]): void {
    const earlier = [...this.#names].filter(([id]) => this.#primaries.has(id));
    this.#names = new Map([...earlier, ...members.map(({ id, name }) => [id, name] as const)]);
    this.#primaries = new Map(
      members.map(({ id, primary }) => [id, primary ?? this.#primaries.get(id) ?? null]),
    );
  }

  add(occurrences: readonly Occurrence[]): void {
    const nameOf = (id = '') => this.#names.get(id) ?? id.slice(0, 8);
    for (const occurrence of [...occurrences].sort((a, b) => a.atMs - b.atMs)) {
      if (isKnown(occurrence, this.#store.view.events)) continue;
      const { atMs, kind, node = null, by = null, epoch = null } = occurrence;
      const replaces = OF_ELECTIONS.includes(kind)
        ? (this.#primaries.get(node ?? '') ?? null)
        : null;
      const text = sentenceOf(occurrence, nameOf);
      const id = this.#nextId++;
      this.#store.append('events', [{ id, atMs, kind, node, by, epoch, replaces, text }]);
    }
  }
}

function isKnown(occurrence: Occurrence, events: readonly TimelineEvent[]): boolean {
  const { atMs, kind, node, by = null, epoch } = occurrence;
  const ofNode = events.filter((event) => event.node === node);
  if (OF_ELECTIONS.includes(kind)) {
    return ofNode.some((event) => event.kind === kind && event.by === by && event.epoch === epoch);
  }
  if (!OPINIONS.includes(kind)) return false;
  const opinions = ofNode.filter((event) => OPINIONS.includes(event.kind));
  const isBefore = (event: TimelineEvent) =>
    event.atMs <= atMs + SKEW_MS_MAX && event.atMs >= atMs - OPINION_AGE_MS_MAX;
  const current = opinions
    .filter(isBefore)
    .sort((a, b) => a.atMs - b.atMs)
    .at(-1)?.kind;
  return current === kind || (current === 'fail' && kind === 'pfail');
}

function sentenceOf(occurrence: Occurrence, nameOf: (id?: string) => string): string {
  const { kind, by, epoch, detail = '' } = occurrence;
  const [node, other] = [nameOf(occurrence.node), nameOf(occurrence.other)];
  switch (kind) {
    case 'silent':
      return `${node} does not answer: ${detail}.`;
    case 'answering':
      return `${node} answers again.`;
    case 'restarted':
      return `${node} has restarted.`;
    case 'pfail':
      return `${by === undefined ? 'A node' : nameOf(by)} suspects that ${node} has failed.`;
    case 'fail':
      return `Most primaries agree that ${node} has failed.`;
    case 'recovered':
      return `The other nodes reach ${node} again.`;
    case 'election':
      return `${node} asks for votes in epoch ${epoch}.`;
    case 'vote':
      return `${nameOf(by)} votes for ${node} in epoch ${epoch}.`;
    case 'promoted':
      return `${node} is promoted to primary in epoch ${epoch}.`;
    case 'following':
      return `${node} becomes a replica of ${other}.`;
    case 'joined':
      return `${node} has joined the cluster.`;
    case 'left':
      return `${node} has left the cluster.`;
    case 'slots-moved':
      return `${node} has received ${detail} from ${other}.`;
    case 'cluster-down':
      return 'The cluster is down.';
    case 'cluster-up':
      return 'The cluster is up.';
    case 'action':
      return detail;
    default:
      return kind satisfies never;
  }
}
