// Hot path: per reply. What the proxy counts and measures.

import type { Command } from '@slotmesh/command-table';
import type { Random } from '@slotmesh/machine';
import { latin1 } from '@slotmesh/resp';
import type { ClusterNode, RoutedRequest } from '@slotmesh/router';
import { KeyTraffic } from '../keys/key-traffic.ts';
import { MODE_QUESTION } from '../protocol/mode-question.ts';
import { ROOM_QUESTION } from '../protocol/room-question.ts';
import type { HostTime } from '../runtime/host.ts';
import type { ProxyCoreSettings } from '../settings/settings.ts';
import { Histogram } from './histogram.ts';
import { SlowLog } from './slow-log.ts';

/** Errors begin with a word. A script can make any, so only so many are told apart. */
const ERROR_WORDS_MAX = 50;
/** More than any word that is shown. */
const WORD_BYTES_MAX = 32;
const MINUS = 0x2d;
const SPACE = 0x20;
const CR = 0x0d;

/** Sees the replies of one node to commands that do not block. */
export interface ReplyObserver {
  /** The reply is `bytes[start, end)`. */
  replied(
    nowMs: number,
    request: RoutedRequest,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): void;
  /** The same for a reply of this size that is no error. */
  succeeded(nowMs: number, request: RoutedRequest, replyBytes: number): void;
}

export class Metrics {
  /** Commands received from clients. */
  commandCount = 0;
  /** Commands that were split because their keys are in several slots. */
  splitCount = 0;
  /** Clients accepted so far. */
  clientCount = 0;
  /** Connections to nodes that broke or could not be opened. */
  lostLinkCount = 0;
  readonly byCommand: Map<Command | null, Histogram> = new Map();
  /** By `host:port`. */
  readonly byNode: Map<string, Histogram> = new Map();
  /** Replies of nodes that are errors, by their first word: MOVED, ASK, WRONGTYPE... */
  readonly errors: Map<string, number> = new Map();
  readonly slowLog: SlowLog;
  readonly keys: KeyTraffic;
  readonly #settings: () => ProxyCoreSettings;

  /** `settings` is called again for each use, because they can change. */
  constructor(time: HostTime, random: Random, settings: () => ProxyCoreSettings) {
    this.slowLog = new SlowLog(time);
    this.keys = new KeyTraffic({
      nowMs: () => time.monotonicMs(),
      random: () => random.uint32() / 2 ** 32,
    });
    this.#settings = settings;
  }

  observerFor({ host, port }: ClusterNode): ReplyObserver {
    const node = `${host}:${port}`;
    const latency = this.byNode.get(node) ?? new Histogram();
    this.byNode.set(node, latency);
    // Replies to the same command often follow each other, and then need no look-up.
    let lastCommand: Command | null | undefined;
    let lastLatency = latency;
    const measure: ReplyObserver['succeeded'] = (nowMs, request, replyBytes) => {
      if (request.bytes === MODE_QUESTION || request.bytes === ROOM_QUESTION) return;
      this.keys.replied(request, replyBytes);
      const durationMs = nowMs - request.sinceMs;
      latency.add(durationMs);
      if (request.command !== lastCommand) {
        lastCommand = request.command;
        lastLatency = this.#latencyOf(lastCommand);
      }
      lastLatency.add(durationMs);
      const { slowLogMs, slowLogEntries } = this.#settings();
      if (durationMs >= slowLogMs) this.slowLog.add(request, durationMs, node, slowLogEntries);
    };
    return {
      replied: (nowMs, request, bytes, start, end) => {
        if (bytes[start] === MINUS) this.#countError(bytes, start, end);
        measure(nowMs, request, end - start);
      },
      succeeded: measure,
    };
  }

  #latencyOf(command: Command | null): Histogram {
    let latency = this.byCommand.get(command);
    if (latency === undefined) {
      // Each learned table has its own object for a command.
      const former = [...this.byCommand.keys()].find((one) => one?.fullName === command?.fullName);
      latency = (former && this.byCommand.get(former)) ?? new Histogram();
      if (former) this.byCommand.delete(former);
      this.byCommand.set(command, latency);
    }
    return latency;
  }

  #countError(bytes: Uint8Array, start: number, end: number): void {
    let at = start + 1;
    const stop = Math.min(end, start + WORD_BYTES_MAX);
    while (at < stop && bytes[at] !== SPACE && bytes[at] !== CR) at++;
    const word = latin1(bytes, start + 1, at);
    const isShown = this.errors.has(word) || this.errors.size < ERROR_WORDS_MAX;
    const shown = isShown && /^[A-Z]{1,20}$/.test(word) ? word : 'other';
    this.errors.set(shown, (this.errors.get(shown) ?? 0) + 1);
  }
}
