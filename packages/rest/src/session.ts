// Hot path: per request. The requests of one HTTP connection run one after the other, as one client of the server.

import { type Grant, grantOf, originHeaders, tokenRefusal } from './access.ts';
import { Batch, type Shared } from './batch.ts';
import { ByteWriter, NO_BYTES, utf8 } from './byte-writer.ts';
import { readOnlyError, wordsOf } from './command-rules.ts';
import type { RestBackend, RestPipe, RestRequest, RestResponder, UserTokens } from './contract.ts';
import { type Admission, Exchange, refuse, tooLarge } from './exchange.ts';
import { writeEvent } from './json-replies.ts';
import { BODY_BYTES_MAX, Refusal } from './limits.ts';
import { Link, type Steps } from './link.ts';
import { formatOf, isOfUpstashClient, routeOf, tokenOf } from './request.ts';
import { RespValues } from './resp-values.ts';

const METHODS = ['POST', 'GET', 'PUT', 'HEAD'];
/** slotmesh gives a client of this name Upstash's variants of commands. */
const CLIENT_NAME = 'slotmesh-upstash';

/** Serves the requests of one HTTP connection. */
export interface RestSession {
  /** Returns the pipe for the body, whose `close` runs the request. Null: it is answered already. */
  request(request: RestRequest, responder: RestResponder): RestPipe | null;
  /** Closes the connection to the server. Unanswered requests get status 503, and a stream ends. */
  close(): void;
}

export class Session implements RestSession {
  readonly #shared: Shared;
  readonly #backend: RestBackend;
  readonly #commands = new RespValues();
  readonly #buffer = new ByteWriter();
  readonly #queue: Exchange[] = [];
  #steps: Steps | null = null;
  #isRunning = false;
  #link: Link | null = null;
  /** The link has had the login of a user's token. */
  #isOfUser = false;

  constructor(shared: Shared, backend: RestBackend) {
    this.#shared = shared;
    this.#backend = backend;
  }

  request(request: RestRequest, responder: RestResponder): RestPipe | null {
    const admission = this.#admit(request, responder);
    if (admission === null) return null;
    const buffer = this.#queue.length === 0 ? this.#buffer : new ByteWriter();
    const exchange = new Exchange(this.#shared, admission, buffer);
    this.#queue.push(exchange);
    return {
      write: (bytes) => exchange.addBody(bytes),
      close: () => {
        exchange.isComplete = true;
        this.#resume();
      },
    };
  }

  close(): void {
    for (const exchange of this.#queue.splice(this.#steps === null ? 0 : 1))
      exchange.fail(new Refusal(503, 'ERR the connection is closed. No command has run'));
    this.#dropLink();
    this.#resume();
  }

  #admit(request: RestRequest, responder: RestResponder): Admission | null {
    const { options } = this.#shared;
    let headers: string[] = [];
    try {
      headers = originHeaders(request, options);
      if (request.method === 'OPTIONS' && headers.length > 0) {
        responder.respond(200, headers, NO_BYTES);
        return null;
      }
      if (!METHODS.includes(request.method ?? 'POST')) {
        headers.push('allow', METHODS.join(', '));
        throw new Refusal(405, `ERR the method must be one of ${METHODS.join(', ')}`);
      }
      const grant = grantOf(tokenOf(request), options);
      if (Number(request.headers['content-length']) > BODY_BYTES_MAX) throw tooLarge();
      const isHead = request.method === 'HEAD';
      const route = routeOf(request);
      return {
        grant,
        route,
        format: formatOf(request),
        isHead,
        decodesJson: route.kind === 'events' && isOfUpstashClient(request),
        headers,
        responder,
      };
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      refuse(responder, headers, error);
      return null;
    }
  }

  /** The steps look at their link before each wait, so an event while they run needs nothing. */
  readonly #resume = (): void => {
    if (this.#isRunning) return;
    this.#isRunning = true;
    try {
      while (this.#queue.length > 0 && this.#queue[0].isComplete) {
        this.#steps ??= this.#serve(this.#queue[0]);
        if (!this.#steps.next().done) return;
        this.#steps = null;
        this.#queue.shift();
      }
    } finally {
      this.#isRunning = false;
    }
  };

  *#serve(exchange: Exchange): Steps {
    if (exchange.isAnswered) return;
    const { route, grant, isHead } = exchange.admission;
    const commands = this.#commands;
    try {
      if (route.kind === 'events') return yield* this.#stream(exchange, route.args);
      const offsets = exchange.readCommands(commands);
      if (offsets.length === 1 && asksForToken(commands)) return yield* this.#issueToken(exchange);
      const link = yield* this.#logIn(grant);
      const batch = new Batch(this.#shared, link, commands, grant, isHead);
      const running =
        route.kind === 'multi-exec' ? batch.asTransaction(offsets) : batch.inOrder(offsets);
      let results = yield* running;
      if (route.kind === 'path' && exchange.mayLackValue && lacksArgument(link, results[0])) {
        commands.clear();
        commands.addCommand([...route.args, NO_BYTES, ...route.options]);
        results = yield* batch.inOrder([0]);
      }
      exchange.succeed(link.replies, results);
    } catch (error) {
      // The state of the link is unknown.
      this.#dropLink();
      exchange.fail(error instanceof Refusal ? error : new Refusal(500, `ERR ${error}`));
    } finally {
      commands.clear();
      this.#link?.replies.clear();
      if (this.#link !== null) this.#link.isUnbegun = true;
    }
  }

  /** A user logs in at each request, so a changed password ends its token at once. */
  *#logIn({ login }: Grant): Steps<Link> {
    if (this.#link?.failure || (this.#isOfUser && login === null)) this.#dropLink();
    this.#isOfUser = login !== null;
    if (this.#link !== null && login === null) return this.#link;
    const isNew = this.#link === null;
    this.#link ??= new Link(this.#backend, this.#resume);
    const link = this.#link;
    const own = this.#backend.login?.() ?? [];
    if (login !== null) checkLogin(link, yield* link.exchange(login, 1));
    else if (own.length > 0) checkLogin(link, yield* link.call('AUTH', ...own));
    if (!isNew) return link;
    const hello = yield* link.call('HELLO', '2', 'SETNAME', CLIENT_NAME);
    if (!link.replies.errorAt(hello[0])?.startsWith('ERR unknown command')) checkLogin(link, hello);
    return link;
  }

  #dropLink(): void {
    const link = this.#link;
    this.#link = null;
    link?.close();
  }

  *#issueToken(exchange: Exchange): Steps {
    const { grant } = exchange.admission;
    const { options } = this.#shared;
    const refusal = tokenRefusal('RESTTOKEN', grant, options);
    if (refusal !== null) throw new Refusal(400, refusal);
    const userTokens = options.userTokens as UserTokens;
    const commands = this.#commands;
    const login = new RespValues();
    login.addCommand([
      'AUTH',
      ...commands
        .elementsAt(0)
        .slice(2)
        .map((at) => commands.contentAt(at)),
    ]);
    const { replies } = yield* this.#logIn({ isReadOnly: false, login: login.view() });
    replies.clear();
    replies.addBulk(utf8(userTokens.seal(login.view())));
    exchange.succeed(replies, [0]);
  }

  *#stream(exchange: Exchange, args: readonly (string | Uint8Array)[]): Steps {
    const { grant, decodesJson } = exchange.admission;
    const isMonitor = args[0] === 'monitor';
    if (isMonitor && grant.isReadOnly) throw new Refusal(400, readOnlyError('monitor'));
    const link = yield* this.#logIn(grant);
    let messages = yield* link.call(...args);
    const error = link.replies.errorAt(messages[0]);
    if (error !== null) throw new Refusal(400, error);
    const events = exchange.stream();
    const out = this.#buffer;
    if (isMonitor) {
      messages.shift();
      out.ascii('data: "OK"\n\n');
    }
    for (; messages.length + out.length > 0 || link.failure === null; messages = link.take()) {
      for (const at of messages) writeEvent(out, link.replies, at, decodesJson);
      link.compact();
      if (out.length > 0) events.write(out.view());
      else yield;
      out.release();
    }
    this.#dropLink();
    events.close();
  }
}

function checkLogin({ replies }: Link, [reply]: readonly number[]): void {
  // A server that lacks AUTH quotes its arguments.
  const error = replies.errorAt(reply)?.split(', with args')[0];
  if (error !== undefined) throw new Refusal(/^(WRONGPASS|NOAUTH)/.test(error) ? 401 : 503, error);
}

/** The command has not run then. */
function lacksArgument({ replies }: Link, reply: number): boolean {
  return /^ERR wrong number of arguments for '/.test(replies.errorAt(reply) ?? '');
}

function asksForToken(commands: RespValues): boolean {
  if (commands.countAt(0) !== 4 || commands.wordAt(commands.lineEnd(0)) !== 'acl') return false;
  return wordsOf(commands, 0)[1] === 'resttoken';
}
