/** The vendors whose feeds have a format of their own, by the addresses of their pages. */

const ADDRESSES = {
  // The RSS feeds of single services are plain feeds.
  aws: /^(?:health|status)\.aws\.amazon\.com\/(?!rss\/)/,
  azure:
    /^(?:(?:rssfeed\.)?azure\.status\.microsoft\/|status\.azure\.com\/|azure\.microsoft\.com\/(?:[a-z-]+\/)?status)/,
  googleCloud: /^status\.cloud\.google\.com\//,
  googleWorkspace:
    /^(?:(?:www\.)?google\.com\/appsstatus|workspace\.google\.com\/(?:status|dashboard)\b)/,
  heroku: /^status\.heroku\.com\//,
  herokuOnTrust: /^status\.salesforce\.com\/products\/heroku\b/,
  slack: /^(?:(?:www\.)?slack-status|status\.slack)\.com\//,
};
export type KnownVendor = keyof typeof ADDRESSES;

export function findKnownVendor(url: string): KnownVendor | null {
  const address = `${url.toLowerCase().replace(/^https?:\/\/|\?.*/g, '')}/`;
  const names = Object.keys(ADDRESSES) as KnownVendor[];
  return names.find((name) => ADDRESSES[name].test(address)) ?? null;
}
