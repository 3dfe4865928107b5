// Guarantees about commands and their flags. The flags of a program are those that its `--help` lists.

import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { readManifest, readManifests } from './entries.ts';
import type { Break, Guarantee, Recorded } from './guarantees.ts';

/** What npm scripts start once they have built the packages. */
const SCRIPTS = new Map([
  ['simulate', 'packages/simulator/dist/cli/main.js'],
  ['soak', 'apps/node/soak/main.ts'],
  ['fuzz', 'apps/node/fuzz/main.ts'],
]);

/** The program whose subcommands have help texts of their own. */
const MAIN_PROGRAM = 'slotmesh:slotmesh';
const HELP_TIMEOUT_MS = 120_000;

/** Files by `package:command`, or `npm:script`. Null for a script whose flags are not recorded. */
function programsOf(root: string): Map<string, string | null> {
  const programs = new Map<string, string | null>();
  for (const script of Object.keys(readManifest(root).scripts ?? {})) {
    const file = SCRIPTS.get(script);
    // Scripts with a colon are internal.
    if (!script.includes(':')) programs.set(`npm:${script}`, file ? join(root, file) : null);
  }
  for (const { folder, name, bin = {} } of readManifests(root)) {
    for (const [command, file] of Object.entries(bin)) {
      if (existsSync(join(folder, file))) programs.set(`${name}:${command}`, join(folder, file));
    }
  }
  return programs;
}

/** `subject`: `package:command`, or `package:command+subcommand`. */
function helpOf(root: string, file: string, subject: string): Promise<string> {
  const [, command, subcommand] = subject.split(/[:+]/);
  // A file that serves several commands looks at the name by which it was called.
  const naming = `data:text/javascript,process.argv[1]='${command}'`;
  const hooks = pathToFileURL(join(root, 'scripts/lib/register-ts.mjs')).href;
  const args = ['--import', file.endsWith('.ts') ? hooks : naming, file];
  if (subcommand !== undefined) args.push(subcommand);
  return new Promise((resolve) => {
    const options = { timeout: HELP_TIMEOUT_MS };
    execFile(process.execPath, [...args, '--help'], options, (_, out, err) => resolve(out + err));
  });
}

/** The flags in the usage lines and in the first column of the tables. */
function flagsIn(help: string): string[] {
  const places = [help.split('\n\n')[0], ...(help.match(/^ +-.*?(?= {2}|$)/gm) ?? [])];
  const flags = places.join(' ').match(/(?<![\w-])--?[a-z][\w-]*/g) ?? [];
  // `--directive` stands for any directive.
  return [...new Set(flags)].filter((flag) => flag !== '--directive');
}

/** `root`: a built checkout. */
export async function recordPrograms(root: string): Promise<Guarantee[]> {
  const guarantees: Guarantee[] = [];
  const add = (subject: string, kind: 'command' | 'flags', text = ''): void => {
    guarantees.push({ scope: 'programs', subject, kind, text });
  };
  for (const [program, file] of programsOf(root)) {
    add(program, 'command');
    if (file === null) continue;
    const help = await helpOf(root, file, program);
    const subcommands =
      program === MAIN_PROGRAM ? (help.match(/(?<=^ {2})[a-z][a-z-]*/gm) ?? []) : [];
    // A usage line such as `slotmesh-cluster check ADDRESS` names a subcommand too.
    const inUsage =
      help.split('\n\n')[0].match(/(?<=^(?:Usage:| +) slotmesh\S* )[a-z][a-z-]*/gm) ?? [];
    add(program, 'flags', [...subcommands, ...inUsage, ...flagsIn(help)].join(' '));
    for (const word of subcommands) {
      const subject = `${program}+${word}`;
      add(subject, 'flags', flagsIn(await helpOf(root, file, subject)).join(' '));
    }
  }
  // Subcommands with one help text are asked once.
  return guarantees.filter(({ subject, kind, text }, i) => {
    const isRepeated = subject.includes('+') && guarantees[i - 1].text === text;
    return kind === 'command' || (text !== '' && !isRepeated);
  });
}

/** `root`: a built checkout. */
export async function checkPrograms(
  root: string,
  guarantees: readonly Recorded[],
): Promise<Break[]> {
  const programs = programsOf(root);
  const helps = new Map<string, Promise<string>>();
  const check = async (guarantee: Recorded): Promise<Break[]> => {
    const { subject, kind, text } = guarantee;
    const [program] = subject.split('+');
    const file = programs.get(program);
    if (file === undefined) return [{ guarantee, cause: 'there is no such command' }];
    if (kind === 'command' || file === null) return [];
    const texts = subjectsOf(guarantee, guarantees).map((one) => {
      if (!helps.has(one)) helps.set(one, helpOf(root, file, one));
      return helps.get(one);
    });
    const words = new Set((await Promise.all(texts)).join(' ').match(/[\w-]+/g));
    const missing = text.split(' ').filter((flag) => !words.has(flag));
    return missing.length === 0 ? [] : [{ guarantee, cause: `--help lacks ${missing.join(' ')}` }];
  };
  return (await Promise.all(guarantees.map(check))).flat();
}

/** Subcommands that shared one help text in a release have one record, under the name of the first. Returns all of them. */
function subjectsOf({ subject, release }: Recorded, guarantees: readonly Recorded[]): string[] {
  const main = guarantees.find(
    (one) => one.subject === MAIN_PROGRAM && one.kind === 'flags' && one.release === release,
  );
  const all = main?.text.split(' ').map((word) => `${MAIN_PROGRAM}+${word}`) ?? [];
  const later = all.includes(subject) ? all.slice(all.indexOf(subject) + 1) : [];
  const recorded = new Set(
    guarantees.filter((one) => one.release === release).map((one) => one.subject),
  );
  const end = later.findIndex((next) => recorded.has(next));
  return [subject, ...(end < 0 ? later : later.slice(0, end))];
}
