# Alert rules for Prometheus, which scrapes /metrics of every server as the job "quorate":
#
#   scrape_configs:
#     - job_name: quorate
#       scheme: https
#       authorization: { credentials_file: /etc/prometheus/quorate-token }
#       tls_config: { ca_file: /etc/prometheus/quorate-ca.pem }
#       static_configs:
#         - targets: ["10.0.0.1:8101", "10.0.0.2:8101", "10.0.0.3:8101"]
groups:
  - name: quorate
    rules:
      - alert: QuorateServerDown
        expr: up{job="quorate"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: Start it again. While it is down, the cluster survives one failure less.

      - alert: QuorateMemberMissing
        # A pod without an address is no target, so it has no `up`.
        expr: count without (peer) (quorate_peer_lag_entries) > quorate_transport_outbound
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The leader {{ $labels.instance }} does not reach all members"
          description: quorate status names them. The cluster may survive one failure less.

      - alert: QuorateNoLeader
        # A server that does not answer knows no leader. Pods may have no target at all.
        expr: >-
          max by (job, namespace) (quorate_has_leader or 0 * up{job="quorate"}) == 0
          or absent(quorate_has_leader or up{job="quorate"})
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: No server knows a leader, so nothing can be written
          description: "A majority must run and reach each other: see quorate status."

      - alert: QuorateInTrouble
        expr: quorate_in_trouble == 1
        # A removed server runs until you stop it.
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} takes no part in the cluster"
          description: Its /health says why. Look its code up in docs/errors.md.

      - alert: QuorateAlarm
        expr: quorate_alarms > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} serves, but raises an alarm"
          description: quorate status says why. Look its code up in docs/errors.md.

      - alert: QuorateLag
        expr: quorate_peer_lag_entries > 10000
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.peer }} is {{ $value }} entries behind its leader"
          description: It is down, or its disk or its network is too slow.

      - alert: QuorateElections
        expr: changes(quorate_term[10m]) > 5
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} saw {{ $value }} elections in 10 minutes"
          description: The network loses messages, or a server stands still for too long.

      - alert: QuorateSlowDisk
        expr: >-
          histogram_quantile(0.99,
          sum by (instance, le) (rate(quorate_storage_write_duration_seconds_bucket[5m]))) > 0.1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} waits {{ $value }} s for its disk"
          description: Every write waits for the disks of a majority.

      - alert: QuorateStorage
        # Half of your disk, here of 10 GB: snapshots are written before old ones are deleted.
        expr: sum without (part) (quorate_storage_bytes) > 5e9
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} stores {{ $value | humanize1024 }}B"
          description: A server stops when its disk is full.

      - alert: QuorateDirectoryGone
        expr: quorate_storage_bytes{part="log"} == 0
        labels: { severity: critical }
        annotations:
          summary: "The data directory of {{ $labels.instance }} was deleted or moved"
          description: Take a backup now, while the server still runs. Then replace the server.

      - alert: QuorateDataLimit
        expr: quorate_data_bytes / quorate_data_limit_bytes > 0.8
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of the data allowed"
          description: >-
            At the limit, writes that add data are refused. Delete keys, or raise the memory and
            --max-data-bytes.

      - alert: QuorateHeap
        # The heap shrinks at each snapshot, so its peak counts.
        expr: max_over_time(quorate_heap_live_bytes[15m]) / quorate_heap_limit_bytes > 0.5
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} needs {{ $value | humanizePercentage }} of its heap"
          description: >-
            All servers abort together when it is full. Add memory, or delete data. If only the
            leader needs so much, look for a follower that lags.

      - alert: QuorateHeapTooSmall
        # The rules of "Size the memory" in docs/operating.md: for the service, and for a program.
        expr: >-
          ((5 * quorate_heap_snapshot_bytes and quorate_data_bytes)
          or 15 * quorate_heap_snapshot_bytes) / quorate_heap_limit_bytes > 1
        labels: { severity: warning }
        annotations:
          summary: "The data of {{ $labels.instance }} needs {{ $value | humanize }} times its heap"
          description: >-
            A server can abort when it catches up, or when a follower lags. Add memory, or delete
            data.

      - alert: QuorateCertificateExpires
        expr: quorate_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels: { severity: critical }
        annotations:
          summary: "A certificate of {{ $labels.instance }} expires in less than 14 days"
          description: Make a new one, and restart the server. Without it the server takes no part.

      - alert: QuorateSnapshotsFailing
        expr: quorate_snapshots_failing == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The snapshots of {{ $labels.instance }} fail, or would lose data"
          description: Its log can only grow. The alarm in its status says why.

      - alert: QuorateSnapshotTooLarge
        expr: quorate_snapshots_too_large_total > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has too many keys and values for a snapshot"
          description: Its log can only grow. Delete keys.
