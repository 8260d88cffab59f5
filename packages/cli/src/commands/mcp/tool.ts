/** The description of a tool that `trustmonitor mcp` offers. */
import type { Static, TObject } from 'typebox';
import type { ApiClient } from '../../platform/api/client.ts';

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

export const tool = <Input extends TObject>(description: Tool<Input>): Tool => description;
