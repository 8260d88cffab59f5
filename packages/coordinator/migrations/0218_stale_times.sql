-- A steady round writes a sign of life instead of these. 0.7.0 uses their names, so they cannot say it themselves.
comment on column monitor_state.last_round_at is 'May be stale: read current_state(monitor).';
comment on column monitor_state.traced_at is 'May be stale: read current_state(monitor).';
comment on column monitor_state.stands_until is 'May be stale: read current_state(monitor).';
comment on column monitor_state.steady_round is 'May be stale: read current_state(monitor).';
comment on column monitor_state.rotation is 'May be stale: read current_state(monitor).';
comment on column monitor_state.updated_at is 'May be stale: read last_round_at of current_state(monitor).';
