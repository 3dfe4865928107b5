// The WebAssembly of packages/kernels is kept as a TypeScript file, so that tests and bundlers need no assembler. It must match its sources.

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Finding } from './finding.ts';

const SOURCES = 'packages/kernels/src/wat';
const ASSEMBLED = 'packages/kernels/src/assembled.ts';

export async function checkKernels(root: string): Promise<Finding[]> {
  if (readFileSync(join(root, ASSEMBLED), 'utf8') === (await assemble(root))) return [];
  return [{ file: ASSEMBLED, line: 0, message: `does not match ${SOURCES}: run npm run fix` }];
}

export async function fixKernels(root: string): Promise<void> {
  writeFileSync(join(root, ASSEMBLED), await assemble(root));
}

/** The functions of all files form one module. */
async function assemble(root: string): Promise<string> {
  const { default: loadWabt } = await import('wabt');
  const names = readdirSync(join(root, SOURCES)).filter((name) => name.endsWith('.wat'));
  const functions = names.sort().map((name) => readFileSync(join(root, SOURCES, name), 'utf8'));
  const text = `(module (import "host" "memory" (memory 1)) ${functions.join('')})`;
  const parsed = (await loadWabt()).parseWat(SOURCES, text);
  parsed.validate();
  const hex = Buffer.from(parsed.toBinary({}).buffer).toString('hex');
  return [
    '// Written by `npm run fix` from the folder `wat`. Do not edit.\n',
    'export const MODULE_HEX: string = `',
    ...hex.match(/.{1,128}/g)!,
    '`;\n',
  ].join('\n');
}
