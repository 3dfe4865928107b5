// Hot path: per command and per reply. Which keys get the most requests, and which have the largest values.

import { CommandFlag, FoundKeys, findKeys } from '@slotmesh/command-table';
import { type Arguments, CommandDecoder } from '@slotmesh/resp';
import type { Route, RoutedRequest } from '@slotmesh/router';
import { HeavyHitters } from './heavy-hitters.ts';
import { keyName } from './key-name.ts';
import { LargestSizes } from './largest-sizes.ts';
import { Sampler, type SamplerHost } from './sampler.ts';

/** Under load, one of so many commands is counted, and one is measured per so many bytes. */
const COMMANDS_PER_SAMPLE = 1000;
const BYTES_PER_SAMPLE = 64 * 1024;
/** Keys that are remembered. A key with more than one of so many requests is always among them. */
const COUNTED_KEYS = 256;
const MEASURED_KEYS = 64;
/** A command can have millions of keys. Only the first ones are looked at. */
const KEYS_PER_COMMAND_MAX = 100;
/** Requests weigh less and less, so that counts are as high as if only those of this time counted. */
const COUNTED_MS = 60_000;
const DECAY_INTERVAL_MS = 1000;

/** A key with its requests or bytes. The name is as {@link keyName} makes it. */
export type KeyFigure = readonly [name: string, figure: number];

export class KeyTraffic {
  readonly #host: SamplerHost;
  readonly #requests: HeavyHitters = new HeavyHitters(COUNTED_KEYS);
  readonly #sizes: LargestSizes = new LargestSizes(MEASURED_KEYS);
  readonly #commandSampler: Sampler;
  readonly #byteSampler: Sampler;
  readonly #foundKeys: FoundKeys = new FoundKeys();
  #decayedMs = 0;

  constructor(host: SamplerHost) {
    this.#host = host;
    this.#commandSampler = new Sampler(host, COMMANDS_PER_SAMPLE);
    this.#byteSampler = new Sampler(host, BYTES_PER_SAMPLE);
  }

  /** A client has sent a command. */
  received(args: Arguments, route: Route): void {
    if (this.#commandSampler.takes(1)) this.#count(args, route);
  }

  #count({ buffer, starts, ends }: Arguments, { command, keys }: Route): void {
    // Only a node finds the keys of an unknown command. Channels are no keys.
    if (command === null || command.flags & CommandFlag.shardedPubSub) return;
    this.#decay();
    for (const at of keys.positions.subarray(0, Math.min(keys.count, KEYS_PER_COMMAND_MAX))) {
      this.#requests.add(keyName(buffer, starts[at], ends[at]), this.#commandSampler.weight);
    }
  }

  /** A node has sent a reply of so many bytes. */
  replied(request: RoutedRequest, replyBytes: number): void {
    const bytes = request.end - request.start + replyBytes;
    if (this.#byteSampler.takes(bytes)) this.#measure(request, replyBytes);
  }

  #measure({ command, bytes, start, end }: RoutedRequest, replyBytes: number): void {
    if (command === null) return;
    const args = new CommandDecoder();
    args.push(bytes.subarray(start, end));
    args.next();
    const keys = this.#foundKeys;
    findKeys(command, args, keys);
    for (let i = 0; i < Math.min(keys.count, KEYS_PER_COMMAND_MAX); i++) {
      const at = keys.positions[i];
      // The values of a key stand between it and the next one. A reply belongs to a key if there is only one.
      const next =
        i + 1 < keys.count ? args.starts[keys.positions[i + 1]] : args.ends[args.count - 1];
      const size = Math.max(next - args.ends[at], keys.count === 1 ? replyBytes : 0);
      this.#sizes.add(
        this.#host.nowMs(),
        keyName(args.buffer, args.starts[at], args.ends[at]),
        size,
      );
    }
  }

  #decay(): void {
    const nowMs = this.#host.nowMs();
    const elapsedMs = nowMs - this.#decayedMs;
    if (elapsedMs < DECAY_INTERVAL_MS) return;
    this.#requests.decay(Math.exp(-elapsedMs / COUNTED_MS));
    this.#decayedMs = nowMs;
  }

  /** The keys with the most requests in the last minute. */
  hottest(): KeyFigure[] {
    this.#decay();
    return this.#requests
      .top()
      .map(({ name, least }): KeyFigure => [name, Math.round(least)])
      .filter(([, count]) => count > 0);
  }

  /** The keys with the largest commands and replies, in bytes. */
  biggest(): KeyFigure[] {
    return this.#sizes.top(this.#host.nowMs()).map(({ name, bytes }): KeyFigure => [name, bytes]);
  }
}
