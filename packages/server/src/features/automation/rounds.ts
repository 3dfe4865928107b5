// Repeats one kind of work of the automation, on connections to the client ports of other nodes.

import { AdminError, type AdminTask } from '@slotmesh/operator';
import { type Access, type Round, TaskRunner } from '@slotmesh/operator/internal';
import { MigrationError, PlanError } from '@slotmesh/slot-migration';
import type { Timer } from '../../runtime/host.ts';
import { nodeCredentials } from '../../security/node-login.ts';
import type { AutomationParts } from './parts.ts';

/** The pause between two rounds grows with the time for which nothing has changed. */
const PAUSE = { minMs: 100, maxMs: 2000, share: 0.2 } as const;
/** A round reads the table of every node, so its cost grows with the square of their number. */
const PAUSE_MS_PER_PAIR = 0.02;
/** A shorter wait is not worth a line in the log. */
const LOGGED_AFTER_MS = 2000;
const TASK = 'managing the cluster';

export class Rounds {
  /** Completes the sentence "It waits for ..."; empty if it does not wait. */
  waitsFor = '';
  /** A round runs, or the next one is scheduled. */
  isActive = false;
  /** The connections outlast an idle round, until {@link stop}. */
  keepsLinks = false;
  readonly #parts: AutomationParts;
  readonly #begin: () => void;
  #runner: TaskRunner | null = null;
  /** What the runner's connections were opened with. */
  #login = '';
  #timer: Timer | null = null;
  #sinceMs = 0;
  #logged = '';

  /** `begin` starts a round, which has to lead to one call of {@link end}. */
  constructor(parts: AutomationParts, begin: () => void) {
    this.#parts = parts;
    this.#begin = begin;
  }

  /** Starts the rounds, unless they are running. They continue until one is idle. */
  wake(): void {
    if (!this.isActive) this.#schedule(0);
  }

  /** Abandons the present round. */
  stop(): void {
    this.#timer?.cancel();
    this.#runner?.close();
    this.#runner = null;
    this.isActive = false;
    this.waitsFor = '';
  }

  end(round: Round): void {
    if (round.kind === 'idle') {
      if (!this.keepsLinks) this.stop();
      this.isActive = false;
      this.waitsFor = '';
      return;
    }
    const { host, log, cluster } = this.#parts;
    const nowMs = host.time.monotonicMs();
    // The text may quote another machine, and becomes a line of INFO and of the log.
    const text =
      round.kind === 'waiting' ? round.waitsFor.replace(/[^ -~]/g, ' ').slice(0, 600) : '';
    if (text !== this.waitsFor || text === '') this.#sinceMs = nowMs;
    this.waitsFor = text;
    const waitedMs = nowMs - this.#sinceMs;
    if (waitedMs >= LOGGED_AFTER_MS && text !== this.#logged) {
      this.#logged = text;
      log.notice(`Automation waits for ${text}`);
    }
    const pauseMs = Math.min(PAUSE.minMs + PAUSE.share * waitedMs, PAUSE.maxMs);
    // Two founders that have got in each other's way must not try again at the same moment.
    const jitter = 0.5 + host.randomBytes(1)[0] / 512;
    this.#schedule(jitter * pauseMs + PAUSE_MS_PER_PAIR * cluster.topology.size ** 2);
  }

  #schedule(delayMs: number): void {
    const { host, server } = this.#parts;
    this.isActive = true;
    this.#timer = host.time.after(Math.ceil(delayMs), () => server.guard.run(TASK, this.#begin));
  }

  /** Runs a task of the present round. If it fails, the round ends. */
  run<T>(
    task: AdminTask<T>,
    access: Pick<Access, 'greeting' | 'knownSilence'>,
    done: (result: T) => void,
  ): void {
    const { config, security, guard } = this.#parts.server;
    const words = nodeCredentials(config);
    const login = JSON.stringify([words, access.greeting]);
    if (this.#runner === null || login !== this.#login) {
      const [password, user] = words.reverse();
      this.#runner?.close();
      this.#login = login;
      this.#runner = new TaskRunner({
        ...access,
        host: security.hostOfNode('tls-cluster'),
        credentials: words.length === 0 ? undefined : { user, password },
        clientName: 'slotmesh-automation',
      });
    }
    this.#runner.run(task, (outcome) => {
      try {
        if ('error' in outcome) throw outcome.error;
        done(outcome.value);
      } catch (error) {
        const isExpected = [MigrationError, AdminError, PlanError].some(
          (one) => error instanceof one,
        );
        if (!isExpected) guard.caught(TASK, error);
        this.end({ kind: 'waiting', waitsFor: `another attempt: ${(error as Error).message}` });
      }
    });
  }
}
