/** The grade that an incident's evidence would have now. */
import { computeGrade, networkBasis, type Grade } from '@trustmonitor/evidence';
import type { KeyRings } from '../../core/keys/keyrings.ts';

interface Deps {
  readonly keyRings: KeyRings;
  readonly lastResort: { readonly machines: ReadonlyMap<string, string> };
  readonly settings: { readonly timestampUrls: readonly string[] };
}

/** As a reader sees it who pins nothing but the root, like `verify` by default. */
export function networkGrade({ keyRings, lastResort: { machines }, settings }: Deps): Grade {
  const basis = networkBasis(keyRings.ring, { authorities: [], machines });
  return computeGrade({ ...basis, hasUnreadStamps: settings.timestampUrls.length > 0 });
}
