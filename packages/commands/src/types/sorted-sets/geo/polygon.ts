// Polygons as Valkey 9 searches them: edges are straight lines on the map of longitudes and latitudes.

import { degrees, distanceBetween, radians } from './distance.ts';
import { cosine, sine } from './exact-trigonometry.ts';
import type { CellBounds, Position } from './geohash.ts';

/** The point from which distances are measured: the direction of the sum of the vertices, as vectors from the center of the earth. */
export function centerOfPolygon(vertices: readonly Position[]): Position {
  let [x, y, z] = [0, 0, 0];
  for (const { longitude, latitude } of vertices) {
    const fromAxis = cosine(radians(latitude));
    x += fromAxis * cosine(radians(longitude));
    y += fromAxis * sine(radians(longitude));
    z += sine(radians(latitude));
  }
  return {
    longitude: degrees(Math.atan2(y, x)),
    latitude: degrees(Math.atan2(z, Math.sqrt(x * x + y * y))),
  };
}

export function boxAroundPolygon(vertices: readonly Position[]): CellBounds {
  let [west, east, south, north] = [180, -180, 90, -90];
  for (const { longitude, latitude } of vertices) {
    west = Math.min(west, longitude);
    east = Math.max(east, longitude);
    south = Math.min(south, latitude);
    north = Math.max(north, latitude);
  }
  return { west, east, south, north };
}

/** Meters from a position to the farthest corner of a box. */
export function reachOf(from: Position, { west, east, south, north }: CellBounds): number {
  const distances = [west, east].flatMap((longitude) =>
    [south, north].map((latitude) => distanceBetween(from, { longitude, latitude })),
  );
  return Math.max(...distances);
}

/** A position is inside if a ray from it to the east crosses an odd number of edges. */
export function isInPolygon(
  vertices: readonly Position[],
  { longitude, latitude }: Position,
): boolean {
  let isInside = false;
  let from = vertices[vertices.length - 1];
  for (const to of vertices) {
    if (to.latitude > latitude !== from.latitude > latitude) {
      const aside =
        ((from.longitude - to.longitude) * (latitude - to.latitude)) /
        (from.latitude - to.latitude);
      if (longitude < to.longitude + aside) isInside = !isInside;
    }
    from = to;
  }
  return isInside;
}
