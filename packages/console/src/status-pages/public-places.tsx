/** Says on which status pages a monitor is shown, or will be once it is saved. */
import type { PlacesQuery, PublicPlace } from '@trustmonitor/protocol';
import { write } from '../api/client.ts';
import { useLastSeen, useRead } from '../api/resource.ts';
import { Link } from '../navigation.tsx';
import { useSettled } from '../parts/settled.ts';
import { paths } from '../routes.ts';

/** Null asks nothing. */
export function usePlaces(monitor: PlacesQuery | null) {
  const { id, name, group, labels, client } = monitor ?? {};
  const asked = useSettled(monitor ? JSON.stringify({ id, name, group, labels, client }) : '');
  const read = useRead(asked === '' ? null : `places ${asked}`, () =>
    write('POST', '/v1/public-places', JSON.parse(asked) as PlacesQuery),
  );
  return { ...read, data: useLastSeen(read) };
}

interface PlacesProps {
  readonly monitor: PlacesQuery;
  /** In a form. */
  readonly isUnsaved?: boolean;
}

export function PublicPlaces({ monitor, isUnsaved = false }: PlacesProps) {
  const read = usePlaces(monitor);
  const places = read.data?.places;
  return (
    <div role="status">
      {read.error !== null && (
        <p className="warn">Can’t tell whether a status page shows this monitor.</p>
      )}
      {places?.map((place) => (
        <p key={place.page} className={isUnsaved ? 'public-note' : undefined}>
          {audienceOf(place)}{' '}
          <Link to={paths.statusPage(place.page)}>
            <bdi>{place.title}</bdi>
          </Link>
          , under <bdi>{place.group}</bdi>
          {isUnsaved && ', once saved'}.
          {place.notifies && ' Subscribers are notified of its outages.'}
          {place.evidence && !place.draft && ' Its evidence, with the address, can be downloaded.'}
        </p>
      ))}
    </div>
  );
}

function audienceOf({ draft, access }: PublicPlace): string {
  if (draft) return 'On the draft status page';
  return access === 'public' ? 'Public on the status page' : 'Shown on the private status page';
}
