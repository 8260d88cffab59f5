/** Terminal colours. They never carry information that the text lacks. */
import { styleText } from 'node:util';

export type Colour = 'red' | 'green' | 'yellow' | 'blue' | 'cyan' | 'dim' | 'bold';

/** Returns `text` unchanged if colours are off. */
export type Paint = (colour: Colour, text: string) => string;

export const plain: Paint = (_colour, text) => text;

export const coloured: Paint = (colour, text) => styleText(colour, text, { validateStream: false });

export interface ColourEnvironment {
  readonly NO_COLOR?: string | undefined;
  readonly FORCE_COLOR?: string | undefined;
  readonly TERM?: string | undefined;
}

/** Colours only terminals, unless the environment overrides that (no-color.org). */
export function paintFor(isTerminal: boolean, env: ColourEnvironment): Paint {
  if (env.NO_COLOR) return plain;
  if (env.FORCE_COLOR) return coloured;
  return isTerminal && env.TERM !== 'dumb' ? coloured : plain;
}
