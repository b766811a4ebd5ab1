name: Bug report
description: Something does not work as the manual says.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: Remove passwords and event payloads from everything that you paste. To report a vulnerability, follow SECURITY.md instead.
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
      description: Include the steps that reproduce it, and say whether events are missing, duplicated or out of order.
    validations:
      required: true
  - type: textarea
    id: doctor
    attributes:
      label: Output of outboxctl doctor
      description: It checks PostgreSQL, Kafka and the connector. If it cannot run, or you use only the libraries, say so.
      render: text
    validations:
      required: true
  - type: textarea
    id: versions
    attributes:
      label: Versions
      description: Give the output of `outboxctl --version`, the versions of PostgreSQL, Kafka, Connect and Debezium, and any managed service.
    validations:
      required: true
  - type: textarea
    id: logs
    attributes:
      label: Connector configuration and logs
      description: Paste the connector's JSON, and what the worker or the monitor logged around the failure.
      render: text
