# The pipelines of UnlikePipelinesIT; PipelineCase describes the fields. Each starts from `outboxctl init --name NAME`.
# In values, @ stands for the name and ~ for org.apache.kafka.connect.transforms. A setting that starts with a dot is the router's.

names:
  - name: shop
  - name: billing
    init: [--schema=Billing EU, --table=Events, --format=bytes]
    table: '"Billing EU"."Events"'
    sql: CREATE TABLE public.outbox (LIKE "Billing EU"."Events")
  - name: sharded
    init: [--shards=2]

tables:
  - name: leaves
    scripts: {outbox.replication: "off"}
    sql: >-
      CREATE SCHEMA app; CREATE TABLE app.outbox (LIKE outbox INCLUDING DEFAULTS) PARTITION BY RANGE (created_at);
      CREATE TABLE app.outbox_rest PARTITION OF app.outbox DEFAULT; DROP SCHEMA public CASCADE; DROP PUBLICATION IF EXISTS leaves_outbox;
      CREATE PUBLICATION leaves_outbox FOR TABLE app.outbox WITH (publish = 'insert');
      SELECT pg_create_logical_replication_slot('leaves_outbox', 'pgoutput')
    table: app.outbox
    settings: {table.include.list: app.outbox.*, .table.include.list: app.outbox.*, .on.invalid.event: dead-letter}
  - name: tenants
    sql: CREATE SCHEMA t2; CREATE TABLE t2.outbox (LIKE outbox INCLUDING ALL); ALTER PUBLICATION tenants_outbox ADD TABLE t2.outbox
    table: t2.outbox
    settings: {table.include.list: '.*\.outbox', .table.include.list: '.*\.outbox'}
  - name: legacy
    scripts: {outbox.replication: "off"}
    sql: >-
      DROP SCHEMA public CASCADE; DROP PUBLICATION IF EXISTS legacy_outbox; CREATE SCHEMA public;
      CREATE TABLE events (ref text PRIMARY KEY, kind text, entity text, type text, body text);
      CREATE PUBLICATION legacy_outbox FOR TABLE events WITH (publish = 'insert');
      SELECT pg_create_logical_replication_slot('legacy_outbox', 'pgoutput')
    write: INSERT INTO events VALUES ('%s', '%s', %s, 'Placed', '{}')
    settings:
      table.include.list: public.events
      .table.include.list: null
      .table.field.event.id: ref
      .route.by.field: kind
      .table.field.event.key: entity
      .table.field.event.payload: body
      .table.field.event.headers: null
      .route.topic.replacement: ${routedByValue}
      .on.invalid.event: dead-letter
    events: order

messages:
  - name: mixed
    scripts: {outbox.table_free: "on"}
    settings: {message.prefix.include.list: outbox, .message.prefix: outbox, .on.invalid.event: dead-letter}
    write: message
    healthy: {verify: undecided}
    faulty: {verify: undecided}
  - name: tableless
    scripts: {outbox.replication: "off"}
    sql: >-
      DROP SCHEMA public CASCADE; DROP PUBLICATION IF EXISTS tableless_outbox; CREATE PUBLICATION tableless_outbox;
      SELECT pg_create_logical_replication_slot('tableless_outbox', 'pgoutput')
    settings: {message.prefix.include.list: outbox, .message.prefix: outbox, table.include.list: null, .table.include.list: null}
    tolerated: [EVENT_INVALID]
    write: message
    healthy: {verify: undecided}
    faulty: {verify: undecided}
  - name: relabelled
    scripts: {outbox.table_free: "on"}
    settings: {message.prefix.include.list: outbox, .message.prefix: outbox, .on.invalid.event: dead-letter}
    after: {type: ~RegexRouter, regex: '@\.event\.(\w+)', replacement: '@-$1-v1'}
    write: message
    events: '@-order-v1'
    healthy: {verify: undecided}
    faulty: {verify: undecided}

renames:
  - name: prefixed
    after: {type: ~RegexRouter, regex: (.*), replacement: prod.$1}
    events: prod.@.event.order
    letters: prod.@.dead-letter
    probe: true
  - name: dated
    after: {type: ~TimestampRouter, topic.format: '${topic}-${timestamp}', timestamp.format: G}
    when: {type: ~predicates.TopicNameMatches, pattern: '@\..*'}
    events: '@.event.order-AD'
    letters: '@.dead-letter-AD'
    probe: true
  - name: funnel
    after: {type: ~RegexRouter, regex: '@\..*', replacement: '@.all'}
    refused: DEAD_LETTERS_AMONG_EVENTS
    events: '@.all'
    letters: '@.all'
    tolerated: [DEAD_LETTERS_EXPIRE]
    healthy: {status: unknown, deadletters: undecided}
    faulty: {status: unknown, deadletters: undecided}

filters:
  - name: selective
    after: {type: ~Filter}
    when: {type: ~predicates.TopicNameMatches, pattern: '.*\.audit'}
    dropped: filtered
  - name: anonymous
    after: {type: ~DropHeaders, headers: id}
    when: {type: ~predicates.TopicNameMatches, pattern: '@\.event\..*'}
    healthy: {verify: undecided, find: unknown}
  - name: logical
    after: {type: io.debezium.transforms.ByLogicalTableRouter, topic.regex: '@\.(.*)', topic.replacement: 'eu.@.$1', key.enforce.uniqueness: "false"}
    when: {type: ~predicates.TopicNameMatches, pattern: '@\.public\..*'}
    settings: {transforms: 'after,outbox', .on.invalid.event: dead-letter, .predicate: renamed, predicates: 'when,renamed', predicates.renamed.type: ~predicates.TopicNameMatches, predicates.renamed.pattern: 'eu\..*'}
    tolerated: [predicate]

heartbeats:
  - name: muted
    after: {type: ~Filter}
    when: {type: ~predicates.TopicNameMatches, pattern: __debezium-heartbeat.*}
    refused: HEARTBEAT_DROPPED
    tolerated: [DELIVERY_NOT_SEEN]
    probe: true
    # Whether the slot is seen to catch up depends on the WAL of other databases.
    healthy: {status: healthy|unknown|degraded}
  - name: provided
    settings: {.dead.letter.topic: '${env:OUTBOX_DB_USER}.letters'}
    letters: outbox_cdc.letters
    tolerated: [DEAD_LETTER_TOPIC_UNKNOWN]
    flags: [--dead-letter-topic=outbox_cdc.letters]
    healthy: {status: unknown}
    faulty: {status: unknown}

formats:
  - name: cloud
    init: [--format=cloudevents, --at-least-once]
    scripts: {outbox.partition_by: day}
  - name: enveloped
    settings:
      .table.expand.json.payload: "true"
      value.converter: org.apache.kafka.connect.json.JsonConverter
      value.converter.decimal.format: NUMERIC
      header.converter: org.apache.kafka.connect.json.JsonConverter
    refused: header.converter
  - name: sorted
    after: {type: ~RegexRouter, regex: .*, replacement: '@.rejects'}
    when: {type: ~predicates.HasHeaderKey, name: outbox.error.reason}
    settings: {.route.topic.allow.list: order}
    letters: '@.rejects'

classes:
  - name: debezium
    settings:
      connector.class: io.debezium.connector.postgresql.PostgresConnector
      heartbeat.action.query: SELECT pg_logical_emit_message(false, 'heartbeat', '')
      database.initial.statements: SELECT pg_logical_emit_message(true, 'heartbeat', '')
      event.converting.failure.handling.mode: fail
      publication.autocreate.mode: disabled
      message.prefix.include.list: "(?!)"
      .on.invalid.event: dead-letter
    tolerated: [connector.class, TRANSACTION_VERSION]
  - name: strict
    settings: {.on.invalid.event: fail}
    letters: ""
    healthy: {deadletters: nothing-to-do}
    faulty: {status: failing, doctor: errors, verify: undecided, find: pending, deadletters: nothing-to-do}
  - name: stock
    settings:
      .type: io.debezium.transforms.outbox.EventRouter
      .route.by.field: aggregate_type
      .table.field.event.key: aggregate_id
      .table.include.list: null
      .table.field.event.headers: null
      .event.type.header: null
      .dead.letter.topic: null
      .route.topic.max.count: null
      .max.record.bytes: null
      .snapshot.events: null
    # Debezium's router publishes a row without a key.
    letters: '@.event.order'
    healthy: {deadletters: nothing-to-do}
    faulty: {status: healthy, verify: clean, find: delivered, deadletters: nothing-to-do}
