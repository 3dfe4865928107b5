// What the page is doing: free play, a scenario, or a recording. A scenario and the language are part of the URL.

import type { Narration, Scenario } from '@slotmesh/playground';
import { CATALOG_FILE, type CatalogEntry, EXAMPLE_FILE } from './files.ts';
import { Session } from './session.ts';

export type Language = keyof Narration;

export type Activity =
  /** `cluster` has the settings, as a scenario does. */
  | { readonly kind: 'free'; readonly cluster: string }
  /** Without a name it is the first one. */
  | { readonly kind: 'scenario'; readonly name: string | null }
  /** Without a file it is the example. */
  | { readonly kind: 'recording'; readonly file: File | null };

export const FREE_PLAY = { kind: 'free', cluster: 'primaries=3 replicas=1 timeout=4s' } as const;

const FILE_BYTES_MAX = 16 << 20;

export function readUrl(): { activity: Activity; language: Language } {
  const query = new URLSearchParams(location.search);
  const name = query.get('scenario');
  const cluster = query.get('cluster') ?? FREE_PLAY.cluster;
  return {
    activity: name === null ? { kind: 'free', cluster } : { kind: 'scenario', name: name || null },
    language: query.get('lang') === 'zh' ? 'zh' : 'en',
  };
}

export function writeUrl(activity: Activity, language: Language): void {
  const query = new URLSearchParams();
  if (activity.kind === 'scenario') query.set('scenario', activity.name ?? '');
  if (activity.kind === 'free' && activity.cluster !== FREE_PLAY.cluster)
    query.set('cluster', activity.cluster);
  if (language !== 'en') query.set('lang', language);
  history.replaceState(null, '', query.size === 0 ? location.pathname : `?${query}`);
}

export function startSession(activity: Activity): Session {
  switch (activity.kind) {
    case 'free': {
      const scenario: Scenario = {
        title: { en: '', zh: '' },
        cluster: activity.cluster,
        steps: [],
      };
      return new Session({ kind: 'start', scenario }, 'running');
    }
    case 'scenario': {
      const found = loadCatalog().then((entries) => {
        const entry = findScenario(entries, activity.name);
        if (entry === undefined)
          throw new Error(`There is no scenario ${activity.name ?? 'in this build'}.`);
        return { kind: 'start', scenario: entry.scenario } as const;
      });
      return new Session(found, 'stopped');
    }
    case 'recording':
      return new Session(
        readRecording(activity.file).then((bytes) => ({ kind: 'open', bytes })),
        'running',
      );
  }
}

let catalog: Promise<readonly CatalogEntry[]> | null = null;

/** Loads the list once. After a failure the next call tries again. */
export function loadCatalog(): Promise<readonly CatalogEntry[]> {
  catalog ??= download(CATALOG_FILE).then((response) => response.json());
  return catalog.catch((error) => {
    catalog = null;
    throw error;
  });
}

export function findScenario(
  entries: readonly CatalogEntry[],
  name: string | null,
): CatalogEntry | undefined {
  return entries.find((entry) => name === null || entry.name === name);
}

async function readRecording(file: File | null): Promise<Uint8Array> {
  if (file !== null && file.size > FILE_BYTES_MAX) {
    throw new Error(
      `The file has ${Math.ceil(file.size / 2 ** 20)} MB. The player reads up to ${FILE_BYTES_MAX >> 20} MB.`,
    );
  }
  return new Uint8Array(await (file ?? (await download(EXAMPLE_FILE))).arrayBuffer());
}

async function download(name: string): Promise<Response> {
  const response = await fetch(name).catch(() => null);
  if (!response?.ok) throw new Error(`The page could not load ${name}.`);
  return response;
}
