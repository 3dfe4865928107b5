// CLUSTER SETTINGS, which only slotmesh has. `slotmesh config` sends it: docs/settings.md.

import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { isWord, printedOf } from '../../bytes/bytes.ts';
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
  const count = Math.min(args.count - 3, WORDS_MAX);
  const names = Array.from({ length: count }, (_, i) => printedOf(args, i + 3));
  const answer = (refusal: string | null): void => {
    if (refusal !== null) {
      context.error(`ERR ${refusal}`);
      return;
    }
    context.server.readSettings();
    awaitSettings(context);
    reply.simple('OK');
  };
  if (settings === undefined) context.error(CLUSTER_DISABLED);
  else if (count === WORDS_MAX) context.error(SYNTAX_ERROR);
  else if (isWord(args, 2, 'LIST') && count === 0) writeRows(settings.list(), reply);
  else if (isWord(args, 2, 'CHECK')) answer(settings.problemOf(names));
  else if (isWord(args, 2, 'DEFAULT') && settings.defaultsOf !== undefined) {
    const problem = settings.problemOf(names);
    if (problem === null) writeTexts(settings.defaultsOf(names), reply);
    else answer(problem);
  } else if (isWord(args, 2, 'STORE')) answer(settings.begin(names));
  else if (isWord(args, 2, 'APART') && count > 0) answer(settings.keepApart?.(names) ?? null);
  else if (isWord(args, 2, 'RESET') && count > 0) answer(settings.reset(names));
  else if (isWord(args, 2, 'FOUND') && count === 0) {
    definitions?.founding?.();
    answer(null);
  } else context.error(SYNTAX_ERROR);
}

function writeTexts(texts: readonly string[], reply: ReplyWriter): void {
  reply.array(texts.length);
  for (const text of texts) reply.text(text);
}

function writeRows(rows: readonly SettingRow[], reply: ReplyWriter): void {
  reply.array(rows.length);
  for (const { name, value, origin, atMs, isShared } of rows) {
    reply.array(5);
    for (const text of [name, value, isShared ? 'shared' : 'node', origin]) reply.text(text);
    reply.integer(atMs);
  }
}
