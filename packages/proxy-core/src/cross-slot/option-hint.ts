/** Adds the way out to an error that the setting `crossSlot` would avoid. */
export function withOptionHint(error: string): string {
  return `${error}. The proxy allows this with --cross-slot yes`;
}
