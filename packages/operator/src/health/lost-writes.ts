// The writes that nodes have given up. They are in the past, so these are notes, and do not count for the cluster's status.

import { count } from '@slotmesh/slot-migration/internal';
import { isLive, type SurveyedNode } from '../admin/survey.ts';
import { ADVICE } from './advice.ts';
import type { Finding } from './finding.ts';

/** A note for each node that has files of lost writes, and for each that has dropped some. */
export function lostWritesNotes(nodes: readonly SurveyedNode[]): Finding[] {
  return nodes.filter(isLive).flatMap(({ id, name, report }) => {
    const number = (field: string) => Number(report.info.get(`lost_writes_${field}`) ?? 0);
    const [files, unsaved, removed] = ['files', 'unsaved', 'removed_files'].map(number);
    const notes: Finding[] = [];
    const note = (text: string, advice: string): void => {
      const message = `${name} has ${text}.`;
      notes.push({ code: 'LOST_WRITES', severity: 'warning', nodes: [id], message, advice });
    };
    if (files > 0) note(`${count(files, 'file')} of lost writes`, ADVICE.lostWrites);
    if (unsaved > 0) {
      note(
        `given up writes ${count(unsaved, 'time')} without saving them`,
        ADVICE.lostWritesDropped,
      );
    }
    if (removed > 0) {
      note(
        `removed ${count(removed, 'file')} of lost writes to make room`,
        ADVICE.lostWritesDropped,
      );
    }
    return notes;
  });
}
