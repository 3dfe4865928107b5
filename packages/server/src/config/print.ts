// The text of `--print-config`: each directive that is given, comes from the preset or differs from its default, without passwords.

import type { Config } from './config.ts';
import { DIRECTIVES } from './table/index.ts';

const SECRET = /^(requirepass|masterauth|tls-.*-pass|.*-token)$/;

export function printConfig(config: Config): string {
  const warnings = [...config.warnings(), ...config.failoverWarnings()];
  const lines = warnings.map((warning) => `# Warning: ${warning}.`);
  for (const { name, kind, standard, used } of DIRECTIVES) {
    const value = config.text(name);
    if (value === standard && !config.isGiven(name) && !(name in config.presetDefaults)) continue;
    if (!used) lines.push(`# ${name} has no effect.`);
    else if (SECRET.test(name) && value !== '') lines.push(`# ${name} is set, and not shown.`);
    else for (const args of kind.lines(value) ?? []) lines.push(`${name} ${args}`);
  }
  if (config.declaredUsers.hasLines) lines.push('# The user lines are not shown.');
  return lines.map((line) => `${line}\n`).join('');
}
