// Tells whether two servers have done the same.

import { comparable } from '../../../scripts/testing/scenes/comparable.ts';
import type { Step } from '../../../scripts/testing/scenes/language.ts';
import { partMessages } from '../../../scripts/testing/scenes/messages.ts';
import { CLOSED } from '../../../scripts/testing/scenes/stage.ts';
import { sends, UNCERTAIN_FIGURES } from './known-differences.ts';
import type { Replies } from './side.ts';

/** INFO by its names, and the digest of the data as `digest`. */
export function figuresOf(text: string): Map<string, string> {
  const figures = new Map<string, string>();
  const digest = /^\+([0-9a-f]{40})/.exec(text);
  // Our digest includes which fields expire, and Valkey's does not.
  if (digest !== null && !/keys_with_volatile_items=[1-9]/.test(text))
    figures.set('digest', digest[1]);
  const info = comparable(text.slice(text.indexOf('$')));
  for (const field of info.trim().split(' ').slice(1)) {
    const at = field.indexOf(':');
    figures.set(field.slice(0, at), field.slice(at + 1).replace(/,avg_ttl=\d+|^count=/, ''));
  }
  return figures;
}

/** By how much our figures are above those of the other server. A scene may not change that. */
export function distances(
  ours: ReadonlyMap<string, string>,
  theirs: ReadonlyMap<string, string>,
): Map<string, number> {
  const names = new Set([...ours.keys(), ...theirs.keys()]);
  return new Map(
    [...names].map((name) => [name, Number(ours.get(name) ?? 0) - Number(theirs.get(name) ?? 0)]),
  );
}

/** Where all channels are given up at once, no two servers have them in one order. */
const UNSUBSCRIBED = /(unsubscribe\r\n)\$\d+\r\n[^\r]*\r\n/g;

/** Totals of INFO are compared after the scene, by how much they have grown. */
const TOTALS = /^(INFO (?:\S+_clients:\d+ )*).*/gm;

/** Valkey writes this null as the client that tracks would read it, not as the one that gets the message. */
const ALL_INVALID = /(invalidate\r\n)(?:\$-1|\*-1|_)\r\n/g;

/** The answer to TIME. */
const TIME = /\*2\r\n\$10\r\n\d{10}\r\n\$\d\r\n\d{1,6}\r\n/g;

function normal(text: string): string {
  return comparable(text)
    .replace(UNSUBSCRIBED, '$1')
    .replace(TOTALS, '$1')
    .replace(TIME, 'time')
    .replace(ALL_INVALID, '$1');
}

/** The first client that has received something else than its twin, as text; null if there is none. */
export function differentReply(
  ours: Replies,
  theirs: Replies,
  steps: readonly Step[],
): string | null {
  const hasBroadcast = sends(steps, /^client tracking on .*bcast/);
  // Where a server drops a client, it is chance whether the last replies are on their way already.
  const drops =
    sends(steps, /^client kill/) ||
    steps.some((step) => step.verb === 'raw' && /post|host:/i.test(step.text));
  for (const [i, own] of ours.received.entries()) {
    const other = theirs.received[i];
    if (own === other) continue;
    const [a, b] = [normal(own), normal(other)];
    const isBroken = drops || ours.isBroken[i] || theirs.isBroken[i];
    if (isAlike(a, b, isBroken)) continue;
    const [parts, others] = [own, other].map((text) =>
      partMessages(text, hasBroadcast).map(normal),
    );
    if (parts.every((part, j) => isAlike(part, others[j], isBroken))) continue;
    return `client ${i} received\n#   ours: ${around(a, b)}\n#   real: ${around(b, a)}`;
  }
  return null;
}

/** Of a connection that broke, one side may have seen less than the other. */
function isAlike(a: string, b: string, isBroken: boolean): boolean {
  if (a === b || sameButForTime(a, b)) return true;
  if (!isBroken) return false;
  const [own, other] = [a, b].map((text) => text.replace(CLOSED, ''));
  const length = Math.min(own.length, other.length);
  return sameButForTime(own.slice(0, length), other.slice(0, length));
}

/** The first figure that differs though it did not `before`, as text; null if there is none. */
export function differentFigure(
  ours: ReadonlyMap<string, string>,
  theirs: ReadonlyMap<string, string>,
  before: ReadonlyMap<string, number>,
): string | null {
  for (const [name, distance] of distances(ours, theirs)) {
    const [own, other] = [ours.get(name) ?? '0', theirs.get(name) ?? '0'];
    if (UNCERTAIN_FIGURES.has(name)) continue;
    const isEqual = Number.isNaN(distance) ? own === other : distance === (before.get(name) ?? 0);
    if (!isEqual)
      return `${name}: ours ${own}, real ${other}, before it differed by ${before.get(name) ?? 0}`;
  }
  return null;
}

/** Times to live and times of expiry: two clocks, and two moments at which a command arrived. */
function sameButForTime(a: string, b: string): boolean {
  const [own, other] = [a.split('\r\n'), b.split('\r\n')];
  return (
    own.length === other.length &&
    own.every((line, i) => {
      if (line === other[i]) return true;
      const [x, y] = [line, other[i]].map((text) =>
        /^:\d{3,}$/.test(text) ? Number(text.slice(1)) : NaN,
      );
      return Math.abs(x - y) <= (x < 10_000 ? 2 : 2000);
    })
  );
}

const SHOWN_BEFORE = 60;
const SHOWN = 300;

function around(text: string, other: string): string {
  let same = 0;
  while (same < text.length && text[same] === other[same]) same++;
  const from = Math.max(0, same - SHOWN_BEFORE);
  return `${from > 0 ? '... ' : ''}${JSON.stringify(text.slice(from, from + SHOWN))}`;
}
