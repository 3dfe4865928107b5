// The rules by which a run with append-only files is judged: docs/disk.md.

export const DISK_RULES = {
  P1: 'Under always, no acknowledged write is lost',
  P2: 'Under always, no value that a client has read is lost',
  P3: 'Otherwise a kill loses nothing, and under everysec a power loss at most two seconds',
  P4: 'What WAITAOF has confirmed is never lost',
  P5: 'A node starts with a prefix of its history, with whole transactions and scripts',
  P6: 'A crash never keeps a node from starting',
  P7: 'A changed byte in what was synced is refused, and no file is changed',
  P8: 'A restarted replica continues without a full synchronization, and ends equal to its primary',
  P9: 'A restarted primary neither leads with less than a replica that it reaches, nor steps down for less',
  P10: 'A slot that moves and a manual failover make no write less durable',
  P11: 'Once the disks work again, every slot takes writes',
} as const;

export type DiskRule = keyof typeof DISK_RULES;
