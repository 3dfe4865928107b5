/** An option of HELLO. The next WAIT or WAITAOF of the connection then covers the writes of all connections so far. A proxy sends it. */
export const ALL_WRITES_OPTION = 'ALL-WRITES';
