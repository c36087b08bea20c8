# Run with: promtool test rules alerts_test.yaml
# Each series is healthy for 20 minutes and faulty from then on.
rule_files: [alerts.yaml]
evaluation_interval: 1m
tests:
  - name: FlotillaGroupsUnavailable
    interval: 1m
    input_series:
      - series: 'flotilla_cluster_groups_unavailable{job="flotilla",instance="a"}'
        values: 0x19 1x30
      - series: 'flotilla_cluster_groups_unavailable{job="flotilla",instance="b"}'
        values: NaN+0x50
    alert_rule_test:
      - {alertname: FlotillaGroupsUnavailable, eval_time: 20m, exp_alerts: []}
      - alertname: FlotillaGroupsUnavailable
        eval_time: 23m
        exp_alerts:
          - exp_labels: {severity: critical, job: flotilla}
            exp_annotations:
              summary: Groups have no leader or no majority
              description: /api/health on any node lists the affected groups and the nodes to start.
  - name: FlotillaControllerWithoutLeader
    interval: 1m
    input_series:
      - series: 'flotilla_controller_leader{job="flotilla",instance="a"}'
        values: 1x19 0x30
      - series: 'flotilla_controller_leader{job="flotilla",instance="b"}'
        values: 0x50
    alert_rule_test:
      - {alertname: FlotillaControllerWithoutLeader, eval_time: 20m, exp_alerts: []}
      - alertname: FlotillaControllerWithoutLeader
        eval_time: 23m
        exp_alerts:
          - exp_labels: {severity: critical, job: flotilla}
            exp_annotations:
              summary: The controller has no leader
              description: Start a majority of its nodes. If they are lost, see flotilla ctl recover-controller.
  - name: FlotillaGroupsWithoutMajority
    interval: 1m
    input_series:
      - series: 'flotilla_raft_groups_without_majority{job="flotilla",instance="a"}'
        values: 0x19 1x30
    alert_rule_test:
      - {alertname: FlotillaGroupsWithoutMajority, eval_time: 20m, exp_alerts: []}
      - alertname: FlotillaGroupsWithoutMajority
        eval_time: 23m
        exp_alerts:
          - exp_labels: {severity: critical, job: flotilla, instance: a}
            exp_annotations:
              summary: Replicas on a cannot reach a majority
              description: /api/health lists the nodes or links that are down.
  - name: FlotillaGroupsWithoutLeader
    interval: 1m
    input_series:
      - series: 'flotilla_raft_groups_without_leader{job="flotilla",instance="a"}'
        values: 0x19 1x30
    alert_rule_test:
      - {alertname: FlotillaGroupsWithoutLeader, eval_time: 20m, exp_alerts: []}
      - alertname: FlotillaGroupsWithoutLeader
        eval_time: 23m
        exp_alerts:
          - exp_labels: {severity: critical, job: flotilla, instance: a}
            exp_annotations:
              summary: Replicas on a have no known leader
              description: Read /api/health and /api/events.
  - name: FlotillaReplicasDiverged
    interval: 1m
    input_series:
      - series: 'flotilla_shard_replicas_diverged_total{job="flotilla",instance="a"}'
        values: 0x19 1x30
    alert_rule_test:
      - {alertname: FlotillaReplicasDiverged, eval_time: 19m, exp_alerts: []}
      - alertname: FlotillaReplicasDiverged
        eval_time: 22m
        exp_alerts:
          - exp_labels: {severity: critical, job: flotilla, instance: a}
            exp_annotations:
              summary: a found diverged replicas
              description: Run flotilla ctl verify, and keep the output of flotilla ctl bundle.
  - name: FlotillaDamageOnSeveralNodes
    interval: 1m
    input_series:
      - series: 'flotilla_node_damaged_recently{job="flotilla",instance="a"}'
        values: 1x29 0x20
      - series: 'flotilla_node_damaged_recently{job="flotilla",instance="b"}'
        values: 0x19 1x30
      - series: 'flotilla_node_damaged_recently{job="flotilla-other",instance="c"}'
        values: 1x50
    alert_rule_test:
      - {alertname: FlotillaDamageOnSeveralNodes, eval_time: 19m, exp_alerts: []}
      - alertname: FlotillaDamageOnSeveralNodes
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, job: flotilla}
            exp_annotations:
              summary: Several nodes have found damaged data in the last hour
              description: Do not wipe any disk. Take a backup, and look for a common cause in node.log.
      - {alertname: FlotillaDamageOnSeveralNodes, eval_time: 31m, exp_alerts: []}
  - name: FlotillaReplicasFailingOnSeveralNodes
    interval: 1m
    input_series:
      - series: 'flotilla_shard_groups_not_opened_total{job="flotilla",instance="a"}'
        values: 0x9 1+1x19 20x20
      - series: 'flotilla_shard_groups_not_opened_total{job="flotilla",instance="b"}'
        values: 0x19 1x30
    alert_rule_test:
      - {alertname: FlotillaReplicasFailingOnSeveralNodes, eval_time: 19m, exp_alerts: []}
      - alertname: FlotillaReplicasFailingOnSeveralNodes
        eval_time: 21m
        exp_alerts:
          - exp_labels: {severity: critical, job: flotilla}
            exp_annotations:
              summary: Replicas fail or cannot be opened on several nodes
              description: Each node's node.log gives the cause. The files are kept, so do not wipe a disk or force a recovery.
  - name: FlotillaDiskAboveQuota
    interval: 1m
    input_series:
      - series: 'flotilla_disk_above_quota{job="flotilla",instance="a"}'
        values: 0x19 1x30
    alert_rule_test:
      - {alertname: FlotillaDiskAboveQuota, eval_time: 20m, exp_alerts: []}
      - alertname: FlotillaDiskAboveQuota
        eval_time: 23m
        exp_alerts:
          - exp_labels: {severity: critical, job: flotilla, instance: a}
            exp_annotations:
              summary: The disk of a is low on space
              description: Writes that add data fail with NO_SPACE. Delete data, add a node or grow the volume.
  - name: FlotillaDiskFull
    interval: 1m
    input_series:
      - series: 'flotilla_wal_full{job="flotilla",instance="a"}'
        values: 0x19 1x30
    alert_rule_test:
      - {alertname: FlotillaDiskFull, eval_time: 20m, exp_alerts: []}
      - alertname: FlotillaDiskFull
        eval_time: 23m
        exp_alerts:
          - exp_labels: {severity: critical, job: flotilla, instance: a}
            exp_annotations:
              summary: The disk of a is full
              description: Free space or grow the volume. The node continues without a restart.
  - name: FlotillaAllNodesDown
    interval: 1m
    input_series:
      - series: 'up{job="flotilla",instance="a"}'
        values: 1x19 0x30
      - series: 'up{job="flotilla",instance="b"}'
        values: 0x50
    alert_rule_test:
      - {alertname: FlotillaAllNodesDown, eval_time: 20m, exp_alerts: []}
      - alertname: FlotillaAllNodesDown
        eval_time: 23m
        exp_alerts:
          - exp_labels: {severity: critical, job: flotilla}
            exp_annotations:
              summary: No node responds to scrapes
              description: Check the processes, and the network path from Prometheus.
  - name: FlotillaAllNodesDown, for one of two clusters in a job with other pods
    interval: 1m
    input_series:
      - series: 'up{job="pods",namespace="one",instance="a"}'
        values: 1x19 0x30
      - series: 'flotilla_node_ready{job="pods",namespace="one",instance="a"}'
        values: 1x19 stale
      - series: 'up{job="pods",namespace="one",instance="web"}'
        values: 1x50
      - series: 'up{job="pods",namespace="two",instance="b"}'
        values: 1x50
      - series: 'flotilla_node_ready{job="pods",namespace="two",instance="b"}'
        values: 1x50
      - series: 'up{job="other",instance="c"}'
        values: 0x50
    alert_rule_test:
      - {alertname: FlotillaAllNodesDown, eval_time: 20m, exp_alerts: []}
      - alertname: FlotillaAllNodesDown
        eval_time: 23m
        exp_alerts:
          - exp_labels: {severity: critical, job: pods, namespace: one}
            exp_annotations:
              summary: No node responds to scrapes
              description: Check the processes, and the network path from Prometheus.
  - name: FlotillaAllNodesDown, when the targets are gone
    interval: 1m
    input_series:
      - series: 'up{job="flotilla",instance="a"}'
        values: 1x19 stale
    alert_rule_test:
      - {alertname: FlotillaAllNodesDown, eval_time: 19m, exp_alerts: []}
      - alertname: FlotillaAllNodesDown
        eval_time: 23m
        exp_alerts:
          - exp_labels: {severity: critical, job: flotilla}
            exp_annotations:
              summary: No node responds to scrapes
              description: Check the processes, and the network path from Prometheus.
  - name: FlotillaAllNodesDown, when no pod has ever answered
    interval: 1m
    input_series:
      - series: 'up{job="pods",instance="a"}'
        values: 0x50
    alert_rule_test:
      - alertname: FlotillaAllNodesDown
        eval_time: 23m
        exp_alerts:
          - exp_labels: {severity: critical, job: pods}
            exp_annotations:
              summary: No node responds to scrapes
              description: Check the processes, and the network path from Prometheus.
  - name: FlotillaAllNodesDown, without any target
    interval: 1m
    input_series:
      - series: 'up{job="other",instance="c"}'
        values: 1x50
    alert_rule_test:
      - alertname: FlotillaAllNodesDown
        eval_time: 23m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: No node responds to scrapes
              description: Check the processes, and the network path from Prometheus.
  - name: FlotillaNodeDown
    interval: 1m
    input_series:
      - series: 'up{job="flotilla",instance="a"}'
        values: 1x19 0x30
    alert_rule_test:
      - {alertname: FlotillaNodeDown, eval_time: 21m, exp_alerts: []}
      - alertname: FlotillaNodeDown
        eval_time: 24m
        exp_alerts:
          - exp_labels: {severity: warning, job: flotilla, instance: a}
            exp_annotations:
              summary: a does not respond to scrapes
              description: Read the end of its node.log and start it.
  - name: FlotillaNodeNotReady
    interval: 1m
    input_series:
      - series: 'flotilla_node_ready{job="flotilla",instance="a"}'
        values: 1x19 0x30
    alert_rule_test:
      - {alertname: FlotillaNodeNotReady, eval_time: 24m, exp_alerts: []}
      - alertname: FlotillaNodeNotReady
        eval_time: 27m
        exp_alerts:
          - exp_labels: {severity: warning, job: flotilla, instance: a}
            exp_annotations:
              summary: a is not ready
              description: Its /readyz gives the reason.
  - name: FlotillaGroupsDegraded
    interval: 1m
    input_series:
      - series: 'flotilla_cluster_groups_degraded{job="flotilla",instance="a"}'
        values: 0x19 1x30
      - series: 'flotilla_cluster_groups_degraded{job="flotilla",instance="b"}'
        values: NaN+0x50
    alert_rule_test:
      - {alertname: FlotillaGroupsDegraded, eval_time: 24m, exp_alerts: []}
      - alertname: FlotillaGroupsDegraded
        eval_time: 27m
        exp_alerts:
          - exp_labels: {severity: warning, job: flotilla}
            exp_annotations:
              summary: Groups are serving with a voter that is missing or unfit
              description: Do not restart any other node. /api/health lists the replicas.
  - name: FlotillaToleranceLost, but not while placement mends it at once
    interval: 1m
    input_series:
      - series: 'flotilla_cluster_tolerances_lost{job="flotilla",instance="a"}'
        values: 0 1x4 0x13 1x20
    alert_rule_test:
      - {alertname: FlotillaToleranceLost, eval_time: 5m, exp_alerts: []}
      - alertname: FlotillaToleranceLost
        eval_time: 38m
        exp_alerts:
          - exp_labels: {severity: warning, job: flotilla}
            exp_annotations:
              summary: The loss of one zone or host would stop a group
              description: flotilla ctl health names it. Undo the drain, or add a node.
  - name: FlotillaFollowerLagging
    interval: 1m
    input_series:
      - series: 'flotilla_cluster_nodes_lagging{job="flotilla",instance="a"}'
        values: 0x9 1 0x8 1x30
      - series: 'flotilla_cluster_nodes_lagging{job="flotilla",instance="b"}'
        values: NaN+0x50
    alert_rule_test:
      - {alertname: FlotillaFollowerLagging, eval_time: 10m, exp_alerts: []}
      - {alertname: FlotillaFollowerLagging, eval_time: 20m, exp_alerts: []}
      - alertname: FlotillaFollowerLagging
        eval_time: 23m
        exp_alerts:
          - exp_labels: {severity: warning, job: flotilla}
            exp_annotations:
              summary: A voter is more than 30 s behind its leader
              description: Writes would stop after the next failure. flotilla ctl health shows the node and its lag.
  - name: FlotillaNodeKeepsCrashing
    interval: 1m
    input_series:
      - series: 'flotilla_node_unstable{job="flotilla",instance="a"}'
        values: 0x19 1 stale _ 1x4 0x10
    alert_rule_test:
      - {alertname: FlotillaNodeKeepsCrashing, eval_time: 19m, exp_alerts: []}
      - alertname: FlotillaNodeKeepsCrashing
        eval_time: 22m
        exp_alerts:
          - exp_labels: {severity: warning, job: flotilla, instance: a}
            exp_annotations:
              summary: a keeps crashing
              description: Look for the cause in its node.log and in the kernel's log. Do not restart any other node.
      - {alertname: FlotillaNodeKeepsCrashing, eval_time: 29m, exp_alerts: []}
  - name: FlotillaNodeCannotRestart
    interval: 1m
    input_series:
      - series: 'flotilla_node_start_fault{job="flotilla",instance="a"}'
        values: 0x19 1x4 0x10
    alert_rule_test:
      - {alertname: FlotillaNodeCannotRestart, eval_time: 19m, exp_alerts: []}
      - alertname: FlotillaNodeCannotRestart
        eval_time: 22m
        exp_alerts:
          - exp_labels: {severity: warning, job: flotilla, instance: a}
            exp_annotations:
              summary: a may not be able to start again
              description: Do not restart any node. flotilla ctl health names the file.
      - {alertname: FlotillaNodeCannotRestart, eval_time: 29m, exp_alerts: []}
  - name: FlotillaLinkDown
    interval: 1m
    input_series:
      - series: 'flotilla_raft_peers_unreachable{job="flotilla",instance="a"}'
        values: 0x19 1x30
    alert_rule_test:
      - {alertname: FlotillaLinkDown, eval_time: 21m, exp_alerts: []}
      - alertname: FlotillaLinkDown
        eval_time: 24m
        exp_alerts:
          - exp_labels: {severity: warning, job: flotilla, instance: a}
            exp_annotations:
              summary: a cannot reach a peer
              description: /api/events shows which peer. If it is running, check the firewall and advertise.peer.
  - name: FlotillaUsersUnconfirmed
    interval: 1m
    input_series:
      - series: 'flotilla_users_unconfirmed{job="flotilla",instance="a"}'
        values: 0x19 1x30
    alert_rule_test:
      - {alertname: FlotillaUsersUnconfirmed, eval_time: 20m, exp_alerts: []}
      - alertname: FlotillaUsersUnconfirmed
        eval_time: 23m
        exp_alerts:
          - exp_labels: {severity: warning, job: flotilla, instance: a}
            exp_annotations:
              summary: a cannot confirm its user list with the controller
              description: The node uses its stored user list only while a majority of the nodes confirms it.
  - name: FlotillaUserNearQuota
    interval: 1m
    input_series:
      - series: 'flotilla_users_quota_used_ratio{job="flotilla",instance="a"}'
        values: 0.9x19 0.95x30
      - series: 'flotilla_users_quota_used_ratio{job="flotilla",instance="b"}'
        values: 0.9x19 0.95x30
    alert_rule_test:
      - {alertname: FlotillaUserNearQuota, eval_time: 24m, exp_alerts: []}
      - alertname: FlotillaUserNearQuota
        eval_time: 27m
        exp_alerts:
          - exp_labels: {severity: warning, job: flotilla}
            exp_annotations:
              summary: A user is above 90% of the storage quota
              description: Above the quota, the user cannot add data. flotilla ctl user quotas shows which user.
  - name: FlotillaFrequentElections
    interval: 1m
    input_series:
      - series: 'flotilla_raft_elections_won_total{job="flotilla",instance="a"}'
        values: 0+1x19 39+20x30
      - series: 'flotilla_raft_replicas{job="flotilla",instance="a"}'
        values: 4x19 4x30
    alert_rule_test:
      - {alertname: FlotillaFrequentElections, eval_time: 24m, exp_alerts: []}
      - alertname: FlotillaFrequentElections
        eval_time: 27m
        exp_alerts:
          - exp_labels: {severity: warning, job: flotilla, instance: a}
            exp_annotations:
              summary: Leaders on a change often
              description: Look for pauses and slow disks in /api/events. On overloaded machines, raise raft.election.
  - name: FlotillaDiskFilling
    interval: 1m
    input_series:
      - series: 'flotilla_disk_available_bytes{job="flotilla",instance="a"}'
        values: 16x19 14x30
      - series: 'flotilla_disk_size_bytes{job="flotilla",instance="a"}'
        values: 100x19 100x30
    alert_rule_test:
      - {alertname: FlotillaDiskFilling, eval_time: 24m, exp_alerts: []}
      - alertname: FlotillaDiskFilling
        eval_time: 27m
        exp_alerts:
          - exp_labels: {severity: warning, job: flotilla, instance: a}
            exp_annotations:
              summary: The disk of a has less than 15% left
              description: Grow the volume or add a node.
  - name: FlotillaDataTooLarge
    interval: 1m
    input_series:
      - series: 'flotilla_cluster_size_warnings{job="flotilla",instance="a"}'
        values: 0x9 1x40
    alert_rule_test:
      - {alertname: FlotillaDataTooLarge, eval_time: 39m, exp_alerts: []}
      - alertname: FlotillaDataTooLarge
        eval_time: 42m
        exp_alerts:
          - exp_labels: {severity: warning, job: flotilla, instance: a}
            exp_annotations:
              summary: A node, a group or a shard is getting too large
              description: Run flotilla ctl status, and follow its warnings.
  - name: FlotillaNodeSlow
    interval: 1m
    input_series:
      - series: 'flotilla_node_slow{job="flotilla",instance="a",part="LINK"}'
        values: 0x19 1x30
    alert_rule_test:
      - {alertname: FlotillaNodeSlow, eval_time: 21m, exp_alerts: []}
      - alertname: FlotillaNodeSlow
        eval_time: 24m
        exp_alerts:
          - exp_labels: {severity: warning, job: flotilla, instance: a, part: LINK}
            exp_annotations:
              summary: "a is much slower than its peers: LINK"
              description: Other nodes lead its groups. Check its disk, network and CPU, or drain it.
  - name: FlotillaDiskSlow
    interval: 1m
    input_series:
      - series: 'flotilla_wal_write_delay_seconds{job="flotilla",instance="a"}'
        values: 0.2x19 0.3x30
    alert_rule_test:
      - {alertname: FlotillaDiskSlow, eval_time: 21m, exp_alerts: []}
      - alertname: FlotillaDiskSlow
        eval_time: 24m
        exp_alerts:
          - exp_labels: {severity: warning, job: flotilla, instance: a}
            exp_annotations:
              summary: Log writes on a wait more than 250 ms
              description: Check the disk and anything else that uses it, or drain the node.
  - name: FlotillaDiskCorruption
    interval: 1m
    input_series:
      - series: 'flotilla_wal_damages_total{job="flotilla",instance="a"}'
        values: 0x19 0x30
      - series: 'flotilla_shard_checkpoints_damaged_total{job="flotilla",instance="a"}'
        values: 0x19 1x30
    alert_rule_test:
      - {alertname: FlotillaDiskCorruption, eval_time: 19m, exp_alerts: []}
      - alertname: FlotillaDiskCorruption
        eval_time: 22m
        exp_alerts:
          - exp_labels: {severity: warning, job: flotilla, instance: a}
            exp_annotations:
              summary: a has found corrupt data since it started
              description: The node repairs the data or fetches it from its peers. Check or replace the disk.
  - name: FlotillaReplicaFailing
    interval: 1m
    input_series:
      - series: 'flotilla_shard_groups_not_opened_total{job="flotilla",instance="a"}'
        values: 0x9 1+1x19 20x20
      - series: 'flotilla_shard_groups_not_opened_total{job="flotilla",instance="b"}'
        values: 0x19 1x30
    alert_rule_test:
      - {alertname: FlotillaReplicaFailing, eval_time: 9m, exp_alerts: []}
      - alertname: FlotillaReplicaFailing
        eval_time: 19m
        exp_alerts:
          - exp_labels: {severity: warning, job: flotilla, instance: a}
            exp_annotations:
              summary: A replica on a fails or cannot be opened
              description: Its node.log gives the cause. The files are kept, so do not wipe the disk or force a recovery.
      - {alertname: FlotillaReplicaFailing, eval_time: 36m, exp_alerts: []}
  - name: FlotillaCheckpointsFailing
    interval: 1m
    input_series:
      - series: 'flotilla_store_checkpoint_failures_total{job="flotilla",instance="a"}'
        values: 0+0x19 1+1x30
    alert_rule_test:
      - {alertname: FlotillaCheckpointsFailing, eval_time: 24m, exp_alerts: []}
      - alertname: FlotillaCheckpointsFailing
        eval_time: 27m
        exp_alerts:
          - exp_labels: {severity: warning, job: flotilla, instance: a}
            exp_annotations:
              summary: a cannot write checkpoints
              description: Check free space and the open file limit.
  - name: FlotillaSlowWrites
    interval: 1m
    input_series:
      - series: 'flotilla_shard_write_seconds_bucket{le="0.016384",job="flotilla",instance="a"}'
        values: 0+600x19 11700+300x30
      - series: 'flotilla_shard_write_seconds_bucket{le="1.048576",job="flotilla",instance="a"}'
        values: 0+600x19 12000+600x30
      - series: 'flotilla_shard_write_seconds_bucket{le="+Inf",job="flotilla",instance="a"}'
        values: 0+600x19 12000+600x30
    alert_rule_test:
      - {alertname: FlotillaSlowWrites, eval_time: 29m, exp_alerts: []}
      - alertname: FlotillaSlowWrites
        eval_time: 32m
        exp_alerts:
          - exp_labels: {severity: warning, job: flotilla, instance: a}
            exp_annotations:
              summary: The p99 write latency on a is above 250 ms
              description: Its slow.log shows which stage takes the time.
  - name: FlotillaSlowReads
    interval: 1m
    input_series:
      - series: 'flotilla_shard_read_seconds_bucket{le="0.016384",job="flotilla",instance="a"}'
        values: 0+600x19 11700+300x30
      - series: 'flotilla_shard_read_seconds_bucket{le="1.048576",job="flotilla",instance="a"}'
        values: 0+600x19 12000+600x30
      - series: 'flotilla_shard_read_seconds_bucket{le="+Inf",job="flotilla",instance="a"}'
        values: 0+600x19 12000+600x30
    alert_rule_test:
      - {alertname: FlotillaSlowReads, eval_time: 29m, exp_alerts: []}
      - alertname: FlotillaSlowReads
        eval_time: 32m
        exp_alerts:
          - exp_labels: {severity: warning, job: flotilla, instance: a}
            exp_annotations:
              summary: The p99 read latency on a is above 250 ms
              description: Its slow.log shows which stage takes the time.
  - name: FlotillaBusy
    interval: 1m
    input_series:
      - series: 'flotilla_shard_errors_total{code="BUSY",job="flotilla",instance="a"}'
        values: 0+30x19 1170+600x30
      - series: 'flotilla_shard_errors_total{code="NOT_LEADER",job="flotilla",instance="a"}'
        values: 0+600x19 12000+600x30
    alert_rule_test:
      - {alertname: FlotillaBusy, eval_time: 24m, exp_alerts: []}
      - alertname: FlotillaBusy
        eval_time: 27m
        exp_alerts:
          - exp_labels: {severity: warning, job: flotilla, instance: a}
            exp_annotations:
              summary: a rejects operations with BUSY
              description: Check its disk, look for hot shards in flotilla ctl status, or add a node.
  - name: FlotillaOperationsFailing
    interval: 1m
    input_series:
      - series: 'flotilla_shard_errors_total{code="UNKNOWN",job="flotilla",instance="a"}'
        values: 0+30x19 1170+600x30
      - series: 'flotilla_shard_errors_total{code="WRONG_OWNER",job="flotilla",instance="a"}'
        values: 0+600x19 12000+600x30
    alert_rule_test:
      - {alertname: FlotillaOperationsFailing, eval_time: 24m, exp_alerts: []}
      - alertname: FlotillaOperationsFailing
        eval_time: 27m
        exp_alerts:
          - exp_labels: {severity: warning, job: flotilla, instance: a}
            exp_annotations:
              summary: Operations fail on a
              description: Read /api/health and its slow.log.
  - name: FlotillaGarbageCollection
    interval: 1m
    input_series:
      - series: 'jvm_gc_collection_seconds_sum{gc="Copy",job="flotilla",instance="a"}'
        values: 0+3x19 107+50x30
      - series: 'flotilla_node_ready{job="flotilla",instance="a"}'
        values: 1x19 1x30
    alert_rule_test:
      - {alertname: FlotillaGarbageCollection, eval_time: 24m, exp_alerts: []}
      - alertname: FlotillaGarbageCollection
        eval_time: 27m
        exp_alerts:
          - exp_labels: {severity: warning, job: flotilla, instance: a}
            exp_annotations:
              summary: a spends more than 20% of its time in garbage collection
              description: Give it a larger heap.
  - name: FlotillaFileDescriptors
    interval: 1m
    input_series:
      - series: 'process_open_fds{job="flotilla",instance="a"}'
        values: 70x19 90x30
      - series: 'process_max_fds{job="flotilla",instance="a"}'
        values: 100x19 100x30
      - series: 'flotilla_node_ready{job="flotilla",instance="a"}'
        values: 1x19 1x30
    alert_rule_test:
      - {alertname: FlotillaFileDescriptors, eval_time: 24m, exp_alerts: []}
      - alertname: FlotillaFileDescriptors
        eval_time: 27m
        exp_alerts:
          - exp_labels: {severity: warning, job: flotilla, instance: a}
            exp_annotations:
              summary: a uses more than 80% of its file descriptors
              description: Raise the open file limit.
  - name: FlotillaClockJumped
    interval: 1m
    input_series:
      - series: 'flotilla_expiry_clock_step_seconds{job="flotilla",instance="a"}'
        values: 0x9 86400x4 0x20
      - series: 'flotilla_expiry_time_ahead_seconds{job="flotilla",instance="a"}'
        values: 0x19 86400x14
    alert_rule_test:
      - {alertname: FlotillaClockJumped, eval_time: 9m, exp_alerts: []}
      - alertname: FlotillaClockJumped
        eval_time: 12m
        exp_alerts: &clock
          - exp_labels: {severity: warning, job: flotilla, instance: a}
            exp_annotations:
              summary: The clock of a has jumped, or is behind the time of its shards
              description: Correct the clocks. Keys expire early if most of a group's clocks stay ahead for 5 minutes.
      - {alertname: FlotillaClockJumped, eval_time: 18m, exp_alerts: []}
      - {alertname: FlotillaClockJumped, eval_time: 22m, exp_alerts: *clock}
  - name: FlotillaCertificateExpiring
    interval: 1m
    input_series:
      - series: 'flotilla_tls_expiry_timestamp_seconds{job="flotilla",instance="a"}'
        values: 1210800x50 # 14 days and 20 minutes
    alert_rule_test:
      - {alertname: FlotillaCertificateExpiring, eval_time: 24m, exp_alerts: []}
      - alertname: FlotillaCertificateExpiring
        eval_time: 27m
        exp_alerts:
          - exp_labels: {severity: warning, job: flotilla, instance: a}
            exp_annotations:
              summary: The certificate or CA of a expires within 14 days
              description: Renew it and copy the files over the old ones. No restart is needed.
  - name: FlotillaBackupCertificateExpiring
    interval: 1m
    input_series:
      - series: 'flotilla_backup_tls_expiry_timestamp_seconds{job="flotilla",instance="a"}'
        values: 1210800x50 # 14 days and 20 minutes
    alert_rule_test:
      - {alertname: FlotillaBackupCertificateExpiring, eval_time: 19m, exp_alerts: []}
      - alertname: FlotillaBackupCertificateExpiring
        eval_time: 22m
        exp_alerts:
          - exp_labels: {severity: warning, job: flotilla}
            exp_annotations:
              summary: The certificate for backups or archiving expires within 14 days
              description: Renew it and copy the files over the old ones, or the backups stop.
  - name: FlotillaBackupOld, 13 hours after a backup that a restarted node has forgotten
    interval: 1m
    input_series:
      - series: 'flotilla_backup_timestamp_seconds{job="flotilla",instance="a"}'
        values: 0x59 3600x9 0x1600
    alert_rule_test:
      - {alertname: FlotillaBackupOld, eval_time: 13h30m, exp_alerts: []}
      - alertname: FlotillaBackupOld
        eval_time: 14h5m
        exp_alerts:
          - exp_labels: {severity: warning, job: flotilla}
            exp_annotations:
              summary: No backup has succeeded for 13 hours
              description: Run flotilla ctl backup, and check the scheduled backup job.
  - name: FlotillaArchiveBehind, also when a restarted node has forgotten it, and never without backups or an archive
    interval: 1m
    input_series:
      - series: 'flotilla_backup_archive_timestamp_seconds{job="flotilla",instance="a"}'
        values: 0+60x30 0x60
      - series: 'flotilla_backup_archive_timestamp_seconds{job="other",instance="b"}'
        values: 0x90
    alert_rule_test:
      - {alertname: FlotillaArchiveBehind, eval_time: 39m, exp_alerts: []}
      - alertname: FlotillaArchiveBehind
        eval_time: 45m
        exp_alerts:
          - exp_labels: {severity: warning, job: flotilla}
            exp_annotations:
              summary: The archive is more than 10 minutes behind
              description: Newer changes would be lost if the cluster were lost. Read the log of flotilla archive.
  - name: FlotillaArchiveBehind, when backups are taken and the archiver has never run
    interval: 1m
    input_series:
      - series: 'flotilla_backup_archive_timestamp_seconds{job="flotilla",instance="a"}'
        values: 0x90
      - series: 'flotilla_backup_timestamp_seconds{job="flotilla",instance="a"}'
        values: 0x9 600x80
    alert_rule_test:
      - {alertname: FlotillaArchiveBehind, eval_time: 65m, exp_alerts: []}
      - alertname: FlotillaArchiveBehind
        eval_time: 75m
        exp_alerts:
          - exp_labels: {severity: warning, job: flotilla}
            exp_annotations:
              summary: The archive is more than 10 minutes behind
              description: Newer changes would be lost if the cluster were lost. Read the log of flotilla archive.
  - name: FlotillaStandbyBehind, when the mirror has stopped
    interval: 1m
    input_series:
      - series: 'flotilla_standby_timestamp_seconds{job="flotilla",instance="a"}'
        values: 0+60x10 600x10
      - series: 'flotilla_standby_timestamp_seconds{job="flotilla",instance="b"}'
        values: NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN
    alert_rule_test:
      - {alertname: FlotillaStandbyBehind, eval_time: 14m, exp_alerts: []}
      - alertname: FlotillaStandbyBehind
        eval_time: 18m
        exp_alerts:
          - exp_labels: {severity: warning, job: flotilla}
            exp_annotations:
              summary: The standby is more than a minute behind its primary
              description: Run flotilla ctl status on the standby, and read the output of flotilla mirror.
  - name: FlotillaStandbyNotFollowing, when the mirror has stopped, but not at a former primary
    interval: 1m
    input_series:
      - series: 'flotilla_cluster_standby_timestamp_seconds{job="flotilla",instance="a"}'
        values: 0+60x10 600x10
      - series: 'flotilla_cluster_standby_timestamp_seconds{job="former",instance="b"}'
        values: 60x20
      - series: 'flotilla_standby_timestamp_seconds{job="former",instance="c"}'
        values: 0+60x20
    alert_rule_test:
      - {alertname: FlotillaStandbyNotFollowing, eval_time: 14m, exp_alerts: []}
      - alertname: FlotillaStandbyNotFollowing
        eval_time: 18m
        exp_alerts:
          - exp_labels: {severity: warning, job: flotilla}
            exp_annotations:
              summary: A standby of this cluster has reported no progress for more than a minute
              description: Its mirror may have stopped, or it may have been promoted. Run flotilla ctl health.
  - name: FlotillaStandbyPromoted, until this cluster is demoted
    interval: 1m
    input_series:
      - series: 'flotilla_cluster_promoted_standbys{job="flotilla",instance="a"}'
        values: 0x4 1x10
      - series: 'flotilla_cluster_demoted{job="flotilla",instance="b"}'
        values: 0x9 1x5
    alert_rule_test:
      - {alertname: FlotillaStandbyPromoted, eval_time: 4m, exp_alerts: []}
      - alertname: FlotillaStandbyPromoted
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: critical, job: flotilla}
            exp_annotations:
              summary: A standby of this cluster has been promoted, so both sites accept writes
              description: Keep applications away from this cluster, and run flotilla ctl health.
      - {alertname: FlotillaStandbyPromoted, eval_time: 11m, exp_alerts: []}
  - name: FlotillaPredecessorNotFenced, but not while a promotion fences it
    interval: 1m
    input_series:
      - series: 'flotilla_cluster_unfenced_predecessors{job="flotilla",instance="a"}'
        values: 0 1 0x8 1x10
    alert_rule_test:
      - {alertname: FlotillaPredecessorNotFenced, eval_time: 1m, exp_alerts: []}
      - alertname: FlotillaPredecessorNotFenced
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, job: flotilla}
            exp_annotations:
              summary: A former primary is not fenced, so both sites may accept writes
              description: Run flotilla ctl health, which identifies it.
  - name: FlotillaDemoted, but not during a switch-over
    interval: 1m
    input_series:
      - series: 'flotilla_cluster_demoted{job="flotilla",instance="a"}'
        values: 0 1 0x8 1x10
    alert_rule_test:
      - {alertname: FlotillaDemoted, eval_time: 7m, exp_alerts: []}
      - alertname: FlotillaDemoted
        eval_time: 18m
        exp_alerts:
          - exp_labels: {severity: warning, job: flotilla}
            exp_annotations:
              summary: The cluster is demoted, and is not a standby of any primary
              description: Run flotilla ctl status, which shows its successor.
  - name: FlotillaRestoring, but not for a brief restore
    interval: 1m
    input_series:
      - series: 'flotilla_cluster_restoring{job="flotilla",instance="a"}'
        values: 0 1 0x8 1x10
    alert_rule_test:
      - {alertname: FlotillaRestoring, eval_time: 4m, exp_alerts: []}
      - alertname: FlotillaRestoring
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, job: flotilla}
            exp_annotations:
              summary: A restore keeps the clients out of the cluster
              description: If flotilla ctl restore was interrupted, run it again.
  - name: FlotillaConnectionsRejected
    interval: 1m
    input_series:
      - series: 'flotilla_port_rejected_total{reason="HANDSHAKE",job="flotilla",instance="a"}'
        values: 0+1x19 600+600x30
    alert_rule_test:
      - {alertname: FlotillaConnectionsRejected, eval_time: 24m, exp_alerts: []}
      - alertname: FlotillaConnectionsRejected
        eval_time: 27m
        exp_alerts:
          - exp_labels: {severity: warning, job: flotilla, instance: a}
            exp_annotations:
              summary: a rejects connections
              description: Its audit.log has the addresses and causes.
