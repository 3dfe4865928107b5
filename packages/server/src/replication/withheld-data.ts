// What a primary answers replicas while it withholds its data (`ClusterCore.withholdsData`): they keep theirs and try again later.
//
// The answer names the replica's history if the replica has the better copy. A replica that has restarted too cannot know otherwise whether
// its offset is comparable with the primary's: its data may stem from an earlier primary. Other servers only read the word LOADING.

const LOADING = 'LOADING Redis is loading the dataset in memory';

/** `historyId`: null if the replica's offset is not comparable. */
export function refusalOfReplicas(historyId: string | null): string {
  return historyId === null ? LOADING : `${LOADING} (history ${historyId})`;
}

/** The history that a primary's refusal names; null if it names none. */
export function historyInRefusal(reply: string): string | null {
  return /^-LOADING .* \(history ([0-9a-f]{40})\)$/.exec(reply)?.[1] ?? null;
}
