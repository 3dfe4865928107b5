/**
 * `startDashboard` serves these routes:
 *
 * | route | answer |
 * |---|---|
 * | `GET /` | the page, and its files beside it |
 * | `GET /events` | server-sent events, each an `Update` of `@slotmesh/observer` as JSON. The first has the whole view |
 * | `POST /actions` | takes an `Action` as JSON, and answers with an `ActionResult` |
 * | `POST /data` | keys, values and commands for the page, with `allowsData`. Its messages are private to the page |
 * | `GET /metrics` | the metrics of all nodes, for Prometheus |
 *
 * @packageDocumentation
 */

export { type Dashboard, type DashboardOptions, startDashboard } from './dashboard.ts';
