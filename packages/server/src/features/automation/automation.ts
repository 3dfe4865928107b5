// The feature behind `--join`: a cluster that forms and heals by itself. docs/internals/automation.md has the design.
//
// Without `--join` it only keeps what nodes.conf says about the cluster, so that one start without the flag erases nothing.

import type { ClusterInput, OperatorCommand, OperatorOutcome } from '@slotmesh/cluster-core';
import type { Session, ShutdownRequest } from '@slotmesh/commands';
import type { InfoField } from '@slotmesh/metrics';
import type { NodesConf } from '@slotmesh/nodes-conf';
import { type ClusterRecord, parseHello, parseRecord } from '@slotmesh/operator/internal';
import { NO_NODE } from '@slotmesh/topology';
import type { SelfManagement } from '../../cluster/feature-ports.ts';
import type { ClusterFeature } from '../../cluster/features.ts';
import { hasValidPassword } from '../../security/node-login.ts';
import { IgnoredFlags } from './ignored-flags.ts';
import { Joining } from './joining.ts';
import { protectLastCopy } from './last-copy.ts';
import { Membership } from './membership.ts';
import { orderObstacle, type Sender } from './order-checks.ts';
import type { AutomationParts } from './parts.ts';
import { Reception } from './reception.ts';
import { Stewardship } from './stewardship.ts';

const OK: OperatorOutcome = { ok: true, text: 'OK' };
const SYNTAX_ERROR: OperatorOutcome = { ok: false, text: 'ERR syntax error' };

type JoinState =
  | ('blank' | 'founding' | 'adopting' | 'joining')
  | ('member' | 'spare' | 'retired' | 'removed');

export class Automation implements ClusterFeature, SelfManagement {
  readonly task = 'managing the cluster';
  readonly messageTypes: readonly number[] = [];
  readonly isOn: boolean;
  isFounding: boolean;
  readonly #parts: AutomationParts;
  readonly #membership: Membership;
  readonly #reception: Reception;
  readonly #joining: Joining;
  readonly #stewardship: Stewardship;
  readonly #ignoredFlags: IgnoredFlags;
  readonly #senders = new WeakMap<Session, Sender>();
  /** The record in the save of nodes.conf that is in progress. */
  #saving: ClusterRecord | null = null;
  #isRunning = false;
  /** A primary of this process has opened a link to it, so the cluster knows its present address. */
  #wasReached = false;

  /** @throws StartError */
  constructor(parts: AutomationParts) {
    this.#parts = parts;
    this.isOn = parts.server.config.text('slotmesh-join') !== '';
    this.#membership = new Membership(parts, (before) => this.#changed(before));
    this.#reception = new Reception(parts, this.#membership);
    this.#joining = new Joining(parts, this.#membership, this.#reception);
    this.#stewardship = new Stewardship(parts, this.#membership);
    this.#ignoredFlags = new IgnoredFlags(parts);
    this.isFounding = this.#membership.record?.version === 0;
    this.#updateRules();
  }

  // ---- as a feature of the cluster ---------------------------------------------------------------------------------

  receive(): void {}

  settle(): void {}

  start(): void {
    this.#isRunning = this.isOn;
  }

  stop(): void {
    this.#isRunning = false;
    this.#joining.rounds.stop();
    this.#stewardship.rounds.stop();
  }

  tick(): void {
    if (!this.#isRunning) return;
    this.#wasReached ||= this.#parts.cluster.core.isReachedByPrimary;
    const membership = this.#membership;
    const { record } = membership;
    // Only a founded cluster takes writes, so keys prove the end of a founding whose founder has died before it could say so.
    if (record?.version === 0 && membership.hasKeys) membership.update({ ...record, version: 1 });
    // An operator has taken this node back with `add-node`.
    if (this.isRetired && this.#parts.cluster.topology.census.voters > 0) membership.set('new');
    this.#updateRules();
    this.#joining.tick();
    this.#stewardship.tick(this.#joining.mayAdopt);
    this.#ignoredFlags.tick(this.#state === 'member' ? membership.record : null);
  }

  saving(): Partial<NodesConf> {
    const { word, record } = this.#membership;
    this.#saving = record;
    return word === null ? {} : { cluster: word };
  }

  saved(): void {
    if (this.#saving?.version !== 0 && this.#membership.record?.version !== 0)
      this.#setFounding(false);
  }

  /** A node that is reset leaves its cluster, and `--join` must not bring it back at once. */
  execute(
    command: OperatorCommand,
    carryOut: (command: OperatorCommand) => OperatorOutcome,
  ): OperatorOutcome {
    const membership = this.#membership;
    if (command.kind !== 'reset' || membership.record === null) return carryOut(command);
    const retires = this.isOn && membership.isFounded;
    const outcome = carryOut(retires ? { ...command, hard: true } : command);
    if (outcome.ok && retires) membership.set('retired');
    else if (outcome.ok) membership.set('new', null);
    return outcome;
  }

  #changed(before: ClusterRecord | null): void {
    const { record } = this.#membership;
    if (record?.version === 0) this.#setFounding(true);
    if (record?.version !== before?.version) this.#stewardship.interrupt();
    this.#updateRules();
  }

  #setFounding(isFounding: boolean): void {
    if (isFounding === this.isFounding) return;
    this.isFounding = isFounding;
    this.#parts.server.processor.stateChanged();
  }

  /** Gives the bus the id of the cluster. Replicas do not migrate by themselves while a steward places them. */
  #updateRules(): void {
    if (!this.isOn) return;
    const { cluster, server } = this.#parts;
    const { record, isAlone } = this.#membership;
    const clusterId = record?.id ?? (isAlone ? '' : undefined);
    const allowReplicaMigration =
      record?.isPaused !== false && server.config.isOn('cluster-allow-replica-migration');
    const { options } = cluster.core;
    if (
      options.clusterId !== clusterId ||
      options.allowReplicaMigration !== allowReplicaMigration
    ) {
      cluster.core.options = { ...options, clusterId, allowReplicaMigration };
    }
  }

  // ---- CLUSTER AUTOMATION ------------------------------------------------------------------------------------------

  command(session: Session, [verb, ...words]: readonly string[]): OperatorOutcome {
    if (!this.#isRunning) return { ok: false, text: 'LOADING This node has not started yet' };
    const form = `${verb.toUpperCase()} ${words.length}`;
    if (form === 'STEWARD 2') {
      this.#senders.set(session, { clusterId: words[0], nodeId: words[1] });
      return OK;
    }
    if (form === 'HELLO 1') return this.#hello(session, words[0]);
    const outcome = this.#change(session, form, words);
    if (outcome.ok) session.awaitsSave = 'changed';
    return outcome;
  }

  #hello(session: Session, text: string): OperatorOutcome {
    const other = parseHello(text);
    if (other === null) return SYNTAX_ERROR;
    const remoteHost = session.address.replace(/^\[?(?:::ffff:)?(.*?)\]?:\d+$/, '$1');
    // Another node must not learn of a founding's end that a crash could undo here.
    if (session.awaitsSave === 'nothing') session.awaitsSave = 'shown';
    return { ok: true, text: JSON.stringify(this.#reception.answer(other, remoteHost)) };
  }

  #change(session: Session, form: string, words: readonly string[]): OperatorOutcome {
    const membership = this.#membership;
    const refuse = (reason: string): OperatorOutcome => ({ ok: false, text: `TRYAGAIN ${reason}` });
    const { saveError } = this.#parts.cluster;
    if (saveError !== null) return refuse(`This node cannot save nodes.conf: ${saveError}`);
    if (form === 'ADMIT 0') {
      const refusal = this.refusal(session);
      if (refusal !== null) return { ok: false, text: refusal };
      if (this.#state === 'joining') membership.set('admitted');
      return OK;
    }
    const record = parseRecord(words[0] ?? '');
    if (form === 'OFFER 3' && record?.version === 0) {
      const { id, record: text } = this.#reception.hello;
      const isAsSeen = membership.isBlank && id === words[1] && text === words[2];
      return isAsSeen ? membership.enter(record) : refuse('This node has changed since its hello');
    }
    if (form !== 'SET 1' || record === null || record.version === 0) return SYNTAX_ERROR;
    const isOwn = membership.record ? membership.record.id === record.id : !membership.isAlone;
    if (!isOwn) return refuse('This node is not in that cluster');
    membership.update(record);
    return OK;
  }

  isOfSteward(session: Session): boolean {
    return this.#senders.has(session);
  }

  refusal(session: Session, command?: OperatorCommand): string | null {
    const sender = this.#senders.get(session);
    const obstacle = sender ? orderObstacle(this.#parts, this.#membership, sender, command) : null;
    return obstacle && `TRYAGAIN The order of the steward is refused: ${obstacle}`;
  }

  // ---- its state ---------------------------------------------------------------------------------------------------

  get #state(): JoinState {
    const { record, standing, isBlank, isForgotten, hasRole } = this.#membership;
    if (record === null) return isBlank ? 'blank' : 'adopting';
    if (this.isFounding) return 'founding';
    if (standing !== 'admitted') return standing === 'new' ? 'joining' : 'retired';
    if (isForgotten) return 'removed';
    return hasRole ? 'member' : 'spare';
  }

  get awaitsShape(): boolean {
    return this.isFounding || (this.isOn && this.#parts.cluster.topology.census.voters === 0);
  }

  /** A new node learns who owns the slots before it learns the single-shard mode. */
  get defersCrossing(): boolean {
    const { census, importingSlots } = this.#parts.cluster.topology;
    const servesNothing = !this.#membership.hasRole && importingSlots.size === 0;
    return this.awaitsShape || (this.isOn && servesNothing && census.voters === 1);
  }

  get isRetired(): boolean {
    return this.#membership.standing === 'retired';
  }

  get #waitsFor(): string {
    const own = this.#stewardship.rounds.waitsFor || this.#joining.rounds.waitsFor;
    if (own !== '' || this.#stewardship.isSteward) return own;
    const { topology } = this.#parts.cluster;
    const steward = topology.ownerOf(0);
    if (topology.size === 1) return 'the first answers of the other nodes';
    if (steward === NO_NODE || topology.isPfail(steward) || topology.isFail(steward)) {
      // A new node cannot tell a dead primary from a link that has not opened yet.
      return `a primary of slot 0${this.#state === 'joining' ? ' to answer' : ", or for 'recover'"}`;
    }
    if (this.#state === 'adopting') return 'all nodes to run with --join';
    if (this.#state !== 'joining') return '';
    return `the steward at ${topology.addressOf(steward).host} to place it and declare it ready`;
  }

  get notReadyReason(): string | null {
    const { topology, durable } = this.#parts.cluster;
    const state = this.#state;
    const isIn = state === 'adopting' ? topology.size > 1 : state === 'member' || state === 'spare';
    if (!isIn) return `this node is ${state}, and waits for ${this.#waitsFor || 'its next step'}`;
    if (durable?.isMember === false) return 'this node may lack acknowledged writes';
    // Replication resumes before the bus has a new address. Until then this node misses a failover, and `scale` names it wrongly.
    const isUnreached = !this.#wasReached && this.#parts.server.replication.isLinkUp;
    return isUnreached ? 'its primary has not reached this replica on the bus port yet' : null;
  }

  declines(input: ClusterInput): boolean {
    if (input.kind !== 'message' || input.message.kind !== 'manualFailoverStart') return false;
    return this.#parts.server.state === 'stopping' && input.message.header.replicaOf === null;
  }

  protectLastCopy(request: ShutdownRequest): ShutdownRequest {
    return this.#membership.hasKeys ? protectLastCopy(this.#parts, request) : request;
  }

  fields(): InfoField[] {
    const { record, recordText } = this.#membership;
    const { notReadyReason, security, config } = this.#parts.server;
    const own: InfoField[] = [
      ['join_state', this.#state],
      ['join_ready', Number(notReadyReason === null)],
      ['join_waits_for', this.#waitsFor],
      ['join_listed', Number(this.#joining.isListed)],
      ['join_steward', Number(this.#stewardship.isSteward)],
      ['join_not_ready_reason', notReadyReason ?? ''],
      ['join_ignored_flags', this.#ignoredFlags.text],
      ['join_can_log_in', Number(security.provesNodes || hasValidPassword(config))],
    ];
    if (record === null) return own;
    return [
      ...own,
      ['cluster_id', record.id],
      ['wanted_shards', record.shards],
      ['wanted_replicas', record.replicas],
      ['automation', record.isPaused ? 'paused' : 'running'],
      ['cluster_record', recordText],
    ];
  }
}
