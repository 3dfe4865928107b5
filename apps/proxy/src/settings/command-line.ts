// Settings from the command line, and from a file with lines such as `port 7777`.

import { LineError, settingOf, statementsOf, syntaxAdvice } from '@slotmesh/conf-file';
import { CONNECTION_FLAGS, parseFlags, readDestination, withoutPassword } from '@slotmesh/connect';
import { restTokensOf } from './rest-settings.ts';
import {
  asSetting,
  type ProxySettings,
  readSetting,
  SettingsError,
  settingsOf,
  withDefaults,
} from './settings.ts';
import { TLS_FLAG_ALIASES } from './tls-settings.ts';

/** The flags of redis-cli, which name a node and the login there. `--port` and `--password` concern the proxy's clients instead. */
const NODE_FLAG = /^-[hpsuna]|^--(user|pass|pass-file)(=|$)/;
const NODE_SWITCH = /^(-c|--no-auth-warning)$/;

/**
 * Reads `[FILE or URL] [--name value]...`. The command line overrides the file, and both override the passwords of the environment.
 *
 * `readFile` returns the text of a file.
 * @throws SettingsError
 */
export function parseCommandLine(
  args: readonly string[],
  readFile: (path: string) => string,
  environment: NodeJS.ProcessEnv = {},
): ProxySettings {
  const [first = '-'] = args;
  const hasWord = !first.startsWith('-');
  const readWord = () =>
    first.includes('://') ? readSetting('cluster', first) : parseFile(readFile(first));
  const settings = withDefaults({
    ...settingsOf(readDestination({}, [], environment)),
    password: environment.SLOTMESH_PROXY_PASSWORD ?? '',
    ...(hasWord ? readWord() : {}),
    ...parseOptions(args.slice(hasWord ? 1 : 0)),
  });
  const tokens = settings.restPort === undefined ? {} : restTokensOf(environment);
  if (settings.cluster.length > 0) return { ...tokens, ...settings };
  throw new SettingsError(
    '--cluster is missing: give the address of a node, such as 127.0.0.1:7000',
  );
}

/** `--name value` or `--name=value`, and the flags of redis-cli. */
function parseOptions(args: readonly string[]): Partial<ProxySettings> {
  const settings: Partial<ProxySettings> = {};
  const nodeFlags: string[] = [];
  for (let i = 0; i < args.length; i++) {
    const arg = args[i];
    if (NODE_SWITCH.test(arg) || NODE_FLAG.test(arg)) {
      nodeFlags.push(arg);
      const hasValue = NODE_SWITCH.test(arg) || /^-[a-z].|=/.test(arg);
      if (!hasValue && ++i < args.length) nodeFlags.push(args[i]);
      continue;
    }
    const [, flag, , inline] = /^--([a-z-]+)(=(.*))?$/s.exec(arg) ?? [];
    if (flag === undefined) {
      throw new SettingsError(`unknown argument ${withoutPassword(arg).replace(/=.*/s, '')}`);
    }
    const [name, implied] = TLS_FLAG_ALIASES.get(flag) ?? [flag];
    if (implied !== undefined && inline !== undefined)
      throw new SettingsError(`--${flag} takes no value`);
    const value = implied ?? inline ?? args[++i];
    if (value === undefined) throw new SettingsError(`--${flag} needs a value`);
    Object.assign(settings, readSetting(name, value));
  }
  const ofFlags = asSetting(() => readNodeFlags(nodeFlags));
  if (settings.cluster === undefined || ofFlags.cluster === undefined) {
    return { ...settings, ...ofFlags };
  }
  throw new SettingsError(
    '-h, -p, -s and -u name a node, like --cluster: give only one. The port for clients is --port',
  );
}

function readNodeFlags(flags: readonly string[]): Partial<ProxySettings> {
  const { user, ...values } = parseFlags(flags, CONNECTION_FLAGS).values;
  // The user's password may be in the file or in the environment.
  return {
    ...settingsOf(readDestination(values, [], {})),
    ...(user !== undefined && { nodeUser: user }),
  };
}

function parseFile(text: string): Partial<ProxySettings> {
  const settings: Partial<ProxySettings> = {};
  for (const line of statementsOf(text)) {
    try {
      const { name, value } = settingOf(line.text);
      Object.assign(settings, readSetting(name, value));
    } catch (error) {
      if (!(error instanceof SettingsError || error instanceof LineError)) throw error;
      const advice = error instanceof LineError ? null : syntaxAdvice(line.text);
      const reason = advice === null ? error.message : `${error.message}. ${advice}`;
      throw new SettingsError(`line ${line.number}: ${reason}`);
    }
  }
  return settings;
}
