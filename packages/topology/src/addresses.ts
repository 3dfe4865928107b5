// What nodes and their tools have to know about the addresses of members.

/** The port of the cluster bus is this far above the port for clients, unless another is given. */
export const BUS_PORT_OFFSET = 10_000;
