// The tables of docs/exemptions.md.

import { readFileSync } from 'node:fs';
import { EXCUSED_RULES, type ExemptionName } from '../../src/history/exemptions.ts';

const page = readFileSync(new URL('../../docs/exemptions.md', import.meta.url), 'utf8');

export const EXEMPTIONS = [...page.matchAll(/^\| (`.*) \|$/gm)].map(({ 1: row, index }) => {
  const [name, scope, end, mutants] = row.replaceAll('`', '').split(' | ');
  return {
    name: name as ExemptionName,
    scope,
    end,
    mutants: mutants.split(', '),
    rules: EXCUSED_RULES[name as ExemptionName].split(' '),
    isLoss: index < page.indexOf('## Other exemptions'),
  };
});
