// Shows local times, and refreshes the page every 30 s while it is visible.
// Without this times are in UTC, and the page has to be reloaded.
const EVERY_MS = 30_000;
// An English page leaves the format to the visitor's browser.
const { lang } = document.documentElement;
const CLOCK = new Intl.DateTimeFormat(lang === 'en' ? undefined : lang, {
  numberingSystem: 'latn',
  day: 'numeric',
  month: 'short',
  hour: '2-digit',
  minute: '2-digit',
  timeZoneName: 'short',
});

function localise() {
  for (const time of document.querySelectorAll('main time')) {
    time.title = time.textContent;
    time.textContent = CLOCK.format(new Date(time.dateTime));
  }
}

// The groups and lists that the visitor has folded or unfolded stay so.
const chosen = new Map();
document.addEventListener('click', ({ target }) => {
  const group = target.closest('details[id] > summary')?.parentElement;
  if (group) chosen.set(group.id, !group.open);
});

// In another site's frame, only the page's own documents open in place: forms and other sites refuse frames.
const FOLDER = new URL('.', document.currentScript.src).href;
document.addEventListener('click', ({ target }) => {
  const link = target.closest('a');
  if (link === null || window.top === window) return;
  if (!link.href.startsWith(FOLDER) || !link.pathname.endsWith('.html')) link.target = '_blank';
});

let shown = document.querySelector('main')?.innerHTML;
localise();

async function renew() {
  if (document.hidden) return;
  const response = await fetch(location.href, { cache: 'no-cache' });
  if (!response.ok) return;
  const parsed = new DOMParser().parseFromString(await response.text(), 'text/html');
  const [next, now] = [parsed.querySelector('main'), document.querySelector('main')];
  if (next === null || now === null || next.innerHTML === shown) return;
  shown = next.innerHTML;
  now.replaceWith(document.adoptNode(next));
  for (const [id, isOpen] of chosen) document.getElementById(id)?.toggleAttribute('open', isOpen);
  localise();
}

setInterval(() => renew().catch(() => undefined), EVERY_MS);
