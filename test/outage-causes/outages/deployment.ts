import type { Outage, Stage } from '../support/stage.ts';

/** Records a deployment, then starts the outage. */
const release = (id: string, begin: Outage['begin']): Outage => ({
  id,
  truth: new RegExp(`^the deployment of ${id} 2 `),
  prepare: (stage) => stage.deploy(),
  begin,
});
const crash = ({ site }: Stage): void => site.stopApplication();
const APPLICATION = /^a server behind nginx$/;

export const DEPLOYMENT: readonly Outage[] = [
  release('release-throws', ({ site }) => site.answer(500, '')),
  release('release-crashes', crash),
  release('release-stops-nginx', ({ site }) => site.stopNginx()),
  release('release-loses-route', ({ site }) => site.configure('return 404;')),
  release('release-redirect-loop', ({ site }) => site.configure('return 302 /health;')),
  release('release-deadlocks', ({ site }) => site.hang()),
  release('release-with-new-certificate', ({ site }) => {
    site.renew();
    site.answer(500, '');
  }),
  {
    id: 'crash-long-after-release',
    truth: APPLICATION,
    prepare: (stage) => stage.deploy({ secondsAgo: 1_200 }),
    begin: crash,
  },
  {
    id: 'crash-beside-other-release',
    truth: APPLICATION,
    prepare: (stage) => stage.deploy({ service: 'billing' }),
    begin: crash,
  },
];
