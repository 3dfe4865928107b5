// The actions that let time pass, look at the cluster, and check claims.

import { notPossible, ScenarioError } from '../errors.ts';
import { CONDITION, type Condition } from './conditions.ts';
import type { Effect } from './faults.ts';
import { type Rule, rulesWith, wordKind } from './grammar.ts';
import { N, TIME } from './kinds.ts';
import type { Stage, Task } from './stage.ts';
import { VALUE } from './values.ts';

const PATIENCE_MS = 60_000;
const RETRY_EVERY_MS = 100;
const SPEED_MIN = 0.001;
const SPEED_MAX = 100;
const VARIABLES_MAX = 100;

const rule = rulesWith({ CONDITION, N, TIME, VALUE, NAME: wordKind('[a-z]\\w*') });

export const EXPECTATIONS: readonly Rule<Effect>[] = [
  rule('wait TIME', (stage, forMs) => stage.wait(forMs)),
  rule('wait until CONDITION [within TIME]', function* (stage, condition, limitMs = PATIENCE_MS) {
    const startMs = stage.world.time.nowMs;
    yield* stage.until(() => condition.objection() === null, limitMs);
    judge(stage, condition, startMs);
  }),
  rule('expect CONDITION', (stage, condition) => judge(stage, condition, stage.world.time.nowMs)),
  rule('keep CONDITION for TIME', function* (stage, condition, forMs) {
    const startMs = stage.world.time.nowMs;
    yield* stage.until(() => condition.objection() !== null, forMs);
    judge(stage, condition, startMs, 'for');
  }),
  rule('retry until CONDITION [within TIME]', retry),
  rule('mark', (stage) => stage.mark()),
  rule('remember NAME VALUE', ({ variables }, name, value) => {
    if (variables.size === VARIABLES_MAX && !variables.has(name)) {
      notPossible(`a playground remembers at most ${VARIABLES_MAX} values`);
    }
    variables.set(name, value);
  }),
  rule('show VALUE', ({ terminal }, value) =>
    terminal.print('reply', value.trimEnd() || '(empty)'),
  ),
  rule('speed N', (stage, speed) => {
    if (speed < SPEED_MIN || speed > SPEED_MAX) {
      notPossible(`the speed must be from ${SPEED_MIN} to ${SPEED_MAX}`);
    }
    stage.speed = speed;
  }),
];

/** Prints a condition that holds, and throws for one that does not. */
function judge(
  { world, terminal }: Stage,
  condition: Condition,
  startMs: number,
  word = 'after',
): void {
  const objection = condition.objection();
  const elapsedMs = world.time.nowMs - startMs;
  if (objection !== null) {
    const when = elapsedMs === 0 ? '' : `after ${elapsedMs} ms `;
    throw new ScenarioError('NOT_SO', `expected: ${condition.text}, but ${when}${objection}`);
  }
  terminal.print('passed', condition.text + (elapsedMs === 0 ? '' : ` (${word} ${elapsedMs} ms)`));
}

/** Repeats the last command. Only the last reply is printed. */
function* retry(stage: Stage, condition: Condition, limitMs = PATIENCE_MS): Task {
  const { terminal, world } = stage;
  const startMs = world.time.nowMs;
  const first = terminal.last;
  let exchange = first;
  while (condition.objection() !== null && world.time.nowMs < startMs + limitMs) {
    yield* stage.wait(RETRY_EVERY_MS);
    exchange = terminal.send(first.request, 'never');
    yield () => exchange.reply !== undefined;
  }
  if (exchange !== first && exchange.reply !== undefined) terminal.printReply(exchange.reply);
  judge(stage, condition, startMs);
}
