/** This coordinator's gate decisions. Not labelled by service, since callers choose the names. */
import type { GateStats } from '../gate/stats.ts';
import type { Family } from './exposition.ts';
import { byLabel } from './loop-families.ts';

export const gateFamilies = ({ decisions, faults }: GateStats): Family[] => [
  byLabel('trustmonitor_gate_decisions_total', 'Decisions of the gate.', 'outcome', decisions),
  byLabel(
    'trustmonitor_gate_policy_faults_total',
    'Gate requests without a usable response from Open Policy Agent.',
    'fault',
    faults,
  ),
];
