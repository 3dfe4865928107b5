// What a server is started with, and the parts of it that its wiring uses: the ports of commands, the start, and changes of its role.

import type { ElectionPolicy } from '@slotmesh/cluster-core';
import type { ShutdownRequest } from '@slotmesh/commands';
import type { CommandProcessor } from '@slotmesh/commands/internal';
import type { Keyspace } from '@slotmesh/keyspace';
import { type OptionRules, option } from '@slotmesh/machine/internal';
import type { Clients } from './clients/clients.ts';
import type { SlowScripts } from './clients/slow-scripts.ts';
import type { ClusterNode } from './cluster/cluster-node.ts';
import type { Config } from './config/config.ts';
import type { DirectiveName } from './config/table/names.ts';
import type { LostWrites } from './lost-writes/lost-writes.ts';
import type { SlotExports } from './migration/slot-exports.ts';
import type { Persistence } from './persistence/persistence.ts';
import type { NodeReplication } from './replication/node-replication.ts';
import type { Clocks } from './runtime/clocks.ts';
import type { Guard } from './runtime/guard.ts';
import type { Heartbeat } from './runtime/heartbeat.ts';
import type { Host, Log } from './runtime/host.ts';
import type { Instruments } from './runtime/instruments.ts';
import type { StartError } from './runtime/start-error.ts';
import type { Turn } from './runtime/turn.ts';
import type { LinkSecurity } from './security/link-security.ts';

/** What a server needs to start. */
export interface ServerOptions {
  readonly host: Host;
  readonly config: Config;
  readonly log: Log;
  /** The file that CONFIG REWRITE writes, absolute; '' = none. */
  readonly configFile?: string;
  /** A client has asked for the end (SHUTDOWN), and the server has ended. */
  readonly onShutdown?: () => void;
  /** The server has ended for DEBUG RESTART or CRASH-AND-RECOVER: start a new one after this delay. If missing, both fail. */
  readonly onRestart?: (delayMs: number) => void;
  /** An election strategy of your own. That of `slotmesh-election-strategy` then applies only if this one fails. */
  readonly electionPolicy?: ElectionPolicy | undefined;
  readonly instruments?: Instruments;
}

/** The check of each option. */
export const SERVER_RULES: OptionRules<ServerOptions> = {
  host: option.object,
  config: option.object,
  log: option.object,
  configFile: option.text,
  onShutdown: option.callback,
  onRestart: option.callback,
  electionPolicy: option.nested({}),
  instruments: option.nested({}),
};

/** `starting`: the data are not loaded yet. */
export type ServerState = 'new' | 'starting' | 'running' | 'stopping' | 'over';

/** Called once when a start is over: with null when the server serves its data, else with the reason why it cannot. */
export type Started = (error: StartError | null) => void;

/** See `Server`. */
export interface ServerParts {
  readonly state: ServerState;
  readonly notReadyReason: string | null;
  readonly config: Config;
  readonly port: number;
  readonly clients: Clients;
  readonly processor: CommandProcessor;
  readonly replication: NodeReplication;
  readonly persistence: Persistence;
  /** @internal */
  readonly lostWrites: LostWrites;
  /** @internal */
  readonly slowScripts: SlowScripts;
  readonly exports: SlotExports;
  readonly keyspace: Keyspace;
  readonly cluster: ClusterNode | null;
  readonly security: LinkSecurity;
  readonly guard: Guard;
  readonly heartbeat: Heartbeat;
  readonly clocks: Clocks;
  readonly turn: Turn;
  path(directive: DirectiveName): string;
  stop(request: ShutdownRequest, done: (hasEnded: boolean) => void): void;
  kill(done: () => void): void;
}
