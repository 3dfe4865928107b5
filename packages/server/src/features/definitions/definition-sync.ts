// Users, libraries of functions and settings that are the same on all nodes: all three in a cluster that stores them, or else by
// `cluster-sync-users` and `cluster-sync-functions`. This file turns each kind on and off, and connects it to the bus. entries.ts has
// the rules, exchange.ts the protocol.

import type { OperatorCommand, OperatorOutcome } from '@slotmesh/cluster-core';
import type { DefinitionStore, DefinitionsPort, Session } from '@slotmesh/commands';
import type { CommandProcessor } from '@slotmesh/commands/internal';
import type { InfoField } from '@slotmesh/metrics';
import { NO_NODE, StatusBit } from '@slotmesh/topology';
import type { ClusterNode } from '../../cluster/cluster-node.ts';
import type { ClusterFeature } from '../../cluster/features.ts';
import type { Config } from '../../config/config.ts';
import { STORE_HISTORY } from '../../config/presets.ts';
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
import type { LinkSecurity } from '../../security/link-security.ts';
import { ClusterSettings } from './cluster-settings.ts';
import { DEFINITION_BYTES_MAX, type Entry, SYNCED_BYTES_MAX } from './entries.ts';
import { decodeMessage, encodeMessage, formatFile, parseFile } from './formats.ts';
import { settingPastOf } from './setting-flags.ts';
import { SettingStore } from './setting-store.ts';
import { SYNC_DIRECTIVES } from './settings.ts';
import { StoredState } from './stored-state.ts';
import {
  type Edits,
  type Membership,
  SyncedDefinitions,
  type SyncedKind,
} from './synced-definitions.ts';
import { userPastOf } from './user-flags.ts';
import { UserStore } from './user-store.ts';

const MESSAGE_TYPES: Readonly<Record<SyncedKind, number>> = {
  users: 0,
  functions: 1,
  settings: 10,
};
const PAST_OF = { users: userPastOf, functions: undefined, settings: settingPastOf };
const DEFINITION_KINDS = Object.keys(MESSAGE_TYPES) as readonly SyncedKind[];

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
    readonly security: LinkSecurity;
    path(directive: DirectiveName): string;
  };
  readonly cluster: ClusterNode;
  readonly barrier: ReplyBarrier;
}

export class DefinitionSync implements ClusterFeature, ReplySource, DefinitionsPort, Membership {
  readonly task = 'comparing users and functions';
  readonly messageTypes: readonly number[] = Object.values(MESSAGE_TYPES);
  isComparing = false;
  isLatecomer = false;
  readonly settings: ClusterSettings;
  readonly #stored: StoredState;
  readonly #parts: DefinitionSyncParts;
  readonly #config: Config;
  /** That of nodes.conf. */
  readonly #tablePath: string;
  readonly #stores: Readonly<Record<SyncedKind, DefinitionStore> & { settings: SettingStore }>;
  readonly #synced = new Map<SyncedKind, SyncedDefinitions>();
  /** A file outlasts the setting, so that it never has two writers. */
  readonly #files = new Map<SyncedKind, ReplacedFile>();
  #compareUntilMs: number = Number.POSITIVE_INFINITY;
  #isAwake = false;
  #isClosed = false;
  #rewritten: readonly SyncedKind[] = [];

  constructor(parts: DefinitionSyncParts) {
    const { host, log, server, barrier } = parts;
    const { config } = server;
    this.#parts = parts;
    this.#config = config;
    this.#tablePath = server.path('cluster-config-file');
    const users = new UserStore(config.users, () => this.shared('users'));
    this.#stored = new StoredState({
      ...{ host, log, config, users, path: `${this.#tablePath}.flags` },
      synced: (kind) => this.shared(kind),
    });
    const flags = this.#stored.declared.settings;
    const settings = new SettingStore(config, flags, () => server.processor.readSettings());
    this.#stores = { users, functions: server.processor.libraryStore(), settings };
    this.settings = new ClusterSettings({
      ...{ config, store: settings, wallMs: () => host.time.wallMs() },
      synced: () => this.shared('settings'),
      begin: () => this.#beginStoring(),
    });
    barrier.add(this);
  }

  // ---- life --------------------------------------------------------------------------------------------------------

  /** Reads the files, and loads their users. To be called before clients can connect. @throws StartError */
  open(): void {
    const { log, server } = this.#parts;
    const stored = this.#stored;
    stored.open();
    this.isLatecomer = stored.isOn;
    if (stored.keepsHistoryAlone) this.#keepHistory();
    for (const kind of DEFINITION_KINDS) {
      const edits = kind === 'functions' ? undefined : stored.editsOf(kind);
      if (this.#isOn(kind)) this.#turnOn(kind, this.#read(kind), edits);
      else if (this.#isInUse(kind)) {
        const cause = kind === 'settings' ? 'No settings are stored' : `cluster-sync-${kind} is no`;
        log.warning(`${cause}, so ${this.#pathOf(kind)} is emptied`);
        this.#turnOff(kind);
      }
    }
    this.isComparing = this.#synced.size > 0 && this.members().length > 0;
    this.#updateAll();
    if (this.isComparing) server.processor.stateChanged();
    this.#config.onChange(SYNC_DIRECTIVES, () => this.#settingsChanged());
  }

  start(): void {
    this.#compareUntilMs = this.#parts.host.time.monotonicMs() + COMPARE_MS_MAX;
  }

  /** A clean stop writes the files again that have been deleted, or appended to. */
  stop(isClean: boolean): void {
    if (!isClean) return;
    this.#rewritten = [...this.#synced]
      .filter(
        ([kind, { table, tableFile }]) =>
          tableFile.stopAppending() || (table.revision > 0 && this.#isDeleted(this.#pathOf(kind))),
      )
      .map(([kind]) => kind);
    const stored = this.#stored;
    const hasFlags = stored.isOn || stored.keepsHistoryAlone;
    if (hasFlags && this.#isDeleted(`${this.#tablePath}.flags`)) stored.save();
  }

  close(done: () => void): void {
    this.#isClosed = true;
    let open = this.#files.size + 1;
    const closed = (): void => {
      if (--open === 0) done();
    };
    for (const [kind, file] of this.#files) file.close(this.#rewritten.includes(kind), closed);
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

  #isOn(kind: SyncedKind): boolean {
    return this.#stored.isOn || (kind !== 'settings' && this.#config.isOn(`cluster-sync-${kind}`));
  }

  #turnOn(kind: SyncedKind, entries: readonly Entry[], edits?: Edits): void {
    const { host, log, cluster, server } = this.#parts;
    const synced = new SyncedDefinitions({
      ...{ kind, host, log, entries, edits, store: this.#stores[kind], file: this.#fileOf(kind) },
      // A write would move the offset by which such a primary compares itself with its replicas.
      mayApply: () => kind !== 'functions' || (!this.isComparing && !cluster.core.withholdsData),
      bytesMax: () => (this.#stored.isOn ? DEFINITION_BYTES_MAX : SYNCED_BYTES_MAX),
      pastOf: PAST_OF[kind],
      membership: this,
      send: (member, message) =>
        server.security.isBusProtected &&
        cluster.sendTo(member, MESSAGE_TYPES[kind], encodeMessage(message)),
      wake: () => this.#wake(),
    });
    this.#synced.set(kind, synced);
  }

  /** Changes are not recorded any more. So the entries must go: later they would bring back what is deleted meanwhile. */
  #turnOff(kind: SyncedKind): void {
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

  // ---- a cluster that stores them ----------------------------------------------------------------------------------

  /** This node takes part in a founding. Its flags are stored later, if all founders have them alike. */
  founding(): void {
    const config = this.#config;
    const preset = config.text('slotmesh-preset');
    if (preset === 'none' || this.#stored.isOn) return;
    if (this.isStorable && !this.settings.hasConflictingUsers) this.#beginStoring();
    if (preset !== 'store') return;
    if (!this.#stored.isOn) this.#stored.setMark('history');
    this.#keepHistory();
    this.settings.storePreset(STORE_HISTORY);
  }

  /** A directive that keeps users or functions apart rules the storing out. */
  get isStorable(): boolean {
    const config = this.#config;
    const isWanted = SYNC_DIRECTIVES.every((name) => config.isOn(name) || !config.isGiven(name));
    return isWanted && this.#parts.server.security.isBusProtected;
  }

  /** Sets nothing that the operator has given. */
  #keepHistory(): void {
    this.#config.set(STORE_HISTORY.filter(([name]) => !this.#config.isGiven(name)));
    this.#parts.server.processor.readSettings();
  }

  #beginStoring(isLatecomer = false): string | null {
    const { log, server } = this.#parts;
    if (!server.security.isBusProtected) {
      return 'Storing users and settings needs a protected bus: set slotmesh-secret-file or tls-cluster';
    }
    this.isLatecomer = isLatecomer;
    // A failed save is repeated, and until then the other nodes remind this one.
    this.#stored.setMark('stored');
    log.notice('The cluster stores its users, functions and settings');
    this.#settingsChanged();
    return null;
  }

  /** A node that is reset must not bring its settings to its next cluster. */
  execute(
    command: OperatorCommand,
    carryOut: (command: OperatorCommand) => OperatorOutcome,
  ): OperatorOutcome {
    const outcome = carryOut(command);
    if (command.kind === 'reset' && outcome.ok) this.endStoring();
    return outcome;
  }

  endStoring(): void {
    this.#stored.setMark(null);
    this.isLatecomer = false;
    for (const kind of this.#synced.keys()) if (!this.#isOn(kind)) this.#turnOff(kind);
    this.#stores.settings.applied.clear();
  }

  written(kinds: readonly ('users' | 'settings')[], isLoaded = false): void {
    this.#stored.written(kinds, isLoaded);
  }

  // ---- files -------------------------------------------------------------------------------------------------------

  #pathOf(kind: SyncedKind): string {
    return `${this.#tablePath}.${kind}`;
  }

  #fileOf(kind: SyncedKind): ReplacedFile {
    const { host } = this.#parts;
    const path = this.#pathOf(kind);
    const options = { previousPath: `${path}.bak` };
    const file = this.#files.get(kind) ?? new ReplacedFile(host, path, newRandom(host), options);
    this.#files.set(kind, file);
    return file;
  }

  /** @throws StartError */
  #bytesOf(kind: SyncedKind): Uint8Array | null {
    const { files } = this.#parts.host;
    const path = this.#pathOf(kind);
    try {
      files.removeLeftovers(path);
      return files.read(path);
    } catch (error) {
      throw new StartError(`Can't read ${path}: ${fileFailureText(error)}`);
    }
  }

  #isDeleted(path: string): boolean {
    try {
      return this.#parts.host.files.read(path) === null;
    } catch {
      return false;
    }
  }

  #isInUse(kind: SyncedKind): boolean {
    const bytes = this.#bytesOf(kind);
    return bytes !== null && bytes.length > formatFile([]).length;
  }

  #read(kind: SyncedKind): readonly Entry[] {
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
    if (!this.#parts.server.security.isBusProtected) return;
    if (type === MESSAGE_TYPES.settings && !this.#stored.isOn) this.#beginStoring(true);
    const kind = DEFINITION_KINDS.find((one) => MESSAGE_TYPES[one] === type);
    const synced = kind === undefined ? null : this.shared(kind);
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
    else this.#stored.advance();
    this.#stored.tick(!this.isComparing && [...this.#synced.values()].every((one) => one.isSaved));
  }

  /** A changed flag is a change of what the cluster has now, so it waits for the comparison. */
  #updateAll(): void {
    if (!this.isComparing) this.#stored.advance();
    for (const synced of this.#synced.values()) synced.update();
  }

  #endComparison(): void {
    const { host, log, server } = this.#parts;
    const hasCompared = [...this.#synced.values()].every(({ exchange }) => exchange.hasCompared);
    if (!hasCompared) {
      if (host.time.monotonicMs() < this.#compareUntilMs) return;
      log.warning('No majority has answered about users and functions. This node uses its own.');
    }
    this.isComparing = false;
    this.#updateAll();
    server.processor.stateChanged();
  }

  // ---- what commands ask -------------------------------------------------------------------------------------------

  shared(kind: SyncedKind): SyncedDefinitions | null {
    return this.#isOn(kind) ? (this.#synced.get(kind) ?? null) : null;
  }

  isAwaited(session: Session): boolean {
    return session.awaitedDefinitions !== null;
  }

  /** Has replies wait for the last change of each kind that the session has changed. */
  hold(replies: HeldReplies, session: Session): number {
    const kinds: SyncedKind[] = [...(session.awaitedDefinitions ?? [])];
    if (kinds.includes('users')) kinds.push('settings');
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
      if (kind === 'settings') {
        fields.push(['cluster_settings_differing', this.settings.differing.join(',')]);
        fields.push(['cluster_flags_outdated', this.#stored.outdated]);
      }
      return saveError === null ? fields : [...fields, [`cluster_${kind}_save_error`, saveError]];
    });
  }
}
