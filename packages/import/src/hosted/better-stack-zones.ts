const US_ZONES: Readonly<Record<string, string>> = {
  'Eastern Time (US & Canada)': 'New York',
  'Central Time (US & Canada)': 'Chicago',
  'Mountain Time (US & Canada)': 'Denver',
  'Pacific Time (US & Canada)': 'Los Angeles',
};

/** Better Stack uses the names of Rails, most of which are the city of an IANA zone. */
export function ianaZone(name: string): string | undefined {
  if (name === 'UTC' || name.includes('/')) return name;
  const city = `/${(US_ZONES[name] ?? name).replaceAll(' ', '_')}`;
  return Intl.supportedValuesOf('timeZone').find((zone) => zone.endsWith(city));
}
