// Loaded into a node before its program: each fsync and fdatasync adds a byte to the file `fsyncs` in the node's folder.

import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';

const tally = fs.openSync('fsyncs', 'a');

for (const name of /** @type {const} */ (['fsync', 'fsyncSync', 'fdatasync', 'fdatasyncSync'])) {
  const original = fs[name];
  Reflect.set(fs, name, (/** @type {unknown[]} */ ...args) => {
    fs.writeSync(tally, '.');
    return Reflect.apply(original, fs, args);
  });
}
syncBuiltinESMExports();
