/** What Docker and Kubernetes have in common: deployed objects, their routes and their settings. */
import type { MonitorResource } from '@trustmonitor/protocol';

/** An address at which users reach an object. */
export interface Route {
  readonly scheme: 'http' | 'https' | 'tcp';
  readonly host: string;
  readonly port?: number | undefined;
  /** Empty for TCP. */
  readonly path: string;
  /** Names the monitor in place of the address, if that may change. */
  readonly name?: string;
  /** It serves gRPC, so its monitor calls the health service unless it has another type. */
  readonly isGrpc?: boolean;
}

/** A container, or an object of a cluster. */
export interface Deployed {
  /** Such as `container` or `Ingress`. */
  readonly kind: string;
  /** Stays the same when the object is replaced: `shop/web`. */
  readonly name: string;
  readonly group?: string | undefined;
  /** Its labels or annotations. */
  readonly labels: Readonly<Record<string, string>>;
  /** The names of its labels in Kubernetes, where only annotations are read. */
  readonly misplaced?: readonly string[];
  readonly routes: readonly Route[];
  /** Why each of its other routes has no address to check. */
  readonly skipped: readonly string[];
  /** The whole monitor, for a `Monitor` resource. */
  readonly spec?: Readonly<Record<string, unknown>>;
  /** Why its `spec` is not complete, such as a Secret that is missing. */
  readonly faults?: readonly string[];
  /** Without our labels, a stopped object keeps its monitors and gets no new ones. */
  readonly isStopped?: boolean;
  /** It stands for objects that cannot be read, and `skipped` says why. */
  readonly isUnread?: boolean;
}

export interface Snapshot {
  readonly objects: readonly Deployed[];
  /** Kinds that the source does not serve, so that their objects may still exist. */
  readonly unserved: readonly string[];
}

/** What became of one object. */
export interface Outcome {
  readonly object: Deployed;
  readonly problems: readonly string[];
  /** Its monitors on the server; null if the server cannot be asked. */
  readonly monitors: readonly MonitorResource[] | null;
}

export interface Source {
  /** What our labels start with. */
  readonly prefix: string;
  /** A name that no other host or cluster has. */
  defaultOwner(): Promise<string>;
  /** Everything that is deployed; throws rather than return a part. `isFresh` skips any cache. */
  read(isFresh: boolean): Promise<Snapshot>;
  /** Writes outcomes to their objects, and returns what could not be written. */
  report?(outcomes: readonly Outcome[]): Promise<string[]>;
}

/** How a source announces changes. Absent if it is read only once. */
export interface Watcher {
  readonly signal: AbortSignal;
  readonly onChange: () => void;
  readonly onTrouble: (text: string) => void;
}

/** Limited to the length of a label's value. */
export const originOf = ({ kind, name }: Pick<Deployed, 'kind' | 'name'>): string =>
  `${kind} ${name}`.slice(0, 200);
