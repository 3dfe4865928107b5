// Certificates and keys, read from their files and checked, so that an error can name the file that is wrong.

import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readdirSync, statSync } from 'node:fs';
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
  /** A folder with more of them. Files without a certificate are skipped. */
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
const BEGIN = '-----BEGIN CERTIFICATE-----';
const END = '-----END CERTIFICATE-----';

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
  const chain = readCertificates(certFile);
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
  const isFile = (path: string) => statSync(path, { throwIfNoEntry: false })?.isFile() ?? false;
  const paths = reading(folder, () =>
    readdirSync(folder)
      .sort()
      .map((name) => join(folder, name))
      .filter(isFile),
  );
  const certificates = paths.flatMap(certificatesIn);
  if (certificates.length > 0) return certificates;
  throw new TlsError(`no file in ${folder} has a certificate in the PEM format`);
}

/** Node.js would skip a damaged authority without a word. */
function certificatesIn(path: string): string[] {
  const [, ...blocks] = readText(path).split(BEGIN);
  return blocks.map((block) => {
    const pem = `${BEGIN}${block.slice(0, block.indexOf(END))}${END}`;
    try {
      return new X509Certificate(pem).toString();
    } catch (cause) {
      throw new TlsError(`${path} has a damaged certificate`, cause);
    }
  });
}

function readText(path: string): string {
  return new TextDecoder().decode(reading(path, () => readSmallFile(path, FILE_BYTES_MAX)));
}

function reading<T>(path: string, read: () => T): T {
  try {
    return read();
  } catch (cause) {
    throw new TlsError(`cannot read ${path}: ${errorCode(cause)}`, cause);
  }
}
