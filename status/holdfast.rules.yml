# Prometheus alert rules for Holdfast. Add this file to rule_files in prometheus.yml, and scrape every node.
# See health.md in the manual. All nodes report the same findings, so most rules aggregate by cluster.
groups:
  - name: holdfast
    rules:
      # An isolated node reports "down" even if the others serve, so all scraped nodes must agree.
      - alert: HoldfastDown
        expr: min by (job, cluster) (holdfast_health{verdict="down"}) == 1
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "Cluster {{ $labels.cluster }} is down. Run 'holdfast cluster health'."

      - alert: HoldfastDegraded
        expr: >-
          min by (job, cluster) (holdfast_health{verdict="healthy"}) == 0
          unless min by (job, cluster) (holdfast_health{verdict="down"}) == 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "Cluster {{ $labels.cluster }} is degraded. Run 'holdfast cluster health'."

      - alert: HoldfastFinding
        expr: max by (job, cluster, code, subject, node) (holdfast_finding{severity!="info"}) == 1
        for: 2m
        labels:
          severity: info
        annotations:
          summary: "Cluster {{ $labels.cluster }} reports {{ $labels.code }}{{ with $labels.subject }} for {{ . }}{{ end }}."

      - alert: HoldfastDaemonDown
        expr: holdfast_up == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "holdfastd does not respond on {{ $labels.instance }}."

      # A cluster that has lost all its nodes cannot report that itself.
      - alert: HoldfastMetricsMissing
        expr: >-
          max by (job, cluster) (max_over_time(holdfast_health[1d]))
          unless max by (job, cluster) (holdfast_health)
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "No node of cluster {{ $labels.cluster }} reports its health."
