/** The server skips maintenance that is over, since files often keep it. But its date may be mistyped. */
import { MAINTENANCE_KIND, parseInstant, type MaintenanceInput } from '@trustmonitor/protocol';
import type { Fault, BodyOrigin } from '@trustmonitor/import/monitors-file';

export function pastWindows({ sections }: BodyOrigin, nowMs: number): Fault[] {
  return (sections.get(MAINTENANCE_KIND) ?? []).flatMap(({ source, path, item }) => {
    const untilMs = parseInstant((item as MaintenanceInput).until ?? '');
    if (untilMs === null || untilMs > nowMs) return [];
    const what = 'has passed, so the window will not start; correct the date or delete the window';
    return [source.fault([...path, 'until'], what)];
  });
}
