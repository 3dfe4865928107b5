// Users and libraries of functions that are the same on all nodes: `cluster-sync-users` and `cluster-sync-functions`. This file turns
// each kind on and off, and connects it to the bus. entries.ts has the rules, exchange.ts the protocol.

import type { DefinitionKind, DefinitionStore, DefinitionsPort, Session } from '@slotmesh/commands';
import type { CommandProcessor } from '@slotmesh/commands/internal';
import type { InfoField } from '@slotmesh/metrics';
import { NO_NODE, StatusBit } from '@slotmesh/topology';
import type { ClusterNode } from '../../cluster/cluster-node.ts';
import type { ClusterFeature } from '../../cluster/features.ts';
import type { Config } from '../../config/config.ts';
import type { DirectiveName } from '../../config/table/names.ts';
import type { HeldReplies } from '../../replies/position-waits.ts';
import type { ReplyBarrier, ReplySource } from '../../replies/reply-barrier.ts';
import { fileFailureText } from '../../runtime/error-text.ts';
import type { Guard } from '../../runtime/guard.ts';
import type { Heartbeat } from '../../runtime/heartbeat.ts';
import type { Host, Log } from '../../runtime/host.ts';
import { newRandom } from '../../runtime/random.ts';
import { ReplacedFile } from '../../runtime/replaced-file.ts';
import { StartError } from '../../runtime/start-error.ts';
import type { Entry } from './entries.ts';
import { decodeMessage, encodeMessage, formatFile, parseFile } from './formats.ts';
import { SYNC_DIRECTIVES } from './settings.ts';
import { type Membership, SyncedDefinitions } from './synced-definitions.ts';
import { UserStore } from './user-store.ts';

/** The index of a kind is the type of its messages. */
const DEFINITION_KINDS: readonly DefinitionKind[] = ['users', 'functions'];

/** A node that reaches no majority serves with the definitions that it has after this time, so that an operator can log in. */
const COMPARE_MS_MAX = 5000;

export interface DefinitionSyncParts {
  readonly host: Host;
  readonly log: Log;
  readonly server: {
    readonly config: Config;
    readonly guard: Guard;
    readonly heartbeat: Heartbeat;
    readonly processor: CommandProcessor;
    path(directive: DirectiveName): string;
  };
  readonly cluster: ClusterNode;
  readonly barrier: ReplyBarrier;
}

export class DefinitionSync implements ClusterFeature, ReplySource, DefinitionsPort, Membership {
  readonly task = 'comparing users and functions';
  readonly messageTypes: readonly number[] = [...DEFINITION_KINDS.keys()];
  isComparing = false;
  readonly #parts: DefinitionSyncParts;
  readonly #config: Config;
  /** That of nodes.conf. */
  readonly #tablePath: string;
  readonly #stores: Readonly<Record<DefinitionKind, DefinitionStore>>;
  readonly #synced = new Map<DefinitionKind, SyncedDefinitions>();
  /** A file outlasts the setting, so that it never has two writers. */
  readonly #files = new Map<DefinitionKind, ReplacedFile>();
  #compareUntilMs: number = Number.POSITIVE_INFINITY;
  #isAwake = false;
  #isClosed = false;

  constructor(parts: DefinitionSyncParts) {
    const { server, barrier } = parts;
    this.#parts = parts;
    this.#config = server.config;
    this.#tablePath = server.path('cluster-config-file');
    this.#stores = {
      users: new UserStore(server.config.users, () => this.shared('users')),
      functions: server.processor.libraryStore(),
    };
    barrier.add(this);
  }

  // ---- life --------------------------------------------------------------------------------------------------------

  /** Reads the files, and loads their users. To be called before clients can connect. @throws StartError */
  open(): void {
    const { log, server } = this.#parts;
    for (const kind of DEFINITION_KINDS) {
      if (this.#isOn(kind)) this.#turnOn(kind, this.#read(kind));
      else if (this.#isInUse(kind)) {
        log.warning(`cluster-sync-${kind} is no, so ${this.#pathOf(kind)} is emptied`);
        this.#turnOff(kind);
      }
    }
    this.isComparing = this.#synced.size > 0 && this.members().length > 0;
    for (const synced of this.#synced.values()) synced.update();
    if (this.isComparing) server.processor.stateChanged();
    this.#config.onChange(SYNC_DIRECTIVES, () => this.#settingsChanged());
  }

  start(): void {
    this.#compareUntilMs = this.#parts.host.time.monotonicMs() + COMPARE_MS_MAX;
  }

  close(done: () => void): void {
    this.#isClosed = true;
    let open = this.#files.size + 1;
    const closed = (): void => {
      if (--open === 0) done();
    };
    for (const file of this.#files.values()) file.close(false, closed);
    closed();
  }

  /** Another directive of the same CONFIG SET may still be refused, so nothing is turned off before the command is over. */
  #settingsChanged(): null {
    for (const kind of DEFINITION_KINDS) {
      if (this.#isOn(kind) && !this.#synced.has(kind)) this.#turnOn(kind, []);
    }
    this.#wake();
    return null;
  }

  #isOn(kind: DefinitionKind): boolean {
    return this.#config.isOn(`cluster-sync-${kind}`);
  }

  #turnOn(kind: DefinitionKind, entries: readonly Entry[]): void {
    const { host, log, cluster } = this.#parts;
    const synced = new SyncedDefinitions({
      ...{ kind, host, log, entries, store: this.#stores[kind], file: this.#fileOf(kind) },
      // A write would move the offset by which such a primary compares itself with its replicas.
      mayApply: () => kind === 'users' || (!this.isComparing && !cluster.core.withholdsData),
      membership: this,
      send: (member, message) =>
        cluster.sendTo(member, DEFINITION_KINDS.indexOf(kind), encodeMessage(message)),
      wake: () => this.#wake(),
    });
    this.#synced.set(kind, synced);
  }

  /** Changes are not recorded any more. So the entries must go: later they would bring back what is deleted meanwhile. */
  #turnOff(kind: DefinitionKind): void {
    const file = this.#fileOf(kind);
    this.#synced.get(kind)?.end();
    this.#synced.delete(kind);
    file.attach({
      content: () => formatFile([]),
      saved: () => undefined,
      failed: (failure) =>
        this.#parts.log.warning(`Can't empty ${file.path}: ${fileFailureText(failure)}`),
    });
    file.save();
  }

  // ---- files -------------------------------------------------------------------------------------------------------

  #pathOf(kind: DefinitionKind): string {
    return `${this.#tablePath}.${kind}`;
  }

  #fileOf(kind: DefinitionKind): ReplacedFile {
    const { host } = this.#parts;
    const path = this.#pathOf(kind);
    const options = { previousPath: `${path}.bak` };
    const file = this.#files.get(kind) ?? new ReplacedFile(host, path, newRandom(host), options);
    this.#files.set(kind, file);
    return file;
  }

  /** @throws StartError */
  #bytesOf(kind: DefinitionKind): Uint8Array | null {
    const { files } = this.#parts.host;
    const path = this.#pathOf(kind);
    try {
      files.removeLeftovers(path);
      return files.read(path);
    } catch (error) {
      throw new StartError(`Can't read ${path}: ${fileFailureText(error)}`);
    }
  }

  #isInUse(kind: DefinitionKind): boolean {
    const bytes = this.#bytesOf(kind);
    return bytes !== null && bytes.length > formatFile([]).length;
  }

  #read(kind: DefinitionKind): readonly Entry[] {
    const bytes = this.#bytesOf(kind);
    const entries = bytes === null ? [] : parseFile(bytes);
    if (typeof entries !== 'string') return entries;
    throw new StartError(
      `Can't load ${this.#pathOf(kind)}: ${entries}. Without this file the node gets its ${kind} from the other nodes.`,
    );
  }

  // ---- the cluster -------------------------------------------------------------------------------------------------

  get isAlone(): boolean {
    const { topology } = this.#parts.cluster;
    return topology.size === 1 && !topology.isVoter(topology.self);
  }

  members(): string[] {
    const { topology } = this.#parts.cluster;
    return [...topology.nodes()]
      .filter((node) => node !== topology.self && !topology.hasStatus(node, StatusBit.handshake))
      .map((node) => topology.idOf(node));
  }

  isReachable(member: string): boolean {
    const { topology } = this.#parts.cluster;
    const node = topology.find(member);
    if (node === NO_NODE || topology.isPfail(node) || topology.isFail(node)) return false;
    return this.#parts.cluster.core.reachesOwnKind(node);
  }

  /** A reset, or a time as a replica, may be shorter than a beat. */
  settle(): void {
    if (this.#synced.size === 0) return;
    const { topology } = this.#parts.cluster;
    for (const synced of this.#synced.values()) synced.followMembership();
    if (topology.isReplica(topology.self)) this.#synced.get('functions')?.distrustStore();
  }

  receive(member: string, type: number, payload: Uint8Array): void {
    const synced = this.shared(DEFINITION_KINDS[type]);
    if (synced === null) return;
    const message = decodeMessage(payload);
    if (message === null) this.#parts.log.verbose(`Bad message about definitions from ${member}`);
    else synced.receive(member, message);
    if (this.isComparing) this.#wake();
  }

  // ---- work --------------------------------------------------------------------------------------------------------

  #wake(): void {
    if (this.#isAwake) return;
    const { guard, heartbeat } = this.#parts.server;
    this.#isAwake = true;
    heartbeat.noteEvent();
    this.#parts.host.time.soon(() => {
      this.#isAwake = false;
      guard.run(this.task, () => this.tick());
    });
  }

  tick(): void {
    if (this.#isClosed) return;
    for (const [kind, synced] of this.#synced) {
      if (this.#isOn(kind)) synced.update();
      else this.#turnOff(kind);
    }
    if (this.isComparing) this.#endComparison();
  }

  #endComparison(): void {
    const { host, log, server } = this.#parts;
    const hasCompared = [...this.#synced.values()].every(({ exchange }) => exchange.hasCompared);
    if (!hasCompared) {
      if (host.time.monotonicMs() < this.#compareUntilMs) return;
      log.warning('No majority has answered about users and functions. This node uses its own.');
    }
    this.isComparing = false;
    for (const synced of this.#synced.values()) synced.update();
    server.processor.stateChanged();
  }

  // ---- what commands ask -------------------------------------------------------------------------------------------

  shared(kind: DefinitionKind): SyncedDefinitions | null {
    return this.#isOn(kind) ? (this.#synced.get(kind) ?? null) : null;
  }

  isAwaited(session: Session): boolean {
    return session.awaitedDefinitions !== null;
  }

  /** Has replies wait for the last change of each kind that the session has changed. */
  hold(replies: HeldReplies, session: Session): number {
    const kinds = [...(session.awaitedDefinitions ?? [])];
    session.awaitedDefinitions = null;
    const synced = kinds.flatMap((kind) => this.#synced.get(kind) ?? []);
    for (const one of synced) one.hold(replies);
    return synced.length;
  }

  fields(): InfoField[] {
    return [...this.#synced].flatMap(([kind, synced]): InfoField[] => {
      const { table, exchange, refusals, saveError } = synced;
      const { unconfirmed } = exchange;
      const fields: InfoField[] = [
        [`cluster_${kind}_digest`, table.digest],
        [`cluster_${kind}_unconfirmed`, unconfirmed.length],
        [`cluster_${kind}_unconfirmed_nodes`, unconfirmed.join(',')],
        [`cluster_${kind}_left_out`, refusals.size],
      ];
      return saveError === null ? fields : [...fields, [`cluster_${kind}_save_error`, saveError]];
    });
  }
}
