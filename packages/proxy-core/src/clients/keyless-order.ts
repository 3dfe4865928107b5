// Hot path: per command of a single shard. Keeps a command without keys behind the earlier commands of its client.
//
// A former primary redirects commands with keys, but executes a later command without keys. So that command waits for the earlier
// replies, with two exceptions:
//
// - A read does not wait. If the node has refused an earlier command, the router drops the read's reply and sends the read again.
// - A command that the node's fence stops does not wait on a link with a ticket. The node refuses it there after it has refused an
//   earlier command, or has lost its lead.

import { type Command, CommandFlag } from '@slotmesh/command-table';
import { type Arguments, latin1 } from '@slotmesh/resp';
import { isRepeatable, NO_KEYS } from '@slotmesh/router';
import type { CommandRule } from '../commands/rule.ts';
import { ONLY_SLOT } from '../single-shard/mode.ts';
import type { CommandClient } from './command-client.ts';
import { isShardRead } from './shard-reads.ts';
import type { Transactions } from './transactions.ts';

const HASH = 0x23;
const DIGEST_LENGTH = 40;

/** What keeps a command without keys in its place: the router's repetition, the node's fence, or only a wait. */
type Guard = 'repetition' | 'fence' | 'wait';

export class KeylessOrder {
  readonly #client: CommandClient;
  readonly #transactions: Transactions;
  /** Whether a command with keys may be unanswered. */
  #hasSentKeys = false;
  /** That of the open transaction. The fence stops a whole transaction if it stops one of its commands. */
  #transactionGuard: Guard = 'repetition';

  constructor(client: CommandClient, transactions: Transactions) {
    this.#client = client;
    this.#transactions = transactions;
  }

  /** The client has another mode. Its open transaction may have commands that were not seen here. */
  modeChanged(): void {
    this.#client.caller.sendsKeyless = false;
    this.#transactionGuard = 'wait';
  }

  /** Whether the command that the finder has found must wait for the replies to earlier ones. */
  couldOvertake(args: Arguments, rule: CommandRule | null): boolean {
    const { caller, proxy } = this.#client;
    const { slot, command } = proxy.cluster.finder;
    const { isOpen, hasKeys } = this.#transactions;
    const isExec = isOpen && command?.fullName === 'exec';
    if (caller.unanswered === 0) this.#hasSentKeys = false;
    caller.sendsKeyless = false;
    if (!isOpen) this.#transactionGuard = 'repetition';
    else if (!isExec && slot === NO_KEYS) this.#noteQueued(this.#guardOf(args, command));
    if (!isExec && (isOpen || rule?.kind === 'local' || rule?.kind === 'transaction')) return false;
    // A read of all keys is sent with a key (`shard-reads.ts`), or else it runs alone.
    if (isExec ? hasKeys : slot !== NO_KEYS || isShardRead(rule)) {
      this.#hasSentKeys = true;
      return false;
    }
    caller.sendsKeyless = true;
    if (!this.#hasSentKeys) return false;
    if (!isExec && rule !== null && rule.kind !== 'publish' && rule.kind !== 'source') return true;
    const guard = isExec ? this.#transactionGuard : this.#guardOf(args, command);
    return guard === 'wait' || (guard === 'fence' && !caller.isFenced(ONLY_SLOT));
  }

  #noteQueued(guard: Guard): void {
    if (guard !== 'repetition' && this.#transactionGuard !== 'fence')
      this.#transactionGuard = guard;
  }

  #guardOf(args: Arguments, command: Command | null): Guard {
    if (command === null || !command.accepts(args.count)) return 'wait';
    if (isRepeatable(command)) return 'repetition';
    const isWrite = (command.flags & CommandFlag.write) !== 0;
    const isStopped = isWrite || command.fullName === 'publish' || this.#lacksFlags(args, command);
    return isStopped ? 'fence' : 'wait';
  }

  /** Whether the command runs a script that is known to declare no flags. A script with `no-writes` would pass the fence. */
  #lacksFlags({ buffer, starts, ends }: Arguments, { fullName }: Command): boolean {
    if (fullName === 'eval') return buffer[starts[1]] !== HASH;
    if (fullName !== 'evalsha' || ends[1] - starts[1] !== DIGEST_LENGTH) return false;
    const { access, proxy } = this.#client;
    const { evaluated, loaded } = proxy.sentScripts;
    const user = access.greeting.user ?? '';
    const digest = latin1(buffer, starts[1], ends[1]).toLowerCase();
    const script = loaded.find(user, digest) ?? evaluated.find(user, digest);
    return script !== undefined && script.text[0] !== HASH;
  }
}
