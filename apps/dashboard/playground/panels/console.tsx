// The console: commands for a node or the proxy, and every line of the scenario language.

import { useState } from 'preact/hooks';
import { ConsolePanel } from '../../page/parts/console.tsx';
import { type Session, useSession } from '../session.ts';

const EXAMPLES = ['SET greeting hello', 'A> GET a', 'A -c> GET a', 'A> CLUSTER NODES', 'help'];

export function Console({ session }: { session: Session }) {
  const { names, pending } = useSession(session, ({ nodes, cluster, entries }) => ({
    names: nodes?.map(({ name }) => name) ?? [],
    pending: cluster?.pendingCommands ?? 0,
    lastEntry: entries.at(-1)?.id,
  }));
  const { entries } = session.state;
  const [chosen, choose] = useState('proxy');
  const [follows, setFollows] = useState(false);
  const target = names.includes(chosen) ? chosen : 'proxy';
  const prompt = `${target}${follows && target !== 'proxy' ? ' -c' : ''}>`;
  return (
    <ConsolePanel
      {...{ entries, pending }}
      examples={EXAMPLES}
      onEnter={(text) => session.enter(text, prompt)}
      onHangUp={() => session.enter('hangup')}
      onClear={() => session.clearConsole()}
    >
      <select
        class="input"
        aria-label="Send to"
        value={target}
        onChange={(event) => choose(event.currentTarget.value)}
      >
        {['proxy', ...names].map((name) => (
          <option key={name}>{name}</option>
        ))}
      </select>
      {target !== 'proxy' && (
        <label title="Follow MOVED and ASK, as redis-cli -c does">
          <input type="checkbox" checked={follows} onChange={() => setFollows(!follows)} />
          Follow
        </label>
      )}
    </ConsolePanel>
  );
}
