/** The button that opens the Tune dialog, which loads lazily. */
import { route } from '@trustmonitor/client';
import { DAY_MS, isProbed, REPLAYED_DAYS, type MonitorResource } from '@trustmonitor/protocol';
import { useState } from 'react';
import { useFirstPage } from '../api/resource.ts';
import { serverNow } from '../model/server-time.ts';
import { lazyPart } from '../parts/lazy.tsx';
import { useMay } from '../session.tsx';

const TuneDialog = lazyPart(async () => (await import('./tune-dialog.tsx')).TuneDialog);

/** A monitor with so many pages or incidents in a period counts as noisy. */
export const NOISY_FROM = 3;

export function TuneButton({ id, name }: { readonly id: string; readonly name: string }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <button
        type="button"
        aria-haspopup="dialog"
        aria-label={`Tune ${name}`}
        onClick={() => setOpen(true)}
      >
        Tune
      </button>
      {isOpen && <TuneDialog id={id} name={name} onClose={() => setOpen(false)} />}
    </>
  );
}

/** For a monitor's page: renders nothing unless the monitor has been noisy in the days that can be replayed. */
export function TuneIfNoisy({ monitor }: { readonly monitor: MonitorResource }) {
  const { id, name, check } = monitor;
  const isAsked = useMay('incidents:read', monitor) && isProbed(check);
  const newest = useFirstPage(
    isAsked ? route('/v1/incidents', { monitor: id, limit: NOISY_FROM }) : null,
  );
  const since = newest.data?.[NOISY_FROM - 1]?.openedAt;
  const isNoisy = since !== undefined && serverNow() - Date.parse(since) < REPLAYED_DAYS * DAY_MS;
  return isNoisy && <TuneButton id={id} name={name} />;
}
