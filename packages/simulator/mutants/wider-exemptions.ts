// For each scripted mutant beside an exemption: a change of the simulator that takes the end or a limit from the exemption. The rule
// must miss the mutant then. That shows that the script reaches the boundary.

import type { ExemptionName } from '../src/history/exemptions.ts';
import type { Edit } from './mutant.ts';

function edit(path: string, find: string, replace: string): Edit {
  return { file: `simulator/src/${path}.ts`, find, replace };
}

export const WIDER_EXEMPTIONS: Partial<Record<ExemptionName, Edit>> = {
  'lost-target': edit(
    'history/writes',
    "this.keep(node, SlotSet.from(taken), 'lost-target');",
    'for (const slot of taken) this.#bySlot.delete(slot);',
  ),
  'doubled-key': edit('history/writes', 'copies.has(change.value)', 'this.#importers.has(slot)'),
  'no-lease': edit(
    'invariants/invariant',
    'if (broken !== undefined)',
    "if (broken !== undefined || (id === 'A10' && !world.options.cluster.lease))",
  ),
  'forced-failover': edit(
    'history/contested-slots',
    'this.forced = this.forced.difference(ended);',
    '',
  ),
  'released-slot': edit('invariants/data', 'those?.delete(slot);', ';'),
  'replaced-source': edit('invariants/clients', 'other.ownerOf(slot) === other.self &&', ''),
  'emptied-replica': edit('invariants/clients', '!one.replication.savedHistory()', 'one.life > 1'),
  'other-voters': edit('invariants/elections', 'former.voters !== winner.voters', 'true'),
  'edited-file': edit('invariants/files', 'readingFault(node) !== null', 'true'),
  'renamed-node': edit('invariants/publishes', 'renamed.has(node)', 'renamed.size > 0'),
  'beyond-tcp': edit(
    'invariants/invariant',
    'world.options.beyond.includes(assumption)',
    'world.options.beyond.length > 0',
  ),
};
