/** The badges of a page's monitors, each with the Markdown to copy. */
import { route } from '@trustmonitor/client';
import { pagePath, type StatusPage } from '@trustmonitor/protocol';
import { useState } from 'react';
import { useResource } from '../api/resource.ts';
import { served } from '../base.ts';
import { Copyable, Section } from '../parts/basics.tsx';
import { Select } from '../parts/field.tsx';
import { PERIODS } from './page-draft.ts';

/** Other sites can show only the badges of a public page. */
export function Badges({ page }: { readonly page: StatusPage }) {
  const { id, domain, draft, access = 'public', responseTimes } = page;
  const { data } = useResource(route('/v1/status-pages/{id}/components', { id }));
  const [chosen, choose] = useState('');
  const [days, setDays] = useState(String(page.days ?? 90));
  const monitors = data?.components.filter(({ monitored }) => monitored) ?? [];
  const monitor = monitors.find((one) => one.id === chosen) ?? monitors[0];
  if (monitor === undefined || draft === true || access !== 'public') return null;
  const here = served(pagePath(page));
  const badge = `badges/${monitor.publicId ?? monitor.id}`;
  const home = domain === undefined ? location.origin + here : `https://${domain}/`;
  const badges = [
    { what: 'status', file: '.svg' },
    { what: 'uptime', file: `/uptime.svg?days=${days}` },
    ...(responseTimes === true
      ? [{ what: 'response time', file: `/response-time.svg?days=${days}` }]
      : []),
  ];
  const name = monitor.name.replaceAll(/[\\[\]<>`*_]/g, '\\$&');
  return (
    <Section title="Badges" aside="Markdown for a README">
      <div className="form-grid">
        <Select
          label="Badges of"
          value={monitor.id}
          options={monitors.map((one) => [one.id, one.name] as const)}
          onValue={choose}
        />
        <Select
          label="Badge period"
          value={days}
          options={[['1', '24 hours'], ['7', '7 days'], ...PERIODS]}
          onValue={setDays}
        />
      </div>
      {badges.map(({ what, file }) => (
        <div key={what} className="page-badge">
          <img src={`${here}${badge}${file}`} alt={`Badge of the ${what}`} height={20} />
          <Copyable
            label={`Markdown of the ${what} badge`}
            text={`[![${name} ${what}](${home}${badge}${file})](${home})`}
          />
        </div>
      ))}
    </Section>
  );
}
