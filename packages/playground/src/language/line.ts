// Reads one line of a scenario or of the console: a command for a node or the proxy, or an action.

import { splitArguments } from '@slotmesh/conf-file';
import { shortened } from '../bounds.ts';
import { badSyntax } from '../errors.ts';
import { PROXY } from '../world/world.ts';
import { CONDITIONS } from './conditions.ts';
import { EXPECTATIONS } from './expectations.ts';
import { type Effect, FAULTS } from './faults.ts';
import { type Bound, type Rule, readBy, rulesWith } from './grammar.ts';
import { OPERATIONS } from './operations.ts';
import type { Stage, Task } from './stage.ts';
import { VALUES } from './values.ts';

const COMMAND = new RegExp(`^([A-Z]|${PROXY})(?::([1-9]))?( -c)?([>&]) *(.*)$`, 's');
const COMMAND_LENGTH_MAX = 65_536;
/** Matching an action takes more than linear time. */
const ACTION_LENGTH_MAX = 1000;
/** These print their own result in place of their line. */
const SILENT = /^(expect|keep|retry|wait until|mark|remember|speed)\b/;

export const ACTIONS: readonly Rule<Effect>[] = [
  ...FAULTS,
  ...OPERATIONS,
  ...EXPECTATIONS,
  rulesWith({})('help', ({ terminal }) => terminal.print('reply', helpText())),
];

/** Throws a `ScenarioError` if the line is not part of the language. */
export function readLine(text: string): Bound<Task> {
  const act = readCommand(text) ?? readAction(text);
  return function* (stage) {
    if (!SILENT.test(text)) stage.terminal.print('input', text);
    const task = act(stage);
    if (task) yield* task;
  };
}

function readCommand(text: string): Bound<Task> | undefined {
  const [, target, session = 1, follows, prompt, rest] = COMMAND.exec(text) ?? [];
  if (target === undefined) return undefined;
  if (rest.length > COMMAND_LENGTH_MAX)
    badSyntax(`a command has at most ${COMMAND_LENGTH_MAX} characters`);
  const words = splitArguments(rest) ?? badSyntax('the quotes are not balanced');
  if (words.length === 0) badSyntax(`a command must follow ${text}`);
  return function* (stage: Stage) {
    const command = words.map((word) => stage.expand(word));
    const request = { target, session: Number(session), followsRedirects: !!follows, command };
    const exchange = stage.terminal.send(request, prompt === '>' ? 'now' : 'later');
    if (prompt === '>') yield () => exchange.reply !== undefined;
  };
}

function readAction(text: string): Bound<Effect> {
  if (text.length > ACTION_LENGTH_MAX)
    badSyntax(`an action has at most ${ACTION_LENGTH_MAX} characters`);
  const bound = readBy(ACTIONS, text);
  if (bound !== undefined) return bound;
  const usages = usagesOf(text);
  if (usages.length > 0) return badSyntax(`the usage is: ${usages.join(', or: ')}`);
  return badSyntax(
    `'${shortened(text, 80)}' is no action. A command begins with its target, as in A> PING`,
  );
}

/** The usages of the actions that begin with the same word as the text. */
function usagesOf(text: string): string[] {
  const [verb] = text.split(' ');
  return ACTIONS.map(({ usage }) => usage).filter((usage) =>
    usage.split(' ')[0].split('|').includes(verb),
  );
}

/** Whether a typed text is meant as a whole line, and not as a command for the selected target. */
export function isWholeLine(text: string): boolean {
  return COMMAND.test(text) || usagesOf(text).length > 0;
}

function helpText(): string {
  const list = (rules: readonly Rule<unknown>[]): string =>
    rules.map(({ usage }) => `\n  ${usage}`).join('');
  return [
    'Commands:\n  A> GET k       to node A\n  A -c> GET k    follows redirections\n  proxy> GET k',
    '  A:2& BLPOP k 0   on a second connection, without waiting',
    `Actions:${list(ACTIONS)}`,
    `Conditions:${list(CONDITIONS)}`,
    `Values:${list(VALUES)}`,
    'NODES: A C-E, all.  LINKS: A>B, A,D<>others.  SLOTS: 0-99 200.  TIME: 250ms, 3s, 1.5NT.',
  ].join('\n');
}
