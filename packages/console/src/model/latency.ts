/** The series of a chart. */

/** A shaded stretch of time, or a moment if it has no length. Seconds since 1970. */
export interface ChartMark {
  readonly kind: 'outage' | 'planned' | 'deployment' | 'flood' | 'busy';
  readonly from: number;
  readonly to: number;
  readonly words: string;
  /** Its label gives way to others. */
  readonly isMinor?: boolean;
}

export interface Series {
  /** Seconds since 1970. */
  readonly times: readonly number[];
  /** Null breaks a line. Undefined does not: it was another region's turn. */
  readonly lines: readonly {
    readonly name: string;
    /** A variable of the style sheet. */
    readonly colour?: string;
    readonly values: readonly (number | null | undefined)[];
  }[];
  /** Each line lies on those before it. They must have values at the same times. */
  readonly isStacked?: boolean;
  /** Its time axis has fixed margins, so that other things can share it and handle drags. */
  readonly isAligned?: boolean;
  readonly marks?: readonly ChartMark[];
  /** Horizontal lines, which the axis reaches. */
  readonly limits?: readonly { readonly value: number; readonly words: string }[];
  /** What the legend calls the last point. */
  readonly latest?: string;
  /** The ends of the time axis, if they are not those of `times`. */
  readonly span?: readonly [from: number, to: number];
  /** How many probes timed out at each of `times`. */
  readonly timeouts?: readonly number[];
  /** The axis reaches at least this high. */
  readonly top?: number;
  /** Called with the one of `times` that was clicked. */
  readonly onPick?: (at: number) => void;
  /** Formats a value. */
  readonly words: (value: number) => string;
}

export const milliseconds = (value: number): string =>
  `${Number(value.toFixed(value < 1 ? 2 : value < 100 ? 1 : 0))} ms`;
