/** The HTML part of an alert's mail: its story in the frame of our other mail. */
import { BUTTON, renderHtml, renderLink, type Letter, type Passage } from './letter.ts';
import { factsWithin, isRecovery, type Link, type Story } from './story.ts';
import { escapeHtml, listLead, oneLine, plainUrl } from './text.ts';

const STATES = { critical: 'failing', error: 'failing', warning: 'warning', info: 'info' } as const;
const SPACED = 'margin:0 8px 8px 0;border:1px solid #1d4f94';
const OTHER_BUTTON = `${BUTTON};background:#fff;color:#1d4f94`;

/** `pictureId` is the content id of the screenshot, if the mail has one. `senderName` heads it, in place of the product's. */
export function renderAlertHtml(story: Story, pictureId?: string, senderName?: string): string {
  const letter: Letter = {
    ...(senderName && { sender: { name: senderName, language: { tag: 'en', dir: 'ltr' } } }),
    title: oneLine(story.title),
    state: isRecovery(story) ? 'resolved' : STATES[story.severity],
    lead: listLead(story).join('\n'),
    preview: oneLine(story.lead),
    facts: factsWithin(story).map(({ label, value, link }) => ({
      label,
      value: oneLine(value),
      ...(link && { link: plainLink(link) }),
    })),
    passages: [renderButtons(story.links), pictureId === undefined ? '' : renderPicture(pictureId)],
  };
  return renderHtml(letter);
}

const plainLink = (link: Link): Link => ({ ...link, url: plainUrl(link.url) });

/** In one row, of which the first stands out. */
function renderButtons(links: readonly Link[]): Passage {
  const buttons = links.map((link, i) =>
    renderLink(plainLink(link), `${i === 0 ? BUTTON : OTHER_BUTTON};${SPACED}`),
  );
  return buttons.length === 0 ? '' : { text: '', html: `<p>${buttons.join(' ')}</p>` };
}

const renderPicture = (id: string): Passage => ({
  text: '',
  html: `<img src="cid:${escapeHtml(id)}" alt="Screenshot of the failure" width="598" style="max-width:100%;height:auto;box-sizing:border-box;border:1px solid #e1e5ea">`,
});
