/** The description of a check type, from which schemas, test runs, the command line and the editor are derived. */
import type { Static, TObject, TProperties, TSchema } from 'typebox';
import type { Assertion } from '../assertions/assertion.ts';
import type { Fields } from './written-fields.ts';
import type { CheckCommon, IpFamily } from './common.ts';
import type { Embedded } from './embedded.ts';
import type { HttpCheck } from './http-schema.ts';
import type { EvidenceInput, SecretCollector, TargetInput } from './input.ts';
import type { JourneyStep } from './journey-schema.ts';
import type { Service } from './service.ts';

export type Subject = Assertion['subject'];

/** Assertion subjects that several types support. */
export const PROBE_SUBJECTS: readonly Subject[] = ['latency', 'warnings'];
export const CONTENT_SUBJECTS: readonly Subject[] = [
  'body',
  'json',
  'jsonSchema',
  'size',
  'sha256',
];
export const TLS_SUBJECTS: readonly Subject[] = [
  'cert.daysLeft',
  'tls.version',
  'tls.cipher',
  'tls.keyExchange',
];

/** What a type gets from the shared fields to complete its definition. */
export interface Completion {
  readonly common: CheckCommon;
  readonly secrets: SecretCollector;
  readonly evidence: EvidenceInput | undefined;
  readonly ipFamily: IpFamily;
}

/** What the editor shows for a type, besides its target and the shared fields. Places are JSON pointers into the input. */
interface EditorFacts {
  /** The address without a scheme that suggests this type: an IP address, or a host with a port. */
  readonly suggestedBy?: 'ip' | 'port';
  /** Labels by place. The schema there decides what kind of input it is. */
  readonly fields?: Readonly<Record<string, string>>;
  /** More of them, which show when their title is opened. */
  readonly folded?: { readonly title: string; readonly fields: Readonly<Record<string, string>> };
  /** Those of the places that hold a secret. */
  readonly secrets?: readonly string[];
  /** What its `steps` are. */
  readonly steps?: 'requests' | 'actions';
  /** The field with its HTTP request's method, headers and authentication. */
  readonly request?: string;
  /** The place of its TLS settings, and the condition on which they apply. */
  readonly tls?: { readonly at: string; readonly note?: string };
}

/** The part of a description that is plain data. */
export interface CheckFacts {
  /** The title and subtitle of its tile in the editor. */
  readonly label: string;
  readonly hint: string;
  /** The first release whose agents run it. */
  readonly since: string;
  /** The built-in plugin as which it is signed: see `codec/types.ts`. */
  readonly signedAs?: string;
  /** The field that names the target, and the usual port. Null if no single field does. */
  readonly target: {
    readonly field: 'url' | 'host' | 'plugin';
    readonly port?: number | 'required';
    /** Only for a connection string, whose scheme selects the type. */
    readonly example?: string;
    /** Its steps can name the target instead. */
    readonly isOptional?: boolean;
  } | null;
  readonly editor?: EditorFacts;
  /** The URL schemes by which `trustmonitor check` selects it. */
  readonly schemes: readonly string[];
  /** The subjects that its assertions may have. */
  readonly subjects: readonly Subject[];
  /** Those of them that it never takes from `defaults`, which were written for other types. */
  readonly uninherited?: readonly Subject[];
  /** Those of the shared fields marked `only: 'listed'` that it supports. */
  readonly uses: readonly string[];
  /** Shared fields that it does not take, each with the written value that applies instead. */
  readonly fixed?: Fields;
  /** The target is somebody else's: one region asks it at a time, at least this far apart. */
  readonly spacingMs?: number;
  /** In its written form, where the shared default is too short. */
  readonly defaultTimeout?: string;
  /** The coordinator votes on it, and no agent probes it. */
  readonly isPushed?: boolean;
  /** How it reaches its target, if not over TCP. `lookUp`: it asks a name server about `host`, and never contacts it. */
  readonly reachesBy?: 'udp' | 'icmp' | 'lookUp';
  /** Its answers have a shape, whose change is an anomaly. */
  readonly hasShape?: boolean;
  /** Its results carry named measurements besides the latency. */
  readonly hasMeasurements?: boolean;
  /** Its latency is the run time of an operator's program, which says nothing about the target's speed. */
  readonly timesProgram?: boolean;
  /** Its usual request touches no data, so it also tries a read. */
  readonly triesToRead?: boolean;
  /** Regions agree on a failure only if it is at the same step. */
  readonly agreesByStep?: boolean;
  /** Redirects or steps can take it to another host than the first. */
  readonly changesHost?: boolean;
  /** The kinds of warning that no other type has. */
  readonly ownWarnings?: readonly string[];
  /** The failure classes, besides `job_late`, with which it reports a lack of time. */
  readonly whenHurried?: readonly string[];
}

/** What an agent's keepalive says that its operator has installed. */
export interface Installed {
  readonly plugins?: readonly string[] | undefined;
  /** Why it has no browser; null if it has one. */
  readonly noBrowser?: string | null | undefined;
}

/** A program that an agent needs for a check. */
interface Program<Check> {
  isAmong(installed: Installed, check: Check): boolean;
  /** For the monitor's owner. `reasons` are the agents' own. */
  describeLack(check: Check, reasons: readonly string[]): string;
}

export interface CheckStep {
  readonly name: string;
  readonly assertions: readonly Assertion[];
}

/** An HTTP request of a check. Only a step has a name. */
export type CheckRequest = Pick<HttpCheck, 'url' | 'http' | 'assertions'> & Partial<JourneyStep>;

/** What a check asks a name server. */
export interface NameQuery {
  /** Null for the agent's own resolvers. */
  readonly server: string | null;
  readonly asksForAddresses: boolean;
}

interface Behaviour<Input, Check> {
  /** Fills in defaults. A changed byte in the result is a new revision of every such monitor. */
  complete(input: TargetInput & Input, completion: Completion): Check;
  /** The inverse of `complete`, for the type's own fields. */
  written(check: Check): Fields;
  /** For display, and for the subject of signed records. */
  describeTarget(check: Check): string;
  embeddedIn?(check: Check): Embedded[];
  /** Whether excerpts of a failed response may enter the votes, which anyone with the evidence can read. */
  publishesExcerpts?(check: Check): boolean;
  /** Only for types that take screenshots: whether the readers of a proof link see them. */
  publishesScreenshots?(check: Check): boolean;
  readonly program?: Program<Check>;
  /** Whether it runs or sends something of its owner's, other than HTTP requests. */
  mayHaveSideEffects?(check: Check): boolean;
  /** Only for a type whose results have steps. */
  stepsOf?(check: Check): readonly CheckStep[];
  /** Its HTTP requests, in order. */
  requestsOf?(check: Check): readonly CheckRequest[];
  /** The URLs that it opens, if its definition has neither `url` nor `host`. */
  urlsOf?(check: Check): readonly string[];
  /** Only for a type whose target is a connection string. */
  serviceOf?(check: Check): Service;
  /** Only for a look-up whose answer shows in which network the target is. */
  nameQueryOf?(check: Check): NameQuery;
  /** What agents must announce, if the previous release lacks the type or one of these settings: see `messages/abilities.ts`. */
  abilitiesOf?(check: Check): readonly string[];
  /** Pointer prefixes that differ between the definition and the input. */
  readonly writtenAt?: Readonly<Record<string, string>>;
}

export interface CheckDescription<F extends TProperties, D extends TSchema>
  extends CheckFacts, Behaviour<Partial<Static<TObject<F>>>, Static<D>> {
  /** Its own top-level fields of a monitor, usually one block named after the type. */
  readonly input: F;
  readonly definition: D;
}

/** Any type's description, for code that looks it up by a definition's or an input's `type`. */
export interface CheckKind<T extends string = string>
  extends CheckFacts, Behaviour<object, { readonly type: T }> {
  readonly type: T;
  readonly input: TProperties;
}

export const takesSubject = (
  { subjects, uninherited = [] }: CheckFacts,
  subject: Subject,
  isInherited: boolean,
): boolean => subjects.includes(subject) && !(isInherited && uninherited.includes(subject));

export function checkKind<const T extends string, F extends TProperties, D extends TSchema>(
  type: T,
  description: CheckDescription<F, D>,
): CheckDescription<F, D> & { readonly type: T } {
  return { type, ...description };
}
