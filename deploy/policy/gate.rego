# The gate's built-in rules (docs/gate.md) for Open Policy Agent. Use them as a starting point:
#
#     opa run --server --addr 127.0.0.1:8181 deploy/policy/gate.rego
#     TM_OPA_URL=http://127.0.0.1:8181/v1/data/trustmonitor/gate
#
# `input` is the facts of one decision, with the stage's thresholds under `thresholds`. The coordinator
# allows a deployment only for `allow: true` with no `reasons`. If every reason is also in
# `indeterminate`, a fact is missing, and the outcome is `indeterminate` instead of `refused`. If they
# also all start with `traffic.`, the command exits with 7. The response must have status 200 and at
# most 256 KiB. A service without monitors is refused without asking OPA.
#
# The facts, whose fields are in packages/protocol/src/evidence-schemas/gate.ts and packages/alerting/src/gate/:
#
#     monitors            each enabled monitor's verdict and its age
#     incidents, logSize  open incidents (also of paused monitors), and the log's size when they were read
#     incidentsHeld       whether a fleet-wide failure is delaying incidents
#     latency             the checks' p99 in the last 30 seconds, or longer until there are 10 samples
#     objectives          each SLO's remaining budget in millionths and burn rate in thousandths, or null
#     pausedObjectives    SLOs whose monitors are all paused
#     requests            the judged requests as `own` and the rest as `others`, with p-values in millionths
#     traffic             fewer such figures; only for a stage with an access log, or with --window
#     checks              in a watch: failed checks beside earlier ones, and the monitors that changed
#     burnsUntil          when the SLOs will burn slowly enough again
#     trafficAlerts       monitors whose traffic assertions are failing
#
# A decision signs the counts, errors and p99 of `requests` as its `traffic`. Their other figures, the last
# three facts and the threshold `maxErrorsPpm` are signed only as far as the rules or reasons name them.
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

indeterminate contains "input: this policy needs a server of 0.10.0 or later" if {
	some name in {"traffic", "requests"}
	input[name]
	not input.requests.speed
}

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

# In a watch, a failure that its monitor did not have before refuses. A flaky monitor must fail more often than it did.
failures(one) := sprintf("%s failed %d of %d checks during the watch, %d of %d before: %s", [
	one.monitor,
	one.failed,
	one.checks,
	one.failedBefore,
	one.checksBefore,
	one.reason,
])

worse(one) if {
	one.checksBefore > 0
	one.failedBefore == 0
}

worse(one) if one.byChancePpm <= 500

doubtful(one) if one.checksBefore == 0

doubtful(one) if one.byChancePpm <= 10000

reasons contains sprintf("monitoring.current: %s", [failures(one)]) if {
	some one in input.checks.failures
	worse(one)
}

indeterminate contains sprintf("monitoring.current: not enough data: %s", [failures(one)]) if {
	some one in input.checks.failures
	doubtful(one)
	not worse(one)
}

indeterminate contains sprintf("monitoring.current: not enough data: %s began to fail intermittently during the watch", [monitor]) if {
	some monitor in input.checks.intermittent
}

# A monitor that was paused, edited or deleted cannot say that all is well.
indeterminate contains sprintf("monitoring.current: not enough data: %s was %s during the watch", [one.monitor, one.change]) if {
	some one in input.checks.changed
}

# incidents.open: no more incidents and traffic alerts are open than the stage allows.
open := count(input.incidents) + count(object.get(input, "trafficAlerts", []))

reasons contains sprintf("incidents.open: %d open, %d allowed", [
	open,
	input.thresholds.maxOpenIncidents,
]) if {
	open > input.thresholds.maxOpenIncidents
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

default burn_end := ""

burn_end := sprintf("; without new failures, this passes by %s", [input.burnsUntil])

reasons contains sprintf("burn.rate: %s burns at %d thousandths%s", [
	objective.objective,
	objective.burnRateMilli,
	burn_end,
]) if {
	some objective in input.objectives
	is_number(objective.burnRateMilli)
	objective.burnRateMilli > input.thresholds.maxBurnRateMilli
}

# latency.p99: probes are fast enough. Skipped without a limit, or for heartbeats and plugins.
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

# The rules about users' requests are skipped if no agent reads them. A figure above its limit never passes:
# it is refused, or indeterminate while chance can explain it. The chances are p-values in millionths.
own := input.requests.own

others := input.requests.others

clear(chance) if {
	is_number(chance)
	chance <= 5000
}

# traffic.errors: few requests fail, and the stage serves as many as the others do.
max_errors := input.thresholds.maxErrorsPpm if is_number(input.thresholds.maxErrorsPpm)

errors := sprintf("%d of %d failed, at most %d ppm allowed", [own.errors, own.requests, max_errors])

reasons contains sprintf("traffic.errors: %s", [errors]) if clear(input.requests.errorsOverLimitByChancePpm)

indeterminate contains sprintf("traffic.errors: not enough data: %s", [errors]) if {
	own.errors * 1000000 > max_errors * own.requests
	not clear(input.requests.errorsOverLimitByChancePpm)
}

indeterminate contains sprintf("traffic.errors: %d requests have no status", [own.unknown]) if {
	own.unknown > 0
	(own.errors + own.unknown) * 1000000 > max_errors * (own.requests + own.unknown)
}

indeterminate contains sprintf("traffic.errors: only %d of %d served", [own.served, own.requests]) if {
	is_number(max_errors)
	(own.requests - own.served) - own.errors > max([own.served, 30])
	others.requests < 30
}

reasons contains "traffic.errors: more requests fail than of the others" if {
	clear(input.requests.errorsByChancePpm)
	own.errors * others.requests >= 1.5 * (others.errors * own.requests)
}

reasons contains sprintf("traffic.errors: none of %d requests was served", [own.requests]) if {
	own.served == 0
	own.requests >= 30
}

reasons contains sprintf("traffic.errors: %d of %d served, fewer than of the others", [own.served, own.requests]) if {
	input.requests.unservedByChancePpm <= 500
	(own.requests - own.served) * others.served >= 1.5 * ((others.requests - others.served) * own.served)
}

indeterminate contains sprintf("traffic.errors: not enough data: %s", [input.requests.gap]) if {
	is_string(input.requests.gap)
}

indeterminate contains sprintf("traffic.errors: not enough data: %d requests served, 30 needed", [own.served]) if {
	not input.requests.isWholeService
	own.served + own.unknown < 30
}

# traffic.latency: the p99 is within its limit, and after its warm-up the stage is as fast as the others.
max_p99 := input.thresholds.maxP99Us if is_number(input.thresholds.maxP99Us)

p99 := sprintf("p99 %d us, at most %d allowed", [own.p99Us, max_p99]) if is_number(own.p99Us)

reasons contains sprintf("traffic.latency: %s", [p99]) if clear(input.requests.overLimitByChancePpm)

indeterminate contains sprintf("traffic.latency: not enough data: %s", [p99]) if {
	own.p99Us > max_p99
	not clear(input.requests.overLimitByChancePpm)
}

indeterminate contains "traffic.latency: the histogram needs a bucket above the limit" if {
	input.requests.isP99Unbounded
	own.p99Us <= max_p99
}

indeterminate contains "traffic.latency: not enough data: a request was too slow, and there is no histogram" if {
	is_number(input.requests.slowestUs)
	input.requests.slowestUs > max_p99
}

slower(period) if {
	clear(period.slowByChancePpm)
	period.slow * 1000 >= 15 * period.requests
	period.p99Us >= period.othersP99Us + 20000
}

# `--override` waives this reason, so it is given only where the limit is known to hold.
reasons contains "traffic.latency: requests are slower than the others" if {
	not latency_in_doubt
	input.requests.speed.isDue
	input.requests.speed.warm.requests >= 100
	slower(input.requests.speed.warm)
	slower(input.requests.speed.latest)
}

latency_in_doubt if {
	some reason in indeterminate
	startswith(reason, "traffic.latency: ")
}

latency_in_doubt if is_string(input.requests.gap)

latency_in_doubt if own.served + own.unknown < 30
