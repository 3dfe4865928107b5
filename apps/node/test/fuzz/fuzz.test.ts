import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { describeWithReference } from '../../../../scripts/testing/real-redis.ts';
import { parseScene, printStep } from '../../../../scripts/testing/scenes/language.ts';
import { partMessages } from '../../../../scripts/testing/scenes/messages.ts';
import { parseArguments, UsageError } from '../../fuzz/arguments.ts';
import { fuzz } from '../../fuzz/fuzz.ts';
import { growScene } from '../../fuzz/grow.ts';
import { differentReply } from '../../fuzz/judge.ts';
import { KNOWN_DIFFERENCES, UNCERTAIN_FIGURES } from '../../fuzz/known-differences.ts';
import { shrink } from '../../fuzz/shrink.ts';

const SCENES = 200;

describeWithReference('the fuzzer', () => {
  it.each([1, 2])(`finds no difference in ${SCENES} scenes with io-threads %i`, async (threads) => {
    const lines: string[] = [];
    const options = { seed: 1, scenes: SCENES, minutes: null, findingsMax: 1, pairs: 2, threads };
    const report = await fuzz(options, (line) => lines.push(line));
    if (report.findings.length > 0) expect.fail(lines.join('\n'));
    expect(report.scenes).toBe(SCENES);
  });
});

describe('grown scenes', () => {
  it('depend on their seed alone', () => {
    expect(growScene(7)).toEqual(growScene(7));
    expect(growScene(7)).not.toEqual(growScene(8));
  });

  it('are the same after they were printed and read again', () => {
    for (let seed = 0; seed < 2000; seed++) {
      const steps = growScene(seed);
      expect(parseScene(steps.map(printStep).join('\n'))).toEqual(steps);
    }
  });

  it('leave out what is known to differ, and the document tells of each', () => {
    const page = ['compatibility.md', 'internals/conformance.md']
      .map((name) => readFileSync(new URL(`../../../../docs/${name}`, import.meta.url), 'utf8'))
      .join('');
    const reasons = [
      ...KNOWN_DIFFERENCES.map(({ reason }) => reason),
      ...UNCERTAIN_FIGURES.values(),
    ];
    for (const reason of reasons) expect(page).toContain(`- ${reason}\n`);
    const scene = parseScene('0: CLIENT REPLY OFF\n0: QUIT');
    expect(KNOWN_DIFFERENCES[0].applies(scene)).toBe(true);
    expect(KNOWN_DIFFERENCES[0].applies(scene.slice(0, 1))).toBe(false);
  });
});

describe('a scene that differs', () => {
  it('is made as small as it can be', async () => {
    const scene = parseScene('0: PING; SET a 1\n1 pieces 3: GET a; PING\n2 close\n0: INCR a');
    const needed = /GET a.*INCR a/s;
    const text = (steps: typeof scene): string => steps.map(printStep).join('\n');
    const smallest = await shrink(scene, async (steps) => needed.test(text([...steps])), 100);
    expect(text([...smallest])).toBe('1: GET a\n0: INCR a');
  });
});

describe('what a client has received', () => {
  it('is parted into replies and messages, also those inside an array', () => {
    const message = '>3\r\n$7\r\nmessage\r\n$1\r\nc\r\n$1\r\nm\r\n';
    const inside = `*2\r\n${message}:1\r\n+OK\r\n`;
    const parts = ['*2\r\n:1\r\n+OK\r\n', message];
    expect(partMessages(inside, false)).toEqual(parts);
    expect(partMessages(parts.join(''), false)).toEqual(parts);
  });

  it('has one set of invalidated keys where a client tracks with BCAST', () => {
    const one = (key: string): string => `>2\r\n$10\r\ninvalidate\r\n*1\r\n$1\r\n${key}\r\n`;
    const both = '>2\r\n$10\r\ninvalidate\r\n*2\r\n$1\r\nb\r\n$1\r\na\r\n';
    expect(partMessages(one('a') + one('b'), true)).toEqual(partMessages(both, true));
    expect(partMessages(one('a') + one('b'), false)).not.toEqual(partMessages(both, false));
  });

  it('may be a part of what its twin has received where the connection broke', () => {
    const message = '>2\r\n$10\r\ninvalidate\r\n_\r\n';
    const replies = (text: string, isBroken: boolean) => ({
      received: [text],
      isBroken: [isBroken],
    });
    const whole = replies(`:1798042111034\r\n${message}:1\r\n+OK\r\n`, false);
    const differs = (text: string, isBroken: boolean) =>
      differentReply(replies(text, isBroken), whole, []) !== null;
    expect(differs(`:1798042111036\r\n:1\r\n${message}`, true)).toBe(false);
    expect(differs(`:1798042111036\r\n:1\r\n${message}`, false)).toBe(true);
    expect(differs(`:1798042111036\r\n:2\r\n${message}`, true)).toBe(true);
  });
});

describe('the command line of the fuzzer', () => {
  const parse = (line: string) => parseArguments(line.split(' ').filter((word) => word !== ''));

  it('plays a thousand scenes, if nothing is said, and no end of them where the time is', () => {
    expect(parse('')).toEqual({
      ...{
        seed: 1,
        scenes: 1000,
        minutes: null,
        findingsMax: 10,
        pairs: 4,
        threads: 1,
        file: null,
      },
    });
    expect(parse('--minutes 10 --seed 7')).toMatchObject({ minutes: 10, seed: 7 });
    expect(parse('--minutes 10')?.scenes).toBeGreaterThan(1e6);
    expect(parse('--help')).toBeNull();
  });

  it.each([
    ['--seeds 3', "Unknown option '--seeds'; see --help"],
    ['--scenes x', "--scenes takes a whole number, not 'x'"],
  ])('%s is refused', (line, message) => {
    expect(() => parse(line)).toThrow(new UsageError(message));
  });
});
