/**
 * Derives ids from names, deterministically, so that a monitor without an explicit id keeps the same
 * one.
 *
 * A name in Latin letters maps directly. Other scripts would leave only digits and stray letters,
 * which collide, so a digest of the whole name is added.
 */
const MAX_LENGTH = 63;
const DIGEST_LENGTH = 10;

/** Non-Latin letters and flags, which distinguish names but are lost in a slug. */
const LOST = /(?!\p{Script=Latin}|\p{Script=Common})\p{L}|\p{Regional_Indicator}/u;

/** Whether an id made from the name would be unreadable, as that of `東京`. */
export const needsDigest = (name: string): boolean =>
  latinOf(name, MAX_LENGTH) === '' || LOST.test(name);

/** `Checkout API (EU)` becomes `checkout-api-eu`; `Магазин` becomes `id-` and ten characters. */
export function slugOf(name: string): string {
  if (!needsDigest(name)) return latinOf(name, MAX_LENGTH);
  const rest = latinOf(name, MAX_LENGTH - DIGEST_LENGTH - 1);
  return `${rest === '' ? 'id' : rest}-${digestOf(name)}`;
}

/** Latin letters that Unicode does not split into a plain letter and an accent. */
const SPELLINGS: Readonly<Record<string, string>> = {
  ß: 'ss',
  æ: 'ae',
  œ: 'oe',
  ø: 'o',
  ł: 'l',
  đ: 'd',
  ð: 'd',
  þ: 'th',
  ħ: 'h',
  ı: 'i',
};

/**
 * The id of something new that is stored with its id: `Café München` becomes `cafe-munchen`. `slugOf`
 * splits a word at an accent, and must keep doing so, because files refer to the ids that it derives.
 */
export const newIdOf = (name: string): string =>
  slugOf(
    name
      .normalize('NFD')
      .replace(
        /(\p{Script=Latin})\p{M}*/gu,
        (_, letter: string) => SPELLINGS[letter.toLowerCase()] ?? letter,
      )
      .normalize('NFC'),
  );

/** FNV-1a (64 bit) of the name, however its characters are composed, spaced and capitalised. */
function digestOf(name: string): string {
  let hash = 0xcbf29ce484222325n;
  for (const character of name.normalize('NFKC').toLowerCase().trim().replace(/\s+/gu, ' ')) {
    hash = BigInt.asUintN(64, (hash ^ BigInt(character.codePointAt(0) ?? 0)) * 0x100000001b3n);
  }
  return hash.toString(32).padStart(13, '0').slice(-DIGEST_LENGTH);
}

/** The id that earlier releases derived from the name; null if it is the same. */
export function earlierSlugOf(name: string): string | null {
  const latin = latinOf(name, MAX_LENGTH);
  return latin === '' || latin === slugOf(name) ? null : latin;
}

function latinOf(name: string, maxLength: number): string {
  return name
    .normalize('NFKD')
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, '-')
    .replace(/^-+|-+$/g, '')
    .slice(0, maxLength)
    .replace(/-+$/, '');
}
