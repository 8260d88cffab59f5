/** What a world's targets are owed at one moment, as the manual says it. */
import type { Watched } from './configure.ts';
import type { Episodes } from './episodes.ts';
import type { Target } from './night.ts';
import { listInboxes } from './people.ts';

const TO_WAKE = { wakes: 2, rings: 1, chats: 0, missing: 0, pages: 0 };

/** Any other alert, such as a warning, is a problem apart. */
export const isOutage = ({ facts = {} }: Watched): boolean =>
  facts.kind === undefined || facts.regionsDown !== undefined;

/** Also notes in each target whether it has ever had quiet hours. */
export function describeTargets(
  targets: ReadonlyMap<string, Watched>,
  episodes: Episodes,
  {
    atMs,
    shift,
    isDay,
  }: { readonly atMs: number; readonly shift: number; readonly isDay: boolean },
): Target[] {
  const members = new Set(targets.values().flatMap((one) => one.members));
  const isMuted = ({ silencedUntilMs = 0, planned = false }: Watched): boolean =>
    atMs < silencedUntilMs || planned;
  // An alert of several monitors is held as its only unmuted one is.
  const listNeeds = ({ needs, about = [] }: Watched): readonly string[] => {
    const [only, ...others] = about.map((id) => targets.get(id)!).filter((one) => !isMuted(one));
    return only === undefined || others.length > 0 ? needs : [...needs, ...only.needs];
  };
  return [...targets.values()].map((one) => {
    const { id, facts, hasOwnAlerts, isDrained, isQuietBelowCritical = false, about = [id] } = one;
    const isQuiet = one.isQuiet === true || (isQuietBelowCritical && facts?.severity !== undefined);
    const ofTree = isDay ? 'chats' : isQuiet ? 'missing' : one.route;
    const route = isDrained ? 'missing' : hasOwnAlerts ? 'rings' : ofTree;
    one.holdsRecovery ||= isQuiet || (isQuietBelowCritical && members.has(id));
    return {
      ...one,
      needs: listNeeds(one),
      toWake: TO_WAKE[route],
      inboxes: listInboxes(route, shift),
      isMuted: about.every((each) => isMuted(targets.get(each)!)),
      isWarning: !isOutage(one),
      isFlapping: episodes.isFlapping(id, atMs),
      hasPager: !hasOwnAlerts && listInboxes(one.route, 0).has('pager'),
      regions: facts?.regionsDown,
    };
  });
}
