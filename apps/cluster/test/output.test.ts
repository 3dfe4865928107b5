import { SlotSet } from '@slotmesh/crc16-slots';
import type { MigrationProgress } from '@slotmesh/slot-migration';
import { expect, it } from 'vitest';
import { JsonOutput, type OutputStream, reporter, TextOutput } from '../src/output.ts';

const progress = (elapsedMs: number, problem: string | null = null): MigrationProgress => {
  const counts = { slotsDone: 1, slotsLeft: 2, keysDone: 30, keysLeft: 40, keysPerSecond: 5.4 };
  return { ...counts, elapsedMs, problem };
};
const LINE = '1 of 3 slots, 30 keys moved, 40 left, 5 keys/s';

function outputOf(stream: Partial<OutputStream>, times: readonly number[]): string {
  let text = '';
  const write = (part: string) => {
    text += part;
  };
  const output = new TextOutput({ ...stream, write }, { write });
  const report = reporter(output);
  for (const time of times) report(progress(time, time === 7000 ? 'LOADING' : null));
  output.result({ outcome: 'done', progress: progress(9000) });
  return text;
}

it('rewrites one line on a terminal, which may be narrow', () => {
  const start = LINE.slice(0, 19);
  expect(outputOf({ isTTY: true, columns: 20 }, [0, 50, 150])).toBe(
    `\r\x1b[K${start}\r\x1b[K${start}\r\x1b[KDone: ${LINE}\n`,
  );
});

it('prints a line now and then elsewhere', () => {
  expect(outputOf({}, [0, 150, 4000, 7000])).toBe(
    `${LINE}\n${LINE}. Trying again: LOADING\nDone: ${LINE}\n`,
  );
});

it('prints one JSON object per line for programs', () => {
  const lines: string[] = [];
  const output = new JsonOutput({ write: (text) => lines.push(text) });
  const steps = [{ from: 'a', to: 'b', slots: SlotSet.parse('1-3') }];
  output.plan({ lines: ['Move.'], steps });
  output.error('USAGE', 'wrong');
  expect(lines).toEqual([
    '{"event":"plan","lines":["Move."],"steps":[{"from":"a","to":"b","slots":"1-3"}]}\n',
    '{"event":"error","code":"USAGE","message":"wrong"}\n',
  ]);
});
