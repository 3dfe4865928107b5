// The extensions of the nodes, and the versions of their types.

import { versionedName } from '@slotmesh/rdb/internal';
import type { LoadedExtension } from '@slotmesh/slot-migration/internal';
import { listOf } from '../admin/node-names.ts';
import { isLive, type LiveNode, type SurveyedNode } from '../admin/survey.ts';
import { ADVICE } from './advice.ts';
import type { Finding } from './finding.ts';

/**
 * Modules that come with slotmesh or Redis 8, with the directive that turns each off here. Another make or an older release lacks them
 * through no mistake, and a rolling upgrade waits for a check without warnings.
 */
const BUNDLED_MODULES: ReadonlyMap<string, string> = new Map([
  ['ReJSON', 'slotmesh-json'],
  ['bf', 'slotmesh-bloom'],
  ['search', ''],
  ['timeseries', ''],
  ['vectorset', ''],
]);

/** One version of an extension, with the nodes that run it. */
export interface ExtensionVersion extends LoadedExtension {
  readonly addresses: readonly string[];
}

/** Without the bundled ones. */
export function extensionVersionsOf(nodes: readonly SurveyedNode[]): ExtensionVersion[] {
  const versions = new Map<string, LoadedExtension & { addresses: string[] }>();
  for (const { name, report } of nodes.filter(isLive)) {
    for (const extension of report.loadedExtensions ?? []) {
      if (BUNDLED_MODULES.has(extension.name)) continue;
      const key = JSON.stringify(extension);
      if (!versions.has(key)) versions.set(key, { ...extension, addresses: [] });
      versions.get(key)?.addresses.push(name);
    }
  }
  return [...versions].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, version]) => version);
}

export function differentExtensions(live: readonly LiveNode[]): Finding[] {
  return [...missingExtensions(live), ...olderTypes(live)];
}

function olderTypes(live: readonly LiveNode[]): Finding[] {
  const types = extensionVersionsOf(live)
    .flatMap(({ name, types }) => types.map((type) => ({ ...type, extension: name })))
    .sort((a, b) => a.version - b.version);
  const newest = new Map(types.map((type) => [type.name, type]));
  return [...newest.values()].flatMap(({ name, version, extension }) => {
    const older = live.filter(
      ({ report: { extensions = [] } }) =>
        extensions.includes(extension) && !extensions.includes(versionedName(name, version)),
    );
    if (older.length === 0) return [];
    return {
      code: 'EXTENSIONS_DIFFER',
      severity: 'warning',
      nodes: older.map(({ id }) => id),
      message: `Version ${version} of the type ${name} of the extension ${extension} is missing on ${listOf(older)}.`,
      advice: ADVICE.versionsDiffer,
    };
  });
}

function missingExtensions(live: readonly LiveNode[]): Finding[] {
  const names = new Set(live.flatMap(({ report }) => report.extensions ?? []));
  return [...names].sort().flatMap((name) => {
    if (name.includes('@')) return [];
    const directive = BUNDLED_MODULES.get(name);
    const lacking = live.filter(
      ({ report }) =>
        report.extensions?.includes(name) === false &&
        (directive === undefined || report.settings?.has(directive)),
    );
    if (lacking.length === 0) return [];
    const model = live.find(({ report }) => report.extensions?.includes(name)) as LiveNode;
    return {
      code: 'EXTENSIONS_DIFFER',
      severity: 'warning',
      nodes: lacking.map(({ id }) => id),
      message: `The extension ${name} of ${model.name} is missing on ${listOf(lacking)}.`,
      advice: ADVICE.extensionsDiffer,
    };
  });
}
