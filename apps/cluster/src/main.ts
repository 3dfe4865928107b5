// `slotmesh-cluster rebalance`, `move`, `fix` and `check`: manages a cluster that is running.

import { createInterface } from 'node:readline/promises';
import { withLoginAdvice } from '@slotmesh/connect';
import {
  MigrationCoordinator,
  MigrationError,
  type MigrationResult,
  PlanError,
} from '@slotmesh/migration';
import { loginCommands } from '@slotmesh/resp';
import { NodeConnections } from './connections.ts';
import { UsageError } from './errors.ts';
import { readInfo } from './info.ts';
import { parseToolOptions, type ToolOptions } from './options.ts';
import { JsonOutput, reporter, TextOutput, type ToolOutput } from './output.ts';
import { BrokenClusterError, planCommand, type ToolPlan } from './plans.ts';
import { USAGE } from './usage.ts';

const DONE = 0;
const FAILED = 1;
const WRONG_USAGE = 2;
const STOPPED = 3;
/** As a shell reports a process that SIGINT has ended. */
const INTERRUPTED = 130;

/** Runs the tool; `args` begin with the command. Sets the exit code. */
export async function main(args: readonly string[]): Promise<void> {
  process.stdout.on('error', () => undefined);
  const output = args.includes('--json')
    ? new JsonOutput(process.stdout)
    : new TextOutput(process.stdout, process.stderr);
  try {
    const options = parseToolOptions(args, process.env);
    if (options === null) process.stdout.write(USAGE);
    else process.exitCode = await run(options, output);
  } catch (error) {
    process.exitCode = report(error, output);
  }
}

async function run(options: ToolOptions, output: ToolOutput): Promise<number> {
  const { command, isDryRun, isConfirmed, isJson } = options;
  const [auth = null] = loginCommands(options.coordinator.credentials ?? {});
  const connections = new NodeConnections(auth);
  const coordinator = new MigrationCoordinator({
    ...options.coordinator,
    onProgress: reporter(output),
  });
  try {
    if (command.name === 'check') {
      const info = await connections.run(readInfo(coordinator));
      output.info(info);
      return info.problems.length === 0 ? DONE : FAILED;
    }
    const plan = await connections.run(planCommand(coordinator, command));
    output.plan(plan);
    if (plan.start === null || isDryRun) return DONE;
    if (!isConfirmed && !(await confirm(isJson))) return STOPPED;
    const result = await migrate(plan.start, coordinator, connections, output);
    output.result(result);
    return result.outcome === 'done' ? DONE : STOPPED;
  } finally {
    connections.close();
  }
}

async function confirm(isJson: boolean): Promise<boolean> {
  if (isJson || !process.stdin.isTTY) {
    throw new UsageError('nobody can be asked here: add --yes or --dry-run');
  }
  const prompt = createInterface({ input: process.stdin, output: process.stdout });
  const answer = await prompt.question('Go on? [y/N] ');
  prompt.close();
  return /^y(es)?$/i.test(answer.trim());
}

/** Runs the plan. The first signal stops it in good order, the second one at once. */
async function migrate(
  start: NonNullable<ToolPlan['start']>,
  coordinator: MigrationCoordinator,
  connections: NodeConnections,
  output: ToolOutput,
): Promise<MigrationResult> {
  let isStopping = false;
  const stop = (): void => {
    if (isStopping) process.exit(INTERRUPTED);
    isStopping = true;
    coordinator.cancel();
    output.note(
      'Stopping after this batch of keys. Ctrl-C again ends at once: run the tool again then.',
    );
  };
  process.on('SIGINT', stop).on('SIGTERM', stop);
  try {
    return await connections.run(start());
  } finally {
    process.off('SIGINT', stop).off('SIGTERM', stop);
  }
}

/** Prints an error and returns the exit code. */
function report(error: unknown, output: ToolOutput): number {
  if (error instanceof UsageError || error instanceof PlanError) {
    output.error(error.code, `${error.message}. See --help`);
    return WRONG_USAGE;
  }
  if (!(error instanceof MigrationError || error instanceof BrokenClusterError)) throw error;
  const open = error instanceof MigrationError ? error.openSlots : null;
  const note = open?.count ? `. Slots ${open} are still open: the next run finishes them` : '';
  output.error(error.code, withLoginAdvice(error.message) + note);
  return FAILED;
}
