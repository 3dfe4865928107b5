// Reads a scenario: a title, a cluster, and steps of narration and lines. docs/scenarios.md describes the language.

import { atLine, badSyntax } from '../errors.ts';
import { parseSettings } from '../world/settings.ts';
import { readLine } from './line.ts';

/** A text in English and in Chinese. A missing one is empty. */
export interface Narration {
  readonly en: string;
  readonly zh: string;
}

/** What a reader is told, and the lines that make it happen. */
export interface ScenarioStep {
  readonly narration: Narration;
  readonly lines: readonly { readonly number: number; readonly text: string }[];
}

/** A scenario whose syntax is right. It is plain data. */
export interface Scenario {
  readonly title: Narration;
  /** What follows the word `cluster`. */
  readonly cluster: string;
  readonly steps: readonly ScenarioStep[];
}

interface Step {
  narration: Record<keyof Narration, string>;
  lines: ScenarioStep['lines'][number][];
}

const LENGTH_MAX = 200_000;

/** Throws a `ScenarioError` that names the first wrong line. */
export function parseScenario(source: string): Scenario {
  if (source.length > LENGTH_MAX) badSyntax(`a scenario has at most ${LENGTH_MAX} characters`);
  const title = { en: '', zh: '' };
  let cluster: string | null = null;
  const steps: Step[] = [];
  const newStep = (): Step => {
    steps.push({ narration: { en: '', zh: '' }, lines: [] });
    return steps[steps.length - 1];
  };

  function take(text: string, number: number): void {
    const [, isTitle, name, words] = /^(title )?(en|zh): *(.*)$/.exec(text) ?? [];
    const language = name as keyof Narration | undefined;
    const last = steps.at(-1);
    if (language !== undefined && isTitle) title[language] = words;
    else if (language !== undefined) {
      const { narration } = last?.lines.length === 0 ? last : newStep();
      // Chinese has no spaces between sentences.
      narration[language] += (language === 'en' && narration.en !== '' ? ' ' : '') + words;
    } else if (/^cluster( |$)/.test(text)) {
      if (cluster !== null || last?.lines.length || steps.length > 1) {
        badSyntax('a scenario has one line with its cluster, before all actions');
      }
      cluster = text.slice('cluster'.length).trim();
      parseSettings(cluster);
    } else {
      readLine(text);
      (last ?? newStep()).lines.push({ number, text });
    }
  }

  for (const [i, line] of source.split('\n').entries()) {
    const text = line.trim();
    try {
      if (text !== '' && !text.startsWith('#')) take(text, i + 1);
    } catch (error) {
      throw atLine(error, i + 1);
    }
  }
  return { title, cluster: cluster ?? '', steps };
}
