// Function libraries belong to no slot, and a cluster may keep them equal on its nodes. So the tool copies them with ordinary commands.

import {
  compareLibraries,
  LIST_LIBRARIES,
  type Libraries,
  librariesOf,
} from '@slotmesh/slot-migration/internal';
import type { Server } from './connection.ts';
import { all, ImportError, refuse } from './errors.ts';
import { type Channel, nameOf } from './servers.ts';
import type { Task } from './tasks.ts';

function* librariesAt(channel: Channel, server: Server): Task<Libraries> {
  return librariesOf((yield* channel.call(server, [LIST_LIBRARIES]))[0]) ?? new Map();
}

/** Those of all the servers. @throws ImportError if two have different code under one name */
export function* readLibraries(channel: Channel, servers: readonly Server[]): Task<Libraries> {
  const union = new Map<string, Uint8Array>();
  for (const libraries of yield* all(servers.map((server) => librariesAt(channel, server)))) {
    const [name] = compareLibraries(libraries, union).different;
    if (name !== undefined) refuse(`the function library ${name} differs between the primaries`);
    for (const [own, code] of libraries) union.set(own, code);
  }
  return union;
}

/** Gives each server exactly these libraries, and compares them. */
export function* writeLibraries(
  channel: Channel,
  servers: readonly Server[],
  wanted: Libraries,
): Task<void> {
  const changesAt = function* (server: Server) {
    const present = yield* librariesAt(channel, server);
    const { missing, different } = compareLibraries(wanted, present);
    return [
      ...compareLibraries(present, wanted).missing.map((name) => ['FUNCTION', 'DELETE', name]),
      ...[...missing, ...different].map((name) => [
        'FUNCTION',
        'LOAD',
        'REPLACE',
        wanted.get(name)!,
      ]),
    ];
  };
  // One after the other, because the nodes may pass a change on to each other.
  for (const server of servers) {
    const commands = yield* changesAt(server);
    if (commands.length === 0) continue;
    yield* channel.call(server, commands);
    if ((yield* changesAt(server)).length > 0) {
      throw new ImportError('DATA_DIFFER', `${nameOf(server)} has other function libraries`);
    }
  }
}
