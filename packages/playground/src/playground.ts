// A cluster that people and scenarios control. Its time passes only in `advance`.

import type { Action, ActionResult, Update } from '@slotmesh/observer';
import type { LoadCounts } from './clients/load.ts';
import type { ConsoleEntry } from './clients/terminal.ts';
import { Watch } from './clients/watch.ts';
import { atLine, notPossible, type ScenarioError } from './errors.ts';
import { isWholeLine, readLine } from './language/line.ts';
import { parseScenario, type Scenario, type ScenarioStep } from './language/scenario.ts';
import { Stage, type Task } from './language/stage.ts';
import type { FlightKind, Scene, SceneNode } from './scene.ts';
import { sceneNodes } from './world/scene-nodes.ts';
import { parseSettings } from './world/settings.ts';
import { World } from './world/world.ts';

/** What a page shows of a playground. It is plain data. */
export interface Frame extends Scene {
  /** What the console has printed since the frame before. */
  readonly entries: readonly ConsoleEntry[];
  /** What the observer has reported since the frame before. */
  readonly updates: readonly Update[];
  /** How many commands of the console have no reply yet. */
  readonly pendingCommands: number;
  readonly load: Readonly<LoadCounts> & { readonly perSecond: number };
  readonly isToolRunning: boolean;
  /** What the last line `speed` has asked for. */
  readonly speed: number;
  /** How many steps of the scenario have ended. */
  readonly stepsDone: number;
  /** The number of the scenario's line that runs, or that has failed. 0 between steps. */
  readonly line: number;
  /** Why the scenario has stopped. */
  readonly failure: string | null;
}

interface Running {
  readonly task: Task;
  isReady: () => boolean;
}

const TASKS_MAX = 32;

/** Nodes, a proxy, an observer and a console on virtual time. Equal calls at equal virtual times have equal results. */
export class Playground {
  readonly #steps: readonly ScenarioStep[];
  readonly #stage: Stage;
  readonly #watch: Watch;
  readonly #startMs: number;
  readonly #running = new Set<Running>();
  #nodes: readonly SceneNode[] = [];
  #stepsDone = 0;
  #line = 0;
  #isStepRunning = false;
  #failure: ScenarioError | null = null;

  /** Starts the scenario's cluster, and runs no step yet. `seed` replaces the scenario's. Throws a `ScenarioError`. */
  constructor(scenario: Scenario, options: { readonly seed?: number } = {}) {
    const settings = parseSettings(scenario.cluster);
    const world = new World({ ...settings, ...options, seed: options?.seed ?? settings.seed });
    this.#steps = scenario.steps;
    this.#watch = new Watch(world);
    this.#stage = new Stage(world);
    this.#startMs = world.time.nowMs;
    this.#nodes = sceneNodes(world, []);
    world.traffic.takeFlights();
  }

  /** Whether a step of the scenario or a typed line has not ended. */
  get isBusy(): boolean {
    return this.#running.size > 0;
  }

  /** Why the scenario has stopped. */
  get failure(): ScenarioError | null {
    return this.#failure;
  }

  /** Begins the next step. Returns false if one is running, if one has failed, or if none is left. */
  beginStep(): boolean {
    const step = this.#steps[this.#stepsDone];
    if (step === undefined || this.#isStepRunning || this.#failure !== null) return false;
    this.#isStepRunning = true;
    this.#begin(this.#step(step));
    return true;
  }

  /**
   * Begins lines of the language, which run one after the other until one fails. Errors are printed on the console.
   * A line that is no action and has no target is a command for `prompt`, such as `A -c>`.
   */
  enter(text: string, prompt = 'proxy>'): void {
    const lines = text
      .split('\n')
      .map((line) => line.trim())
      .filter((line) => line !== '');
    this.#begin(this.#typed(lines.map((line) => (isWholeLine(line) ? line : `${prompt} ${line}`))));
  }

  /** Begins an action of the dashboard. */
  act(action: Action): ActionResult {
    return this.#watch.observer.act(action);
  }

  /**
   * Lets up to `forMs` of virtual time pass. Returns false if it has stopped before that, because a step or a typed line has ended,
   * the scenario has changed the speed, or a message of one of the kinds `stopsAt` has left.
   */
  advance(forMs: number, stopsAt: readonly FlightKind[] = []): boolean {
    const { time, traffic } = this.#stage.world;
    const untilMs = time.nowMs + Math.floor(forMs);
    const [tasks, speed] = [this.#running.size, this.#stage.speed];
    while (time.nextMs <= untilMs) {
      time.advanceTo(time.nextMs);
      for (const running of this.#running) this.#resume(running);
      const hasSent = stopsAt.some((kind) => traffic.lastSentMs.get(kind) === time.nowMs);
      if (hasSent || this.#running.size < tasks || this.#stage.speed !== speed) return false;
    }
    time.advanceTo(untilMs);
    return true;
  }

  /** The present state, and what has happened since the last call. */
  takeFrame(): Frame {
    const { world, terminal, load, tool, speed } = this.#stage;
    this.#nodes = sceneNodes(world, this.#nodes);
    return {
      nowMs: world.time.nowMs - this.#startMs,
      nodes: this.#nodes,
      flights: world.traffic
        .takeFlights()
        .map((one) => ({ ...one, sentMs: one.sentMs - this.#startMs })),
      entries: terminal.takeEntries(),
      updates: this.#watch.takeUpdates(),
      pendingCommands: terminal.pending,
      load: { ...load.counts, perSecond: load.plan.perSecond },
      isToolRunning: tool.state === 'running',
      speed,
      stepsDone: this.#stepsDone,
      line: this.#line,
      failure: this.#failure?.message ?? null,
    };
  }

  *#step({ lines }: ScenarioStep): Task {
    try {
      for (const { number, text } of lines) {
        this.#line = number;
        yield* readLine(text)(this.#stage);
      }
      this.#line = 0;
      this.#stepsDone++;
    } catch (error) {
      this.#failure = atLine(error, this.#line);
      this.#stage.terminal.print('error', this.#failure.message);
    }
    this.#isStepRunning = false;
  }

  *#typed(lines: readonly string[]): Task {
    try {
      // Hanging up is the way out of too many blocked commands.
      if (this.#running.size > TASKS_MAX && lines.join() !== 'hangup') {
        notPossible(`${TASKS_MAX} lines are waiting already`);
      }
      for (const line of lines) yield* readLine(line)(this.#stage);
    } catch (error) {
      this.#stage.terminal.print('error', atLine(error, 0).message);
    }
  }

  #begin(task: Task): void {
    const running = { task, isReady: () => true };
    this.#running.add(running);
    this.#resume(running);
  }

  /** Runs a task until it has to wait. An error of its test is thrown inside the task. */
  #resume(running: Running): void {
    for (;;) {
      let next: IteratorResult<() => boolean, void> | undefined;
      try {
        if (!running.isReady()) return;
      } catch (error) {
        next = running.task.throw(error);
      }
      next ??= running.task.next();
      if (next.done) break;
      running.isReady = next.value;
    }
    this.#running.delete(running);
  }
}

const PREFIXES = { input: '', reply: '  ', error: '  ', note: '  ', passed: '✓ ' } as const;

/** Runs all steps of a scenario, and returns what the console has printed. Throws a `ScenarioError` that names the line. */
export function runScenario(source: string, options: { readonly seed?: number } = {}): string {
  const playground = new Playground(parseScenario(source), options);
  let transcript = '';
  while (playground.beginStep()) {
    while (playground.isBusy) playground.advance(1000);
    for (const { kind, text } of playground.takeFrame().entries) {
      transcript += `${text.replace(/^/gm, PREFIXES[kind])}\n`;
    }
  }
  const { failure } = playground;
  if (failure === null) return transcript;
  failure.transcript = transcript;
  throw failure;
}
