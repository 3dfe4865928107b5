// Light and dark. CSS follows `data-theme` of the root element by itself; a canvas needs its colours as values.

import { useEffect, useLayoutEffect, useState } from 'preact/hooks';
import { Segmented } from './segmented.tsx';

const STORAGE_KEY = 'slotmesh-theme';
const THEMES = [
  { value: 'system', label: 'System theme', icon: 'system' },
  { value: 'light', label: 'Light theme', icon: 'light' },
  { value: 'dark', label: 'Dark theme', icon: 'dark' },
] as const;

export function ThemeSwitch() {
  const [theme, setTheme] = useState(() => storage()?.getItem(STORAGE_KEY) ?? 'system');
  useLayoutEffect(() => {
    document.documentElement.dataset.theme = theme;
  }, [theme]);
  const choose = (value: string): void => {
    setTheme(value);
    storage()?.setItem(STORAGE_KEY, value);
  };
  return <Segmented label="Theme" options={THEMES} value={theme} onChange={choose} />;
}

/** Null if the browser blocks the storage of this site. */
function storage(): Storage | null {
  try {
    return localStorage;
  } catch {
    return null;
  }
}

/** The colours of CSS variables as `rgb(r, g, b)`. The array changes with the theme. `variables` must be a constant. */
export function useColours(variables: readonly string[]): readonly string[] {
  const [colours, setColours] = useState(() => variables.map(resolveColour));
  useEffect(() => {
    const update = (): void => setColours(variables.map(resolveColour));
    const system = matchMedia('(prefers-color-scheme: dark)');
    const root = new MutationObserver(update);
    system.addEventListener('change', update);
    root.observe(document.documentElement, { attributeFilter: ['data-theme'] });
    return () => {
      system.removeEventListener('change', update);
      root.disconnect();
    };
  }, [variables]);
  return colours;
}

/** The variable itself still holds `light-dark(...)`. Only a property that uses it has the colour. */
function resolveColour(variable: string): string {
  const probe = document.head.appendChild(document.createElement('meta'));
  probe.style.color = `var(${variable})`;
  const { color } = getComputedStyle(probe);
  probe.remove();
  return color;
}
