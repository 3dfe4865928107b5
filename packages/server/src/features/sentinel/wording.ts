// The shard in the words of a Sentinel: the fields of its replies, and its events. Names and order are those of Valkey 9.1.

import { type Instance, type ShardView, servesReads } from './shard-view.ts';

export type Fields = readonly (readonly [name: string, value: string | number])[];
export type SentinelEvent = readonly [channel: string, message: string];

/** A view that has a primary, and how to name things to one client. */
export interface Shown extends ShardView {
  readonly primary: Instance;
  readonly name: string;
  readonly nodeTimeoutMs: number;
  hostOf(instance: Instance): string;
}

export function addressOf(shown: Shown, instance: Instance): string {
  const host = shown.hostOf(instance);
  return `${host.includes(':') ? `[${host}]` : host}:${instance.port}`;
}

/** A node that has never reported is shown as silent for a node timeout. */
function ageMsOf(shown: Shown, { reportAgeMs }: Instance): number {
  return Number.isFinite(reportAgeMs) ? Math.round(reportAgeMs) : shown.nodeTimeoutMs;
}

/** Reports take the place of a Sentinel's PINGs, so no command is ever pending. */
function linkFields(shown: Shown, instance: Instance, kind: string, isUp: boolean): Fields {
  const ageMs = ageMsOf(shown, instance);
  return [
    ['flags', isUp ? kind : `s_down,${kind}${instance.isHeard ? '' : ',disconnected'}`],
    ['link-pending-commands', 0],
    ['link-refcount', 1],
    ['last-ping-sent', 0],
    ['last-ok-ping-reply', ageMs],
    ['last-ping-reply', ageMs],
    ['down-after-milliseconds', shown.nodeTimeoutMs],
  ];
}

function dataFields(shown: Shown, instance: Instance, role: string, isUp: boolean): Fields {
  const ageMs = ageMsOf(shown, instance);
  return [
    ['ip', shown.hostOf(instance)],
    ['port', instance.port],
    ['runid', instance.report?.runId ?? ''],
    ...linkFields(shown, instance, role, isUp),
    ['info-refresh', ageMs],
    ['role-reported', role],
    ['role-reported-time', ageMs],
  ];
}

export function primaryFields(shown: Shown): Fields {
  return [
    ['name', shown.name],
    ...dataFields(shown, shown.primary, 'master', shown.isServing),
    ['config-epoch', shown.primary.configEpoch],
    ['num-slaves', shown.replicas.length],
    ['num-other-sentinels', shown.sentinels.length],
    ['quorum', shown.quorum],
    ['failover-timeout', 2 * shown.nodeTimeoutMs],
    ['parallel-syncs', shown.replicas.length],
  ];
}

export function replicaFields(shown: Shown, replica: Instance): Fields {
  const isLinked = replica.isHeard && replica.report?.state === 'replica';
  return [
    ['name', addressOf(shown, replica)],
    ...dataFields(shown, replica, 'slave', servesReads(replica)),
    ['master-link-down-time', isLinked ? 0 : ageMsOf(shown, shown.primary)],
    ['master-link-status', isLinked ? 'ok' : 'err'],
    ['master-host', shown.hostOf(shown.primary)],
    ['master-port', shown.primary.port],
    ['slave-priority', replica.report?.priority ?? 0],
    ['slave-repl-offset', replica.offset],
    ['replica-announced', 1],
  ];
}

export function sentinelFields(shown: Shown, sentinel: Instance): Fields {
  return [
    ['name', sentinel.id],
    ['ip', shown.hostOf(sentinel)],
    ['port', sentinel.report?.port ?? 0],
    ['runid', sentinel.id],
    ...linkFields(shown, sentinel, 'sentinel', sentinel.isHeard),
    ['last-hello-message', ageMsOf(shown, sentinel)],
    ['voted-leader', '?'],
    ['voted-leader-epoch', 0],
  ];
}

/** What subscribers were told last, as a text that changes whenever an event may be due. */
export function outlineOf({ primary, isServing, replicas, sentinels }: ShardView): string {
  return [
    ...[primary?.id, primary?.hosts, primary?.port, isServing],
    ...replicas.map((replica) => `${replica.id} ${servesReads(replica)}`),
    ...sentinels.map(({ id }) => id),
  ].join();
}

/** The events that lead from `before` to `shown`. `named` is the primary that clients were sent to last. */
export function eventsOf(before: ShardView, named: Instance, shown: Shown): SentinelEvent[] {
  const { name, primary, isServing } = shown;
  const at = (instance: Instance): string => `${shown.hostOf(instance)} ${instance.port}`;
  const events: SentinelEvent[] = [];
  const isSwitched = isServing && at(named) !== at(primary);
  if (isSwitched) events.push(['+switch-master', `${name} ${at(named)} ${at(primary)}`]);
  else if (isServing !== before.isServing) {
    events.push([isServing ? '-sdown' : '+sdown', `master ${name} ${at(named)}`]);
  }
  const suffix = `@ ${name} ${at(primary)}`;
  for (const replica of shown.replicas) {
    const message = `slave ${addressOf(shown, replica)} ${at(replica)} ${suffix}`;
    const former = before.replicas.find(({ id }) => id === replica.id);
    // node-redis does not subscribe to +switch-master. It learns of a successor by the +slave that follows.
    if (isSwitched || (former === undefined && isServing)) events.push(['+slave', message]);
    else if (former !== undefined && servesReads(former) !== servesReads(replica)) {
      events.push([servesReads(replica) ? '-sdown' : '+sdown', message]);
    }
  }
  for (const one of shown.sentinels) {
    if (before.sentinels.some(({ id }) => id === one.id)) continue;
    const message = `sentinel ${one.id} ${shown.hostOf(one)} ${one.report?.port} ${suffix}`;
    events.push(['+sentinel', message]);
  }
  return events;
}
