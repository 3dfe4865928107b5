// Changes the manifest inside a packed package, and keeps all other bytes of the archive.

import { gunzipSync, gzipSync } from 'node:zlib';

const BLOCK_BYTES = 512;
/** Offsets of two octal fields in the header of a tar entry. */
const SIZE_AT = 124;
const CHECKSUM_AT = 148;

const padded = (bytes: number): number => Math.ceil(bytes / BLOCK_BYTES) * BLOCK_BYTES;
const octal = (value: number, digits: number): string =>
  `${value.toString(8).padStart(digits, '0')}\0`;

/** The tarball with what `change` returns as its package.json. */
export function withManifest<Manifest>(tarball: Buffer, change: (old: Manifest) => object): Buffer {
  const tar = gunzipSync(tarball);
  for (let at = 0; at < tar.length; ) {
    const start = at + BLOCK_BYTES;
    const header = tar.subarray(at, start);
    const size = Number.parseInt(header.toString('latin1', SIZE_AT, SIZE_AT + 12), 8);
    at = start + padded(size);
    if (!header.toString('latin1').startsWith('package/package.json\0')) continue;
    const manifest = change(JSON.parse(tar.toString('utf8', start, start + size)));
    const text = JSON.stringify(manifest, null, 2);
    const content = Buffer.alloc(padded(Buffer.byteLength(text)));
    header.write(octal(content.write(text), 11), SIZE_AT);
    header.fill(' ', CHECKSUM_AT, CHECKSUM_AT + 8);
    const checksum = header.reduce((sum, byte) => sum + byte, 0);
    header.write(octal(checksum, 6), CHECKSUM_AT);
    return gzipSync(Buffer.concat([tar.subarray(0, start), content, tar.subarray(at)]));
  }
  throw new Error('the tarball has no package.json');
}
