/** The settings of a status page that are not edited in place. */
import { route } from '@trustmonitor/client';
import { pagePath, type StatusPage } from '@trustmonitor/protocol';
import { useState } from 'react';
import { useRegions } from '../api/regions.ts';
import { useAll, useResource } from '../api/resource.ts';
import {
  PERIODS,
  changeVisibility,
  readPeriod,
  readSites,
  readVisibility,
  type PageChanges,
} from './page-draft.ts';
import { PageFooter } from './footer.tsx';
import { LogoField } from './logo.tsx';
import { VISIBILITIES, optionsOf } from './labels.ts';
import { Section } from '../parts/basics.tsx';
import { ClientSelect } from '../parts/client.tsx';
import { Moment } from '../parts/time.tsx';
import { Checkbox, Field, Select, TextArea } from '../parts/field.tsx';
import { served } from '../base.ts';
import { ZoneSelect } from '../parts/zone-select.tsx';
import { Folded } from '../parts/fold.tsx';

interface OptionsProps {
  readonly page: StatusPage;
  /** The id that it has, or gets when it is saved. */
  readonly id: string;
  /** Null for a new page. */
  readonly stored: StatusPage | null;
  /** The id of the client that it has, or gets when it is saved. */
  readonly client: string | null | undefined;
  readonly accent: string;
  readonly change: (changes: PageChanges) => void;
}

const LANGUAGES: Readonly<Record<NonNullable<StatusPage['language']>, string>> = {
  en: 'English',
  de: 'German (machine-translated)',
  fr: 'French (machine-translated)',
  es: 'Spanish (machine-translated)',
  pt: 'Portuguese (machine-translated)',
  ja: 'Japanese (machine-translated)',
  zh: 'Chinese (machine-translated)',
  ar: 'Arabic (machine-translated)',
};

const SCHEMES: Readonly<Record<NonNullable<StatusPage['scheme']> | '', string>> = {
  '': 'The visitor’s, if the custom CSS allows',
  auto: 'Always the visitor’s',
  light: 'Light',
  dark: 'Dark',
};

export function PageOptions(props: OptionsProps) {
  return (
    <Section title="Publishing">
      <Access {...props} />
      <div>
        <Updates {...props} />
        <Appearance {...props} />
        <OwnCss {...props} />
        <RegionNames {...props} />
        <PageFooter {...props} />
        <Domain {...props} />
        {(props.page.access ?? 'public') === 'public' && <Embedding {...props} />}
      </div>
    </Section>
  );
}

function Appearance({ page, accent, change }: OptionsProps) {
  return (
    <Folded title="Appearance and evidence" note={page.evidence === true && 'evidence is public'}>
      <div className="form-grid">
        <Field
          label="Accent colour"
          type="color"
          value={accent}
          onValue={(text) => change({ accent: text })}
        />
        <Field
          label="Website"
          type="url"
          placeholder="https://shop.example"
          value={page.homepage ?? ''}
          onValue={(homepage) => change({ homepage })}
        />
        <Select
          label="Language"
          value={page.language ?? 'en'}
          options={optionsOf(LANGUAGES)}
          onValue={(language) => change({ language })}
        />
        <Select
          label="Period shown first"
          value={String(page.days ?? 90)}
          options={PERIODS}
          onValue={(days) => change({ days: readPeriod(days) })}
        />
        <Select
          label="Colour scheme"
          value={page.scheme ?? ''}
          options={optionsOf(SCHEMES)}
          onValue={(scheme) => change({ scheme: scheme === '' ? undefined : scheme })}
        />
        <ZoneSelect
          value={page.timezone ?? ''}
          onValue={(zone) => change({ timezone: zone === 'UTC' ? undefined : zone })}
        />
      </div>
      {page.logo !== undefined && (
        <div className="dark-logo">
          <LogoField
            label="Logo for dark mode"
            logo={page.darkLogo}
            onChange={(darkLogo) => change({ darkLogo })}
          />
        </div>
      )}
      <div className="boxes">
        <Checkbox
          label="Show response times"
          checked={page.responseTimes === true}
          onCheck={(responseTimes) => change({ responseTimes })}
        />
        <Checkbox
          label="Show outages under two minutes"
          checked={page.showBlips === true}
          onCheck={(showBlips) => change({ showBlips })}
        />
        <Checkbox
          label="Visitors may download the evidence of incidents, which shows each monitor’s address"
          checked={page.evidence === true}
          onCheck={(evidence) => change({ evidence })}
        />
      </div>
    </Folded>
  );
}

function OwnCss({ page: { css = '' }, change }: OptionsProps) {
  return (
    <Folded title="Custom CSS" note={css !== '' && 'on'}>
      <TextArea
        label="Style sheet"
        hint="Up to 64 KiB, such as :root { --radius: 0; --font: Georgia, serif }. It can’t load other files."
        rows={8}
        value={css}
        onValue={(text) => change({ css: text })}
      />
    </Folded>
  );
}

function RegionNames({ page: { regionNames = {} }, change }: OptionsProps) {
  const names = new Map(Object.entries(regionNames));
  const regions = new Set([...useRegions().map(({ region }) => region), ...names.keys()]);
  if (regions.size < 2) return null;
  const rename = (region: string, text: string): void => {
    const named = [...new Map(names).set(region, text)].filter(([, name]) => name !== '');
    change({ regionNames: named.length === 0 ? undefined : Object.fromEntries(named) });
  };
  return (
    <Folded title="Affected regions" note={names.size > 0 && 'shown'}>
      <p className="hint">
        The page says where an outage is if each affected region has a name here, such as Europe.
      </p>
      <div className="form-grid">
        {[...regions].map((region) => (
          <Field
            key={region}
            label={region}
            value={names.get(region) ?? ''}
            onValue={(text) => rename(region, text)}
          />
        ))}
      </div>
    </Folded>
  );
}

function Domain({ page, stored, change }: OptionsProps) {
  return (
    <Folded title="Custom domain" note={page.domain ?? false}>
      <Field
        label="Custom domain"
        placeholder="status.shop.example"
        hint={
          stored?.domain === undefined || stored.draft === true || stored.domain !== page.domain ? (
            'Point its DNS record at this server'
          ) : (
            <Certificate page={page.id} />
          )
        }
        value={page.domain ?? ''}
        onValue={(text) => change({ domain: text.trim().toLowerCase() })}
      />
    </Folded>
  );
}

function Embedding({ page, id, change }: OptionsProps) {
  const { embedOrigins = [], domain } = page;
  // The text as typed keeps its unfinished line.
  const [typed, setTyped] = useState('');
  const isCurrent = readSites(typed).join() === embedOrigins.join();
  const path = served(pagePath({ ...page, id }));
  const url = domain === undefined ? location.origin + path : `https://${domain}/`;
  const edit = (text: string): void => {
    const sites = readSites(text);
    setTyped(text);
    change({ embedOrigins: sites.length === 0 ? undefined : sites });
  };
  return (
    <Folded title="Embed in another site" note={embedOrigins.length > 0 && 'on'}>
      <TextArea
        label="Sites that may embed this page"
        hint="One per line, such as https://shop.example"
        rows={2}
        value={isCurrent ? typed : embedOrigins.join('\n')}
        onValue={edit}
      />
      {embedOrigins.length > 0 && (
        <p className="hint">
          Paste this there:{' '}
          <code>{`<iframe src="${url}" title="Status" width="100%" height="600"></iframe>`}</code>
        </p>
      )}
    </Folded>
  );
}

function Certificate({ page }: { readonly page: string }) {
  const { data } = useResource(route('/v1/status-pages/{id}/certificate', { id: page }), {
    everyMs: 15_000,
  });
  if (data === null) return null;
  const { state, expiresAt, error } = data;
  if (state === 'unmanaged')
    return 'This server orders no certificates: point the name at a TLS proxy';
  if (state === 'pending') return 'Ordering its certificate…';
  return (
    <>
      {state === 'issued' && expiresAt !== null && (
        <>
          Certificate valid until <Moment at={expiresAt} />.{' '}
        </>
      )}
      {error !== null && `The last order failed and will be retried: ${error}`}
    </>
  );
}

function describeListing(page: StatusPage): string {
  const list = served('/status');
  switch (readVisibility(page)) {
    case 'public':
      return `${page.draft === true ? 'Once published, it' : 'It'} is listed at ${list}, where anyone can see its title and open it.`;
    case 'link':
      return `It is not listed at ${list}. Anyone who knows its address can open it.`;
    default:
      return `It is not listed at ${list}.`;
  }
}

function Access({ page, id, client, stored, change }: OptionsProps) {
  const { access = 'public', password } = page;
  const hasPassword = stored?.access === 'password';
  const isRestricted = access !== 'public' && (access !== stored?.access || password !== undefined);
  return (
    <>
      <div className="form-grid">
        {stored === null && (
          <Field
            label="Address"
            placeholder={id}
            hint={served(pagePath({ linkKey: '…', ...page, id }))}
            value={page.id}
            onValue={(text) => change({ id: text })}
          />
        )}
        <ClientSelect
          hint="A client’s page shows only that client’s monitors."
          value={client}
          onValue={(chosen) => change({ client: chosen })}
        />
        <Select
          label="Visible to"
          hint={describeListing(page)}
          value={readVisibility(page)}
          options={optionsOf(VISIBILITIES)}
          onValue={(chosen) => change(changeVisibility(chosen))}
        />
        {access === 'password' && (
          <Field
            label="Password"
            type="password"
            autoComplete="new-password"
            minLength={8}
            required={!hasPassword}
            placeholder={hasPassword ? 'saved; type to replace' : 'at least 8 characters'}
            value={password ?? ''}
            onValue={(text) => change({ password: text })}
          />
        )}
      </div>
      {isRestricted && stored?.updates !== undefined && (
        <p className="warn">Saving this removes all current subscribers.</p>
      )}
    </>
  );
}

function Updates({ page, change }: OptionsProps) {
  const { data } = useAll('/v1/channels', 500);
  const senders = (data ?? [])
    .filter(({ type }) => type === 'email')
    .map(({ id, name = id }) => [id, `On, through the channel “${name}”`] as const);
  const { channel = '', webhooks = false } = page.updates ?? {};
  const set = (by: string, hasWebhooks: boolean): void => {
    const updates = { ...(by === '' ? {} : { channel: by }), webhooks: hasWebhooks };
    change({ updates: by === '' && !hasWebhooks ? undefined : updates });
  };
  return (
    <Folded title="Subscriptions" note={page.updates === undefined ? 'off' : 'on'}>
      <Select<string>
        label="Updates by email"
        value={channel}
        options={[['', senders.length === 0 ? 'Add an email channel first' : 'Off'], ...senders]}
        onValue={(by) => set(by, webhooks)}
      />
      <div className="boxes">
        <Checkbox
          label="Updates by Slack and webhook"
          checked={webhooks}
          onCheck={(isOn) => set(channel, isOn)}
        />
      </div>
    </Folded>
  );
}
