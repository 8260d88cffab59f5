/**
 * Operators' Liquid templates (https://liquidjs.com). They can access only the given values: no
 * files, other templates or prototypes.
 */
import { Liquid } from 'liquidjs';

/** About a hundred times what a message needs. */
const LIMITS = {
  parseLimit: 20_000,
  /** In ms: other channels wait meanwhile. */
  renderLimit: 100,
  /** New objects, in units of about a byte. */
  memoryLimit: 1_000_000,
};
/** Limits tag and output evaluations, so that a loop cannot run long between two time checks. */
const MAX_STEPS = 20_000;
const MAX_CHARS = 256_000;

const engine = new Liquid({
  ...LIMITS,
  // Keeps partials and layouts from being loaded from disk.
  templates: {},
  ownPropertyOnly: true,
  strictFilters: true,
  strictVariables: true,
  lenientIf: true,
});

/** Throws an `Error` that says what is wrong, and in which line. */
export function render(template: string, values: Readonly<Record<string, unknown>>): string {
  const text = String(
    engine.parseAndRenderSync(template, { ...values }, { templateLimit: MAX_STEPS }),
  );
  if (text.length <= MAX_CHARS) return text;
  throw new Error(`the template renders more than ${MAX_CHARS} characters`);
}
