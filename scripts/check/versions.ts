// An app has its version in its code, because a program that bundles it has no package.json to read. It follows the manifest,
// and so do the tag of the image in the StatefulSet, and the version of the chart.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pendingBump } from './changesets.ts';
import type { Finding } from './finding.ts';
import type { Package } from './workspace.ts';

const CONSTANT = /(?<=VERSION: string = ')[^']*/;
const STATEFUL_SET = 'deploy/kubernetes.yaml';
const IMAGE_TAG = /(?<=image: \S*slotmesh:)\S+/;
const CHART = 'deploy/helm/slotmesh/Chart.yaml';
const CHART_VERSION = /(?<=^version: )\S+/m;

export function checkVersions(packages: readonly Package[], root: string): Finding[] {
  return [...staleFiles(packages, root)].map(([file]) => ({
    file,
    line: 0,
    message: 'has a stale version: run npm run fix',
  }));
}

export function fixVersions(packages: readonly Package[], root: string): void {
  for (const [file, text] of staleFiles(packages, root)) writeFileSync(join(root, file), text);
}

/** The version of programs and tarballs: with pending changesets, a prerelease of the release that they would make. */
export function buildVersion(released: string, root: string): string {
  const bump = pendingBump(root);
  if (bump === null) return released;
  const [major, minor, patch] = released.split('.').map(Number);
  if (bump === 'major') return `${major + 1}.0.0-dev`;
  return bump === 'minor' ? `${major}.${minor + 1}.0-dev` : `${major}.${minor}.${patch + 1}-dev`;
}

/** Each with the text that it should have. */
function* staleFiles(packages: readonly Package[], root: string): Generator<[string, string]> {
  for (const { directory, name, version, sources } of packages) {
    const places = new Map<string, RegExp>();
    const source = `${directory}/src/process/version.ts`;
    if (sources.some(({ path }) => path === source)) places.set(source, CONSTANT);
    if (name === 'slotmesh') places.set(STATEFUL_SET, IMAGE_TAG).set(CHART, CHART_VERSION);
    for (const [file, pattern] of places) {
      const text = readFileSync(join(root, file), 'utf8');
      const wanted = file === source ? buildVersion(version, root) : version;
      if (pattern.exec(text)?.[0] !== wanted) yield [file, text.replace(pattern, wanted)];
    }
  }
}
