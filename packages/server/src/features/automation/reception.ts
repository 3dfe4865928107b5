// This node's side of CLUSTER AUTOMATION HELLO: what it says about itself, who has called, and which callers it brings onto the bus.

import {
  type Caller,
  type Hello,
  type HelloReply,
  parseRecord,
  sharesList,
} from '@slotmesh/operator/internal';
import { addressText } from '@slotmesh/slot-migration/internal';
import { NO_NODE } from '@slotmesh/topology';
import type { Membership } from './membership.ts';
import type { AutomationParts } from './parts.ts';
import { flagsText, joinList } from './settings.ts';

/** Longer than a census that waits for silent addresses. */
const CALLER_MS = 8000;
const CALLERS_MAX = 4096;

export class Reception {
  /** This node leads a founding. */
  isFounder = false;
  readonly #parts: AutomationParts;
  readonly #membership: Membership;
  /** By address, the oldest first. */
  readonly #callers = new Map<string, { readonly caller: Caller; readonly atMs: number }>();

  constructor(parts: AutomationParts, membership: Membership) {
    this.#parts = parts;
    this.#membership = membership;
  }

  get hello(): Hello {
    const { cluster, server } = this.#parts;
    const { topology } = cluster;
    const { host, hostname, port, busPort } = cluster.core.options.announce;
    return {
      id: topology.idOf(topology.self),
      kind: this.#kind,
      record: this.#membership.recordText,
      flags: flagsText(server.config),
      list: joinList(server.config).map(addressText),
      ...{ host, hostname, port, busPort },
      isRetired: this.#membership.standing === 'retired',
    };
  }

  get #kind(): Hello['kind'] {
    const { isBlank, isFounded } = this.#membership;
    if (isBlank) return this.isFounder ? 'founder' : 'blank';
    return isFounded && this.#parts.cluster.topology.census.voters > 0 ? 'member' : 'other';
  }

  get callers(): Caller[] {
    this.#dropOldCallers();
    return [...this.#callers.values()].map(({ caller }) => caller);
  }

  #dropOldCallers(): void {
    const oldMs = this.#parts.host.time.monotonicMs() - CALLER_MS;
    for (const [name, { atMs }] of this.#callers) {
      if (atMs > oldMs && this.#callers.size <= CALLERS_MAX) return;
      this.#callers.delete(name);
    }
  }

  /** `remoteHost`: the IP address that the hello has come from. */
  answer(other: Hello, remoteHost: string): HelloReply {
    const own = this.hello;
    // CLUSTER MEET takes no names, and `cluster-announce-ip` may be one.
    const host = /^[\d.]+$|:/.test(other.host) ? other.host : remoteHost;
    if (other.id !== own.id && own.kind === 'member') this.#bringIn(other, host);
    else if (other.id !== own.id && sharesList(own, other)) {
      const caller = { host, port: other.port, isMember: other.kind === 'member' };
      const name = addressText(caller);
      this.#callers.delete(name);
      this.#callers.set(name, { caller, atMs: this.#parts.host.time.monotonicMs() });
    }
    const knowsCaller = this.#parts.cluster.topology.find(other.id) !== NO_NODE;
    return { ...own, knowsCaller, callers: this.callers };
  }

  /** Meets a node of this cluster that is new, was forgotten, or has a new address. */
  #bringIn({ id, record, isRetired, port, busPort }: Hello, host: string): void {
    const { cluster } = this.#parts;
    const { topology } = cluster;
    const { record: own, isForgotten } = this.#membership;
    if (own === null || parseRecord(record)?.id !== own.id || isRetired) return;
    const node = topology.find(id);
    if (node === NO_NODE) {
      if (own.isPaused || isForgotten) return;
    } else {
      const isFailing = topology.isPfail(node) || topology.isFail(node);
      const known = topology.addressOf(node);
      if (!isFailing || (known.host === host && known.busPort === busPort)) return;
    }
    cluster.execute({ kind: 'meet', host, port, busPort });
  }
}
