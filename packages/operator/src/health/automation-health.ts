// What a cluster that runs itself is waiting for.

import { listOf } from '../admin/node-names.ts';
import type { LiveNode } from '../admin/survey.ts';
import { waitOf } from '../automation/orders.ts';
import { ADVICE } from './advice.ts';
import type { Finding } from './finding.ts';

export function automationFindings(live: readonly LiveNode[]): Finding[] {
  const waits = new Set(live.flatMap((node) => waitOf(node) ?? []));
  return [...waits].map((what) => {
    const nodes = live.filter((node) => waitOf(node) === what);
    return {
      code: 'AUTOMATION_WAITS',
      severity: 'warning',
      nodes: nodes.map(({ id }) => id),
      message: `The automation at ${listOf(nodes)} waits for ${what}.`,
      advice: ADVICE.automationWaits,
    };
  });
}
