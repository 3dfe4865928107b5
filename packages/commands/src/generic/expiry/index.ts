import type { FamilyHandlers } from '../../engine/command-handler.ts';
import {
  expireatCommand,
  expireCommand,
  expiretimeCommand,
  persistCommand,
  pexpireatCommand,
  pexpireCommand,
  pexpiretimeCommand,
  pttlCommand,
  ttlCommand,
} from './expiry.ts';

export const EXPIRY: FamilyHandlers<'expiry'> = {
  expire: expireCommand,
  pexpire: pexpireCommand,
  expireat: expireatCommand,
  pexpireat: pexpireatCommand,
  ttl: ttlCommand,
  pttl: pttlCommand,
  expiretime: expiretimeCommand,
  pexpiretime: pexpiretimeCommand,
  persist: persistCommand,
};
