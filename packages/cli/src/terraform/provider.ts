/** Answers Terraform's calls. */
import { parsePointer } from '@trustmonitor/import/monitors-file';
import { isTrustMonitorError, parserOf, TrustMonitorError } from '@trustmonitor/protocol';
import type { Settings } from '@trustmonitor/cli-base/settings';
import { destroyResource, writeResource } from './change.ts';
import { hasUnknown, pack, parseSaved, unpack } from './cty.ts';
import { describeError, describeFault } from './diagnostics.ts';
import { packMemo, readMemo } from './memo.ts';
import type { Change, Handlers, Subject } from './messages.ts';
import { giveUp, planChange, reviewChange, validate } from './plan.ts';
import { importResource, readDataSource, refresh } from './read.ts';
import { listResourceTypes, type ResourceType } from './resource-types.ts';
import { Run } from './run.ts';
import { describeBlock, listFields } from './schema.ts';
import { ProviderConfig, Session } from './session.ts';
import { listTokenHandlers, listTokenTypes } from './token-resources.ts';
import { fromSaved, toInput } from './values.ts';

const TYPES = listResourceTypes();
const TOKEN_TYPES = listTokenTypes();
const PROVIDER_FIELDS = listFields(ProviderConfig, ['token', 'rootPassphrase']);

const describeAll = (types: readonly Pick<ResourceType, 'name' | 'fields'>[]) =>
  Object.fromEntries(types.map(({ name, fields }) => [name, { block: describeBlock(fields) }]));

export function createProvider(settings: Settings): Handlers {
  const run = new Run();
  let session: Session | null = null;
  return {
    GetProviderSchema: () => ({
      capabilities: {
        // Without it, a plan does not tell the provider what it deletes.
        plansDestroy: true,
        // Lets Terraform ask once, instead of at each of the provider's starts.
        isSchemaOptional: true,
      },
      provider: { block: describeBlock(PROVIDER_FIELDS) },
      resources: describeAll([...TYPES, ...TOKEN_TYPES]),
      dataSources: describeAll(TYPES.map(({ name, dataFields }) => ({ name, fields: dataFields }))),
    }),
    ValidateProviderConfig: () => ({}),
    ConfigureProvider({ config }: Pick<Change, 'config'>) {
      const input = toInput(PROVIDER_FIELDS, unpack(config) ?? {});
      try {
        session = hasUnknown(input)
          ? null
          : new Session(parserOf(ProviderConfig).parse(input), settings, run);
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
    // Only waits end. A request that is cut off would leave its result out of the state.
    StopProvider() {
      run.isStopped = true;
      return {};
    },
    ValidateDataResourceConfig: () => ({}),
    ...dispatchByType(run, () => session),
  };
}

function listResourceHandlers(
  type: ResourceType,
  run: Run,
  findSession: () => Session | null,
): Handlers {
  const known = () => requireKnown(findSession());
  return {
    ValidateResourceConfig: ({ value }: Subject) => ({
      diagnostics: validate(type, unpack(value) ?? {}),
    }),
    // Terraform calls this first for every address in its state.
    UpgradeResourceState: ({ saved }: { saved: { json: Buffer } }) => {
      const state = fromSaved(type.fields, parseSaved(saved.json.toString()));
      run.entry(type.kind.name, state['id'] as string).isInState = true;
      return { state: pack(state) };
    },
    ReadResource: async ({ value, memo }: Subject) => {
      const state = unpack(value);
      return { state: pack(state && (await refresh(known(), type, state))), memo };
    },
    ReadDataSource: async ({ value }: Subject) => ({
      state: pack(await readDataSource(known(), type, unpack(value) ?? {})),
    }),
    ImportResourceState: async ({ id }: { id: string }) => {
      const { state, memo, diagnostics } = await importResource(known(), type, id);
      const imported = { type: type.name, value: pack(state), memo: packMemo(memo) };
      return { resources: [imported], diagnostics };
    },
    PlanResourceChange: async (request: Change) => {
      const [prior, config] = [unpack(request.prior), unpack(request.config)];
      if (config === null) {
        if (prior !== null) giveUp(run, type, prior);
        return { state: pack(null), memo: request.memo };
      }
      const planning = { session: findSession(), type, prior, memo: readMemo(request.memo) };
      const { state, memo } = planChange(planning, config);
      // A replacement is planned twice: the second time without a state, and with the first one's memo.
      const isRepeated = prior === null && request.memo.length > 0;
      const isReplaced = prior !== null && state['id'] !== prior['id'];
      return {
        state: pack(state),
        memo: packMemo(memo),
        replacedBy: isReplaced ? [{ steps: [{ name: 'id' }] }] : [],
        diagnostics: isRepeated ? [] : await reviewChange(planning, state),
      };
    },
    ApplyResourceChange: async (request: Change) => {
      const [prior, planned] = [unpack(request.prior), unpack(request.planned)];
      const { state, diagnostics } = await (planned === null
        ? destroyResource(known(), type, prior ?? {})
        : writeResource(known(), type, planned, prior));
      return { state: pack(state), memo: request.memo, diagnostics };
    },
  };
}

/** Passes each call to the handler of its resource type. After an error, the state stays as it was. */
function dispatchByType(run: Run, findSession: () => Session | null): Handlers {
  const served = [
    ...TYPES.map((type) => ({ ...type, handlers: listResourceHandlers(type, run, findSession) })),
    ...TOKEN_TYPES.map((type) => ({
      ...type,
      handlers: listTokenHandlers(type, () => requireKnown(findSession())),
    })),
  ];
  const dispatch = async (method: string, request: { readonly type: string } & Partial<Change>) => {
    const { fields = [], handlers } = served.find(({ name }) => name === request.type) ?? {};
    const handle = handlers?.[method];
    if (handle === undefined) throw new Error(`this release has no resource ${request.type}`);
    try {
      return await run.during(() => handle(request as never));
    } catch (error) {
      return {
        state: request.prior,
        memo: request.memo,
        diagnostics: describeError(fields, error),
      };
    }
  };
  const methods = served.flatMap(({ handlers }) => Object.keys(handlers));
  return Object.fromEntries(
    methods.map((method) => [method, (request: never) => dispatch(method, request)]),
  );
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
