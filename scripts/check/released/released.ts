// What was released keeps working: the built checkout is held to the record of every release. docs/internals/releases.md describes the rules.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Finding } from '../finding.ts';
import { checkApi } from './check-api.ts';
import { checkDirectives, recordDirectives } from './directives.ts';
import { EXCEPTIONS, type Exception, OPAQUE } from './exceptions.ts';
import { type Break, formatRecord, RECORDS, readRecords } from './guarantees.ts';
import { checkNewNames, readExamples } from './new-names.ts';
import { checkPrograms, recordPrograms } from './programs.ts';
import { recordApi } from './record-api.ts';

/** `root` has to be built. */
export async function checkReleased(root: string): Promise<Finding[]> {
  const all = readRecords(root);
  const programs = all.filter(({ scope }) => scope === 'programs');
  const directives = all.filter(({ scope }) => scope === 'directives');
  const api = all.filter(({ scope }) => scope !== 'programs' && scope !== 'directives');
  const breaks = [
    ...(await checkApi(root, api)),
    ...(await checkPrograms(root, programs)),
    ...checkDirectives(root, directives),
  ];
  return [...findingsOf(breaks, EXCEPTIONS), ...checkNewNames(root, api, readExamples(root))];
}

/** Breaks without an exception, and exceptions without a break. */
export function findingsOf(breaks: readonly Break[], exceptions: readonly Exception[]): Finding[] {
  const allowed = new Set(
    exceptions.flatMap(({ release, scope, subjects }) =>
      subjects.map((subject) => `${release} ${scope} ${subject}`),
    ),
  );
  const unused = new Set(allowed);
  const findings: Finding[] = [];
  for (const { guarantee, cause } of breaks) {
    const { release, scope, subject, line } = guarantee;
    const key = `${release} ${scope} ${subject.replace(/<.*>/, '')}`;
    unused.delete(key);
    if (allowed.has(key)) continue;
    const message = `${subject} of ${scope} was released, and is gone or narrower: ${cause}`;
    findings.push({ file: `${RECORDS}/${release}.txt`, line, message });
  }
  for (const key of unused) {
    const message = `${key} needs no exception`;
    findings.push({ file: 'scripts/check/released/exceptions.ts', line: 0, message });
  }
  return findings;
}

/** Writes the record of the built `checkout` into the repository at `root`. */
export async function recordRelease(
  root: string,
  release: string,
  checkout: string,
): Promise<void> {
  const guarantees = [
    ...recordApi(checkout, OPAQUE),
    ...(await recordPrograms(checkout)),
    ...recordDirectives(checkout),
  ];
  const known = readRecords(root).filter((one) => one.release !== release);
  writeFileSync(join(root, RECORDS, `${release}.txt`), formatRecord(guarantees, known));
}
