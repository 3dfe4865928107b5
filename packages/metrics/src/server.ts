// Turns the fields of one server into samples, by the tables of names.ts.

import type { InfoField } from './info.ts';
import {
  ABOUT_PRIMARY,
  ABOUT_SERVER,
  BY_COMMAND,
  DURABLE_INFO,
  GROUPS,
  INSTANCE_INFO,
  INSTANCE_LABELS,
  LATENCY,
  type Row,
  SLAVE_INFO,
  START_TIME,
  UP,
} from './names.ts';
import type { Labels, MetricsPage } from './page.ts';

type Fields = ReadonlyMap<string, InfoField[1]>;

/** The words that INFO has for states. */
const STATES = new Map([
  ['ok', 1],
  ['up', 1],
  ['err', 0],
  ['fail', 0],
  ['down', 0],
]);
const DECIMAL = /^-?\d+(\.\d+)?$/;
/** INFO leaves an empty database out. A board should show 0 keys then, and not a gap. */
const EMPTY_DATABASE: readonly InfoField[] = [
  ['keys', 0],
  ['expires', 0],
];

/**
 * Adds the metrics of one server to a page, each with `labels`. `info` has the fields of INFO ALL, INFO SLOTMESH and CLUSTER INFO, or
 * of some of them. Null stands for a server that has not answered: it gets only `redis_up 0`.
 */
export function addServer(
  page: MetricsPage,
  info: readonly InfoField[] | null,
  labels: Labels = {},
): void {
  page.add(UP, info === null ? 0 : 1, labels);
  if (info === null) return;
  const fields = byName(info);
  if (!fields.has('db0')) fields.set('db0', EMPTY_DATABASE);
  addIdentity(page, fields, labels);
  addRows(page, ABOUT_SERVER, fields, labels);
  if (fields.has('master_host')) {
    const primary = { ...labels, ...labelsOf(fields, ['master_host', 'master_port']) };
    page.add(SLAVE_INFO, 1, { ...primary, read_only: textOf(fields, 'slave_read_only') });
    addRows(page, ABOUT_PRIMARY, fields, primary);
  }
  if (fields.has('durable_role')) {
    const [mode, role, stall] = ['mode', 'role', 'stall'].map((name) =>
      textOf(fields, `durable_${name}`),
    );
    page.add(DURABLE_INFO, 1, { ...labels, mode, role, stall });
  }
  addGroups(page, fields, labels);
  addLatencies(page, fields, labels);
}

function addIdentity(page: MetricsPage, fields: Fields, labels: Labels): void {
  page.add(INSTANCE_INFO, 1, { ...labelsOf(fields, INSTANCE_LABELS), ...labels });
  const nowUs = numberOf(fields.get('server_time_usec'));
  const uptimeS = numberOf(fields.get('uptime_in_seconds'));
  if (nowUs === null || uptimeS === null) return;
  page.add(START_TIME, Math.floor(nowUs / 1e6) - uptimeS, labels);
}

function addRows(page: MetricsPage, rows: readonly Row[], fields: Fields, labels: Labels): void {
  for (const row of rows) {
    const value = numberOf(fields.get(row.field));
    if (value !== null) page.add(row, value / row.divisor, labels);
  }
}

function addGroups(page: MetricsPage, fields: Fields, labels: Labels): void {
  for (const [name, value] of fields) {
    if (typeof value !== 'object') continue;
    const parts = byName(value);
    for (const group of GROUPS) {
      const key = group.field.exec(name)?.[1];
      if (key === undefined) continue;
      const own = group.labels(key, (part) => textOf(parts, part));
      addRows(page, group.rows, parts, { ...labels, ...own });
    }
  }
}

/** A summary needs a sum and a count beside the percentiles. The statistics of the command have them. */
function addLatencies(page: MetricsPage, fields: Fields, labels: Labels): void {
  for (const [name, value] of fields) {
    const cmd = BY_COMMAND.exec(name)?.[1];
    const percentiles = cmd && fields.get(`latency_percentiles_usec_${cmd}`);
    if (!cmd || typeof value !== 'object' || typeof percentiles !== 'object') continue;
    for (const [percentile, took] of percentiles) {
      const quantile = numberOf(percentile.slice(1));
      const tookUs = numberOf(took);
      if (quantile === null || tookUs === null) continue;
      page.add(LATENCY, tookUs, { ...labels, cmd, quantile: String(quantile) });
    }
    const parts = byName(value);
    page.add(LATENCY, numberOf(parts.get('usec')) ?? 0, { ...labels, cmd }, '_sum');
    page.add(LATENCY, numberOf(parts.get('calls')) ?? 0, { ...labels, cmd }, '_count');
  }
}

function byName(info: readonly InfoField[]): Map<string, InfoField[1]> {
  return new Map(info.map(([name, value]) => [name, value]));
}

function numberOf(value: InfoField[1] | undefined): number | null {
  if (typeof value === 'number') return value;
  if (typeof value !== 'string') return null;
  return DECIMAL.test(value) ? Number(value) : (STATES.get(value) ?? null);
}

function textOf(fields: Fields, name: string): string {
  const value = fields.get(name) ?? '';
  return typeof value === 'object' ? '' : String(value);
}

/** Those of the named fields that the server has, as labels. */
function labelsOf(fields: Fields, names: readonly string[]): Labels {
  const present = names.filter((name) => fields.has(name));
  return Object.fromEntries(present.map((name) => [name, textOf(fields, name)]));
}
