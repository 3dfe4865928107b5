// A store that is started without its preset would stop writing its files, and lose every later write in a power failure. So it marks
// its folder. The append-only file itself is no such sign: as in Redis, a server may run beside a stale one.

import { existsSync, rmSync } from 'node:fs';
import { resolve } from 'node:path';
import { type Logger, replaceFileSync } from '@slotmesh/io';
import { removeLeftovers } from '@slotmesh/io/internal';
import { type Config, errorText, StartError } from '@slotmesh/server';

const MARKER = 'slotmesh-store.txt';
const TEXT = 'slotmesh has last run in this folder with --preset store.\n';

/** @throws StartError if the folder of a store would lose its append-only file, and nobody has asked for that */
export function checkStoreFolder(config: Config): void {
  const folder = resolve(config.text('dir'));
  if (config.isOn('appendonly') || config.isGiven('appendonly')) return;
  if (!existsSync(resolve(folder, MARKER))) return;
  throw new StartError(
    `${folder} belongs to a store, and these settings would neither load nor save its data. Start with --preset store, or with --appendonly no to leave the data behind.`,
  );
}

/** To be called when the node has started, and so owns the folder. */
export function markStoreFolder(config: Config, log: Logger): void {
  const path = resolve(config.text('dir'), MARKER);
  const isStore = config.text('slotmesh-preset') === 'store' && config.isOn('appendonly');
  if (isStore === existsSync(path)) return;
  try {
    removeLeftovers(path);
    if (isStore) replaceFileSync(path, Buffer.from(TEXT));
    else rmSync(path);
  } catch (error) {
    log.warning(`Warning: cannot update ${path}: ${errorText(error)}`);
  }
}
