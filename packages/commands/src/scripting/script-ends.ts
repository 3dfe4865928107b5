// What ends a Lua program although it catches all errors.

/** The script fails with this text. */
export class ScriptEnd extends Error {
  override readonly name = 'ScriptEnd';
}

/** The gate has taken the script back, and answers its client. */
export class ScriptWithdrawal extends Error {
  override readonly name = 'ScriptWithdrawal';
}

/** The script is to begin again in the form that can be paused, without a pause. */
export class ScriptRestart extends Error {
  override readonly name = 'ScriptRestart';
}

/** The script is to begin again, and to run in parts. */
export class ScriptPause extends Error {
  override readonly name = 'ScriptPause';
}
