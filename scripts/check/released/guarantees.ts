// What a release guarantees, and the files in `records/` that keep it. A record has one guarantee per line, under the title of its scope:
//
//     [@slotmesh/io]
//     FileLock::acquire call (a: string) => io.FileLock
//
// A record leaves out what another record has already.

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Guarantees that the compiler verifies. Their text is a type or a signature. */
export type ApiKind =
  /** The type or the member exists. */
  | 'exists'
  /** Programs get a value of this type. */
  | 'read'
  /** Programs may assign this type. */
  | 'write'
  /** A value of this type is still a value of the subject: a variant of a union, or an implementation of an interface. */
  | 'takes'
  | 'call'
  | 'new';

/** Guarantees that are verified by reading manifests and running programs. */
export type ProgramKind =
  /** A package installs this command, or the repository has this script. */
  | 'command'
  /** The help of a program lists these flags and subcommands. */
  | 'flags'
  /** The directive loads each of these values, a JSON list. */
  | 'values';

/** One thing that users of a release may rely on. */
export interface Guarantee {
  /** An entry of a package, such as `slotmesh/testing`, or `programs`, or `directives`. */
  readonly scope: string;
  /** `Name`, `Name.member`, `Name::staticMember`, `Union|kind`, a program or a directive. No spaces. */
  readonly subject: string;
  readonly kind: ApiKind | ProgramKind;
  readonly text: string;
}

/** A guarantee with its place in a record. */
export interface Recorded extends Guarantee {
  readonly release: string;
  readonly line: number;
}

/** A guarantee that no longer holds. */
export interface Break {
  readonly guarantee: Recorded;
  readonly cause: string;
}

/** From the root of the repository. */
export const RECORDS = 'scripts/check/released/records';

/** The guarantees of all releases. */
export function readRecords(root: string): Recorded[] {
  const folder = join(root, RECORDS);
  return readdirSync(folder)
    .sort()
    .flatMap((file) =>
      parseRecord(file.replace(/\.txt$/, ''), readFileSync(join(folder, file), 'utf8')),
    );
}

export function parseRecord(release: string, record: string): Recorded[] {
  let scope = '';
  return record.split(/\r?\n/).flatMap((line, index) => {
    if (line.startsWith('[')) scope = line.slice(1, -1);
    if (line.startsWith('[') || line === '') return [];
    const [subject, kind, ...words] = line.split(' ');
    const text = words.join(' ');
    return [{ release, line: index + 1, scope, subject, kind: kind as Guarantee['kind'], text }];
  });
}

/** The record of these guarantees, without the `known` ones. */
export function formatRecord(
  guarantees: readonly Guarantee[],
  known: readonly Guarantee[] = [],
): string {
  const lineOf = ({ subject, kind, text }: Guarantee) => `${subject} ${kind} ${text}`.trimEnd();
  const seen = new Set(known.map((one) => `${one.scope} ${lineOf(one)}`));
  const scopes = new Map<string, string>();
  for (const one of guarantees) {
    const key = `${one.scope} ${lineOf(one)}`;
    if (seen.has(key)) continue;
    seen.add(key);
    scopes.set(one.scope, `${scopes.get(one.scope) ?? `[${one.scope}]\n`}${lineOf(one)}\n`);
  }
  return [...scopes.values()].join('\n');
}
