/** The tools that change nothing. */
import { route } from '@trustmonitor/client';
import {
  MonitorPeriod,
  MonitorResource,
  PastCheck,
  PastCheckFilter,
  RequestTime,
  OnCallResource,
  PageOf,
  MonitorUptime,
  RoundDetail,
  StatusResource,
  Strict,
  Uptime,
  UptimeWindow,
  Uuid7,
  WarningResource,
} from '@trustmonitor/protocol';
import Type from 'typebox';
import { Changes, planOf, summarisePlan } from './changes.ts';
import { readMonthlyUptime } from './monthly-uptime.ts';
import { readSilenced } from './silenced.ts';
import { summariseMonitor, summariseResult, upTo } from './summaries.ts';
import { MonitorReference, tool, type Tool } from './tool.ts';

const DEFAULT_LIMIT = 50;
const Limit = Type.Optional(Type.Integer({ minimum: 1, maximum: 200, default: DEFAULT_LIMIT }));
const Search = Type.Optional(Type.String({ description: 'Part of an id, name, group or target.' }));

export const READING_TOOLS: readonly Tool[] = [
  tool({
    name: 'get_status',
    description:
      'Show what is down and why: open incidents with their reasons, open warnings, counts of ' +
      'monitors by verdict, and the health of the monitoring itself.',
    input: Strict({}),
    run: async (api) => ({
      status: await api.get('/v1/status', StatusResource),
      incidents: await upTo(DEFAULT_LIMIT, (limit) => api.incidents({ state: 'open', limit })),
      warnings: await upTo(DEFAULT_LIMIT, (limit) =>
        api.list('/v1/warnings', WarningResource, { state: 'open', limit }),
      ),
    }),
  }),
  tool({
    name: 'list_monitors',
    description: 'List monitors with their states, the worst first.',
    input: Strict({
      search: Search,
      state: Type.Optional(MonitorUptime.properties.state),
      limit: Limit,
    }),
    run: (api, { search, state, limit: most = DEFAULT_LIMIT }) =>
      upTo(most, async (limit) => {
        const path = route('/v1/monitors', { q: search, state: state && [state], sort: 'state' });
        return (await api.list(path, MonitorResource, { limit })).map(summariseMonitor);
      }),
  }),
  tool({
    name: 'get_monitor',
    description: "Show a monitor's settings, and what each region saw in its latest check.",
    input: Strict({ id: MonitorReference }),
    async run(api, { id }) {
      const monitor = await api.get(route('/v1/monitors/{id}', { id }), MonitorResource);
      const [last] = await api.rounds(id, { limit: 1 });
      const path = last && route('/v1/rounds/{id}', { id: last.id });
      const round = path && (await api.get(path, RoundDetail));
      const lastCheck = round && {
        at: round.closedAt,
        verdict: round.verdict,
        results: round.results.map(({ result }) => summariseResult(result)),
      };
      return { ...summariseMonitor(monitor), spec: monitor.spec, lastCheck };
    },
  }),
  tool({
    name: 'get_history',
    description: "Show a monitor's uptime, latency and failures over a period, also by region.",
    input: Strict({ id: MonitorReference, window: Type.Optional(UptimeWindow) }),
    run: (api, { id, window = '24h' }) =>
      api.get(route('/v1/monitors/{id}/uptime', { id, window }), Uptime),
  }),
  tool({
    name: 'list_checks',
    description:
      "List a monitor's single checks, the newest first, with region, result, address and phases in " +
      'microseconds, and say how the period differs from the usual. It answers "why was it slow?".',
    input: Strict({
      id: MonitorReference,
      from: Type.Optional(RequestTime('Default: a day before the end.')),
      to: Type.Optional(RequestTime('Default: now.')),
      result: Type.Optional(PastCheckFilter),
      limit: Limit,
    }),
    async run(api, { id, result, limit: most = DEFAULT_LIMIT, ...asked }) {
      const { from, to, basis, explanation, events } = await api.get(
        route('/v1/monitors/{id}/period', { id, ...asked }),
        MonitorPeriod,
      );
      const path = route('/v1/monitors/{id}/results', { id, from, to, result });
      const checks = await upTo(most, async (limit) =>
        from < to ? api.list(path, PastCheck, { limit }) : [],
      );
      return { from, to, basis, explanation, events, checks };
    },
  }),
  tool({
    name: 'get_uptime',
    description:
      'Show the uptime of monitors in a calendar month (UTC), the worst first. Uptime is a share ' +
      'of the measured time, from 0 to 1, and null if nothing was measured.',
    input: Strict({
      month: Type.Optional(
        Type.String({
          pattern: '^2\\d{3}-(?:0[1-9]|1[0-2])$',
          patternErrorMessage: 'must be a month, such as 2026-01',
          description: 'Such as 2026-01. Default: last month.',
        }),
      ),
      search: Search,
      limit: Limit,
    }),
    run: (api, { limit = DEFAULT_LIMIT, ...choice }) => readMonthlyUptime(api, choice, limit),
  }),
  tool({
    name: 'get_on_call',
    description: 'Show who is on call now and next, in each rotation.',
    input: Strict({}),
    async run(api) {
      const { data } = await api.get('/v1/on-call', PageOf(OnCallResource));
      return {
        rotations: data.map(({ shifts: _shifts, overrides: _overrides, ...rotation }) => rotation),
      };
    },
  }),
  tool({
    name: 'list_silences',
    description:
      'List active and pending silences and running maintenance, each with the monitors that it matches.',
    input: Strict({ limit: Limit }),
    run: (api, { limit = DEFAULT_LIMIT }) => readSilenced(api, limit),
  }),
  tool({
    name: 'list_incidents',
    description: 'List incidents, the newest first.',
    input: Strict({
      monitor: Type.Optional(MonitorReference),
      state: Type.Optional(Type.Enum(['open', 'resolved'])),
      limit: Limit,
    }),
    run: (api, { limit: most = DEFAULT_LIMIT, ...filter }) =>
      upTo(most, (limit) => api.incidents({ ...filter, limit })),
  }),
  tool({
    name: 'get_incident',
    description: 'Show an incident with its likely cause, findings, timeline and notifications.',
    input: Strict({ id: Uuid7 }),
    run: async (api, { id }) => ({
      ...(await api.incident(id)),
      records: undefined,
      proofLink: undefined,
    }),
  }),
  tool({
    name: 'plan',
    description: 'Show what `apply` would change. Nothing is written.',
    input: Changes,
    run: async (api, changes) => summarisePlan(await api.plan(planOf(changes))),
  }),
];
