import { expect, it } from 'vitest';
import { slotmeshNode } from '../../../../scripts/testing/servers/server-process.ts';
import { BULLMQ_DEFAULTS, soakBullmq } from '../../soak/bullmq/bullmq.ts';
import { Ledger } from '../../soak/bullmq/ledger.ts';

it('the ledger names lost and repeated jobs, but not one whose producer got no answer', () => {
  const ledger = new Ledger();
  for (const id of ['once', 'never', 'twice']) ledger.acknowledged(id);
  for (const id of ['once', 'twice', 'twice', 'unacknowledged']) ledger.ran(id);
  expect(ledger.verdict()).toEqual({ lost: ['never'], repeated: ['twice'] });
});

it('every job of BullMQ runs once while its slot moves and its primary fails over', async () => {
  const lines: string[] = [];
  const report = await soakBullmq(
    {
      ...BULLMQ_DEFAULTS,
      kind: slotmeshNode,
      directives: [],
      rounds: 1,
      seed: 1,
      moves: ['atomic', 'keys'],
    },
    (line) => lines.push(line),
  );
  expect(report).toMatchObject({ unexplained: [], moves: { atomic: 2, keys: 2 }, failovers: 1 });
  expect(report.jobs).toBeGreaterThan(0);
  expect(lines.at(-1)).toMatch(/\d+ jobs, 4 moves .*, 1 failovers, 0 lost, 0 repeated$/);
}, 180_000);
