// Whether packages are fit to be published: what would be uploaded is looked at by publint (the manifest and
// its files) and by arethetypeswrong (whether every way of importing finds types that tell the truth).

import {
  checkPackage,
  createPackageFromTarballData,
  type Package as PackedPackage,
  type Problem,
} from '@arethetypeswrong/core';
import { publint } from 'publint';
import { formatMessage } from 'publint/utils';
import type { Finding } from './finding.ts';

/** Checks a packed package; `file` is what findings are reported for. */
export async function checkTarball(
  tarball: Uint8Array<ArrayBuffer>,
  file: string,
): Promise<Finding[]> {
  const packed = createPackageFromTarballData(tarball);
  const messages = [
    ...contentProblems(packed),
    ...(await publintProblems(tarball)),
    ...(await typesProblems(packed)),
  ];
  return messages.map((message) => ({ file, line: 0, message }));
}

function contentProblems(packed: PackedPackage): string[] {
  const prefix = `/node_modules/${packed.packageName}/`;
  const files = packed.listFiles().map((path) => path.slice(prefix.length));
  const problems: string[] = [];
  for (const wanted of ['README.md', 'LICENSE', 'dist/index.js', 'dist/index.d.ts']) {
    if (!files.includes(wanted)) problems.push(`the package lacks ${wanted}`);
  }
  for (const path of files) {
    if (/\.tsbuildinfo$|(^|\/)(test|bench)\/|\.test\./.test(path)) {
      problems.push(`the package holds ${path}, which is of no use to anybody`);
    }
  }
  return [...problems, ...manifestProblems(JSON.parse(packed.readFile(`${prefix}package.json`)))];
}

/** The fields of a packed manifest that decide whether package managers install it and run its command. */
export interface PackedManifest {
  readonly name: string;
  readonly bin?: Readonly<Record<string, string>>;
  readonly dependencies?: Readonly<Record<string, string>>;
}

export function manifestProblems({ name, bin = {}, dependencies = {} }: PackedManifest): string[] {
  const problems: string[] = [];
  for (const [dependency, range] of Object.entries(dependencies)) {
    // An exact version of our own package would be installed a second time beside another one.
    if (/^(workspace:|\d)/.test(range)) problems.push(`depends on ${dependency} as ${range}`);
  }
  // npx runs the command that is named like the package, or the only one. If several are one file it takes the first: of the manifest,
  // or of the alphabet where the package is installed.
  const [commands, shortName] = [Object.keys(bin), name.replace(/^.*\//, '')];
  const firstIsMeant =
    new Set(Object.values(bin)).size === 1 &&
    [commands[0], commands.toSorted()[0]].every((first) => first.endsWith(`-${shortName}`));
  const isClear = commands.length <= 1 || shortName in bin || firstIsMeant;
  if (!isClear) problems.push(`npx ${name} does not know which of its commands to run`);
  return problems;
}

async function publintProblems(tarball: Uint8Array<ArrayBuffer>): Promise<string[]> {
  const { messages, pkg } = await publint({
    pack: { tarball: tarball.buffer },
    strict: true,
    level: 'suggestion',
  });
  return messages.map(
    (message) => `publint: ${formatMessage(message, pkg, { color: false }) ?? message.code}`,
  );
}

async function typesProblems(packed: PackedPackage): Promise<string[]> {
  const result = await checkPackage(packed);
  return result.types ? result.problems.map(describeProblem) : ['types: the package has none'];
}

function describeProblem(problem: Problem): string {
  const where =
    ('entrypoint' in problem && `entry ${problem.entrypoint} by ${problem.resolutionKind}`) ||
    ('typesFileName' in problem && problem.typesFileName) ||
    ('moduleSpecifier' in problem && `${problem.fileName} imports ${problem.moduleSpecifier}`) ||
    ('fileName' in problem && problem.fileName);
  return `types: ${problem.kind} (${where})`;
}
