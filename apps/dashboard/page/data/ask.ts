// The requests of the key browser and the console.

import { useEffect, useState } from 'preact/hooks';
import type { DataAnswers, DataRequests, Refused } from '../../src/data/messages.ts';
import { post } from '../server-source.ts';

/** Never rejects. */
export async function ask<Kind extends keyof DataRequests>(
  kind: Kind,
  request: DataRequests[Kind] & { readonly database: number },
  signal: AbortSignal,
): Promise<DataAnswers[Kind] | Refused> {
  try {
    return await post('data', { kind, ...request }, signal);
  } catch {
    const cause = signal.aborted ? 'You have hung up.' : "The dashboard's server has not answered.";
    return {
      isAccepted: false,
      reason: kind === 'command' ? `${cause} The command may have run.` : cause,
    };
  }
}

/** Loads whenever an input changes, and abandons the earlier load. The last answer stays meanwhile, so that nothing flickers. */
export function useAnswer<Answer extends object>(
  load: (signal: AbortSignal) => Promise<Answer | Refused>,
  inputs: readonly unknown[],
): { answer: Answer | null; reason: string | null; isLoading: boolean } {
  const wanted = JSON.stringify(inputs);
  const [last, setLast] = useState<{ wanted: string; result: Answer | Refused } | null>(null);
  useEffect(() => {
    const stop = new AbortController();
    void load(stop.signal).then((result) => stop.signal.aborted || setLast({ wanted, result }));
    return () => stop.abort();
  }, [wanted]);
  const [result, isLoading] = [last?.result ?? null, last?.wanted !== wanted];
  if (result === null || !('reason' in result)) return { answer: result, reason: null, isLoading };
  return { answer: null, reason: result.reason, isLoading };
}
