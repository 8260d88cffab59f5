/** `ack`, `unack` and `escalate`, which `alerts`, `incidents` and `warnings` share. */
import type { AlertResource, Escalated } from '@trustmonitor/protocol';
import { Command } from 'commander';
import { connectApi, type ApiClient } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { withApiData, type ApiDataOptions } from '../../platform/input/options.ts';
import { instant } from '@trustmonitor/cli-base/output/words';

export const describeAck = (by: string, until: string | undefined): string =>
  `by ${by}${until === undefined ? '' : ` until ${instant(until)}`}`;

interface Target {
  readonly id: string;
  readonly group: boolean | undefined;
}

interface Options extends ApiDataOptions {
  readonly note?: string;
  readonly for?: string;
  readonly incidentGroup?: boolean;
}

/** Each noun has its own routes, because `--json` prints what they return. */
export interface Answerable {
  /** `an alert` */
  readonly noun: string;
  readonly argument: string;
  readonly groupOption?: readonly [flag: string, help: string];
  find(api: ApiClient, given: string): Promise<string>;
  name(target: Target): string;
  acknowledge(
    api: ApiClient,
    id: string,
    body: { note: string | undefined; for: string | undefined; group: boolean | undefined },
  ): Promise<{
    json: unknown;
    ack: Omit<NonNullable<AlertResource['acknowledged']>, 'note'> | null;
  }>;
  unacknowledge(api: ApiClient, target: Target): Promise<{ json: unknown; isOpen: boolean }>;
  escalate(api: ApiClient, target: Target): Promise<Escalated>;
}

type Verb = (
  api: ApiClient,
  target: Target,
  options: Options,
) => Promise<[json: unknown, state: string]>;

export function answerCommands({ terminal, settings }: Context, of: Answerable): Command[] {
  const define = (name: string, description: string, verb: Verb): Command => {
    const command = withApiData(new Command(name)).description(description);
    if (of.groupOption) command.option(...of.groupOption);
    return command.argument('<id>', of.argument).action(async (given: string) => {
      // The parent may have options of the same names, and consumes them.
      const options = command.optsWithGlobals<Options>();
      const api = await connectApi(options, settings);
      const target = { id: await of.find(api, given), group: options.incidentGroup };
      const [json, state] = await verb(api, target, options);
      if (options.json === true) terminal.json(json);
      else terminal.say(`${of.name(target)} is ${state}.`);
    });
  };
  const acknowledge: Verb = async (api, { id, group }, { note, for: length }) => {
    const { json, ack } = await of.acknowledge(api, id, { note, for: length, group });
    return [json, ack === null ? 'resolved' : `acknowledged ${describeAck(ack.by, ack.until)}`];
  };
  const unacknowledge: Verb = async (api, target) => {
    const { json, isOpen } = await of.unacknowledge(api, target);
    return [json, isOpen ? 'no longer acknowledged' : 'resolved'];
  };
  const escalate: Verb = async (api, target) => {
    const step = await of.escalate(api, target);
    return [step, `escalated to ${step.to.join(', ')}`];
  };
  return [
    define('ack', `acknowledge ${of.noun}; reminders and escalation stop`, acknowledge)
      .option('--for <duration>', "notify again after this time (default: the route's ackTimeout)")
      .option('--note <text>', 'a note for your team'),
    define('unack', 'take an acknowledgement back; the escalation starts again', unacknowledge),
    define('escalate', 'page the next step of the escalation now', escalate),
  ];
}
