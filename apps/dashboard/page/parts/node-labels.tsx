import type { NodeView } from '@slotmesh/observer';
import { type Cluster, troubleOf } from '../model/cluster.ts';
import { Icon } from './icon.tsx';

/** A badge for a node in trouble. A node in order has none, so that trouble stands out. */
export function TroubleBadge({ node }: { node: NodeView }) {
  const trouble = troubleOf(node);
  return (
    trouble && (
      <span class="badge" data-tone={trouble.tone}>
        {trouble.text}
      </span>
    )
  );
}

/** `■ source → ■ target` */
export function Route(props: { cluster: Cluster; source: string; target: string }) {
  const { cluster, source, target } = props;
  const end = (id: string) => (
    <span style={cluster.styleOf(id)}>
      <span class="swatch" /> {cluster.nameOf(id)}
    </span>
  );
  return (
    <span class="route">
      {end(source)}
      <Icon name="arrow" />
      <span class="visually-hidden"> to </span>
      {end(target)}
    </span>
  );
}
