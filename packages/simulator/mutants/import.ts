// Mutants of `slotmesh import`, of the node that imports, and of the Sentinel port.

import type { SimulationOptions } from '../src/options.ts';
import type { Edit, Mutant } from './mutant.ts';

const TOOL = 'operator/src/import';
const SENTINEL = 'server/src/features/sentinel';

/** One node imports. */
function runs(...names: string[]): Partial<SimulationOptions> {
  const faults = names.map((name) => ({ name, everyMs: 500, options: {} }));
  return { import: true, nodes: 1, voters: 1, faultyMs: 1500, faults };
}

const FAILOVERS = { ...runs('target-failover'), nodes: 3 };

function mutant(
  name: string,
  breaks: string,
  edit: Edit,
  [options, foundBy, seedsMean]: [Partial<SimulationOptions>, string[], number],
): Mutant {
  const source = edit.file.startsWith(SENTINEL) ? 'docs/sentinel.md' : 'docs/import.md';
  return {
    name,
    source,
    breaks,
    edits: [edit],
    options,
    foundBy,
    seedsMean,
    seedsMax: 10 * seedsMean,
  };
}

export const IMPORT: readonly Mutant[] = [
  mutant(
    'import-trusts-address',
    'The tool fences the server at the address that a replica has announced.',
    {
      file: `${TOOL}/source/source.ts`,
      find: 'replica.node !== undefined || follows',
      replace: 'follows || info.size > 0',
    },
    [runs('mapping'), ['I3'], 4],
  ),
  mutant(
    'import-spares-replicas',
    'The replicas of the source get no fence.',
    {
      file: `${TOOL}/live/cut-over.ts`,
      find: 'yield* fence.raiseAtReplicas(primaries);',
      replace: '',
    },
    [runs('source-failover'), ['I2', 'I1'], 4],
  ),
  mutant(
    'import-reads-all-at-once',
    'The verification asks for all values of a page, whatever room the source has.',
    {
      file: `${TOOL}/verify/part-comparison.ts`,
      find: 'const { valueBytesMax } = pace;',
      replace: 'const { valueBytesMax } = pace; yield* this.#compareAtOnce(database, keys, true);',
    },
    [runs('memory-limit'), ['I4'], 8],
  ),
  mutant(
    'import-keeps-fence',
    'A cut-over that fails leaves the source fenced, without a word.',
    {
      file: `${TOOL}/live/cut-over.ts`,
      find: 'else yield* fence.lift();',
      replace: '',
    },
    [runs('tool-stop'), ['I5'], 10],
  ),
  mutant(
    'import-trusts-old-cut-over',
    'A second cut-over succeeds without the writes since the first.',
    { file: `${TOOL}/import.ts`, find: 'yield* this.#changeSince(finished)', replace: 'null' },
    [runs('go-back'), ['I1', 'I2'], 2],
  ),
  mutant(
    'import-forgets-database',
    'A node continues the stream of the source in database 0.',
    {
      file: 'commands/src/operators/cluster/import/stream-import.ts',
      find: 'this.#database = database;',
      replace: 'this.#database = 0;',
    },
    [runs('follow'), ['I7'], 2],
  ),
  mutant(
    'import-serves-early',
    'A node serves reads during an import.',
    {
      file: 'commands/src/engine/state-checks.ts',
      find: 'command.keys.length > 0 && !session.isImportSource',
      replace: 'false',
    },
    [runs('follow'), ['I6'], 1],
  ),
  mutant(
    'sentinel-hides-switch',
    'The Sentinel port does not publish a new primary.',
    {
      file: `${SENTINEL}/wording.ts`,
      find: "events.push(['+switch-master',",
      replace: "events.push(['-sdown',",
    },
    [FAILOVERS, ['I8'], 2],
  ),
  mutant(
    'sentinel-keeps-clients',
    'A primary that is demoted keeps its clients.',
    {
      file: `${SENTINEL}/data-clients.ts`,
      find: 'for (const session of leaving) session.transport.close();',
      replace: '',
    },
    [FAILOVERS, ['I8'], 2],
  ),
];
