// `npm run soak`, as a process.

import { soakProxy } from '../../proxy/soak/checked-replies.ts';
import { HELP, parseArguments, type SoakArguments, UsageError } from './arguments.ts';
import { BULLMQ_DEFAULTS, soakBullmq } from './bullmq/bullmq.ts';
import { soakMigration } from './migration.ts';
import { soak, soakBesideValkey } from './soak.ts';

type Soak = (
  options: SoakArguments,
  say: (line: string) => void,
) => Promise<{ readonly unexplained: readonly string[] }>;

/** By the first word of the command line. Each returns what is wrong, or throws it. */
const OTHERS = new Map<string, Soak>([
  ['bullmq', soakBullmq],
  ['migration', soakMigration],
  ['proxy', soakProxy],
]);

try {
  const words = process.argv.slice(2);
  const other = OTHERS.get(words[0]);
  const defaults = other === soakBullmq ? BULLMQ_DEFAULTS : {};
  const options = parseArguments(other === undefined ? words : words.slice(1), defaults);
  const say = (line: string): void => console.log(line);
  if (options === null) {
    say(HELP);
  } else if (other !== undefined && (options.durable || options.replicas !== undefined)) {
    throw new UsageError(`--durable and --replicas are no options of '${words[0]}'`);
  } else {
    const run = other ?? (options.durable ? soakBesideValkey : soak);
    const { unexplained } = await run(options, say);
    // A client library that could not say goodbye goes on looking for its nodes, and would keep the process alive.
    process.exit(unexplained.length === 0 ? 0 : 1);
  }
} catch (error) {
  if (!(error instanceof UsageError)) throw error;
  console.error(`slotmesh: ${error.message}`);
  process.exitCode = 2;
}
