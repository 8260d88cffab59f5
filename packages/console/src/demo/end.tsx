/** Ends the demo: the server restarts with its own agent, and without the demo's shop, monitors and regions. */
import { useEffect, useState } from 'react';
import { write, CONFIRMED } from '../api/client.ts';
import { useResource } from '../api/resource.ts';
import { ActionButton } from '../parts/act.tsx';
import { Dialog } from '../parts/dialog.tsx';
import { paths } from '../routes.ts';

export function EndDemoDialog({ onClose }: { readonly onClose: () => void }) {
  const [attempt, setAttempt] = useState(0);
  const end = () =>
    write('POST', '/v1/demo/end', undefined, CONFIRMED).then(() => setAttempt(attempt + 1));
  return (
    <Dialog className="demo-end" title="End the demo" onClose={onClose}>
      {attempt > 0 ? (
        <Progress key={attempt} retry={end} onClose={onClose} />
      ) : (
        <>
          <p>
            This removes the demo’s shop, its monitors and its three regions. An agent on this
            machine takes over, and may check your private network.
          </p>
          <p>
            Your monitors, channels and accounts stay, and signed evidence still verifies. A monitor
            of yours that checks the shop is paused. The server restarts once.
          </p>
          <div className="actions">
            <ActionButton className="primary" work={end}>
              End the demo
            </ActionButton>
            <button type="button" onClick={onClose}>
              Cancel
            </button>
          </div>
        </>
      )}
    </Dialog>
  );
}

interface ProgressProps {
  readonly retry: () => Promise<void>;
  readonly onClose: () => void;
}

function Progress({ retry, onClose }: ProgressProps) {
  const { data: demo, reload } = useResource('/v1/demo', { isCached: false });
  const isOver = demo?.state === 'ended' || demo?.state === 'failed';
  useEffect(() => {
    const timer = isOver ? undefined : setInterval(reload, 1_000);
    return () => clearInterval(timer);
  }, [isOver, reload]);
  if (!isOver) return <p role="status">The server is restarting without the demo…</p>;
  const hasEnded = demo.state === 'ended';
  return (
    <>
      <div role="status">
        {hasEnded && <p>The demo has ended. This machine’s own agent now runs your checks.</p>}
        {demo.notes.map((note) => (
          <p key={note}>{note}</p>
        ))}
      </div>
      <div className="actions">
        {hasEnded ? (
          <a className="button primary" href={paths.overview}>
            Show monitors
          </a>
        ) : (
          <>
            <ActionButton className="primary" work={retry}>
              Try again
            </ActionButton>
            <button type="button" onClick={onClose}>
              Close
            </button>
          </>
        )}
      </div>
    </>
  );
}
