# Prometheus alert rules. The labels job and namespace together must identify a cluster.
# What to do for each alert is in docs/run/runbook.md#alerts.
groups:
  - name: flotilla
    rules:
      # The targets that are nodes. A job that finds pods by their annotations has other targets too.
      - record: flotilla:up
        expr: |
          up{job=~".*flotilla.*"}
          or up{app_kubernetes_io_name="flotilla"}
          or up and on (job, instance) last_over_time(flotilla_node_ready[1d])
      - alert: FlotillaGroupsUnavailable
        expr: max by (job, namespace) (flotilla_cluster_groups_unavailable) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Groups have no leader or no majority"
          description: /api/health on any node lists the affected groups and the nodes to start.
      - alert: FlotillaControllerWithoutLeader
        expr: max by (job, namespace) (flotilla_controller_leader) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The controller has no leader"
          description: Start a majority of its nodes. If they are lost, see flotilla ctl recover-controller.
      - alert: FlotillaGroupsWithoutMajority
        expr: flotilla_raft_groups_without_majority > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Replicas on {{ $labels.instance }} cannot reach a majority"
          description: /api/health lists the nodes or links that are down.
      - alert: FlotillaGroupsWithoutLeader
        expr: flotilla_raft_groups_without_leader > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Replicas on {{ $labels.instance }} have no known leader"
          description: Read /api/health and /api/events.
      - alert: FlotillaReplicasDiverged
        expr: flotilla_shard_groups_diverged > 0 or increase(flotilla_shard_replicas_diverged_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} found diverged replicas"
          description: Run flotilla ctl verify, and keep the output of flotilla ctl bundle.
      - alert: FlotillaDamageOnSeveralNodes
        expr: sum by (job, namespace) (flotilla_node_damaged_recently) > 1
        labels: {severity: critical}
        annotations:
          summary: "Several nodes have found damaged data in the last hour"
          description: Do not wipe any disk. Take a backup, and look for a common cause in node.log.
      - alert: FlotillaReplicasFailingOnSeveralNodes
        expr: count by (job, namespace) (increase(flotilla_shard_groups_not_opened_total[5m]) > 0) > 1
        labels: {severity: critical}
        annotations:
          summary: "Replicas fail or cannot be opened on several nodes"
          description: Each node's node.log gives the cause. The files are kept, so do not wipe a disk or force a recovery.
      - alert: FlotillaDiskAboveQuota
        expr: flotilla_disk_above_quota == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} is low on space"
          description: Writes that add data fail with NO_SPACE. Delete data, add a node or grow the volume.
      - alert: FlotillaDiskFull
        expr: flotilla_wal_full == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} is full"
          description: Free space or grow the volume. The node continues without a restart.
      # The first line remembers a cluster for a day, because a pod that is deleted or pending is no
      # target. The others apply when no node responds and none is remembered.
      - alert: FlotillaAllNodesDown
        expr: |
          max by (job, namespace) (max_over_time(flotilla:up[1d])) unless max by (job, namespace) (flotilla:up == 1)
          or on () max by (job) (up) == 0 and on () absent(flotilla:up == 1)
          or on () absent(flotilla:up == 1)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No node responds to scrapes"
          description: Check the processes, and the network path from Prometheus.
      - alert: FlotillaNodeDown
        expr: flotilla:up == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not respond to scrapes"
          description: Read the end of its node.log and start it.
      - alert: FlotillaNodeNotReady
        expr: flotilla_node_ready == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is not ready"
          description: Its /readyz gives the reason.
      - alert: FlotillaGroupsDegraded
        expr: max by (job, namespace) (flotilla_cluster_groups_degraded) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Groups are serving with a voter that is missing or unfit"
          description: Do not restart any other node. /api/health lists the replicas.
      - alert: FlotillaToleranceLost
        expr: max by (job, namespace) (flotilla_cluster_tolerances_lost > 0)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The loss of one zone or host would stop a group"
          description: flotilla ctl health names it. Undo the drain, or add a node.
      - alert: FlotillaFollowerLagging
        expr: max by (job, namespace) (flotilla_cluster_nodes_lagging) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "A voter is more than 30 s behind its leader"
          description: Writes would stop after the next failure. flotilla ctl health shows the node and its lag.
      # The node has no value while it is down.
      - alert: FlotillaNodeKeepsCrashing
        expr: last_over_time(flotilla_node_unstable[5m]) == 1
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps crashing"
          description: Look for the cause in its node.log and in the kernel's log. Do not restart any other node.
      - alert: FlotillaNodeCannotRestart
        expr: flotilla_node_start_fault == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} may not be able to start again"
          description: Do not restart any node. flotilla ctl health names the file.
      - alert: FlotillaLinkDown
        expr: flotilla_raft_peers_unreachable > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot reach a peer"
          description: /api/events shows which peer. If it is running, check the firewall and advertise.peer.
      - alert: FlotillaUsersUnconfirmed
        expr: flotilla_users_unconfirmed > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot confirm its user list with the controller"
          description: The node uses its stored user list only while a majority of the nodes confirms it.
      - alert: FlotillaUserNearQuota
        expr: max by (job) (flotilla_users_quota_used_ratio) > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A user is above 90% of the storage quota
          description: Above the quota, the user cannot add data. flotilla ctl user quotas shows which user.
      - alert: FlotillaFrequentElections
        expr: increase(flotilla_raft_elections_won_total[10m]) > 3 * (flotilla_raft_replicas > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Leaders on {{ $labels.instance }} change often"
          description: Look for pauses and slow disks in /api/events. On overloaded machines, raise raft.election.
      - alert: FlotillaDiskFilling
        expr: flotilla_disk_available_bytes / flotilla_disk_size_bytes < 0.15
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} has less than 15% left"
          description: Grow the volume or add a node.
      - alert: FlotillaDataTooLarge
        expr: flotilla_cluster_size_warnings > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: A node, a group or a shard is getting too large
          description: Run flotilla ctl status, and follow its warnings.
      - alert: FlotillaNodeSlow
        expr: flotilla_node_slow > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is much slower than its peers: {{ $labels.part }}"
          description: Other nodes lead its groups. Check its disk, network and CPU, or drain it.
      - alert: FlotillaDiskSlow
        expr: flotilla_wal_write_delay_seconds > 0.25
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Log writes on {{ $labels.instance }} wait more than 250 ms"
          description: Check the disk and anything else that uses it, or drain the node.
      - alert: FlotillaDiskCorruption
        expr: flotilla_wal_damages_total + flotilla_shard_checkpoints_damaged_total > 0 or flotilla_controller_checkpoints_damaged_total > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has found corrupt data since it started"
          description: The node repairs the data or fetches it from its peers. Check or replace the disk.
      - alert: FlotillaReplicaFailing
        expr: increase(flotilla_shard_groups_not_opened_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "A replica on {{ $labels.instance }} fails or cannot be opened"
          description: Its node.log gives the cause. The files are kept, so do not wipe the disk or force a recovery.
      - alert: FlotillaCheckpointsFailing
        expr: rate(flotilla_store_checkpoint_failures_total[5m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot write checkpoints"
          description: Check free space and the open file limit.
      - alert: FlotillaSlowWrites
        expr: histogram_quantile(0.99, rate(flotilla_shard_write_seconds_bucket[5m])) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The p99 write latency on {{ $labels.instance }} is above 250 ms"
          description: Its slow.log shows which stage takes the time.
      - alert: FlotillaSlowReads
        expr: histogram_quantile(0.99, rate(flotilla_shard_read_seconds_bucket[5m])) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The p99 read latency on {{ $labels.instance }} is above 250 ms"
          description: Its slow.log shows which stage takes the time.
      - alert: FlotillaBusy
        expr: sum without (code) (rate(flotilla_shard_errors_total{code="BUSY"}[2m])) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} rejects operations with BUSY"
          description: Check its disk, look for hot shards in flotilla ctl status, or add a node.
      - alert: FlotillaOperationsFailing
        expr: sum without (code) (rate(flotilla_shard_errors_total{code=~"UNAVAILABLE|UNKNOWN"}[2m])) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Operations fail on {{ $labels.instance }}"
          description: Read /api/health and its slow.log.
      - alert: FlotillaGarbageCollection
        expr: sum without (gc) (rate(jvm_gc_collection_seconds_sum{gc!~".*(Cycles|Concurrent).*"}[5m])) > 0.2 and ignoring (node_id) flotilla_node_ready
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} spends more than 20% of its time in garbage collection"
          description: Give it a larger heap.
      - alert: FlotillaFileDescriptors
        expr: process_open_fds / process_max_fds > 0.8 and ignoring (node_id) flotilla_node_ready
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses more than 80% of its file descriptors"
          description: Raise the open file limit.
      - alert: FlotillaClockJumped
        expr: flotilla_expiry_clock_step_seconds > 0 or flotilla_expiry_time_ahead_seconds > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} has jumped, or is behind the time of its shards"
          description: Correct the clocks. Keys expire early if most of a group's clocks stay ahead for 5 minutes.
      - alert: FlotillaCertificateExpiring
        expr: flotilla_tls_expiry_timestamp_seconds - time() < 14 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The certificate or CA of {{ $labels.instance }} expires within 14 days"
          description: Renew it and copy the files over the old ones. No restart is needed.
      - alert: FlotillaBackupCertificateExpiring
        expr: min by (job, namespace) (flotilla_backup_tls_expiry_timestamp_seconds - time() < 14 * 86400)
        labels: {severity: warning}
        annotations:
          summary: "The certificate for backups or archiving expires within 14 days"
          description: Renew it and copy the files over the old ones, or the backups stop.
      # The second line leaves a new cluster its first hours.
      - alert: FlotillaBackupOld
        expr: |
          time() - max by (job, namespace) (max_over_time(flotilla_backup_timestamp_seconds[13h])) > 13 * 3600
          and max by (job, namespace) (last_over_time(flotilla_backup_timestamp_seconds[1d] offset 13h))
        labels: {severity: warning}
        annotations:
          summary: "No backup has succeeded for 13 hours"
          description: Run flotilla ctl backup, and check the scheduled backup job.
      # The second case is a cluster that has taken backups for an hour, and whose archiver has never
      # reported. In both cases, a cluster that has had no archive for a week is left alone.
      - alert: FlotillaArchiveBehind
        expr: |
          time() - max by (job, namespace) (max_over_time(flotilla_backup_archive_timestamp_seconds[7d]) > 0) > 600 < 7 * 86400
          or (
            max by (job, namespace) (max_over_time(flotilla_backup_archive_timestamp_seconds[7d])) == 0
            and max by (job, namespace) (flotilla_backup_timestamp_seconds offset 1h) > 0
            unless max by (job, namespace) (last_over_time(flotilla_backup_timestamp_seconds[1d] offset 7d)) > 0
          )
        labels: {severity: warning}
        annotations:
          summary: "The archive is more than 10 minutes behind"
          description: Newer changes would be lost if the cluster were lost. Read the log of flotilla archive.
      - alert: FlotillaStandbyBehind
        expr: time() - max by (job, namespace) (flotilla_standby_timestamp_seconds >= 0) > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The standby is more than a minute behind its primary"
          description: Run flotilla ctl status on the standby, and read the output of flotilla mirror.
      # The primary's own view, which needs no monitoring at the other site. Only a primary has standbys.
      - alert: FlotillaStandbyNotFollowing
        expr: |
          time() - max by (job, namespace) (flotilla_cluster_standby_timestamp_seconds >= 0) > 60
          unless on (job, namespace) (flotilla_standby_timestamp_seconds >= 0 or flotilla_cluster_demoted > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A standby of this cluster has reported no progress for more than a minute"
          description: Its mirror may have stopped, or it may have been promoted. Run flotilla ctl health.
      - alert: FlotillaStandbyPromoted
        expr: |
          max by (job, namespace) (flotilla_cluster_promoted_standbys > 0)
          unless on (job, namespace) flotilla_cluster_demoted > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A standby of this cluster has been promoted, so both sites accept writes"
          description: Keep applications away from this cluster, and run flotilla ctl health.
      - alert: FlotillaPredecessorNotFenced
        expr: max by (job, namespace) (flotilla_cluster_unfenced_predecessors > 0)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "A former primary is not fenced, so both sites may accept writes"
          description: Run flotilla ctl health, which identifies it.
      - alert: FlotillaDemoted
        expr: max by (job, namespace) (flotilla_cluster_demoted) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The cluster is demoted, and is not a standby of any primary"
          description: Run flotilla ctl status, which shows its successor.
      - alert: FlotillaRestoring
        expr: max by (job, namespace) (flotilla_cluster_restoring > 0)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "A restore keeps the clients out of the cluster"
          description: If flotilla ctl restore was interrupted, run it again.
      - alert: FlotillaConnectionsRejected
        expr: sum without (reason) (rate(flotilla_port_rejected_total[2m])) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} rejects connections"
          description: Its audit.log has the addresses and causes.
