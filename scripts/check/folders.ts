// Which folder of a large package may import which, as layers.ts says it for packages. Imports of types count as well.
//
// The files directly in `src` put the package together, so they may import every folder. One level down there is no table: the
// subfolders of a folder must not form a cycle.

import { posix } from 'node:path';
import { findCycles } from './cycles.ts';
import type { Finding } from './finding.ts';
import type { Package } from './workspace.ts';

/** The folders of a package from the bottom to the top, each with those that it may import. */
export type FolderOrder = Readonly<Record<string, readonly string[]>>;

const SERVICES = ['bytes', 'names', 'sessions', 'ports', 'services'];
const ENGINE = [...SERVICES, 'data', 'dataset', 'migration', 'engine'];

const BASE = ['runtime', 'config', 'replies', 'security'];

/** An order in which each folder may import all that precede it. */
function stacked(folders: readonly string[]): FolderOrder {
  return Object.fromEntries(folders.map((folder, i) => [folder, folders.slice(0, i)]));
}

/** By the directory of a package. The pages of docs/internals and the READMEs of `gossip` and `operator` say what the folders hold. */
export const FOLDERS: ReadonlyMap<string, FolderOrder> = new Map<string, FolderOrder>([
  [
    'packages/commands',
    {
      bytes: [],
      names: ['bytes'],
      sessions: ['bytes', 'names'],
      ports: ['sessions'],
      services: ['bytes', 'names', 'sessions', 'ports'],
      data: SERVICES,
      types: ['bytes', 'data'],
      dataset: [...SERVICES, 'data'],
      migration: [...SERVICES, 'data', 'dataset'],
      engine: [...SERVICES, 'data', 'dataset', 'migration'],
      scripting: ENGINE,
      extensions: ENGINE,
      generic: ENGINE,
      operators: [...ENGINE, 'scripting', 'generic'],
    },
  ],
  [
    'packages/server',
    {
      runtime: [],
      replies: [],
      config: ['runtime'],
      security: ['runtime', 'config'],
      upkeep: ['runtime'],
      persistence: ['runtime', 'config', 'replies'],
      'lost-writes': ['runtime', 'config', 'persistence'],
      clients: BASE,
      cluster: BASE,
      replication: [...BASE, 'clients', 'persistence'],
      migration: [...BASE, 'clients', 'cluster'],
      'features/definitions': [...BASE, 'cluster'],
      'features/copies': [...BASE, 'cluster', 'persistence', 'lost-writes', 'replication'],
      'features/durable': [...BASE, 'cluster', 'persistence', 'replication', 'migration'],
      'features/single-shard': [...BASE, 'cluster', 'replication', 'migration'],
      'features/sentinel': [...BASE, 'clients', 'cluster', 'replication'],
      'features/automation': [...BASE, 'cluster', 'replication', 'features/durable'],
    },
  ],
  [
    'packages/gossip',
    {
      ...stacked(['state', 'lease', 'messages', 'links', 'addresses', 'membership', 'slots']),
      bus: ['state', 'addresses'],
    },
  ],
  [
    'packages/slot-migration',
    { atomic: [], transfer: [], import: [], ...stacked(['plan', 'coordinator', 'async']) },
  ],
  [
    'packages/operator',
    {
      admin: [],
      connections: ['admin'],
      backup: ['admin'],
      import: ['admin', 'backup'],
      rewind: ['admin', 'backup', 'import'],
      recovery: ['admin'],
      automation: ['admin'],
      health: ['admin', 'automation'],
    },
  ],
  [
    'packages/proxy-core',
    stacked([
      'runtime',
      'settings',
      'protocol',
      'keys',
      'metrics',
      'nodes',
      'users',
      'pubsub',
      'cross-slot',
      'single-shard',
      'commands',
      'transactions',
      'clients',
      'workers',
    ]),
  ],
]);

/** Like the files directly in `src`, these are above all folders of a table. */
const ENTRIES: ReadonlySet<string> = new Set(['deprecated', 'internal']);

export function checkFolders(
  packages: readonly Package[],
  orders: ReadonlyMap<string, FolderOrder> = FOLDERS,
): Finding[] {
  return packages.flatMap((one) => {
    const order = orders.get(one.directory);
    return order === undefined ? [] : checkPackage(one, new Map(Object.entries(order)));
  });
}

function checkPackage(one: Package, order: ReadonlyMap<string, readonly string[]>): Finding[] {
  const findings: Finding[] = [];
  const src = `${one.directory}/src`;
  const graph = new Map(order);
  // A row may name a folder with its parent.
  const partsOf = (path: string): string[] => {
    const parts = path.split('/');
    const nested = parts.slice(0, 2).join('/');
    return order.has(nested) ? [nested, ...parts.slice(2)] : parts;
  };
  for (const { path: file, imports } of one.sources) {
    const from = partsOf(posix.relative(src, file));
    if (from.length === 1 || ENTRIES.has(from[0])) continue;
    const allowed = order.get(from[0]);
    if (allowed === undefined) {
      findings.push({
        file,
        line: 0,
        message: `${from[0]} has no row in scripts/check/folders.ts`,
      });
      continue;
    }
    for (const { specifier, line } of imports) {
      if (!specifier.startsWith('.')) continue;
      const to = partsOf(posix.join(...from.slice(0, -1), specifier));
      if (to[0] !== from[0]) {
        if (allowed.includes(to[0])) continue;
        findings.push({ file, line, message: `${from[0]} may not import ${to[0]}` });
      } else if (from.length > 2 && to.length > 2 && from[1] !== to[1]) {
        const subfolder = `${from[0]}/${from[1]}`;
        graph.set(subfolder, [...(graph.get(subfolder) ?? []), `${to[0]}/${to[1]}`]);
      }
    }
  }
  for (const way of findCycles(graph)) {
    const message = `folders import each other: ${way.join(' -> ')}`;
    findings.push({ file: `${src}/${way[0]}`, line: 0, message });
  }
  return findings;
}
