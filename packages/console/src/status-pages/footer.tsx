/** The links and the text at the foot of a status page. */
import type { StatusPage } from '@trustmonitor/protocol';
import { Field, TextArea } from '../parts/field.tsx';
import { Folded } from '../parts/fold.tsx';
import { plural } from '../model/words.ts';
import type { PageChanges } from './page-draft.ts';

/** The limit in the schema of a page. */
const MAX_LINKS = 8;

interface FooterProps {
  readonly page: StatusPage;
  readonly change: (changes: PageChanges) => void;
}

export function PageFooter({ page: { links = [], footer = '' }, change }: FooterProps) {
  const set = (all: typeof links): void => change({ links: all.length === 0 ? undefined : all });
  return (
    <Folded title="Links and footer" note={links.length > 0 && plural(links.length, 'link')}>
      {links.map((link, i) => (
        <div key={i} className="page-link">
          <Field
            label={`Text of link ${i + 1}`}
            required
            maxLength={100}
            placeholder="Support"
            value={link.label}
            onValue={(label) => set(links.with(i, { ...link, label }))}
          />
          <Field
            label={`Address of link ${i + 1}`}
            type="url"
            required
            placeholder="https://shop.example/help"
            value={link.url}
            onValue={(url) => set(links.with(i, { ...link, url }))}
          />
          <button
            type="button"
            aria-label={`Remove link ${i + 1}`}
            onClick={() => set(links.toSpliced(i, 1))}
          >
            ×
          </button>
        </div>
      ))}
      {links.length < MAX_LINKS && (
        <p>
          <button type="button" onClick={() => set([...links, { label: '', url: '' }])}>
            Add link
          </button>
        </p>
      )}
      <TextArea
        label="Footer text"
        isProse
        rows={2}
        value={footer}
        onValue={(text) => change({ footer: text })}
      />
    </Folded>
  );
}
