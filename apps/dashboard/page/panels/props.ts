import type { View } from '@slotmesh/observer';
import type { DialogRequest } from '../dialogs/request.ts';
import type { Cluster } from '../model/cluster.ts';

/** What every panel and dialog gets. */
export interface ViewProps {
  readonly view: View;
  readonly cluster: Cluster;
  /** Whether to offer actions. */
  readonly canAct: boolean;
  /** Opens a dialog in the place of the open one. Null closes it. */
  readonly open: (request: DialogRequest | null) => void;
}
