// Distances on a sphere, by the haversine formula.

import * as EXACT from './exact-trigonometry.ts';
import type { Position } from './geohash.ts';

/** Mean radius of the earth in meters. */
export const EARTH_RADIUS = 6372797.560856;
const RADIANS: number = Math.PI / 180;

export function radians(degrees: number): number {
  return degrees * RADIANS;
}

export function degrees(angle: number): number {
  return angle / RADIANS;
}

interface Trigonometry {
  sine(angle: number): number;
  cosine(angle: number): number;
  arcSine(value: number): number;
}

/** Fast, but not exact to the last digit. */
const NATIVE: Trigonometry = { sine: Math.sin, cosine: Math.cos, arcSine: Math.asin };

/** Meters between two positions, exact enough to compare and print them. */
export function distanceBetween(a: Position, b: Position): number {
  return haversine(a, b, NATIVE);
}

/** Meters between two positions, to the last digit that Redis stores. Takes ten times as long. */
export function exactDistanceBetween(a: Position, b: Position): number {
  return haversine(a, b, EXACT);
}

function haversine(a: Position, b: Position, { sine, cosine, arcSine }: Trigonometry): number {
  const v = sine((radians(b.longitude) - radians(a.longitude)) / 2);
  if (v === 0) return distanceBetweenLatitudes(a.latitude, b.latitude);
  const latitudeA = radians(a.latitude);
  const latitudeB = radians(b.latitude);
  const u = sine((latitudeB - latitudeA) / 2);
  const sum = u * u + cosine(latitudeA) * cosine(latitudeB) * v * v;
  return 2 * EARTH_RADIUS * arcSine(Math.sqrt(sum));
}

export function distanceBetweenLatitudes(a: number, b: number): number {
  return EARTH_RADIUS * Math.abs(radians(b) - radians(a));
}
