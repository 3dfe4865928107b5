// The program behind `npx @slotmesh/simulator` and `npm run simulate`.

import { SettingsError } from '../settings.ts';
import { type Arguments, parseArguments, UsageError } from './arguments.ts';
import { replayTrace, writeTrace } from './deprecated/traces.ts';
import { tuneEngine } from './engine.ts';
import { type Context, helpText, playScript, runOne, runSearch, runShrink } from './jobs.ts';
import { runLostWrites } from './lost-writes.ts';
import { Output } from './output.ts';

const EXIT_OK = 0;
const EXIT_FAILURE = 1;
const EXIT_USAGE = 2;

/** The launcher sets it if these rules have a known bug. */
const MUTANT_VARIABLE = 'SLOTMESH_MUTANT';

/** Throws UsageError if a mutant is asked for, but these are the real rules. */
function contextOf(output: Output, given: Arguments): Context {
  const variable = process.env[MUTANT_VARIABLE];
  if (variable === undefined && given.mutant !== undefined) {
    throw new UsageError(
      `--mutant: only 'npm run simulate' of the repository can build the rules with that bug`,
    );
  }
  if (variable === undefined && given.mutants) {
    output.complain(
      `slotmesh: --mutants only works with 'npm run simulate' of the repository. These runs have the real rules`,
    );
  }
  const { name = null, options = {} } = JSON.parse(variable ?? '{}');
  const tracing = given.trace !== undefined && { onRun: writeTrace.bind(null, given.trace) };
  return { output, given, mutant: name, base: options, ...tracing };
}

/** Returns whether there was no failure. */
async function run(context: Context): Promise<boolean> {
  const { output, given } = context;
  const { seed, script, settings } = given;
  if (given.help) {
    output.print(helpText());
    return true;
  }
  if (given.replay !== undefined) return replayTrace(context, given.replay);
  if (script !== undefined) return playScript(context, script);
  if (given['lost-writes'] !== undefined) return runLostWrites(context, given['lost-writes']);
  if (seed === undefined) return runSearch(context);
  const isOk = await runOne(context, seed, settings);
  if (isOk || !given.shrink) return isOk;
  return runOne(context, seed, await runShrink(context, seed, settings), 'none');
}

tuneEngine();
const output = new Output();
try {
  const context = contextOf(output, parseArguments(process.argv.slice(2)));
  process.exitCode = (await run(context)) ? EXIT_OK : EXIT_FAILURE;
} catch (error) {
  if (!(error instanceof UsageError) && !(error instanceof SettingsError)) throw error;
  output.complain(`slotmesh: ${error.message}`);
  process.exitCode = EXIT_USAGE;
}
