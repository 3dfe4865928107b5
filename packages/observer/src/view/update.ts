// How a view travels: whole at first, and then as changes.

import type { History, Present, View } from './view.ts';

/** The first update that a subscriber gets is `whole`. A later one may be whole too. */
export type Update =
  | { readonly kind: 'whole'; readonly view: View }
  | {
      readonly kind: 'change';
      readonly atMs: number;
      readonly replace: Partial<Present>;
      readonly append: Partial<History>;
    };

/** The entries that a view keeps. Older ones are dropped. */
export const HISTORY_MAX: Readonly<Record<keyof History, number>> = {
  totals: 600,
  loads: 60,
  heat: 120,
  events: 500,
  slowCommands: 100,
};

/** The view before the first update. */
export const EMPTY_VIEW: View = {
  atMs: 0,
  health: { status: 'connecting', problem: null, findings: [] },
  nodes: [],
  shards: [],
  migrations: [],
  heatAdvice: null,
  allowsActions: false,
  proposal: null,
  operation: null,
  totals: [],
  loads: [],
  heat: [],
  events: [],
  slowCommands: [],
};

/** Returns the view after an update. A part that has not changed is the same object as before. */
export function applyUpdate(view: View, update: Update): View {
  if (update.kind === 'whole') return update.view;
  const appended = <Name extends keyof History>(name: Name): History[Name] => {
    const added = update.append[name];
    if (added === undefined) return view[name];
    return [...view[name], ...added].slice(-HISTORY_MAX[name]) as unknown as History[Name];
  };
  return {
    ...view,
    ...update.replace,
    atMs: update.atMs,
    totals: appended('totals'),
    loads: appended('loads'),
    heat: appended('heat'),
    events: appended('events'),
    slowCommands: appended('slowCommands'),
  };
}
