// The parts of the check of growth that need no process.

import { COMMANDS } from '@slotmesh/command-table';
import { keySlot } from '@slotmesh/crc16-slots';
import { ReplyDecoder } from '@slotmesh/resp';
import { describe, expect, it } from 'vitest';
import { uncoveredCommands } from '../../bench/growth/coverage.ts';
import { expand, SLOT } from '../../bench/growth/template.ts';
import { findFaults } from '../../bench/growth/verdict.ts';

describe('the commands', () => {
  it('are all covered', () => {
    expect(uncoveredCommands()).toEqual([]);
  });

  it('include a new one, unless its cost is flat', () => {
    const added = ['O(N)', 'O(log(N) + M)', 'O(1), and O(N) for N entries', 'O(1)'].map(
      (complexity, i) => ({ ...COMMANDS[0], name: `new${i}`, complexity }),
    );
    expect(uncoveredCommands(added)).toEqual(['new0', 'new1', 'new2']);
  });
});

describe('a template', () => {
  function commandsOf(template, keys, elementsMax) {
    const { pieces, count } = expand(template, { keys, elements: 3, valueBytes: 1 }, elementsMax);
    const decoder = new ReplyDecoder({ strings: true });
    decoder.push(Buffer.concat(pieces));
    return Array.from({ length: count }, () => String(decoder.next()));
  }

  it('repeats words, commands and keys', () => {
    expect(commandsOf('A $n [$i] Z', 1, 3)).toEqual(['A,3,0,1,2,Z']);
    expect(commandsOf('A $n [$i] Z', 1, 2)).toEqual(['A,2,0,1,Z', 'A,1,2,Z']);
    expect(commandsOf('[A $id]', 1, 3)).toEqual(['A,1-1', 'A,2-1', 'A,3-1']);
    expect(commandsOf('A $key $n', 2, 1)).toEqual(['A,{g}key:0,3', 'A,{g}key:1,3']);
  });

  it('keeps its keys in the slot that moves', () => {
    for (const key of commandsOf('$key $copy $dest $k', 1, 3)[0].split(',')) {
      expect(keySlot(key)).toBe(SLOT);
    }
  });
});

describe('the verdict', () => {
  const pause = (ms: number, stepsBegun = 2) => ({ ms, stepsBegun });
  const small = {
    cpuMs: 100,
    pauses: [pause(5)],
    peakBytes: 1e7,
    isBackground: true,
    failure: null,
  };
  const large = { ...small, cpuMs: 2000, pauses: [pause(25)], peakBytes: 2e8 };

  it('accepts twice the cost per item, and a command that takes long', () => {
    expect(findFaults(small, large)).toEqual([]);
    expect(findFaults(small, { ...large, pauses: [pause(900)], isBackground: false })).toEqual([]);
  });

  it('allows a new process 50 ms, in the step that starts it and in the next one', () => {
    expect(findFaults(small, { ...large, pauses: [pause(50, 0), pause(50, 1)] })).toEqual([]);
  });

  it.each([
    [{ pauses: [pause(51, 1)] }, 'a pause of 51 ms'],
    // A new process does not excuse an older one in the same step.
    [{ pauses: [pause(47, 1), pause(30)] }, 'a pause of 30 ms'],
    [{ cpuMs: 2200 }, '2.2 times the CPU time per item'],
    [{ peakBytes: 2.4e8 }, '2.4 times the memory per item'],
    [{ pauses: [pause(26)] }, 'a pause of 26 ms'],
    [{ failure: 'it has ended' }, 'it has ended'],
  ])('finds %o', (change, fault) => {
    expect(findFaults(small, { ...large, ...change })).toEqual([fault]);
  });
});
