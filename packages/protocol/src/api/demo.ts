/** The demo of `trustmonitor up`, and its end. */
import Type, { type Static } from 'typebox';
import { Strict } from '../schema.ts';

export const DemoResource = Strict({
  state: Type.Enum(['none', 'running', 'ending', 'failed', 'ended'], {
    description: '`none`: this server never ran the demo. `failed`: its end has to be repeated.',
  }),
  notes: Type.Array(Type.String(), {
    description: 'What the end changed in your monitors, and why it failed.',
  }),
});
export type DemoResource = Static<typeof DemoResource>;

/** What a request for the end writes to the data folder. `up` replaces it with the outcome. */
export const DEMO_ENDING: DemoResource = { state: 'ending', notes: [] };
