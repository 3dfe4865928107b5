// The commands that may run a second time without harm. Those that read keys have the flag `readonly`. No flag marks the others.

import type { Command } from './command.ts';
import { CommandFlag } from './command-flags.ts';

/**
 * What the reply of a harmless command without the flag `readonly` can show:
 *
 * - `nothing`: nothing about the server, its clients or its data.
 * - `status`: how the server is doing.
 * - `private`: anything else, such as users, settings, other clients' commands or the state of the connection.
 */
export type Disclosure = 'nothing' | 'status' | 'private';

/** A container stands for all its subcommands. A command with an option that changes something, such as ACL LOG RESET, is left out. */
const NAMES: Readonly<Record<Disclosure, string>> = {
  nothing: 'ping echo time',
  status: `info role lastsave command pubsub memory|stats memory|doctor
    cluster|info cluster|nodes cluster|slots cluster|shards cluster|links cluster|myid cluster|myshardid
    cluster|keyslot cluster|countkeysinslot cluster|getkeysinslot cluster|slot-stats`,
  private: `watch wait waitaof config|get module|list memory|malloc-stats memory|purge
    acl|cat acl|dryrun acl|genpass acl|getuser acl|list acl|users acl|whoami
    client|getname client|getredir client|id client|info client|list client|trackinginfo
    function|dump function|list function|stats script|exists script|show
    commandlog|get commandlog|len slowlog|get slowlog|len
    latency|doctor latency|graph latency|histogram latency|history latency|latest
    cluster|count-failure-reports cluster|events cluster|getslotmigrations cluster|history cluster|replicas cluster|slaves`,
};

const DISCLOSURES: ReadonlyMap<string, Disclosure> = new Map(
  (['nothing', 'status', 'private'] as const).flatMap((disclosure) =>
    NAMES[disclosure].split(/\s+/).map((name) => [name, disclosure] as const),
  ),
);

/** Takes a full name such as `acl|list`. Null if the command reads keys, may change something, or is unknown. */
export function disclosureOf(fullName: string): Disclosure | null {
  const [name, subcommand] = fullName.split('|');
  if (subcommand === 'help') return 'status';
  return DISCLOSURES.get(fullName) ?? DISCLOSURES.get(name) ?? null;
}

/** Hot path: per command. Whether the command may be sent again although it may have run. */
export function isHarmless({ flags, facts, fullName }: Command): boolean {
  if (flags & CommandFlag.readonly) return true;
  if (flags & (CommandFlag.write | CommandFlag.mayReplicate)) return false;
  return facts.module === undefined && disclosureOf(fullName) !== null;
}
