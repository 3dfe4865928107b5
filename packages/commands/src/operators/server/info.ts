// INFO: which sections are asked for, and their text. What the sections say is in info-sections.ts.

import type { InfoField } from '@slotmesh/metrics';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { latin1Of } from '../../bytes/bytes.ts';
import type { CommandContext } from '../../engine/context.ts';
import type { ServerState } from '../../engine/server-state.ts';
import { SectionFormatter } from '../../services/statistics/info-text.ts';
import { clusterInfo } from '../cluster/cluster-views.ts';
import { persistenceSection, replicationSection } from './info-replication.ts';
import {
  clientsSection,
  clusterSection,
  commandStatsSection,
  cpuSection,
  errorStatsSection,
  type InfoFields,
  InfoSource,
  keyspaceSection,
  latencyStatsSection,
  memorySection,
  serverSection,
  statsSection,
} from './info-sections.ts';
import { crossSlotSection, slotmeshSection } from './info-slotmesh.ts';
import { tlsSection } from './info-tls.ts';
import { modulesSection } from './module.ts';

interface Section {
  /** The title in lower case. */
  readonly name: string;
  /** The smallest group that has it. Null: it is shown by its title only, so that INFO ALL has just the sections of Redis. */
  readonly group: 'default' | 'all' | null;
  readonly fields: (source: InfoSource) => InfoFields;
  readonly formatter: SectionFormatter;
}

function section(title: string, group: Section['group'], fields: Section['fields']): Section {
  return {
    name: title.toLowerCase(),
    group,
    fields,
    formatter: new SectionFormatter(`# ${title}\r\n`),
  };
}

/** In the order of the reply; the word that asks for a section is its title in any case. */
const SECTIONS: readonly Section[] = [
  section('Server', 'default', serverSection),
  section('Clients', 'default', clientsSection),
  section('Memory', 'default', memorySection),
  section('Persistence', 'default', persistenceSection),
  section('Stats', 'default', statsSection),
  section('Replication', 'default', replicationSection),
  section('CPU', 'default', cpuSection),
  section('Modules', 'default', modulesSection),
  section('Commandstats', 'all', commandStatsSection),
  section('Errorstats', 'default', errorStatsSection),
  section('Latencystats', 'all', latencyStatsSection),
  section('Cluster', 'default', clusterSection),
  section('Keyspace', 'default', keyspaceSection),
  section('TLS', null, tlsSection),
  section('Slotmesh', null, slotmeshSection),
  section('Crossslotstats', null, crossSlotSection),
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
    ({ name, group }) =>
      (all && group !== null) || (group === 'default' && wanted.has('default')) || wanted.has(name),
  );
  const source = new InfoSource(server, server.nowMs);
  return shown.map(({ formatter, fields }) => formatter.format(fields(source))).join('\r\n');
}

/** The fields of all sections, and those of CLUSTER INFO. */
export function allStatistics(server: ServerState): InfoField[] {
  const { clock, cluster } = server.ports;
  const source = new InfoSource(server, clock.wallMs());
  const fields = SECTIONS.flatMap((section) => section.fields(source));
  return cluster === null ? fields : [...fields, ...clusterInfo(cluster)];
}
