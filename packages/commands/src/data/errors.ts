// Error replies that several commands share, in the real server's words.

export const NOT_AN_INTEGER = 'ERR value is not an integer or out of range';
export const NOT_A_FLOAT = 'ERR value is not a valid float';
export const SYNTAX_ERROR = 'ERR syntax error';
export const CLUSTER_DISABLED = 'ERR This instance has cluster support disabled';
export const CROSS_SLOT = "CROSSSLOT Keys in request don't hash to the same slot";
export const TRY_AGAIN = 'TRYAGAIN Multiple keys request during rehashing of slot';
export const OUT_OF_RANGE = 'ERR value is out of range';
export const NO_AUTH = 'NOAUTH Authentication required.';
export const WRONG_PASS = 'WRONGPASS invalid username-password pair or user is disabled.';
export const NO_SUCH_KEY = 'ERR no such key';
export const WRONG_TYPE = 'WRONGTYPE Operation against a key holding the wrong kind of value';
export const STRING_TOO_LONG = 'ERR string exceeds maximum allowed size (proto-max-bulk-len)';
export const BIT_OFFSET_ERROR = 'ERR bit offset is not an integer or out of range';
export const OUT_OF_MEMORY = "OOM command not allowed when used memory > 'maxmemory'.";
export const NOT_SAVED: string =
  "MISCONF Redis is configured to save RDB snapshots, but it's currently unable to persist to disk. " +
  'Commands that may modify the data set are disabled, because this instance is configured to report ' +
  'errors during writes if RDB snapshotting fails (stop-writes-on-bgsave-error option). Please check the ' +
  'Redis logs for details about the RDB error.';
export const notAppended = (reason: string): string =>
  `MISCONF Errors writing to the AOF file: ${reason}`;
export const NO_REPLICAS = 'NOREPLICAS Not enough good replicas to write.';
export const READ_ONLY_DATA = 'READONLY The database was opened with readOnly.';
export const READ_ONLY_REPLICA = "READONLY You can't write against a read only replica.";
export const TORN_DATA =
  'MASTERDOWN This replica has applied only a part of a transaction, and waits for a full resynchronization.';
export const PRIMARY_DOWN =
  "MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'.";
export const LOADING = 'LOADING Redis is loading the dataset in memory';
export const BUSY_SCRIPT =
  'BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.';
export const BUSY_FUNCTION =
  'BUSY Redis is busy running a script. You can only call FUNCTION KILL or SHUTDOWN NOSAVE.';
export const DEBUG_REFUSED: string =
  'ERR DEBUG command not allowed. If the enable-debug-command option is set to "local", you can ' +
  'run it from a local connection, otherwise you need to set this option in the configuration ' +
  'file, and then restart the server.';

/** The database cannot hold more data: a limit of this server other than `maxmemory`. */
export const DATABASE_FULL = 'OOM this database cannot hold more data';

/** A handler has thrown before it changed anything. */
export const COMMAND_FAILED =
  'ERR internal error: the command has failed and has changed nothing. The log of the server says more.';

/**
 * A handler has thrown after it changed something. Data may be half changed, and replicas have not heard of it. The code is
 * that of a failed assertion, after which a process must not go on.
 */
export class HalfChangedError extends Error {
  override readonly name = 'HalfChangedError';
  readonly code = 'ASSERTION';

  constructor(command: string, cause: unknown) {
    super(`command '${command}' has failed and may have changed data by half`, { cause });
  }
}

/** An order to the rules of the cluster or of replication has thrown: their state may be half changed. */
export class FailedOrderError extends Error {
  override readonly name = 'FailedOrderError';

  constructor(cause: unknown) {
    super('an order has failed and may have been carried out by half', { cause });
  }
}
