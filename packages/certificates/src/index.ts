/**
 * | name | what it does |
 * |---|---|
 * | `CertificateAuthority` | issues certificates in memory |
 * | `ensureCertificates` | a folder with an authority, a server's certificate and a client's |
 *
 * @packageDocumentation
 */

export { CertificateAuthority, type Identity, type Subject } from './authority.ts';
export { type CertificateFiles, ensureCertificates } from './folder.ts';
