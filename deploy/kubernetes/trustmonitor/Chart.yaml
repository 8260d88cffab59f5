apiVersion: v2
name: trustmonitor
description: Says that a service is down only when independent regions agree, and hands you signed evidence of it.
type: application
version: 0.12.0
appVersion: 0.12.0
# Required for policy/v1 PodDisruptionBudgets, and for the probes and security contexts.
kubeVersion: '>=1.25.0-0'
