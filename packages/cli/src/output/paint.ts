/** Terminal colours. They never carry information that the text lacks. */

export type Colour = 'red' | 'green' | 'yellow' | 'cyan' | 'dim' | 'bold';

/** Returns `text` unchanged if colours are off. */
export type Paint = (colour: Colour, text: string) => string;

/** SGR parameters (ECMA-48, 8.3.117): to switch on, to switch off. */
const SGR: Readonly<Record<Colour, readonly [number, number]>> = {
  bold: [1, 22],
  dim: [2, 22],
  red: [31, 39],
  green: [32, 39],
  yellow: [33, 39],
  cyan: [36, 39],
};

export const plain: Paint = (_colour, text) => text;

export const coloured: Paint = (colour, text) => {
  const [on, off] = SGR[colour];
  return `\u001B[${on}m${text}\u001B[${off}m`;
};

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
