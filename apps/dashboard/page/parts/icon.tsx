const CIRCLE = 'M8 1.75a6.25 6.25 0 1 0 0 12.5a6.25 6.25 0 0 0 0-12.5';

const PATHS = {
  ok: `${CIRCLE}M5.4 8.2l1.8 1.8 3.4-3.8`,
  warning: 'M8 2.2l6.3 11H1.7zM8 6.6v2.8M8 11.3v.1',
  failure: `${CIRCLE}M5.9 5.9l4.2 4.2M10.1 5.9l-4.2 4.2`,
  waiting: `${CIRCLE}M8 4.8V8l2.2 1.4`,
  check: 'M3.5 8.5l3 3 6-7',
  close: 'M4 4l8 8M12 4l-8 8',
  arrow: 'M3 8h10M9.5 4.5L13 8l-3.5 3.5',
  replica: 'M5 2v5a2 2 0 0 0 2 2h5',
  system: 'M2 3h12v8H2zM5.5 13.5h5',
  light:
    'M8 5.5a2.5 2.5 0 1 0 0 5a2.5 2.5 0 0 0 0-5M8 1.5v1M8 13.5v1M1.5 8h1M13.5 8h1M3.4 3.4l.7.7M11.9 11.9l.7.7M3.4 12.6l.7-.7M11.9 4.1l.7-.7',
  dark: 'M13.5 9.5A5.8 5.8 0 0 1 6.5 2.5a5.8 5.8 0 1 0 7 7z',
};

export type IconName = keyof typeof PATHS;

/** Decoration: the text beside it must say the same. */
export function Icon({ name }: { name: IconName }) {
  return (
    <svg class="icon" viewBox="0 0 16 16" aria-hidden="true">
      <path d={PATHS[name]} />
    </svg>
  );
}
