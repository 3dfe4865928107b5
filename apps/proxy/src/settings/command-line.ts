// Settings from the command line, and from a file with lines such as `port 7777`.

import { LineError, settingOf, statementsOf, syntaxAdvice } from '@slotmesh/conf-file';
import { DEFAULT_SETTINGS, type ProxySettings, readSetting, SettingsError } from './settings.ts';

/**
 * Reads `[FILE] [--name value]...`. The command line overrides the file.
 *
 * `readFile` returns the text of a file.
 * @throws SettingsError
 */
export function parseCommandLine(
  args: readonly string[],
  readFile: (path: string) => string,
): ProxySettings {
  const hasFile = args.length > 0 && !args[0].startsWith('-');
  const settings = {
    ...DEFAULT_SETTINGS,
    ...(hasFile ? parseFile(readFile(args[0])) : {}),
    ...parseOptions(hasFile ? args.slice(1) : args),
  };
  if (settings.cluster.length > 0) return settings;
  throw new SettingsError(
    '--cluster is missing: give the address of a node, such as 127.0.0.1:7000',
  );
}

/** `--name value` or `--name=value`. */
function parseOptions(args: readonly string[]): Partial<ProxySettings> {
  let settings: Partial<ProxySettings> = {};
  for (let i = 0; i < args.length; i++) {
    const [, name, , inline] = /^--([a-z-]+)(=(.*))?$/s.exec(args[i]) ?? [];
    if (name === undefined) throw new SettingsError(`unknown argument ${args[i]}`);
    const value = inline ?? args[++i];
    if (value === undefined) throw new SettingsError(`--${name} needs a value`);
    settings = { ...settings, ...readSetting(name, value) };
  }
  return settings;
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
