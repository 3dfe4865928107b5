/** Adds the way out to an error that the setting `crossSlot` would avoid. */
export function withOptionHint(error: string): string {
  return `${error}. The proxy allows this with --cross-slot yes`;
}

/** Adds the cause and the way out to an error that comes from emulated databases. */
export function withPrefixHint(error: string): string {
  return `${error}, because the proxy emulates databases by prefixes of keys. With --prefix-databases no it uses those of the nodes`;
}
