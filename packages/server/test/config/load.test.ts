import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Config } from '../../src/config/config.ts';
import { ConfigFileError, loadConfigSources, loadConfigText } from '../../src/config/load.ts';
import { rewriteConfigFile, rewriteConfigText } from '../../src/config/rewrite.ts';
import { DIRECTIVES } from '../../src/config/table/index.ts';

function loaded(text: string): Config {
  const config = new Config();
  loadConfigText(config, text);
  return config;
}

it('looks names from outside up as names and nothing else', () => {
  for (const name of ['__proto__', 'constructor', 'toString', 'hasOwnProperty', 'valueOf']) {
    expect(new Config().set([[name, '1']])).toEqual({ kind: 'unknown', name });
    expect(() => loaded(`${name} 1`)).toThrow('Bad directive');
  }
});

it.each([
  ['port 7000 # mine', 'wrong number of arguments. A comment needs a line of its own'],
  ['bind 127.0.0.1 # mine', 'A comment needs a line of its own'],
  ['bind 127.0.0.1,::1', 'with spaces between them'],
  ['port=7000', 'without = or :'],
  ['port: 7000', 'without = or :'],
  ['--port 7000', 'without --'],
  ['; mine', 'A comment starts with #'],
  ['[redis]', 'no sections'],
  ['maxmemory 1 gb', 'such as 1536mb'],
  ['maxmemory 1Gi', 'such as 1536mb'],
  ['maxmemory 1.5gb', 'such as 1536mb'],
])('names the way out of %j', (line, advice) => {
  expect(() => loaded(`\r${line}`)).toThrow(
    expect.objectContaining({ lineNumber: 2, line, message: expect.stringContaining(advice) }),
  );
});

describe('a value that cannot be honoured', () => {
  it('is refused with its line, unless a later line overrides it', () => {
    const file = { name: 'file', text: 'port 1\nrdma-port 6380\n' };
    expect(() => loadConfigSources(new Config(), [file], () => [])).toThrow(
      expect.objectContaining({ source: 'file', lineNumber: 2 }),
    );
    const config = new Config();
    loadConfigSources(config, [file, { name: 'flags', text: 'rdma-port 0' }], () => []);
    expect(config.text('rdma-port')).toBe('0');
  });

  it.each([['locale-collate', 'de_DE']])(
    'is refused by a file and by CONFIG SET: %s %s',
    (name, value) => {
      expect(() => loaded(`${name} ${value}`)).toThrow(ConfigFileError);
      expect(new Config().set([[name, value]]).kind).toBe('failed');
    },
  );
});

it('lists the directives that were set without an effect', () => {
  expect(loaded('hz 50\ndynamic-hz yes\nport 1').ignored()).toEqual(['hz']);
});

describe('include', () => {
  it('reads each file by itself, and names the one with the error', () => {
    const files = [
      { name: 'a.conf', text: 'port 1' },
      { name: 'b.conf', text: 'timeout 2\nport x' },
    ];
    expect(() =>
      loadConfigSources(new Config(), [{ name: '', text: 'include *' }], () => files),
    ).toThrow(expect.objectContaining({ source: 'b.conf', lineNumber: 2 }));
  });

  it('reads a bounded number of files, however they include each other', () => {
    let reads = 0;
    const read = (name: string) => {
      reads++;
      return name.length < 15 ? `include ${name}x\n`.repeat(10) : '';
    };
    expect(() => loadConfigText(new Config(), 'include x', read)).toThrow('too many files');
    expect(reads).toBeLessThanOrEqual(10_000);
  });
});

describe('CONFIG REWRITE', () => {
  const CLEAN = '# für mich\nport 1\nrename-command KEYS ""\ninclude other.conf\n';
  const config = loaded('port 2');

  it.each([
    ['a BOM', Buffer.from(`\ufeff${CLEAN}`)],
    ['UTF-16 and CRLF', Buffer.from(`\ufeff${CLEAN.replaceAll('\n', '\r\n')}`, 'utf16le')],
    ['CR', Buffer.from(CLEAN.replaceAll('\n', '\r'))],
  ])('of a file with %s gives that of the clean file', (_, bytes) => {
    const text = Buffer.from(rewriteConfigFile(bytes, config)).toString();
    expect(text).toBe(rewriteConfigText(CLEAN, config));
    expect(text).toContain(CLEAN.replace('port 1', 'port 2'));
  });

  it('keeps a comment in Latin-1', () => {
    const bytes = rewriteConfigFile(Buffer.from(CLEAN, 'latin1'), config);
    expect(Buffer.from(bytes).toString('latin1')).toBe(rewriteConfigText(CLEAN, config));
  });
});

it('any file is refused with a line, or is read again after CONFIG REWRITE with the same values', () => {
  const names = [...DIRECTIVES.map(({ name }) => name), 'user', 'rename-command', 'include', '#'];
  const words = [
    '""',
    '"',
    'yes',
    'no',
    '0',
    '1',
    '-1',
    '1gb',
    '50%',
    'default',
    'get',
    'a b',
    '"\\x00"',
    'é',
    '#',
  ];
  const line = fc
    .tuple(fc.constantFrom(...names), fc.array(fc.constantFrom(...words), { maxLength: 2 }))
    .map(([name, args]) => [name, ...args].join(' '));
  let readCount = 0;
  fc.assert(
    fc.property(fc.array(line, { minLength: 1, maxLength: 2 }), (lines) => {
      const text = lines.join('\r');
      let config: Config;
      try {
        config = loaded(text);
      } catch (error) {
        expect(error).toBeInstanceOf(ConfigFileError);
        expect(lines[(error as ConfigFileError).lineNumber - 1]).toBe(
          (error as ConfigFileError).line,
        );
        return;
      }
      readCount++;
      expect([...loaded(rewriteConfigText(text, config)).entries()]).toEqual([...config.entries()]);
    }),
    { seed: 1, numRuns: 2000 },
  );
  expect(readCount).toBeGreaterThan(30);
});
