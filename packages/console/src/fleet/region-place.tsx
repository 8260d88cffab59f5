/** Shows and edits a region's location on the map. */
import { route } from '@trustmonitor/client';
import type { RegionResource } from '@trustmonitor/protocol';
import { useState } from 'react';
import { remove, write, CONFIRMED } from '../api/client.ts';
import { ActionButton } from '../parts/act.tsx';
import { Field } from '../parts/field.tsx';
import { ActionForm, Submit } from '../parts/form.tsx';
import { useMay } from '../session.tsx';

export interface RegionProps {
  readonly region: RegionResource;
  readonly reload: () => void;
}

export function RegionPlace({ region, reload }: RegionProps) {
  const mayWrite = useMay('agents:write');
  const { location } = region;
  if (!mayWrite) return <p className="muted">{wordsOf(location)}</p>;
  return (
    <details className="region-place">
      <summary>{wordsOf(location)}</summary>
      <PlaceForm region={region} reload={reload} />
    </details>
  );
}

function wordsOf(location: RegionResource['location']): string {
  if (location === null) return 'Not on the map: location unknown';
  const { latitude, longitude, source } = location;
  const north = `${Math.abs(latitude).toFixed(1)}° ${latitude < 0 ? 'S' : 'N'}`;
  const east = `${Math.abs(longitude).toFixed(1)}° ${longitude < 0 ? 'W' : 'E'}`;
  return `On the map at ${north}, ${east}${source === 'name' ? ', inferred from its name' : ''}`;
}

function PlaceForm({ region: { region, location }, reload }: RegionProps) {
  const [latitude, setLatitude] = useState(String(location?.latitude ?? ''));
  const [longitude, setLongitude] = useState(String(location?.longitude ?? ''));
  const at = route('/v1/regions/{region}/location', { region });
  const submit = async (): Promise<void> => {
    await write('PUT', at, { latitude: Number(latitude), longitude: Number(longitude) });
    reload();
  };
  const number = { type: 'number', step: 'any', required: true, inputMode: 'decimal' } as const;
  return (
    <ActionForm className="form-row" work={submit}>
      <Field
        {...number}
        label="Latitude"
        min={-90}
        max={90}
        value={latitude}
        onValue={setLatitude}
        hint="North is positive"
      />
      <Field
        {...number}
        label="Longitude"
        min={-180}
        max={180}
        value={longitude}
        onValue={setLongitude}
        hint="East is positive"
      />
      <Submit className="">Set location</Submit>
      {location?.source === 'set' && (
        <ActionButton className="quiet" work={() => remove(at, CONFIRMED).then(reload)}>
          Infer from name
        </ActionButton>
      )}
    </ActionForm>
  );
}
