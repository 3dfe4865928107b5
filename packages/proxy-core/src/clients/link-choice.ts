// Hot path: per command. Keeps a client that only reads off the links on which the writes of other clients wait for their replicas.
//
// A client changes its links only while it has no unanswered command. So its commands for one node stay on one link, and in their order.

import { CommandFlag } from '@slotmesh/command-table';
import { isRepeatable } from '@slotmesh/router';
import type { CommandRule } from '../commands/rule.ts';
import type { CommandClient } from './command-client.ts';

/** Chooses for the command that the finder has found. Returns false if it needs the other links, and has to wait for earlier replies. */
export function chooseLinks(
  { caller, proxy }: CommandClient,
  rule: CommandRule | null,
  isInTransaction: boolean,
): boolean {
  const mayChoose = caller.unanswered === 0;
  if (!mayChoose && (!caller.isReading || rule?.kind === 'local')) return true;
  const { finder, health } = proxy.cluster;
  const isPlain = rule === null || rule.kind === 'source' || rule.kind === 'blocking';
  const isPassedOn = isPlain && !isInTransaction;
  const isRead = isPassedOn && ((finder.command?.flags ?? 0) & CommandFlag.readonly) !== 0;
  if (mayChoose) caller.isReading = isRead && health.hasDurableShard;
  // A command such as TIME chooses the links for writes, but needs no change of links.
  return mayChoose || isRead || (isPassedOn && !!finder.command && isRepeatable(finder.command));
}
