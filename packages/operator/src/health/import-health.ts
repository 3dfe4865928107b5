// A cluster that refuses its clients, because an import has not been cut over, or a rewind has not finished.
// The source of an import still serves the application. During a rewind nothing does, so that is a failure.

import { parseImportRecord, rewindOf } from '@slotmesh/slot-migration/internal';
import { listOf } from '../admin/node-names.ts';
import { isImporting, type LiveNode, ownersOf } from '../admin/survey.ts';
import { ADVICE } from './advice.ts';
import type { Finding } from './finding.ts';

export function importFindings(live: readonly LiveNode[]): Finding[] {
  const nodes = ownersOf(live).filter(isImporting);
  if (nodes.length === 0) return [];
  const isRewind = nodes.some(
    ({ report }) => rewindOf(parseImportRecord(report.info.get('import_record') ?? '')) !== null,
  );
  return [
    {
      code: 'IMPORT_UNFINISHED',
      severity: isRewind ? 'failure' : 'warning',
      nodes: nodes.map(({ id }) => id),
      message: `${isRewind ? 'A rewind' : 'An import'} is under way at ${listOf(nodes)}, so commands on keys are refused.`,
      advice: isRewind ? ADVICE.rewindUnfinished : ADVICE.importUnfinished,
    },
  ];
}
