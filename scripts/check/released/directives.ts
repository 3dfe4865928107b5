// Guarantees about the directives of redis.conf: each name, and values that show what it accepts.

import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Break, Guarantee, Recorded } from './guarantees.ts';

interface Answers {
  /** Default values by directive. */
  readonly defaults: ReadonlyMap<string, string>;
  /** The errors of the lines that do not load. */
  readonly refusals: ReadonlyMap<string, string>;
}

/** Runs in a process of its own, because this one takes every package from the sources of this checkout. */
const LOADER = `
const { Config, loadConfigText } = await import(process.argv[1]);
const refusals = [];
for (const line of JSON.parse((await import('node:fs')).readFileSync(0, 'utf8'))) {
  try {
    loadConfigText(new Config(), line);
  } catch (error) {
    refusals.push([line, error.message.trim().split('\\n').at(-1)]);
  }
}
console.log(JSON.stringify([[...new Config().entries()], refusals]));
`;

/** Loads each line as a configuration file of the built checkout at `root`. */
function load(root: string, lines: readonly string[]): Answers {
  const entry = pathToFileURL(join(root, 'apps/node/dist/index.js')).href;
  const args = ['--input-type=module', '-e', LOADER, entry];
  const input = JSON.stringify(lines);
  const [defaults, refusals] = JSON.parse(String(execFileSync(process.execPath, args, { input })));
  return { defaults: new Map(defaults), refusals: new Map(refusals) };
}

/** Wrong values whose refusals name the words or the limits of a directive. */
const PROBES = ['?', '-9007199254740991', '9007199254740991', '0'];

/** The default, each word of a list, and both ends of a range. */
export function recordDirectives(root: string): Guarantee[] {
  const { defaults } = load(root, []);
  const linesOf = (name: string, values: string[]) => values.map((value) => `${name} ${value}`);
  const probed = load(
    root,
    [...defaults.keys()].flatMap((name) => linesOf(name, PROBES)),
  );
  const candidates = [...defaults].map(([name, value]): [string, string[]] => {
    const named = linesOf(name, PROBES).flatMap((line) => valuesIn(probed.refusals.get(line)));
    // A default that is a path belongs to the machine.
    return [name, [...new Set([/[/\\]/.test(value) ? '.' : value || '""', ...named])]];
  });
  const { refusals } = load(
    root,
    candidates.flatMap(([name, values]) => linesOf(name, values)),
  );
  return candidates.map(([subject, values]) => {
    const text = JSON.stringify(values.filter((value) => !refusals.has(`${subject} ${value}`)));
    return { scope: 'directives', subject, kind: 'values', text };
  });
}

function valuesIn(refusal = ''): string[] {
  const words = /following: (.*)/.exec(refusal)?.[1].split(', ');
  return words ?? /(?:between |')(\S+?)(?: and |' or ')([\w-]+)/.exec(refusal)?.slice(1) ?? [];
}

/** `root`: a built checkout. */
export function checkDirectives(root: string, guarantees: readonly Recorded[]): Break[] {
  const linesOf = ({ subject, text }: Guarantee): string[] =>
    (JSON.parse(text) as string[]).map((value) => `${subject} ${value}`);
  const { defaults, refusals } = load(root, guarantees.flatMap(linesOf));
  return guarantees.flatMap((guarantee) => {
    if (!defaults.has(guarantee.subject)) return [{ guarantee, cause: 'no such directive' }];
    return linesOf(guarantee)
      .filter((line) => refusals.has(line))
      .map((line) => ({ guarantee, cause: `'${line}' is refused: ${refusals.get(line)}` }));
  });
}
