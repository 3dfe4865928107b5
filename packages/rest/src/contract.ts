// What a gateway needs of its host.

/** Settings of a `RestGateway`. */
export interface RestOptions {
  /** Has all rights of the connections that the host opens. Printable ASCII without spaces. */
  readonly token: string;
  /** May only read keys that it can name, and subscribe. Missing or empty: there is none. */
  readonly readOnlyToken?: string;
  /** The origins whose web pages are served, such as `https://app.example`, or `*`. Default: none. */
  readonly origins?: readonly string[];
  /** If given, commands that a proxy has lost with their node are sent once more, so they may run twice. This gets their number. */
  readonly onRepeat?: ((commandCount: number) => void) | undefined;
  /** For ACL RESTTOKEN, which is refused without it. */
  readonly userTokens?: UserTokens;
}

/** Keeps a login inside a token. */
export interface UserTokens {
  seal(login: Uint8Array): string;
  /** Null unless {@link seal} has made the token. */
  open(token: string): Uint8Array | null;
}

/** An HTTP request without its body. The names of the headers are in lower case. */
export interface RestRequest {
  readonly method?: string | undefined;
  /** The path and the query, as they were sent. */
  readonly url?: string | undefined;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
}

/** Takes the response to one request. Headers are names and values in turn. Bytes are valid only during the call. */
export interface RestResponder {
  respond(status: number, headers: string[], body: Uint8Array): void;
  /** In place of {@link respond}: begins a stream of events, with status 200. */
  stream(headers: string[]): RestPipe;
}

/** One direction of a connection. Bytes are valid only during the call. */
export interface RestPipe {
  /** `isUnbegun`, with commands: their request has had no effect yet, so its client could safely send it again. */
  write(bytes: Uint8Array, isUnbegun?: boolean): void;
  close(): void;
}

/** The server that runs the commands. */
export interface RestBackend {
  /** Opens a connection in RESP2, and returns the pipe for commands. The host may call `replies` at any time. */
  connect(replies: RestPipe): RestPipe;
  /** The arguments of AUTH for a new connection; none if it needs no login. */
  login?(): readonly string[];
}
