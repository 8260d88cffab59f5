# The gate's built-in rules (docs/gate.md) for Open Policy Agent. Use them as a starting point:
#
#     opa run --server --addr 127.0.0.1:8181 deploy/policy/gate.rego
#     TM_OPA_URL=http://127.0.0.1:8181/v1/data/trustmonitor/gate
#
# `input` is the facts of one decision, with the stage's thresholds under `thresholds`. The coordinator
# allows a deployment only for `allow: true` with no `reasons`. If every reason is also in
# `indeterminate`, a fact is missing, and the outcome is `indeterminate` instead of `refused`.
package trustmonitor.gate

import rego.v1

default allow := false

allow if {
	complete
	count(reasons) == 0
}

reasons contains reason if some reason in indeterminate

# A rule with a missing fact is undefined and gives no reason, so require all facts.
complete if {
	is_string(input.service)
	is_array(input.monitors)
	is_array(input.incidents)
	is_array(input.objectives)
	is_boolean(input.incidentsHeld)
	is_number(input.thresholds.maxOpenIncidents)
	is_number(input.thresholds.minBudgetLeftPpm)
	is_number(input.thresholds.maxBurnRateMilli)
	object.get(input.thresholds, "maxP99Us", "missing") != "missing"
	object.get(input, "latency", "missing") != "missing"
}

indeterminate contains "input: facts are missing" if not complete

# service.monitored: the service has a monitor.
reasons contains sprintf("service.monitored: no monitor of %s is watched", [input.service]) if {
	count(input.monitors) == 0
}

# monitoring.current: every verdict is recent, and no incidents are held.
indeterminate contains "monitoring.current: much of the fleet changed at once: incidents are held back" if {
	input.incidentsHeld
}

indeterminate contains sprintf("monitoring.current: nothing current is known of %s", [monitor.monitor]) if {
	some monitor in input.monitors
	blind(monitor)
}

blind(monitor) if monitor.verdict == null

blind(monitor) if monitor.verdict == "unknown"

blind(monitor) if {
	monitor.verdict == "down"
	not monitor.monitor in {incident.monitor | some incident in input.incidents}
}

blind(monitor) if monitor.decidedMsAgo == null

blind(monitor) if {
	is_number(monitor.decidedMsAgo)
	monitor.decidedMsAgo > monitor.staleAfterMs
}

# incidents.open: no more incidents are open than the stage allows.
reasons contains sprintf("incidents.open: %d open, %d allowed", [
	count(input.incidents),
	input.thresholds.maxOpenIncidents,
]) if {
	count(input.incidents) > input.thresholds.maxOpenIncidents
}

# budget.left: each SLO has enough budget left. Skipped without SLOs.
indeterminate contains sprintf("budget.left: nothing is measured yet for %s", [objective.objective]) if {
	some objective in input.objectives
	objective.budgetLeftPpm == null
}

reasons contains sprintf("budget.left: %d ppm of the budget of %s left", [
	objective.budgetLeftPpm,
	objective.objective,
]) if {
	some objective in input.objectives
	is_number(objective.budgetLeftPpm)
	objective.budgetLeftPpm < input.thresholds.minBudgetLeftPpm
}

# burn.rate: no budget burns too fast. Skipped without SLOs.
indeterminate contains sprintf("burn.rate: nothing is measured yet for %s", [objective.objective]) if {
	some objective in input.objectives
	objective.burnRateMilli == null
}

reasons contains sprintf("burn.rate: %s burns at %d thousandths", [
	objective.objective,
	objective.burnRateMilli,
]) if {
	some objective in input.objectives
	is_number(objective.burnRateMilli)
	objective.burnRateMilli > input.thresholds.maxBurnRateMilli
}

# latency.p99: probes are fast enough. Skipped without a limit, or for heartbeats.
indeterminate contains "latency.p99: no probe succeeded" if {
	is_number(input.thresholds.maxP99Us)
	input.latency.p99Us == null
}

reasons contains sprintf("latency.p99: %d us, at most %d allowed", [
	input.latency.p99Us,
	input.thresholds.maxP99Us,
]) if {
	is_number(input.thresholds.maxP99Us)
	is_number(input.latency.p99Us)
	input.latency.p99Us > input.thresholds.maxP99Us
}

# traffic.errors, traffic.latency: the stage's requests are no worse than those of other stages. The
# p-values are precomputed. Skipped if no agent reads requests.
reasons contains "traffic.errors: more requests fail than of the others" if {
	input.traffic.errorsByChancePpm <= 5000
	input.traffic.own.errors * input.traffic.others.requests >= 1.5 * (input.traffic.others.errors * input.traffic.own.requests)
}

reasons contains "traffic.latency: requests are slower than the others" if {
	is_number(input.traffic.slowByChancePpm)
	input.traffic.slowByChancePpm <= 5000
	input.traffic.slow >= 0.015 * input.traffic.own.requests
}

reasons contains "traffic.latency: requests are slower than allowed" if {
	is_number(input.traffic.overLimitByChancePpm)
	input.traffic.overLimitByChancePpm <= 5000
}

indeterminate contains "traffic.errors: not enough data" if input.traffic.own.requests < 30

indeterminate contains "traffic.errors: not enough data" if input.traffic.others.requests < 30
