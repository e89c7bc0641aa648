# Alert rules for Prometheus. The thresholds of the group steppe-work are starting points; adapt them to your jobs.
groups:
  - name: steppe-log
    rules:
      - alert: SteppeNoLeader
        expr: max by (region) (steppe_raft_leader) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: Region {{ $labels.region }} has no leader. Check that a majority of its servers run and reach each other.
      - alert: SteppeLeaderUnstable
        expr: max by (region) (changes(steppe_raft_term[15m])) > 3
        labels: {severity: warning}
        annotations:
          summary: Region {{ $labels.region }} keeps electing leaders. Compare the broadcast time with the election timeout.
      - alert: SteppeLogStopped
        expr: steppe_raft_stopped == 1
        labels: {severity: critical}
        annotations:
          summary: The log of {{ $labels.instance }} has stopped after a fault. Read the agent's log.
      - alert: SteppeDiskFull
        expr: steppe_raft_disk_full == 1
        labels: {severity: critical}
        annotations:
          summary: The disk of {{ $labels.instance }} is full, and the server writes nothing. Free space.
      - alert: SteppeDiskShort
        expr: steppe_raft_disk_short == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The disk of {{ $labels.instance }} is short of space. Free space before it is full.
      - alert: SteppeStateNearlyFull
        expr: min by (region) (steppe_state_headroom_bytes / steppe_state_budget_bytes) < 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Region {{ $labels.region }} will soon refuse new work. Purge jobs, or raise -Xmx of its servers.
      - alert: SteppeStateFull
        expr: sum by (region) (increase(steppe_state_refusals_total[5m])) > 0
        labels: {severity: critical}
        annotations:
          summary: Region {{ $labels.region }} refuses new work. Purge jobs, or raise -Xmx of its servers.
      - alert: SteppeJobsRepaired
        expr: sum by (region) (increase(steppe_sweep_repairs_total[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: Jobs of region {{ $labels.region }} lacked evaluations. The leader's log names them.
      - alert: SteppeServerQuarantined
        expr: steppe_raft_quarantined == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Server {{ $labels.instance }} is quarantined and does not vote. Read the agent's log.
      - alert: SteppeServerRemoved
        expr: steppe_raft_removed == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Server {{ $labels.instance }} was removed from its region. Stop it.
      - alert: SteppeSnapshotsFailing
        expr: increase(steppe_raft_snapshots_refused_total[30m]) + increase(steppe_raft_snapshots_failed_total[30m]) > 0
        labels: {severity: warning}
        annotations:
          summary: Snapshots of {{ $labels.instance }} fail, so its log will fill the disk. Check space and the agent's log.
      - alert: SteppeFollowerSilent
        expr: steppe_raft_follower_silent_seconds > 10
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: Server {{ $labels.follower }} of region {{ $labels.region }} does not respond to its leader.
      - alert: SteppeFollowerLagging
        expr: steppe_raft_last_index - ignoring (follower) group_right steppe_raft_follower_match_index > 10000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Server {{ $labels.follower }} of region {{ $labels.region }} is far behind. Check its disk and network.
      - alert: SteppeApplySlow
        expr: steppe_raft_apply_lag_seconds > 5
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Server {{ $labels.instance }} applies committed entries late. Check its processors and heap.
      - alert: SteppeDiskSlow
        expr: histogram_quantile(0.99, rate(steppe_stage_seconds_bucket{stage="force"}[5m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Forcing the log of {{ $labels.instance }} often takes over 100 ms. Give the log a disk of its own.
      - alert: SteppeReplicationStuck
        expr: steppe_replication_state{state!="following"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Region {{ $labels.region }} does not follow the authoritative region ({{ $labels.state }}).

  - name: steppe-agents
    rules:
      - alert: SteppeAgentDown
        expr: up == 0 and on (instance) max_over_time(steppe_http_connections[1d])
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Agent {{ $labels.instance }} does not respond to Prometheus.
      - alert: SteppeCertificateExpiring
        expr: steppe_certificate_end_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: The certificate {{ $labels.file }} of {{ $labels.instance }} expires within two weeks. Renew it.
      - alert: SteppeAgentFailing
        expr: steppe_health_problems{severity="failure"} > 0
        labels: {severity: critical}
        annotations:
          summary: Agent {{ $labels.instance }} fails because of its {{ $labels.part }}. Read its /v1/agent/health.
      - alert: SteppeAgentWarning
        expr: steppe_health_problems{severity="warning"} > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Agent {{ $labels.instance }} warns about its {{ $labels.part }}. Read its /v1/agent/health.
      - alert: SteppeHeapNearlyFull
        expr: >-
          min_over_time(jvm_memory_used_bytes{area="heap"}[15m]) / jvm_memory_max_bytes{area="heap"} > 0.85
          and on (instance) steppe_http_connections
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The heap of {{ $labels.instance }} stays above 85 %. Raise -Xmx.
      - alert: SteppeApiBusy
        expr: sum by (region, instance) (rate(steppe_http_responses_total{code="503"}[5m])) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Agent {{ $labels.instance }} refuses requests with status 503. See which queue of steppe_backlog is long.

  - name: steppe-work
    rules:
      - alert: SteppePlacementSlow
        expr: histogram_quantile(0.99, sum by (region, le) (rate(steppe_stage_seconds_bucket{stage="total"}[5m]))) > 5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Placements in region {{ $labels.region }} often take over 5 s. The dashboard shows in which stage.
      - alert: SteppeNodesDown
        expr: max by (region) (steppe_nodes{status="down"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Nodes of region {{ $labels.region }} are down. Restart their clients, or purge them.
      - alert: SteppeJobsWaiting
        expr: max by (region, node_pool) (steppe_queue_longest_wait_seconds) > 3600
        labels: {severity: warning}
        annotations:
          summary: A job has waited an hour for capacity in pool {{ $labels.node_pool }} of region {{ $labels.region }}.
