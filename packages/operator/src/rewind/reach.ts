// The histories of all nodes together: the data of each slot at a point, or the reason why there are none.

import { SLOT_COUNT, SlotSet } from '@slotmesh/crc16-slots';
import { parsePosition } from '@slotmesh/replication/internal';
import { briefly, rewindOf } from '@slotmesh/slot-migration/internal';
import { failureOf, refuse } from '../import/errors.ts';
import type { Job } from '../import/job.ts';
import { serverOf } from '../import/servers.ts';
import type { Shard } from '../import/target.ts';
import type { Task } from '../import/tasks.ts';
import { share } from './claims.ts';
import { dataOf, type Found } from './history.ts';
import { listFiles, listPresentFiles, NodeFiles } from './node-files.ts';
import { type Overview, overviewOf, timesText } from './overview.ts';
import { pointText } from './point.ts';
import type { Scratch } from './ports.ts';
import { type Answer, type Choice, type Goal, type Query, search } from './search.ts';

/** As in `check`. The clocks of the nodes are not read at one moment. */
const CLOCK_GAP_MS_MAX = 10_000;
const CHOICES_MAX = 20;

/** What is known of the present shard of a node. */
interface ShardFacts extends Pick<Query, 'aheadOfMostMs' | 'aheadOfStartMs'> {
  readonly slots: SlotSet;
}

type Ambiguity = Extract<Answer, { kind: 'ambiguous' }>;

const NO_SHARD: ShardFacts = { slots: SlotSet.EMPTY, aheadOfMostMs: 0, aheadOfStartMs: 0 };

const slotsOf = (list: readonly { readonly slots: SlotSet }[]): SlotSet =>
  list.reduce((all, { slots }) => all.union(slots), SlotSet.EMPTY);
const concerned = ({ choices }: Ambiguity): SlotSet => slotsOf(choices.map(({ state }) => state));

/** `clocks` has the time of each node that answers, by its id. */
function factsOf(
  shard: Shard,
  shards: readonly Shard[],
  clocks: ReadonlyMap<string | undefined, number>,
): ShardFacts {
  const own = clocks.get(shard.node);
  if (own === undefined) return { ...NO_SHARD, slots: shard.slots };
  const isFar = (timeMs: number): boolean => Math.abs(own - timeMs) > CLOCK_GAP_MS_MAX;
  const far = [...clocks.values()].filter(isFar).sort((a, b) => a - b);
  const startMs = Math.min(...shards.map(({ node }) => clocks.get(node) ?? own));
  return {
    slots: shard.slots,
    aheadOfMostMs: 2 * far.length < clocks.size ? 0 : own - far[far.length >> 1],
    aheadOfStartMs: isFar(startMs) ? own - startMs : 0,
  };
}

export class Reach {
  /** The primaries come first. */
  readonly nodes: readonly NodeFiles[];
  readonly #facts: ReadonlyMap<NodeFiles, ShardFacts>;
  readonly #job: Job;
  readonly #running: Query['running'];

  private constructor(
    job: Job,
    facts: ReadonlyMap<NodeFiles, ShardFacts>,
    running: Query['running'],
  ) {
    this.nodes = [...facts.keys()];
    this.#job = job;
    this.#facts = facts;
    this.#running = running;
  }

  /** Lists the files of all nodes that answer. @throws Disruption, ImportError */
  static *open(job: Job, scratch: Scratch, shards: readonly Shard[]): Task<Reach> {
    const found = new Map<NodeFiles, ShardFacts>();
    const present = shards.flatMap(({ info }) => parsePosition(info.get('copy_position')) ?? []);
    const nodes = yield* job.target.nodes();
    const clocks = new Map<string | undefined, number>();
    for (const { id, report } of nodes) {
      const timeMs = Math.floor(Number(report?.info.get('server_time_usec')) / 1000);
      if (timeMs > 0) clocks.set(id, timeMs);
    }
    for (const server of shards) {
      const listing = yield* listPresentFiles(job, server);
      found.set(
        new NodeFiles({ job, scratch, server, listing, slots: server.slots, present }),
        factsOf(server, shards, clocks),
      );
    }
    for (const node of nodes) {
      if (node.report === null || shards.some((shard) => shard.node === node.id)) continue;
      const server = serverOf(node);
      const shard = shards.find((one) => one.node === node.primary);
      const facts = shard === undefined ? NO_SHARD : factsOf(shard, shards, clocks);
      const add = function* (): Task<void> {
        const listing = yield* listFiles(job, server);
        found.set(new NodeFiles({ job, scratch, server, listing, slots: null, present }), facts);
      };
      yield* failureOf(add());
    }
    const id = shards.find(({ isImporting }) => isImporting)?.record?.id;
    const undoTimes = shards.map(({ record }) =>
      record?.id === id ? (rewindOf(record)?.undoMs ?? 0) : 0,
    );
    return new Reach(job, found, id === undefined ? null : { id, undoMs: Math.max(...undoTimes) });
  }

  /** The earliest of the primaries' clocks. */
  get nowMs(): number {
    return Math.min(...this.#primaries.map(({ listing }) => listing.nowMs));
  }

  get #primaries(): NodeFiles[] {
    return this.nodes.filter(({ slots }) => slots !== null);
  }

  /** The data of each slot at that point. @throws ImportError, which names the times or the positions that can be reached */
  *find(goal: Goal): Task<Found[]> {
    const findings = new Findings(goal);
    const ask = (files: NodeFiles): Task<void> =>
      findings.ask(files, {
        ...goal,
        ...(this.#facts.get(files) ?? NO_SHARD),
        running: this.#running,
      });
    for (const files of this.#primaries) yield* ask(files);
    const others = this.nodes.filter(({ slots }) => slots === null);
    for (;;) {
      const { unknownNames, shared, ambiguities } = findings;
      const missing = shared?.missing ?? SlotSet.EMPTY;
      if (unknownNames.length === 0) {
        // Another node may have a time that this one has seen only skipped.
        if (
          ambiguities.some(({ isShown }) => isShown || missing.count === 0 || others.length === 0)
        )
          refuseAmbiguous(this.#job, goal, ambiguities);
        if (shared === null) return yield* this.#refuse(goal, 'slots were moving then');
        if (missing.count === 0) return shared.parts;
      }
      if (others.length === 0) {
        if (unknownNames.length > 0) {
          const what = `position ${unknownNames[0]}, or another position names its shard too`;
          return yield* this.#refuse(goal, `no node has ${what}`);
        }
        const what =
          missing.count === SLOT_COUNT ? 'the data' : `the data of slots ${briefly(missing)}`;
        return yield* this.#refuse(goal, `no node has ${what} of that time`);
      }
      const likely = others.findIndex((one) => this.#facts.get(one)?.slots.intersects(missing));
      yield* ask(others.splice(Math.max(0, likely), 1)[0]);
    }
  }

  *#refuse(goal: Goal, cause: string): Task<never> {
    const { times } = yield* this.list();
    return refuse(
      `${pointText(goal)} cannot be reached: ${cause}. Nothing was changed. ${timesText(times)}`,
    );
  }

  list(): Task<Overview> {
    const clocksDiffer = [...this.#facts.values()].some(
      (one) => one.aheadOfMostMs !== 0 || one.aheadOfStartMs !== 0,
    );
    return overviewOf(this.nodes, clocksDiffer);
  }
}

/** The answers of the nodes that were asked so far. */
class Findings {
  unknownNames: readonly string[];
  readonly #named: Found[] = [];
  readonly #timed: Found[] = [];
  readonly #ambiguities: Ambiguity[] = [];

  constructor({ positions = [] }: Goal) {
    this.unknownNames = positions;
  }

  *ask(files: NodeFiles, query: Query): Task<void> {
    const answer = yield* search(files, { ...query, positions: this.unknownNames });
    if (answer.kind === 'named' && !answer.state.slots.intersects(slotsOf(this.#named))) {
      const found = yield* dataOf(files, answer.state, answer.name);
      if (found !== null) {
        this.#named.push(found);
        this.unknownNames = this.unknownNames.filter((name) => name !== answer.name);
        return;
      }
    } else if (answer.kind === 'one' && (answer.isShown || !this.#isInDoubt(answer.choice))) {
      const { choice, needsName } = answer;
      const found = yield* dataOf(files, choice.state, needsName ? choice.name : null);
      if (found !== null) return void this.#timed.push(found);
    } else if (answer.kind === 'ambiguous') this.#ambiguities.push(answer);
    files.forgetAll();
  }

  /** A replica lacks the times since the last note, so it may know fewer meanings of a skipped time than its primary. */
  #isInDoubt({ state }: Choice): boolean {
    return this.#ambiguities.some((one) => concerned(one).intersects(state.slots));
  }

  /** A position replaces the time in its shard. Null if two shards claim a slot. */
  get shared(): ReturnType<typeof share<Found>> {
    const isNamed = ({ slots }: Found): boolean =>
      this.#named.some((one) => one.slots.equals(slots));
    return share([...this.#named, ...this.#timed.filter((one) => !isNamed(one))]);
  }

  /** One for each shard whose slots have no certain data. */
  get ambiguities(): Ambiguity[] {
    const named = slotsOf(this.#named);
    let settled = named.union(slotsOf(this.#timed.filter(({ isGuess }) => !isGuess)));
    return this.#ambiguities.filter((one) => {
      const isOpen = concerned(one).difference(settled).count > 0;
      if (isOpen) settled = settled.union(concerned(one));
      return isOpen;
    });
  }
}

/** The notes say what each position is. */
function refuseAmbiguous({ output }: Job, goal: Goal, ambiguities: readonly Ambiguity[]): never {
  const lists = ambiguities.map((ambiguity) => {
    const slots = concerned(ambiguity);
    const where = slots.count === SLOT_COUNT ? '' : ` for slots ${briefly(slots)}`;
    const texts = ambiguity.choices.slice(-CHOICES_MAX).map(({ name, reason }) => {
      const text = pointText({ atMs: goal.atMs, positions: [...(goal.positions ?? []), name] });
      output.note(`${text}${where}: ${reason}.`);
      return text;
    });
    return `${texts.join(' or ')}${where}`;
  });
  const how =
    lists.length > 1
      ? 'one position for each shard, joined as TIME@POSITION@POSITION'
      : 'a position';
  return refuse(
    `${pointText(goal)} is ambiguous, because a clock has jumped or is wrong. Nothing was changed. ` +
      `Give --until ${how}, and compare them with --dry-run: ${lists.join(' and ')}`,
  );
}
