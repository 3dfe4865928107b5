// A certificate authority in memory. Node.js makes the keys and signatures; @peculiar/asn1-x509 encodes the certificates (RFC 5280).

import {
  createHash,
  generateKeyPairSync,
  type KeyObject,
  randomBytes,
  sign,
  X509Certificate,
} from 'node:crypto';
import { isIP } from 'node:net';
import { AsnConvert, OctetString } from '@peculiar/asn1-schema';
import * as x509 from '@peculiar/asn1-x509';

/** A certificate and its private key in PEM, under the names that `tls.connect` takes. */
export interface Identity {
  readonly cert: string;
  readonly key: string;
}

/** What a certificate says about its owner. */
export interface Subject {
  /** The common name (CN). A server may take it as the name of a user. */
  readonly name: string;
  /** Host names and IP addresses. Only a certificate with hosts is valid for a server; all are valid for a client. */
  readonly hosts?: readonly string[];
  /** Alternative names of the type URI, such as a SPIFFE id. */
  readonly uris?: readonly string[];
  /** The default is in ten years. It may be in the past. */
  readonly expires?: Date;
}

const DAY_MS = 86_400_000;
const LIFETIME_MS = 3650 * DAY_MS;
const COMMON_NAME = '2.5.4.3';
const ECDSA_WITH_SHA256 = '1.2.840.10045.4.3.2';

/** Issues certificates with P-256 keys, for local clusters and tests. */
export class CertificateAuthority implements Identity {
  readonly cert: string;
  readonly key: string;

  /** Continues with an authority that {@link create} has made. */
  constructor({ cert, key }: Identity) {
    this.cert = cert;
    this.key = key;
  }

  /** A new authority with a self-signed certificate. */
  static create(name = 'slotmesh local authority'): CertificateAuthority {
    const usage = new x509.KeyUsage(x509.KeyUsageFlags.keyCertSign | x509.KeyUsageFlags.cRLSign);
    const { body, key } = draft({ name }, [
      extension(x509.id_ce_basicConstraints, new x509.BasicConstraints({ cA: true }), true),
      extension(x509.id_ce_keyUsage, usage, true),
    ]);
    return new CertificateAuthority({ cert: signed(body, body, key), key });
  }

  /** A new key, and its certificate. */
  issue(subject: Subject): Identity {
    const { hosts = [], uris = [] } = subject;
    const purposes = [x509.id_kp_clientAuth, ...(hosts.length > 0 ? [x509.id_kp_serverAuth] : [])];
    const names = [
      ...hosts.map((host) => (isIP(host) ? { iPAddress: host } : { dNSName: host })),
      ...uris.map((uri) => ({ uniformResourceIdentifier: uri })),
    ].map((name) => new x509.GeneralName(name));
    const extensions = [
      extension(x509.id_ce_basicConstraints, new x509.BasicConstraints(), true),
      extension(x509.id_ce_keyUsage, new x509.KeyUsage(x509.KeyUsageFlags.digitalSignature), true),
      extension(x509.id_ce_extKeyUsage, new x509.ExtendedKeyUsage(purposes)),
    ];
    if (names.length > 0) {
      extensions.push(extension(x509.id_ce_subjectAltName, new x509.SubjectAlternativeName(names)));
    }
    const { body, key } = draft(subject, extensions);
    const issuer = AsnConvert.parse(new X509Certificate(this.cert).raw, x509.Certificate);
    return { cert: signed(body, issuer.tbsCertificate, this.key), key };
  }
}

/** A new key, and the part of its certificate that does not depend on the issuer. */
function draft(
  { name, expires = new Date(Date.now() + LIFETIME_MS) }: Subject,
  extensions: x509.Extension[],
): { body: x509.TBSCertificate; key: string } {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const value = new x509.AttributeValue({ utf8String: name });
  const commonName = new x509.AttributeTypeAndValue({ type: COMMON_NAME, value });
  // A day of slack, for a peer whose clock is behind.
  const notBefore = new Date(Math.min(Date.now(), expires.getTime()) - DAY_MS);
  const body = new x509.TBSCertificate({
    version: x509.Version.v3,
    // The first byte makes the number positive, and its encoding minimal.
    serialNumber: Uint8Array.of(1, ...randomBytes(15)).buffer,
    signature: new x509.AlgorithmIdentifier({ algorithm: ECDSA_WITH_SHA256 }),
    validity: new x509.Validity({ notBefore, notAfter: expires }),
    subject: new x509.Name([new x509.RelativeDistinguishedName([commonName])]),
    subjectPublicKeyInfo: publicKeyInfo(publicKey),
    extensions: new x509.Extensions(extensions),
  });
  return { body, key: privateKey.export({ type: 'pkcs8', format: 'pem' }).toString() };
}

/** Completes `body` with its issuer, and returns the certificate in PEM. */
function signed(body: x509.TBSCertificate, issuer: x509.TBSCertificate, issuerKey: string): string {
  body.issuer = issuer.subject;
  // Strict verifiers, such as Python's, demand both identifiers.
  const keyIdentifier = new x509.KeyIdentifier(keyId(issuer));
  body.extensions?.push(
    extension(x509.id_ce_subjectKeyIdentifier, new x509.SubjectKeyIdentifier(keyId(body))),
    extension(
      x509.id_ce_authorityKeyIdentifier,
      new x509.AuthorityKeyIdentifier({ keyIdentifier }),
    ),
  );
  const signature = sign('sha256', new Uint8Array(AsnConvert.serialize(body)), issuerKey);
  const certificate = new x509.Certificate({
    tbsCertificate: body,
    signatureAlgorithm: body.signature,
    signatureValue: Uint8Array.from(signature).buffer,
  });
  return new X509Certificate(new Uint8Array(AsnConvert.serialize(certificate))).toString();
}

function publicKeyInfo(key: KeyObject): x509.SubjectPublicKeyInfo {
  return AsnConvert.parse(key.export({ type: 'spki', format: 'der' }), x509.SubjectPublicKeyInfo);
}

/** RFC 7093, method 1. */
function keyId({ subjectPublicKeyInfo }: x509.TBSCertificate): Uint8Array {
  const key = new Uint8Array(subjectPublicKeyInfo.subjectPublicKey);
  return Uint8Array.from(createHash('sha256').update(key).digest().subarray(0, 20));
}

function extension(extnID: string, value: object, critical = false): x509.Extension {
  const extnValue = new OctetString(AsnConvert.serialize(value));
  return new x509.Extension({ extnID, critical, extnValue });
}
