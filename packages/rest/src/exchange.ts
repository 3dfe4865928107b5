// Hot path: per request. One admitted request: collects its body, and writes its response.

import type { Grant } from './access.ts';
import type { Shared } from './batch.ts';
import { type ByteWriter, utf8 } from './byte-writer.ts';
import type { RestPipe, RestResponder } from './contract.ts';
import { readCommands } from './json-commands.ts';
import { writeResult } from './json-replies.ts';
import { BODY_BYTES_MAX, busy, Refusal } from './limits.ts';
import type { Format, Route } from './request.ts';
import { ERROR, type RespValues } from './resp-values.ts';

const JSON_TYPE = 'application/json; charset=utf-8';
/** The heap of a command in flight, with that of a proxy. */
const COMMAND_BYTES = 256;

export function refuse(
  responder: RestResponder,
  headers: string[],
  { status, message }: Refusal,
): void {
  responder.respond(status, withType(headers, JSON_TYPE), utf8(JSON.stringify({ error: message })));
}

export function tooLarge(): Refusal {
  return new Refusal(413, `ERR max request size exceeded. Limit: ${BODY_BYTES_MAX} bytes`);
}

/** A GET may write, so no cache may answer it. */
function withType(headers: string[], type: string): string[] {
  headers.push('content-type', type, 'cache-control', 'no-store');
  return headers;
}

export interface Admission {
  readonly grant: Grant;
  readonly route: Route;
  readonly format: Format;
  readonly isHead: boolean;
  /** For a subscriber: it parses each message as JSON. */
  readonly decodesJson: boolean;
  /** For the response. */
  readonly headers: string[];
  readonly responder: RestResponder;
}

export class Exchange {
  readonly admission: Admission;
  /** The whole body has arrived. */
  isComplete = false;
  isAnswered = false;
  /** The command of a path was read without an empty value that may belong to it. */
  mayLackValue = false;
  readonly #shared: Shared;
  readonly #body: ByteWriter;
  #heldBytes = 0;

  /** `buffer` is empty, and takes the body and then the response. */
  constructor(shared: Shared, admission: Admission, buffer: ByteWriter) {
    this.#shared = shared;
    this.admission = admission;
    this.#body = buffer;
  }

  addBody(bytes: Uint8Array): void {
    if (this.isAnswered) return;
    if (this.#body.length + bytes.length > BODY_BYTES_MAX) this.fail(tooLarge());
    else if (!this.#hold(bytes.length)) this.fail(busy());
    else this.#body.append(bytes);
  }

  /** Appends the commands, and returns their offsets. Throws a {@link Refusal}. */
  readCommands(target: RespValues): number[] {
    const { route } = this.admission;
    const body = this.#body.view();
    this.#body.clear();
    if (route.kind === 'path') {
      const hasValue = body.length > 0 || route.emptyValue === 'given';
      this.mayLackValue = !hasValue && route.emptyValue === 'if-needed';
      return [target.addCommand([...route.args, ...(hasValue ? [body] : []), ...route.options])];
    }
    const offsets = readCommands(body, route.kind !== 'command', target);
    if (!this.#hold(offsets.length * COMMAND_BYTES)) throw busy();
    return offsets;
  }

  succeed(replies: RespValues, results: readonly number[]): void {
    const { route, format, headers, responder } = this.admission;
    const out = this.#body;
    const isList = route.kind === 'pipeline' || route.kind === 'multi-exec';
    const isRaw = format === 'resp2' && route.kind !== 'multi-exec';
    for (let i = 0; i < results.length; i++) {
      if (isRaw) out.append(replies.bytes, results[i], replies.endOf(results[i]));
      else {
        if (isList) out.ascii(i === 0 ? '[' : ',');
        writeResult(out, replies, results[i], format === 'base64');
      }
    }
    if (isList && !isRaw) out.ascii(']');
    // Clients return this token to read their own writes. That always holds here, so it only has to change.
    headers.push('upstash-sync-token', String(++this.#shared.responseCount));
    const status = !isList && replies.bytes[results[0]] === ERROR ? 400 : 200;
    responder.respond(
      status,
      withType(headers, isRaw ? 'application/octet-stream' : JSON_TYPE),
      out.view(),
    );
    this.#finish();
  }

  stream(): RestPipe {
    const { headers, responder } = this.admission;
    this.#finish();
    // nginx would hold the events back.
    return responder.stream([...withType(headers, 'text/event-stream'), 'x-accel-buffering', 'no']);
  }

  fail(refusal: Refusal): void {
    if (this.isAnswered) return;
    this.#finish();
    refuse(this.admission.responder, this.admission.headers, refusal);
  }

  #hold(bytes: number): boolean {
    if (!this.#shared.budget.resize(this.#heldBytes, this.#heldBytes + bytes)) return false;
    this.#heldBytes += bytes;
    return true;
  }

  #finish(): void {
    this.isAnswered = true;
    this.#hold(-this.#heldBytes);
    this.#body.clear();
  }
}
