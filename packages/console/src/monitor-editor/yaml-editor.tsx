/** A lazily loaded YAML editor with highlighting and completion. */
import { useEffect, useEffectEvent, useRef } from 'react';
import { usePart } from '../api/resource.ts';
import type { OpenYaml, YamlOptions } from './yaml-view.ts';
import { Loading, ReloadError } from '../parts/basics.tsx';

export function YamlEditor({ label, text, onValue }: YamlOptions) {
  const { data: views, error } = usePart(() => import('./yaml-view.ts'));
  const place = useRef<HTMLDivElement>(null);
  const view = useRef<OpenYaml | null>(null);
  const emit = useEffectEvent(onValue);
  const open = useEffectEvent((host: HTMLElement) =>
    views?.openYaml(host, { label, text, onValue: emit }),
  );
  useEffect(() => view.current?.show(text), [text]);
  useEffect(() => {
    const opened = place.current === null ? undefined : open(place.current);
    if (opened === undefined) return;
    view.current = opened;
    return () => {
      view.current = null;
      opened.close();
    };
  }, [views, label]);
  if (error !== null) return <ReloadError error={error} />;
  return (
    <div className="yaml-view" ref={place}>
      {views === null && <Loading />}
    </div>
  );
}
