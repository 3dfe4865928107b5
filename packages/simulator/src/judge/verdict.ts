// Judges the reply that a client has received by what the model answered when the nodes executed the operation.

import { CommandFlag } from '@slotmesh/command-table';
import { type Reply, ReplyError } from '@slotmesh/resp';
import type { Call } from '../workload/operation.ts';
import type { Attempt, Execution } from './attempt.ts';
import {
  invitesRepeat,
  isInDoubt,
  isInterruption,
  isRefusal,
  meaningOfCall,
  textOf,
} from './replies.ts';
import type { ClientViewRule } from './rules.ts';

/**
 * `checked`: the reply is that of the model. `stale`: a replica has answered. `refused`: nothing was executed, and the reply says so.
 * `unknown`: the client has no reply, or one that leaves open what has happened.
 */
export type Outcome = 'checked' | 'stale' | 'refused' | 'unknown';

export interface Breach {
  readonly rule: ClientViewRule;
  readonly what: string;
}

export function verdictOn(attempt: Attempt, reply: Reply): Outcome | Breach {
  const { operation, executions } = attempt;
  const { calls, isTransaction } = operation;
  if (isInDoubt(reply)) return 'unknown';
  if (!isTransaction) return verdictOnCall(calls[0], executions[0], reply);
  if (!Array.isArray(reply)) {
    // A client cannot tell why EXEC answers with null, and tries again. So that is always safe.
    const isAborted = isRefusal(reply) || (reply === null && operation.watched.length > 0);
    if (!isAborted) return { rule: 'C2', what: 'is no result of EXEC' };
    return attempt.hasEffect ? DONE_AND_REFUSED : 'refused';
  }
  if (reply.length !== calls.length) return { rule: 'C9', what: 'has another number of results' };
  const interrupted = reply.findIndex(
    (one) => one instanceof ReplyError && isInterruption(one.message),
  );
  const verdicts = calls.map((call, i) =>
    interrupted >= 0 && i > interrupted
      ? verdictAfterInterruption(call, reply[i])
      : verdictOnCall(call, executions[i], reply[i]),
  );
  const breach = verdicts.find((one) => typeof one !== 'string');
  if (breach !== undefined) return breach;
  // A script may be missing, or refused, like any other command that fails inside a transaction.
  if (calls.some(({ script }, i) => script === null && verdicts[i] === 'refused')) {
    return { rule: 'C13', what: 'is that of a transaction with a command that was refused' };
  }
  return verdicts.includes('stale') ? 'stale' : 'checked';
}

const DONE_AND_REFUSED: Breach = {
  rule: 'C12',
  what: 'says that nothing was done, but the command has had its effect',
};

/** The rest of the transaction has run on a replica. */
function verdictAfterInterruption({ command }: Call, reply: Reply): Outcome | Breach {
  if ((command.flags & CommandFlag.write) === 0 || reply instanceof ReplyError) return 'stale';
  return { rule: 'C13', what: 'has a write after a script that the node has ended' };
}

function verdictOnCall(
  call: Call,
  executions: readonly Execution[],
  reply: Reply,
): Outcome | Breach {
  const effective = executions.find(({ hasEffect }) => hasEffect);
  const candidates = effective === undefined ? executions : [effective];
  const expected = candidates.flatMap(({ replies, isCut }) => (isCut ? [] : (replies ?? [])));
  const meaning = meaningOfCall(call, reply);
  if (expected.some((one) => meaningOfCall(call, one) === meaning)) return 'checked';
  const isOwnError = reply instanceof ReplyError && reply.message === call.script?.ownError;
  const isStale = candidates.some(({ replies }) => replies === null);
  if (isStale && (isOwnError || !invitesRepeat(reply))) return 'stale';
  if (effective?.isCut && reply instanceof ReplyError && !invitesRepeat(reply)) return 'checked';
  if (isRefusal(reply)) return effective === undefined ? 'refused' : DONE_AND_REFUSED;
  // The proxy has lost its connection. The transaction must not run then, which the ledger checks.
  if (call.command.fullName === 'watch' && reply === 'OK') return 'refused';
  if (executions.length === 0) return { rule: 'C2', what: 'comes from no node' };
  const [{ node, atMs }] = candidates.slice(-1);
  const model = expected.map(textOf).join(' or ');
  return { rule: 'C2', what: `is not ${model}, as at ${atMs} ms, when node ${node} executed it` };
}
