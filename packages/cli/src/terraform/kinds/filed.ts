/** The sections of a monitors file. Each resource is applied as a file of one entry. */
import { at, checkItem, memberOf, schemaAt } from '@trustmonitor/import/monitors-file';
import {
  CLIENT_KIND,
  takesPings,
  MONITOR_KIND,
  monitorNameOf,
  newIdOf,
  PERSONAL_CHANNEL_KIND,
  PlanInput,
  SLO_KIND,
  type GapResource,
  type MonitorInput,
  type ResourceKind,
  type SloChange,
} from '@trustmonitor/protocol';
import { CHECKS } from '@trustmonitor/cli-base/monitors-file/checks';
import { Batcher } from '../batcher.ts';
import { hasUnknown, UNKNOWN } from '../cty.ts';
import { collectGaps, warnOfGap } from '../diagnostics.ts';
import { nullIfMissing, type Session } from '../session.ts';
import type { Input } from '../values.ts';
import { rethrowBelow, type Comparison, type Kind } from './kind.ts';
import { pathOf } from '../../platform/verbs/view.ts';

/** Such as `/monitors/0`. */
const rethrowInEntry = rethrowBelow(2);

export function describeFiled(kind: ResourceKind): Kind {
  const { name, singular, planKey, issued = [] } = kind;
  const isPersonal = kind === PERSONAL_CHANNEL_KIND;
  return {
    name,
    singular,
    // Not `kind.input`, in which a monitor holds windows. Here they are separate resources.
    input: schemaAt(PlanInput, [planKey, '0']) ?? {},
    sensitive: isPersonal ? ['channel'] : (kind.sensitive ?? []),
    issued: Object.fromEntries(issued.map((key) => [key, memberOf(kind.shown, key) ?? {}])),
    showsIssued: (input) => (kind === MONITOR_KIND ? hasPingUrl(input) : issued.length > 0),
    key: 'id',
    ...(kind.isNamed && { deriveId }),
    hasOwner: true,
    // A new client with its id gets none of its past.
    ...(kind === CLIENT_KIND && { isIrreplaceable: true }),

    check: (input) => checkItem(kind, spellOut(input), CHECKS),
    async show(session, id) {
      const shown = await (isPersonal
        ? session.call(async (api) =>
            (await api.section(kind)).find((one) => at(one, ['id']) === id),
          )
        : session.call((api) => api.entry(kind, id)).catch(nullIfMissing));
      if (!shown) return null;
      const definition = kind.exported(shown);
      const input = definition === null ? null : (kind.written(definition) as Input);
      const full = (definition && kind.compared?.(definition)) ?? input ?? at(shown, ['spec']);
      return { input, full: { ...(full as Input), id }, shown };
    },
    compare: (session, input) =>
      kind === MONITOR_KIND
        ? findBatcher(session).add(input)
        : compareAll(session, kind, [input]).then(([only = null]) => only),
    async write(session, { input, owner, previousOwner }) {
      const takeOver = previousOwner !== null && previousOwner !== owner;
      const file = { owner, takeOver, monitors: [], [planKey]: [spellOut(input)] };
      const { gaps = [] } = await session.call((api) => api.apply(file)).catch(rethrowInEntry);
      return { warnings: gaps.map(warnOfGap) };
    },
    remove: (session, id, owner) =>
      collectGaps((onGaps) => {
        // Only an SLO is protected from everybody but its owner.
        const query = kind === SLO_KIND && owner !== null ? { owner } : {};
        return session
          .call((api) => api.deleteDescribed({ path: pathOf(kind, id), query, onGaps }))
          .catch(nullIfMissing);
      }),
  };
}

/** Terraform cannot tell null from an attribute that is not set, so an empty `client` stands for none. */
const spellOut = (input: Input): Input =>
  input['client'] === '' ? { ...input, client: null } : input;

const hasPingUrl = ({ type = 'http' }: MonitorInput): boolean => takesPings({ type });

function deriveId(input: Input): unknown {
  const { name } = input;
  if (typeof name === 'string') return newIdOf(name);
  return hasUnknown(input) ? UNKNOWN : newIdOf(monitorNameOf(input));
}

const batchers = new WeakMap<Session, Batcher<Input, Comparison | null>>();

/** Most of a plan's cost to the server does not depend on how many monitors it has. */
function findBatcher(session: Session) {
  return batchers.getOrInsertComputed(
    session,
    () => new Batcher((inputs) => compareAll(session, MONITOR_KIND, inputs)),
  );
}

/** What applying them would do, for any owner. */
async function compareAll(
  session: Session,
  { name, planKey }: ResourceKind,
  inputs: readonly Input[],
): Promise<(Comparison | null)[]> {
  const { owner } = session;
  const file = { owner, keepOwners: true, monitors: [], [planKey]: inputs.map(spellOut) };
  const result = await session.call((api) => api.plan(file)).catch(rethrowInEntry);
  const { changes, slos = [], resources = [], gaps = [] } = result;
  // The plan also lists the clients that the server works out.
  const own = resources.filter(({ kind }) => kind === name);
  const all: SloChange[] = [...changes, ...slos, ...own];
  // A gap is shown once, at the first resource that it is about.
  const findFirst = (gap: GapResource) => all.find(({ id }) => gap.monitors.includes(id)) ?? all[0];
  return inputs.map((_input, i) => {
    const change = all[i];
    if (change === undefined) return null;
    // The change of an SLO names its owner only if that is another.
    const { id, action, previousOwner = owner, fields = [] } = change;
    return {
      id,
      action,
      owner: action === 'create' ? null : previousOwner,
      paths: fields.map(({ field }) => field.split('.')),
      listGaps: () => Promise.resolve(gaps.filter((gap) => findFirst(gap) === change)),
    };
  });
}
