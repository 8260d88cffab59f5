/** A coordinator of 0.7.0 parses the address of every check that it runs, so the check also holds one that it takes. */
import { parseAddress } from './address.ts';
import { asEarlierParameter } from './parameters.ts';

/** What a type takes since 0.8.0. */
export interface LaterRules {
  /** Each with its values. */
  readonly parameters?: Readonly<Record<string, readonly string[]>>;
  readonly fields?: readonly string[];
  readonly takesSeveralHosts?: boolean;
}

/** `url` has no login, and is returned as it is if 0.7.0 takes it. */
export function toEarlierAddress(url: string, example: string, later: LaterRules = {}): string {
  const [, place = '', query = ''] = /^([^?]*)\??(.*)$/s.exec(url) ?? [];
  const kept = query
    .split('&')
    .flatMap((written) => {
      const [[name, value] = ['', '']] = Object.entries(
        parseAddress(`${place}?${written}`, example).parameters,
      );
      if (Object.hasOwn(later.parameters ?? {}, name)) return [];
      return asEarlierParameter(name, value) ?? written;
    })
    .join('&');
  const first =
    later.takesSeveralHosts === true ? place.replace(/^(\w+:\/\/[^,/]*),[^/]*/, '$1') : place;
  return kept === '' ? first : `${first}?${kept}`;
}
