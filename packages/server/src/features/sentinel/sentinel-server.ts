// The Sentinel port of one node: who may connect, which command answers, and what subscribers are told.

import { DENIED } from '../../clients/denied.ts';
import type { Connection, ConnectionHandler, Service } from '../../runtime/host.ts';
import { CONNECTION_COMMANDS, onlyListens, type Row } from './connection-commands.ts';
import type { SentinelParts } from './parts.ts';
import { SentinelClient, type SentinelClientOwner } from './sentinel-client.ts';
import { PRIMARY_QUESTIONS, SHARD_COMMANDS } from './shard-commands.ts';
import { type Instance, NO_SHARD, type ShardView } from './shard-view.ts';
import { eventsOf, outlineOf, type Shown } from './wording.ts';

/**
 * For this long after the loss of the primary, a question for it waits for the successor. The keepers' election is usually quicker than the
 * pause that a client makes after an answer without a primary: a second in node-redis.
 */
const SUCCESSOR_WAIT_MS = 1500;
/** The part of `maxclients` that this port may take. Its clients need no login, and must leave room for those of the data. */
const CLIENTS_SHARE = 0.5;
/** How much of an unknown command its error repeats. */
const ECHOED_MAX = 128;
const FOR_SUBSCRIBERS = /^(p?(un)?subscribe|ping|quit)$/;
const REFUSED: ConnectionHandler = { onData: () => undefined, onClosed: () => undefined };

export class SentinelServer implements SentinelClientOwner {
  readonly service: Service;
  readonly #parts: SentinelParts;
  readonly #look: () => ShardView;
  readonly #clients = new Set<SentinelClient>();
  /** What subscribers know, and the primary that they were sent to last. */
  #published = NO_SHARD;
  #outline = '';
  #named: Instance | null = null;
  /** Monotonic. Questions for the primary may wait until then. */
  #waitUntilMs = Number.NEGATIVE_INFINITY;
  #hasWaiting = false;
  #isClosed = false;

  constructor(parts: SentinelParts, look: () => ShardView) {
    const { config, clients } = parts.server;
    this.#parts = parts;
    this.#look = look;
    this.service = {
      kind: 'clients',
      port: config.number('slotmesh-sentinel-port'),
      tls: config.isOn('slotmesh-sentinel-tls'),
      accept: (connection) => this.#accept(connection),
      handshakesMax: () => clients.handshakesMax(),
    };
  }

  get clientCount(): number {
    return this.#clients.size;
  }

  // ---- connections -------------------------------------------------------------------------------------------------

  #accept(connection: Connection): ConnectionHandler {
    const refusal = this.#refusal(connection);
    if (refusal !== null) {
      this.#parts.server.clients.traffic.rejected++;
      if (refusal !== '') connection.write(new TextEncoder().encode(refusal));
      connection.destroy();
      return REFUSED;
    }
    connection.setKeepAlive(this.#parts.server.config.number('tcp-keepalive') * 1000);
    const client = new SentinelClient(this.#parts, this, connection);
    this.#clients.add(client);
    return client;
  }

  /** Empty: the connection is closed without a word. */
  #refusal({ remoteAddress }: Connection): string | null {
    const { clients, config } = this.#parts.server;
    if (remoteAddress === '' || this.#isClosed) return '';
    if (!clients.hasRoom || this.clientCount >= config.number('maxclients') * CLIENTS_SHARE) {
      return '-ERR max number of clients reached\r\n';
    }
    return clients.admits(remoteAddress) ? null : DENIED;
  }

  left(client: SentinelClient): void {
    this.#clients.delete(client);
  }

  /** Closes the clients that were idle for `timeout` seconds. */
  sweep(): void {
    const timeoutMs = this.#parts.server.config.number('timeout') * 1000;
    if (timeoutMs === 0) return;
    const oldestMs = this.#parts.host.time.wallMs() - timeoutMs;
    for (const client of this.#clients) {
      const isSilent = client.subscriptionCount === 0 && !client.isWaiting;
      if (isSilent && client.session.lastCommandAtMs < oldestMs) client.close();
    }
  }

  close(): void {
    this.#isClosed = true;
    for (const client of this.#clients) client.close();
  }

  // ---- commands ----------------------------------------------------------------------------------------------------

  execute(client: SentinelClient, words: readonly string[]): boolean {
    const first = words[0].toLowerCase();
    // A web page can make a browser send such lines to a port of its own machine.
    if (first === 'post' || first === 'host:') {
      client.close();
      return true;
    }
    const depth = (first === 'sentinel' || first === 'client') && words.length > 1 ? 2 : 1;
    const name = depth === 2 ? `${first}|${words[1].toLowerCase()}` : first;
    const args = words.slice(depth);
    const parts = this.#parts;
    const [own, shard] = [CONNECTION_COMMANDS.get(name), SHARD_COMMANDS.get(name)];
    let error = refusalOf(
      client,
      name,
      first.includes('|') ? undefined : (own ?? shard),
      words,
      args,
    );
    if (error === null && own !== undefined) error = own[0](client, args, parts);
    else if (error === null && shard !== undefined) {
      const view = this.#look();
      if (PRIMARY_QUESTIONS.has(name) && this.#awaitsSuccessor(view)) {
        this.#hasWaiting = true;
        return false;
      }
      error = shard[0]({ client, args, parts, shown: this.#show(view, client) });
    }
    if (error !== null) client.reply.error(error);
    return true;
  }

  /** The loss may be so recent that {@link update} has not seen it. */
  #awaitsSuccessor({ primary, isServing }: ShardView): boolean {
    if (isServing || primary === null) return false;
    return this.#published.isServing || this.#parts.host.time.monotonicMs() < this.#waitUntilMs;
  }

  #show(view: ShardView, client: SentinelClient): Shown | null {
    const { primary } = view;
    if (primary === null) return null;
    const { server, cluster } = this.#parts;
    return {
      ...view,
      primary,
      name: server.config.text('slotmesh-sentinel-name'),
      nodeTimeoutMs: cluster.core.options.nodeTimeoutMs,
      hostOf: (instance) => client.hostOf(instance),
    };
  }

  // ---- changes -----------------------------------------------------------------------------------------------------

  /** Publishes what has changed, and answers the questions that have waited for it. */
  update(): void {
    const view = this.#look();
    const outline = outlineOf(view);
    if (outline !== this.#outline) {
      this.#outline = outline;
      this.#publish(view);
    }
    if (!this.#hasWaiting || this.#awaitsSuccessor(view)) return;
    this.#hasWaiting = false;
    // A command that follows the question may start a failover, which must not happen inside a batch of the rules.
    this.#parts.host.time.soon(() => {
      for (const client of this.#clients) if (client.isWaiting) client.resume();
    });
  }

  #publish(view: ShardView): void {
    const [before, named] = [this.#published, this.#named ?? view.primary];
    this.#published = view;
    this.#named = view.isServing ? view.primary : named;
    if (before.isServing && !view.isServing) {
      this.#waitUntilMs = this.#parts.host.time.monotonicMs() + SUCCESSOR_WAIT_MS;
    }
    for (const client of this.#clients) {
      const shown = client.subscriptionCount > 0 ? this.#show(view, client) : null;
      if (shown !== null && named !== null) client.deliver(eventsOf(before, named, shown));
    }
  }
}

function refusalOf(
  client: SentinelClient,
  name: string,
  row: Row<unknown> | undefined,
  words: readonly string[],
  args: readonly string[],
): string | null {
  const wrongCount = `ERR wrong number of arguments for '${name}' command`;
  if (row === undefined)
    return name === 'sentinel' || name === 'client' ? wrongCount : unknown(words, args);
  if (args.length < row[1] || args.length > row[2]) return wrongCount;
  if (!onlyListens(client) || FOR_SUBSCRIBERS.test(name)) return null;
  return `ERR Can't execute '${name}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context`;
}

function unknown(words: readonly string[], args: readonly string[]): string {
  const [first, second] = words.map((word) => word.slice(0, ECHOED_MAX));
  if (words.length - args.length === 2) {
    return `ERR unknown subcommand '${second}'. Try ${first.toUpperCase()} HELP.`;
  }
  const quoted = args.map((word) => `'${word}' `).join('');
  return `ERR unknown command '${first}', with args beginning with: ${quoted.slice(0, ECHOED_MAX)}`;
}
