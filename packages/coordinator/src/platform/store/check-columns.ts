/**
 * What `decodeCheck` says about a stored check, as SQL on `monitor_revision r`. No other SQL knows how a check is spelled.
 *
 * These are expressions and not stored columns, because the previous release writes revisions too.
 */
import { BUILT_IN_PLUGINS, BUILT_IN_PREFIX, PUSHED_CHECK_TYPES } from '@trustmonitor/protocol';

/** Only for messages to receivers, in which a release has put it. A composite's is `heartbeat`. */
export const SIGNED_TYPE = `r.definition #>> '{check,type}'`;

const PLUGIN = `r.definition #>> '{check,plugin,name}'`;

/** The same as `CHECK_TYPE = 'composite'`, but indexed. Null for a check that takes no pings. */
export const IS_COMPOSITE = 'is_composite(r.definition)';

export const CHECK_TYPE = `(case ${PLUGIN}
  ${[...BUILT_IN_PLUGINS].map(([name, type]) => `when '${name}' then '${type}'`).join(' ')}
  else case when ${IS_COMPOSITE} then 'composite' else ${SIGNED_TYPE} end end)`;

/** Whether agents probe it. No pushed type is signed as a probed one, so the cheaper type will do. */
export const IS_PROBED = `(${SIGNED_TYPE} not in ('${PUSHED_CHECK_TYPES.join(`', '`)}'))`;

/** A composite's rule, or null. It is `json`, because `jsonb` would reorder its keys, and fail on some escapes. */
export const COMPOSITE_RULE = `(case when ${IS_COMPOSITE} then r.definition #>> '{check,assertions,0,value}' end)::json`;

/** A heartbeat's period or schedule, and its limits. Null for any other type. */
export const HEARTBEAT = `(case when ${IS_COMPOSITE} then null else r.definition #> '{check,heartbeat}' end)`;

/** Its URL or host. That of a service has no login. */
export const ADDRESS = `coalesce(r.definition #>> '{check,url}', r.definition #>> '{check,host}',
  case when starts_with(${PLUGIN}, '${BUILT_IN_PREFIX}') then
    (select regexp_replace(value, '(?<=//).*@', '') from jsonb_each_text(r.definition #> '{check,plugin,arguments}')
      where key like '%-url' limit 1) end)`;
