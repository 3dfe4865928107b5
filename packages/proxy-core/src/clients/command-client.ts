// What the commands of a client need of its session.

import type { Arguments } from '@slotmesh/resp';
import type { ReplyPlace } from '@slotmesh/router';
import type { Client } from '../commands/rule.ts';
import type { Subscriber } from '../pubsub/subscriptions.ts';
import type { Task } from '../runtime/task.ts';
import type { Identity } from './identity.ts';
import type { RequestWindow } from './request-window.ts';
import type { SessionHost } from './session-host.ts';
import type { TransactionClient } from './transactions.ts';

/** The client, as its commands see it. */
export interface CommandClient extends Client, TransactionClient, Subscriber {
  readonly proxy: SessionHost;
  readonly window: RequestWindow;
  /** How many pieces of input have arrived. */
  readonly inputCount: number;
  /** Takes the proxy's present mode. Call it only while no command is unanswered. */
  adoptMode(): void;
  lastCommand: string;
  readonly identity: Identity;
  /** Set this while a command is being executed for which all later ones wait. */
  isBusy: boolean;
  /** Executes a command again, when all earlier ones are answered. */
  hold(args: Arguments): void;
  /** Closes the connection without the replies that are missing, as a server that goes down. */
  cutOff(): void;
  /** Goes on at the end of the turn. */
  continueLater(): void;
  /** Answers a command with what is in the writer of the proxy. */
  answer(): void;
  /** Runs a task, and answers a command with its result. `onAnswered` is called after that. */
  answerLater(place: ReplyPlace, task: Task<Uint8Array>, onAnswered: () => void): void;
}
