// Decides what is wrong with a cluster. This file has the rules about several nodes, and `node-health.ts` those about one.

import { SlotSet } from '@slotmesh/crc16-slots';
import { option } from '@slotmesh/machine/internal';
import { planFix } from '@slotmesh/slot-migration';
import { briefly, compareLibraries, count, groupSteps } from '@slotmesh/slot-migration/internal';
import { isInSync, isServing, misconceptionOf } from '../admin/agreement.ts';
import { isDurable } from '../admin/durable-state.ts';
import { listOf } from '../admin/node-names.ts';
import { lostSlotsOf, shardsOf } from '../admin/shards.ts';
import {
  isLive,
  isLoading,
  isReplaced,
  type LiveNode,
  ownersOf,
  replicasOf,
  type SurveyedNode,
} from '../admin/survey.ts';
import { ADVICE, about } from './advice.ts';
import { automationFindings } from './automation-health.ts';
import { durableFindings } from './durable-health.ts';
import { differentExtensions } from './extension-health.ts';
import type { Finding } from './finding.ts';
import { withFittingAdvice } from './fitting-advice.ts';
import { importFindings } from './import-health.ts';
import { expiredCertificates } from './link-health.ts';
import { mayHaveReplicas, nodeFindings } from './node-health.ts';
import { placeFindings } from './place-health.ts';
import { presetFindings, promisedReplicas } from './preset-health.ts';
import { staleLogins } from './settings-notes.ts';
import { differentUsers } from './user-health.ts';

/** What counts as healthy. */
export interface HealthOptions {
  /** The working replicas that each shard should have. By default 1, or the wanted number of a preset with `--join`. */
  readonly replicas?: number;
  /** Also warns of each host and zone whose loss would take a shard down. False by default. */
  readonly hosts?: boolean;
  /** With `hosts`: also of each machine that nodes name with `cluster-announce-machine`. False by default. */
  readonly machines?: boolean;
}

/** The findings about the nodes of `ClusterAdmin.survey`, failures first. Empty if the cluster is in order. */
export function checkHealth(
  nodes: readonly SurveyedNode[],
  options: HealthOptions = {},
): Finding[] {
  option.amount(options.replicas ?? 1, 'replicas');
  option.flag(options.hosts, 'hosts');
  option.flag(options.machines, 'machines');
  const live = nodes.filter(isLive);
  const replicas = options.replicas ?? Math.max(1, promisedReplicas(nodes) ?? 1);
  const findings = [
    ...nodes.filter((node) => !isLive(node)).map((node) => silentNode(node, nodes)),
    ...clusterDown(live),
    ...live.flatMap((node) => loadingPrimary(node, live)),
    ...brokenSlots(nodes),
    ...durableFindings(nodes),
    ...cutOffNodes(live),
    ...differentViews(nodes),
    ...ownersOf(live).flatMap((primary) => missingReplicas(primary, live, replicas)),
    ...presetFindings(nodes),
    ...(options.hosts ? placeFindings(nodes, options.machines ?? false) : []),
    ...differentLibraries(ownersOf(live)),
    ...differentUsers(live),
    ...staleLogins(live),
    ...expiredCertificates(live),
    ...differentDatabases(live),
    ...differentExtensions(live),
    ...live.flatMap((node) => nodeFindings(node, nodes)),
    ...automationFindings(live),
    ...importFindings(live),
  ];
  const isFailure = ({ severity }: Finding) => Number(severity === 'failure');
  findings.sort((a, b) => isFailure(b) - isFailure(a));
  return withFittingAdvice(findings, nodes);
}

function silentNode(node: SurveyedNode, nodes: readonly SurveyedNode[]): Finding {
  const hasSlots = node.slots.count > 0;
  const primary = nodes.find(({ id }) => id === node.primary);
  const role = hasSlots
    ? `The primary ${node.name}`
    : primary === undefined
      ? `${node.name}, which has no slots,`
      : `The replica ${node.name} of ${primary.name}`;
  return {
    code: 'NODE_UNREACHABLE',
    severity: hasSlots ? 'failure' : 'warning',
    nodes: [node.id],
    message: `${role} does not answer: ${node.silence}.`,
    advice: hasSlots ? ADVICE.primarySilent : ADVICE.nodeSilent,
  };
}

function clusterDown(live: readonly LiveNode[]): Finding[] {
  // A primary refuses keys until the founding has ended, although it reports `cluster_state:ok`.
  const isFounding = ({ slots, report }: LiveNode): boolean =>
    slots.count > 0 && report.info.get('join_state') === 'founding';
  const down = live.filter((node) => !isServing(node) || isFounding(node));
  if (down.length === 0) return [];
  return [
    {
      code: 'CLUSTER_DOWN',
      severity: 'failure',
      nodes: down.map(({ id }) => id),
      message: `The cluster is down for ${down.length === live.length ? 'all nodes' : listOf(down)}.`,
      advice: ADVICE.clusterDown,
    },
  ];
}

function loadingPrimary(node: LiveNode, live: readonly LiveNode[]): Finding[] {
  if (!isLoading(node) || node.slots.count === 0) return [];
  const finding = { nodes: [node.id], advice: 'Wait.' };
  if (isReplaced(node, live)) {
    const message = `The former primary ${node.name} is loading its files.`;
    return [{ ...finding, code: 'REPLICA_NOT_IN_SYNC', severity: 'warning', message }];
  }
  const message = `The primary ${node.name} is loading its files, and serves no key.`;
  return [{ ...finding, code: 'CLUSTER_DOWN', severity: 'failure', message }];
}

function brokenSlots(nodes: readonly SurveyedNode[]): Finding[] {
  const live = nodes.filter(isLive);
  const informed = live.filter((node) => !isReplaced(node, live));
  const { steps, problems } = planFix(informed.map(({ report }) => report.view));
  const causes = [
    ...groupSteps(steps).map((step) => ({ ...step, advice: ADVICE.slotsBroken })),
    ...problems.map(({ slots, message }) => ({
      slots,
      reason: message,
      advice: ADVICE.slotsAtSilentNode,
    })),
  ];
  // The slots of a primary that does not answer have a finding already.
  const silent = nodes.filter((node) => !isLive(node));
  const reported = silent.reduce((all, { slots }) => all.union(slots), SlotSet.EMPTY);
  // Durable writes may bind slots that have no owner, and then only `recover` frees them.
  const lost = nodes.some(isDurable) ? lostSlotsOf(shardsOf(nodes)) : SlotSet.EMPTY;
  return causes
    .filter(({ slots }) => !reported.includes(slots))
    .map(({ slots, reason, advice }) => {
      const named = nodes.filter(({ id }) => reason.includes(id));
      const text = named.reduce((all, { id, name }) => all.replaceAll(id, name), reason);
      return {
        code: 'SLOTS_NEED_REPAIR',
        severity: 'failure',
        nodes: named.map(({ id }) => id),
        message: `Slots ${briefly(slots)}: ${text}.`,
        advice: slots.intersects(lost) ? ADVICE.slotsLost : advice,
      };
    });
}

function cutOffNodes(live: readonly LiveNode[]): Finding[] {
  const entries = live.flatMap(({ report }) => report.view.nodes);
  const failed = new Set(entries.filter(({ flags }) => flags.includes('fail')).map(({ id }) => id));
  return live
    .filter(({ id }) => failed.has(id))
    .map(({ id, name }) => ({
      code: 'NODE_CUT_OFF',
      severity: 'warning',
      nodes: [id],
      message: `${name} answers, but other nodes count it as failed.`,
      advice: ADVICE.nodeCutOff,
    }));
}

function differentViews(nodes: readonly SurveyedNode[]): Finding[] {
  const wrong = nodes.filter(isLive).flatMap((node) => {
    const text = misconceptionOf(node, nodes);
    return text === null ? [] : [{ id: node.id, text }];
  });
  if (wrong.length === 0) return [];
  const more = wrong.length > 1 ? `, and ${count(wrong.length - 1, 'other view')} differ too` : '';
  return [
    {
      code: 'VIEWS_DIFFER',
      severity: 'warning',
      nodes: wrong.map(({ id }) => id),
      message: `${wrong[0].text}${more}.`,
      advice: ADVICE.viewsDiffer,
    },
  ];
}

function missingReplicas(primary: LiveNode, live: readonly LiveNode[], wanted: number): Finding[] {
  const working = replicasOf(live, primary).filter(isInSync).length;
  if (working >= wanted || !mayHaveReplicas(primary)) return [];
  const has = working === 0 ? 'no working replica' : `${working} of ${wanted} working replicas`;
  return [
    {
      code: 'TOO_FEW_REPLICAS',
      severity: 'warning',
      nodes: [primary.id],
      message: `${primary.name} has ${has}.`,
      advice: about(ADVICE.tooFewReplicas, primary.name),
    },
  ];
}

function differentLibraries(primaries: readonly LiveNode[]): Finding[] {
  const listing = primaries.filter(({ report }) => report.libraries !== null);
  const all = new Map(listing.flatMap(({ report }) => [...(report.libraries ?? [])]));
  return [...all].flatMap(([name, code]) => {
    const odd = listing.filter(({ report }) => {
      const { missing, different } = compareLibraries(new Map([[name, code]]), report.libraries!);
      return missing.length + different.length > 0;
    });
    if (odd.length === 0) return [];
    const model = listing.find((node) => !odd.includes(node)) as LiveNode;
    return {
      code: 'LIBRARIES_DIFFER',
      severity: 'warning',
      nodes: odd.map(({ id }) => id),
      message: `The function library ${name} of ${model.name} is missing or different on ${listOf(odd)}.`,
      advice: ADVICE.librariesDiffer,
    };
  });
}

function differentDatabases(live: readonly LiveNode[]): Finding[] {
  const most = Math.max(...live.map(({ report }) => report.databases ?? 0));
  const fewer = live.filter(({ report }) => (report.databases ?? most) < most);
  if (fewer.length === 0) return [];
  const model = live.find(({ report }) => report.databases === most) as LiveNode;
  return [
    {
      code: 'DATABASES_DIFFER',
      severity: 'warning',
      nodes: fewer.map(({ id }) => id),
      message: `cluster-databases is ${most} on ${model.name}, but lower on ${listOf(fewer)}.`,
      advice: ADVICE.databasesDiffer,
    },
  ];
}
