// The two short scenes of deploy/, with real processes in network namespaces. main.ts runs all of them.

import { existsSync } from 'node:fs';
import { beforeEach, expect, it } from 'vitest';
import { HELM } from '../../../../scripts/testing/deploy-tools.ts';
import { needProgram } from '../../../../scripts/testing/installed.ts';
import { runScene } from '../runbooks/run-scene.ts';

const scene = (name: string): URL => new URL(`${name}-scene.ts`, import.meta.url);

beforeEach(({ skip }) => needProgram(HELM.name, existsSync(HELM.command), skip));

it('the chart forms a cluster that outlasts the loss of each volume', async ({ skip }) => {
  const output = await runScene(skip, scene('chart'), 'default');
  expect(output).toMatch(/^found all [1-9]\d* acknowledged writes$/m);
}, 900_000);

it('the probes and the hook of kubernetes.yaml work with other settings', async ({ skip }) => {
  expect(await runScene(skip, scene('statefulset'))).toContain('A node is alive');
}, 900_000);
