// Two runs of a restore or of a rewind of some keys, of which the later one takes over if they may write the same keys.

import { describe, expect, it } from 'vitest';
import { covers, mayOverlap } from '../../src/backup/run-scope.ts';
import { isToolKey, RUNS_KEY } from '../../src/backup/staging.ts';
import { Folder } from '../admin/folder.ts';
import { Killed, type Site } from '../admin/site.ts';
import { primaries, range, until } from './joined.ts';
import { protectedStore } from './protected.ts';
import { rewind } from './rewind-tool.ts';

/** They travel in several batches. */
const KEYS = range(60).map((i) => `k:${i}`);

/** Gives each key a value that begins with the letter, and returns a time at which they have it. */
function fill(site: Site, letter: string, keys = KEYS) {
  for (const key of keys) site.ask('SET', key, letter.repeat(100_000));
  site.servers.advance(20);
  const atMs = Math.floor(site.servers.nodes[0].wallMs);
  site.servers.advance(20);
  return { atMs };
}

function scene() {
  const site = protectedStore(1, { 'slotmesh-secret-file': '' });
  site.seed = primaries(site)[0];
  const [a, b] = [fill(site, 'A'), fill(site, 'B')];
  fill(site, 'C');
  return { site, a, b };
}

const lettersOf = (site: Site) =>
  [...new Set(KEYS.map((key) => site.ask('GETRANGE', key, '0', '0')))].sort().join('');
const marksOf = (site: Site) => String(site.ask('HVALS', RUNS_KEY));

const isDataWrite = ([name, key]: readonly unknown[]) =>
  /^M?SET$/.test(String(name)) && !isToolKey(Buffer.from(key as string));

/** Runs `act` when the first batch of values has arrived, and the tool waits for its replies. */
function afterBatch(site: Site, act: () => void) {
  let hasActed = false;
  return (sent: readonly unknown[]) => {
    if (hasActed || !isDataWrite(sent)) return;
    hasActed = true;
    until(site, () => lettersOf(site) === 'AC');
    act();
  };
}

it.each([
  [{ match: 'k*' }, { match: 'k:*' }, true, true],
  [{ match: 'k:*' }, { match: 'k*' }, true, false],
  [{ match: 'k*x' }, { match: 'k:*' }, true, false],
  [{ match: 'a:*' }, { match: 'b:*' }, false, false],
  [{ match: 'k:1' }, { match: 'k:10' }, false, false],
  [{ match: '*0' }, { match: 'k:10' }, true, true],
  [{ match: '\\k*' }, { match: '[jk]:*' }, true, false],
  [{ match: 'k:*:a' }, { match: 'k:*:b' }, false, false],
  [{ match: 'k:[0-4]*' }, { match: 'k:[^0-4]*' }, false, false],
  [{ match: 'k:?' }, { match: 'k:??*' }, false, false],
  [{ match: '*a*' }, { match: '*b*' }, true, false],
  [{ match: 'a*é' }, { match: '*b??' }, true, false],
  [{ database: 1 }, { database: 2 }, false, false],
  [{ database: 1 }, { match: 'k*' }, true, false],
  [{ match: '*' }, { database: 1, missingOnly: true }, true, true],
  [{ missingOnly: true }, { match: 'k*' }, true, false],
])('%j and %j may overlap: %s; the first covers the second: %s', (a, b, overlaps, isCovered) => {
  expect([mayOverlap(a, b), mayOverlap(b, a), covers(a, b)]).toEqual([
    overlaps,
    overlaps,
    isCovered,
  ]);
});

it.each([
  ['k*', false],
  ['k:?*', true],
])('a rewind of %s stops one of k:*, whose mark stays: %s', (match, stays) => {
  const { site, a, b } = scene();
  const onSent = afterBatch(site, () => rewind(site, { until: b, match }));
  expect(() => rewind(site, { until: a, match: 'k:*', onSent })).toThrow('another run');
  expect(lettersOf(site)).toBe('B');
  expect(marksOf(site).includes("--match 'k:*'")).toBe(stays);
  rewind(site, { until: a, match: 'k:*' });
  expect([lettersOf(site), marksOf(site)]).toEqual(['A', '']);
});

it('a rewind gives all its keys although another one has run between its plan and its mark', () => {
  const { site, a } = scene();
  const c = fill(site, 'C');
  fill(site, 'D', KEYS.slice(30));
  let hasRun = false;
  const onSent = ([name]: readonly unknown[]) => {
    if (hasRun || name !== 'HDEL') return;
    hasRun = true;
    rewind(site, { until: a, match: 'k*' });
  };
  rewind(site, { until: c, match: 'k:*', onSent });
  expect([hasRun, lettersOf(site)]).toEqual([true, 'C']);
});

it('a restore stops a rewind', () => {
  const { site, a } = scene();
  const folder = new Folder();
  site.operate({ name: 'backup', folder });
  const restore = () => site.operate({ name: 'restore', folder }, { replaceKeys: true });
  const onSent = afterBatch(site, restore);
  expect(() => rewind(site, { until: a, match: 'k:*', onSent })).toThrow('another run');
  expect(lettersOf(site)).toBe('C');
  expect(marksOf(site)).toContain("--match 'k:*'");
});

describe.each(['a whole rewind', 'a rewind of some keys', 'a restore'])('after %s', (rival) => {
  /** `pause` lets the rival give all keys the letter B. */
  function pausedScene() {
    const { site, a } = scene();
    const [b, folder] = [fill(site, 'B'), new Folder()];
    site.operate({ name: 'backup', folder });
    fill(site, 'C');
    let hasPaused = false;
    const pause = (): void => {
      if (hasPaused) return;
      hasPaused = true;
      site.servers.advance(1000);
      if (rival === 'a restore') site.operate({ name: 'restore', folder }, { replaceKeys: true });
      else rewind(site, { until: b, ...(rival !== 'a whole rewind' && { match: 'k*' }) });
    };
    return { site, command: { until: a, match: 'k:*' }, pause };
  }

  it('a rewind that was paused while it sent a batch writes nothing', () => {
    const { site, command, pause } = pausedScene();
    const beforeSend = (commands: readonly (readonly unknown[])[]) => {
      if (commands.some(isDataWrite)) pause();
    };
    expect(() => rewind(site, { ...command, beforeSend })).toThrow('another run');
    expect(lettersOf(site)).toBe('B');
  });

  it('a rewind that was paused while it read its mark writes nothing', () => {
    const { site, command, pause } = pausedScene();
    let hasWritten = false;
    const onSent = (sent: readonly unknown[]) => {
      hasWritten ||= isDataWrite(sent);
      if (hasWritten && sent[0] === 'HGETALL') pause();
    };
    expect(() => rewind(site, { ...command, onSent })).toThrow('another run');
    expect(lettersOf(site)).toBe('B');
  });
});

it('a restore that was paused while it saved its position writes nothing after a rewind', () => {
  const { site, a } = scene();
  const folder = new Folder();
  site.operate({ name: 'backup', folder });
  site.onChange = () => {
    if (!/"keys":[1-9]/.test(String(site.ask('GET', 'slotmesh:restore')))) return;
    site.onChange = () => undefined;
    site.servers.advance(1000);
    rewind(site, { until: a });
  };
  const restore = () => site.operate({ name: 'restore', folder }, { replaceKeys: true });
  expect(restore).toThrow('another run');
  expect([lettersOf(site), site.ask('KEYS', 'slotmesh:*')]).toEqual(['A', []]);
});

it("a whole rewind removes the tools' own keys, and does not count them", () => {
  const { site } = scene();
  const c = fill(site, 'C');
  site.ask('HSET', RUNS_KEY, 'ab-1-2 active', '1');
  site.ask('SET', 'slotmesh:restore:keep:{06S}', '1');
  rewind(site, { until: c });
  expect(site.lines[0]).toContain('0 change and 0 go');
  expect(site.ask('KEYS', 'slotmesh:*')).toEqual([]);
});

it('a killed restore blocks no rewind, and starts over after it', () => {
  const { site, a } = scene();
  const folder = new Folder();
  site.operate({ name: 'backup', folder });
  const restore = () => site.operate({ name: 'restore', folder }, { replaceKeys: true });
  site.onChange = () => {
    if (/"keys":[1-9]/.test(String(site.ask('GET', 'slotmesh:restore')))) throw new Killed();
  };
  expect(restore).toThrow(Killed);
  site.onChange = () => undefined;
  rewind(site, { until: a, match: 'k:*' });
  expect(lettersOf(site)).toBe('A');
  expect(restore()?.outcome).toBe('done');
  expect([lettersOf(site), site.ask('KEYS', 'slotmesh:*')]).toEqual(['C', []]);
});
