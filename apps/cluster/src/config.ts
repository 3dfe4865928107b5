// `config`: its words, and the list of the settings that differ from the standard.

import { readPasswordFile } from '@slotmesh/connect';
import type { AdminCommand, AdminPlan, SurveyedNode } from '@slotmesh/operator';
import { type Setting, storesSettings } from '@slotmesh/operator/internal';
import { UsageError } from './errors.ts';

export interface ShowConfig {
  readonly name: 'show-config';
}

/** @throws UsageError */
export function readConfig(
  [action, ...words]: readonly string[],
  isConfirmed = false,
): AdminCommand | ShowConfig {
  if (action === undefined) return { name: 'show-config' };
  if (action === 'store' && words.length === 0) return { name: 'config', action };
  if ((action === 'add-password' || action === 'only-password') && words.length === 1) {
    const password = readPasswordFile(words[0]);
    return { name: 'config', action: 'password', password, isOnly: action === 'only-password' };
  }
  const change = { name: 'config', isCautious: !isConfirmed } as const;
  if (action === 'reset' && words.length > 0) return { ...change, action, names: words };
  if (action === 'set' && words.length > 0 && words.length % 2 === 0) {
    const pairs = words.flatMap((word, i) => (i % 2 === 0 ? [[word, words[i + 1]] as const] : []));
    return { ...change, action, pairs };
  }
  throw new UsageError(
    'config takes ADDRESS alone, or with set NAME VALUE, reset NAME, add-password FILE, only-password FILE or store',
  );
}

/** `config` asks only before it deletes history, and only at a terminal: a script that ran without a question keeps running. */
export function asksFirst(command: AdminCommand, plan: AdminPlan, isJson: boolean): boolean {
  const isCautious = command.name === 'config' && command.isCautious === true;
  return isCautious && plan.needsQuestion === true && !isJson && process.stdin.isTTY === true;
}

const ORIGINS: Readonly<Record<string, string>> = {
  'cluster-command': 'stored, by a command',
  'cluster-flag': 'stored, by a flag or file',
  'cluster-preset': 'stored, by the preset',
  command: 'set while running, until a restart',
  flag: 'flag or file',
  preset: 'preset',
};

/** A longer value does not widen its column. */
const VALUE_WIDTH_MAX = 24;

/** Lines for people, and the same for programs. */
export function configReport(
  nodes: readonly SurveyedNode[],
  {
    settings,
    silent,
  }: { readonly settings: readonly Setting[]; readonly silent: readonly SurveyedNode[] },
): { readonly lines: string[]; readonly steps: object[] } {
  const rows = settings.map(({ name, value, isShared, origin, atMs, nodes: holders }) => [
    name,
    value === '' ? '""' : value,
    isShared ? 'shared' : 'node',
    (ORIGINS[origin] ?? origin) + (atMs > 0 ? ` at ${new Date(atMs).toISOString()}` : ''),
    holders.length === nodes.length ? 'all' : holders.map((node) => node.name).join(', '),
  ]);
  const table = [['setting', 'value', 'scope', 'origin', 'nodes'], ...rows];
  const widths = table[0].map((_, i) => Math.max(...table.map((row) => row[i].length)));
  widths[1] = Math.min(widths[1], VALUE_WIDTH_MAX);
  const lines = table.map((row) =>
    row
      .map((cell, i) => cell.padEnd(widths[i]))
      .join('  ')
      .trimEnd(),
  );
  const unknown = [...nodes.filter(({ report }) => report === null), ...silent];
  if (unknown.length > 0)
    lines.push(`No list of settings came from ${unknown.map(({ name }) => name).join(', ')}.`);
  lines.push(
    nodes.some(storesSettings)
      ? 'The cluster stores its users, functions and shared settings.'
      : "The cluster does not store its users and settings. 'config ADDRESS store' begins that.",
  );
  const steps = settings.map((one) => ({ ...one, nodes: one.nodes.map(({ name }) => name) }));
  return { lines, steps };
}
