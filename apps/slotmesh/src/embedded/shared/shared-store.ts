// A folder that several processes have open. This process is its holder, or attached to the holder, or looking for the next one.
// A holder whose program has nothing left to do hands over, and looks again only if a call comes after all.

import type { Duplex } from 'node:stream';
import type { CommandTable } from '@slotmesh/command-table';
import { errorCode } from '@slotmesh/io';
import { keepAlive } from '../../in-process/keep-alive.ts';
import type { HolderListener } from '../api.ts';
import { closedError, notOpened } from '../errors.ts';
import { LocalStore, type StoreParts } from '../local-store.ts';
import type { Wishes } from '../options.ts';
import { RelayPorts } from '../relay-ports.ts';
import type { Backend, ConnectionKind, Store, StoreConnection, StreamKind } from '../store.ts';
import { Attachment, Interrupted } from './attachment.ts';
import { Holder } from './holder.ts';
import { KnownScripts } from './known-scripts.ts';
import { LastingConnection } from './lasting-connection.ts';
import { type HolderStream, LastingStream } from './lasting-stream.ts';
import { MeetingPoint } from './meeting-point.ts';
import { SERVES_UPSTASH, type Settings } from './messages.ts';
import { OpenScans } from './open-scans.ts';
import { addEndTask, removeEndTask } from './process-end.ts';

/** Between two looks for a holder. The pause doubles from the first value to the second. */
const PAUSE_MS_MIN = 5;
const PAUSE_MS_MAX = 200;
/** A holder that has had the lock for this many looks without answering is asked to listen in the folder. */
const LOOKS_BEFORE_REQUEST = 4;
/** After this many, some ten seconds, `open` gives up. */
const LOOKS_MAX = 50;

type Role = Holder | Attachment;

const backendOf = (role: Role): Backend => (role instanceof Holder ? role.store : role);
const pause = (ms: number): Promise<void> =>
  new Promise((resolve) => setTimeout(resolve, ms).unref());

export class SharedStore implements Store {
  isOver = false;
  readonly failure: unknown = undefined;
  readonly holderListeners: Set<HolderListener> = new Set();
  readonly #parts: StoreParts & { readonly folder: string };
  readonly #connections = new Set<LastingConnection>();
  readonly #scans = new OpenScans();
  readonly #scripts = new KnownScripts();
  /** The free port is this process's own, so `db.url` stays valid when the holder changes. */
  readonly #ports = new RelayPorts(() => this.stream('port'));
  /** Set as soon as it is found. Connections use it from `#backend` on. */
  #role: Role | null = null;
  #backend: Backend | null = null;
  /** Null while nobody looks for a holder. */
  #found: Promise<Role> | null = null;
  #steppedDown: Promise<boolean> = Promise.resolve(true);
  /** Those of the last holder; null before the first. */
  #lastSettings: Settings | null = null;
  #table: CommandTable | null = null;
  #release: (() => void) | null = null;

  private constructor(parts: StoreParts & { readonly folder: string }) {
    this.#parts = parts;
  }

  static async open(parts: StoreParts & { readonly folder: string }): Promise<SharedStore> {
    const store = new SharedStore(parts);
    try {
      await store.adopt(parts.options);
      return store;
    } catch (error) {
      await store.stop();
      throw error;
    }
  }

  get #settings(): Settings | null {
    return this.#role instanceof Holder ? this.#role.settings : this.#lastSettings;
  }

  get password(): string {
    return this.#settings?.directives.requirepass ?? '';
  }

  get closeMsMax(): number {
    return this.#settings?.closeMsMax ?? 0;
  }

  #commandTable(): CommandTable {
    this.#table ??= this.#parts.options.newConfig().extensions.served.table;
    return this.#table;
  }

  // ---- finding the holder ------------------------------------------------------------------------------------------

  #findRole(): Promise<Role> {
    this.#found ??= this.#look().then(
      (role) => this.#take(role),
      (error: unknown) => {
        this.#found = null;
        const failure = notOpened(this.#parts.folder, error);
        for (const connection of this.#connections) connection.fail(failure);
        throw error;
      },
    );
    return this.#found;
  }

  readonly #wake = (): void => void this.#findRole().catch(() => undefined);

  async #look(): Promise<Role> {
    await this.#steppedDown;
    const { folder } = this.#parts;
    let asked: MeetingPoint | null = null;
    let lastName: string | undefined;
    try {
      for (let looks = 0; !this.isOver; looks++) {
        const point = MeetingPoint.ofLastHolder(folder);
        const role = (point && (await this.#attach(point))) ?? (await this.#hold());
        if (role !== null) return role;
        if (point?.name !== lastName) looks = 0;
        lastName = point?.name;
        if (looks >= LOOKS_MAX && this.#lastSettings === null) {
          throw new Error('its holder does not answer: it may be stopped, or on another machine');
        }
        if (looks >= LOOKS_BEFORE_REQUEST && point !== null) {
          asked = point;
          point.request();
        }
        await pause(Math.min(PAUSE_MS_MIN * 2 ** looks, PAUSE_MS_MAX));
      }
      throw closedError('database');
    } finally {
      asked?.withdrawRequest();
    }
  }

  async #attach(point: MeetingPoint): Promise<Attachment | null> {
    const attachment = await Attachment.open(point, (settings) => {
      this.#lastSettings = settings;
    });
    if (attachment === null) return null;
    this.#role = attachment;
    try {
      if (this.isOver) throw new Interrupted(false);
      const answer = await attachment.request({
        type: 'join',
        extensionNames: this.#parts.options.extensionNames,
      });
      attachment.servesUpstash = answer === SERVES_UPSTASH;
      return attachment;
    } catch (error) {
      this.#role = null;
      attachment.close();
      if (error instanceof Interrupted) return null;
      throw error;
    }
  }

  /** The database continues with the directives and ports of its last holder, which may be another program. */
  async #hold(): Promise<Holder | null> {
    if (this.isOver) return null;
    const { directives, ports = [] } = this.#lastSettings ?? {};
    const start = () => LocalStore.start({ ...this.#parts, port: null, directives });
    return Holder.start(this.#parts.folder, start, ports);
  }

  async #take(role: Role): Promise<Role> {
    this.#role = role;
    if (role instanceof Holder) {
      role.onServerEnded = () => {
        this.#stepDown();
        this.#wake();
      };
      addEndTask('beforeExit', this.#stepDown);
    } else {
      void role.ended.then(() => {
        void this.#dropRole();
        this.#wake();
      });
    }
    const backend = backendOf(role);
    await this.#scripts.loadInto(backend);
    if (this.#role !== role) return role;
    this.#backend = backend;
    this.#scans.holderChanged();
    for (const connection of this.#connections) void connection.resume(backend);
    for (const listener of this.holderListeners) listener({ isHolder: role instanceof Holder });
    return role;
  }

  async #dropRole(): Promise<void> {
    this.#lastSettings = this.#settings;
    this.#role = null;
    this.#backend = null;
    this.#found = null;
    await Promise.all([...this.#connections].map((connection) => connection.suspend()));
  }

  readonly #stepDown = (): void => {
    const holder = this.#role;
    if (!(holder instanceof Holder)) return;
    removeEndTask('beforeExit', this.#stepDown);
    this.#steppedDown = this.#dropRole()
      .then(() => holder.stop())
      .catch(() => false);
  };

  /** Repeats work that a change of the holder has interrupted. */
  async #withRole<T>(work: (role: Role) => Promise<T>): Promise<T> {
    const release = keepAlive();
    try {
      for (;;) {
        const role = await this.#findRole();
        try {
          return await work(role);
        } catch (error) {
          if (!(error instanceof Interrupted) && errorCode(error) !== 'CLOSED') throw error;
          await pause(PAUSE_MS_MIN);
        }
      }
    } finally {
      release();
    }
  }

  // ---- using it ----------------------------------------------------------------------------------------------------

  connect(kind: ConnectionKind, onClosed: () => void): StoreConnection {
    const connection = new LastingConnection(
      kind,
      {
        closeMsMax: this.closeMsMax,
        table: () => this.#commandTable(),
        wake: this.#wake,
        scans: this.#scans,
        ran: (command) => this.#scripts.note(command),
        closed: (closed) => {
          this.#connections.delete(closed);
          onClosed();
        },
      },
      this.#backend,
    );
    this.#connections.add(connection);
    return connection;
  }

  async stream(kind: StreamKind): Promise<Duplex> {
    const open = async (isWatchBroken: boolean): Promise<HolderStream> => {
      if (this.isOver) throw closedError('database');
      return this.#withRole(async (role) => ({
        stream: await backendOf(role).stream(kind, isWatchBroken),
        attachment: role instanceof Attachment ? role : null,
      }));
    };
    const first = await open(false);
    if (first.attachment === null) return first.stream;
    return new LastingStream(first, open, (command) => this.#scripts.note(command));
  }

  async adopt({ directives, extensionNames }: Wishes): Promise<void> {
    const wishes = { directives, extensionNames };
    await this.#withRole<unknown>((role) =>
      role instanceof Holder ? role.store.adopt(wishes) : role.request({ type: 'adopt', wishes }),
    );
  }

  /** Only one process can have a chosen port, so the holder opens it. */
  async listen(port: number): Promise<number> {
    if (port === 0) return this.#ports.listen(0);
    await this.#withRole(async (role) => {
      if (role instanceof Holder) return role.listen(port);
      await role.request({ type: 'listen', port });
      // It is in use, if the holder has the same 127.0.0.1 after all.
      if (role.isRemote) await this.#ports.listen(port).catch(() => undefined);
    });
    this.#release ??= keepAlive();
    return port;
  }

  async stop(): Promise<boolean> {
    this.isOver = true;
    this.#release?.();
    this.#ports.close();
    if (this.#role instanceof Attachment) this.#role.close();
    await this.#found?.catch(() => undefined);
    if (this.#role instanceof Attachment) this.#role.close();
    this.#stepDown();
    return this.#steppedDown;
  }
}
