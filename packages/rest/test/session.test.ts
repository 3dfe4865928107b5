import { describe, expect, it } from 'vitest';
import { COMMANDS, CommandTable } from '../../command-table/src/index.ts';
import { RestGateway } from '../src/index.ts';
import { ok, scripted } from './support.ts';

const BASE64 = { 'upstash-encoding': 'base64' };

describe.each([1, 1000])('replies in chunks of %i bytes', (chunkBytes) => {
  it.each([
    [
      '-NOSCRIPT No matching script.\r\n',
      {},
      400,
      '{"error":"NOSCRIPT No matching script. Please use EVAL."}',
    ],
    ['+OK\r\n', BASE64, 200, '{"result":"OK"}'],
    ['*2\r\n+OK\r\n$0\r\n\r\n', BASE64, 200, '{"result":["T0s=",""]}'],
    ['-ERR "a"\r\n', BASE64, 400, '{"error":"ERR \\"a\\""}'],
    [
      '*4\r\n*1\r\n*0\r\n*-1\r\n$-1\r\n:-9007199254740993\r\n',
      {},
      200,
      '{"result":[[[]],null,null,-9007199254740993]}',
    ],
    ['$4\r\n\r\n\xff\0\r\n', {}, 200, '{"result":"\\r\\n\ufffd\\u0000"}'],
    ['*1\r\n:1\r\n', { 'upstash-response-format': 'resp2' }, 200, '*1\r\n:1\r\n'],
  ])('%j', (reply, headers, status, text) => {
    expect(scripted(() => reply, {}, chunkBytes).send('/ping', '', headers)).toMatchObject({
      status,
      text,
    });
  });

  it('no message forges an event', () => {
    const { send, push, disconnect } = scripted(
      () => '*3\r\n$9\r\nsubscribe\r\n$1\r\nc\r\n:1\r\n',
      {},
      chunkBytes,
    );
    const response = send('/subscribe/c');
    push('*3\r\n$7\r\nmessage\r\n$1\r\nc\r\n$9\r\na\ndata: b\r\n'.repeat(2));
    disconnect();
    expect(response).toMatchObject({
      status: 200,
      text: `data: subscribe,c,1\n\n${'data: message,c,a\\ndata: b\n\n'.repeat(2)}`,
    });
  });

  it("a message with a line break is a string of JSON for Upstash's client", () => {
    const { send, push } = scripted(
      () => '*3\r\n$9\r\nsubscribe\r\n$1\r\nc\r\n:1\r\n',
      {},
      chunkBytes,
    );
    const response = send('/subscribe/c', '', { 'upstash-sync-token': '' });
    push('*3\r\n$7\r\nmessage\r\n$1\r\nc\r\n$9\r\na\ndata: b\r\n');
    expect(response.text).toBe('data: subscribe,c,1\n\ndata: message,c,"a\\ndata: b"\n\n');
  });
});

it.each([
  [401, { authorization: undefined }],
  [401, { authorization: 'Bearer ' }],
  [401, { authorization: 'Bearer tt' }],
  [403, { origin: 'https://other.example' }],
  [403, { origin: 'null' }],
  [403, { 'sec-fetch-site': 'cross-site' }],
  [400, { ...BASE64, 'upstash-response-format': 'resp2' }],
  [413, { 'content-length': '99999999' }],
  [415, { 'content-encoding': 'gzip' }],
])('status %i for %j, and nothing runs', (status, headers) => {
  const { send, received } = scripted(ok, { origins: ['https://app.example'], readOnlyToken: '' });
  expect([send('/set/a/1', '', headers).status, received]).toEqual([status, []]);
});

it('serves a configured origin, and its preflight without a token', () => {
  const origin = 'https://app.example';
  const { send, received } = scripted(ok, { origins: [origin] });
  const allowed = { status: 200, headers: expect.arrayContaining([origin]) };
  expect(send('/ping', '', { origin, authorization: undefined }, 'OPTIONS')).toMatchObject(allowed);
  expect(send('/ping', '', { origin }, 'DELETE').status).toBe(405);
  expect(received).toEqual([]);
  expect(send('/ping', '', { origin })).toMatchObject(allowed);
});

it.each([
  { token: '' },
  { token: 'a b' },
  { token: 'a', readOnlyToken: 'a' },
  { token: 'a', origins: ['https://app.example/'] },
])('refuses the options %j', (options) => {
  expect(() => new RestGateway(options)).toThrow(TypeError);
});

it('passes on no command that blocks or changes its connection', () => {
  const risky = new CommandTable(COMMANDS).all.filter(
    ({ facts }) =>
      /blocking/.test(facts.flags ?? '') || /connection|transactions/.test(facts.group ?? ''),
  );
  const { send, received } = scripted(ok);
  send(
    '/pipeline',
    risky.map(({ fullName }) => [...fullName.toUpperCase().split('|'), 'BLOCK', 0]),
  );
  expect(received.map((args) => args.slice(0, -2).join(' ')).sort()).toEqual([
    'CLIENT SETINFO',
    'ECHO',
    'PING',
  ]);
});

it('does not take a command for an earlier one with a similar name', () => {
  const { send, received } = scripted(ok);
  send('/pipeline', [['SELECX'], ['SELECT'], ['SELEC\0'], ['SELECT'], ['SELECX']]);
  expect(received.flat()).toEqual(['SELECX', 'SELEC\0', 'SELECX']);
});

it('runs nothing of a transaction whose MULTI is refused', () => {
  const { send, received } = scripted(() => '-NOPERM multi\r\n');
  expect([send('/multi-exec', [['SET', 'a', 1]]).status, received]).toEqual([400, [['MULTI']]]);
});

it('answers with a status when the server leaves, and connects again for the next request', () => {
  const { send, disconnect } = scripted(([name]) => (name === 'ping' ? '+PONG\r\n' : ''));
  const responses = [send('/incr/n'), send('/ping')];
  disconnect();
  expect(responses.map(({ status }) => status)).toEqual([503, 200]);
});

describe('a write that a proxy has lost', () => {
  const run = (url, names, options) => {
    const { send, received } = scripted(([name]) => {
      if (name === 'COMMAND') return '*1\r\n$3\r\nget\r\n';
      return /lost|EXEC/.test(name)
        ? '-ERR connection to the node lost, the command may have been executed\r\n'
        : ok();
    }, options);
    send(
      url,
      names.split(' ').map((name) => [name]),
    );
    return received
      .map(([name]) => name)
      .filter((name) => name !== 'COMMAND')
      .join(' ');
  };

  it.each([
    ['/pipeline', 'set lost get', 'set lost get lost get'],
    ['/pipeline', 'lost set', 'lost set'],
    ['/multi-exec', 'set', 'MULTI set EXEC MULTI set EXEC'],
  ])('is repeated once, unless a later write has run: %s %s', (url, names, sent) => {
    expect(run(url, names, { onRepeat() {} })).toBe(sent);
  });

  it.each([
    ['/pipeline', 'incr'],
    ['/multi-exec', 'EXEC'],
  ])('stays in doubt if its repeat is refused: %s', (url, failing) => {
    const errors = [
      'ERR connection to the node lost, the command may have been executed',
      'CLUSTERDOWN down',
    ];
    const { send } = scripted(([name]) => (name === failing ? `-${errors.shift()}\r\n` : ok()), {
      onRepeat() {},
    });
    expect(send(url, [['incr', 'n']]).text).toContain(
      'CLUSTERDOWN down (an earlier attempt may have been executed)',
    );
  });

  it('is not repeated without onRepeat', () => {
    expect(run('/pipeline', 'lost', {})).toBe('lost');
  });
});
