// Users and libraries of functions that are the same on all nodes (`cluster-sync-users`, `cluster-sync-functions`).

import type { InfoField } from '@slotmesh/metrics';
import type { DefinitionKind } from '../sessions/session.ts';
import type { ClusterSettingsPort } from './cluster-settings-port.ts';

export type { DefinitionKind };

/** The definitions of one kind that the cluster keeps equal. Names and texts have a character per byte. */
export interface SharedDefinitions {
  /** The names of those that exist, also if this node could not load them. */
  readonly names: readonly string[];
  /** Whether a definition of this name exists, or has been deleted. */
  knows(name: string): boolean;
  /** See {@link DefinitionStore.formerText}. @internal */
  formerText?(name: string): string | null;
  /** Records changes that the caller is about to make; null deletes. Returns why they must not be made, or null. */
  record(changes: ReadonlyMap<string, string | null>): string | null;
}

/** What commands need of the definitions that a cluster keeps equal. */
export interface DefinitionsPort {
  /** The node has started, and may still have definitions that the cluster has deleted. Clients get LOADING. */
  readonly isComparing: boolean;
  /** Null while that kind is not kept equal. */
  shared(kind: DefinitionKind): SharedDefinitions | null;
  /** @internal */
  readonly settings?: ClusterSettingsPort;
  /** Whether this node can begin to store users and settings. @internal */
  readonly isStorable?: boolean;
  /** This node takes part in the founding of a cluster. @internal */
  founding?(): void;
  /** This node joins a cluster, which says whether it stores its users and settings. @internal */
  endStoring?(): void;
  /**
   * The files of this node's configuration now have its present users, or its present settings. With `isLoaded` the node has read them
   * from there, so they are the operator's edit. @internal
   */
  written?(kinds: readonly ('users' | 'settings')[], isLoaded?: boolean): void;
  /** For CLUSTER INFO. */
  fields(): InfoField[];
}

/** What a node has loaded of one kind of definitions. */
export interface DefinitionStore {
  /** Whether {@link apply} may be called now. */
  readonly isWritable: boolean;
  /** The text of each definition by its name. */
  list(): ReadonlyMap<string, string>;
  /** Its text before the last change, if another node has made that change. @internal */
  formerText?(name: string): string | null;
  /** Whether every server has this definition unless it is told otherwise. Missing: there is none. */
  isBuiltIn?(name: string, text: string): boolean;
  /**
   * Loads these definitions and deletes those without a text. Other names stay. Where two exclude each other, the earlier one is
   * loaded. Returns the reason for each that was not loaded.
   */
  apply(wanted: ReadonlyMap<string, string | null>): ReadonlyMap<string, string>;
}
