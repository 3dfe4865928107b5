// What nodes and their tools have to know about the addresses of members.

/** The port of the cluster bus is this far above the port for clients, unless another is given. */
export const BUS_PORT_OFFSET = 10_000;

/**
 * Valkey 9.1 takes the internal secret that Redis 8 sends on the bus for that node's IP address, and prints it with whatever
 * follows it in memory, line ends too.
 */
const GARBLED_HOST =
  /^([0-9a-f]{40} )[0-9a-f]{40}(?![\w-]*(?:\.[\w-]+)+:\d+@).*?(?=:\d+@\d+[ ,])/gms;

/** A reply to CLUSTER NODES in which each such host is empty, which means unknown. */
export function withoutGarbledHosts(reply: string): string {
  return reply.replace(GARBLED_HOST, '$1');
}
