import { expect, it } from 'vitest';
import { Config } from '../../src/config/config.ts';
import { checkConfig, loadConfigText } from '../../src/config/load.ts';
import { rewriteConfigText } from '../../src/config/rewrite.ts';
import { DIRECTIVES } from '../../src/config/table/index.ts';
import { primaryAddress } from '../../src/config/table/special-kinds.ts';

const TEXTS = ['', ' ', 'a b', '-a"b', "-a'b", '"a"', 'a\nport 1', 'a\\', '#', 'é', 'a\0b', 'a  b'];
const NUMBERS = ['0', '-1', '0.0000001', '9223372036854775807', '1gb', '100%', '1 1', '1 2 3'];

function restarted(config: Config): Config {
  const next = new Config();
  loadConfigText(next, rewriteConfigText('', config));
  return next;
}

it('every value that CONFIG SET accepts is read back from the rewritten file', () => {
  let acceptedCount = 0;
  for (const value of [...TEXTS, ...NUMBERS]) {
    const config = new Config();
    loadConfigText(config, 'enable-protected-configs yes');
    for (const { name } of DIRECTIVES) {
      if (name !== 'dir' && config.set([[name, value]]).kind === 'ok') acceptedCount++;
    }
    expect(new Map(restarted(config).entries()), value).toEqual(new Map(config.entries()));
  }
  expect(acceptedCount).toBeGreaterThan(DIRECTIVES.length);
});

it.each(TEXTS)('the host %j of REPLICAOF is read back', (host) => {
  const config = new Config();
  config.note('replicaof', `${host} 6379`);
  expect(primaryAddress(restarted(config).text('replicaof'))).toEqual({ host, port: 6379 });
});

it('lines that are no directives do not stop a rewrite', () => {
  expect(rewriteConfigText('\v\n\0\0\n', new Config())).toContain('# ??? \0\0\n');
});

it.each([
  ['port 1\n\0\0\0', 'zero byte'],
  [`dbfilename ${'é'.repeat(128)}`, 'longer than 255 bytes'],
  ['databases 2147483647', 'at most 100000'],
])('%j is refused with the reason', (text, reason) => {
  const config = new Config();
  expect(() => {
    loadConfigText(config, text);
    checkConfig(config);
  }).toThrow(reason);
});
