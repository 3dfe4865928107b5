// The console of a playground: the commands that people type, their replies, and everything else that is printed.

import type { ClusterReply, NodeAddress } from '@slotmesh/slot-migration';
import { keepLatest, shortened } from '../bounds.ts';
import { notPossible } from '../errors.ts';
import { PROXY, type World } from '../world/world.ts';
import { type Command, Connections, isFailure } from './connections.ts';
import { consoleText } from './reply-text.ts';

/** Something that the console shows. `text` can have several lines. */
export interface ConsoleEntry {
  /** `passed` is an expectation that has held. */
  readonly kind: 'input' | 'reply' | 'error' | 'note' | 'passed';
  readonly text: string;
}

export interface Request {
  /** A node, or the proxy. */
  readonly target: string;
  /** Each number has its own connections. */
  readonly session: number;
  readonly followsRedirects: boolean;
  readonly command: Command;
}

export interface Exchange {
  readonly request: Request;
  /** Undefined until it comes. */
  reply: ClusterReply | undefined;
  readonly redirections: string[];
}

const REPLY_MS_MAX = 60_000;
const PENDING_MAX = 100;
const ENTRIES_MAX = 1000;
const ENTRY_LENGTH_MAX = 16_000;

export class Terminal {
  readonly #world: World;
  readonly #sessions = new Map<number, Connections>();
  /** The latest exchange of each target and session. */
  readonly #exchanges = new Map<string, Exchange>();
  #last: Exchange | null = null;
  #entries: ConsoleEntry[] = [];
  /** Commands without a reply. */
  pending = 0;

  constructor(world: World) {
    this.#world = world;
  }

  print(kind: ConsoleEntry['kind'], text: string): void {
    keepLatest(this.#entries, { kind, text: shortened(text, ENTRY_LENGTH_MAX) }, ENTRIES_MAX);
  }

  printReply(reply: ClusterReply, prefix = ''): void {
    this.print(isFailure(reply) ? 'error' : 'reply', prefix + consoleText(reply));
  }

  /** The entries since the last call. */
  takeEntries(): ConsoleEntry[] {
    return this.#entries.splice(0);
  }

  get last(): Exchange {
    return this.#last ?? notPossible('no command was sent yet');
  }

  lastOf(target: string, session: number): Exchange {
    const name = sessionName(target, session);
    return this.#exchanges.get(name) ?? notPossible(`no command was sent to ${name} yet`);
  }

  /** `shown`: `later` names the connection, because other lines are printed before the reply comes. */
  send(request: Request, shown: 'now' | 'later' | 'never'): Exchange {
    if (this.pending === PENDING_MAX) notPossible(`${PENDING_MAX} commands are waiting already`);
    const { target, session, command } = request;
    const name = sessionName(target, session);
    const call = { address: this.#world.endpointOf(target), command, timeoutMs: REPLY_MS_MAX };
    const exchange: Exchange = { request, reply: undefined, redirections: [] };
    this.#exchanges.set(name, exchange);
    this.#last = exchange;
    this.pending++;
    const done = (reply: ClusterReply): void => {
      this.pending--;
      exchange.reply = reply;
      const isLate = shown === 'later' || this.#last !== exchange;
      if (shown !== 'never') this.printReply(reply, isLate ? `${name}: ` : '');
    };
    const connections = this.#session(session);
    if (!request.followsRedirects) connections.send(call, done);
    else {
      connections.follow(
        call,
        ({ kind, slot, address }) => {
          exchange.redirections.push(kind);
          if (shown === 'never') return;
          this.print('note', `${kind}: slot ${slot} is at ${this.#nameOf(address)}`);
        },
        done,
      );
    }
    return exchange;
  }

  /** Closes all connections, which ends blocked commands and subscriptions. */
  hangUp(): void {
    for (const connections of this.#sessions.values()) connections.closeAll();
  }

  #session(session: number): Connections {
    const connections =
      this.#sessions.get(session) ??
      new Connections(this.#world, (reply, address) => {
        const name = sessionName(this.#nameOf(address), session);
        const exchange = this.#exchanges.get(name);
        if (exchange !== undefined) exchange.reply = reply;
        this.printReply(reply, `${name}: `);
      });
    this.#sessions.set(session, connections);
    return connections;
  }

  #nameOf({ host }: NodeAddress): string {
    const { nodes, proxy } = this.#world;
    if (host === proxy.address) return PROXY;
    return nodes.find(({ address }) => address === host)?.name ?? host;
  }
}

function sessionName(target: string, session: number): string {
  return session === 1 ? target : `${target}:${session}`;
}
