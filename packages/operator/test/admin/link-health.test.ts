// What `check` makes of certificates, of secrets, and of a cluster that is on its way to a preset.

import { describe, expect, it } from 'vitest';
import { checkHealth } from '../../src/index.ts';
import { isAboutPreset, setupNotes } from '../../src/internal/index.ts';
import { Site } from './site.ts';

const DAY = 86_400;
const surveyed = (site) => site.run(site.admin().survey());
const changed = (node, fields, more = {}) => ({
  ...node,
  report: {
    ...node.report,
    ...more,
    info: new Map([...node.report.info, ...Object.entries(fields)]),
  },
});
const certificate = (name, seconds, serial = name) => ({
  [`tls_${name}_cert_serial`]: serial,
  [`tls_${name}_cert_expires_in_seconds`]: `${seconds}`,
});
const texts = (findings) => findings.map(({ code, message }) => `${code}: ${message}`);

describe('certificates', () => {
  const [primary, replica] = surveyed(Site.formed(1, 1));
  const GOOD = certificate('server', 90 * DAY);

  it.each([
    [{}, [], []],
    [
      { ...certificate('server', 0), ...certificate('client', 0, 'server') },
      ['CERTIFICATE_EXPIRED: The certificate of 10.0.0.1:6379 has expired.'],
      [],
    ],
    [
      certificate('client', 0),
      ['CERTIFICATE_EXPIRED: The client certificate of 10.0.0.1:6379 has expired.'],
      [],
    ],
    [
      certificate('server', 2.5 * DAY),
      [],
      ['CERTIFICATE_EXPIRES: The certificate of 10.0.0.1:6379 expires within 3 days.'],
    ],
    [
      certificate('ca', 0),
      [],
      ['CERTIFICATE_EXPIRES: A certificate of the authority of 10.0.0.1:6379 has expired.'],
    ],
    [
      certificate('server', 0, 'none'),
      [],
      ['TLS_DIFFERS: 10.0.0.2:6379 has TLS, but clients that use TLS cannot reach 10.0.0.1:6379.'],
    ],
  ])('%j', (fields, findings, notes) => {
    const nodes = [changed(primary, { ...GOOD, ...fields }), changed(replica, GOOD)];
    expect(texts(checkHealth(nodes))).toEqual(findings);
    expect(texts(setupNotes(nodes))).toEqual(notes);
  });

  it('are not missed in a cluster without TLS', () => {
    expect(primary.report.info.get('tls_server_cert_serial')).toBe('none');
    expect([...checkHealth([primary, replica]), ...setupNotes([primary, replica])]).toEqual([]);
  });
});

describe('a node that is cut off', () => {
  const site = Site.formed(2, 1);
  for (const other of [0, 1, 2]) site.servers.setCut(3, other, true);
  site.servers.advance(12_000);
  const nodes = surveyed(site);
  const adviceWith = (ofOdd, ofOthers) =>
    checkHealth(nodes.map((node) => changed(node, node.id === site.id(3) ? ofOdd : ofOthers))).find(
      ({ code }) => code === 'NODE_CUT_OFF',
    ).advice;

  it('is blamed on the network if the secrets fit', () => {
    expect(adviceWith({ secret_mode: 'used' }, { secret_mode: 'required' })).toMatch(/bus port/);
  });

  it('is blamed on its secret if peers refuse that', () => {
    const refusals = { secret_refused_by: '10.0.0.1:16379,10.0.0.1:6379,10.0.0.2:16379' };
    expect(adviceWith(refusals, {})).toMatch(
      /^The secret of 10.0.0.4:6379 differs from that of 10.0.0.1:6379, 10.0.0.2:6379\. /,
    );
  });

  it.each(['off', 'accepted'])('is blamed on its secret in the mode %s', (mode) => {
    expect(adviceWith({ secret_mode: mode }, { secret_mode: 'required' })).toMatch(/^The secret/);
  });
});

describe('--ignore-preset hides a lower number of databases', () => {
  const [primary, replica] = surveyed(Site.formed(1, 1));
  const isHidden = (preset, fields = {}) => {
    const settings = new Map([['slotmesh-preset', preset]]);
    const nodes = [changed(primary, fields, { settings, databases: 16 }), replica];
    return isAboutPreset(
      checkHealth(nodes).find(({ code }) => code === 'DATABASES_DIFFER'),
      nodes,
    );
  };

  it('of nodes that do not have the preset yet', () => expect(isHidden('store')).toBe(true));
  it('not if a flag causes it', () => expect(isHidden('none')).toBe(false));
  it('not if a higher database has keys', () =>
    expect(isHidden('store', { db1: 'keys=1,expires=0' })).toBe(false));
});
