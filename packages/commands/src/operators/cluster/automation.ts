// CLUSTER AUTOMATION, by which nodes with `--join` and the cluster tool talk to each other: docs/internals/automation.md.

import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { latin1Of } from '../../bytes/bytes.ts';
import { CLUSTER_DISABLED, SYNTAX_ERROR } from '../../data/errors.ts';
import type { CommandContext } from '../../engine/context.ts';

const ARGUMENTS_MAX = 8;
const WORD_BYTES_MAX = 1 << 20;

export function clusterAutomationCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  const { cluster } = context.server.ports;
  const automation = cluster?.automation;
  if (automation == null) {
    context.error(cluster === null ? CLUSTER_DISABLED : 'ERR This node does not run with --join');
    return;
  }
  const places = Array.from({ length: Math.min(args.count, ARGUMENTS_MAX) - 2 }, (_, i) => i + 2);
  if (places.some((i) => args.ends[i] - args.starts[i] > WORD_BYTES_MAX)) {
    context.error(SYNTAX_ERROR);
    return;
  }
  const words = places.map((i) => latin1Of(args, i));
  const { ok, text } = context.ordering(() => automation.command(context.session, words));
  if (ok) reply.verbatim('txt', text);
  else context.error(text);
}
