// How a command is declared.

import type { LineValues } from '@slotmesh/memory-host';
import { type Kind, phrase } from './grammar.ts';
import type { Stage } from './stage.ts';

/** Lines for the transcript, or the stage on which the script goes on. */
type Outcome = readonly string[] | Stage | undefined;

export type Action = (stage: Stage) => Outcome;

export type Commands = Readonly<Record<string, Kind<Action>>>;

export function command<const P extends readonly (string | Kind<unknown>)[]>(
  parts: P,
  run: (stage: Stage, ...values: LineValues<P>) => Outcome,
): Kind<Action> {
  return phrase(
    parts,
    (...values): Action =>
      (stage) =>
        run(stage, ...values),
  );
}
