// The person who moves the data in. They run the tool until it succeeds, and do only what it or the manual advises.

import type { ImportFile } from '@slotmesh/operator/internal';
import { firstFault, type Verdict } from '../invariants/invariant.ts';
import type { Dice } from '../random.ts';
import type { Story } from '../story.ts';
import type { Place } from '../world/contract.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';
import type { Applications } from './applications.ts';
import { auditImport } from './audit.ts';
import { imageOf } from './data.ts';
import { demand } from './rules.ts';
import { importStateOf, type Scene } from './scene.ts';
import { isAnswering, sentinelOf } from './side.ts';
import { isFenced } from './source.ts';
import { filesOf } from './source-files.ts';
import { type Order, ToolRun } from './tool-run.ts';

/** Longer than the faults and the patience of the tool. */
export const PATIENCE_MS = 150_000;
/** Without faults, one run may end with advice. The next one follows it. */
const CALM_FAILURES_MAX = 1;
/** No fault lasts or repeats for long enough to justify these. */
const GIVES_UP = /no progress for a minute|snapshots of|verifications were interrupted/;

type Purpose = 'follow' | 'cut over' | 'abort';

export class ImportOperator {
  /** The latest run of the tool. */
  run: ToolRun | null = null;
  readonly #scene: Scene;
  readonly #applications: Applications;
  readonly #dice: Dice;
  #file: ImportFile | null = null;
  readonly #lifts = new Map<SimulatedNode, string[][]>();

  constructor(scene: Scene, applications: Applications) {
    this.#scene = scene;
    this.#applications = applications;
    this.#dice = scene.world.dice('import operator');
  }

  /** Stops the applications, saves the source, and ends it. */
  *takeFile(): Story {
    const { source, images } = this.#scene;
    const [primary] = source.primaries;
    yield* this.#stopApplications();
    yield (resume) => primary.send([['SAVE']], resume);
    this.#file = filesOf(primary, Math.round(this.#dice.logarithmic(4096, 200_000)));
    images.push(imageOf(() => primary.server));
    for (const node of source.nodes) {
      node.stop('killed', this.#dice);
      node.isKeptDown = true;
    }
  }

  *#stopApplications(): Story {
    const clients = this.#applications.clientsOf(this.#scene.source);
    this.#applications.areStopped = true;
    yield* until(() => (clients.some(({ isBusy }) => isBusy) ? 'a write has no reply' : null));
  }

  *moveIn(): Story {
    const scene = this.#scene;
    for (;;) {
      yield* this.#cutOver();
      scene.isCutOver = true;
      scene.holdSource();
      scene.count(
        this.#file ? `imports of ${this.#file.path}` : `cut-overs from a ${scene.source.kind}`,
      );
      yield* auditImport(scene, this.#applications);
      if (this.#file || !this.#wants('go-back', 0.8 / scene.images.length)) break;
      yield* this.#goBack();
    }
    this.#applications.haveMoved = true;
  }

  #wants(fault: string, probability: number): boolean {
    const scene = this.#scene;
    return !scene.world.history.isHealed && scene.has(fault) && this.#dice.chance(probability);
  }

  *#cutOver(): Story {
    const [scene, dice] = [this.#scene, this.#dice];
    for (let failures = 0; ; yield dice.logarithmic(20, 600)) {
      const isCalm = scene.world.history.isHealed;
      // A tool that finds a server missing ends at once, so few runs begin then.
      if (isCalm || dice.chance(0.5)) {
        yield* until(() => scene.target.unrest() ?? (this.#file ? null : scene.source.unrest()));
      }
      this.#reviewDecision();
      const isOpen = scene.decidedId === null;
      if (isOpen && !this.#file && this.#wants('follow', 0.5)) yield* this.#start('follow');
      if (this.#wants('abort', 0.4)) yield* this.#start('abort');
      const forgets = scene.images.length === 0 && this.#wants('no-config', 0.3);
      if (scene.has('no-config') && !forgets) yield* this.#stopApplications();
      const { ending, lines } = yield* this.#start('cut over');
      const last = lines[lines.length - 1];
      if (ending === 'done') return;
      scene.releaseSource();
      const isStale = /needs an empty cluster|FLUSHALL/.test(last);
      // Only a running source with enough room can send a key again.
      const lacksRoom = /no room to send/.test(last);
      const mayDiffer = isStale || (scene.isTampered && (this.#file !== null || lacksRoom));
      demand('I7', GIVES_UP.test(last) && last);
      demand('I7', ending === 'DATA_DIFFER' && !mayDiffer && last);
      demand('I7', isCalm && ++failures > CALM_FAILURES_MAX && `the tool keeps failing: ${last}`);
      if (isStale) yield* this.#emptyCluster();
      else if (ending === 'DATA_DIFFER' || /--abort/.test(last)) yield* this.#abort();
    }
  }

  *#abort(): Story {
    const { lines } = yield* this.#start('abort');
    const fenced = fencedIn(lines[lines.length - 1]);
    if (fenced) yield* this.#start('abort', fenced);
  }

  /** A FINISH that no shard has taken decides nothing. */
  #reviewDecision(): void {
    const scene = this.#scene;
    if (scene.decidedId === null || scene.target.unrest() !== null) return;
    const records = scene.target.nodes.map((node) => importStateOf(node).record);
    if (records.some((one) => one?.state === 'done' && one.id === scene.decidedId)) return;
    scene.decidedId = null;
  }

  *#start(purpose: Purpose, from?: Place): Story<ToolRun> {
    const [scene, dice] = [this.#scene, this.#dice];
    const { world, source, target, beyondFence } = scene;
    const order: Order = {
      from: this.#file ?? from ?? this.#sourceAddress(),
      cluster: (dice.shuffle(target.nodes).find(isAnswering) ?? target.nodes[0]).place,
      cutsOver: purpose === 'cut over' && this.#file === null,
      writesStopped: purpose === 'cut over' && !this.#file && scene.has('no-config'),
      aborts: purpose === 'abort',
      stopMsMax: world.history.isHealed ? 2000 : dice.pick([300, 2000, 2000]),
    };
    world.note('operator', `${purpose}: ${JSON.stringify(order)}`);
    for (const node of scene.decidedId === null ? source.nodes : []) {
      if (node.isUp && node.replication.isLinkUp) beyondFence.delete(node);
    }
    yield (resume) => {
      this.run = new ToolRun(scene, order, resume);
      const { run } = this;
      scene.tool = run;
      if (purpose === 'follow') world.after(dice.logarithmic(30, 1000), () => run.stop());
    };
    const run = this.run as ToolRun;
    scene.tool = null;
    scene.count(`${purpose}: ${run.ending}`);
    run.judgeFence();
    // A repair must not hide a write that was replayed wrongly.
    demand(
      'I7',
      !scene.isTampered && (run.lines.find((line) => /^Copied again/.test(line)) ?? null),
    );
    for (const [node, commands] of run.lifts) this.#lifts.set(node, commands);
    return run;
  }

  /** Any node, and any Sentinel, stands for its primary or its cluster. */
  #sourceAddress(): Place {
    const [{ source }, dice] = [this.#scene, this.#dice];
    if (source.kind === 'single shard' && dice.chance(0.5)) {
      this.#scene.count('runs from a Sentinel');
      return sentinelOf(dice.pick(source.nodes));
    }
    const isAny = source.replicasLeadTo === null && dice.chance(0.3);
    return source.addressOf(dice.pick(isAny ? source.nodes : source.primaries));
  }

  /** Lifts the fence with the printed command. The cluster keeps its data, which get stale. */
  *#goBack(): Story {
    const scene = this.#scene;
    const { source, world } = scene;
    yield this.#dice.logarithmic(10, 500);
    world.note('operator', 'goes back to the source');
    scene.isCutOver = false;
    yield* until(() =>
      firstFault(source.nodes, (node) => {
        const commands = this.#lifts.get(node);
        if (commands && isAnswering(node)) node.send(commands);
        return node.isUp && isFenced(node) && `the printed command leaves ${node.index} fenced`;
      }),
    );
    scene.releaseSource();
    this.#applications.areStopped = false;
    yield this.#dice.logarithmic(10, 500);
  }

  *#emptyCluster(): Story {
    const { target, world } = this.#scene;
    world.note('operator', 'empties the cluster');
    yield* until(() => {
      const unrest = target.unrest();
      if (unrest !== null) return unrest;
      const full = target.primaries.filter(
        (node) =>
          !importStateOf(node).isActive &&
          node.server.keyspace.databases.some(({ size }) => size > 0),
      );
      for (const node of full) node.send([['FLUSHALL']]);
      return full.length === 0 ? null : 'the cluster has keys';
    });
    this.#scene.decidedId = null;
  }
}

/** The source that the tool's advice names. */
function fencedIn(advice: string): Place | undefined {
  const [, host, port] = /may have fenced ([\d.]+):(\d+)/.exec(advice) ?? [];
  return host ? { host, port: Number(port) } : undefined;
}

function* until(ask: () => Verdict): Story {
  yield { rule: 'I7', withinMs: PATIENCE_MS, ask };
}
