// The area of a search, and the cells of the grid that cover it: the one with the center and its neighbours.

import {
  degrees,
  distanceBetween,
  distanceBetweenLatitudes,
  EARTH_RADIUS,
  radians,
} from './distance.ts';
import {
  boundsOf,
  type Cell,
  type CellBounds,
  cellAt,
  type Position,
  STEPS_MAX,
} from './geohash.ts';
import { boxAroundPolygon, isInPolygon, reachOf } from './polygon.ts';

/** Half the width of the map in meters. */
const MAP_RADIUS = 20037726.37;

export interface SearchArea {
  readonly center: Position;
  /** Of a circle, in meters. Null for a box. */
  readonly radius: number | null;
  /** Of the box around the area, in meters. */
  readonly width: number;
  readonly height: number;
  /** Of a polygon, which has neither a radius nor a width and a height. Otherwise null. */
  readonly vertices: readonly Position[] | null;
}

/** Distance of a position from the center. Null if the position is outside of the area. */
export function distanceWithin(
  { center, radius, width, height, vertices }: SearchArea,
  position: Position,
): number | null {
  if (vertices !== null)
    return isInPolygon(vertices, position) ? distanceBetween(center, position) : null;
  if (radius === null) {
    const { latitude } = position;
    if (distanceBetweenLatitudes(latitude, center.latitude) > height / 2) return null;
    const across = distanceBetween(position, { longitude: center.longitude, latitude });
    return across > width / 2 ? null : distanceBetween(center, position);
  }
  const distance = distanceBetween(center, position);
  return distance > radius ? null : distance;
}

type Step = readonly [x: -1 | 0 | 1, y: -1 | 0 | 1];

/** In the order in which Redis searches, which shows in results that are not sorted. */
const STEPS: readonly Step[] = [
  ...([[0, 0], [0, 1], [0, -1], [1, 0], [-1, 0]] as const),
  ...([[1, 1], [-1, 1], [1, -1], [-1, -1]] as const),
]; // biome-ignore format: a table

/** The cells to search, some of which may be the same for a large area. */
export function cellsOf(area: SearchArea): Cell[] {
  const { center, radius, width, height, vertices } = area;
  const box = vertices === null ? boxAround(area) : boxAroundPolygon(vertices);
  const reach =
    vertices === null
      ? (radius ?? Math.sqrt((width / 2) ** 2 + (height / 2) ** 2))
      : reachOf(center, box);
  let steps = stepsFor(reach, center.latitude);
  if (steps > 1 && !isCovered(cellAt(center, steps), box)) steps--;
  const cell = cellAt(center, steps);
  const bounds = boundsOf(cell);
  const isNeeded = ([x, y]: Step): boolean => {
    if (steps < 2) return true;
    if (y < 0 && bounds.south < box.south) return false;
    if (y > 0 && bounds.north > box.north) return false;
    return !(x < 0 && bounds.west < box.west) && !(x > 0 && bounds.east > box.east);
  };
  return STEPS.filter(isNeeded).map((step) => neighbour(cell, step));
}

/** The world has no edges here: behind the last cell comes the first one. */
function neighbour({ x, y, steps }: Cell, [stepX, stepY]: Step): Cell {
  const mask = (1 << steps) - 1;
  return {
    x: stepX === 0 ? x : (x + stepX) & mask,
    y: stepY === 0 ? y : (y + stepY) & mask,
    steps,
  };
}

/** The largest number of steps with which the cells around the center should reach so far. */
function stepsFor(meters: number, latitude: number): number {
  if (meters === 0) return STEPS_MAX;
  let steps = -1;
  for (let reach = meters; reach < MAP_RADIUS; reach *= 2) steps++;
  // Cells become narrower towards the poles.
  if (Math.abs(latitude) > 66) steps--;
  if (Math.abs(latitude) > 80) steps--;
  return Math.min(Math.max(steps, 1), STEPS_MAX);
}

/** Whether the neighbours of a cell reach to the edges of a box. */
function isCovered(cell: Cell, box: CellBounds): boolean {
  return (
    boundsOf(neighbour(cell, [0, 1])).north >= box.north &&
    boundsOf(neighbour(cell, [0, -1])).south <= box.south &&
    boundsOf(neighbour(cell, [1, 0])).east >= box.east &&
    boundsOf(neighbour(cell, [-1, 0])).west <= box.west
  );
}

/** The box around an area in degrees. It is as wide as the area is at its edge next to the pole. */
function boxAround({ center, radius, width, height }: SearchArea): CellBounds {
  const { longitude, latitude } = center;
  const up = degrees((radius ?? height / 2) / EARTH_RADIUS);
  const edge = latitude < 0 ? latitude - up : latitude + up;
  const aside = degrees((radius ?? width / 2) / EARTH_RADIUS / Math.cos(radians(edge)));
  return {
    west: longitude - aside,
    east: longitude + aside,
    south: latitude - up,
    north: latitude + up,
  };
}
