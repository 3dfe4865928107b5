import { type CommandArgument, encodeCommand } from '@slotmesh/resp';
import { describe, expect, it } from 'vitest';
import { KeyTransfer, NEW_CONNECTION, type TransferRequest } from '../../src/index.ts';

const utf8 = new TextEncoder();
const sent = (transfer: KeyTransfer) => new TextDecoder().decode(transfer.next() ?? undefined);
const answer = (transfer: KeyTransfer, text: string) => transfer.receive(utf8.encode(text));
const bytesOf = (...commands: CommandArgument[][]) =>
  commands.map((command) => new TextDecoder().decode(encodeCommand(command))).join('');

function request(options: Partial<TransferRequest> = {}): TransferRequest {
  return {
    credentials: [],
    database: 0,
    keyCount: 3,
    restoreCommand: (i) => (i === 1 ? null : ['RESTORE', `key${i}`, '0', 'payload']),
    ...options,
  };
}

describe('KeyTransfer', () => {
  it('sends a command for each key that is there, and notes what the target has stored', () => {
    const transfer = new KeyTransfer(request(), NEW_CONNECTION);
    expect(sent(transfer)).toBe(
      bytesOf(['RESTORE', 'key0', '0', 'payload'], ['RESTORE', 'key2', '0', 'payload']),
    );
    expect([transfer.next(), transfer.isOver, transfer.hasReplies]).toEqual([null, false, false]);
    answer(transfer, '+OK\r\n-BUSYKEY Target key');
    expect([transfer.isOver, transfer.hasReplies]).toEqual([false, true]);
    answer(transfer, ' name already exists.\r\n');
    expect(transfer.isOver).toBe(true);
    expect(transfer.isStored).toEqual([true, false, false]);
    expect(transfer.refusal).toBe('BUSYKEY Target key name already exists.');
  });

  it('sends no key before the target has taken the password and the database', () => {
    const credentials = [utf8.encode('secret')];
    const transfer = new KeyTransfer(request({ credentials, database: 2 }), NEW_CONNECTION);
    expect(sent(transfer)).toBe(bytesOf(['AUTH', 'secret'], ['SELECT', '2']));
    expect(transfer.next()).toBeNull();
    answer(transfer, '+OK\r\n');
    expect(transfer.next()).toBeNull();
    answer(transfer, '+OK\r\n');
    expect(sent(transfer)).toContain('key0');
    const next = new KeyTransfer(request({ credentials, database: 2 }), transfer.targetState);
    expect(sent(next)).toBe(bytesOf(['AUTH', 'secret']));
  });

  it.each(['-WRONGPASS invalid\r\n+OK\r\n', '+OK\r\n-ERR DB index is out of range\r\n'])(
    'sends none at all after a refusal: %j',
    (replies) => {
      const credentials = [utf8.encode('secret')];
      const transfer = new KeyTransfer(request({ credentials, database: 99 }), NEW_CONNECTION);
      transfer.next();
      answer(transfer, replies);
      expect([transfer.isOver, transfer.next()]).toEqual([true, null]);
      expect(transfer.refusal).toMatch(/^(WRONGPASS|ERR)/);
    },
  );

  it('makes pieces of bounded size', () => {
    const payload = 'x'.repeat(30_000);
    const transfer = new KeyTransfer(
      request({ keyCount: 10, restoreCommand: (i) => ['RESTORE', `key${i}`, '0', payload] }),
      NEW_CONNECTION,
    );
    const pieces: number[] = [];
    for (let piece = transfer.next(); piece !== null; piece = transfer.next()) {
      pieces.push(piece.length);
    }
    expect(pieces).toHaveLength(4);
    expect(Math.max(...pieces)).toBeLessThan(64 * 1024 + 31_000);
  });
});
