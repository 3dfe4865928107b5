// Renders the chart with Helm, and reads the objects as far as the tests need them.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { HELM } from '../../../../scripts/testing/deploy-tools.ts';
import { ROOT } from '../runbooks/files.ts';
import type { ContainerSpec } from './containers.ts';

export const CHART: string = `${ROOT}deploy/helm/slotmesh`;
export const IMAGE: readonly string[] = ['--set', 'image.repository=registry.example/slotmesh'];

type KeyRef = { name: string; key: string };
type Variable = {
  name: string;
  value?: string;
  valueFrom?: { secretKeyRef?: KeyRef; configMapKeyRef?: KeyRef; fieldRef?: { fieldPath: string } };
};
export type Probe = { exec: { command: string[] } } | { httpGet: { path: string; port: number } };

export interface PodSpec {
  nodeName?: string;
  volumes: {
    name: string;
    secret?: { secretName: string; items?: { key: string; path: string }[] };
  }[];
  containers: {
    args: string[];
    env: Variable[];
    workingDir?: string;
    volumeMounts: { name: string; mountPath: string }[];
    livenessProbe: Probe;
    readinessProbe: Probe;
  }[];
}

export interface Manifest<
  Spec = { replicas: number; serviceName?: string; template: { spec: PodSpec } },
> {
  kind: string;
  metadata: { name: string; uid?: string };
  data: Record<string, string>;
  spec: Spec;
}

function template(args: readonly string[], input = ''): string {
  const env = { ...process.env, KUBECONFIG: '/dev/null' };
  return execFileSync(HELM.command, ['template', '--namespace', 'shop', ...args], {
    encoding: 'utf8',
    stdio: 'pipe',
    input,
    env,
  });
}

/** The objects of the release `slotmesh` in the namespace `shop`. */
export function render(...flags: readonly string[]): Manifest[] {
  return parseManifests(template(['slotmesh', CHART, ...IMAGE, ...flags]));
}

/** Helm is the YAML parser too: it gets the documents as the values of a chart that prints them as JSON. */
export function parseManifests(yaml: string): Manifest[] {
  const chart = mkdtempSync(join(tmpdir(), 'slotmesh-yaml-'));
  try {
    mkdirSync(`${chart}/templates`);
    writeFileSync(`${chart}/Chart.yaml`, '{ apiVersion: v2, name: json, version: 1.0.0 }');
    writeFileSync(`${chart}/templates/all.yaml`, '{{ toJson .Values }}');
    const items = yaml.split(/^---$/m).map((text) => `-\n${text.replace(/^/gm, '  ')}\n`);
    const output = template([chart, '--values', '-'], `all:\n${items.join('')}`);
    return JSON.parse(output.slice(output.indexOf('{'))).all.filter(Boolean);
  } finally {
    rmSync(chart, { recursive: true });
  }
}

export function find(objects: readonly Manifest[], kind: string, name = 'slotmesh'): Manifest {
  const found = objects.find((one) => one.kind === kind && one.metadata.name === name);
  return found ?? assert.fail(`there is no ${kind} ${name}`);
}

/** What a kubelet would start for a pod. `fields` are those of the downward API. */
export function containerOf(
  { containers: [container], volumes }: PodSpec,
  objects: readonly Manifest[],
  fields: Readonly<Record<string, string>>,
): ContainerSpec {
  const env: Record<string, string> = {};
  const expand = (text: string) =>
    text.replace(/\$\((\w+)\)/g, (whole, name) => env[name] ?? whole);
  const secret = ({ name, key }: KeyRef) => atob(find(objects, 'Secret', name).data[key]);
  for (const { name, value = '', valueFrom = {} } of container.env) {
    const { secretKeyRef, configMapKeyRef: entry, fieldRef } = valueFrom;
    if (secretKeyRef) env[name] = secret(secretKeyRef);
    else if (entry) env[name] = find(objects, 'ConfigMap', entry.name).data[entry.key];
    else env[name] = fieldRef ? (fields[fieldRef.fieldPath] ?? '') : expand(value);
  }
  const files: Record<string, string> = {};
  for (const mount of container.volumeMounts) {
    const { secretName: name, items } =
      volumes.find((one) => one.name === mount.name)?.secret ?? {};
    if (name === undefined) continue;
    const all = Object.keys(find(objects, 'Secret', name).data).map((key) => ({ key, path: key }));
    for (const { key, path } of items ?? all)
      files[`${mount.mountPath}/${path}`] = secret({ name, key });
  }
  return { args: container.args.map(expand), env, files, workingDir: container.workingDir ?? '/' };
}
