/** Drains: an operator takes a region, or one agent, out of the rounds for planned work. */
import Type, { type Static } from 'typebox';
import { Strict, Timestamp } from '../schema.ts';
import { writtenText } from '../parsing/text.ts';
import { RequestTime } from './request-time.ts';

const Reason = Type.String({ maxLength: 300, examples: ['kernel updates'] });

export const DrainInput = Strict({
  /** Shown while the drain lasts. */
  reason: Type.Optional(writtenText(Reason)),
  /** Drain even if the rest cannot reach a quorum; affected monitors become `unknown`. */
  force: Type.Optional(Type.Boolean()),
  /** Read-only fields, accepted and ignored. */
  since: Type.Optional(RequestTime()),
  by: Type.Optional(Type.String()),
  confirmed: Type.Optional(Type.Boolean()),
});
export type DrainInput = Static<typeof DrainInput>;

export const DrainResource = Strict({
  since: Timestamp,
  /** The token or user that drained it. */
  by: Type.String(),
  /** Empty where none was given. */
  reason: Reason,
});
export type DrainResource = Static<typeof DrainResource>;

export const AgentDrainResource = Strict({
  ...DrainResource.properties,
  /** Whether the agent has confirmed that it takes no jobs. False if it is offline. */
  confirmed: Type.Boolean(),
});
export type AgentDrainResource = Static<typeof AgentDrainResource>;
