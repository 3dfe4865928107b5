// Takes out of replies what two servers cannot have in common: addresses, versions, memory, ages.

/** Connections of a test itself have this name; CLIENT LIST is compared without them. */
export const RUNNER_NAME = '@runner';

const INFO_FIELDS =
  /^(connected_clients|blocked_clients|tracking_clients|clients_in_timeout_table|total_commands_processed|total_connections_received|rejected_connections|expired_keys|evicted_keys|evicted_clients|keyspace_hits|keyspace_misses|pubsub_channels|pubsub_patterns|pubsubshard_channels|total_error_replies|tracking_total_keys|tracking_total_items|tracking_total_prefixes|unexpected_error_replies|errorstat_\w+|db\d+):/;
const CLIENT_FIELDS = /^(id|name|flags|db|sub|psub|ssub|multi|cmd|user|redir|resp)=/;

const MONITOR_LINE = /^\+\d+\.\d{6} \[(\d+) (?:[\d.:]+|(lua))/;

/** Replaces the parts of a reply that may differ between servers; everything else is compared byte by byte. */
export function comparable(received: string): string {
  if (!/[$=]|^\+\d/m.test(received)) return received;
  let text = '';
  let from = 0;
  while (from < received.length) {
    const lineEnd = received.indexOf('\r\n', from);
    if (lineEnd < 0) break;
    const line = received.slice(from, lineEnd);
    const size = /^[$=](\d+)$/.exec(line);
    from = lineEnd + 2;
    if (size === null) {
      text += `${line.replace(MONITOR_LINE, '+monitor [$1 $2')}\r\n`;
      continue;
    }
    const content = received.slice(from, from + Number(size[1]));
    const same = comparableText(content);
    text += same ?? `${line}\r\n${content}`;
    from += Number(size[1]);
  }
  text += received.slice(from);
  // Valkey lists its engine for scripts as a module, and slotmesh its extensions.
  return text.replace(
    /modules\r\n\*\d(\r\n(\*8|%4)\r\n\$4\r\nname\r\n.*?args\r\n\*0)+/gs,
    'modules\r\n*0',
  );
}

/** Null for a text that is compared as it is. */
function comparableText(content: string): string | null {
  if (/^(txt:)?# \w+\r\n/.test(content)) {
    const lines = content.split('\r\n').filter((line) => INFO_FIELDS.test(line));
    return `INFO ${lines.join(' ')}`;
  }
  if (/^(txt:)?id=\d+ addr=/.test(content)) {
    const lines = content.replace(/^txt:/, '').split('\n');
    return lines
      .filter((line) => !line.includes(` name=${RUNNER_NAME} `))
      .map((line) =>
        line
          .split(' ')
          .filter((field) => CLIENT_FIELDS.test(field))
          .join(' '),
      )
      .join('\n')
      .replaceAll(' multi=0 ', ' multi=-1 '); // Valkey shows 0 after a client's first WATCH or MULTI
  }
  if (content === 'valkey' || content === 'redis') return 'server';
  return /^[79]\.\d+\.\d+$/.test(content) ? 'version' : null;
}
