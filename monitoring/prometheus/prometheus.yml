# Prometheus configuration for docker-compose.yml.
global:
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files: ["*-alerts.yml"]

alerting:
  alertmanagers:
    - static_configs:
        - targets: ["alertmanager:9093"]

scrape_configs:
  - job_name: slot-monitor
    static_configs:
      - targets: ["monitor:8090"]
  - job_name: connect
    static_configs:
      - targets: ["connect:9404"]
