// What the manifests of a checkout offer to users. Every release has to be readable, so nothing else of the checkout is assumed.

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';

type Target = { readonly types?: string; readonly import?: Target };

/** A package.json, and its folder. */
export interface Published {
  readonly folder: string;
  readonly name: string;
  readonly exports?: Readonly<Record<string, Target | string>>;
  readonly bin?: Readonly<Record<string, string>>;
  readonly scripts?: Readonly<Record<string, string>>;
}

export function readManifest(folder: string): Published {
  return { ...JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')), folder };
}

export function readManifests(root: string): Published[] {
  return ['packages', 'apps']
    .filter((kind) => existsSync(join(root, kind)))
    .flatMap((kind) => readdirSync(join(root, kind)).map((name) => join(root, kind, name)))
    .filter((folder) => existsSync(join(folder, 'package.json')))
    .sort()
    .map(readManifest);
}

/** The built declaration file of each entry, by the name that programs import. */
export function readEntries(root: string): Map<string, string> {
  const entries = new Map<string, string>();
  for (const { folder, name, exports = {} } of readManifests(root)) {
    for (const [subpath, target] of Object.entries(exports)) {
      const types = typeof target === 'string' ? undefined : (target.import ?? target).types;
      if (types !== undefined) entries.set(posix.join(name, subpath), join(folder, types));
    }
  }
  return entries;
}

/** An entry `internal` is for our other packages, and promises nothing. */
export function isInternal(entry: string): boolean {
  return entry.endsWith('/internal');
}

/** What types in a record call an entry: `@slotmesh/cluster-core` is `cluster_core`. */
export function namespaceOf(entry: string): string {
  return entry.replace(/^@slotmesh\//, '').replace(/\W/g, '_');
}
