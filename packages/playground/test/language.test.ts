// How scenarios are read, and what their errors say.

import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { thrownBy } from '../../../scripts/testing/thrown.ts';
import { parseScenario, runScenario, ScenarioError } from '../src/index.ts';
import { CONDITIONS } from '../src/language/conditions.ts';
import { ACTIONS } from '../src/language/line.ts';
import { VALUES } from '../src/language/values.ts';

const errorOf = (act: () => unknown) => thrownBy(ScenarioError, act);

describe('reading a scenario', () => {
  it('finds the title, the cluster, and the steps in both languages', () => {
    const source = [
      ...['# A comment.', 'title en: Title', 'title zh: 标题', 'cluster primaries=1', ''],
      ...['en: One.', 'zh: 一。', 'en: Two.', 'zh: 二。', '  A> PING', 'en: Three.'],
    ];
    expect(parseScenario(source.join('\r\n'))).toEqual({
      title: { en: 'Title', zh: '标题' },
      cluster: 'primaries=1',
      steps: [
        {
          narration: { en: 'One. Two.', zh: '一。二。' },
          lines: [{ number: 10, text: 'A> PING' }],
        },
        { narration: { en: 'Three.', zh: '' }, lines: [] },
      ],
    });
  });

  it.each([
    ['explode A', "'explode A' is no action"],
    ['kill everything', 'the usage is: kill NODES'],
    ['wait a bit', 'the usage is: wait TIME, or: wait until CONDITION [within TIME]'],
    ['expect A is happy', "'A is happy' is no condition"],
    ['move 16384 to A keys', '16384'],
    ['A> GET "k', 'the quotes are not balanced'],
    ['A>', 'a command must follow A>'],
    [`kill ${'A '.repeat(600)}`, 'an action has at most 1000 characters'],
    ['cluster primaries=9', 'a playground has at most 16 nodes, not 18'],
    ['cluster timeout=2', "timeout must be from 100ms to 60000ms, not '2'"],
    ['cluster replicas=', "replicas must be from 0 to 16, not ''"],
    ['cluster colour=red', 'there is no setting or directive colour'],
    ['cluster port=7000', 'port cannot be changed'],
    ['cluster appendonly=perhaps', 'appendonly: '],
    ['cluster three', 'three is not NAME=VALUE'],
  ])('refuses %s', (line, message) => {
    const error = errorOf(() => parseScenario(`en: First.\n${line}`));
    expect(error).toMatchObject({ code: 'BAD_SYNTAX', line: 2 });
    expect(error.message).toContain(message);
  });

  it('refuses a cluster after an action', () => {
    expect(() => parseScenario('mark\ncluster seed=2')).toThrow('line 2: a scenario has one line');
  });
});

describe('a line that fails', () => {
  it.each([
    ['expect reply is 2', 'NOT_SO', 'expected: reply is 2, but it is "PONG"'],
    ['expect reply is not PONG', 'NOT_SO', 'but it is "PONG"'],
    ['expect reply has PING', 'NOT_SO', 'but it is "PONG"'],
    ['expect reply lacks ON', 'NOT_SO', 'but it is "PONG"'],
    ['expect reply matches ^O', 'NOT_SO', 'but it is "PONG"'],
    ['expect reply below 1', 'NOT_SO', 'but it is "PONG"'],
    ['expect keys A above 0', 'NOT_SO', 'but it is "0"'],
    ['expect keys A above $unknown', 'NOT_SO', 'but it is "0"'],
    ['expect A sees B fail', 'NOT_SO', 'but A sees B ok, replica'],
    ['expect A follows B', 'NOT_SO', 'but A is a primary'],
    ['expect B gives 5 to B', 'NOT_SO', 'but B gives 5 to A'],
    ['expect A ignores B', 'NOT_SO', 'but A knows B'],
    ['expect all are down', 'NOT_SO', 'but A is up'],
    [
      'wait until B is primary within 50ms',
      'NOT_SO',
      'but after 50 ms B is up, replica, ok, closed',
    ],
    ['keep elapsed below 20 for 1s', 'NOT_SO', 'expected: elapsed below 20, but after'],
    ['retry until reply is no within 300ms', 'NOT_SO', 'it is "PONG"'],
    ['expect reply matches (', 'BAD_SYNTAX', 'Invalid regular expression'],
    ['kill Q', 'NOT_POSSIBLE', 'there is no node Q'],
    ['wait until Q is up', 'NOT_POSSIBLE', 'there is no node Q'],
    ['failover A', 'NOT_POSSIBLE', 'A answers (error) ERR'],
    ['erase A data', 'NOT_POSSIBLE', 'A is running'],
    ['move 0 to B keys', 'NOT_POSSIBLE', 'B is a replica'],
    ['cancel', 'NOT_POSSIBLE', 'the tool is not running'],
    ['load 5001', 'NOT_POSSIBLE', 'at most 5000'],
    ['fill 100000 k bytes 1000', 'NOT_POSSIBLE', 'at most 32 MB'],
    ['wait 61min', 'NOT_POSSIBLE', 'the limit of 60min'],
  ])('%s', (line, code, message) => {
    const source = `cluster primaries=1 slotmesh-writable-delay-ms=0\nA> PING\n${line}\nA> ECHO never`;
    const error = errorOf(() => runScenario(source));
    expect(error).toMatchObject({ code, line: 3 });
    expect(error.message).toMatch(/^line 3: /);
    expect(error.message).toContain(message);
    expect(error.transcript).toMatch(/^A> PING\n {2}PONG\n/);
    expect(error.transcript).not.toContain('never');
  });
});

describe('docs/scenarios.md', () => {
  const page = readFileSync(new URL('../docs/scenarios.md', import.meta.url), 'utf8');

  it('has every action, condition and value', () => {
    const usages = [...ACTIONS, ...CONDITIONS, ...VALUES].map(({ usage }) => usage);
    expect(usages.filter((usage) => !page.includes(`\`${usage.replaceAll('|', '\\|')}\``))).toEqual(
      [],
    );
  });

  it('has an example that holds', () => {
    expect(runScenario(page.split(/```(?:text)?/)[1])).toContain('✓ reply is 1');
  });
});
