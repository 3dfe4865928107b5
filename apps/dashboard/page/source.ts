import type { Action, ActionResult, Update } from '@slotmesh/observer';

/**
 * Where the page gets its view, and sends its actions: a server, or an observer in the same tab.
 * The page has no clock. Its time is that of the last update, so a source may slow time down or stop it.
 */
export interface Source {
  /**
   * Delivers updates until the returned function is called. The first update is whole.
   * `onLost` marks the view as stale until the next update.
   */
  subscribe(onUpdate: (update: Update) => void, onLost: () => void): () => void;
  /** Never rejects. */
  act(action: Action): Promise<ActionResult>;
}
