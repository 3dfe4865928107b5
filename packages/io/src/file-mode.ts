import { option } from '@slotmesh/machine/internal';

/** The rule for an option with permissions. Text stays text, because Node.js reads it as octal. */
export const FILE_MODE: typeof option.text = option.matching('permissions such as 0o600', (mode) =>
  typeof mode === 'string' ? /^[0-7]+$/.test(mode) : Number.isInteger(mode) && Number(mode) >= 0,
);
