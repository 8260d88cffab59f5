/** A lazily loaded YAML editor with highlighting and completion. */
import { useEffect, useRef } from 'react';
import { usePart } from '../api/part.ts';
import type { OpenYaml, YamlOptions } from '../editor/yaml-view.ts';
import { Loading, ReloadError } from './basics.tsx';

const loadViews = () => import('../editor/yaml-view.ts');

export function YamlEditor({ label, text, onText }: YamlOptions) {
  const { part: views, error } = usePart(loadViews);
  const place = useRef<HTMLDivElement>(null);
  const view = useRef<OpenYaml | null>(null);
  const newest = useRef({ text, onText });
  useEffect(() => {
    newest.current = { text, onText };
    view.current?.show(text);
  }, [text, onText]);
  useEffect(() => {
    if (views === null || place.current === null) return;
    const opened = views.openYaml(place.current, {
      label,
      text: newest.current.text,
      onText: (written) => newest.current.onText(written),
    });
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
