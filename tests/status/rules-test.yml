# Input for `promtool test rules`; see prometheus.sh.
rule_files:
  - ../../status/holdfast.rules.yml
tests:
  - name: an outage raises one alert, which ends with it
    interval: 1m
    input_series:
      - series: 'holdfast_health{instance="a",cluster="web",verdict="healthy"}'
        values: 1 0 0 0 0 1
      - series: 'holdfast_health{instance="a",cluster="web",verdict="down"}'
        values: 0 1 1 1 1 0
      - series: 'holdfast_health{instance="b",cluster="web",verdict="healthy"}'
        values: 1 0 0 0 0 1
      - series: 'holdfast_health{instance="b",cluster="web",verdict="down"}'
        values: 0 1 1 1 1 0
    alert_rule_test:
      - {alertname: HoldfastDown, eval_time: 1m, exp_alerts: []}
      - alertname: HoldfastDown
        eval_time: 2m
        exp_alerts:
          - exp_labels: {cluster: web, severity: critical}
            exp_annotations: {summary: "Cluster web is down. Run 'holdfast cluster health'."}
      - {alertname: HoldfastDegraded, eval_time: 4m, exp_alerts: []}
      - {alertname: HoldfastDown, eval_time: 5m, exp_alerts: []}

  - name: an isolated node is no outage
    interval: 1m
    input_series:
      - series: 'holdfast_health{instance="a",cluster="web",verdict="healthy"}'
        values: 0x5
      - series: 'holdfast_health{instance="a",cluster="web",verdict="down"}'
        values: 0x5
      - series: 'holdfast_health{instance="b",cluster="web",verdict="healthy"}'
        values: 0x5
      - series: 'holdfast_health{instance="b",cluster="web",verdict="down"}'
        values: 1x5
    alert_rule_test:
      - {alertname: HoldfastDown, eval_time: 4m, exp_alerts: []}
      - alertname: HoldfastDegraded
        eval_time: 4m
        exp_alerts:
          - exp_labels: {cluster: web, severity: warning}
            exp_annotations: {summary: "Cluster web is degraded. Run 'holdfast cluster health'."}

  - name: a finding is reported once, unless it is informational
    interval: 1m
    input_series:
      - series: 'holdfast_finding{instance="a",cluster="web",code="no-failover",severity="degraded",subject="vip"}'
        values: 1x5
      - series: 'holdfast_finding{instance="b",cluster="web",code="no-failover",severity="degraded",subject="vip"}'
        values: 1x5
      - series: 'holdfast_finding{instance="a",cluster="web",code="operation-failed",severity="info",subject="vip"}'
        values: 1x5
    alert_rule_test:
      - alertname: HoldfastFinding
        eval_time: 4m
        exp_alerts:
          - exp_labels: {cluster: web, code: no-failover, subject: vip, severity: info}
            exp_annotations: {summary: "Cluster web reports no-failover for vip."}

  - name: a stopped daemon is reported, but not a restart
    interval: 1m
    input_series:
      - series: 'holdfast_up{instance="a"}'
        values: 1 0 0
      - series: 'holdfast_up{instance="b"}'
        values: 1 1 0
    alert_rule_test:
      - alertname: HoldfastDaemonDown
        eval_time: 2m
        exp_alerts:
          - exp_labels: {instance: a, severity: critical}
            exp_annotations: {summary: "holdfastd does not respond on a."}

  - name: the whole cluster disappears
    interval: 1m
    input_series:
      - series: 'holdfast_health{instance="a",cluster="web",verdict="healthy"}'
        values: 1 stale
      - series: 'holdfast_health{instance="a",cluster="web",verdict="down"}'
        values: 0 stale
      - series: 'holdfast_health{instance="b",cluster="web",verdict="healthy"}'
        values: 1 1 1 1 stale
      - series: 'holdfast_health{instance="b",cluster="web",verdict="down"}'
        values: 0 0 0 0 stale
    alert_rule_test:
      - {alertname: HoldfastMetricsMissing, eval_time: 3m, exp_alerts: []}
      - alertname: HoldfastMetricsMissing
        eval_time: 6m
        exp_alerts:
          - exp_labels: {cluster: web, severity: critical}
            exp_annotations: {summary: "No node of cluster web reports its health."}
