/** Why a check failed in one region, and how to allow a target that the agent may not probe. */
import type { Result } from '@trustmonitor/protocol';
import { useIsDemo } from '../api/demo.ts';

/** As the agent's guard words it. */
const FORBIDDEN = /^([\da-f.:]+) is an? \w+ address/;

export function FailureDetail({ failure }: { readonly failure: NonNullable<Result['failure']> }) {
  const address =
    failure.class === 'blocked_target' ? FORBIDDEN.exec(failure.detail)?.[1] : undefined;
  if (address === undefined) return <span className="muted">{failure.detail}</span>;
  return <Forbidden detail={failure.detail} address={address} />;
}

function Forbidden({ detail, address }: { readonly detail: string; readonly address: string }) {
  if (useIsDemo()) {
    return (
      <span className="muted">
        {detail}, which the demo may not check. End the demo, on the overview, to check it.
      </span>
    );
  }
  return (
    <span className="muted">
      {detail}, which this agent may not check. To allow it, add <code>{address}</code> to{' '}
      <code>TM_ALLOW_TARGETS</code> and restart the agent. The setting is in <code>agent.env</code>;
      for an agent on the server, in <code>server.env</code> or the environment of the container or
      of <code>up</code>.
    </span>
  );
}
