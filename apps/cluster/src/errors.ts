/** A wrong command line. The message is the line to print. */
export { OptionError as UsageError } from '@slotmesh/connect';
