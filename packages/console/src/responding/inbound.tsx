/** What the page of a warning adds for the alert of a source. */
import { route } from '@trustmonitor/client';
import { selectableOfSource, type WarningResource } from '@trustmonitor/protocol';
import { write } from '../api/client.ts';
import { ActionButton } from '../parts/act.tsx';
import type { Fact } from '../parts/basics.tsx';
import { SilenceButton } from '../parts/silence-button.tsx';

interface Props {
  readonly warning: WarningResource;
  readonly onChange: () => void;
}

export function InboundActions({ warning: { id, state, inbound }, onChange }: Props) {
  if (inbound === undefined || state !== 'open') return null;
  const { labels, group, source } = inbound;
  const subject = {
    monitors: [selectableOfSource(inbound).id],
    only: { labels, ...(group !== null && { groups: [group] }) },
    words:
      Object.keys(labels).length === 0 ? `all alerts of ${source}` : 'alerts with these labels',
  };
  const resolve = () =>
    write('POST', route('/v1/warnings/{id}/resolve', { id }), undefined).then(onChange);
  return (
    <>
      <SilenceButton className="" subject={subject} onChange={onChange}>
        Silence alert
      </SilenceButton>
      <ActionButton work={resolve}>Resolve manually</ActionButton>
    </>
  );
}

export function listInboundFacts({ inbound, reason }: WarningResource): Fact[] {
  if (inbound === undefined) return [];
  const labels = Object.entries(inbound.labels).map((pair) => pair.join('='));
  const texts = Object.entries({ Description: reason, Labels: labels.join('\n') });
  return [
    ...texts
      .filter(([, text]) => text !== '')
      .map(([name, text]) => ({ name, value: <bdi className="sent-text">{text}</bdi> })),
    ...inbound.links.map(({ label, url }) => ({
      name: label,
      value: (
        <a href={url} target="_blank" rel="noreferrer">
          {new URL(url).host}
        </a>
      ),
    })),
  ];
}
