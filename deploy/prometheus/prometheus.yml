# Scrapes Xinqiao nodes and evaluates the alerts. See: xinqiao manual operate/monitoring
global:
  # With these intervals, an alert names a dead node in under two minutes.
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - xinqiao.rules.yml

# To be notified, name your Alertmanager:
# alerting:
#   alertmanagers:
#     - static_configs:
#         - targets: ["localhost:9093"]

scrape_configs:
  - job_name: xinqiao # the rules and dashboards use this name
    scheme: https
    tls_config:
      ca_file: web-ca.pem # a copy of the authority's file, beside this one
    static_configs:
      # One entry for each node: its web address, by a name that its certificate has, and its department ID.
      # Your own node is enough, because it reports on the other members.
      # With a standby, list both hosts in one entry, not their shared address: ["host1:8443", "host2:8443"].
      - targets: ["node.minzheng.example:8443"]
        labels: {department: minzheng}
