// A rebalance in two steps: the operator asks for a plan, reads it, and then starts exactly that plan.

import type { RebalanceProposal, View } from '@slotmesh/observer';
import { useRef, useState } from 'preact/hooks';
import type { Cluster } from '../model/cluster.ts';
import { formatAmount, formatSlots } from '../model/format.ts';
import { Route } from '../parts/node-labels.tsx';
import { Scroller } from '../parts/panel.tsx';
import { type ActionProps, Confirmation, Dialog, Problem, useAction } from './dialog.tsx';

const STRATEGIES = [
  ['even', 'By slots', 'Every primary gets the same number of slots.'],
  ['adaptive', 'By load', 'Busy primaries give slots to idle ones.'],
] as const;

export function RebalanceDialog(props: ActionProps) {
  const { view, source, open } = props;
  const [strategy, setStrategy] = useState<(typeof STRATEGIES)[number][0]>('even');
  /** The view in which the plan was asked for. Its proposal and its operation are older ones. */
  const [asked, setAsked] = useState<View | null>(null);
  const { send, refusal } = useAction(source);
  // The first new plan stays, even if another operator asks for one meanwhile. The server then refuses this one.
  const plan = useRef<RebalanceProposal | null>(null);
  if (asked !== null && view.proposal?.id !== asked.proposal?.id) plan.current ??= view.proposal;
  if (plan.current !== null) return <Plan {...props} plan={plan.current} />;

  const { operation } = view;
  const isNew = asked !== null && operation?.sinceMs !== asked.operation?.sinceMs;
  const failure = isNew && operation?.state === 'failed' ? operation.message : null;
  const isPlanning = asked !== null && failure === null;
  const ask = () => isPlanning || send({ kind: 'plan-rebalance', strategy }, () => setAsked(view));
  const button = (
    <button type="button" class="button primary" aria-disabled={isPlanning} onClick={ask}>
      {isPlanning ? 'Planning…' : 'Show the plan'}
    </button>
  );
  return (
    <Dialog title="Rebalance the cluster" dismiss="Back" {...{ open, button }}>
      <p>No slot moves before you have seen the plan.</p>
      {STRATEGIES.map(([value, label, effect]) => (
        <label key={value} class="choice">
          <input
            type="radio"
            name="strategy"
            checked={value === strategy}
            onChange={() => setStrategy(value)}
          />
          <strong>{label}</strong>
          <span class="muted">{effect}</span>
        </label>
      ))}
      {refusal || (failure !== null && <Problem text={failure} />)}
    </Dialog>
  );
}

function Plan({ plan, ...props }: ActionProps & { plan: RebalanceProposal }) {
  const slotCount = plan.moves.reduce((sum, move) => sum + move.slotCount, 0);
  if (slotCount === 0) {
    return (
      <Dialog title="Nothing to move" dismiss="Close" open={props.open}>
        <p>{plan.lines.join(' ')}</p>
      </Dialog>
    );
  }
  const confirm = `Move ${formatAmount(slotCount, 'slot')}`;
  return (
    <Confirmation
      {...props}
      title={`${confirm}?`}
      confirm={confirm}
      action={{ kind: 'rebalance', proposal: plan.id }}
    >
      <p>The cluster serves its clients meanwhile. You can pause or cancel the rebalance.</p>
      <Moves plan={plan} cluster={props.cluster} />
    </Confirmation>
  );
}

function Moves({ plan, cluster }: { plan: RebalanceProposal; cluster: Cluster }) {
  return (
    <Scroller label="The plan">
      <ol class="plan">
        {plan.moves.map(({ source, target, slots, slotCount }) => (
          <li key={`${source} ${target} ${slots[0]}`}>
            <Route {...{ cluster, source, target }} />
            <strong>{formatAmount(slotCount, 'slot')}</strong>
            <span class="muted">{formatSlots(slots, 4)}</span>
          </li>
        ))}
      </ol>
      <details>
        <summary>As the command line prints it</summary>
        <pre>
          <code>{plan.lines.join('\n')}</code>
        </pre>
      </details>
    </Scroller>
  );
}
