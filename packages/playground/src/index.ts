/**
 * | name | what it does |
 * |---|---|
 * | `runScenario` | runs a scenario as a test |
 * | `parseScenario`, `Playground` | run one step by step, beside lines that people type |
 * | `Recording` | plays a run of the simulator as the same scenes |
 *
 * docs/scenarios.md describes the language.
 *
 * @packageDocumentation
 */

export type { ConsoleEntry } from './clients/terminal.ts';
export { ScenarioError, type ScenarioErrorCode } from './errors.ts';
export {
  type Narration,
  parseScenario,
  type Scenario,
  type ScenarioStep,
} from './language/scenario.ts';
export { type Frame, Playground, runScenario } from './playground.ts';
export { RecordingError } from './recording/check.ts';
export { Recording, type RecordingFrame } from './recording/recording.ts';
export type { Flight, FlightKind, Scene, SceneNode } from './scene.ts';
