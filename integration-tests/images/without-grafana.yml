# Grafana has no stand-in. A profile leaves it out of "docker compose up".
services:
  grafana:
    profiles: [grafana]
