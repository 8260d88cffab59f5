/** What the probes of all services share. */
import { checkKindOf, type PluginCheck, type Service } from '@trustmonitor/protocol';
import { attempt } from '../attempt.ts';
import { ProbeFailure } from '../failure.ts';
import type { Endpoint } from '../net/connect.ts';
import { tlsProfile, type TlsProfile } from '../net/tls-profile.ts';
import type { Answer } from '../observation.ts';
import type { Attempt, Probe, ProbeContext } from '../probe.ts';
import { reveal } from '../reveal.ts';
import type { Run } from '../run.ts';
import { quoteSafely } from '../secrets.ts';

/** What assertions see. Without `json`, JSON paths read the text. */
export interface Value {
  readonly text: string | Buffer;
  readonly json?: Answer['values'];
  readonly hasNumbersAsText?: boolean;
  readonly isFromDatabase?: boolean;
}

export const asJson = (value: object): Value => ({ text: JSON.stringify(value) });

/** One attempt at one service, with its secrets revealed. */
export interface Visit {
  readonly run: Run;
  readonly service: Service;
  readonly timeoutMs: number;
  /** The first host of the address. */
  readonly endpoint: Endpoint;
  readonly profile: TlsProfile | null;
  readonly password: string | null;
  /** One of the type's own texts. */
  readonly option: (name: string) => string | undefined;
}

export type Talk = (visit: Visit) => Promise<Value>;

function serviceOf(check: PluginCheck): Service {
  const service = checkKindOf(check).serviceOf?.(check);
  if (service === undefined) throw new Error(`${checkKindOf(check).type} is not a service`);
  return service;
}

export function visitService(
  check: PluginCheck,
  context: ProbeContext,
  talk: Talk,
): Promise<Attempt> {
  return attempt(check, context, async (run) => {
    const service = serviceOf(check);
    const { endpoints, ipFamily, tls, password, options, acceptsAnyName } = service;
    const value = await talk({
      run,
      service,
      timeoutMs: check.timeoutMs,
      endpoint: { host: '', port: 0, ...endpoints[0], ipFamily },
      profile: tls && { ...tlsProfile(tls, run.secrets), acceptsAnyName },
      password: password && reveal(password, run.secrets),
      option: (name) => {
        const given = options[name];
        return given === undefined || typeof given === 'boolean'
          ? undefined
          : reveal(given, run.secrets);
      },
    });
    const { answer } = run;
    // No digest is signed: that of a short value would give the value away.
    answer.content = Buffer.from(value.text);
    answer.contentBytes = answer.content.length;
    answer.values = value.json ?? null;
    answer.hasNumbersAsText = value.hasNumbersAsText ?? false;
    answer.isFromDatabase = value.isFromDatabase ?? false;
    run.markRestAsProcessing();
  });
}

export const probeBy =
  (talk: Talk): Probe<PluginCheck> =>
  (check, context) =>
    visitService(check, context, talk);

/** Loads a client when a monitor first needs it, and before the target's time begins. */
export function withClient<Client>(
  load: () => Promise<Client>,
  probeWith: (client: Client) => Probe<PluginCheck>,
): Probe<PluginCheck> {
  return (check, context) =>
    load().then(
      (client) => probeWith(client)(check, context),
      (error: unknown) =>
        attempt(check, context, () => {
          throw error;
        }),
    );
}

/** The server's own words. They are redacted here, because a secret that was cut short would not be recognised. */
export const refusal = (run: Run, words: string, isOfLogin = false): ProbeFailure =>
  new ProbeFailure(
    isOfLogin ? 'login_refused' : 'service_error',
    quoteSafely(words, run.sensitive),
  );

export const notProtocol = (name: string): ProbeFailure =>
  new ProbeFailure('protocol_error', `the answer is not ${name}: check the port, and TLS`);
