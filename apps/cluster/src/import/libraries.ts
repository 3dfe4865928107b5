// Function libraries belong to no slot, and a cluster may keep them equal on its nodes. So the tool copies them with ordinary commands.

import {
  compareLibraries,
  LIST_LIBRARIES,
  type Libraries,
  librariesOf,
} from '@slotmesh/slot-migration/internal';
import { all, ImportError, refuse } from './errors.ts';
import { type Channel, nameOf, type Server } from './servers.ts';

async function librariesAt(channel: Channel, server: Server): Promise<Libraries> {
  return librariesOf((await channel.call(server, [LIST_LIBRARIES]))[0]) ?? new Map();
}

/** Those of all the servers. @throws ImportError if two have different code under one name */
export async function readLibraries(
  channel: Channel,
  servers: readonly Server[],
): Promise<Libraries> {
  const union = new Map<string, Uint8Array>();
  for (const libraries of await all(servers.map((server) => librariesAt(channel, server)))) {
    const [name] = compareLibraries(libraries, union).different;
    if (name !== undefined) refuse(`the function library ${name} differs between the primaries`);
    for (const [own, code] of libraries) union.set(own, code);
  }
  return union;
}

/** Gives each server exactly these libraries, and compares them. */
export async function writeLibraries(
  channel: Channel,
  servers: readonly Server[],
  wanted: Libraries,
): Promise<void> {
  const changesAt = async (server: Server) => {
    const present = await librariesAt(channel, server);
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
    const commands = await changesAt(server);
    if (commands.length === 0) continue;
    await channel.call(server, commands);
    if ((await changesAt(server)).length > 0) {
      throw new ImportError('DATA_DIFFER', `${nameOf(server)} has other function libraries`);
    }
  }
}
