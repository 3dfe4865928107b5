// What a blank node does after a census: join the one cluster that it has found, found one, or wait.
//
// A founding has three steps. The founder offers a new cluster id to every blank node, runs `create`, and then raises the record to
// version 1, first at itself. No client is served before that, so an unfinished founding is simply replaced by the next one.

import type { ClusterTask } from '@slotmesh/slot-migration';
import { addressText, count, errorOf, Run } from '@slotmesh/slot-migration/internal';
import {
  automationOrder,
  type ClusterRecord,
  compareNames,
  formatRecord,
  isNewer,
  lastingNameOf,
  nodeCountOf,
  parseRecord,
  type Shape,
} from '../admin/cluster-record.ts';
import { create } from '../admin/create.ts';
import { keepConflictingUsers, storeCommonFlags } from '../admin/founding-flags.ts';
import { planOf } from '../admin/steps.ts';
import type { AdminTask } from '../admin/task.ts';
import { type Census, type Contact, type Hello, type Seed, sharesList } from './census.ts';
import { absentFounder } from './pod-names.ts';

export type BlankDecision =
  | { readonly kind: 'join'; readonly record: ClusterRecord }
  /** The founder comes first. */
  | { readonly kind: 'found'; readonly nodes: readonly Contact[] }
  | { readonly kind: 'wait'; readonly waitsFor: string };

/** A founding that makes no progress for this long is given up. */
const PATIENCE_MS = 15_000;

function wait(waitsFor: string): BlankDecision {
  return { kind: 'wait', waitsFor };
}

/** The records of finished foundings, the newest first. */
export function recordsOf(contacts: readonly Contact[]): ClusterRecord[] {
  return contacts
    .flatMap(({ record }) => parseRecord(record) ?? [])
    .filter(({ version }) => version > 0)
    .sort((a, b) => Number(isNewer(b, a)) - Number(isNewer(a, b)));
}

/** `shape`: null if this node never founds. */
export function decideAsBlank(
  own: Hello,
  seeds: readonly Seed[],
  census: Census,
  shape: Shape | null,
): BlankDecision {
  const { contacts, gaps } = census;
  const ours = contacts.filter((one) => sharesList(own, one));
  // An operator who has typed nothing but IP addresses of members means their cluster, whatever its list is.
  const isTyped =
    gaps.length === 0 &&
    seeds.every(({ entry, addresses }) => entry === addressText(addresses[0])) &&
    contacts.every(({ kind }) => kind === 'member');
  const records = recordsOf((isTyped ? contacts : ours).filter(({ kind }) => kind === 'member'));
  if (records.length > 0) return decideToJoin(own, records);
  const stranger = contacts.find((one) => one.isListed && !ours.includes(one));
  if (stranger !== undefined) {
    const name = addressText(stranger.address);
    return wait(`a node of its own at ${name}: the --join there has no entry of this one`);
  }
  if (gaps.length > 0) return wait(gaps[0]);
  return shape === null
    ? wait('a cluster to join: without --shards it founds none')
    : decideToFound(own, ours, shape);
}

function decideToJoin(own: Hello, [record, ...others]: readonly ClusterRecord[]): BlankDecision {
  const rival = others.find(({ id }) => id !== record.id);
  if (rival !== undefined) return wait(`one cluster: --join leads to ${record.id} and ${rival.id}`);
  if (record.isPaused) return wait("'automation resume'");
  if (record.leaving.includes(lastingNameOf(own))) return wait("the end of 'scale': it may stop");
  return { kind: 'join', record };
}

function decideToFound(own: Hello, contacts: readonly Contact[], shape: Shape): BlankDecision {
  for (const { address, kind, flags, record } of contacts) {
    const name = addressText(address);
    if (kind === 'founder') return wait(`${name} to found the cluster`);
    if (kind !== 'blank' && record === '') return wait(`the cluster of ${name} to get an id`);
    if (kind !== 'blank') return wait(`a member of the cluster that ${name} knows of`);
    if (flags !== own.flags) return wait(`equal flags: ${name} has ${flags}`);
  }
  const [founder] = contacts.filter((one) => one.isListed).sort((a, b) => (a.id < b.id ? -1 : 1));
  const missing = nodeCountOf(shape) - contacts.length;
  if (missing > 0 && contacts.some(({ id }) => id === own.id)) {
    return wait(`${count(missing, 'more blank node')}, to found the cluster`);
  }
  if (founder.id !== own.id) return wait(`${addressText(founder.address)} to found the cluster`);
  const absent = absentFounder(own, contacts, nodeCountOf(shape));
  if (absent !== undefined) return wait(`${absent}, or for a --join that lists single nodes`);
  return { kind: 'found', nodes: [founder, ...contacts.filter((one) => one !== founder)] };
}

/** Nodes beyond the shape get the id too, so that they found nothing else. They join later. @throws MigrationError, AdminError */
export function* found(
  nodes: readonly Contact[],
  record: ClusterRecord,
  isDurable: boolean,
  onStep: (text: string) => void,
): AdminTask<void> {
  const nameOf = ({ hostname, address }: Contact) => `${hostname || address.host}:${address.port}`;
  const seeds = [...nodes]
    .sort((a, b) => compareNames(nameOf(a), nameOf(b)))
    .slice(0, nodeCountOf(record))
    .map(({ address }) => address);
  const run = new Run({ seeds, patienceMs: PATIENCE_MS });

  function* orderAll(commandFor: (node: Contact) => string[]): ClusterTask<void> {
    for (const those of [nodes.slice(0, 1), nodes.slice(1)]) {
      const calls = those.map((node) => ({ address: node.address, command: commandFor(node) }));
      for (const [i, reply] of (yield* run.cluster.send(calls)).entries()) {
        const error = errorOf(reply, addressText(calls[i].address), calls[i].command);
        if (error !== null) throw error;
      }
    }
  }

  const founders = nodes.map(({ address }) => address);
  yield* keepConflictingUsers(run.cluster, founders);
  // A node takes the offer only if it is as the census has seen it.
  yield* orderAll((node) => automationOrder('OFFER', formatRecord(record), node.id, node.record));
  const { start } = planOf(
    run,
    yield* create(run, { name: 'create', replicas: record.replicas, durable: isDurable }),
    onStep,
  );
  if (start !== null) yield* start();
  yield* storeCommonFlags(run.cluster, founders);
  yield* orderAll(() => automationOrder('SET', formatRecord({ ...record, version: 1 })));
}
