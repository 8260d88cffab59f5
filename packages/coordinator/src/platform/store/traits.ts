/**
 * Narrows a select of monitors to those that an edit may concern, by the traits of `listTraits` and `listWantedTraits`.
 * Each condition is on `monitor m` and `monitor_revision r`, takes a parameter such as `$1`, and may select too many.
 */
import { COMPOSITE_RULE, IS_COMPOSITE } from './check-columns.ts';

/** The monitor has one of the traits. */
export const hasTrait = (traits: string): string => `(
  '*' = any(${traits}::text[]) or m.id = any(${traits}) or r.definition ->> 'name' = any(${traits})
  or r.definition ->> 'group' = any(${traits})
  or exists (select from jsonb_each_text(r.definition -> 'labels') where value = any(${traits})))`;

/** The `jsonb` holds ids or selectors, and has one of the traits, a pattern or an empty selector. */
const mentions = (json: string, traits: string): string => `(
  jsonb_path_query_array(${json}, 'strict $.**') ?| ${traits}::text[]
  or ${json} @? 'strict $.** ? (@ like_regex "[*]" || @.type() == "object" && !exists(@.*))')`;

/** The monitor is a composite, and one with these traits may be its member. `jsonb` cannot hold every escaped character. */
export const mayInclude = (traits: string): string =>
  `(${IS_COMPOSITE} and case when strpos(${COMPOSITE_RULE}::text, chr(92) || 'u') > 0 then true
     else ${mentions(`(${COMPOSITE_RULE} -> 'members')::jsonb`, traits)} end)`;

/** One with these traits may be among the monitor's dependencies. */
export const mayDependOn = (traits: string): string =>
  `(r.definition -> 'dependsOn' <> '[]' and ${mentions(`(r.definition -> 'dependsOn')`, traits)})`;
