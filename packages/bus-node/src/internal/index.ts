// For `member`, which runs its own rules on the same sockets, clocks and file. This entry may change in any release.

export { parseAddress } from '../address.ts';
export { listen, socketHost } from '../socket-host.ts';
export { StateFile } from '../state-file.ts';
