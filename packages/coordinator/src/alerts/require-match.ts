/** Rejects a silence that matches no monitor as a likely typo, and suggests what was meant. */
import {
  TrustMonitorError,
  isEverything,
  isSelected,
  nearest,
  type FieldError,
  type Selectable,
  type Selector,
} from '@trustmonitor/protocol';

/** `all`: the caller explicitly selects every monitor. */
export function requireMatch(
  selector: Selector,
  all: boolean,
  monitors: readonly Selectable[],
): void {
  if (isEverything(selector)) {
    if (all) return;
    throw refused(
      [{ pointer: '/match', detail: 'matches every monitor' }],
      'Name monitors, groups or labels: {"labels": {"team": "shop"}}. To silence all, add "all": true.',
    );
  }
  if (monitors.some((monitor) => isSelected(monitor, selector))) return;
  const faults = faultsOf(selector, monitors);
  if (faults.length > 0) throw refused(faults, '`GET /v1/monitors` lists them.');
  throw refused(
    [{ pointer: '/match', detail: 'matches no monitor' }],
    'Each part matches some monitor, and no monitor matches all of them.',
  );
}

function refused(fields: readonly FieldError[], hint: string): TrustMonitorError {
  const [first] = fields;
  const where = first?.pointer ?? '/match';
  const message = `${where} ${first?.detail ?? ''}`;
  return new TrustMonitorError('input.invalid', message, { where, fields, hint });
}

/** The patterns that match nothing, each with a suggestion. */
function faultsOf(
  { monitors: names = [], groups = [], labels = {} }: Selector,
  monitors: readonly Selectable[],
): FieldError[] {
  const known = {
    monitors: monitors.flatMap(({ id, name }) => (name === undefined ? [id] : [id, name])),
    groups: monitors.flatMap(({ group }) => group ?? []),
    labels: monitors.flatMap((one) =>
      Object.entries(one.labels).map(([name, value]) => `${name}=${value}`),
    ),
  };
  const fault = (
    part: Selector,
    of: keyof typeof known,
    at: string,
    text: string,
  ): FieldError[] => {
    if (monitors.some((monitor) => isSelected(monitor, part))) return [];
    const near = nearest(text.replaceAll('*', ''), known[of]);
    const meant = near === undefined ? '' : `; did you mean "${near}"?`;
    return [{ pointer: `/match/${of}/${at}`, detail: `"${text}" matches no monitor${meant}` }];
  };
  return [
    ...names.flatMap((name, i) => fault({ monitors: [name] }, 'monitors', String(i), name)),
    ...groups.flatMap((group, i) => fault({ groups: [group] }, 'groups', String(i), group)),
    ...Object.entries(labels).flatMap(([name, pattern]) =>
      fault({ labels: { [name]: pattern } }, 'labels', name, `${name}=${pattern}`),
    ),
  ];
}
