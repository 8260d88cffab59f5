/** Line icons, 16 by 16. They are decorative: each has a label beside it. */
const PATHS = {
  overview: 'M2 3h12M2 8h12M2 13h8',
  incident: 'M8 1.8 14.8 13.6H1.2zM8 6v3.6M8 11.6v.2',
  warning: 'M3.5 14V2.500h9L10.500 5.500l2 3h-9',
  slo: 'M2 12a6 6 0 1 1 12 0M8 12l3-4.5',
  check: 'M8 1.8v2.4M8 11.8v2.4M1.8 8h2.4M11.8 8h2.4M8 5.5a2.5 2.5 0 1 0 0 5 2.5 2.5 0 0 0 0-5z',
  regions:
    'M8 1.8a6.2 6.2 0 1 0 0 12.4A6.2 6.2 0 0 0 8 1.8zM1.8 8h12.4M8 1.8c4 4 4 8.4 0 12.4M8 1.8c-4 4-4 8.4 0 12.4',
  bell: 'M4 11V7a4 4 0 0 1 8 0v4l1.3 1.500H2.700zM6.7 14.200h2.6',
  bellOff:
    'M4 11V7c0-.8.2-1.500.6-2.100M6.500 3.300A4 4 0 0 1 12 7v2.500M2.700 12.500H11M6.7 14.200h2.6M2.500 2.500l11 11',
  map: 'M1.8 4l4-1.800 4.400 1.800 4-1.800V12l-4 1.800L5.800 12l-4 1.800zM5.800 2.200V12M10.200 4v9.800',
  chevron: 'M5.500 3.500 10 8l-4.500 4.500',
  back: 'M10.500 3.500 6 8l4.500 4.500',
  zoomOut: 'M7 2.200a4.8 4.8 0 1 0 0 9.6 4.8 4.8 0 0 0 0-9.600zM10.5 10.500l3.5 3.5M5 7h4',
  pause: 'M5.500 3.500v9M10.500 3.500v9',
  play: 'M5 3l8 5-8 5z',
  tag: 'M2 2h5.500L14 8.500 8.500 14 2 7.500zM5 5v.01',
  bin: 'M2.500 4h11M6 4V2.500h4V4M4 4l.6 9.500h6.800L12 4',
  maintenance:
    'M13.8 4.200a3.4 3.4 0 0 1-4.5 4.300L4.7 13a1.6 1.6 0 0 1-2.3-2.300l4.6-4.600a3.4 3.4 0 0 1 4.3-4.500L9.2 3.800l.3 2.3 2.2.3z',
  log: 'M8 1.8v4M8 5.8 4 10M8 5.800l4 4.200M4 10v4M12 10v4M2.5 14h3M10.5 14h3',
  phone: 'M5 1.500h6a1 1 0 0 1 1 1v11a1 1 0 0 1-1 1H5a1 1 0 0 1-1-1v-11a1 1 0 0 1 1-1zM7 12h2',
  people:
    'M6 2.500a2.500 2.500 0 1 0 0 5 2.500 2.500 0 0 0 0-5zM1.500 13.500a4.500 4 0 0 1 9 0M10.500 2.800a2.400 2.400 0 0 1 0 4.400M12.200 9.900a4 4 0 0 1 2.300 3.600',
  settings: 'M2 4.500h7M12 4.500h2M2 11.500h2M7 11.500h7M10.5 3v3M5.5 10v3',
  leave: 'M6.5 2H3v12h3.500M7 8h7M11 5l3 3-3 3',
  menu: 'M2 4h12M2 8h12M2 12h12',
  search: 'M7 2.200a4.8 4.8 0 1 0 0 9.6 4.8 4.8 0 0 0 0-9.600zM10.5 10.500l3.5 3.5',
  tick: 'M3 8.5 6.5 12 13 4.5',
  plus: 'M8 2.500v11M2.5 8h11',
  seal: 'M8 1.500l5.5 2v4.500c0 3.3-2.4 5.5-5.5 6.5-3.1-1-5.5-3.2-5.5-6.500V3.500zM5.5 8l1.8 1.8 3.3-3.6',
  screen: 'M1.8 2.8h12.4v8H1.8zM5.5 13.5h5M8 10.8v2.7',
  report: 'M3.5 1.8h6l3 3v9.4h-9zM6 11.5V9.5M8 11.5v-5M10 11.5v-3',
  flapping: 'M1.5 11.5h2.500v-7h4v7h4v-7h2.500',
  pulse: 'M1.5 8.500h3L6.500 3l3 10 2-4.500h3',
  folder: 'M1.8 3.500h4.400l1.500 1.800h6.500v7.200H1.800z',
  download: 'M8 2v8M5 7.5 8 10.500l3-3M2.5 13.500h11',
} as const;

export type IconName = keyof typeof PATHS;

export function Icon({ name }: { readonly name: IconName }) {
  return (
    <svg className="icon" width="16" height="16" viewBox="0 0 16 16" aria-hidden="true">
      <path d={PATHS[name]} />
    </svg>
  );
}

/** The icon of a type of monitor, channel or source. A type without one gets a bell. */
export function Logo({ type }: { readonly type: string }) {
  return <span className={`logo logo-${type}`} aria-hidden="true" />;
}
