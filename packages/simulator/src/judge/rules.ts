// The rules by which a run is judged from the side of its clients.

export const CLIENT_VIEW_RULES = {
  C1: 'After a fault that may lose writes, a slot is as it once was, and has what was replicated',
  C2: 'Without such a fault, the replies for each slot are those of one plain server',
  C9: 'Each command gets one reply, and the commands of a client for a key run in their order',
  C12: 'A command runs at most once, and not at all if its reply says so',
  C13: 'A script or a transaction runs to its end',
  C14: 'A blocked client is served when there are data, and only while it is connected',
  C15: 'A client with tracking keeps no stale value',
  C16: 'A subscriber gets each message once, or is told that its subscription has ended',
  C17: 'A replica answers as its primary does at the same offset',
  C18: 'The proxy answers for the whole cluster, or with an error',
  C19: 'A node that calls the cluster ok takes writes, and a healed cluster serves every client',
  C20: 'Through the proxy, databases and users are as separate as on a plain server',
} as const;

export type ClientViewRule = keyof typeof CLIENT_VIEW_RULES;

/** Ends the run. `node` is the index of the node that broke the rule, if it is a single one. */
export type Fail = (rule: ClientViewRule, message: string, node?: number) => void;
