/** How a server's process ended; exactly one of the two is set. */
export interface ServerExit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

/** A server that is up and accepts connections on loopback. */
export interface RunningServer {
  readonly pid: number;
  /** The path of the file that it runs. */
  readonly program: string;
  readonly port: number;
  /** Connection URL on 127.0.0.1. PostgreSQL's holds the superuser's password. */
  readonly url: string;
  readonly logFile: string;
  /** Resolves when the process exits for any reason. Never rejects. */
  readonly exited: Promise<ServerExit>;
  /** Stops gracefully, then by force after a grace period. Idempotent. */
  readonly stop: () => Promise<void>;
}

/** Receives progress messages. This package prints nothing itself. */
export type Log = (line: string) => void;

/** For finding or fetching a server's program. */
export interface SearchContext {
  readonly env: NodeJS.ProcessEnv;
  /** A dedicated folder for downloads; created if missing. */
  readonly cacheDir: string;
  readonly log: Log;
}
