import type { Excerpt } from '../../src/data/messages.ts';
import { textOf, wordOf } from '../model/bytes.ts';
import { formatBytes } from '../model/format.ts';

/** A key or a value. Bytes that are not text are quoted, as the console takes them. */
export function Bytes({ value, shownMax }: { value: Excerpt; shownMax?: number }) {
  const bytes = value.bytes.slice(0, shownMax);
  const isCut = bytes.length < value.length;
  const text = textOf(bytes, isCut);
  return (
    <code class="bytes">
      <bdi>{text?.trim() ? text : wordOf(bytes)}</bdi>
      {isCut && <span class="muted">… of {formatBytes(value.length)}</span>}
      {text === null && (
        <span class="badge" data-tone="muted">
          binary
        </span>
      )}
    </code>
  );
}
