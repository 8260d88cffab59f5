/** Asks somebody who has just joined how alerts should reach them. */
import { createContext, useContext } from 'react';
import { lazyPart } from '../parts/lazy.tsx';
import { useMay, useSession } from '../session.tsx';

const OwnChannels = lazyPart(
  async () => (await import('../on-call/own-channels.tsx')).OwnChannels,
  null,
);

/** Closes the question; null for everybody else. */
export const JustJoined = createContext<(() => void) | null>(null);

export function NewcomerChannels() {
  const [dismiss, { user }, mayRespond] = [
    useContext(JustJoined),
    useSession(),
    useMay('incidents:write'),
  ];
  return (
    dismiss !== null && user !== undefined && mayRespond && <OwnChannels onDismiss={dismiss} />
  );
}
