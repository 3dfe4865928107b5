// What the server has to know of scripts and functions. The folder `scripting` implements it, and needs the server in turn.

import type { Command } from '@slotmesh/command-table';
import type { Arguments } from '@slotmesh/resp';
import type { CodeLoad } from '../dataset/code-load.ts';
import type { QueuedCommands } from '../sessions/transaction.ts';

/** A script or a function that runs for long, in parts. */
export interface PausedScript {
  /** The time that its commands see, Unix milliseconds. */
  readonly nowMs: number;
  readonly isFunction: boolean;
}

export interface ScriptHost {
  /** Null if there is none. */
  readonly paused: PausedScript | null;
  readonly libraries: { readonly size: number; readonly changeCount: number };
  /** The code of the libraries of functions, a character per byte. */
  readonly libraryCodes: readonly string[];
  /** The code of the scripts of SCRIPT LOAD, in the same form. */
  readonly scriptCodes: readonly string[];

  /** EVAL, FCALL and the like with the flags that their script has declared: the checks before a command follow those. */
  declared(command: Command, args: Arguments): Command;

  /** A script that is paused ends with this error. Nothing happens if there is none. */
  stop(refusal: string): void;

  /** Takes these libraries in place of those that there are. Returns why that is not possible, or null. */
  replaceLibraries(codes: readonly string[]): string | null;

  /** Loads scripts as SCRIPT LOAD does. Those that do not compile are left out: their clients get NOSCRIPT. */
  addScripts(codes: readonly string[]): void;

  /** Begins to load the scripts and libraries of a file. */
  loadCode(): CodeLoad;

  /** EXEC waits for a script: keeps that command and those after it. */
  keepRest(queued: QueuedCommands): void;
  takeRest(): QueuedCommands | null;
}
