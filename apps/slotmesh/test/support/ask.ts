import { RespConnection } from '../../../../scripts/testing/clients/resp-connection.ts';

/** The reply of the server on a port to one command, as text. */
export async function ask(port: number, ...args: readonly string[]): Promise<string> {
  const connection = await RespConnection.open(port);
  try {
    return String(await connection.call(...args));
  } finally {
    connection.close();
  }
}
