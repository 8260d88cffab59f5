/** What the command line adds to the description of a resource. Only examples are needed. */
import type { DescribedKind, ErrorCode } from '@trustmonitor/protocol';
import type { Command } from 'commander';
import type { TSchema } from 'typebox';
import type { ApiClient } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import type { ApiDataOptions } from '../input/options.ts';
import type { Column } from '@trustmonitor/cli-base/output/table';

/** A resource as a monitors file writes it, or a part of that. */
export type Fields = Readonly<Record<string, unknown>>;

export interface VerbOptions extends ApiDataOptions {
  readonly file?: string;
  readonly dryRun?: boolean;
}

/** One run of a verb. */
export interface Call<Options = unknown> extends Context {
  readonly api: ApiClient;
  readonly options: Options & VerbOptions;
  /** Empty where the command line names none. */
  readonly id: string;
}

type Printed = void | Promise<void>;

export interface View<Shown = unknown, Flags = unknown> {
  readonly kind: DescribedKind;
  /** The arguments after the verb. A test runs them. */
  readonly examples: { readonly add?: readonly string[]; readonly edit: readonly string[] };
  /** In place of the line that the help makes from the kind's name. */
  readonly summaries?: Readonly<Partial<Record<'list' | 'show' | 'add' | 'delete', string>>>;
  /** A paragraph for the help of `add`. */
  readonly note?: string;

  /** Short forms of common fields, for `add` and `edit`. */
  withFlags?(command: Command): Command;
  readFlags?(flags: Flags, id: string, connect: () => Promise<ApiClient>): Fields | Promise<Fields>;
  /** The first argument of `add`, if it is not the id. */
  readonly subject?: {
    readonly name: string;
    readonly help: string;
    read(text: string, context: Context): Fields;
  };
  /** Fills in what the command line may leave out. Throws for what it may not. */
  complete?(fields: Fields): Fields;
  /** Throws if `add` would make something that has no effect. */
  requireAddable?(fields: Fields, api: ApiClient): Promise<void>;
  /** Throws for an id that can only be read. */
  requireChangeable?(id: string): void;
  /** For an id that is taken. Default: the server's. */
  readonly existsCode?: ErrorCode;

  /** Flags of `list`, each sent as the query parameter of its name. */
  readonly filters?: readonly (readonly [flag: string, help: string])[];
  /** Flags of `list` that the command line applies itself. */
  readonly narrowing?: {
    withFlags(list: Command): Command;
    narrow(all: readonly Shown[], list: Command): Shown[];
  };
  /** The schemas of the answers to a read and a write of one, if they are not the kind's `shown`. */
  readonly answers?: { readonly read: TSchema; readonly write: TSchema };
  readonly columns?: readonly Column<Shown>[];
  printList?(all: readonly Shown[], context: Context): void;
  /** What `list` says if there are none. Null prints the table's head. */
  readonly none?: string | null;
  /** These also print for `--json`. Defaults: its fields, and a line that says what was done. */
  printOne?(shown: Shown, call: Call): Printed;
  printAdded?(shown: Shown, call: Call): Printed;
  printEdited?(shown: Shown, call: Call): Printed;
  /** After `add` and `edit`: says what is probably not meant. */
  warn?(shown: Shown, call: Call): Printed;
  printDeleted?(call: Call): void;
}

export const nounOf = ({ path }: DescribedKind): string => path.slice(path.lastIndexOf('/') + 1);

/** The route of one. */
export const pathOf = ({ path, isSingle }: DescribedKind, id: string): string =>
  (isSingle ? path : `${path}/:id`).replace(':id', encodeURIComponent(id));

/** False for the one resource that always exists. */
export const takesId = ({ path, isSingle }: DescribedKind): boolean =>
  !isSingle || path.includes(':id');

/** `channel ops`, `the routing` */
export const nameOf = (kind: DescribedKind, id: string): string =>
  takesId(kind) ? `${kind.singular} ${id}` : `the ${kind.singular}`;

/** The fields of an answer that can be written. */
export function writtenOf(kind: DescribedKind, shown: unknown): Fields {
  const { spec } = shown as { readonly spec?: Fields };
  return spec ?? (kind.written(kind.exported(shown) ?? shown) as Fields);
}
