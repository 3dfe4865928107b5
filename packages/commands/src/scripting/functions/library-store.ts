// The libraries of this node as the cluster changes them (`cluster-sync-functions`). Only a primary does that, and it feeds each change
// like a client's command. So its replicas and its append-only file stay equal to it.

import { TextMap } from '@slotmesh/machine/internal';
import { CommandBuffer } from '../../bytes/command-buffer.ts';
import type { ServerState } from '../../engine/server-state.ts';
import type { DefinitionStore } from '../../ports/definitions-port.ts';
import { ANY_DATABASE } from '../../services/propagation/change-feed.ts';
import { LoadTime } from '../script-engine.ts';
import { scriptsOf } from '../scripts.ts';
import { Libraries, type Library } from './libraries.ts';

export class LibraryStore implements DefinitionStore {
  readonly #server: ServerState;

  constructor(server: ServerState) {
    this.#server = server;
  }

  get isWritable(): boolean {
    const { callDepth, pause } = this.#server;
    const { seemsReplica, isLoading, isBusy, fileFailure } = this.#server.availability;
    const isIdle = !isLoading && !isBusy && callDepth === 0;
    return isIdle && !seemsReplica && pause.mode === null && fileFailure === null;
  }

  list(): ReadonlyMap<string, string> {
    return new TextMap(
      Array.from(scriptsOf(this.#server).libraries, ({ name, code }) => [name, code]),
    );
  }

  apply(wanted: ReadonlyMap<string, string | null>): ReadonlyMap<string, string> {
    const { libraries } = scriptsOf(this.#server);
    const refusals = new TextMap<string>();
    // Two sides of a partition may have given one name to functions of different libraries. All primaries choose the same library.
    const chosen = new Libraries();
    chosen.add(
      [...libraries].filter(({ name }) => !wanted.has(name)),
      false,
    );
    for (const [name, code] of wanted) {
      if (code === null) continue;
      const loaded = this.#load(name, code);
      const library = typeof loaded === 'string' ? libraries.get(name) : loaded;
      const conflict = library === undefined ? null : chosen.add([library], false);
      const refusal = typeof loaded === 'string' ? loaded : conflict;
      if (refusal !== null) refusals.set(name, refusal);
    }
    this.#replaceWith(chosen);
    return refusals;
  }

  /** Returns what is wrong with the code as a string. */
  #load(name: string, code: string): Library | string {
    const scripts = scriptsOf(this.#server);
    const present = scripts.libraries.get(name);
    if (present?.code === code) return present;
    const library = scripts.engine.loadLibrary(code, scripts.libraries, true, LoadTime.trustedMs);
    return typeof library === 'string' || library.name === name ? library : 'It has another name';
  }

  /** All deletions come first, because a function may have moved to another library. */
  #replaceWith(chosen: Libraries): void {
    const { libraries } = scriptsOf(this.#server);
    const removed = [...libraries].filter((library) => chosen.get(library.name) !== library);
    const added = [...chosen].filter((library) => libraries.get(library.name) !== library);
    for (const { name } of removed) libraries.delete(name);
    libraries.add(added, false);
    const { feed, propagation } = this.#server;
    if (!feed.isActive) return;
    const feedCommand = (subcommand: string, argument: string): void => {
      const command = new CommandBuffer().begin('FUNCTION').word(subcommand).word(argument);
      propagation.add(ANY_DATABASE, command, false);
    };
    for (const { name } of removed) feedCommand('DELETE', name);
    for (const { code } of added) feedCommand('LOAD', code);
    propagation.end();
  }
}
