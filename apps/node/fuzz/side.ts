// One of the two servers, with the clients of a scene. Made for throughput: connections are used again by the next scene
// where their state allows it, and the server is only asked whether it is done when another client goes on.

import { RUNNER_NAME } from '../../../scripts/testing/scenes/comparable.ts';
import { bytesOf, type Step, withIds } from '../../../scripts/testing/scenes/language.ts';
import { SocketClient, withoutMonitored } from '../../../scripts/testing/scenes/socket-client.ts';
import { type ServerKind, ServerProcess } from '../../../scripts/testing/servers/server-process.ts';
import { CLIENTS } from './grow.ts';
import { countCommands, sends } from './known-differences.ts';

const RESET = bytesOf([['RESET']]);
const RESET_ANSWER = '+RESET\r\n';
const RESET_USER = 'ACL SETUSER u reset on nopass ~k1 &a +@all'.split(' ');
const DIRECTIVES = ['--cluster-enabled', 'no', '--enable-debug-command', 'yes', '--hz', '100'];

/** What the clients have received, by client. */
export interface Replies {
  readonly received: readonly string[];
  /** The connection ended with an error: the last replies may be missing. */
  readonly isBroken: readonly boolean[];
}

/** What a scene has brought on one side. */
export interface Outcome extends Replies {
  /** The digest of the data, and INFO. */
  readonly figures: string;
}

export class Side {
  readonly #server: ServerProcess;
  readonly #control: SocketClient;
  readonly #clients: SocketClient[] = [];
  #lastId = 0;

  private constructor(server: ServerProcess) {
    this.#server = server;
    this.#control = new SocketClient(server.port);
  }

  static async start(kind: ServerKind, args: readonly string[] = []): Promise<Side> {
    const server = await ServerProcess.start(kind, [...DIRECTIVES, ...args]);
    await server.call('CLIENT', 'SETNAME', RUNNER_NAME);
    const side = new Side(server);
    // When the server finds keys that have expired is left to chance otherwise.
    await side.#control.ask(
      ['CLIENT', 'SETNAME', RUNNER_NAME],
      ['DEBUG', 'SET-ACTIVE-EXPIRE', '0'],
    );
    side.#lastId = Number((await side.#control.ask(['CLIENT', 'ID'])).slice(1));
    return side;
  }

  get port(): number {
    return this.#server.port;
  }

  get isRunning(): boolean {
    return this.#server.isRunning;
  }

  log(): string {
    return this.#server.log();
  }

  get lastId(): number {
    return this.#lastId;
  }

  /** Opens and closes connections until the server has given this id. */
  async skipIdsTo(id: number): Promise<void> {
    while (this.#lastId < id) {
      const client = this.#connect();
      await client.ask();
      client.leave('close');
    }
    await this.settle();
  }

  #connect(): SocketClient {
    const client = new SocketClient(this.#server.port);
    client.id = ++this.#lastId;
    return client;
  }

  /** Resolves when the server has handled all that was sent, and the answers are here. */
  async settle(): Promise<void> {
    await this.#control.ask();
    await this.#control.ask();
    await new Promise(setImmediate);
  }

  /** Plays a scene. The clients stay for {@link received}, until {@link renew}. */
  async play(steps: readonly Step[]): Promise<Outcome> {
    const mayBlock = sends(steps, /^(b[lrz]|xread)/);
    let last = steps[0]?.client;
    for (const step of steps) {
      if (step.client !== last) await this.#control.ask();
      await this.#act(step);
      // A client that this step has released goes on before the next one.
      last = mayBlock || sends([step], /^client (unblock|unpause)/) ? -1 : step.client;
    }
    // Commands that a pause has held back run after UNPAUSE, and one of them may pause the clients again.
    for (let pauses = countCommands(steps, /^client pause/); pauses > 0; pauses--) {
      // Otherwise UNPAUSE could overtake a PAUSE of the last step, which came on another connection.
      await this.#control.ask();
      await this.#control.ask(['CLIENT', 'UNPAUSE']);
      await this.#control.ask();
    }
    const figures = await this.figures();
    await new Promise(setImmediate);
    return { ...this.replies(), figures };
  }

  /** What the clients have received so far. */
  replies(): Replies {
    const port = this.#control.localPort;
    return {
      received: this.#clients.map(({ received }) => withoutMonitored(received, port)),
      isBroken: this.#clients.map(({ isBroken }) => isBroken),
    };
  }

  async #act(step: Step): Promise<void> {
    const client = this.#clients[step.client];
    switch (step.verb) {
      case 'send':
      case 'cut':
      case 'pieces': {
        const ids = this.#clients.map(({ id }) => id);
        const bytes = bytesOf(step.commands.map((words) => withIds(words, ids)));
        const ends = step.verb === 'pieces' ? step.ends : step.verb === 'cut' ? [step.bytes] : [];
        let from = 0;
        for (const end of ends) {
          client.write(bytes.slice(from, end));
          from = end;
          if (step.verb === 'pieces') await this.#control.ask();
        }
        if (step.verb !== 'cut' && from < bytes.length) client.write(bytes.slice(from));
        return;
      }
      case 'raw':
        client.write(step.text);
        return;
      case 'stop-reading':
      case 'read-again':
        client.read(step.verb === 'read-again');
        return;
      case 'close':
      case 'reset':
      case 'half-close':
        // What it is sent before it leaves is read: otherwise it would be chance how much of that it has seen.
        await this.#control.ask();
        await new Promise(setImmediate);
        client.leave(step.verb);
        await this.#control.ask();
        return;
      default:
        throw new Error(`the fuzzer has no '${step.verb}'`);
    }
  }

  /**
   * Makes everything ready for the next scene: the clients that are `kept` reset their state, for the others there are
   * new connections. Resolves to those that have not done so, and to what the server counts of its clients.
   */
  async renew(kept: readonly boolean[]): Promise<{ failed: boolean[]; figures: string }> {
    for (let i = 0; i < CLIENTS; i++) {
      if (kept[i]) {
        this.#clients[i].received = ''; // the scene may have ended with a RESET of its own
        this.#clients[i].write(RESET);
        continue;
      }
      this.#clients[i]?.leave('reset');
      this.#clients[i] = this.#connect();
      // An I/O thread gets a connection later than the control connection's next command.
      await this.#clients[i].ask();
    }
    const figures = await this.#control.ask(['FLUSHALL'], RESET_USER, ['INFO', 'clients']);
    await new Promise(setImmediate);
    const failed = this.#clients.map(({ isOver, received }, i) => {
      return kept[i] && (isOver || !received.endsWith(RESET_ANSWER));
    });
    for (const client of this.#clients) client.received = '';
    return { failed, figures };
  }

  async figures(): Promise<string> {
    return this.#control.ask(
      ['DEBUG', 'DIGEST'],
      ['INFO', 'clients', 'stats', 'errorstats', 'keyspace'],
    );
  }

  /** How many clients the server counts. */
  async clientFigures(): Promise<string> {
    return this.#control.ask(['INFO', 'clients']);
  }

  async stop(): Promise<void> {
    for (const client of [...this.#clients, this.#control]) client.leave('reset');
    await this.#server.dispose();
  }
}
