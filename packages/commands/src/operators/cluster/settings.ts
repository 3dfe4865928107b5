// CLUSTER SETTINGS, which only slotmesh has. `slotmesh config` sends it: docs/settings.md.

import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { isWord, latin1Of } from '../../bytes/bytes.ts';
import { CLUSTER_DISABLED, SYNTAX_ERROR } from '../../data/errors.ts';
import type { CommandContext } from '../../engine/context.ts';
import { awaitSettings } from '../../engine/definitions.ts';
import type { SettingRow } from '../../ports/cluster-settings-port.ts';

/** There are fewer directives. */
const WORDS_MAX = 1000;

export function clusterSettingsCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  const definitions = context.server.ports.cluster?.definitions;
  const settings = definitions?.settings;
  const isStore = isWord(args, 2, 'STORE');
  if (settings === undefined) context.error(CLUSTER_DISABLED);
  else if (isWord(args, 2, 'LIST') && args.count === 3) writeRows(settings.list(), reply);
  else if (isWord(args, 2, 'FOUND') && args.count === 3) {
    definitions?.founding?.();
    awaitSettings(context);
    reply.simple('OK');
  } else if (args.count > WORDS_MAX || !(isStore || (isWord(args, 2, 'RESET') && args.count > 3)))
    context.error(SYNTAX_ERROR);
  else {
    const names = Array.from({ length: args.count - 3 }, (_, i) => latin1Of(args, i + 3));
    const refusal = isStore ? settings.begin(names) : settings.reset(names);
    if (refusal !== null) {
      context.error(`ERR ${refusal}`);
      return;
    }
    context.server.readSettings();
    awaitSettings(context);
    reply.simple('OK');
  }
}

function writeRows(rows: readonly SettingRow[], reply: ReplyWriter): void {
  reply.array(rows.length);
  for (const { name, value, origin, atMs, isShared } of rows) {
    reply.array(5);
    for (const text of [name, value, isShared ? 'shared' : 'node', origin]) reply.text(text);
    reply.integer(atMs);
  }
}
