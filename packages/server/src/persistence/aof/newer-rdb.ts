// The releases fbea207 and 1ff5c707 accepted `appendonly yes`, ignored the files that Redis had left, and saved their data in the RDB
// file. Loading those older files would lose these data at the next save.

import { REDIS_VERSION } from '@slotmesh/commands';
import type { Config } from '../../config/config.ts';
import type { HostFiles } from '../../runtime/host.ts';
import { headOf } from './later-save.ts';
import type { LoadedFile } from './loader.ts';
import type { Steps } from './steps.ts';

/** Redis of the version that this server announces writes REDIS0011, which this server never does. */
const OUR_HEAD = new RegExp(`^REDIS(?!0011)\\d{4}..redis-ver.${REDIS_VERSION}`, 's');

/** Throws if no file has a seal, and this server has saved the RDB file after their last change. */
export function* refuseNewerRdb(
  files: HostFiles,
  config: Config,
  loaded: readonly LoadedFile[],
): Steps {
  if (loaded.some(({ verdict }) => verdict?.firstSeal)) return;
  const dir = config.text('dir');
  const modifiedMs = (folder: string, name: string): number =>
    files.folders?.list(folder)?.find((one) => one.name === name)?.modifiedMs ?? 0;
  const { name, path } = loaded[loaded.length - 1];
  const folder = path.slice(0, -name.length - 1) || '/';
  if (modifiedMs(dir, config.text('dbfilename')) <= modifiedMs(folder, name)) return;
  const rdbPath = files.resolve(dir, config.text('dbfilename'));
  if (!OUR_HEAD.test(yield* headOf(files, rdbPath))) return;
  throw new Error(
    `${rdbPath} was saved by slotmesh and is newer than ${path}, which another server has written. Move the outdated one away.`,
  );
}
