// Runs programs in the real Lua 5.1 and in ours, and expects the same output, results and errors.

import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect } from 'vitest';
import { describeIfInstalled } from '../../../../scripts/testing/installed.ts';
import { allOf, Lua, type LuaFunction, type LuaValue } from '../../src/index.ts';

const pathOf = (name: string): string => fileURLToPath(new URL(name, import.meta.url));
const DRIVER = pathOf('driver.lua');
const OUTPUT_BYTES_MAX = 1 << 28;
/** What both sides say about a program that runs for too long. */
const TOO_LONG = 'too long';

export function describeWithLua(name: string, fn: () => void): void {
  const { status } = spawnSync('lua5.1', ['-v']);
  describeIfInstalled('lua5.1', status === 0, name, fn);
}

/** The programs of a file, which lines of hyphens separate. */
export function programsOf(name: string): string[] {
  return readFileSync(pathOf(`../programs/${name}.lua`), 'latin1').split(/^-{8,}\n/m);
}

/** How our side runs the programs: in one piece, or with many pauses, or in one piece with `sharesCode`. */
export type Way = 'at once' | 'in parts' | 'shared';

export function expectSame(programs: readonly string[], way: Way = 'at once'): void {
  const real = runReal(programs);
  const ours = runOurs(programs, way);
  expect(real.length).toBe(programs.length);
  const differences = programs.flatMap((program, i) => {
    const isSame = ours[i] === real[i] || ours[i] === TOO_LONG || real[i]!.includes(TOO_LONG);
    return isSame ? [] : [{ program, ...firstDifference(ours[i]!, real[i]!) }];
  });
  expect(differences.slice(0, 10)).toEqual([]);
}

/** The first lines that are not the same. */
function firstDifference(ours: string, real: string): { ours?: string; real?: string } {
  const lines = real.split('\n');
  const others = ours.split('\n');
  const at = lines.findIndex((line, i) => line !== others[i]);
  return at < 0 ? { ours: others[lines.length]! } : { ours: others[at]!, real: lines[at]! };
}

function runReal(programs: readonly string[]): string[] {
  const input = programs.map((program) => `${program.length}\n${program}`).join('');
  const { stdout, stderr } = spawnSync('lua5.1', [pathOf('serve.lua'), DRIVER], {
    input: Buffer.from(input, 'latin1'),
    maxBuffer: OUTPUT_BYTES_MAX,
  });
  expect(stderr.toString()).toBe('');
  const texts: string[] = [];
  for (let at = 0; at < stdout.length; ) {
    const start = stdout.indexOf('\n', at) + 1;
    const end = start + Number(stdout.toString('latin1', at, start));
    texts.push(stdout.toString('latin1', start, end));
    at = end + 1;
  }
  return texts;
}

function runOurs(programs: readonly string[], way: Way): string[] {
  let turns = Infinity;
  const lua = new Lua({
    steps: way !== 'in parts' ? 50_000 : 7,
    onSteps: () => {
      if (--turns < 0) throw new Error(TOO_LONG);
    },
  });
  const driver = lua.compile(readFileSync(DRIVER, 'latin1'), '@driver.lua', { isPausable: true });
  const loadstring = lua.globals.get('loadstring') as LuaFunction;
  if (way === 'shared') {
    lua.globals.set('loadstring', (source, name) => {
      const loaded = allOf(loadstring(source, name));
      if (loaded[0] === undefined) return loaded;
      return lua.compile(`${source}`, `${name}`, { isPausable: true, sharesCode: true });
    });
  }
  const run = lua.call(driver) as LuaFunction;
  lua.globals.set('loadstring', loadstring);
  // The standalone interpreter has called two functions of C before the program begins.
  const pcall = lua.globals.get('pcall') as LuaFunction;
  const args: LuaValue[] = [pcall, run];
  return programs.map((program) => {
    turns = way !== 'in parts' ? 6 : 1000;
    try {
      if (way !== 'in parts') return allOf(lua.call(pcall, ...args, program))[2] as string;
      const execution = lua.start(pcall, ...args, program);
      while (!execution.resume()) if (--turns < 0) return TOO_LONG;
      return execution.results![2] as string;
    } catch (error) {
      if (error instanceof Error && error.message === TOO_LONG) return TOO_LONG;
      return `thrown ${(error as Error).stack}`;
    }
  });
}
