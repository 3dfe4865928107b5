// The cases of advice.test.ts about certificates.

import { expect, onTestFinished, vi } from 'vitest';
import { type Case, notesOf } from './advice-cases.ts';
import { Site } from './site.ts';

const DAY_MS = 86_400_000;

/** Servers in memory have no certificates, so this imitates a host that has loaded one. */
function giveCertificate(site: Site, node: number, leftMs: number): void {
  const { security } = site.servers.nodes[node].server;
  const [seconds] = site.call(node, 'TIME') as string[];
  const server = { serial: '01', expiresAtMs: Number(seconds) * 1000 + leftMs };
  const facts = vi.spyOn(security, 'facts');
  facts.mockReturnValue({ secretMode: 'off', secrets: 0, server });
  onTestFinished(() => facts.mockRestore());
}

/** The first node's certificate has `leftMs` to live, or is missing. Then that node gets a good one. */
function* renewal(leftMs: number | null): Generator<Site> {
  const site = Site.formed(1, 1);
  if (leftMs !== null) giveCertificate(site, 0, leftMs);
  giveCertificate(site, 1, 90 * DAY_MS);
  yield site;
  giveCertificate(site, 0, 90 * DAY_MS);
  expect(notesOf(site)).toEqual([]);
}

export const TLS_CASES = {
  certificateExpired: { code: 'CERTIFICATE_EXPIRED', scene: () => renewal(-DAY_MS) },
  certificateExpires: { code: 'CERTIFICATE_EXPIRES', scene: () => renewal(3 * DAY_MS) },
  tlsDiffers: { code: 'TLS_DIFFERS', scene: () => renewal(null) },
} satisfies Record<string, Case>;
