/** Checks of a page's content and appearance that a schema cannot express. */
import {
  aboutField,
  TrustMonitorError,
  requireTimezone,
  type FieldError,
  type StatusPage,
} from '@trustmonitor/protocol';
import { READABLE, contrastOf } from './colours.ts';
import { LOGO_FIELDS, faultOfLogo } from './logo.ts';
import { faultOfCss } from './own-css.ts';

/** Throws `input.invalid` for an invalid logo, style sheet or time zone, a component listed twice, or for text with too little contrast. */
export function requirePresentable(page: StatusPage): void {
  requireTimezone(page.timezone, '/timezone');
  const fields = [
    ...faultsOfColours(page),
    ...LOGO_FIELDS.flatMap((field) => faultsOf(`/${field}`, faultOfLogo(page, field))),
    ...faultsOf('/css', faultOfCss(page.css)),
    ...faultsOfComponents(page),
  ];
  const [first] = fields;
  if (first === undefined) return;
  throw new TrustMonitorError('input.invalid', aboutField(first.pointer, first.detail), {
    where: first.pointer,
    fields,
  });
}

function faultsOfColours({ colours = {} }: StatusPage): FieldError[] {
  return Object.entries(colours).flatMap(([scheme, { background, text }]) => {
    const contrast = contrastOf(background, text);
    if (contrast >= READABLE) return [];
    // Rounded down, so that it never appears to pass.
    const shown = (Math.floor(contrast * 100) / 100).toString();
    const detail = `is not readable: ${text} on ${background} has a contrast of ${shown} to 1, and text needs ${READABLE} to 1`;
    return faultsOf(`/colours/${scheme}`, detail);
  });
}

function faultsOfComponents({ groups }: StatusPage): FieldError[] {
  const seen = new Set<string>();
  return groups.flatMap(({ components = [] }, group) =>
    components.flatMap(({ id }, i) => {
      const detail = seen.has(id)
        ? `is ${id}, like an earlier component: give it another id`
        : null;
      seen.add(id);
      return faultsOf(`/groups/${group}/components/${i}/id`, detail);
    }),
  );
}

const faultsOf = (pointer: string, detail: string | null): FieldError[] =>
  detail === null ? [] : [{ pointer, detail }];
