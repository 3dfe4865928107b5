// For `node --import`: a write of the word STALL in the main thread hangs until the file `healed` is in the node's folder.

import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';

const { writeSync } = fs;
const cell = new Int32Array(new SharedArrayBuffer(4));

fs.writeSync = (descriptor, bytes, ...rest) => {
  if (Buffer.from(bytes).includes('STALL')) {
    fs.writeFileSync('stalled', '');
    while (!fs.existsSync('healed')) Atomics.wait(cell, 0, 0, 20);
  }
  return writeSync(descriptor, bytes, ...rest);
};
syncBuiltinESMExports();
