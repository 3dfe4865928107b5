// What INFO TLS says about certificates and the shared secret.

import { addressText } from '@slotmesh/slot-migration/internal';
import { listOf } from '../admin/node-names.ts';
import { groupBy, type LiveNode } from '../admin/survey.ts';
import { ADVICE } from './advice.ts';
import type { Finding } from './finding.ts';

const DAY_SECONDS = 86_400;
/** Time enough to get a new certificate. An authority that renews by itself does so earlier. */
const NOTICE_SECONDS = 14 * DAY_SECONDS;

const CERTIFICATES = [
  { field: 'server', subject: 'The certificate' },
  { field: 'client', subject: 'The client certificate' },
  { field: 'ca', subject: 'A certificate of the authority' },
] as const;

/** Peers refuse a node whose own certificate has expired. */
export function expiredCertificates(live: readonly LiveNode[]): Finding[] {
  return certificateFindings(live).filter(({ code }) => code === 'CERTIFICATE_EXPIRED');
}

export function certificateNotes(live: readonly LiveNode[]): Finding[] {
  const expiring = certificateFindings(live).filter(({ code }) => code !== 'CERTIFICATE_EXPIRED');
  return [...expiring, ...missingCertificates(live)];
}

function certificateFindings(live: readonly LiveNode[]): Finding[] {
  return CERTIFICATES.flatMap(({ field, subject }) => {
    const groups = groupBy(live, (node) => lifeOf(node, field));
    groups.delete('');
    return [...groups].map(([life, nodes]): Finding => {
      // The file of an authority may keep an expired certificate beside its successor.
      const isRefused = life === 'has expired' && field !== 'ca';
      return {
        code: isRefused ? 'CERTIFICATE_EXPIRED' : 'CERTIFICATE_EXPIRES',
        severity: 'warning',
        nodes: nodes.map(({ id }) => id),
        message: `${subject} of ${listOf(nodes)} ${life}.`,
        advice: isRefused ? ADVICE.certificateExpired : ADVICE.certificateExpires,
      };
    });
  });
}

/** Empty if the node has no such certificate, or if it lasts long enough. */
function lifeOf({ report: { info } }: LiveNode, field: string): string {
  const serial = info.get(`tls_${field}_cert_serial`) ?? 'none';
  const isRepeated = field === 'client' && serial === info.get('tls_server_cert_serial');
  const seconds = Number(info.get(`tls_${field}_cert_expires_in_seconds`));
  if (serial === 'none' || isRepeated || !(seconds < NOTICE_SECONDS)) return '';
  if (seconds <= 0) return 'has expired';
  return seconds <= DAY_SECONDS
    ? 'expires within a day'
    : `expires within ${Math.ceil(seconds / DAY_SECONDS)} days`;
}

/** A machine that has missed the change to TLS works until it becomes a primary. */
function missingCertificates(live: readonly LiveNode[]): Finding[] {
  const serialOf = ({ report }: LiveNode) => report.info.get('tls_server_cert_serial');
  const without = live.filter((node) => serialOf(node) === 'none');
  const model = live.find((node) => (serialOf(node) ?? 'none') !== 'none');
  if (without.length === 0 || model === undefined) return [];
  return [
    {
      code: 'TLS_DIFFERS',
      severity: 'warning',
      nodes: without.map(({ id }) => id),
      message: `${model.name} has TLS, but clients that use TLS cannot reach ${listOf(without)}.`,
      advice: ADVICE.tlsDiffers,
    },
  ];
}

/** The advice for a finding about nodes that cannot link because of their secrets. Null for other nodes. */
export function secretAdvice({ nodes }: Finding, live: readonly LiveNode[]): string | null {
  for (const node of live.filter(({ id }) => nodes.length === 0 || nodes.includes(id))) {
    const peers = peersWithOtherSecret(node, live);
    if (peers.length === 0) continue;
    return `The secret of ${node.name} differs from that of ${peers.join(', ')}. Copy the current secret file to the machine that lacks it, and restart that node.`;
  }
  return null;
}

function peersWithOtherSecret({ report }: LiveNode, live: readonly LiveNode[]): string[] {
  const refusing = report.info.get('secret_refused_by')?.split(',') ?? [];
  const named = refusing.map((address) => {
    const entry = report.view.nodes.find(({ host, busPort }) => `${host}:${busPort}` === address);
    return entry === undefined ? address : addressText(entry);
  });
  // A node that requires a secret just closes a plain link.
  const modes = (other: LiveNode) =>
    [report, other.report].map(({ info }) => info.get('secret_mode'));
  const plain = live.filter((other) => isWithoutSecret(modes(other))).map(({ name }) => name);
  return [...new Set([...named, ...plain])];
}

/** Whether one of two nodes opens links that the other does not accept. */
function isWithoutSecret(modes: readonly (string | undefined)[]): boolean {
  const has = (...wanted: string[]) => modes.some((mode) => wanted.includes(mode ?? ''));
  return (has('off') && has('used', 'required')) || (has('accepted') && has('required'));
}
