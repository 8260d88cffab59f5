/** The tools that exist only with `--allow`. */
import { route } from '@trustmonitor/client';
import {
  AlertDetail,
  type CheckInput,
  isEverything,
  MonitorResource,
  parseDuration,
  Selector,
  SilenceInput,
  SilenceResource,
  Strict,
  testRunOf,
  TrustMonitorError,
  Uuid7,
} from '@trustmonitor/protocol';
import Type, { type Static } from 'typebox';
import type { ApiClient } from '@trustmonitor/cli-base/api/client';
import { targetFrom } from '../monitors/check/target.ts';
import { Changes, planOf, summarisePlan } from './changes.ts';
import { summariseResult } from './summaries.ts';
import { MonitorReference, tool, type Tool } from './tool.ts';

const Acknowledgement = Strict({ id: Uuid7, note: Type.Optional(Type.String()) });

/** An incident or a warning has the id of its alert. The others of its incident group are left alone. */
async function acknowledge(api: ApiClient, { id, ...body }: Static<typeof Acknowledgement>) {
  const path = route('/v1/alerts/{id}/ack', { id });
  const { state, acknowledged } = await api.post(path, AlertDetail, { ...body, group: false });
  return { id, state, acknowledged };
}

export const ACTING_TOOLS: readonly Tool[] = [
  tool({
    name: 'check_url',
    action: 'check',
    description: 'Check a target once from every region. This opens no incident.',
    input: Strict({
      url: Type.String({ examples: ['https://shop.example/', 'tcp://db.example:5432'] }),
      assertions: Type.Optional(Type.Array(Type.String({ examples: ['status == 200'] }))),
    }),
    run: (api, { url, ...rest }) => runCheck(api, { ...targetFrom(url), ...rest }),
  }),
  tool({
    name: 'check_monitor',
    action: 'check',
    description: "Run a monitor's check now, from all of its regions. This opens no incident.",
    input: Strict({ id: MonitorReference }),
    async run(api, { id }) {
      const { spec, check } = await api.get(route('/v1/monitors/{id}', { id }), MonitorResource);
      // Stored secrets need a further scope, so they are asked for only where there are some.
      const secrets = JSON.stringify(check).includes('"secretRef"') ? { secretsOf: id } : {};
      return runCheck(api, { ...testRunOf(spec), ...secrets });
    },
  }),
  tool({
    name: 'acknowledge_incident',
    action: 'acknowledge',
    description: 'Acknowledge an incident, which stops its reminders and escalation.',
    input: Acknowledgement,
    run: acknowledge,
  }),
  tool({
    name: 'acknowledge_warning',
    action: 'acknowledge',
    description: 'Acknowledge a warning.',
    input: Acknowledgement,
    run: acknowledge,
  }),
  tool({
    name: 'add_silence',
    action: 'silence',
    description: 'Hold back the notifications of matching monitors for a time.',
    input: Strict({
      match: Selector,
      duration: Type.String({ examples: ['30m', '2h'] }),
      reason: SilenceInput.properties.reason,
    }),
    run(api, { match, duration, reason }) {
      if (isEverything(match)) {
        throw new TrustMonitorError(
          'input.invalid',
          'an empty `match` would silence every monitor',
          {
            hint: 'name `monitors`, `groups` or `labels`',
          },
        );
      }
      const until = new Date(Date.now() + parseDuration(duration, '/duration')).toISOString();
      return api.post('/v1/silences', SilenceResource, { match, until, reason });
    },
  }),
  tool({
    name: 'end_silence',
    action: 'silence',
    description: 'End a silence. Incidents that are still open are notified then.',
    input: Strict({ id: Uuid7 }),
    async run(api, { id }) {
      await api.delete(route('/v1/silences/{id}', { id }));
      return { ended: id };
    },
  }),
  tool({
    name: 'apply',
    action: 'apply',
    description:
      'Create or replace monitors: all or nothing. Show the user the result of `plan` first.',
    input: Changes,
    run: async (api, changes) => summarisePlan(await api.apply(planOf(changes))),
  }),
];

async function runCheck(api: ApiClient, check: CheckInput) {
  const results = [];
  const silent = [];
  for await (const event of api.check(check)) {
    if (event.type === 'check.verdict') return { verdict: event.verdict, results, silent };
    if (event.type === 'check.silent') silent.push(event.region);
    if (event.type === 'check.result' && event.vote !== null)
      results.push(summariseResult(event.result));
  }
  throw new TrustMonitorError('api.unreachable', 'the check was interrupted before its verdict');
}
