// FACK: what a replica reports of its append-only file, and what its primary counts.

import { expect, it } from 'vitest';
import { HANDSHAKE_REPLIES, OTHER_ID, Solo } from './support/solo.ts';

const PING = '*1\r\n$4\r\nPING\r\n';

/** Reports the state of the file, and returns the words of the acknowledgements that follow. */
function report(solo: Solo, file: readonly [position: number, synced: number] | null): string[] {
  solo.step({ kind: 'fileProgress', file: file && { position: file[0], syncedPosition: file[1] } });
  return solo.settle().map((line) =>
    line
      .replace(/^.*?ACK/, 'ACK')
      .replaceAll(/\\r\\n(\$\d+\\r\\n|")/g, ' ')
      .trim(),
  );
}

function apply(solo: Solo, link: number): void {
  solo.data(link, PING);
  solo.machine.applied(PING.length, 0);
}

it('a replica reports each offset when the position of that moment is synced', () => {
  const solo = new Solo();
  const link = solo.followUntilConnected();
  expect(report(solo, [5, -1])).toEqual([]);
  expect(report(solo, [5, 5])).toEqual(['ACK 100 FACK 100']);
  apply(solo, link);
  expect(report(solo, [6, 5])).toEqual([]);
  apply(solo, link);
  expect(report(solo, [7, 6])).toEqual(['ACK 128 FACK 114']);
  // Bytes that the file does not get need no fsync of their own.
  apply(solo, link);
  expect(report(solo, [7, 6])).toEqual([]);
  expect(report(solo, [7, 7])).toEqual(['ACK 142 FACK 142']);
  apply(solo, link);
  expect(report(solo, [7, 7])).toEqual(['ACK 156 FACK 156']);
  expect(report(solo, null)).toEqual(['ACK 156']);
});

it('offsets of a former history are not reported to the next primary', () => {
  const solo = new Solo();
  solo.followUntilConnected();
  report(solo, [5, 5]);
  solo.step({ kind: 'follow', address: { host: 'other', port: 1 } });
  solo.step({ kind: 'linkUp', link: 2 });
  solo.data(2, `+PONG\r\n${HANDSHAKE_REPLIES}+FULLRESYNC ${OTHER_ID} 40\r\n$0\r\n`);
  solo.step({ kind: 'loaded', load: 2, streamDb: 0 });
  solo.step({ kind: 'getack' });
  expect(report(solo, [6, 5])).toEqual(['ACK 40']);
  expect(report(solo, [6, 6])).toEqual(['ACK 40 FACK 40']);
});

it('a primary counts the replicas whose last acknowledgement has FACK', () => {
  const solo = new Solo();
  solo.attach(1);
  solo.write('SET', 'a', '1');
  const { offset } = solo.machine;
  expect(solo.machine.countSynced(0)).toBe(0);
  solo.command(1, 'REPLCONF', 'ACK', String(offset), 'FACK', String(offset - 1));
  expect([solo.machine.countSynced(offset - 1), solo.machine.countSynced(offset)]).toEqual([1, 0]);
  solo.command(1, 'REPLCONF', 'ACK', String(offset));
  expect(solo.machine.countSynced(0)).toBe(0);
});
