// A process that is killed leaves its temporary files behind. Each may be as large as the data, so they would fill the volume.

import { fileFailureText } from './error-text.ts';
import type { HostFiles, Log } from './host.ts';

/** Deletes the temporary files of `stem`, and of the files named `stem.*`. To be called while this server writes none of them. */
export function removeLeftovers(files: HostFiles, log: Log, folder: string, stem: string): void {
  try {
    const entries = files.folders?.list(folder);
    if (entries === null) return;
    const targets = (entries ?? []).flatMap(({ name }) =>
      name.startsWith(`${stem}.`) ? (/^(.*)\.tmp-[\d-]+$/.exec(name)?.[1] ?? []) : [],
    );
    for (const target of new Set([stem, ...targets])) {
      for (const name of files.removeLeftovers(files.resolve(folder, target))) {
        log.notice(`Removed ${name}: a process that is gone has left it half written`);
      }
    }
  } catch (error) {
    log.warning(`Can't remove the temporary files in ${folder}: ${fileFailureText(error)}`);
  }
}
