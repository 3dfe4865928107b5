// A command for several nodes, on its way.

import { type Arguments, encodeCommand, ReplyWriter } from '@slotmesh/resp';
import type { NodeAddress } from '@slotmesh/router';
import type { Client, NodeAnswer, NodesCall, NodesRule } from '../commands/rule.ts';
import { AskError, askNode } from '../nodes/ask-node.ts';
import { callSlot } from '../nodes/call-slot.ts';
import { addressOf, listMembers } from '../nodes/members.ts';
import { argumentsOf, encodeArguments, listArguments } from '../protocol/arguments.ts';
import { type Replies, takeAll } from '../protocol/merge-replies.ts';
import { utf8Bytes } from '../runtime/bytes.ts';
import { all, type Task, waitFor } from '../runtime/task.ts';
import type { BlockedCommands, BlockingClient } from './blocked-commands.ts';
import type { Identity } from './identity.ts';

/** Stands for a slot without an owner. */
const NO_ADDRESS: NodeAddress = { host: '', port: 0 };
const OTHER_NODE_TIMEOUT_MS = 2_000;

/** The connections of a client with a certificate have the proxy's rights anyway. */
export function isAllowed(identity: Identity, command: readonly string[]): boolean {
  return (
    identity.login === null || identity.refusalOf(argumentsOf(command.map(utf8Bytes))) === null
  );
}

/** The call of a client. `args` stay valid until it is answered. */
export function callNodes(
  client: Client & BlockingClient & { readonly identity: Identity },
  rule: NodesRule,
  args: Arguments,
  blocked: BlockedCommands,
): NodesCall {
  const { cluster, peers, settings } = client.proxy;
  const send = (slot: number, command: Uint8Array) =>
    callSlot(cluster, slot, command, client.caller);
  let hasAsked = false;
  function* findPrimaries(): Task<void> {
    yield* cluster.primaries.update();
    hasAsked = true;
  }
  function* askOne(node: NodeAddress, timeoutMs: number): Task<NodeAnswer> {
    if (client.caller.isAbandoned) return { node: addressOf(node), problem: 'the client has left' };
    try {
      const greeting = cluster.accesses.plainGreeting(client.identity.login);
      const commands = [listArguments(args)];
      const [reply] = yield* askNode(cluster.network, node, greeting, commands, timeoutMs);
      return { node: addressOf(node), reply };
    } catch (error) {
      if (!(error instanceof AskError)) throw error;
      return { node: addressOf(node), problem: error.message };
    }
  }
  const mayRun = (command: readonly string[]): boolean => isAllowed(client.identity, command);
  return {
    client,
    args,
    get slots() {
      return cluster.lowestSlots();
    },
    findPrimaries,
    primaryOf: (slot) => cluster.table.shardOf(slot)?.primary ?? NO_ADDRESS,
    send,
    mayRun,
    ask(slot, question) {
      const owner = mayRun(question)
        ? client.caller
        : cluster.ownCallerIn(client.identity.database);
      return callSlot(cluster, slot, encodeCommand(question), owner);
    },
    sendBlocking: (slot, first, words) =>
      blocked.runAfter(first, words ? argumentsOf(words.map(utf8Bytes)) : args, slot),
    *sendToAll(command = encodeArguments(args)) {
      if (!hasAsked) yield* findPrimaries();
      return yield* all(cluster.lowestSlots().map((slot) => send(slot, command)));
    },
    *sendToOthers() {
      const members = yield* listMembers(cluster, cluster.primaries.hubSlot());
      const others =
        members?.filter(({ role, hasFailed }) => role !== 'primary' && !hasFailed) ??
        [...cluster.table.shards].flatMap(({ replicas }) => replicas);
      yield* all(others.map((node) => askOne(node, OTHER_NODE_TIMEOUT_MS)));
    },
    *askEveryNode() {
      const members = yield* listMembers(cluster, cluster.primaries.hubSlot());
      const timeoutMs = settings.nodeTimeoutSeconds * 1000;
      const asking = members?.map((one) =>
        askOne(one, one.hasFailed ? OTHER_NODE_TIMEOUT_MS : timeoutMs),
      );
      return asking === undefined ? null : yield* all(asking);
    },
    *askWorkers() {
      const own = new ReplyWriter();
      rule.inWorker?.(client.proxy, args, own);
      if (peers === null) return [takeAll(own)];
      const others = yield* waitFor<Replies>((resume) => peers.run(encodeArguments(args), resume));
      return [takeAll(own), ...others];
    },
  };
}
