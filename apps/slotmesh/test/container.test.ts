// The script and the manifest of deploy/. A stand-in for `slotmesh` prints what it gets; runbooks.test.ts runs the real one.

import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, it } from 'vitest';

const DEPLOY = fileURLToPath(new URL('../../../deploy/', import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'slotmesh-container-'));
const STAND_IN = `#!/bin/sh
if [ "$1" = node ]; then echo "$@"; cat >&2; else printf '<%s>' "$REDISCLI_AUTH" >&2; printf %s "$INFO"; fi
`;
writeFileSync(join(folder, 'slotmesh'), STAND_IN, { mode: 0o755 });
afterAll(() => rmSync(folder, { recursive: true }));

function run(job: string, secret: string, more = {}) {
  const PATH = `${folder}:${process.env.PATH}`;
  const env = {
    PATH,
    TMPDIR: folder,
    REDISCLI_AUTH: secret,
    SLOTMESH_HOSTNAME: 'localhost',
    ...more,
  };
  return spawnSync('sh', [`${DEPLOY}slotmesh-container`, job], { env, encoding: 'utf8' });
}

it.each(['', '\n', '\r\n', '\n\n'])(
  'all jobs use one password if the secret ends with %j',
  (end) => {
    const secret = `a "b" ${end}`;
    expect(run('start', secret).stderr).toContain('requirepass "a \\"b\\" "\n');
    for (const job of ['ready', 'step-down', 'tool']) {
      expect(run(job, secret).stderr).toMatch(/^(<a "b" >)+[^<]*$/);
    }
  },
);

it.each(['\n', '\r\n', 'a\nb'])('refuses the secret %j', (secret) => {
  const { status, stderr } = run('start', secret);
  expect([status, stderr]).toEqual([2, expect.stringContaining('must be one line')]);
});

it.each([
  ['join_state:member\njoin_not_ready_reason:No space left', /member: No space left\n$/],
  ['join_state:member\njoin_not_ready_reason:No answer from 2 of 3 nodes', /kubectl delete pod/],
  ['master_link_status:down\nmaster_link_stall_reason:No space left', /No space left/],
  ['master_link_status:up\ndurable_role:outsider\ndurable_stall_reason:No space', /No space/],
])('the readiness probe names the cause of %j', (fields, cause) => {
  const { status, stderr } = run('ready', 'a', { INFO: `loading:0\n${fields}` });
  expect([status, stderr]).toEqual([1, expect.stringMatching(cause)]);
});

it('names the machine after the Kubernetes node', () => {
  const manifest = readFileSync(`${DEPLOY}kubernetes.yaml`, 'utf8');
  expect(manifest).toMatch(/SLOTMESH_MACHINE\s+valueFrom:\s+fieldRef:\s+fieldPath: spec.nodeName/);
  const { stdout } = run('start', 'a', { SLOTMESH_MACHINE: 'worker-1' });
  expect(stdout).toContain(' --cluster-announce-machine worker-1 ');
  expect(run('start', 'a').stdout).not.toContain('machine');
});

it('gives the pod a temporary folder, and the node an ACL file', () => {
  const manifest = readFileSync(`${DEPLOY}kubernetes.yaml`, 'utf8');
  expect(manifest).toMatch(/- name: tmp\s+mountPath: \/tmp\n/);
  expect(manifest).toMatch(/- name: tmp\s+emptyDir:/);
  expect(readFileSync(`${DEPLOY}slotmesh.conf`, 'utf8')).toMatch(/^aclfile \S/m);
});
