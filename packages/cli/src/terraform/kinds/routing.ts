/**
 * The routing tree, in two kinds: each named escalation, and the rest. Each write changes only its own
 * part, so that teams can keep their escalations in their own workspaces.
 */
import { route } from '@trustmonitor/client';
import { checkItem } from '@trustmonitor/import/monitors-file';
import {
  completeRouting,
  ESCALATION_LABEL,
  escalationIdOf,
  isTrustMonitorError,
  keepEscalations,
  ROUTING_KIND,
  RoutingInput,
  routingInputParser,
  RoutingResource,
  Strict,
  writtenRouting,
} from '@trustmonitor/protocol';
import Type from 'typebox';
import { CHECKS } from '@trustmonitor/cli-base/monitors-file/checks';
import { collectGaps } from '../diagnostics.ts';
import type { Session } from '../session.ts';
import type { Input } from '../values.ts';
import { compareFields, rethrowBelow, type Fault, type Kind } from './kind.ts';

type Rule = NonNullable<RoutingInput['routes']>[number];

/** How a resource lies in the tree. */
interface Part {
  /** Null if the tree does not have it. */
  read(tree: RoutingInput, id: string): Input | null;
  /** Null removes it. */
  put(tree: RoutingInput, id: string, input: Input | null): RoutingInput;
  /** How many steps lead from the root to it. */
  readonly depth: number;
}

/** Others may write between a read and its write. */
const MAX_ATTEMPTS = 10;

const isEscalation = (rule: Rule): boolean => escalationIdOf(rule) !== null;
const withRoutes = ({ routes: _former, ...root }: RoutingInput, routes: Rule[]): RoutingInput =>
  routes.length === 0 ? root : { ...root, routes };

const REST: Part = {
  read: (tree) => withRoutes(tree, tree.routes?.filter((rule) => !isEscalation(rule)) ?? []),
  put(tree, _id, input) {
    const rest: RoutingInput = input ?? {};
    return withRoutes(
      rest,
      keepEscalations(rest.routes ?? [], tree.routes ?? [], () => true),
    );
  },
  depth: 0,
};

const ONE_ESCALATION: Part = {
  read({ routes = [] }, id) {
    const found = routes.find((rule) => escalationIdOf(rule) === id);
    if (found === undefined) return null;
    const { match: _match, ...rule } = found;
    return { id, ...rule };
  },
  put(tree, id, input) {
    const { id: _id, ...fields } = input ?? {};
    const own =
      input === null ? [] : [{ ...fields, match: { labels: { [ESCALATION_LABEL]: id } } }];
    const routes = tree.routes ?? [];
    const i = routes.findIndex((rule) => escalationIdOf(rule) === id);
    return withRoutes(tree, i < 0 ? [...own, ...routes] : routes.toSpliced(i, 1, ...own));
  },
  depth: 2,
};

async function readTree(session: Session) {
  let etag = '';
  const onEtag = (tag: string) => (etag = tag);
  const { spec } = await session.call((api) =>
    api.get(route('/v1/routing', {}), RoutingResource, undefined, { onEtag }),
  );
  return { tree: spec, etag };
}

function changeTree(session: Session, change: (tree: RoutingInput) => RoutingInput) {
  return collectGaps(async (onGaps) => {
    for (let attempt = 1; ; attempt++) {
      const { tree, etag: ifMatch } = await readTree(session);
      try {
        return await session.call((api) =>
          api.put(route('/v1/routing', {}), RoutingResource, change(tree), { ifMatch, onGaps }),
        );
      } catch (error) {
        if (!isTrustMonitorError(error, 'conflict') || attempt === MAX_ATTEMPTS) throw error;
      }
    }
  });
}

function describePart(part: Part): Pick<Kind, 'show' | 'compare' | 'write' | 'remove'> {
  const put = (session: Session, id: string, input: Input | null) =>
    session
      .inTurn(() => changeTree(session, (tree) => part.put(tree, id, input)))
      .catch(rethrowBelow(part.depth));
  return {
    async show(session, id) {
      const input = part.read((await readTree(session)).tree, id);
      return input && { input, full: input, shown: input };
    },
    async compare(session, input, id) {
      const { tree } = await readTree(session);
      const routing = part.put(tree, id, input);
      const wanted = writtenRouting(completeRouting(routingInputParser.parse(routing)));
      const stored = part.read(tree, id);
      const comparison = compareFields(id, stored, part.read(wanted, id) ?? {});
      const listGaps = async () =>
        (await session.call((api) => api.plan({ monitors: [], routing }))).gaps ?? [];
      return { ...comparison, isVacant: Object.keys(stored ?? {}).length === 0, listGaps };
    },
    write: async (session, { id, input }) => ({ warnings: await put(session, id, input) }),
    remove: (session, id) => put(session, id, null),
  };
}

export const ROUTING: Kind = {
  name: ROUTING_KIND.name,
  singular: 'routing',
  input: RoutingInput,
  key: null,
  deriveId: () => ROUTING_KIND.name,
  check(input) {
    const faults = checkItem(ROUTING_KIND, input, CHECKS);
    if (faults.length > 0) return faults;
    const what = 'is a named escalation: write it as a trustmonitor_escalation';
    return ((input as RoutingInput).routes ?? []).flatMap((rule, i) =>
      isEscalation(rule) ? { path: ['routes', String(i)], what } : [],
    );
  },
  ...describePart(REST),
};

const {
  match: _match,
  severity: _severity,
  hours: _hours,
  ...RULE
} = RoutingInput.properties.routes.items.properties;

const EscalationInput = Strict({
  id: Type.String({
    pattern: '^[^*]{1,200}$',
    patternErrorMessage: 'must be a name such as database, without *',
    description: `The value of the label \`${ESCALATION_LABEL}\` by which a monitor chooses it.`,
  }),
  ...RULE,
  name: Type.String({ minLength: 1, maxLength: 100, description: 'Its name in the console.' }),
});

export const ESCALATION: Kind = {
  name: 'escalation',
  singular: 'escalation',
  input: EscalationInput,
  key: 'id',
  check(input): readonly Fault[] {
    const own = checkItem({ input: EscalationInput }, input, CHECKS);
    if (own.length > 0) return own;
    const tree = ONE_ESCALATION.put({}, input['id'] as string, input);
    return checkItem(ROUTING_KIND, tree, CHECKS).map(({ path, what }) => ({
      path: path.slice(ONE_ESCALATION.depth),
      what,
    }));
  },
  ...describePart(ONE_ESCALATION),
};
