// Hot path: what is noted of a command that has run: its time and size, in the counters, the histograms, the command
// logs and the latency events, and its words for MONITOR; bench in bench/execute.bench.ts.

import { type Command, CommandFlag } from '@slotmesh/command-table';
import { type Arguments, encodedLength } from '@slotmesh/resp';
import type { ClockPort } from '../ports/ports.ts';
import type { Session } from '../sessions/session.ts';
import { Monitors } from './notifications/monitors.ts';
import type { Pushes } from './notifications/pushes.ts';
import { isSecret } from './notifications/redaction.ts';
import type { Settings } from './settings.ts';
import { CommandLog, type CommandLogType, shortened } from './statistics/command-log.ts';
import { Histogram } from './statistics/histogram.ts';
import { LatencyMonitor } from './statistics/latency.ts';
import type { ServerStats } from './statistics/stats.ts';

/**
 * Of commands that are all alike every so many-th call is timed, a power of two: the clock would cost more than the
 * command.
 */
const SAMPLE = 16;
/** More than the protocol adds to an argument, or to the command as a whole. */
const HEADER_BYTES_MAX = 32;

export class CommandObserver {
  readonly logs: Readonly<Record<CommandLogType, CommandLog>> = {
    slow: new CommandLog(),
    'large-request': new CommandLog(),
    'large-reply': new CommandLog(),
  };
  readonly latency: LatencyMonitor = new LatencyMonitor();
  readonly monitors: Monitors;

  readonly #stats: ServerStats;
  readonly #settings: Settings;
  readonly #clock: ClockPort;
  /** Calls of a command since the last one that was timed. */
  readonly #untimed: Uint8Array;

  constructor(stats: ServerStats, settings: Settings, pushes: Pushes, clock: ClockPort) {
    this.#clock = clock;
    this.monitors = new Monitors(pushes);
    this.#stats = stats;
    this.#settings = settings;
    this.#untimed = new Uint8Array(stats.calls.length);
  }

  /** Whether the call that is about to begin is to be timed. */
  isTimed(command: Command): boolean {
    return (
      (command.flags & CommandFlag.sampled) === 0 ||
      (this.#untimed[command.id]++ & (SAMPLE - 1)) === 0 ||
      this.#settings.timesEveryCall
    );
  }

  /** The next call of each command is timed, so that none has calls without a time. */
  restartSampling(): void {
    this.#untimed.fill(0);
  }

  /** A command has written its reply. `tookUs` is negative if it was not timed. */
  finished(
    command: Command,
    session: Session,
    args: Arguments,
    tookUs: number,
    replyBytes: number,
  ): void {
    const settings = this.#settings;
    this.#stats.calls[command.id]++;
    this.#stats.commandsProcessed++;
    (session.caller ?? session).commandCount++;
    if (tookUs >= 0) this.took(command, session, args, tookUs);
    // Arguments are stored in their order, so this bound needs no loop.
    const { starts, ends, count } = args;
    const bytesMax = ends[count - 1] - starts[0] + (count + 1) * HEADER_BYTES_MAX;
    if (bytesMax >= settings.largeRequestBytes || replyBytes >= settings.largeReplyBytes) {
      this.#logSizes(command, session, args, replyBytes);
    }
  }

  /** The commands of a script and their replies never cross the network. */
  #logSizes(command: Command, session: Session, args: Arguments, replyBytes: number): void {
    if (session.caller !== null) return;
    const { largeRequestBytes, largeReplyBytes } = this.#settings;
    const bytes = encodedLength(args);
    if (bytes >= largeRequestBytes) this.#log('large-request', command, session, args, bytes);
    if (replyBytes >= largeReplyBytes) this.#log('large-reply', command, session, args, replyBytes);
  }

  /** Notes the time of a command that has been counted. */
  took(command: Command, session: Session, args: Arguments, microseconds: number): void {
    const stats = this.#stats;
    const settings = this.#settings;
    const { id } = command;
    stats.timedCalls[id]++;
    stats.timedUs[id] += microseconds;
    if (settings.tracksLatency) {
      let histogram = stats.histograms[id];
      if (histogram === null) {
        histogram = new Histogram();
        stats.histograms[id] = histogram;
      }
      histogram.record(microseconds, Math.max(1, stats.calls[id] - histogram.total));
    }
    if (microseconds >= settings.slowUs && settings.slowUs >= 0) {
      this.#log('slow', command, session, args, Math.floor(microseconds));
    }
    const isFast = (command.flags & CommandFlag.fast) !== 0;
    this.noteLatency(isFast ? 'fast-command' : 'command', microseconds / 1000);
  }

  /** Keeps a sample for LATENCY if the event has reached `latency-monitor-threshold`. */
  noteLatency(event: string, milliseconds: number): void {
    const { latencyThresholdMs } = this.#settings;
    if (latencyThresholdMs === 0 || milliseconds < latencyThresholdMs) return;
    this.latency.add(event, this.#clock.wallMs(), Math.floor(milliseconds));
  }

  #log(
    type: CommandLogType,
    command: Command,
    session: Session,
    args: Arguments,
    value: number,
  ): void {
    if ((command.flags & CommandFlag.skipSlowLog) !== 0) return;
    const { address, name } = session.caller ?? session;
    this.logs[type].add(
      {
        unixSeconds: Math.floor(this.#clock.wallMs() / 1000),
        value,
        args: shortened(args, this.#settings, (i) => isSecret(command.fullName, args, i)),
        address,
        name,
      },
      this.#settings.logEntriesMax[type],
    );
  }
}
