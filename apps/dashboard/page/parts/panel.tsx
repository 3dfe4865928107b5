import type { ComponentChildren } from 'preact';
import { useId } from 'preact/hooks';

interface PanelProps {
  readonly title: string;
  readonly class?: string;
  /** Muted text beside the title. */
  readonly summary?: string | undefined;
  /** Controls at the right end of the header. */
  readonly tools?: ComponentChildren;
  readonly children: ComponentChildren;
}

/** A card, and a landmark for screen readers. */
export function Panel({ title, class: name = '', summary, tools, children }: PanelProps) {
  const id = useId();
  return (
    <section class={`panel ${name}`} aria-labelledby={id}>
      <header>
        <h2 id={id}>{title}</h2>
        {summary && <span class="muted">{summary}</span>}
        {tools && <div class="tools">{tools}</div>}
      </header>
      {children}
    </section>
  );
}

/** Says what is missing, and when it will appear. */
export function Empty({ title, children }: { title: string; children: ComponentChildren }) {
  return (
    <p class="empty">
      <strong>{title}</strong>
      {children}
    </p>
  );
}

/** Content that may scroll. It takes the focus, so that the arrow keys scroll it. */
export function Scroller({ label, children }: { label: string; children: ComponentChildren }) {
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: Safari does not focus scrolling elements by itself
    <section class="scroller" aria-label={label} tabIndex={0}>
      {children}
    </section>
  );
}
