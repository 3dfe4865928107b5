// INFO: which sections are asked for, and their text. What the sections say is in info-sections.ts.

import type { InfoField } from '@slotmesh/metrics';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { latin1Of } from '../../bytes/bytes.ts';
import type { CommandContext } from '../../engine/context.ts';
import type { ServerState } from '../../engine/server-state.ts';
import { clusterInfo } from '../cluster/cluster-views.ts';
import { persistenceSection, replicationSection } from './info-replication.ts';
import {
  clientsSection,
  clusterSection,
  commandStatsSection,
  cpuSection,
  errorStatsSection,
  type InfoFields,
  type InfoSource,
  keyspaceSection,
  latencyStatsSection,
  memorySection,
  serverSection,
  statsSection,
} from './info-sections.ts';
import { slotmeshSection } from './info-slotmesh.ts';
import { tlsSection } from './info-tls.ts';

interface Section {
  readonly title: string;
  /** The smallest group that has it. Null: it is shown by its title only, so that INFO ALL has just the sections of Redis. */
  readonly group: 'default' | 'all' | null;
  readonly fields: (source: InfoSource) => InfoFields;
}

/** In the order of the reply; the word that asks for a section is its title in any case. */
const SECTIONS: readonly Section[] = [
  { title: 'Server', group: 'default', fields: serverSection },
  { title: 'Clients', group: 'default', fields: clientsSection },
  { title: 'Memory', group: 'default', fields: memorySection },
  { title: 'Persistence', group: 'default', fields: persistenceSection },
  { title: 'Stats', group: 'default', fields: statsSection },
  { title: 'Replication', group: 'default', fields: replicationSection },
  { title: 'CPU', group: 'default', fields: cpuSection },
  { title: 'Modules', group: 'default', fields: () => [] },
  { title: 'Commandstats', group: 'all', fields: commandStatsSection },
  { title: 'Errorstats', group: 'default', fields: errorStatsSection },
  { title: 'Latencystats', group: 'all', fields: latencyStatsSection },
  { title: 'Cluster', group: 'default', fields: clusterSection },
  { title: 'Keyspace', group: 'default', fields: keyspaceSection },
  { title: 'TLS', group: null, fields: tlsSection },
  { title: 'Slotmesh', group: null, fields: slotmeshSection },
];

export function infoCommand(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  const wanted = new Set<string>();
  if (args.count === 1) wanted.add('default');
  for (let i = 1; i < args.count; i++) wanted.add(latin1Of(args, i).toLowerCase());
  reply.verbatim('txt', infoText(context.server, wanted));
}

/** `wanted` holds lower-case titles or `default`, `all`, `everything`; unknown words ask for nothing. */
function infoText(server: ServerState, wanted: ReadonlySet<string>): string {
  const all = wanted.has('all') || wanted.has('everything');
  const shown = SECTIONS.filter(
    ({ title, group }) =>
      (all && group !== null) ||
      (group === 'default' && wanted.has('default')) ||
      wanted.has(title.toLowerCase()),
  );
  if (shown.length === 0) return '';
  const source: InfoSource = { server, facts: server.ports.server.facts(), nowMs: server.nowMs };
  return shown
    .map(({ title, fields }) => {
      const lines = fields(source).map((field) => `${field[0]}:${valueText(field)}\r\n`);
      return `# ${title}\r\n${lines.join('')}`;
    })
    .join('\r\n');
}

function valueText([, value, decimals]: InfoField): string {
  if (typeof value === 'object') return value.map((one) => `${one[0]}=${valueText(one)}`).join(',');
  return typeof value === 'number' && decimals !== undefined ? value.toFixed(decimals) : `${value}`;
}

/** The fields of all sections, and those of CLUSTER INFO. */
export function allStatistics(server: ServerState): InfoField[] {
  const { clock, cluster } = server.ports;
  const source: InfoSource = { server, facts: server.ports.server.facts(), nowMs: clock.wallMs() };
  const fields = SECTIONS.flatMap((section) => section.fields(source));
  return cluster === null ? fields : [...fields, ...clusterInfo(cluster)];
}
