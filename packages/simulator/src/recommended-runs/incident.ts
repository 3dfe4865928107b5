// How an incident is written. incidents.ts has the table.

import type { Dice } from '../random.ts';
import type { Story } from '../story.ts';
import type { IncidentWatch } from './incident-watch.ts';
import type { OneServerClients } from './one-server/clients.ts';
import type { Scene } from './scene.ts';
import type { Writer } from './writer.ts';

export interface IncidentParts {
  readonly scene: Scene;
  readonly watch: IncidentWatch;
  readonly writer: Writer;
  readonly clients: OneServerClients;
  readonly dice: Dice;
}

export interface Incident {
  readonly name: string;
  readonly title: string;
  readonly needsFiles?: true;
  play(parts: IncidentParts): Story;
}
