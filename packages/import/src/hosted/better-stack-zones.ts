/** The names in Rails' ActiveSupport::TimeZone that are not the city of a zone as Node.js lists it. */
const OTHER_NAMES: Readonly<Record<string, readonly string[]>> = {
  'Africa/Algiers': ['West Central Africa'],
  'Africa/Johannesburg': ['Pretoria'],
  'America/Chicago': ['Central Time (US & Canada)'],
  'America/Denver': ['Mountain Time (US & Canada)'],
  'America/Godthab': ['Greenland'],
  'America/Guatemala': ['Central America'],
  'America/Guyana': ['Georgetown'],
  'America/Halifax': ['Atlantic Time (Canada)'],
  'America/Indiana/Indianapolis': ['Indiana (East)'],
  'America/Juneau': ['Alaska'],
  'America/Lima': ['Quito'],
  'America/Los_Angeles': ['Pacific Time (US & Canada)'],
  'America/Mexico_City': ['Guadalajara'],
  'America/New_York': ['Eastern Time (US & Canada)'],
  'America/Phoenix': ['Arizona'],
  'America/Regina': ['Saskatchewan'],
  'America/Sao_Paulo': ['Brasilia'],
  'America/St_Johns': ['Newfoundland'],
  // Rails 6 has Dhaka, which is an hour ahead of Kazakhstan.
  'Asia/Almaty': ['Astana'],
  'Asia/Bangkok': ['Hanoi'],
  'Asia/Chongqing': ['Chongqing'],
  'Asia/Colombo': ['Sri Jayawardenepura'],
  'Asia/Karachi': ['Islamabad'],
  'Asia/Kathmandu': ['Kathmandu'],
  'Asia/Kolkata': ['Chennai', 'Kolkata', 'Mumbai', 'New Delhi'],
  'Asia/Muscat': ['Abu Dhabi'],
  'Asia/Rangoon': ['Rangoon'],
  'Asia/Shanghai': ['Beijing'],
  'Asia/Tokyo': ['Osaka', 'Sapporo'],
  'Asia/Yekaterinburg': ['Ekaterinburg'],
  'Atlantic/Cape_Verde': ['Cape Verde Is.'],
  'Atlantic/South_Georgia': ['Mid-Atlantic'],
  'Australia/Melbourne': ['Canberra'],
  'Etc/GMT+12': ['International Date Line West'],
  'Europe/Kiev': ['Kyiv'],
  'Europe/London': ['Edinburgh'],
  'Europe/Moscow': ['St. Petersburg'],
  'Europe/Zurich': ['Bern'],
  'Pacific/Apia': ['Samoa'],
  'Pacific/Auckland': ['Wellington'],
  'Pacific/Chatham': ['Chatham Is.'],
  'Pacific/Fakaofo': ['Tokelau Is.'],
  'Pacific/Guadalcanal': ['Solomon Is.'],
  'Pacific/Honolulu': ['Hawaii'],
  'Pacific/Majuro': ['Marshall Is.'],
  'Pacific/Midway': ['Midway Island'],
  'Pacific/Noumea': ['New Caledonia'],
  'Pacific/Pago_Pago': ['American Samoa'],
  'Pacific/Tongatapu': ["Nuku'alofa"],
};

/** Better Stack uses the names of Rails, most of which are the city of an IANA zone. */
export function ianaZone(name: string): string | undefined {
  if (name === 'UTC' || name.includes('/')) return name;
  const city = `/${name.replaceAll(' ', '_')}`;
  return (
    Object.entries(OTHER_NAMES).find(([, names]) => names.includes(name))?.[0] ??
    Intl.supportedValuesOf('timeZone').find((zone) => zone.endsWith(city))
  );
}
