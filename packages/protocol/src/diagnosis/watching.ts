/** Findings about whether an outage would be notified. Pure. */
import type { HealthResource } from '../api/network.ts';
import type { NoticeResource } from '../api/notices.ts';
import { fail, ok, warn, type Finding } from './finding.ts';

/** Every open notice is a finding too, except those that the list of gaps has. */
export function examineWatching(
  { checks }: Pick<HealthResource, 'checks'>,
  notices: readonly Pick<NoticeResource, 'topic' | 'detail'>[],
): Finding[] {
  const runbook = (topic: string): string => `see /runbooks/${topic}.md on the server`;
  return [
    ...checks
      .filter(({ name }) => name === 'watching')
      .map((check) =>
        check.ok
          ? ok('watching', check.detail)
          : fail('watching', check.detail, runbook('selfcheck.failing')),
      ),
    ...notices
      .filter(({ topic }) => topic !== 'paging.gap')
      .map(({ topic, detail }) =>
        (topic === 'resource.exhausted' ? fail : warn)(topic, detail, runbook(topic)),
      ),
  ];
}
