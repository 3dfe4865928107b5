// What the command line can do. Each job returns whether there was no failure.

import { type LogEvent, logEvents, logLine } from '../event-log.ts';
import { JUDGES } from '../judges.ts';
import type { SimulationOptions } from '../options.ts';
import { INCIDENTS } from '../recommended-runs/incidents.ts';
import { RunRecorder } from '../recording.ts';
import { REGISTRY } from '../registry.ts';
import { ScriptError } from '../script/grammar.ts';
import { describeDifferences, runScript } from '../script/runner.ts';
import { optionsWith, type Settings } from '../settings.ts';
import { type Attempt, attempt, shrink } from '../shrink.ts';
import { type Failure, type RunResult, Simulation, type SimulationParts } from '../simulation.ts';
import { type Arguments, COMMAND, commandFor, FLAG_GROUPS, UsageError } from './arguments.ts';
import { breathe, type Output, openOutput, readText } from './output.ts';
import { runPool, threadsFor } from './pool.ts';
import { searchTasks } from './search-tasks.ts';
import { Totals } from './totals.ts';

export interface Context {
  /** Is given the options of each run that is shown. */
  readonly onRun?: (options: SimulationOptions) => void;
  readonly output: Output;
  readonly given: Arguments;
  /** The known bug of these rules, if they have one. */
  readonly mutant: string | null;
  /** The options of all runs of the mutant. */
  readonly base: Partial<SimulationOptions>;
}

// ---- help ------------------------------------------------------------------------------------------------------------

const HEAD = `${COMMAND} [options]

Runs clusters in virtual time. The seed decides everything: nodes, network, disks, clocks, faults,
operators and clients. Every step is checked. The report of a failure has the command that repeats it.
Exit code: 0 = no failure, 1 = a failure, 2 = the command line is wrong.`;

const EXAMPLES = `
Examples
  ${COMMAND} --seeds 1000                     search
  ${COMMAND} --seeds 1000 --recommended on    only the runs of the recommended setups
  ${COMMAND} --seeds 1000 --judge clients     only the runs with every command and the proxy
  ${COMMAND} --seeds 1000 --judge disk        only the runs with append-only files
  ${COMMAND} --seeds 1000 --judge durable     only the runs with durable writes
  ${COMMAND} --seeds 1000 --join on           only the runs of a cluster that runs itself
  ${COMMAND} --seeds 1000 --import on         only the runs with imports and Sentinel clients
  ${COMMAND} --seeds 20 --year store          a year of rollouts and failures
  ${COMMAND} --minutes 10 --until-failure --shrink
  ${COMMAND} --seed 7 --brief                 one run, without its messages
  ${COMMAND} --seed 7 --quiet --export run.msgpack
  ${COMMAND} --script FILE`;

export function helpText(): string {
  const table = (title: string, rows: readonly string[][]): string[] => {
    if (rows.length === 0) return [];
    return ['', title, ...rows.map(([name, help]) => `  ${name.padEnd(20)} ${help}`)];
  };
  const flags = Object.entries(FLAG_GROUPS).flatMap(([title, rows]) => {
    const lines = rows.map(({ name, kind, help }) => [`--${name} ${kind?.title ?? ''}`, help]);
    return table(title, lines);
  });
  const named = (rows: readonly { name?: string; id?: string; title: string }[]) =>
    rows.map(({ id = '', name = id, title }) => [name, title]);
  const general = [
    ...table('Faults', named(REGISTRY.faults)),
    ...table('Actions of operators', named(REGISTRY.operators)),
    ...table('Clients', named(REGISTRY.workloads)),
    ...table('Invariants', named(REGISTRY.invariants)),
  ];
  const common = new Set<unknown>(Object.values(REGISTRY).flat());
  const isOwn = (row: object): boolean => !common.has(row);
  const ofJudges = Object.entries(JUDGES).flatMap(([name, judge]) => {
    const { faults, operators, invariants } = judge.tables?.(REGISTRY) ?? REGISTRY;
    const flag =
      { join: '--join on', import: '--import on', year: '--year', recommended: '--recommended on' }[
        name
      ] ?? `--judge ${name}`;
    const actors = named([...faults, ...operators].filter(isOwn));
    const rules = [...Object.entries(judge.rules), ...named(invariants.filter(isOwn))];
    return [...table(`Faults and actions of ${flag}`, actors), ...table(`Rules of ${flag}`, rules)];
  });
  const incidents = table('Incidents of --recommended on', named(INCIDENTS));
  return [HEAD, ...flags, EXAMPLES, ...general, ...ofJudges, ...incidents].join('\n');
}

// ---- a script --------------------------------------------------------------------------------------------------------

/** Errors of the script, as opposed to a cluster that does something else. */
const MISTAKES: ReadonlySet<string> = new Set(['BAD_SYNTAX', 'UNKNOWN_COMMAND', 'BAD_ARGUMENT']);

/**
 * Runs a script, and prints it with its transcript. A block without lines below its dashes expects nothing in particular. Throws
 * UsageError if the script is wrong.
 */
export function playScript({ output }: Context, name: string): boolean {
  const script = readText(name);
  try {
    const { text, differences } = runScript(script);
    output.print(text.trimEnd());
    const unexpected = differences.filter(({ expected }) => expected.length > 0);
    if (unexpected.length === 0) return true;
    output.print('', `FAILED: the transcript of ${name} is different`);
    output.print(describeDifferences(unexpected));
  } catch (error) {
    if (!(error instanceof ScriptError)) throw error;
    if (MISTAKES.has(error.code)) throw new UsageError(`${name}: ${error.message}`);
    output.print(...error.transcript, '', `FAILED: ${name}, ${error.message}`);
  }
  return false;
}

// ---- a seed ----------------------------------------------------------------------------------------------------------

/** Events that are printed if the run fails. */
const LAST_EVENTS = 15;
/** Enough to have some without messages among them. */
const EVENTS_KEPT = 10_000;
const BATCH = 5000;

/** Runs one seed, and prints its event log and its result. */
export async function runOne(
  { output, given, base, mutant, onRun }: Context,
  seed: number,
  settings: Settings,
  log: 'all' | 'brief' | 'none' = given.quiet ? 'none' : given.brief ? 'brief' : 'all',
): Promise<boolean> {
  const options = optionsWith(seed, settings, { base });
  onRun?.(options);
  const write = given.export === undefined ? null : openOutput(given.export);
  let events: LogEvent[] = [];
  const lines: string[] = [];
  const take = (event: LogEvent): void => {
    events.push(event);
    if (events.length > 2 * EVENTS_KEPT) events = events.slice(-EVENTS_KEPT);
    if (log === 'all' || (log === 'brief' && event.isNews)) lines.push(logLine(event));
  };
  let recorder: RunRecorder | undefined;
  const observe: SimulationParts['observe'] = (world) => {
    if (write !== null) recorder = new RunRecorder(world);
    return [logEvents(world, take), ...(recorder?.observers() ?? [])];
  };
  const simulation = new Simulation(options, { observe });
  for (let isOver = false; !isOver; ) {
    isOver = !simulation.advance(BATCH);
    output.print(...lines.splice(0));
    await breathe();
  }
  const result = simulation.result();
  const { failure } = result;
  output.print(...summary(result));
  if (recorder !== undefined) {
    write?.(recorder.encode(failure && `${failure.invariant}: ${failure.message}`));
    output.print(`recording: ${given.export}`);
  }
  if (failure === null) return true;
  output.print(...describeFailure(seed, failure));
  if (log !== 'all') {
    const news = events.filter(({ isNews }) => isNews).slice(-LAST_EVENTS);
    output.print('', 'the last events, without messages:', ...news.map(logLine));
    output.print('', 'the last events:', ...events.slice(-LAST_EVENTS).map(logLine));
  }
  output.print('', 'to repeat the run:', `  ${commandFor(seed, settings, mutant)}`);
  return false;
}

function summary(result: RunResult): string[] {
  const { seed, nodes, cluster, faults, operators, masked } = result.options;
  const { recommended, cache, fill, workMs } = result.options;
  const names = faults.map(({ name }) => name).join(' ') || 'none';
  const leftOut = masked.length === 0 ? '' : `; ${masked.length} strikes left out`;
  const converged = result.convergedMs === null ? 'not reached' : `${result.convergedMs} ms`;
  const size = `${result.events} events, ${result.messages} messages`;
  return [
    '',
    `seed ${seed}: ${nodes} nodes, node timeout ${cluster.nodeTimeoutMs} ms`,
    ...(recommended
      ? [`preset ${cache ? 'cache' : 'store'}, fill: ${fill}, work of up to ${workMs} ms`]
      : []),
    `faults: ${names}; operators: ${operators.actions.join(' ') || 'none'}${leftOut}`,
    `${(result.simulatedMs / 1000).toFixed(1)} simulated seconds, ${size}; agreement after the faults: ${converged}`,
    `hash ${result.hash}`,
  ];
}

function describeFailure(seed: number, failure: Failure): string[] {
  const { invariant, message, phase, atMs, event, stack } = failure;
  const at = `at ${(atMs / 1000).toFixed(3)} s (${phase}), event ${event}`;
  const lines = ['', `seed ${seed} FAILED: ${invariant} ${at}`, `  ${message}`];
  return stack === null ? lines : [...lines, stack];
}

// ---- a search --------------------------------------------------------------------------------------------------------

export const SEEDS_DEFAULT = 100;
/** After so many failures, further ones are only counted. */
const FAILURES_PRINTED = 20;

/** Runs many seeds on all cores. */
export async function runSearch(context: Context): Promise<boolean> {
  const { output, given, base } = context;
  const { settings, from = 1, minutes } = given;
  const isEndless = minutes !== undefined || given['until-failure'];
  const seeds = given.seeds ?? (isEndless ? Number.POSITIVE_INFINITY : SEEDS_DEFAULT);
  // Wrong settings must be reported before threads start.
  optionsWith(from, settings, { base });
  const totals = new Totals();
  const startMs = performance.now();
  const endMs = startMs + (minutes ?? Number.POSITIVE_INFINITY) * 60_000;
  const jobs = threadsFor(seeds, given.jobs);
  let firstFailed = settings;
  const progressLine = (): string => {
    const of = (max = Infinity): string => (max === Infinity ? '' : ` of ${max}`);
    const hours = (totals.simulatedMs / 3_600_000).toFixed(1);
    const failed = totals.failures.length === 0 ? 'no failure' : `${totals.failures.length} FAILED`;
    const time = `${((performance.now() - startMs) / 1000).toFixed(0)}${of(minutes && minutes * 60)} s`;
    return `${totals.seeds}${of(seeds)} seeds, ${hours} simulated hours, ${time}, ${failed}`;
  };
  await runPool({
    jobs,
    tasks: searchTasks({ settings, base }, { from, seeds, endMs }),
    done: (result, task) => {
      const { failure, options } = result;
      if (totals.failures.length === 0) firstFailed = task.settings;
      totals.add(result, task.settings === settings);
      if (failure !== null && totals.failures.length <= FAILURES_PRINTED) {
        output.print(`seed ${options.seed}: ${failure.invariant}: ${failure.message}`);
      }
      output.progress(progressLine);
      return failure === null || !given['until-failure'];
    },
  });
  const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
  output.print(...totals.ruleLines());
  output.print(...totals.lines(), `${seconds} s on ${jobs} ${jobs === 1 ? 'thread' : 'threads'}`);
  const [first] = totals.failures;
  if (first === undefined) {
    output.print('no failure');
    return true;
  }
  output.print(`${totals.failures.length} of ${totals.seeds} seeds failed; the first of them:`);
  const { seed } = first.options;
  if (first.failure?.invariant === 'A18') output.print(`seed ${seed}: ${first.failure.message}`);
  else {
    const smaller = given.shrink ? await runShrink(context, seed, firstFailed) : firstFailed;
    await runOne(context, seed, smaller, 'none');
  }
  return false;
}

// ---- a smaller run ---------------------------------------------------------------------------------------------------

const ATTEMPTS_MAX = 500;

/** Looks for a smaller run that fails as a seed does. Returns the settings of the smallest one. */
export async function runShrink(
  { output, base }: Context,
  seed: number,
  failing: Settings,
): Promise<Settings> {
  let settings = failing;
  let attempts = 0;
  const run = (tried: Settings): Attempt => {
    attempts++;
    return attempt(seed, tried, { base });
  };
  const first = run(settings);
  if (first.failure === null) {
    output.print('there is no failure to shrink');
    return settings;
  }
  let after = sizesOf(first);
  for (const step of shrink({ settings, first, run, attemptsMax: ATTEMPTS_MAX })) {
    ({ settings } = step);
    after = sizesOf(step.attempt);
    const sizes = Object.entries(after).map(([name, size]) => `${size} ${name}`);
    output.progress(() => `shrinking: ${attempts} runs, ${sizes.join(', ')}`);
    await breathe();
  }
  const rows = Object.entries(sizesOf(first)).map(([name, size]) => {
    return `  ${name.padEnd(20)} ${String(size).padStart(9)} -> ${String(after[name]).padStart(9)}`;
  });
  output.print('', `the smallest of ${attempts} runs:`, ...rows);
  return settings;
}

function sizesOf(run: Attempt): Record<string, number> {
  return {
    nodes: run.nodes,
    faults: run.faults.length,
    'actions of operators': run.operators.length,
    'kinds of clients': run.workloads.length,
    strikes: new Set(run.strikes).size,
    events: run.events,
  };
}
