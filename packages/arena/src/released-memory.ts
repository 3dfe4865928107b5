// Has V8 free the buffers that the keyspace has released.
//
// V8 collects garbage when its heap or the buffers that it counts grow. After a deletion nothing grows, so the memory would
// stay with the process. An ordinary buffer that is dropped at once and never written makes V8 notice. It collects in small steps
// then, while a collection that is asked for would stop the process for ten milliseconds or more.
//
// Another thread gives the memory back to the system, and that takes tens of milliseconds for a large buffer. If V8 collects
// again meanwhile, the process waits for it. So the announcements are some time apart.

/** V8 collects garbage when the buffers that it counts have grown by more than 64 MiB. */
const NOTICED_BYTES: number = 65 * 1024 * 1024;
const INTERVAL_MS = 300;
/** Less released memory is not worth a collection. */
const COLLECTED_BYTES_MIN: number = 4 * 1024 * 1024;
/** While there are changes, V8 collects garbage by itself. The keyspace is idle when it has released nothing for so long. */
const IDLE_MS = 1000;

// V8 has one heap for all keyspaces of the process, so these figures are shared by all of them.
/** Bytes of released buffers that V8 does not count, since the last announcement. */
let uncountedBytes = 0;
/** Bytes of all released buffers since the last announcement of an idle keyspace. */
let uncollectedBytes = 0;
/** Bytes of all released buffers since the last announcement. */
let recentBytes = 0;
let hasReleased = false;
let releasedMs = 0;
let announcedMs = 0;

/** Notes that nothing will refer to a buffer of so many bytes any more. `isCounted`: V8 counts it, as all but shared ones. */
export function noteReleasedMemory(bytes: number, isCounted: boolean): void {
  if (!isCounted) uncountedBytes += bytes;
  uncollectedBytes += bytes;
  recentBytes += bytes;
  hasReleased = true;
}

/**
 * Makes V8 notice released buffers: at once if there are many that it does not count or `urgentBytes` of any kind, the others when the
 * keyspace is idle. To be called several times a second. Returns the bytes announced. `forget` is called before: it ends the last references to these buffers.
 */
export function announceReleasedMemory(
  nowMs: number,
  forget: () => void,
  urgentBytes: number = Number.POSITIVE_INFINITY,
): number {
  if (hasReleased) {
    hasReleased = false;
    releasedMs = nowMs;
  }
  const isMuch = uncountedBytes >= NOTICED_BYTES || recentBytes >= urgentBytes;
  const isUrgent = isMuch && hasPassed(INTERVAL_MS, announcedMs, nowMs);
  const isIdle = hasPassed(IDLE_MS, releasedMs, nowMs) && hasPassed(IDLE_MS, announcedMs, nowMs);
  if (!isUrgent && !(isIdle && uncollectedBytes >= COLLECTED_BYTES_MIN)) return 0;
  announcedMs = nowMs;
  uncountedBytes = 0;
  recentBytes = 0;
  if (isIdle) uncollectedBytes = 0;
  forget();
  return new ArrayBuffer(NOTICED_BYTES).byteLength;
}

/** Keyspaces may have different clocks, so a time in the future is one that has passed. */
function hasPassed(ms: number, sinceMs: number, nowMs: number): boolean {
  return nowMs < sinceMs || nowMs - sinceMs >= ms;
}
