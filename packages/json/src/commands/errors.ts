// The errors that several commands share. Their texts are those that clients get from Redis.

import { CommandError } from '@slotmesh/extension';

export function missingKey(): never {
  throw new CommandError("ERR could not perform this operation on a key that doesn't exist");
}

export function missingPath(alternative?: string): never {
  throw new CommandError(`ERR Path does not exist${alternative ? ` or ${alternative}` : ''}`);
}

export function wrongKind(expected: string): never {
  throw new CommandError(`WRONGTYPE wrong type of path value - expected ${expected}`);
}

export function tooDeep(): never {
  throw new CommandError('ERR recursion limit exceeded');
}

export function wrongArity(command: string): never {
  throw new CommandError(`ERR wrong number of arguments for '${command}' command`);
}

export function needsResp3(): never {
  throw new CommandError('ERR FORMAT argument is not supported on RESP2');
}
