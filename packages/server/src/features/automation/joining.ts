// Visits the list of `--join`: to found or join a cluster, and later whenever this node misses some of its peers. Those may have new
// addresses, may have lost their folders, or may have forgotten this node.

import type { AdminTask } from '@slotmesh/operator';
import {
  automationOrder,
  type Census,
  type Contact,
  decideAsBlank,
  found,
  type Hello,
  newRecord,
  parseRecord,
  type Round,
  recordsOf,
  type Seed,
  type Shape,
  takeCensus,
} from '@slotmesh/operator/internal';
import type { NodeAddress } from '@slotmesh/slot-migration';
import { addressText } from '@slotmesh/slot-migration/internal';
import { NO_LINK, NO_NODE } from '@slotmesh/topology';
import { newId } from '../../runtime/random.ts';
import type { Membership } from './membership.ts';
import type { AutomationParts } from './parts.ts';
import type { Reception } from './reception.ts';
import { Rounds } from './rounds.ts';
import { firstShape, flagsOf, flagsText, joinList } from './settings.ts';

/** A member that is in order visits this many addresses in a round, so that a name of a thousand nodes costs little. */
const SAMPLE_SIZE = 3;
const WITHOUT_TABLE =
  ". It has no slots: stop it, move its folder away, and start it with an empty one. If the cluster lacks its keys, 'slotmesh import' reads them from that folder";

function waiting(waitsFor: string): Round {
  return { kind: 'waiting', waitsFor };
}

export class Joining {
  readonly rounds: Rounds;
  /** The last census has shown no cluster beside this node's own, so that may get an id. */
  mayAdopt = false;
  readonly #parts: AutomationParts;
  readonly #membership: Membership;
  readonly #reception: Reception;
  /** The blank nodes of the last census, if this node could have founded a cluster of them. */
  #candidates = '';
  /** The addresses of the list, as they were resolved last. */
  #listed: readonly NodeAddress[] = [];
  #visitCount = 0;
  #visitedMs = Number.NEGATIVE_INFINITY;

  constructor(parts: AutomationParts, membership: Membership, reception: Reception) {
    this.#parts = parts;
    this.#membership = membership;
    this.#reception = reception;
    this.rounds = new Rounds(parts, () => this.#resolve((seeds) => this.#visit(seeds)));
  }

  get isListed(): boolean {
    const { topology } = this.#parts.cluster;
    const own = topology.addressOf(topology.self);
    return this.#listed.some(({ host, port }) => host === own.host && port === own.port);
  }

  tick(): void {
    const { cluster, host } = this.#parts;
    const { topology } = cluster;
    const { record, standing, isFounded, isAlone } = this.#membership;
    const nowMs = host.time.monotonicMs();
    // The listed nodes get at most twenty calls a second from all members together.
    if (this.rounds.isActive || nowMs - this.#visitedMs < 1000 + 50 * topology.size) return;
    this.#visitedMs = nowMs;
    const missesPeer = [...topology.nodes()].some(
      (node) =>
        node !== topology.self &&
        (topology.inboundLink(node) === NO_LINK || topology.isPfail(node) || topology.isFail(node)),
    );
    const isDue =
      record === null
        ? topology.size === 1 || topology.ownerOf(0) === topology.self
        : !isFounded || isAlone || standing !== 'admitted' || missesPeer;
    if (isDue || this.#listed.length === 0) this.rounds.wake();
    else this.rounds.stop();
  }

  #resolve(done: (seeds: Seed[]) => void): void {
    const { host, server } = this.#parts;
    const list = joinList(server.config);
    const seeds: Seed[] = [];
    let missing = list.length;
    for (const [i, entry] of list.entries()) {
      const take = (hosts: readonly string[]): void => {
        const addresses = hosts.map((one) => ({ host: one, port: entry.port }));
        seeds[i] = { entry: addressText(entry), addresses };
        if (--missing === 0 && this.rounds.isActive) done(seeds);
      };
      if (host.network.resolve === undefined) take([entry.host]);
      else host.network.resolve(entry.host, take);
    }
  }

  #visit(seeds: readonly Seed[]): void {
    const own = this.#reception.hello;
    this.#listed = seeds.flatMap(({ addresses }) => addresses);
    // Each new connection costs a listed node a TLS handshake, and all members call the same few while they miss a peer.
    this.rounds.keepsLinks = this.#listed.length <= SAMPLE_SIZE;
    const visited = own.kind === 'member' ? this.#sample() : seeds;
    this.rounds.run(takeCensus(own, visited, this.#reception.callers), {}, (census) => {
      const membership = this.#membership;
      const newest = recordsOf(census.contacts).find(({ id }) => id === membership.record?.id);
      if (newest !== undefined) membership.update(newest);
      // A founder may have made an offer meanwhile.
      if (own.record !== membership.recordText) this.rounds.end({ kind: 'acted' });
      else if (membership.isBlank) this.#actAsBlank(own, seeds, census);
      else if (membership.record === null) this.rounds.end(this.#judgeAdoption(census));
      else this.rounds.end(this.#judgeStanding(own, census));
    });
  }

  #sample(): Seed[] {
    const all = this.#listed;
    const first = (SAMPLE_SIZE * this.#visitCount++) % all.length;
    return [{ entry: '', addresses: [...all, ...all].slice(first, first + SAMPLE_SIZE) }];
  }

  #actAsBlank(own: Hello, seeds: readonly Seed[], census: Census): void {
    const shape = firstShape(this.#parts.server.config);
    const decision = decideAsBlank(own, seeds, census, shape);
    const before = this.#candidates;
    const nodes = decision.kind === 'found' ? decision.nodes : [];
    this.#candidates = String(nodes.map(({ id, record }) => id + record).sort());
    if (decision.kind === 'wait') this.rounds.end(waiting(decision.waitsFor));
    else if (decision.kind === 'join') {
      const { ok, text } = this.#membership.enter(decision.record);
      this.rounds.end(ok ? { kind: 'acted' } : waiting(`another attempt: ${text}`));
    } else if (this.#candidates === before) this.#found(nodes, shape as Shape);
    // The nodes are not read at one moment, so one census could miss a founding that is just beginning.
    else this.rounds.end(waiting(this.rounds.waitsFor || 'a second look at the blank nodes'));
  }

  #found(nodes: readonly Contact[], shape: Shape): void {
    const { host, log, server } = this.#parts;
    const reception = this.#reception;
    const record = newRecord(newId(host), shape);
    const onStep = (text: string): void => log.notice(`Founding: ${text}`);
    function* lead(): AdminTask<void> {
      reception.isFounder = true;
      try {
        yield* found(nodes, record, flagsOf(server.config).isDurable, onStep);
      } catch (error) {
        log.warning(`The founding was interrupted: ${(error as Error).message}`);
        throw error;
      } finally {
        reception.isFounder = false;
      }
    }
    this.#candidates = '';
    this.rounds.waitsFor = 'the end of the founding that it leads';
    log.warning(
      `Founding a NEW, EMPTY cluster ${record.id} with ${flagsText(server.config)}, because all ${nodes.length} nodes are blank. If you expected data, their folders are missing.`,
    );
    const greeting = automationOrder('STEWARD', record.id, '-');
    this.rounds.run(lead(), { greeting }, () => this.rounds.end({ kind: 'acted' }));
  }

  /** A node that has lost its nodes.conf, but not its keys, may have the last copy. So only an operator gives them up. */
  #judgeAdoption({ contacts, gaps }: Census): Round {
    const { topology } = this.#parts.cluster;
    this.mayAdopt = false;
    if (topology.size > 1 && topology.ownerOf(0) !== topology.self) return { kind: 'idle' };
    const advice = this.#membership.isAlone ? WITHOUT_TABLE : '';
    const other = contacts.find(
      ({ id, kind }) => kind !== 'blank' && topology.find(id) === NO_NODE,
    );
    if (other !== undefined && (other.kind === 'member' || advice === '')) {
      const name = addressText(other.address);
      return waiting(
        `an operator: this node has data, and is not in the cluster of ${name}${advice}`,
      );
    }
    if (topology.ownerOf(0) !== topology.self)
      return waiting(`an operator: this node has data${advice}`);
    if (gaps.length > 0) return waiting(gaps[0]);
    this.mayAdopt = true;
    return { kind: 'idle' };
  }

  #judgeStanding(own: Hello, { contacts, gaps }: Census): Round {
    const membership = this.#membership;
    const { record, standing, isAlone } = membership;
    if (standing === 'retired') return waiting("a larger shape from 'scale'. It may stop");
    const members = contacts.filter(
      (one) =>
        one.id !== own.id && one.kind === 'member' && parseRecord(one.record)?.id === record?.id,
    );
    const { topology } = this.#parts.cluster;
    // A member that has just joined does not know all nodes yet, and the others keep their links to a node that they know.
    const hasCallers = [...topology.nodes()].some((node) => topology.inboundLink(node) !== NO_LINK);
    const isUnknown = members.length > 0 && !members.some(({ knowsCaller }) => knowsCaller);
    membership.isForgotten = isUnknown && !hasCallers && standing === 'admitted';
    if (membership.isForgotten) {
      return waiting('the cluster, which has forgotten it, to take it back');
    }
    if (!isAlone) return { kind: 'idle' };
    if (record?.isPaused) return waiting("'automation resume'");
    return waiting(
      members.length > 0 ? 'a link on the bus port' : (gaps[0] ?? 'a member to answer'),
    );
  }
}
