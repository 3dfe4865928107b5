// The program as it is started: what it prints, and its exit codes. It must have been built.

import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { decode } from '@msgpack/msgpack';
import { describe, expect, it } from 'vitest';
import { lateOptimization } from '../../../../scripts/testing/late-optimization.ts';
import { useFolder } from '../../../../scripts/testing/lifetimes.ts';

const program = fileURLToPath(new URL('../../dist/cli/program/main.js', import.meta.url));
const MB = 1 << 20;

const directory = useFolder();

function simulate(
  line: string,
  env: Record<string, string> = {},
): { code: number | null; stdout: string; stderr: string } {
  const args = [...lateOptimization(10), program, ...line.split(' ')];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, {
    encoding: 'utf8',
    env: { ...process.env, INIT_CWD: directory, ...env },
    maxBuffer: 256 * MB,
  });
  return { code: status, stdout, stderr };
}

/** Short runs. */
const SHORT = '--nodes 4 --node-timeout 500 --faulty-ms 3000 --replicas off --configured off';

describe('npm run simulate', () => {
  it('prints one line an event, in fixed columns, and what came of the run', () => {
    const { code, stdout } = simulate(`--seed 5 ${SHORT} --faults crash,partition`);
    expect(code).toBe(0);
    const [log, rest] = stdout.split('\n\n');
    const lines = log.split('\n');
    expect(lines.length).toBeGreaterThan(100);
    for (const line of lines) expect(line).toMatch(/^ {0,8}\d+\.\d{3} {2}(n\d|-) {4,5}\S/);
    expect(rest).toMatch(/^seed 5: 4 nodes/);
    expect(rest).toMatch(/^faults: partition crash;/m);
    expect(rest).toMatch(/^hash [0-9a-f]{16}$/m);
  });

  it('leaves messages out of a brief log, and everything of a quiet one', () => {
    const brief = simulate(`--seed 5 ${SHORT} --brief`).stdout;
    expect(brief).toContain('~ phase');
    expect(brief).not.toMatch(/(<-|->) p[io]ng/);
    const quiet = simulate(`--seed 5 ${SHORT} --quiet`).stdout;
    expect(quiet.startsWith('\nseed 5:')).toBe(true);
  });

  it('records a run', () => {
    const { code, stdout } = simulate(`--seed 6 ${SHORT} --quiet --export run.msgpack`);
    expect(code).toBe(0);
    const recording = decode(readFileSync(join(directory, 'run.msgpack')));
    const hash = /hash (\w+)/.exec(stdout)?.[1];
    expect(recording).toMatchObject({ format: 'slotmesh-run', seed: 6, hash, failure: null });
    expect(simulate('--seed 6 --export no/where').stderr).toContain(
      'cannot write no/where: ENOENT',
    );
  });

  it('plays a script, and fails where it tells something else', () => {
    const script = 'cluster 3\nkill C\nwait until A B see C fail\n----\n';
    writeFileSync(join(directory, 'open.txt'), script);
    const open = simulate('--script open.txt');
    expect(open).toMatchObject({ code: 0, stderr: '' });
    expect(open.stdout).toMatch(/^A B +fail +C$/m);
    writeFileSync(join(directory, 'other.txt'), `${script}A B       fail        A\n`);
    expect(simulate('--script other.txt').code).toBe(1);
    writeFileSync(join(directory, 'wrong.txt'), 'cluster 3\nkill C\nexpect A sees C fail\n');
    const wrong = simulate('--script wrong.txt');
    expect(wrong.code).toBe(1);
    expect(wrong.stdout).toContain('FAILED: wrong.txt, line 3: ');
    writeFileSync(join(directory, 'jump.txt'), 'jump A\n');
    expect(simulate('--script jump.txt')).toMatchObject({ code: 2, stdout: '' });
  });

  it('finds the same on one thread and on two', () => {
    const results = [1, 2].map((jobs) => simulate(`--seeds 4 ${SHORT} --jobs ${jobs}`));
    const [one, two] = results.map(({ stdout }) => stdout.replace(/^[\d.]+ s on .*$/m, ''));
    expect(one).toMatch(/^4 seeds, \d+\.\d simulated hours, [\d,]+ events/m);
    expect(two).toBe(one);
    expect(results[0].code).toBe(0);
    expect(results[0].stdout).toContain('no failure');
  });

  it('writes the same page of lost writes on one thread and on two', () => {
    const [one, two] = [1, 2].map((jobs) => {
      const line = `--lost-writes page-${jobs}.md --seeds 2 --node-timeout 500 --faulty-ms 2000 --jobs ${jobs}`;
      const { code, stdout } = simulate(line);
      const page = readFileSync(join(directory, `page-${jobs}.md`), 'utf8');
      expect(page).toContain(stdout);
      return { code, page };
    });
    expect(one.code).toBe(0);
    expect(two.page).toBe(one.page);
    const rows = one.page.split('\n').filter((line) => /^\| (on|off) /.test(line));
    expect(rows.map((row) => row.split(' | ').slice(0, 2).join())).toEqual([
      ...['| on,on', '| on,off', '| off,on', '| off,off'],
    ]);
    for (const row of rows) expect(row).toMatch(/^\| o\w+ \| o\w+ \| [1-9][\d,]* \| \d/);
    expect(one.page).toContain('Seeds 1 to 2.');
  });

  describe('a run that fails', () => {
    // As the launcher hands over a mutant's options. A fault that does not exist stops every run.
    const faults = [{ name: 'flood', everyMs: 1000, options: {} }];
    const operators = { actions: [], everyMs: 1000, stepMs: 1, interruption: 0 };
    const options = { faults, operators, workloads: [], start: 'files' };
    const env = { SLOTMESH_MUTANT: JSON.stringify({ name: 'floods', options }) };

    it('is told with the rule, the last events, and the command that shows it', () => {
      const { code, stdout } = simulate('--seed 5 --nodes 4 --quiet', env);
      expect(code).toBe(1);
      expect(stdout).toMatch(/^seed 5 FAILED: error at \d+\.\d{3} s \(faulty\), event \d+$/m);
      expect(stdout).toContain("  there is no fault 'flood'");
      expect(stdout).toMatch(/the last events:\n {2,}\d+\.\d{3} {2}\S/);
      expect(stdout).toContain('\n  npm run simulate -- --seed 5 --mutant floods --nodes 4\n');
    });

    it('is the first of a search, on however many threads, and can be made smaller', () => {
      const line = '--from 7 --until-failure --nodes 4 --mutant floods --export found.msgpack';
      const [one, two] = [1, 2].map((jobs) => simulate(`${line} --jobs ${jobs}`, env));
      expect(one.code).toBe(1);
      expect(one.stdout).toContain("seed 7: error: there is no fault 'flood'");
      expect(two.stdout.replace(/^[\d.]+ s on .*$/m, '')).toBe(
        one.stdout.replace(/^[\d.]+ s on .*$/m, ''),
      );
      const recording = decode(readFileSync(join(directory, 'found.msgpack')));
      expect(recording).toMatchObject({ failure: "error: there is no fault 'flood'" });
      const { code, stdout } = simulate(`${line} --shrink`, env);
      expect(code).toBe(1);
      expect(stdout).toMatch(/ nodes +4 -> +1\n/);
      expect(stdout).toMatch(/--seed 7 --mutant floods --nodes 1 /);
    });
  });

  it.each([
    ['--sede 1', "Unknown option '--sede'"],
    ['--seed 1 --nodes 3 --voters 4', 'voters must be a whole number from 1 to 3, not 4'],
    ['--seed 1 --mutant x', '--mutant'],
    ['--lost-writes /nowhere/page.md', 'cannot write /nowhere/page.md: ENOENT'],
  ])('%s is refused with one line', (line, message) => {
    const { code, stdout, stderr } = simulate(line);
    expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
    expect(stderr.startsWith('slotmesh: ')).toBe(true);
    expect(stderr.trim().split('\n').length).toBe(1);
    expect(stderr).toContain(message);
  });

  it('warns that it cannot search for mutants', () => {
    const { code, stderr } = simulate('--seed 1 --nodes 3 --quiet --mutants');
    expect(code).toBe(0);
    expect(stderr).toContain('These runs have the real rules');
  });

  it('tells what there is', () => {
    const { code, stdout } = simulate('--help');
    expect(code).toBe(0);
    for (const word of ['--until-failure', 'partition', 'bumpepoch', 'writes', 'A1']) {
      expect(stdout).toContain(word);
    }
  });
});
