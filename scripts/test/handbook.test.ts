// The handbook: its two languages agree, its numbers are those of the code, and its scenarios do what they say.

import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseScenario, runScenario } from '@slotmesh/playground';
import { describe, expect, test } from 'vitest';
import { scenarioOf, targetOf } from '../../docs/.vitepress/links.ts';
import * as bus from '../../packages/cluster-bus/src/layout.ts';
import * as failover from '../../packages/failover/src/limits.ts';
import * as gossip from '../../packages/gossip/src/state/limits.ts';
import { DEFAULT_PROXY_SETTINGS } from '../../packages/proxy-core/src/settings/settings.ts';
import { limitsOf } from '../../packages/slot-migration/src/coordinator/limits.ts';
import { CLOCK_RATE_SAFETY } from '../../packages/topology/src/timing.ts';

const docs = fileURLToPath(new URL('../../docs', import.meta.url));
const read = (file: string) => readFileSync(join(docs, file), 'utf8');
const FOLDERS = { en: 'handbook', zh: 'zh/handbook' };
const LANGUAGES = ['en', 'zh'] as const;

/** The answers of the chapters that the first page lists, in their order. */
function answersIn(folder: string) {
  const chapters = read(`${folder}/README.md`).matchAll(/^\| \[.+?\]\((.+?)\)/gm);
  return [...chapters].flatMap(([, chapter]) => {
    const page = `${folder}/${chapter}`;
    const sections = read(page).split(/^## /m).slice(1);
    return sections.map((text) => ({
      number: Number.parseInt(text, 10),
      text,
      links: [...text.matchAll(/\[([^\]]+)\]\(([^)]+)\)/g)].map(([, label, link]) => ({
        label,
        scenario: scenarioOf(page, link),
        target: neutralTarget(page, link),
      })),
    }));
  });
}

/** A link to another question is its number, because the anchor depends on the language. */
function neutralTarget(page: string, link: string) {
  const [path, anchor = ''] = link.split('#');
  const file = targetOf(page, path || posix.basename(page));
  const isQuestion = posix.dirname(file) === posix.dirname(`docs/${page}`);
  return isQuestion ? `question ${Number.parseInt(anchor, 10)}` : `${file}#${anchor}`;
}

const answers = { en: answersIn(FOLDERS.en), zh: answersIn(FOLDERS.zh) };
const scenarios = new Map(
  readdirSync(join(docs, 'handbook/scenarios')).map((file) => [
    posix.basename(file, '.txt'),
    read(`handbook/scenarios/${file}`),
  ]),
);

describe('the answers', () => {
  test.each(LANGUAGES)('in %s are those to the questions 1 to 60', (language) => {
    const numbers = answers[language].map(({ number }) => number);
    expect(numbers).toEqual(Array.from({ length: 60 }, (_, i) => i + 1));
  });

  test('have the same links, scenarios and quoted names in both languages', () => {
    const [english, chinese] = LANGUAGES.map((language) =>
      answers[language].map(({ number, text, links }) => ({
        number,
        targets: links.map(({ target }) => target).sort(),
        names: text.match(/`[^`]+`/g)?.sort(),
      })),
    );
    expect(chinese).toEqual(english);
  });

  test('each link to a rule in the sources', () => {
    const isRule = ({ target }: { target: string }) => /^packages\/.*\/src\/.*\.ts#$/.test(target);
    expect(answers.en.filter(({ links }) => !links.some(isRule))).toEqual([]);
  });

  test.each(LANGUAGES)('in %s offer every scenario, under its title', (language) => {
    const offered = answers[language]
      .flatMap(({ links }) => links)
      .flatMap(({ scenario, label }) => (scenario === null ? [] : [`${scenario}: ${label}`]));
    const titles = [...scenarios].map(
      ([name, text]) => `${name}: ${parseScenario(text).title[language]}`,
    );
    expect(new Set(offered)).toEqual(new Set(titles));
  });

  const grouped = (value: number) => value.toLocaleString('en');
  const migration = limitsOf({ seeds: [] });
  test.each([
    [1, `${grouped(bus.BITMAP_BYTES)} of the [header's ${grouped(bus.HEADER_BYTES)} bytes]`],
    [8, `${CLOCK_RATE_SAFETY} node timeouts`],
    [11, `${bus.GOSSIP_BYTES} bytes about each`],
    [15, `${failover.leaseHoldMs(1)} node timeouts`],
    [16, `is ${failover.ELECTION_DELAY_MS} ms for the news`],
    [16, `up to ${failover.ELECTION_JITTER_MS} ms at random`],
    [16, `${failover.RANK_DELAY_MS / 1000} s for each replica`],
    [16, `after ${failover.electionRetryMs(0) / 1000} s at the earliest`],
    [25, `${migration.keysPerMigrate} keys by default`],
    [26, `retries for ${migration.patienceMs / 1000} s`],
    [34, `retries commands for ${DEFAULT_PROXY_SETTINGS.retrySeconds} s`],
    [57, `starts at ${gossip.RECONNECT_PAUSE_MS_MIN} ms`],
    [57, `doubles up to ${gossip.RECONNECT_PAUSE_MS_MAX / 1000} s`],
  ])('take numbers from the code: %i says "%s"', (number, words) => {
    expect(answers.en[number - 1].text).toContain(words);
  });
});

describe.each([...scenarios])('the scenario %s', (_, text) => {
  test('tells each step in both languages', () => {
    for (const { narration } of parseScenario(text).steps) {
      expect(narration.en).toMatch(/[a-z]{3}/);
      expect(narration.zh).toMatch(/\p{Script=Han}/u);
    }
  });

  test('does what it says', () => {
    // A line whose claim is false throws.
    expect(runScenario(text)).toContain('✓');
  });
});
