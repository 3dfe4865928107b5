// Starts a dashboard on the port that the user has chosen, or else on the first free one.

import { type Dashboard, type DashboardOptions, startDashboard } from '@slotmesh/dashboard';
import { errorCode } from '@slotmesh/io';
import { DEFAULT_DASHBOARD_PORT, PORTS_TRIED } from '../ports.ts';

export async function startOnFreePort(
  options: Omit<DashboardOptions, 'port'>,
  chosenPort: number | null,
): Promise<Dashboard> {
  const lastPort = chosenPort ?? DEFAULT_DASHBOARD_PORT + PORTS_TRIED - 1;
  for (let port = chosenPort ?? DEFAULT_DASHBOARD_PORT; ; port++) {
    try {
      return await startDashboard({ ...options, port });
    } catch (error) {
      if (errorCode(error) !== 'EADDRINUSE' || port === lastPort) throw error;
    }
  }
}
