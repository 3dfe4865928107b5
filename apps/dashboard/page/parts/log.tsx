import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';

/** Lines that scroll with the newest one, unless the reader has scrolled back. */
export function Log({ label, children }: { label: string; children: ComponentChildren }) {
  const box = useRef<HTMLDivElement>(null);
  const old = box.current;
  const isAtEnd = old === null || old.scrollHeight - old.scrollTop - old.clientHeight < 40;
  useLayoutEffect(() => {
    if (isAtEnd) box.current?.scrollTo(0, box.current.scrollHeight);
  });
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the arrow keys scroll it
    <div class="log" role="log" aria-label={label} tabIndex={0} ref={box}>
      {children}
    </div>
  );
}
