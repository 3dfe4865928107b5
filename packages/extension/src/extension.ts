import type { Command } from './command.ts';
import type { ValueType } from './value-type.ts';

/** What a server loads. It is trusted code, with all rights of the process. */
export interface Extension {
  /** The version of this package's interface. A server refuses one that it does not know. {@link defineExtension} raises it where needed. */
  readonly apiVersion: 1;
  /** Letters, digits, `-` and `_`. MODULE LIST, INFO and errors show it. */
  readonly name: string;
  /** A whole number for MODULE LIST; 1 by default. */
  readonly version?: number;
  /** An ACL category for all its commands: `json` allows the rule `+@json`. */
  readonly category?: string;
  readonly commands: readonly Command[];
  /** All types that the commands use. */
  readonly types?: readonly ValueType[];
  /** What its commands understand, and earlier versions did not. Replicas announce these names. @internal */
  readonly features?: readonly string[];
}

/** Completes an extension. A file for `loadmodule` exports it as its default. */
export function defineExtension(extension: Omit<Extension, 'apiVersion'>): Extension {
  // A server that knows only 1 would store the values without their versions.
  const hasVersions = extension?.types?.some?.(
    (type) => Number.isInteger(type?.version) && Number(type.version) <= 31,
  );
  return { apiVersion: (hasVersions ? 2 : 1) as 1, ...extension };
}
