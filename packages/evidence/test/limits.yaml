# The limits of readers, each under the reason why no network runs into it. limits.test.ts finds them.
The key ring's writer warns and refuses in time (keyring/capacity.ts):
  - GapCrossing.places 10000
  - KeyRing.covers 10000
  - KeyRing.delegation.regions 1000
  - KeyRing.gaps 1000
  - KeyRing.keys 10000
  - KeyRing.setAside 10000
  - KeyRingEvidence.keyringProofs 10000
  - KeyRingEvidence.keyrings 10000
  - MAX_EXPANDED_BYTES 2147483648
  - MAX_KEYRING_BYTES 8388608
It grows with the witnesses, of which the same writer allows 63, and a checkpoint is cut to that many (fitLines):
  - GapCrossing.target 65536
  - IncidentEvidence.openProof 65536
  - IncidentEvidence.seenNotes[] 65536
  - KeyRing.policy.witness 65536
  - KeyRingEvidence.keyringProofs[] 65536
  - KeyRingEvidence.older.tlogProof 65536
  - LoggedEnvelope.tlogProof 65536
  - WitnessRequest.note 65536
An incident's updates stop in time, after a warning and with room for its end (signing/record-limits.ts):
  - IncidentEvidence.chain 256
  - IncidentEvidence.definitions 256
  - IncidentEvidence.places 8192
  - IncidentEvidence.rules 257
  - IncidentEvidence.seenNotes 8192
  - IncidentEvidence.votes 8192
  - UptimeStatement.predicate.incidents[].records 257
A monitor gets no more regions than a record holds, after a warning (signing/record-limits.ts):
  - IncidentStatement.predicate.members 64
  - IncidentStatement.predicate.votes 1024
A report that exceeds it is not signed, and a shorter period works (reports/readable.ts, history.ts, maintenance.ts, unobserved.ts):
  - MAX_RECORD_BYTES 1048576
  - ReportFile.incidents 2048
  - ReportFile.maintenance 1024
  - ReportFile.revisionRules 2048
  - UptimeStatement.predicate.history.drains 2048
  - UptimeStatement.predicate.history.revisions 2048
  - UptimeStatement.predicate.incidents 2048
  - UptimeStatement.predicate.maintenance 1024
  - UptimeStatement.predicate.unobserved 4096
The writers above each keep to a share of the file, and the server verifies its newest files (evidence-checker.ts):
  - MAX_BUNDLE_BYTES 67108864
  - MAX_BUNDLE_CONTAINERS 500000
  - MAX_BUNDLE_VALUES 1500000
A report's statement of 1 MiB names fewer than 16,000 records, and each has one rule at most:
  - KeyRingEvidence.older.places 65536
A group's document takes the small form, or is refused; readers can verify documents one by one (signed-report.ts):
  - MAX_CONTAINER_BYTES 268435456
  - MAX_FILES 5000
  - MAX_TOTAL_BYTES 536870912
The request is refused, and a smaller service or window works (deploy-gate/facts.ts, objectives.ts, maintenance/announce.ts):
  - GateStatement.predicate.facts.disabledMonitors 500
  - GateStatement.predicate.facts.incidents 500
  - GateStatement.predicate.facts.monitors 500
  - GateStatement.predicate.facts.objectives 1200
  - GateStatement.predicate.facts.pausedObjectives 1200
  - MaintenanceStatement.predicate.monitors 10000
The writer sends the rest in the next page or message:
  - IncidentEvidence.votes[].proof 12
  - KeyRingInput.envelopes 100
  - MAX_BATCH_BYTES 8388608
  - MAX_BATCH_RESULTS 4096
  - MAX_TRAFFIC_BYTES 1048576
  - TailPage.records 24
  - WitnessReply.missing 256
  - WitnessRequest.batches 4096
The writer keeps what fits, and a file that is downloaded again verifies without the rest:
  - GateStatement.predicate.reasons 64
  - KeyRing.gaps[].records 4096
  - MAX_ROOT_FILE_BYTES 65536
  - RootFile.before.keyrings 256
  - TailPage.members 200000
  - TailPage.records[].sealed 32768
  - UptimeStatement.predicate.history.revisions[].changes 16
  - UptimeStatement.subject 256
It grows with the logarithm of the log, and is enough for 2^53 entries:
  - LogPlace.path 53
  - WitnessRequest.batches[].path 63
  - WitnessRequest.consistency 63
It follows from a setting, which is checked when it is made:
  - Envelope.signatures 16
  - IncidentEvidence.timestamps 16
  - IncidentStatement.predicate.relayed 1024
  - IncidentStatement.predicate.rounds 64
  - KeyRing.root.keys 16
  - MaintenanceStatement.predicate.selector.groups 64
  - MaintenanceStatement.predicate.selector.monitors 64
  - ReportFile.timestamps 8
  - RuleStatement.predicate.regions 64
  - UptimeStatement.predicate.sla.agreed 16
  - UptimeStatement.predicate.sla.credits 16
It is fixed by the format, or about one result, and grows with neither age nor size:
  - GateStatement.predicate.rules 8
  - GateStatement.subject 1
  - IncidentEvidence.votes[].leaf 65536
  - IncidentStatement.subject 1
  - MAX_BATCH_ENVELOPE_BYTES 8192
  - MAX_DEPTH 16
  - MAX_LEAF_BYTES 65536
  - MaintenanceStatement.subject 1
  - UptimeStatement.predicate.maintenance[].statements 2
