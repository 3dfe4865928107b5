// Hot path: per command. What clients and operators send to one process of a node: real commands, on connections of their own.

import type { OperatorCommand, OperatorOutcome } from '@slotmesh/cluster-core';
import { encodeCommands, type Reply, ReplyDecoder, ReplyError } from '@slotmesh/resp';
import type { Connection, ConnectionHandler, Server } from '@slotmesh/server';
import { redirectionIn } from '../applications/line.ts';
import type { Change, ClientReply, ClientRequest, SimNode, Words } from './contract.ts';
import { passwordOf } from './directives.ts';
import { collectionOf, keyOf } from './keys.ts';
import type { NodeProcess } from './node-host.ts';
import type { NodeSurroundings } from './node-surroundings.ts';
import { elementsIn } from './slot-collections.ts';

/**
 * A client's connection. Commands reach the server as bytes in one piece, and replies are read at the moment in which they leave it:
 * from then on the client knows what it was told.
 */
class ClientLine implements Connection {
  /** Clients are on machines of their own. */
  readonly remoteAddress = '10.200.0.1';
  readonly remotePort: number;
  readonly localAddress: string;
  readonly localPort: number;
  readonly unsentBytes = 0;
  isOpen = true;
  readonly #program: NodeProcess;
  readonly #handler: ConnectionHandler;
  readonly #decoder = new ReplyDecoder({ strings: true });
  #awaited = 0;
  #isLoggingIn = false;
  #take: (reply: Reply) => void = () => undefined;

  constructor({ server, node, program, world }: NodeClientsParts, remotePort: number) {
    this.#program = program;
    this.localAddress = node.place.host;
    this.localPort = server.port;
    this.remotePort = remotePort;
    this.#handler = server.clients.accept(this);
    const password = passwordOf(world.options);
    this.#isLoggingIn = password !== undefined;
    if (password !== undefined) this.#handler.onData(encodeCommands([['AUTH', password]]));
  }

  /** All replies of the last {@link send} have come. */
  get isIdle(): boolean {
    return this.isOpen && this.#awaited === 0;
  }

  /** `take` gets the replies one by one, as long as the connection is open. */
  send(commands: readonly Words[], take: (reply: Reply) => void): void {
    this.#awaited = commands.length;
    this.#take = take;
    this.#handler.onData(encodeCommands(commands));
  }

  /** The client disconnects. */
  leave(): void {
    this.isOpen = false;
    this.#handler.onClosed();
  }

  // What the server does.

  write(bytes: Uint8Array): void {
    if (!this.isOpen) return;
    this.#decoder.push(bytes);
    for (let reply = this.#decoder.next(); reply !== undefined; reply = this.#decoder.next()) {
      if (this.#isLoggingIn) {
        this.#isLoggingIn = false;
        continue;
      }
      this.#awaited--;
      this.#take(reply);
    }
  }

  destroy(): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    this.#program.soon(() => this.#handler.onClosed());
  }

  end(): void {
    this.destroy();
  }

  pause(): void {}
  resume(): void {}
  setKeepAlive(): void {}
}

/** Every so many-th order of an operator comes in a transaction. */
const ORDERS_IN_MULTI = 4;

export interface NodeClientsParts {
  readonly node: SimNode;
  readonly server: Server;
  readonly program: NodeProcess;
  readonly world: NodeSurroundings;
}

export class NodeClients {
  readonly #parts: NodeClientsParts;
  readonly #idle: ClientLine[] = [];
  #lines = 0;
  #orders = 0;
  /** Set when the rules have carried a command out. */
  outcome: OperatorOutcome | null = null;

  constructor(parts: NodeClientsParts) {
    this.#parts = parts;
  }

  /** Sends commands on one connection. `take` gets each reply, with its number. */
  #send(commands: readonly Words[], take: (reply: Reply, number: number) => void): ClientLine {
    let line = this.#idle.pop();
    while (line?.isOpen === false) line = this.#idle.pop();
    const used = line ?? new ClientLine(this.#parts, ++this.#lines);
    let number = 0;
    used.send(commands, (reply) => {
      take(reply, number++);
      if (!used.isIdle) return;
      // The next user of a connection expects database 0.
      if (commands.some(([name]) => name === 'SELECT')) used.destroy();
      else this.#idle.push(used);
    });
    return used;
  }

  request(request: ClientRequest, answered: (reply: ClientReply) => void): void {
    const { node, world } = this.#parts;
    const { tell, usedSlots, after } = world;
    const { slot, take, wait, leaveAfterMs, readonlyClient, asking } = request;
    let { changes } = request;
    if (changes !== undefined || take !== undefined) usedSlots.add(slot);
    const before = [...(readonlyClient ? [['READONLY']] : []), ...(asking ? [['ASKING']] : [])];
    const body = bodyOf(request);
    const behind = [
      ...(wait === undefined ? [] : [['WAIT', `${wait.replicas}`, `${wait.timeoutMs}`]]),
      ...(readonlyClient ? [['READWRITE']] : []),
    ];
    const last = before.length + body.length - 1;
    let refusal: ReplyError | null = null;
    let position = node.position;
    const commands = [...before, ...body, ...behind];
    /** From then on the connection may serve another request. */
    let isOver = false;
    const line = this.#send(commands, (reply, number) => {
      isOver = number === commands.length - 1;
      if (number < before.length) return;
      if (reply instanceof ReplyError) refusal ??= reply;
      if (number === last) {
        ({ position } = node);
        if (take !== undefined) changes = removalsIn(reply, slot);
        if (refusal === null && changes === undefined) tell('read', node, slot);
        else if (refusal === null && reply !== 0)
          tell('acknowledged', node, changes ?? [], position);
        answered(refusal === null ? { kind: 'done' } : replyOf(refusal));
      } else if (number > last && refusal === null && changes && typeof reply === 'number') {
        tell('waited', node, changes, position, reply);
      }
    });
    if (leaveAfterMs === undefined || isOver) return;
    after(leaveAfterMs, () => {
      if (isOver || !line.isOpen) return;
      line.leave();
      if (changes !== undefined) tell('left', node, changes);
    });
  }

  /** The server carries a CLUSTER command out at once. Its reply follows when what it changes is saved. */
  execute(command: OperatorCommand): OperatorOutcome {
    const { node, world } = this.#parts;
    const order = ++this.#orders;
    const words = ['CLUSTER', ...SUBCOMMANDS[command.kind as keyof Subcommands](command as never)];
    // A drawn memory budget may refuse a transaction with thousands of slots.
    const fits = !world.options.configured || words.length < 100;
    const commands = fits && order % ORDERS_IN_MULTI === 0 ? [['MULTI'], words, ['EXEC']] : [words];
    this.outcome = null;
    this.#send(commands, (reply, number) => {
      if (number < commands.length - 1) return;
      const [answer] = Array.isArray(reply) ? reply : [reply];
      if (!(answer instanceof ReplyError) && order === this.#orders) {
        world.tell('confirmed', node, command);
      }
    });
    return this.outcome ?? { ok: false, text: 'ERR the command was refused' };
  }

  send(commands: readonly Words[], answered: (reply: Reply) => void = () => undefined): void {
    this.#send(commands, (reply, number) => {
      if (number === commands.length - 1) answered(reply);
    });
  }
}

/** Several commands are one transaction. */
function bodyOf({ slot, changes, take }: ClientRequest): readonly Words[] {
  const isRead = changes === undefined && take === undefined;
  if (isRead) return [['GET', keyOf(slot, 0)]];
  const commands = changes?.flatMap(commandsOf) ?? collectionOf(slot).take(take as number);
  return commands.length === 1 ? commands : [['MULTI'], ...commands, ['EXEC']];
}

function commandsOf({ kind, slot, value, isElement }: Change): readonly Words[] {
  if (isElement) return collectionOf(slot)[kind](value);
  const key = keyOf(slot, value);
  return kind === 'add' ? [['SET', key, `${value}`]] : [['DEL', key]];
}

/** What a command that takes elements has removed. */
function removalsIn(reply: Reply, slot: number): Change[] {
  return elementsIn(reply).map((value) => ({ kind: 'remove', slot, value, isElement: true }));
}

function replyOf(error: ReplyError): ClientReply {
  const next = redirectionIn([error]);
  if (next !== null) return { kind: next.isAsk ? 'ask' : 'moved', place: next.place };
  return { kind: error.message.startsWith('TRYAGAIN') ? 'tryAgain' : 'refused' };
}

type Subcommands = {
  readonly [K in Exclude<
    OperatorCommand['kind'],
    `${string}Handover` | 'takeSlots' | 'setSlot' | 'seekSuccessor'
  >]: (command: Extract<OperatorCommand, { readonly kind: K }>) => string[];
};

/** The commands of operators as they are typed, behind CLUSTER. Nodes give some orders themselves, and tools send SETSLOT. */
const SUBCOMMANDS: Subcommands = {
  meet: ({ host, port, busPort }) => ['MEET', host, `${port}`, `${busPort}`],
  forget: ({ id }) => ['FORGET', id],
  addSlots: ({ slots }) => ['ADDSLOTS', ...slots.map(String)],
  delSlots: ({ slots }) => ['DELSLOTS', ...slots.map(String)],
  flushSlots: () => ['FLUSHSLOTS'],
  reset: ({ hard }) => ['RESET', hard ? 'HARD' : 'SOFT'],
  replicate: ({ id }) => ['REPLICATE', id],
  detach: () => ['REPLICATE', 'NO', 'ONE'],
  failover: ({ mode }) => ['FAILOVER', ...(mode === 'graceful' ? [] : [mode])],
  bumpEpoch: () => ['BUMPEPOCH'],
  setConfigEpoch: ({ epoch }) => ['SET-CONFIG-EPOCH', `${epoch}`],
  saveConfig: () => ['SAVECONFIG'],
};
