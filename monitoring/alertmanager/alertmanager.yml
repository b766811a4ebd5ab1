# Alertmanager configuration for docker-compose.yml. Alerts appear only in its web UI.
# To send them, add an integration such as slack_configs to the receiver.
route:
  receiver: page
  group_by: [alertname]

receivers:
  - name: page
