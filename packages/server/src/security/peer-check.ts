// An address is not a node. Containers reuse addresses, so any server may answer at a member's address: a node of another shard or
// cluster, or a standalone one, often with the same password. A replica would copy it, and a migration would give it keys.
//
// So a connection to a member is given to its user only when the peer is known:
//
//   1. The peer is asked for its node id, on that connection. First in words that only slotmesh knows and that need no further rights,
//      then by CLUSTER MYID.
//   2. Redis, Valkey and older releases cannot answer a user that lacks CLUSTER MYID. Then the member has to answer a new PING on the bus,
//      at the address that the connection leads to. A member that runs there holds the client port too.

import type { Probe } from '@slotmesh/cluster-core/internal';
import {
  type CommandArgument,
  encodeCommands,
  latin1,
  ProtocolError,
  type Reply,
  ReplyDecoder,
  ReplyError,
} from '@slotmesh/resp';
import { withoutArguments } from '@slotmesh/resp/internal';
import { NO_NODE, type NodeIndex, StatusBit, type Topology } from '@slotmesh/topology';
import type {
  CloseReason,
  Connection,
  ConnectionHandler,
  ConnectionTarget,
  Host,
  Timer,
} from '../runtime/host.ts';

const NODE_ID = /^[0-9a-f]{40}$/;
const MYID = ['CLUSTER', 'MYID'];
/** Every server ends its answer with these words outside of a cluster. */
export const NO_CLUSTER = 'This instance has cluster support disabled';
const PROBE_POLL_MS = 10;
/** The answers are short. A peer that sends more does not speak the protocol. */
const ANSWER_BYTES_MAX = 4096;
const QUOTED_LENGTH_MAX = 200;

/** What the check needs of this node's cluster. */
export interface Members {
  readonly topology: Topology;
  readonly core: { readonly options: { readonly nodeTimeoutMs: number } };
  readonly duplicate?: { readonly standsAside: boolean } | null;
  probe(node: NodeIndex): Probe;
}

export interface ExpectedPeer {
  readonly members: Members;
  /** Null: any member will do. */
  readonly id: string | null;
  /** The arguments of AUTH; empty: none. */
  readonly credentials: readonly CommandArgument[];
  /** A command for the node id that this kind of connection may send anyway. */
  readonly question?: readonly string[];
  /** Some server has accepted the connection. */
  accepted?(): void;
  /** Called before `onClosed` if the connection ends because of the check. */
  rejected(reason: string): void;
}

/** As `network.connect`, but `onOpened` is called only for the expected peer. Nothing may be written before that. */
export function connectToMember(
  host: Host,
  target: ConnectionTarget,
  expected: ExpectedPeer,
  handler: ConnectionHandler,
): Connection {
  return new PeerCheck(host, target, expected, handler).connection;
}

class PeerCheck implements ConnectionHandler {
  readonly connection: Connection;
  readonly #host: Host;
  readonly #target: ConnectionTarget;
  readonly #expected: ExpectedPeer;
  readonly #handler: ConnectionHandler;
  readonly #decoder = new ReplyDecoder();
  /** The first one is in flight. */
  readonly #questions: (readonly string[])[];
  #state: 'login' | 'asking' | 'probing' | 'passed' | 'ended' = 'asking';
  #receivedBytes = 0;
  /** Why the peer has not named itself; '' before its first answer. */
  #refusal = '';
  #hasLoginFailed = false;
  #timer: Timer | null = null;

  constructor(
    host: Host,
    target: ConnectionTarget,
    expected: ExpectedPeer,
    handler: ConnectionHandler,
  ) {
    this.#host = host;
    this.#target = target;
    this.#expected = expected;
    this.#handler = handler;
    this.#questions = expected.question === undefined ? [MYID] : [expected.question, MYID];
    this.connection = host.network.connect(target, this);
  }

  onOpened(): void {
    const { credentials, accepted } = this.#expected;
    accepted?.();
    const login = credentials.length > 0 ? [['AUTH', ...credentials]] : [];
    if (login.length > 0) this.#state = 'login';
    this.connection.write(encodeCommands([...login, this.#questions[0]]));
  }

  onData(chunk: Uint8Array): void {
    if (this.#state === 'passed') {
      this.#handler.onData(chunk);
      return;
    }
    this.#receivedBytes += chunk.length;
    this.#decoder.push(chunk.slice());
    while (this.#state === 'login' || this.#state === 'asking') {
      const reply = this.#nextReply();
      if (reply === undefined) break;
      this.#answered(reply);
    }
    if (this.#receivedBytes > ANSWER_BYTES_MAX) this.#reject('its answer is no node id');
  }

  #nextReply(): Reply | undefined {
    try {
      return this.#decoder.next();
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.#reject('its answer is no node id');
      return undefined;
    }
  }

  #answered(reply: Reply): void {
    const isError = reply instanceof ReplyError;
    const text = textOf(reply);
    if (!this.#hasLoginFailed && isError) this.#refusal = text;
    if (this.#state === 'login') {
      // The user of the connection logs in again, and reports a failure in its own words.
      this.#hasLoginFailed = isError;
      this.#state = 'asking';
    } else if (NODE_ID.test(text)) this.#named(text);
    else if (isError && text.endsWith(NO_CLUSTER)) this.#reject('it is a standalone server');
    else {
      this.#questions.shift();
      if (this.#questions.length > 0) this.connection.write(encodeCommands([this.#questions[0]]));
      else this.#beginProbing();
    }
  }

  #named(id: string): void {
    const { members, id: expectedId } = this.#expected;
    if (expectedId === null ? members.topology.find(id) !== NO_NODE : id === expectedId)
      this.#pass();
    else this.#reject(`it is node ${id}`);
  }

  // ---- by the bus --------------------------------------------------------------------------------------------------

  #beginProbing(): void {
    const { time } = this.#host;
    const { members } = this.#expected;
    const endMs = time.monotonicMs() + members.core.options.nodeTimeoutMs;
    const node = this.#memberThere();
    let probe: Probe = () => 'lost';
    const look = (): void => {
      // A member that has moved answers at its new address, which says nothing about this connection.
      const isThere = node !== NO_NODE && this.#memberThere() === node;
      if (isThere && probe() === 'answered') this.#pass();
      else if (!isThere || time.monotonicMs() >= endMs) this.#rejectUnnamed();
      else {
        this.#timer = time.after(PROBE_POLL_MS, look);
        if (probe() === 'lost') probe = members.probe(node);
      }
    };
    this.#state = 'probing';
    look();
  }

  /** The expected member, if the table has it at the address of the connection. */
  #memberThere(): NodeIndex {
    const { members, id } = this.#expected;
    const { topology } = members;
    const candidates = id === null ? [...topology.nodes()] : [topology.find(id)];
    const hosts = [this.#target.host, this.connection.remoteAddress].filter((host) => host !== '');
    const isThere = (node: NodeIndex): boolean => {
      if (node === NO_NODE || topology.hasStatus(node, StatusBit.handshake)) return false;
      const { host, port, altPort } = topology.addressOf(node);
      const { clientIpv4, clientIpv6, clientPort, clientTlsPort } = topology.labelsOf(node);
      return (
        [host, clientIpv4, clientIpv6].some((one) => hosts.includes(one)) &&
        [port, altPort, clientPort, clientTlsPort].includes(this.#target.port)
      );
    };
    return candidates.find(isThere) ?? NO_NODE;
  }

  // ---- outcomes ----------------------------------------------------------------------------------------------------

  #pass(): void {
    this.#state = 'passed';
    this.#handler.onOpened?.();
  }

  #rejectUnnamed(): void {
    const answer = this.#refusal === '' ? '' : ` (${withoutArguments(this.#refusal)})`;
    this.#reject(
      `it does not answer CLUSTER MYID${answer}, and the node does not answer on the cluster bus at that address`,
    );
  }

  #reject(cause: string): void {
    if (this.#state === 'ended' || this.#state === 'passed') return;
    this.#report(cause);
    this.connection.destroy();
  }

  #report(cause: string): void {
    const { id, rejected } = this.#expected;
    const { host, port } = this.#target;
    const whom = id === null ? 'a node of this cluster' : `node ${id}`;
    this.#state = 'ended';
    this.#timer?.cancel();
    rejected(printable(`Expected ${whom} at ${host}:${port}, but ${cause}`));
  }

  onDrained(): void {
    if (this.#state === 'passed') this.#handler.onDrained?.();
  }

  onClosed(reason?: CloseReason): void {
    this.#timer?.cancel();
    // A server in protected mode, or with too many clients, says so and closes the connection.
    if (this.#state !== 'passed' && this.#state !== 'ended' && this.#refusal !== '') {
      this.#report(`the connection has closed after this answer: ${this.#refusal}`);
    }
    this.#handler.onClosed(reason);
  }
}

function textOf(reply: Reply): string {
  if (reply instanceof ReplyError) return reply.message.slice(0, QUOTED_LENGTH_MAX);
  return reply instanceof Uint8Array ? latin1(reply, 0, reply.length) : String(reply);
}

function printable(text: string): string {
  return text.replace(/[^ -~]/g, '?');
}
