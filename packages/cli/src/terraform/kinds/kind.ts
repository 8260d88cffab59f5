/** What the provider needs to know of a kind of resource. Its schemas and its behaviour follow from this. */
import { parsePointer, type Path, type SchemaNode } from '@trustmonitor/import/monitors-file';
import { isTrustMonitorError, TrustMonitorError, type GapResource } from '@trustmonitor/protocol';
import { isDeepStrictEqual } from 'node:util';
import type { Diagnostic } from '../messages.ts';
import type { Session } from '../session.ts';
import type { Input } from '../values.ts';

export interface Stored {
  /** As a monitors file would write it. Null if it cannot stand alone, like the SLO of one monitor. */
  readonly input: Input | null;
  /** With its defaults, for a data source. */
  readonly full: Input;
  /** The API's answer, which has the `issued` values. */
  readonly shown: object;
}

/** What writing a resource would do. */
export interface Comparison {
  readonly id: string;
  readonly action: string;
  /** It exists, but is nobody's, like an empty routing. */
  readonly isVacant?: boolean;
  /** The present one. */
  readonly owner: string | null;
  /** The fields that differ. */
  readonly paths: readonly Path[];
  /** The gaps in who is notified that it would open. */
  listGaps(): Promise<readonly GapResource[]>;
}

export interface Writing {
  readonly id: string;
  readonly input: Input;
  readonly owner: string;
  /** The one that it has now. */
  readonly previousOwner: string | null;
}

export interface Written {
  readonly warnings: readonly Diagnostic[];
  /** The `issued` values, if only this answer has them. */
  readonly issued?: object;
}

export interface Fault {
  readonly path: Path;
  readonly what: string;
}

/** The pointers of errors are relative to the resource. */
export interface Kind {
  readonly name: string;
  readonly singular: string;
  readonly input: SchemaNode;
  /** Fields of `input` that are confidential, although they take no `secretRef`. */
  readonly sensitive?: readonly string[];
  /** The secret addresses that the server issues. */
  readonly issued?: Readonly<Record<string, SchemaNode>>;
  /** Whether `show` has any for this one. */
  showsIssued?(input: Input): boolean;
  /** The field by which a data source finds one. Null if there is only one. */
  readonly key: string | null;
  /** Its id, if its configuration has none. */
  deriveId?(input: Input): unknown;
  readonly hasOwner?: true;
  /** Deleting it loses what creating it again does not restore. */
  readonly isIrreplaceable?: true;

  check(input: Input): readonly Fault[];
  /** Null if there is none. */
  show(session: Session, id: string): Promise<Stored | null>;
  /** Null if the server ignores it, like a window in the past. */
  compare(session: Session, input: Input, id: string): Promise<Comparison | null>;
  /** The warnings of a planned change. Throws if it cannot be applied. */
  review?(session: Session, input: Input, comparison: Comparison): Promise<readonly Diagnostic[]>;
  write(session: Session, writing: Writing): Promise<Written>;
  /** Returns warnings. */
  remove(session: Session, id: string, owner: string | null): Promise<readonly Diagnostic[]>;
}

export const nameOne = ({ key, singular }: Kind, id: string): string =>
  key === null ? `the ${singular}` : `${singular} ${id}`;

/** For a kind that the server cannot compare. Both sides are complete. */
export function compareFields(id: string, stored: Input | null, wanted: Input): Comparison {
  const keys = Object.keys({ ...stored, ...wanted });
  const paths = keys.filter((key) => !isDeepStrictEqual(stored?.[key], wanted[key]));
  const change = paths.length === 0 ? 'unchanged' : 'update';
  return {
    id,
    action: stored === null ? 'create' : change,
    owner: null,
    paths: paths.map((key) => [key]),
    listGaps: () => Promise.resolve([]),
  };
}

/** Throws the error again, without the first `depth` steps of its pointers. */
export const rethrowBelow =
  (depth: number) =>
  (cause: unknown): never => {
    if (!isTrustMonitorError(cause)) throw cause;
    const fields = cause.fields
      .filter(({ pointer }) => parsePointer(pointer).length >= depth)
      .map(({ pointer, detail }) => ({
        pointer: ['', ...pointer.split('/').slice(depth + 1)].join('/'),
        detail,
      }));
    throw new TrustMonitorError(cause.code, cause.message, { hint: cause.hint, fields, cause });
  };
