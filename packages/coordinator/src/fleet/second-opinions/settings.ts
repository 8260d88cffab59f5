/** The settings of borrowed places. */
import { given, httpUrl, valueOf, type Environment } from '../../platform/runtime/environment.ts';
import { invalid } from '../../platform/runtime/setting-problem.ts';

export interface BorrowedSettings {
  /** Null: the API switches it. */
  readonly globalping: boolean | null;
  readonly globalpingUrl: string;
  readonly globalpingToken: string | null;
  /** Private networks and names that count as public. */
  readonly targets: readonly string[];
}

const TARGET = /^(?:[0-9a-f.:]+\/\d{1,3}|[0-9a-f.]*:[0-9a-f.:]*|(?:\*\.)?[\w-]+(?:\.[\w-]+)*)$/i;

export function readBorrowedSettings(env: Environment): BorrowedSettings {
  const switched = given(env, 'TM_GLOBALPING');
  if (switched !== undefined && switched !== 'on' && switched !== 'off') {
    throw invalid('TM_GLOBALPING', `is "${switched}", not on or off`);
  }
  const targets = (given(env, 'TM_BORROWED_TARGETS') ?? '').split(/[\s,]+/).filter(Boolean);
  const odd = targets.find((target) => !TARGET.test(target));
  if (odd !== undefined) {
    throw invalid(
      'TM_BORROWED_TARGETS',
      `has "${odd}", not a network such as 10.0.0.0/8 or a name`,
    );
  }
  return {
    globalping: switched === undefined ? null : switched === 'on',
    globalpingUrl: httpUrl('TM_GLOBALPING_URL', valueOf(env, 'TM_GLOBALPING_URL')),
    globalpingToken: given(env, 'TM_GLOBALPING_TOKEN') ?? null,
    targets,
  };
}
