// The metrics of the whole cluster for Prometheus. Each scrape reads the nodes, so it needs no watch and is never stale.

import { addServer, type MetricFamily, MetricsPage, parseInfo } from '@slotmesh/metrics';
import type { SurveyedNode } from '@slotmesh/operator';
import { textOf } from '@slotmesh/resp/internal';
import type { ClusterTask } from '@slotmesh/slot-migration';
import type { Access } from './nodes/access.ts';
import { newRunner, type TaskRunner } from './nodes/access.ts';
import { type AddressBook, Membership, SURVEY_REPLY_MS_MAX } from './nodes/membership.ts';
import { failureOf } from './nodes/replies.ts';

/** Other servers ignore the section `slotmesh`. */
const STATISTICS = [
  ['INFO', 'all', 'slotmesh'],
  ['CLUSTER', 'INFO'],
];

const gauge = (name: string, help: string): MetricFamily => ({ name, type: 'gauge', help });
const REACHABLE = gauge('slotmesh_cluster_reachable', 'Whether any node answers the dashboard.');
const MEMBER = gauge('slotmesh_member_info', 'The id, the role and the shard of a node.');
const SLOTS = gauge('slotmesh_member_slots', 'The slots that a node owns.');

export class Scraper {
  readonly #runner: TaskRunner;
  readonly #membership: Membership;
  /** The members at the last scrape that a node has answered. */
  #nodes: readonly SurveyedNode[] = [];
  /** Scrapes that arrive while one runs share its result. */
  readonly #waiting: ((text: string) => void)[] = [];

  constructor(access: Access, book: AddressBook) {
    this.#runner = newRunner(access);
    this.#membership = new Membership(book);
  }

  scrape(done: (text: string) => void): void {
    if (this.#waiting.push(done) > 1) return;
    this.#runner.run(this.#read(), (outcome) => {
      this.#runner.close();
      const text = this.#pageOf('value' in outcome ? outcome.value : new Map());
      for (const waiting of this.#waiting.splice(0)) waiting(text);
    });
  }

  close(): void {
    this.#runner.close();
  }

  /** The statistics of the nodes that answer, by id. */
  *#read(): ClusterTask<Map<string, string>> {
    this.#nodes = yield* this.#membership.survey();
    const live = this.#nodes.flatMap(({ id, report }) => (report ? [{ id, ...report }] : []));
    const calls = live.flatMap(({ address }) =>
      STATISTICS.map((command) => ({ address, command, timeoutMs: SURVEY_REPLY_MS_MAX })),
    );
    const { replies } = yield { kind: 'call', calls };
    return new Map(
      live.flatMap(({ id }, i) => {
        const own = replies.slice(i * STATISTICS.length, (i + 1) * STATISTICS.length);
        return failureOf(own[0]) === null ? [[id, own.map(textOf).join('\n')]] : [];
      }),
    );
  }

  #pageOf(statistics: ReadonlyMap<string, string>): string {
    const page = new MetricsPage();
    page.add(REACHABLE, Number(statistics.size > 0));
    for (const { id, name: instance, primary, slots } of this.#nodes) {
      const text = statistics.get(id);
      addServer(page, text === undefined ? null : parseInfo(text), { instance });
      const role = primary === null ? 'primary' : 'replica';
      page.add(MEMBER, 1, { instance, node_id: id, role, primary_id: primary ?? id });
      page.add(SLOTS, slots.count, { instance });
    }
    return page.text();
  }
}
