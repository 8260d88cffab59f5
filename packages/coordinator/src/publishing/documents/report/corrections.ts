/** What a report says of corrections: a second figure, and each with its date and reason. */
import { applyCorrections } from '@trustmonitor/evidence';
import { formatCorrection, CORRECTION_NAMES, findMark } from '@trustmonitor/protocol';
import type { Calendar } from './calendar.ts';
import type { Service } from './service.ts';
import { showUptime } from './words.ts';

/** Null if no outage is marked. */
export function showCorrectedUptime({ signed, corrected, target }: Service): string | null {
  const figure = applyCorrections(signed.predicate, corrected);
  return figure && showUptime(figure.availabilityPpm, target?.ppm ?? null);
}

/** For its row among the outages; empty unless it is marked. */
export function describeMark({ name, corrected }: Service, incident: string): string {
  const mark = findMark(corrected.find((one) => one.incident === incident) ?? {});
  return mark === null ? '' : `${name}: marked as ${CORRECTION_NAMES[mark]} by the operator.`;
}

export function listCorrectionNotes(
  services: readonly Service[],
  { showDay, showTime }: Calendar,
): string[] {
  const each = services.flatMap(({ name, corrected, outages }) =>
    corrected.flatMap(({ incident, openedAt, signedAt, corrections }) => {
      const beganMs =
        outages.find((one) => one.incident === incident)?.fromMs ?? Date.parse(openedAt);
      return corrections.map((one) => {
        const unsigned = signedAt.includes(one.at) ? '' : ' (not in the signed file)';
        const said = formatCorrection(one);
        const end = unsigned === '' && /[.!?。！？]$/.test(said) ? '' : `${unsigned}.`;
        return `On ${showDay(Date.parse(one.at))}, the operator said of the outage of ${name} on ${showTime(beganMs)}: “${said}”${end}`;
      });
    }),
  );
  if (services.every((one) => showCorrectedUptime(one) === null)) return each;
  return [
    'The corrected uptime leaves out false alarms and planned work, on the operator’s word. Targets and credits follow the measured uptime.',
    ...each,
  ];
}
