// Prometheus' own judge of a page of metrics.

import { spawnSync } from 'node:child_process';
import { missingPrograms, PROMTOOL, thisMachine } from './install-programs.ts';
import { describeIfInstalled } from './installed.ts';

/** A `describe` whose tests call {@link promtoolFindings}. */
export function describeWithPromtool(name: string, fn: () => void): void {
  const isInstalled = missingPrograms(thisMachine, [PROMTOOL]).length === 0;
  describeIfInstalled(PROMTOOL.name, isInstalled, name, fn, 'by apt-get with CI=true, as root');
}

/** What `promtool check metrics` objects to, in syntax or in names. Empty if it accepts the page. */
export function promtoolFindings(page: string): string {
  const result = spawnSync(PROMTOOL.name, ['check', 'metrics'], { input: page, encoding: 'utf8' });
  if (result.error !== undefined) throw result.error;
  return result.status === 0 ? '' : `exit code ${result.status}: ${result.stdout}${result.stderr}`;
}
