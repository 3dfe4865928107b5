// The transcript of a block: who did what, in fixed columns. Between two steps of a script, random numbers decide which node
// notices something first, and how often. So the transcript has no times, one line for all nodes that say the same, and a fixed
// order of the kinds of events. A script that needs the real order waits in between.

import type { BusMessage } from '@slotmesh/cluster-bus';
import type { ClusterNotice } from '@slotmesh/cluster-core';
import { SlotSet } from '@slotmesh/crc16-slots';
import { type Ids, nameList } from './names.ts';

/** Words, or the id of a node. Ids are put together as a list. */
type Detail = string | { readonly id: string };

type Notices = {
  readonly [K in ClusterNotice['kind']]?: (
    notice: Extract<ClusterNotice, { readonly kind: K }>,
    ids: Ids,
  ) => Detail;
};

export interface EventKind {
  readonly name: string;
  /** Not in the transcript unless a script asks for it. */
  readonly isExtra: boolean;
  /** The notices of nodes that are such events. */
  readonly notices: Notices;
}

const event = (name: string, notices: Notices = {}) => ({ name, notices, isExtra: false });
const extra = (name: string, notices: Notices = {}) => ({ name, notices, isExtra: true });
const node = ({ id }: { readonly id: string }): Detail => ({ id });

const report = (
  { id, reporter }: { readonly id: string; readonly reporter: string },
  ids: Ids,
): Detail => `${ids.of(id)} by ${ids.of(reporter)}`;

/** In the order of the transcript. */
export const EVENT_KINDS: readonly EventKind[] = [
  event('unsaved'),
  event('ended'),
  event('refused'),
  event('tool'),
  event('lost'),
  event('held'),
  extra('address', { ownAddressLearned: ({ host }) => host }),
  event('joined', { nodeJoined: node }),
  event('unmet', { handshakeTimedOut: ({ address: { host, port } }) => `${host}:${port}` }),
  event('forgot', { nodeForgotten: node }),
  event('moved', {
    addressChanged: ({ id, address: { host, port } }, ids) => `${ids.of(id)} to ${host}:${port}`,
  }),
  extra('report', { failureReported: report }),
  extra('withdrew', { failureReportWithdrawn: report }),
  extra('pfail', { nodePfail: node }),
  event('fail', { nodeFailed: node }),
  event('recovered', { nodeRecovered: node }),
  event('collision', {
    epochCollision: ({ id, configEpoch }, ids) => `with ${ids.of(id)}, takes ${configEpoch}`,
  }),
  event('renewed', { epochRenewed: ({ configEpoch }) => `takes ${configEpoch}` }),
  event('twin', {
    twinFound: ({ address: { host, port }, standsAside }) => {
      return `at ${host}:${port}, ${standsAside ? 'stands aside for it' : 'stays'}`;
    },
    twinGone: () => 'gone',
  }),
  event('slots', {
    slotsTaken: ({ slots, by }, ids) => `${SlotSet.from(slots)} to ${ids.of(by)}`,
    slotsAdopted: ({ slots }) => `${SlotSet.from(slots)} are nobody's, and have keys here`,
    importsFinished: ({ slots }) => `${SlotSet.from(slots)} are nobody's, and were imported here`,
    keysOfOthers: ({ slots }) => `${SlotSet.from(slots)} are others', and have keys here`,
  }),
  event('defended', { slotsDefended: ({ id }, ids) => `against ${ids.of(id)}` }),
  extra('waits', { failoverObstacle: ({ obstacle }) => obstacle }),
  extra('asked', { electionStarted: ({ epoch }) => `in ${epoch}` }),
  extra('denied', {
    voteRefused: ({ id, reason }, ids) => `to ${ids.of(id)}, ${reason}`,
    voteDeferred: ({ id, reason }, ids) => `to ${ids.of(id)}, later: ${reason}`,
  }),
  extra('voted', { voteGranted: ({ id, epoch }, ids) => `for ${ids.of(id)} in ${epoch}` }),
  event('elected', { configEpochTaken: ({ configEpoch }) => `epoch ${configEpoch}` }),
  event('follows', { reconfigured: ({ id, reason }, ids) => `${ids.of(id)} (${reason})` }),
  event('circle', { circleLeft: ({ id }, ids) => `with ${ids.of(id)}` }),
  event('stepdown', { dataMissing: () => '' }),
  event('state', { stateChanged: ({ state }) => state }),
  extra('sent'),
];

/** Equal events of these kinds are all written down, because each one is a change. */
const CHANGES: ReadonlySet<string> = new Set([
  ...['slots', 'defended', 'voted', 'elected', 'follows', 'circle', 'state'],
]);

const NODES_WIDTH = 10;
const WHAT_WIDTH = 12;

export function transcriptLine(nodes: string, what: string, detail: string): string {
  return `${nodes.padEnd(NODES_WIDTH)}${what.padEnd(WHAT_WIDTH)}${detail}`.trimEnd();
}

export class Transcript {
  /** The kinds of events that are written down. */
  kinds: ReadonlySet<string> = new Set(
    EVENT_KINDS.filter(({ isExtra }) => !isExtra).map(({ name }) => name),
  );
  readonly #ids: Ids;
  /** By kind, then by node. */
  #events = new Map<string, Map<number, Detail[]>>();

  constructor(ids: Ids) {
    this.#ids = ids;
  }

  add(what: string, index: number, detail: Detail): void {
    const byNode = this.#events.get(what) ?? new Map<number, Detail[]>();
    this.#events.set(what, byNode.set(index, [...(byNode.get(index) ?? []), detail]));
  }

  notice(index: number, notice: ClusterNotice): void {
    const kind = EVENT_KINDS.find(({ notices }) => notice.kind in notices);
    if (kind === undefined) return;
    const describe = kind.notices[notice.kind] as (notice: ClusterNotice, ids: Ids) => Detail;
    this.add(kind.name, index, describe(notice, this.#ids));
  }

  sent(index: number, message: BusMessage, receiver: string): void {
    const { kind } = message;
    if (kind === 'meet') this.add('sent', index, `meet to ${receiver}`);
    if (kind !== 'fail' && kind !== 'update') return;
    this.add('sent', index, `${kind} of ${this.#ids.of(message.node)} to ${receiver}`);
  }

  /** The lines since the last call. */
  take(): string[] {
    const events = this.#events;
    this.#events = new Map();
    return EVENT_KINDS.filter(({ name }) => this.kinds.has(name)).flatMap(({ name }) => {
      const nodesByText = new Map<string, number[]>();
      const byNode = [...(events.get(name) ?? [])].sort(([a], [b]) => a - b);
      for (const [index, details] of byNode) {
        const text = this.#describe(name, details);
        nodesByText.set(text, [...(nodesByText.get(text) ?? []), index]);
      }
      return [...nodesByText].map(([text, nodes]) => transcriptLine(nameList(nodes), name, text));
    });
  }

  #describe(what: string, details: readonly Detail[]): string {
    const all = details.filter((one) => typeof one === 'string');
    // The states of a cluster have an order.
    if (what === 'state') return all.join(' ');
    const words = CHANGES.has(what) ? all : [...new Set(all)];
    const ids = details.flatMap((one) => (typeof one === 'string' ? [] : [one.id]));
    return [this.#ids.list(ids), ...words.sort()].filter((part) => part !== '').join(', ');
  }
}
