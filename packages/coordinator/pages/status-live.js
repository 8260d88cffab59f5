// Shows local times, refreshes the page every 30 s while it is visible, and says when it is old.
// Without this times are in UTC, and the page has to be reloaded.
const EVERY_MS = 30_000;
const ANSWER_MS = 15_000;
const MAX_AGE_MS = 300_000;
const MAX_FAILURES = 2;
// The server puts in the sentence in the page's language.
const LAST_KNOWN = '{lastKnown}';
// An English page leaves the format to the visitor's browser.
const { lang } = document.documentElement;
const formatOf = (options) =>
  new Intl.DateTimeFormat(lang === 'en' ? undefined : lang, {
    numberingSystem: 'latn',
    ...options,
  });
const DATE = { day: 'numeric', month: 'short' };
const TIME = { hour: '2-digit', minute: '2-digit' };
const MOMENT = formatOf({ ...DATE, ...TIME });
const CLOCK = formatOf(TIME);
// The foot names the zone once for all times.
const ZONED = formatOf({ ...DATE, ...TIME, timeZoneName: 'short' });
// A day comes as a date of the page's zone, and is not converted.
const DAY = formatOf({ ...DATE, timeZone: 'UTC' });

function chooseFormat(time, at) {
  if (time.dateTime === '') return DAY;
  if (time.closest('.colophon, .outdated')) return ZONED;
  // The day goes without saying for the end of maintenance that began on it, and in today's incident.
  const start = time.matches('.planned small > time + time') && time.previousElementSibling;
  const known = start ? new Date(start.dateTime) : time.closest('.now, .ongoing') && new Date();
  return known?.toDateString() === at.toDateString() ? CLOCK : MOMENT;
}

function localise() {
  for (const time of document.querySelectorAll('main time')) {
    const at = new Date(time.dateTime || time.textContent);
    time.title = time.textContent;
    time.textContent = chooseFormat(time, at).format(at);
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

const readShownAt = () => document.querySelector('.colophon time')?.dateTime ?? '';
// The page's age is never read from the visitor's clock, which may be wrong. That only tells how much time has passed.
let known = { at: readShownAt(), sinceMs: Date.now() };
let failures = 0;
let isOld = false;

// Returns the page's age in ms, by the clock of the server or cache that has answered.
async function refresh() {
  const signal = AbortSignal.timeout(ANSWER_MS);
  const response = await fetch(location.href, { cache: 'no-cache', signal });
  const parsed = new DOMParser().parseFromString(await response.text(), 'text/html');
  const [next, now] = [parsed.querySelector('main'), document.querySelector('main')];
  if (!response.ok || !next?.querySelector('.colophon')) throw new Error('no status page');
  if (next.innerHTML !== shown) {
    shown = next.innerHTML;
    now.replaceWith(document.adoptNode(next));
    for (const [id, isOpen] of chosen) document.getElementById(id)?.toggleAttribute('open', isOpen);
    localise();
  }
  const at = readShownAt();
  if (at !== known.at) known = { at, sinceMs: Date.now() };
  // Some caches write their own Date. Others keep the server's, and add an Age.
  const { headers } = response;
  const datedMs = Date.parse(headers.get('date')) - Date.parse(at);
  return Math.max(datedMs || 0, Number(headers.get('age')) * 1_000 || 0);
}

// The style sheet takes the green out of everything below the note. The server writes its own while its database is away.
function showAge() {
  if (!isOld) document.querySelector('.outdated[role]')?.remove();
  const time = document.querySelector('.colophon time');
  if (!isOld || time === null || document.querySelector('.outdated')) return;
  const note = Object.assign(document.createElement('p'), { className: 'outdated' });
  const [before, after] = LAST_KNOWN.split('{time}');
  note.setAttribute('role', 'alert');
  note.append(before, time.cloneNode(true), after);
  document.querySelector('main').prepend(note);
}

async function renew() {
  if (document.hidden) return;
  const ageMs = await refresh().catch(() => null);
  failures = ageMs === null ? failures + 1 : 0;
  const isStuck = failures >= MAX_FAILURES || Date.now() - known.sinceMs > MAX_AGE_MS;
  isOld = isStuck || (ageMs === null ? isOld : ageMs > MAX_AGE_MS);
  showAge();
}

void renew();
setInterval(renew, EVERY_MS);
document.addEventListener('visibilitychange', renew);
