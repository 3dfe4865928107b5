import type { ComponentChildren } from 'preact';

interface PagerProps {
  /** Of the pages up to the one that is shown. A cursor leads only forwards, so this is the way back. */
  readonly cursors: readonly string[];
  readonly next: string | null;
  readonly onChange: (cursors: readonly string[]) => void;
  readonly children: ComponentChildren;
}

/** The buttons are never `disabled`, because they would lose the focus while a page loads. */
export function Pager({ cursors, next, onChange, children }: PagerProps) {
  const button = (label: string, to: readonly string[] | null) => (
    <button
      type="button"
      class="button small"
      aria-disabled={to === null}
      onClick={() => to && onChange(to)}
    >
      {label}
    </button>
  );
  return (
    <div class="pager">
      <div class="muted">{children}</div>
      {button('Previous', cursors.length > 1 ? cursors.slice(0, -1) : null)}
      {button('Next', next === null ? null : [...cursors, next])}
    </div>
  );
}
