// The end of a run that is judged by its clients. Everything has healed and no application writes any more, so every answer is certain.

import { type Reply, ReplyError } from '@slotmesh/resp';
import { LedgerClient } from '../applications/ledger-client.ts';
import type { Commands } from '../applications/line.ts';
import { PROXY } from '../applications/proxy.ts';
import type { Subscriber } from '../applications/subscriber.ts';
import type { Surroundings } from '../applications/surroundings.ts';
import type { Verdict } from '../invariants/invariant.ts';
import { firstFault } from '../invariants/invariant.ts';
import { slowest } from '../liveness/bounds.ts';
import type { Wait } from '../liveness/drill.ts';
import { isLive } from '../operators/operator.ts';
import type { Story } from '../story.ts';
import { ownerOf } from '../tables.ts';
import { readsOf } from '../workload/catalog.ts';
import { describeOperation, isBlocking, type Operation, single } from '../workload/operation.ts';
import type { Place, SimNode } from '../world/contract.ts';
import { probeReplicas } from './probes.ts';
import { textOf } from './replies.ts';
import type { ClientViewRule } from './rules.ts';

/** Waits until a rule holds. The proxy may first have to notice a dead connection. */
export function eventually(parts: Surroundings, rule: ClientViewRule, ask: () => Verdict): Wait {
  const { options } = parts.world;
  const withinMs = slowest(options, 3 * options.cluster.nodeTimeoutMs + 2 * parts.retryMs + 5000);
  return { rule, withinMs, ask };
}

/** Sends commands on a new connection, and waits for the replies. */
export function* ask(parts: Surroundings, to: Place, commands: Commands): Story<readonly Reply[]> {
  const line = parts.connect(to);
  let replies: readonly Reply[] | null = null;
  line.send(commands, (answers) => {
    replies = answers;
  });
  yield eventually(parts, 'C19', () =>
    replies ? null : `${to.host} does not answer ${commands[0]}`,
  );
  line.leave();
  return replies ?? [];
}

/** Reads every key: at its node, or through the proxy and at the replicas. */
export function* auditData(parts: Surroundings, isProxied: boolean): Story {
  const { world, slots, model, ledger } = parts;
  const client = new LedgerClient(parts, { isProxied, protocol: 2 }, world.dice('audit'));
  const reads = slots.flatMap(({ keys: { slot, all } }) => {
    return all.flatMap((key) => readsOf(key, model.typeOf(key))).map((step) => single(slot, step));
  });
  // The same read of a client that has left may still be in flight.
  const isTellable = (read: Operation): boolean => !isProxied || ledger.canTell(PROXY.host, read);
  const unread = new Set(reads);
  const inFlight = new Set<Operation>();
  yield eventually(parts, 'C19', () => {
    for (const read of unread) {
      if (inFlight.has(read)) continue;
      if (!isTellable(read)) unread.delete(read);
      inFlight.add(read);
      client.perform(read, (outcome) => {
        inFlight.delete(read);
        if (outcome === 'checked') unread.delete(read);
      });
    }
    const [read] = unread;
    return read === undefined ? null : `no node serves ${describeOperation(read)}`;
  });
  client.leave(false);
  if (isProxied) for (const slot of slots) probeReplicas(parts, slot, slot.keys.all);
}

/** Only blocking commands may still be in flight, and only if there is nothing for them. */
export function unanswered({ ledger, model, wallMs }: Surroundings): Verdict {
  const waiting = ledger.waiting();
  for (const { operation, sender, lastIds, sentMs, number } of waiting) {
    const isBehind = waiting.some((one) => one.sender === sender && one.number < number);
    if (isBehind) continue;
    const what = `${describeOperation(operation)}, sent by ${sender.origin} at ${sentMs} ms`;
    if (!isBlocking(operation)) return `there is no reply to ${what}`;
    const [{ words, keys }] = operation.calls;
    const lastId = [...lastIds].at(-1);
    const reply = model.peek(lastId === undefined ? words : words.with(-1, lastId), keys, wallMs());
    // A key of another type wakes no client.
    if (reply !== null && !(reply instanceof ReplyError))
      return `${textOf(reply)} is there for ${what}`;
  }
  return null;
}

/** All applications have left. */
export function blockedClient({ world }: Surroundings): Verdict {
  return firstFault(world.nodes, ({ server, index }) => {
    const session = [...server.processor.clients].find(({ isWaiting }) => isWaiting);
    if (session === undefined) return null;
    return `${session.lastCommand} of ${session.address} waits at node ${index} for a client that has left`;
  });
}

/** Publishes on each channel until its subscribers have a message. A subscription that the proxy is just making anew may miss one. */
export function* auditSubscribers(parts: Surroundings, subscribers: readonly Subscriber[]): Story {
  for (const subscriber of subscribers) {
    subscriber.isSettled = true;
    subscriber.received.clear();
  }
  yield eventually(parts, 'C16', () => {
    publishAll(parts);
    const subscriber = subscribers.find(({ received }) => received.size === 0);
    if (subscriber === undefined) return null;
    return `${subscriber.name} ${subscriber.isSubscribed ? 'gets no message' : 'cannot subscribe'}`;
  });
}

/** The channel of the whole cluster on which messages are published. */
export const NEWS = 'news';

/** Publishes a new message on each channel. */
export function publishAll({ world, slots }: Surroundings): void {
  const message = `message ${world.events}`;
  const send = (node: SimNode | undefined, words: readonly string[]): void => {
    if (node && isLive(node)) node.send([[...words, message]]);
  };
  send(world.nodes[world.events % world.nodes.length], ['PUBLISH', NEWS]);
  for (const { keys } of slots) send(ownerOf(world, keys.slot), ['SPUBLISH', keys.channel]);
}
