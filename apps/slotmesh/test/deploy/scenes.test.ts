// Runs what the chart, compose.yaml and kubernetes.yaml would start, as real processes in network namespaces.

import { existsSync } from 'node:fs';
import { expect, it } from 'vitest';
import { COMPOSE, HELM } from '../../../../scripts/testing/deploy-tools.ts';
import { needProgram } from '../../../../scripts/testing/installed.ts';
import { runScene } from '../runbooks/run-scene.ts';

const LONG = { timeout: 900_000 };
const NOTHING_LOST = /^found all [1-9]\d* acknowledged writes$/m;
const scene = (name: string): URL => new URL(`${name}-scene.ts`, import.meta.url);

it.for([
  ['six nodes form, replace every volume, grow and shrink', 'shards'],
  ['three nodes with TLS change their password', 'tls'],
])('the chart: %s', LONG, async ([, variant], { skip }) => {
  needProgram(HELM.name, existsSync(HELM.command), skip);
  const output = await runScene(skip, scene('chart'), variant);
  expect(output).toMatch(NOTHING_LOST);
  console.log(/.* after the last start/.exec(output)?.[0]);
});

it(
  'compose.yaml forms a cluster that outlasts a crash of all containers',
  LONG,
  async ({ skip }) => {
    needProgram(COMPOSE.name, existsSync(COMPOSE.command), skip);
    expect(await runScene(skip, scene('compose'))).toMatch(NOTHING_LOST);
  },
);

it(
  'the probes and the hook of kubernetes.yaml work with other settings',
  LONG,
  async ({ skip }) => {
    needProgram(HELM.name, existsSync(HELM.command), skip);
    expect(await runScene(skip, scene('statefulset'))).toContain('A node is alive');
  },
);
