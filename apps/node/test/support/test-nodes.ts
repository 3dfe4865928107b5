// Nodes that end with their test.

import { onTestFinished } from 'vitest';
import { forTest } from '../../../../scripts/testing/lifetimes.ts';
import { freePort } from '../../../../scripts/testing/ports.ts';
import { Config, loadConfigText, Node, type NodeOptions } from '../../src/index.ts';
import { NodeProcess } from './node-process.ts';

export async function start(...args: Parameters<typeof NodeProcess.start>): Promise<NodeProcess> {
  return forTest(await NodeProcess.start(...args));
}

/** A node in the test's own process, on a free port. */
export async function startInProcess(
  directory: string,
  lines: readonly string[],
  options: Partial<NodeOptions> = {},
): Promise<Node> {
  const config = new Config();
  const place = ['bind 127.0.0.1', `port ${await freePort()}`, `dir '${directory}'`, 'save ""'];
  loadConfigText(config, [...place, ...lines].join('\n'));
  const node = await Node.start({ config, writeLog: () => undefined, ...options });
  onTestFinished(() => node.kill());
  return node;
}
