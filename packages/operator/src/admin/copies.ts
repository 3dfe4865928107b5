// Compares the copies of a shard's data. Between diverged ones the operator has to decide.

import {
  type CopyPosition,
  compareCopies,
  lineAfter,
  parsePosition,
  positionAt,
} from '@slotmesh/replication/internal';
import { keyCountOf } from '@slotmesh/slot-migration';
import { count } from '@slotmesh/slot-migration/internal';
import { holdsOtherShard } from './agreement.ts';
import { recordOf } from './durable-state.ts';
import { refuse } from './errors.ts';
import { hasFailingDisk, hasKeepers } from './shards.ts';
import { isLive, type LiveNode, type SurveyedNode } from './survey.ts';

const ORDER = { ahead: -1, behind: 1, same: 0, diverged: 0 } as const;

/** The data of one running node. */
export interface Copy extends CopyPosition {
  readonly node: LiveNode;
  readonly keys: number;
  /** Durable writes vouch that it has every acknowledged write. */
  readonly isComplete: boolean;
  /** Its record lists the node, although a restart may have cost it data since. */
  readonly isListed: boolean;
}

/** The copies among some nodes of one shard, the likely best first. */
export function copiesOf(shard: readonly SurveyedNode[], all: readonly SurveyedNode[]): Copy[] {
  const isPrimary = ({ node }: Copy): number => Number(node.primary === null);
  const isFailing = ({ node }: Copy): number => Number(hasFailingDisk(node));
  return shard
    .filter(isLive)
    .filter((node) => !holdsOtherShard(node, all))
    .map((node) => copyOf(node, all))
    .sort(
      (a, b) =>
        Number(b.isComplete) - Number(a.isComplete) ||
        (a.isComplete ? isFailing(a) - isFailing(b) || isPrimary(b) - isPrimary(a) : 0) ||
        ORDER[compareCopies(a, b).relation] ||
        b.offset - a.offset ||
        b.keys - a.keys ||
        isPrimary(b) - isPrimary(a),
    );
}

function copyOf(node: LiveNode, all: readonly SurveyedNode[]): Copy {
  const { info } = node.report;
  const record = recordOf(node);
  // Without its keepers a member cannot know whether it has been dropped.
  const isMember = record?.mode === 'on' && record.role !== 'outsider' && hasKeepers(node, all);
  return {
    node,
    keys: keyCountOf(info),
    ...positionOf(node),
    isComplete: isMember || record?.role === 'leader',
    isListed: record?.members.includes(node.id) ?? false,
  };
}

/** Redis, Valkey and older releases report their offset, and one earlier history. */
function positionOf({ id, report: { info } }: LiveNode): CopyPosition {
  const offset = Number(info.get('master_repl_offset') ?? 0);
  const forkOffset = Number(info.get('second_repl_offset') ?? -1) - 1;
  const line =
    forkOffset < 0 ? '' : lineAfter(positionAt(info.get('master_replid2') ?? id, forkOffset), 0);
  return (
    parsePosition(info.get('copy_position')) ?? {
      ...positionAt(info.get('master_replid') ?? id, offset),
      line,
    }
  );
}

/** Whether `other` is likely to have writes that `kept` lacks. Of two copies with different histories, each can be better. */
export function mayBeBetter(other: Copy, kept: Copy): boolean {
  if (other === kept || kept.isComplete) return false;
  if (other.isComplete) return true;
  const { relation, fork } = compareCopies(other, kept);
  if (fork !== null && relation !== 'diverged') return relation === 'ahead';
  const isAhead = other.offset > kept.offset || other.keys > kept.keys;
  return other.keys > 0 && (isAhead || (other.isListed && !kept.isListed));
}

/** The copy to continue with: that of a node in `kept`, or else the best one outside of `discarded`. @throws AdminError if a better one is not in `discarded` */
export function chooseCopy(
  copies: readonly Copy[],
  kept: readonly string[],
  discarded: readonly string[],
): Copy {
  const loading = copies.find(({ node }) => node.report.info.get('loading') === '1');
  if (loading !== undefined) {
    refuse(`${loading.node.name} is still loading its data. Run this again when it has finished`);
  }
  if (copies.length === 0) {
    refuse(
      'the running replicas of a shard have the data of other shards. Start its primary, or stop them to give up its keys',
    );
  }
  const allowed = copies.filter(({ node }) => !discarded.includes(node.id));
  const named = allowed.filter(({ node }) => kept.includes(node.id));
  if (named.length > 1)
    refuse(`${named.map(sizeOf).join(' and ')} are of one shard: keep only one`);
  const candidates = named.length > 0 ? named : allowed;
  if (candidates.length === 0) refuse('--discard names every running node of a shard: keep one');
  const betterThan = (copy: Copy): Copy[] => allowed.filter((other) => mayBeBetter(other, copy));
  const best = candidates.find((copy) => betterThan(copy).length === 0);
  if (best !== undefined) return best;
  const better = betterThan(candidates[0]);
  const flags = better.map(({ node }) => `--discard ${node.name}`).join(' ');
  return refuse(
    `${better.map(sizeOf).join(' and ')} may have writes that ${sizeOf(candidates[0])} lacks. Continue with the better copy, or add ${flags}`,
  );
}

export function sizeOf({ node, keys, offset }: Copy): string {
  return `${node.name} (${count(keys, 'key')}, offset ${offset})`;
}

/** One line for each node of the shard. */
export function copyLines(
  shard: readonly SurveyedNode[],
  copies: readonly Copy[],
  kept: Copy,
): string[] {
  const members = recordOf(kept.node)?.members ?? [];
  const standingOf = (copy: Copy): string => {
    if (copy.isComplete) return ', has every acknowledged write';
    if (copy.keys === 0 || copy === kept) return '';
    return compareCopies(copy, kept).relation === 'diverged' ? ', of another history' : '';
  };
  return [
    ...copies.map((copy) => {
      const { node, keys, offset } = copy;
      return `  ${node.name}: ${count(keys, 'key')}, offset ${offset}${standingOf(copy)}`;
    }),
    ...shard
      .filter((node) => isLive(node) && !copies.some((copy) => copy.node === node))
      .map(({ name }) => `  ${name}: has the data of another shard`),
    ...shard
      .filter((node) => !isLive(node))
      .map(
        ({ id, name }) =>
          `  ${name}: does not answer${members.includes(id) ? ', was a member' : ''}`,
      ),
  ];
}
