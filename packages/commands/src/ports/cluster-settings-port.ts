// The settings that a cluster stores for all its nodes.

import type { ConfigSetOutcome } from './config-outcome.ts';

/** A directive whose value a command, a flag or a preset has set. */
export interface SettingRow {
  readonly name: string;
  readonly value: string;
  /** `command`, `flag` or `preset`. With `cluster-` before it, the cluster has stored the value. */
  readonly origin: string;
  /** Unix time of a stored value, or else 0. */
  readonly atMs: number;
  readonly isShared: boolean;
}

/** A method that returns a string or null returns why it has refused. */
export interface ClusterSettingsPort {
  readonly isStored: boolean;
  /** Why {@link set} must not be called now, or null. */
  readonly refusal: string | null;
  /** Has the cluster store its users, functions and settings. It takes this node's values of these directives, unless it has others. */
  begin(names: readonly string[]): string | null;
  /** The founders' flags for these directives differ, so each node keeps its own. With `user`, the founding stores nothing. */
  keepApart?(names: readonly string[]): string | null;
  /** CONFIG SET at this node. The cluster stores the shared directives, and `requirepass`. */
  set(
    pairs: readonly (readonly [name: string, value: string])[],
    isLocal: boolean,
  ): ConfigSetOutcome;
  /** Names the first of these that is no shared directive. */
  problemOf(names: readonly string[]): string | null;
  /** Gives shared directives their defaults. */
  reset(names: readonly string[]): string | null;
  /** The values that {@link reset} would give these shared directives. */
  defaultsOf?(names: readonly string[]): string[];
  list(): SettingRow[];
  /** The directives that would have another value after a restart. */
  unsaved(): string[];
}
