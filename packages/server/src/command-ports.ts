// What commands ask of the server: its clock, configuration, statistics, and its other parts.

import type { AclFilePort } from '@slotmesh/commands';
import type { Ports, ServerFacts } from '@slotmesh/commands/internal';
import { CommandNotices } from './clients/command-notices.ts';
import { noTraffic } from './clients/traffic.ts';
import { AclFile } from './config/acl-file.ts';
import { rewriteConfigFile } from './config/rewrite.ts';
import { findDirective } from './config/table/index.ts';
import type { KeyTransfers } from './migration/key-transfers.ts';
import { notReadyReason } from './monitoring.ts';
import type { AppendOnly } from './persistence/aof/append-only.ts';
import { errorText } from './runtime/error-text.ts';
import { newRandom } from './runtime/random.ts';
import type { ServerOptions, ServerParts } from './server-parts.ts';
import { type Shutdown, shutdownRequest } from './shutdown.ts';
import type { KeyUpkeep } from './upkeep/key-upkeep.ts';
import type { TrafficRates } from './upkeep/traffic-rates.ts';

export interface CommandPortsParts {
  readonly server: ServerParts;
  readonly options: ServerOptions;
  readonly runId: string;
  readonly aclFile: AclFilePort | null;
  readonly transfers: KeyTransfers;
  readonly appendOnly: AppendOnly;
  /** It is made after the ports. */
  readonly shutdown: () => Shutdown;
  readonly upkeep: KeyUpkeep;
  readonly rates: TrafficRates;
}

export function commandPorts(parts: CommandPortsParts): Ports {
  const { server, options } = parts;
  const { host, config, log } = options;
  const startedAtMs = host.time.wallMs();
  const { defaultUser, users } = config;
  const random = newRandom(host);
  const notices = new CommandNotices(log, host.time);
  return {
    clock: server.clocks,
    random: () => random.uint32(),
    keyspace: server.keyspace,
    memoryBudgetBytes: host.process.memoryBudgetBytes,
    queueWeight: host.process.queueWeight,
    auth: {
      get required() {
        return users.requiresLogin;
      },
      verify: (user, password) => defaultUser.verify(user, password),
      passwordHashes: () => defaultUser.passwordHashes(),
      randomBytes: (count) => host.randomBytes(count),
      users,
      file: parts.aclFile,
    },
    config: {
      renamedCommands: config.renamedCommands.names,
      entries: () => config.entries(),
      value: (name) => {
        const directive = findDirective(name);
        return directive === undefined || directive.hidden ? undefined : config.textOf(directive);
      },
      hiddenValue: (name) => config.hiddenValue(name),
      set: (pairs, isLocal) => config.set(pairs, isLocal),
      rewrite: (withDefaults) => rewriteConfig(parts, withDefaults),
    },
    server: {
      facts: () => facts(parts, startedAtMs),
      isReady: () => notReadyReason(server) === null,
      shutdown: (request, failed) => {
        server.stop(request, (hasEnded) => {
          if (hasEnded) options.onShutdown?.();
          else failed?.();
        });
        return true;
      },
      abortShutdown: () => server.cluster?.departure.abort() || parts.shutdown().abort(),
      commandThrew: (failure) => notices.commandThrew(failure),
      httpRequest: (session) => notices.httpRequest(session),
      replicaReplied: (session) => notices.replicaReplied(session),
      resetStats: () => resetStats(parts),
      heapBytes: () => host.process.heapBytes?.() ?? host.process.facts().heapUsed,
      purgeMemory: () => host.process.collectGarbage(),
      allocatorReport: () => host.process.heapReport(),
      clientEvicted: (client) => notices.clientEvicted(client),
      later: (task) =>
        host.time.soon(() =>
          server.guard.run('running a script', () => {
            // The news of a successor has to end the script. Otherwise its next call would fail, and hide the cause.
            if (server.slowScripts.isOverdue) server.turn.settle();
            task();
          }),
        ),
      beatMs: () => server.heartbeat.intervalMs,
      slowScripts: server.slowScripts,
      scriptLogged: (level, text) => log[level](text),
    },
    debug: {
      get allowed() {
        return config.text('enable-debug-command') as 'yes' | 'no' | 'local';
      },
      sleep: (seconds) => host.process.sleep(seconds),
      log: (text) => log.warning(`DEBUG LOG: ${text}`),
      pauseTimers: (isPaused) => {
        server.heartbeat.isPaused = isPaused;
      },
      restart: (isOrderly, delayMs, failed) => restart(parts, isOrderly, delayMs, failed),
    },
    cluster: null,
    replication: server.replication,
    persistence: server.persistence,
    lostWrites: server.lostWrites,
    appendOnly: parts.appendOnly,
    transfers: parts.transfers,
    exports: server.exports,
  };
}

function facts(
  { server, options, upkeep, rates, shutdown, runId }: CommandPortsParts,
  startedAtMs: number,
): ServerFacts {
  const { traffic } = server.clients;
  const { perSecond } = rates;
  // Copied field by field: a spread into so large an object takes a tenth of the time of INFO.
  const ofProcess = options.host.process.facts();
  return {
    runId,
    startedAtMs,
    tcpPort: server.port,
    tls: server.security.facts(),
    configFile: options.configFile ?? '',
    hasIoThreads: options.host.network.hasIoThreads ?? false,
    availabilityZone: options.config.text('availability-zone'),
    hz: server.config.number('hz'),
    clientsMax: server.config.number('maxclients'),
    clusterConnections: server.cluster?.bus.size ?? 0,
    connectionsReceived: traffic.connections,
    connectionsRejected: traffic.rejected,
    inputBytes: traffic.inputBytes,
    outputBytes: traffic.outputBytes,
    reads: traffic.reads,
    writes: traffic.writes,
    threadedReads: traffic.threadedReads,
    threadedWrites: traffic.threadedWrites,
    replyBufferShrinks: traffic.replyBufferShrinks,
    replyBufferExpands: traffic.replyBufferExpands,
    inputLimitCloses: traffic.inputLimitCloses,
    outputLimitCloses: traffic.outputLimitCloses,
    shutdownInMs: shutdown().waitLeftMs,
    upkeep: upkeep.facts(),
    inputBytesPerSecond: perSecond.inputBytes,
    outputBytesPerSecond: perSecond.outputBytes,
    commandsPerSecond: perSecond.commands,
    replicationInputBytesPerSecond: perSecond.replicationInputBytes,
    replicationOutputBytesPerSecond: perSecond.replicationOutputBytes,
    version: ofProcess.version,
    processId: ofProcess.processId,
    operatingSystem: ofProcess.operatingSystem,
    runtime: ofProcess.runtime,
    architectureBits: ofProcess.architectureBits,
    executable: ofProcess.executable,
    monotonicClock: ofProcess.monotonicClock,
    memoryResident: ofProcess.memoryResident,
    systemMemory: ofProcess.systemMemory,
    heapUsed: ofProcess.heapUsed,
    heapHeld: ofProcess.heapHeld,
    cpuUserSeconds: ofProcess.cpuUserSeconds,
    cpuSystemSeconds: ofProcess.cpuSystemSeconds,
    cpuUserSecondsMainThread: ofProcess.cpuUserSecondsMainThread,
    cpuSystemSecondsMainThread: ofProcess.cpuSystemSecondsMainThread,
    activeSeconds: ofProcess.activeSeconds ?? 0,
  };
}

function resetStats({ server, upkeep, rates }: CommandPortsParts): void {
  Object.assign(server.clients.traffic, noTraffic());
  upkeep.resetCounts();
  server.lostWrites.resetCounts();
  rates.reset();
}

function restart(
  { server, options }: CommandPortsParts,
  isOrderly: boolean,
  delayMs: number,
  failed: () => void,
): void {
  const { host, log, onRestart } = options;
  if (onRestart === undefined) {
    log.warning("Can't restart: the program that has started this node does not support it.");
    failed();
  } else if (server.state !== 'running') {
    log.warning("Can't restart: the node is starting or stopping.");
    failed();
  } else if (!isOrderly) {
    // The command that asks for the crash has to return first.
    host.time.soon(() =>
      server.state === 'running' ? server.kill(() => onRestart(delayMs)) : failed(),
    );
  } else if (rewriteConfig({ server, options }).kind === 'failed') {
    failed();
  } else {
    server.stop(shutdownRequest([]), (hasEnded) => (hasEnded ? onRestart(delayMs) : failed()));
  }
}

function rewriteConfig(
  { server, options }: Pick<CommandPortsParts, 'server' | 'options'>,
  withDefaults = false,
): ReturnType<Ports['config']['rewrite']> {
  const { host, config, log } = options;
  const { files } = host;
  const path = options.configFile ?? '';
  if (path === '') return { kind: 'noFile' };
  try {
    const aclPath = config.text('aclfile');
    if (aclPath !== '') {
      new AclFile(options, files.resolve(config.text('dir'), aclPath)).checkRequirepass();
    }
    files.replaceNow(path, rewriteConfigFile(files.read(path), config, withDefaults));
    config.declaredUsers.startsWithRequirepass = config.text('requirepass') !== '';
    server.cluster?.definitions?.written?.(aclPath === '' ? ['users', 'settings'] : ['settings']);
  } catch (error) {
    const reason = errorText(error);
    log.warning(`CONFIG REWRITE failed: ${reason}`);
    return { kind: 'failed', reason };
  }
  log.warning('CONFIG REWRITE executed with success.');
  return { kind: 'ok' };
}
