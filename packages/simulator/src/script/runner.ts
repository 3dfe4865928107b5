// Runs a script, and compares its transcript with the expected one.

import { getOrAdd, rangeWords } from '../collections.ts';
import { REGISTRY, type Registry } from '../registry.ts';
import { ScriptError } from './grammar.ts';
import { type Block, DASHES, parseScript, type Statement } from './script.ts';
import { asScriptError, Stage } from './stage.ts';

/** A block whose transcript is not as expected. */
export interface Difference {
  /** The number of its first line. */
  readonly line: number;
  readonly head: readonly string[];
  readonly expected: readonly string[];
  readonly actual: readonly string[];
}

/** A script that was run. */
export interface ScriptResult {
  /** The script with the actual transcripts. */
  readonly text: string;
  readonly differences: readonly Difference[];
  /** Virtual ms in all worlds. */
  readonly simulatedMs: number;
}

/** Throws {@link ScriptError} if the script is wrong, if a condition does not hold, or if an invariant is broken. */
export function runScript(text: string, registry: Registry = REGISTRY): ScriptResult {
  let stage: Stage | null = null;
  let simulatedMs = 0;
  /** Of the present statement. */
  let line = 0;

  /** Leaves the world. The next statement begins a new one. */
  const leave = (next: Stage | null): void => {
    try {
      stage?.end();
    } catch (error) {
      throw asScriptError(error, line);
    }
    simulatedMs += stage?.world.nowMs ?? 0;
    stage = next;
  };

  /** Returns the transcript. */
  const runAll = (statements: readonly Statement[]): string[] => {
    const lines: string[] = [];
    const transcript = (): string[] => [...lines, ...(stage?.takeTranscript() ?? [])];
    try {
      for (const statement of statements) {
        ({ line } = statement);
        stage ??= new Stage(registry);
        const outcome = statement.run(stage);
        stage.world.check();
        if (outcome instanceof Stage) leave(outcome);
        else lines.push(...(outcome ?? []));
      }
      return transcript();
    } catch (error) {
      throw Object.assign(asScriptError(error, line), { transcript: transcript() });
    }
  };

  /** Values of a loop with equal transcripts are put together. */
  const runBlock = ({ variable, passes }: Block): string[] => {
    if (variable === null) return passes.flatMap(({ statements }) => runAll(statements));
    const valuesByTranscript = new Map<string, string[]>();
    for (const { value, statements } of passes) {
      leave(null);
      getOrAdd(valuesByTranscript, runAll(statements).join('\n'), () => []).push(value);
    }
    leave(null);
    return [...valuesByTranscript].flatMap(([transcript, values]) => {
      return [`${variable} = ${valueList(values)}`, ...transcript.split('\n').filter(Boolean)];
    });
  };

  const differences: Difference[] = [];
  const blocks = parseScript(text).map((block) => {
    const { head, expected, passes } = block;
    if (passes.length === 0) return head.join('\n');
    const actual = runBlock(block);
    if (actual.join('\n') !== expected.join('\n')) {
      differences.push({ line: block.line, head, expected, actual });
    }
    return [...head, DASHES, ...actual].join('\n');
  });
  leave(null);
  return { text: `${blocks.join('\n\n')}\n`, differences, simulatedMs };
}

/** '1-20 25', or other values as they are */
function valueList(values: readonly string[]): string {
  if (values.every((value) => /^\d+$/.test(value))) return rangeWords(values.map(Number)).join(' ');
  return values.join(values.some((value) => value.includes(' ')) ? ' | ' : ' ');
}

/** The commands of each block, and its transcript with the lines that are missing (-) or new (+). */
export function describeDifferences(differences: readonly Difference[]): string {
  const parts = differences.map(({ line, head, expected, actual }) => {
    const lines = [...head, DASHES].map((one) => `  ${one}`);
    return [`line ${line}:`, ...lines, ...changes(expected, actual)].join('\n');
  });
  return parts.join('\n\n');
}

function changes(expected: readonly string[], actual: readonly string[]): string[] {
  const shorter = Math.min(expected.length, actual.length);
  let start = 0;
  while (start < shorter && expected[start] === actual[start]) start++;
  let end = 0;
  while (end < shorter - start && expected.at(-1 - end) === actual.at(-1 - end)) end++;
  const marked = (mark: string, lines: readonly string[]) => lines.map((one) => `${mark} ${one}`);
  return [
    ...marked(' ', expected.slice(0, start)),
    ...marked('-', expected.slice(start, expected.length - end)),
    ...marked('+', actual.slice(start, actual.length - end)),
    ...marked(' ', expected.slice(expected.length - end)),
  ];
}
