// Log lines about commands and the clients that sent them.

import type { CommandFailure, Session } from '@slotmesh/commands';
import type { HostTime, Log } from '../runtime/host.ts';
import { RepeatFilter } from '../runtime/repeat-filter.ts';

export class CommandNotices {
  readonly #log: Log;
  readonly #filter: RepeatFilter;

  constructor(log: Log, time: HostTime) {
    this.#log = log;
    this.#filter = new RepeatFilter(time);
  }

  /** The handler of a command has thrown an exception. */
  commandThrew({ command, session, error, isFatal }: CommandFailure): void {
    const outcome = isFatal
      ? 'it may have applied only some of its writes, so the node has to end'
      : 'it has changed nothing, so the node goes on';
    this.#log.warning(
      `BUG: command '${command}' of client ${session.address} (id ${session.id}) has thrown; ${outcome}.`,
    );
    const report = error instanceof Error ? (error.stack ?? error.message) : String(error);
    for (const line of report.split('\n')) this.#log.warning(line);
  }

  /** A client was disconnected because it sent an HTTP request. A web page can do that as often as it likes. */
  httpRequest({ address }: Session): void {
    if (!this.#filter.passes('http request')) return;
    this.#log.warning(
      'Possible SECURITY ATTACK detected. It looks like somebody is sending POST or Host: commands to Redis. ' +
        'This is likely due to an attacker attempting to use Cross Protocol Scripting to compromise your Redis instance. ' +
        `Connection from ${address} aborted.`,
    );
  }

  replicaReplied({ lastCommand, address }: Session): void {
    this.#log.warning(
      `Replica generated a reply to command '${lastCommand}', disconnecting it: ${address}`,
    );
  }

  /** A client was disconnected for `maxmemory-clients`. Null: the limit is exceeded, and no client is left to disconnect. */
  clientEvicted(client: string | null): void {
    if (client !== null) this.#log.notice(`Evicting client: ${client}`);
    else this.#log.warning('Over client maxmemory after evicting all evictable clients');
  }
}
