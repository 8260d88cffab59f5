/** Answers Terraform's calls. */
import { checkItem, parsePointer } from '@trustmonitor/import/monitors-file';
import { isTrustMonitorError, parserOf, TrustMonitorError } from '@trustmonitor/protocol';
import { CHECKS } from '../platform/monitors-file/checks.ts';
import type { Settings } from '../platform/settings.ts';
import { destroyResource, planChange, reviewPlanned, writeResource } from './change.ts';
import { hasUnknown, pack, unpack } from './cty.ts';
import { describeError, describeFault } from './diagnostics.ts';
import type { Handlers, Value } from './messages.ts';
import { importResource, refresh } from './read.ts';
import { describeBlock, listFields, listResourceTypes, type ResourceType } from './schema.ts';
import { ProviderConfig, Session } from './session.ts';
import { fromSaved, toInput } from './values.ts';

interface Subject {
  readonly value: Value;
}

interface Change {
  readonly prior: Value;
  readonly planned: Value;
  readonly config: Value;
}

const TYPES = listResourceTypes();
const PROVIDER_FIELDS = listFields(ProviderConfig, ['token']);

export function createProvider(settings: Settings): Handlers {
  let session: Session | null = null;
  return {
    GetProviderSchema: () => ({
      // Lets Terraform ask once, instead of at each of the provider's starts.
      capabilities: { isSchemaOptional: true },
      provider: { block: describeBlock(PROVIDER_FIELDS) },
      resources: Object.fromEntries(
        TYPES.map(({ name, fields }) => [name, { block: describeBlock(fields) }]),
      ),
    }),
    ValidateProviderConfig: () => ({}),
    ConfigureProvider({ config }: Pick<Change, 'config'>) {
      const input = toInput(PROVIDER_FIELDS, unpack(config) ?? {});
      try {
        session = hasUnknown(input)
          ? null
          : new Session(parserOf(ProviderConfig).parse(input), settings);
        return {};
      } catch (error) {
        if (!isTrustMonitorError(error)) throw error;
        return {
          diagnostics: error.fields.map(({ pointer, detail }) =>
            describeFault(PROVIDER_FIELDS, parsePointer(pointer), detail),
          ),
        };
      }
    },
    // Requests are short, and one that is cut off would leave its result out of the state.
    StopProvider: () => ({}),

    ValidateResourceConfig: forResource(validate),
    UpgradeResourceState: forResource(({ fields }, { saved }: { saved: { json: Buffer } }) => ({
      state: pack(fromSaved(fields, JSON.parse(saved.json.toString()))),
    })),
    ReadResource: forResource(async (type, { value }: Subject) => {
      const state = unpack(value);
      return { state: pack(state && (await refresh(requireKnown(session), type, state))) };
    }),
    ImportResourceState: forResource(async (type, { id }: { id: string }) => ({
      resources: [
        { type: type.name, value: pack(await importResource(requireKnown(session), type, id)) },
      ],
    })),
    PlanResourceChange: forResource(async (type, request: Change) => {
      const [prior, config] = [unpack(request.prior), unpack(request.config)];
      const planned = config && planChange(session, type, prior, config);
      const isReplaced = prior !== null && planned?.['id'] !== prior['id'];
      return {
        state: pack(planned),
        replacedBy: isReplaced ? [{ steps: [{ name: 'id' }] }] : [],
        diagnostics: planned === null ? [] : await reviewPlanned(session, type, prior, planned),
      };
    }),
    ApplyResourceChange: forResource(async (type, request: Change) => {
      const [prior, planned] = [unpack(request.prior), unpack(request.planned)];
      const { state, diagnostics } = await (planned === null
        ? destroyResource(requireKnown(session), type, prior ?? {})
        : writeResource(requireKnown(session), type, planned, prior === null));
      return { state: pack(state), diagnostics };
    }),
  };
}

/** Terraform asks again when the values are known. */
function validate({ kind, fields }: ResourceType, { value }: Subject): object {
  const input = toInput(fields, unpack(value) ?? {});
  const faults = hasUnknown(input) ? [] : checkItem(kind, input, CHECKS);
  return { diagnostics: faults.map(({ path, what }) => describeFault(fields, path, what)) };
}

/** After an error, the state stays as it was. */
function forResource<Request>(
  handle: (type: ResourceType, request: Request) => object | Promise<object>,
) {
  return async (request: Request & { readonly type: string; readonly prior?: Value }) => {
    const type = TYPES.find(({ name }) => name === request.type);
    if (type === undefined) throw new Error(`this release has no resource ${request.type}`);
    try {
      return await handle(type, request);
    } catch (error) {
      return { state: request.prior, diagnostics: describeError(type, error) };
    }
  };
}

function requireKnown(session: Session | null): Session {
  if (session !== null) return session;
  throw new TrustMonitorError(
    'config.invalid',
    'the provider block has values that are not known yet',
    {
      hint: 'Apply what they depend on first, with -target.',
    },
  );
}
