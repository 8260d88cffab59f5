/** The description of a tool that `trustmonitor mcp` offers. */
import { parserOf } from '@trustmonitor/protocol';
import Type, { type Static, type TObject } from 'typebox';
import type { ApiClient } from '@trustmonitor/cli-base/api/client';
import { withMonitor } from '../../platform/names/resolve.ts';

/** What must be allowed by name. A check counts, because it sends requests to any address. */
export const ACTIONS = ['check', 'acknowledge', 'silence', 'apply'] as const;
export type Action = (typeof ACTIONS)[number];

export interface Tool<Input extends TObject = TObject> {
  readonly name: string;
  readonly description: string;
  readonly input: Input;
  /** Absent for a tool that only reads. */
  readonly action?: Action;
  /** Resolves with JSON. */
  run(api: ApiClient, input: Static<Input>): Promise<unknown>;
}

const ID_OR_NAME = 'The id or the name of a monitor.';

/** A tool's `run` gets the id. */
export const MonitorReference = Type.String({ minLength: 1, description: ID_OR_NAME });

/** Throws `input.invalid`, and the errors of the API. */
export async function runTool(described: Tool, api: ApiClient, given: unknown): Promise<unknown> {
  const input: Record<string, unknown> = parserOf(described.input).parse(given);
  const [key = ''] =
    Object.entries(described.input.properties).find(
      ([, field]) => 'description' in field && field.description === ID_OR_NAME,
    ) ?? [];
  const text = input[key];
  if (typeof text !== 'string') return described.run(api, input);
  return withMonitor(api, text, (id) => described.run(api, { ...input, [key]: id }));
}

export const tool = <Input extends TObject>(description: Tool<Input>): Tool => description;
