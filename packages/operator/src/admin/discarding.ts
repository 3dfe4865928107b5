// A replica that is reset saves its keys as lost writes, because it cannot know whether its primary still has them. The tool knows.

import type { Command } from '@slotmesh/slot-migration/internal';
import { callTo, type Step } from './steps.ts';
import { isLive, type LiveNode, type SurveyedNode } from './survey.ts';

/** The step that sends `command`, which deletes the keys of a replica. */
export function discarding(
  text: string,
  node: LiveNode,
  nodes: readonly SurveyedNode[],
  command: Command,
): Step {
  const primary = nodes.filter(isLive).find(({ id }) => id === node.primary);
  const historyId = primary?.report.info.get('master_replid');
  const calls = [callTo(node, command)];
  if (historyId !== undefined && node.report.info.has('copy_position')) {
    // The tool's user may lack the right to this command, which only costs a file.
    calls.unshift({ ...callTo(node, ['LOSTWRITES', 'RELEASE', historyId]), mayFail: true });
  }
  return { kind: 'send', text, calls };
}
