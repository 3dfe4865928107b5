// Certificates and keys, read from their files and checked, so that an error can name the file that is wrong.

import { createPrivateKey, X509Certificate } from 'node:crypto';
import { accessSync, constants, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { errorCode, TlsError } from '../errors.ts';
import { readSmallFile } from '../small-file.ts';

/** The files of one side of a TLS connection, in the PEM format. A missing or empty path means none. */
export interface TlsFiles {
  /** The own certificate, followed by its intermediate ones. Needs `keyFile`. */
  readonly certFile?: string;
  readonly keyFile?: string;
  /** For an encrypted key. */
  readonly passphrase?: string;
  /** The authorities that the peer's certificate must come from. */
  readonly caFile?: string;
  /** A folder with more of them. Files without a certificate, and files above 16 MiB, are skipped. */
  readonly caDir?: string;
  readonly dhParamsFile?: string;
}

/** What {@link TlsFiles} contain, as PEM text. */
export interface TlsMaterial {
  readonly cert?: string;
  readonly key?: string;
  readonly passphrase?: string;
  /** One certificate each. */
  readonly ca?: readonly string[];
  readonly dhparam?: string;
}

/** The bundle of all public authorities has a quarter of this. */
const FILE_BYTES_MAX = 1 << 20;
/** A regular file may be larger: a company's bundle, or a revocation list beside the authorities. */
const REGULAR_FILE_BYTES_MAX = 16 << 20;
/**
 * The labels that OpenSSL reads as a certificate. A block begins at the start of a line, so one behind `#` is a comment. Joined files
 * may have a BOM there, or lack the line end between two blocks.
 */
const BEGIN =
  /(?:^\ufeff?([ \t]*)|(?<=CERTIFICATE-----)\ufeff?)-----BEGIN ((?:TRUSTED |X509 )?CERTIFICATE)-----/gm;
/** In a folder, a file with such a name must be readable. The first form is that of `openssl rehash`. */
const CERTIFICATE_NAME = /^[0-9a-f]{8}\.\d+$|\.(crt|cer)$/i;

/**
 * Reads and checks the files. To reload them, call this again and use the result for new connections.
 * @throws a {@link TlsError} that names the file
 */
export function readTlsFiles(files: TlsFiles): TlsMaterial {
  const { certFile = '', keyFile = '', caFile = '', caDir = '', dhParamsFile = '' } = files;
  const ca = [
    ...(caFile === '' ? [] : readCertificates(caFile)),
    ...(caDir === '' ? [] : readFolder(caDir)),
  ];
  return {
    ...(certFile === '' && keyFile === '' ? {} : readIdentity(files)),
    ...(ca.length === 0 ? {} : { ca: [...new Set(ca)] }),
    ...(dhParamsFile === '' ? {} : { dhparam: readText(dhParamsFile) }),
  };
}

function readIdentity({ certFile = '', keyFile = '', passphrase = '' }: TlsFiles): TlsMaterial {
  if (keyFile === '') throw new TlsError(`the certificate ${certFile} needs its key file`);
  if (certFile === '') throw new TlsError(`the key ${keyFile} needs its certificate file`);
  const chain = readCertificates(certFile).map((pem) => new X509Certificate(pem).toString());
  const key = readText(keyFile);
  let fits: boolean;
  try {
    fits = new X509Certificate(chain[0]).checkPrivateKey(createPrivateKey({ key, passphrase }));
  } catch (cause) {
    const problem = key.includes('ENCRYPTED')
      ? 'is encrypted, and the passphrase is missing or wrong'
      : 'has no private key in the PEM format';
    throw new TlsError(`${keyFile} ${problem}`, cause);
  }
  if (!fits)
    throw new TlsError(`the key ${keyFile} does not belong to the certificate ${certFile}`);
  return { cert: chain.join('\n'), key, passphrase };
}

function readCertificates(path: string): string[] {
  const certificates = certificatesIn(path);
  if (certificates.length > 0) return certificates;
  throw new TlsError(`${path} has no certificate in the PEM format`);
}

function readFolder(folder: string): string[] {
  const names = reading(folder, () => readdirSync(folder).sort());
  const certificates = names.flatMap((name) => {
    const path = join(folder, name);
    return isCandidate(path, name) ? certificatesIn(path) : [];
  });
  if (certificates.length > 0) return certificates;
  throw new TlsError(`no file in ${folder} has a certificate in the PEM format`);
}

/** OpenSSL opens only the files that it needs. So a folder may also hold archives, or the keys of other users. */
function isCandidate(path: string, name: string): boolean {
  try {
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats === undefined || !stats.isFile()) return false;
    accessSync(path, constants.R_OK);
    return stats.size <= REGULAR_FILE_BYTES_MAX || CERTIFICATE_NAME.test(name);
  } catch {
    return CERTIFICATE_NAME.test(name);
  }
}

/** Node.js would skip a damaged authority without a word. */
function certificatesIn(path: string): string[] {
  const text = readText(path).replace(/\r\n?/g, '\n');
  const begins = [...text.matchAll(BEGIN)];
  return begins.flatMap(({ 0: begin, 1: indent, 2: label, index }, i) => {
    const end = `-----END ${label}-----`;
    const [body] = text.slice(index + begin.length, begins[i + 1]?.index).split(end, 1);
    const pem = `-----BEGIN ${label}-----${body}${end}\n`;
    try {
      const plain = new X509Certificate(pem).toString();
      // The plain form lacks the trust settings, which may also reject a purpose.
      return label.startsWith('TRUSTED') ? pem : plain;
    } catch (cause) {
      // OpenSSL takes an indented block for a comment.
      if (indent) return [];
      throw new TlsError(`${path} has a damaged certificate`, cause);
    }
  });
}

function readText(path: string): string {
  const bytes = reading(path, () => {
    const bytesMax = Math.max(FILE_BYTES_MAX, statSync(path).size);
    return readSmallFile(path, Math.min(bytesMax, REGULAR_FILE_BYTES_MAX));
  });
  return new TextDecoder().decode(bytes);
}

function reading<T>(path: string, read: () => T): T {
  try {
    return read();
  } catch (cause) {
    throw new TlsError(`cannot read ${path}: ${errorCode(cause)}`, cause);
  }
}
