// The network, and messages that no node has sent.

import { BusDecodeError, BusDecoder, encodeBusMessage } from '@slotmesh/cluster-bus';
import { InvariantError } from '../../invariants/invariant.ts';
import { openLinks } from '../../tables.ts';
import type { Connection, Side } from '../../world/contract.ts';
import { FORGED_FIELDS, FORGED_KINDS, forgeMessage, PATCH } from '../forge.ts';
import { after, oneOf, optional, phrase, ScriptError, settings, several } from '../grammar.ts';
import { LINK, type Link, NODE, NUMBER, WAY, type Way } from '../kinds.ts';
import { nameOf } from '../names.ts';
import type { Stage } from '../stage.ts';
import { type Commands, command } from '../stage.ts';
import { transcriptLine } from '../transcript.ts';

const LINKS = several(LINK);
const ALL_LINKS: readonly Link[] = [{ from: 'all', to: 'all', bothWays: false }];
const KIND = oneOf('ping', 'pong', 'meet', 'fail', 'update', 'request', 'vote', 'any');
const VIA = optional(after('via', NODE), null);
const TIMES = phrase([NUMBER, 'times'], (count) => count);
const FIELDS = settings('FIELD', FORGED_FIELDS);

/** The connection that one of two nodes opened, by default the sender, and the side of the receiver. */
function connectionOf(stage: Stage, { from, to }: Way, via: number | null): [Connection, Side] {
  const [opener, other] = (via ?? from) === from ? [from, to] : [to, from];
  const connection = openLinks(stage.world).find(
    (one) => one.from.index === opener && one.to.index === other,
  );
  if (connection !== undefined) return [connection, opener === from ? 'to' : 'from'];
  const way = `from ${nameOf(opener)} to ${nameOf(other)}`;
  throw new ScriptError('NOT_POSSIBLE', `there is no connection ${way}`);
}

export const NETWORK_COMMANDS: Commands = {
  cut: command([LINKS], (stage, links) => {
    for (const [from, to] of stage.directions(links)) stage.world.network.hold(from, to);
  }),

  cutreplication: command([LINKS], (stage, links) => {
    const { network } = stage.world;
    for (const [from, to] of stage.directions(links)) network.hold(from, to, 'replication');
  }),

  heal: command([optional(LINKS, ALL_LINKS)], (stage, links) => {
    const { network } = stage.world;
    for (const [from, to] of stage.directions(links)) {
      while (network.isHeld(from, to)) network.release(from, to);
      network.release(from, to, 'replication');
    }
  }),

  break: command(
    [WAY, optional(after('told', oneOf('both', 'from', 'to', 'nobody')), 'both')],
    (stage, way, told) => {
      stage.world.network.reset(connectionOf(stage, way, null)[0], told);
    },
  ),

  drop: command([KIND, WAY, VIA, optional(TIMES, 1)], ({ traffic }, kind, way, via, left) => {
    traffic.orders.push({ action: 'drop', kind, ...way, via, left });
  }),

  hold: command([KIND, WAY, VIA], ({ traffic }, kind, way, via) => {
    traffic.orders.push({ action: 'hold', kind, ...way, via, left: 1 });
  }),

  release: command([WAY], ({ traffic }, { from, to }) => {
    if (traffic.release(from, to)) return;
    const way = `from ${nameOf(from)} to ${nameOf(to)}`;
    throw new ScriptError('NOT_POSSIBLE', `no message is held ${way}`);
  }),

  forge: command([oneOf(...FORGED_KINDS), WAY, VIA, FIELDS], (stage, kind, way, via, fields) => {
    const [connection, side] = connectionOf(stage, way, via);
    stage.world.network.forge(connection, side, forgeMessage(stage, kind, way.from, fields));
  }),

  frame: command(
    [oneOf(...FORGED_KINDS), WAY, VIA, FIELDS, 'with', several(PATCH)],
    (stage, kind, way, via, fields, patches) => {
      const { network } = stage.world;
      const [connection, side] = connectionOf(stage, way, via);
      const bytes = encodeBusMessage(forgeMessage(stage, kind, way.from, fields));
      const line = (result: string): string[] => [transcriptLine(nameOf(way.to), 'frame', result)];
      const decoder = new BusDecoder();
      try {
        decoder.push(patches.reduce((former, patch) => patch(former), bytes));
        const message = decoder.next();
        if (message === undefined) return line('waits for more bytes');
        network.forge(connection, side, message);
        return line(`taken as ${message.kind}`);
      } catch (error) {
        if (error instanceof RangeError) {
          throw new InvariantError('S71', way.to, 'the decoder reads beyond the end of a frame');
        }
        if (!(error instanceof BusDecodeError)) throw error;
        if (error.closesLink) network.reset(connection, 'both');
        return line(`${error.closesLink ? 'link closed' : 'dropped'}: ${error.code}`);
      }
    },
  ),
};
