// The model of S16, and which runs get an incident of the operator. mutants/operator.ts has the faults that whole runs find.

import { expect, test } from 'vitest';
import { Tally } from '../src/history/exemptions.ts';
import { optionsWith, stream } from '../src/index.ts';
import { editFilesAmongFaults } from '../src/recommended-runs/operator/among-faults.ts';
import { OPERATOR_INCIDENTS } from '../src/recommended-runs/operator/incidents.ts';
import { HISTORY_LENGTH } from '../src/recommended-runs/operator/resets.ts';
import { RevocationWatch } from '../src/recommended-runs/operator/revocation-watch.ts';

const LOGIN = { user: 'default', password: 'old' };
const SAVED_AFTER_MS = 2000;

/** A node that has learned of a revocation at time 0. */
function learned(savedAfterMs = SAVED_AFTER_MS, hasEntry = true) {
  const world = { nowMs: 0, history: { tally: new Tally() } };
  let line = 'old';
  const users = {
    get: () => ({ line }),
    authenticate: (_: string, password: string) => (password === line ? {} : null),
  };
  const table = { isSaved: false, knows: () => hasEntry };
  const server = { config: { users }, cluster: { definitions: { shared: () => table } } };
  const node = { index: 1, isUp: true, server, disk: { read: () => null } };
  const watch = new RevocationWatch(world);
  const give = (password: string): void => {
    line = password;
    watch.settled(node);
  };
  watch.revoke(LOGIN, [node], savedAfterMs);
  give('new');
  const save = (): void => {
    hasEntry = true;
    table.isSaved = true;
    watch.settled(node);
    table.isSaved = false;
  };
  const excused = () => [...world.history.tally.excused];
  return { world, node, watch, give, save, excused };
}

test('a node must not accept a login again that it has begun to refuse', () => {
  const { give } = learned();
  give('newer');
  expect(() => give('old')).toThrow('1 accepts the revoked login default old again');
});

test('a restart excuses that only before the revocation can have been saved', () => {
  const [early, late] = [learned(), learned()];
  early.world.nowMs = SAVED_AFTER_MS - 1;
  late.world.nowMs = SAVED_AFTER_MS;
  for (const { watch, node } of [early, late]) watch.stopped(node);
  expect(() => early.give('old')).not.toThrow();
  expect(early.excused()).toEqual([['S16 unsaved-revocation', 1]]);
  expect(() => late.give('old')).toThrow('again');
});

test.each([SAVED_AFTER_MS, Infinity])('no stop excuses a saved revocation (limit: %d)', (ms) => {
  const { watch, node, give, save } = learned(ms);
  save();
  watch.stopped(node);
  expect(() => give('old')).toThrow('again');
});

test.each(['stopped', 'losingFiles'])('the exemption for %s ends with a save', (event) => {
  const { watch, node, give, save } = learned();
  watch[event](node);
  save();
  expect(() => give('old')).toThrow('again');
});

test('a node without an entry for the user may get the login from its members, until it has saved one', () => {
  const [blank, taught] = [learned(SAVED_AFTER_MS, false), learned(SAVED_AFTER_MS, false)];
  blank.give('old');
  expect(blank.excused()).toEqual([['S16 unsaved-revocation', 1]]);
  taught.save();
  expect(() => taught.give('old')).toThrow('again');
});

test('the loss of the data alone excuses nothing', () => {
  const { watch, node, give } = learned();
  node.disk.read = () => new Uint8Array(1);
  watch.losingFiles(node);
  expect(() => give('old')).toThrow('again');
});

test('a node that has lost its folder learns anew, once', () => {
  const { watch, node, give, save, excused } = learned();
  save();
  watch.losingFiles(node);
  give('old');
  expect(excused()).toEqual([['S16 lost-revocation', 1]]);
  give('new');
  expect(() => give('old')).toThrow('again');
});

test('so does a node that was reset, but not one that has refused the reset', () => {
  const [reset, refused] = [learned(), learned()];
  for (const [i, { watch, node, save }] of [reset, refused].entries()) {
    save();
    watch.executed(node, { kind: 'reset' }, { ok: i === 0 });
  }
  reset.give('old');
  expect(reset.excused()).toEqual([['S16 lost-revocation', 1]]);
  expect(() => refused.give('old')).toThrow('again');
});

test('seeds draw each incident of the operator, as the second of two', () => {
  const names = OPERATOR_INCIDENTS.map(({ name }) => name);
  const drawn = Array.from(
    { length: 200 },
    (_, seed) => optionsWith(seed, { recommended: true }).incidents ?? [],
  ).filter((incidents) => incidents.some((name) => names.includes(name)));
  expect(new Set(drawn.map(([, last]) => last))).toEqual(new Set(names));
  expect(drawn.filter(([first, , third]) => names.includes(first) || third)).toEqual([]);
});

test('no incident may follow one of the operator', () => {
  const settings = { recommended: true, incidents: ['two-tools', 'no-room'] };
  expect(() => optionsWith(1, settings)).toThrow("'two-tools' sets clocks, so it must be the last");
});

test('the faults never give the history the length that the incident `reset` sets by a flag', () => {
  const sent = [];
  const node = {
    ...{ isUp: true, isServing: true, pod: { directives: {} } },
    send: ([command]) => sent.push(...command),
    server: {
      cluster: { definitions: { settings: { isStored: true } } },
      config: { users: { authenticate: () => null } },
    },
  };
  const world = { history: { isHealed: false }, options: {} };
  const story = editFilesAmongFaults(
    { world, pods: { all: [node], active: [node] } },
    stream(1, ''),
  );
  for (let step = 0; step < 100; step++) {
    story.next();
    sent.push(...Object.values(node.pod.directives));
  }
  expect(sent).toContain(HISTORY_LENGTH.name);
  expect(sent).not.toContain(HISTORY_LENGTH.other);
});
