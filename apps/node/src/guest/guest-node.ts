// A server inside another program. Unlike `Node` it sets no flag of V8, prints nothing, listens only on loopback, and does not rely on a
// handler for uncaught exceptions. Its timers do not keep the process alive.

import { randomBytes } from 'node:crypto';
import { Logger, type LogLevel } from '@slotmesh/io';
import { NodeTime } from '@slotmesh/io/internal';
import { type OptionRules, option, readOptions } from '@slotmesh/machine/internal';
import { useLatin1Codec } from '@slotmesh/resp';
import { type Config, endsProcess, type HostFiles, type HostTime, Server } from '@slotmesh/server';
import { markEmbeddedFolder } from '../folder-marks.ts';
import { queued } from '../host/disk-queue.ts';
import { NodeFiles } from '../host/files.ts';
import { fastestLatin1 } from '../host/latin1.ts';
import { compactIfGrown } from './compaction.ts';
import { GuestNetwork, LOOPBACK } from './guest-network.ts';
import { guestProcess } from './guest-process.ts';

/** What a {@link GuestNode} needs. */
export interface GuestOptions {
  /** Its directives about listeners, threads and the process are not read. */
  readonly config: Config;
  readonly writeLog: (line: string) => void;
  /** Replaces the files of this machine. */
  readonly files?: (time: HostTime) => HostFiles;
  /** The same for files that are built on those of this machine. @internal */
  readonly wrapFiles?: (real: HostFiles, time: HostTime) => HostFiles;
}

const RULES: OptionRules<GuestOptions> = {
  config: option.object,
  writeLog: option.callback,
  files: option.callback,
  wrapFiles: option.callback,
};

/** A server that leaves its process alone. Applications use it through `open` of the package `slotmesh`. */
export class GuestNode {
  readonly server: Server;
  readonly time: HostTime;
  readonly #network = new GuestNetwork((work) => this.run(work));
  readonly #hasFolder: boolean;
  #failure: unknown;

  constructor(options: GuestOptions) {
    const { config, writeLog, files, wrapFiles } = readOptions(RULES, options);
    const real = new NodeTime(false);
    const time: HostTime = {
      wallMs: () => real.wallMs(),
      monotonicMs: () => real.monotonicMs(),
      cpuMs: () => real.cpuMs(),
      soon: (task) => real.soon(() => this.run(task)),
      after: (delayMs, task) => real.after(delayMs, () => this.run(task)),
    };
    this.time = time;
    this.#hasFolder = files === undefined && wrapFiles === undefined;
    const ownFiles = files?.(time) ?? new NodeFiles();
    useLatin1Codec(fastestLatin1());
    this.server = new Server({
      config,
      host: {
        time,
        network: this.#network,
        files: wrapFiles?.(ownFiles, time) ?? ownFiles,
        process: guestProcess(),
        randomBytes,
      },
      log: new Logger({
        write: writeLog,
        level: () => config.text('loglevel') as LogLevel,
        role: () => 'M',
        processId: process.pid,
      }),
      onShutdown: () => void this.#network.close(),
    });
  }

  /** The failed assertion that has ended the server, if any. */
  get failure(): unknown {
    return this.#failure;
  }

  /** Resolves when the data are loaded. `port` is 0 for a free one, and null for none. After a rejection nothing is left running. */
  async start(port: number | null): Promise<void> {
    const { config } = this.server;
    try {
      const opened =
        port === null ? 0 : await this.#network.open(port, config.number('tcp-backlog'));
      config.note('port', String(opened));
      config.note('bind', LOOPBACK);
      await new Promise<void>((resolve, reject) => {
        this.server.start((error) => (error === null ? resolve() : reject(error)));
      });
      if (this.#hasFolder) markEmbeddedFolder(config.text('dir'));
      await compactIfGrown(this.server);
    } catch (error) {
      await this.#release();
      throw error;
    }
  }

  /** Calls into the server. An exception is logged. A failed assertion ends the server, where a node would end its process. */
  run(work: () => void): void {
    try {
      work();
    } catch (error) {
      if (!endsProcess(error)) this.server.guard.report('handling an event', error);
      else if (this.#failure === undefined) {
        this.#failure = error;
        this.#release().catch(() => undefined);
      }
    }
  }

  /** Ends the server in any case. Resolves to false if its data could not be saved. */
  async stop(): Promise<boolean> {
    const isSaved =
      this.server.state === 'over' ||
      (await new Promise<boolean>((resolve) => {
        this.server.stop({ save: 'default', now: false, force: false }, resolve);
      }));
    await this.#release();
    if (isSaved && this.#hasFolder) this.#markAgain();
    return isSaved;
  }

  /** The folder may have been deleted and made again. */
  #markAgain(): void {
    try {
      markEmbeddedFolder(this.server.config.text('dir'));
    } catch {
      // The data are saved, and `open` finds them without the mark.
    }
  }

  async #release(): Promise<void> {
    if (this.server.state !== 'over')
      await new Promise<void>((resolve) => this.server.kill(resolve));
    await this.#network.close();
    // Files are closed through the queue.
    await queued(() => undefined);
  }
}
