// Checks all files of a folder: what a start would load, and which times can be restored.

import type { Arguments } from '@slotmesh/resp';
import type { Manifest } from '../manifest.ts';
import { AofReader } from '../reader.ts';
import type { AofFiles, FileProblem, FileReport } from './file-report.ts';
import { Timeline } from './timeline.ts';

/** Unix times between which each moment can be restored. */
export interface TimeSpan {
  fromMs: number;
  toMs: number;
}

/** The result of {@link checkFolder}. */
export interface FolderReport {
  /** The history files from old to new, then the files that a start loads. */
  readonly files: readonly FileReport[];
  readonly spans: readonly TimeSpan[];
}

/**
 * Reads all files of a manifest. `refusalOf` returns why a server could not execute a command, or null. It is asked about the commands
 * that a start loads. `moduleTypes` are the types of modules that the server has.
 */
export function checkFolder(
  manifest: Manifest,
  files: AofFiles,
  refusalOf: (command: Arguments) => string | null = () => null,
  moduleTypes: readonly string[] = [],
): FolderReport {
  const timeline = new Timeline(manifest, files);
  const reports: FileReport[] = [];
  for (let generation = 0; generation <= timeline.newest; generation++) {
    for (const file of timeline.files(generation)) {
      const isLoaded = !file.isHistory && (file.problem?.kind ?? 'tail') === 'tail';
      const problem =
        (isLoaded ? findUnsupported(file, files, refusalOf, moduleTypes) : null) ?? file.problem;
      reports.push({ ...file, problem });
    }
  }
  return { files: reports, spans: spansOf(timeline) };
}

function findUnsupported(
  file: FileReport,
  files: AofFiles,
  refusalOf: (command: Arguments) => string | null,
  moduleTypes: readonly string[],
): FileProblem | null {
  const kind = 'unsupported';
  const lacking = file.rdb?.moduleTypes?.find((name) => !moduleTypes.includes(name));
  if (lacking) return { kind, position: 0, message: `it has data of a module: ${lacking}` };
  const start = file.rdb?.sizeBytes ?? 0;
  const reader = new AofReader(start);
  for (const chunk of files.read(file.name, start, file.goodBytes)) {
    reader.push(chunk);
    for (let entry = reader.next(); entry !== null; entry = reader.next()) {
      const refusal = entry === 'command' ? refusalOf(reader) : null;
      if (refusal === null) continue;
      const position = reader.entryStart;
      return { kind, position, message: `${refusal} at byte ${position}` };
    }
  }
  return null;
}

function spansOf(timeline: Timeline): TimeSpan[] {
  const spans: TimeSpan[] = [];
  let span: TimeSpan | null = null;
  timeline.visitAll((place) => {
    if (place === null || place.followsUntimed) span = null;
    if (place === null || !Number.isFinite(place.timeMs)) return;
    if (span === null) {
      span = { fromMs: place.timeMs, toMs: place.timeMs };
      spans.push(span);
    }
    span.toMs = Math.max(span.toMs, place.timeMs);
  });
  return spans;
}
