-- The inbox, for the migrations of a consumer. PostgreSQL 14 to 18. It needs nothing else.

-- The message ids that each consumer has claimed.
CREATE TABLE public.inbox (
    consumer   text COLLATE "C" NOT NULL,
    message_id text COLLATE "C" NOT NULL,
    claimed_at timestamptz      NOT NULL DEFAULT now(),
    topics     text[],
    PRIMARY KEY (consumer, message_id),
    CONSTRAINT inbox_consumer_not_blank CHECK (consumer ~ '\S'),
    CONSTRAINT inbox_message_id_not_blank CHECK (message_id ~ '\S')
);
CREATE INDEX inbox_claimed_at ON public.inbox (consumer, claimed_at);

-- Failed messages, and those that wait after them.
CREATE TABLE public.inbox_message (
    seq              bigint           GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    consumer         text COLLATE "C" NOT NULL,
    message_id       text COLLATE "C" NOT NULL,
    lane             uuid             NOT NULL,
    topic            text             NOT NULL,
    record_partition int              NOT NULL,
    record_offset    bigint           NOT NULL,
    record_time      timestamptz      NOT NULL,
    record_key       bytea,
    record_value     bytea,
    header_names     text[]           NOT NULL,
    header_values    bytea[]          NOT NULL,
    stored_at        timestamptz      NOT NULL DEFAULT now(),
    state            text             NOT NULL DEFAULT 'waiting',
    attempts         int              NOT NULL DEFAULT 0,
    next_attempt_at  timestamptz      NOT NULL DEFAULT now(),
    last_error       text,
    CONSTRAINT inbox_message_id_once UNIQUE (consumer, message_id, lane),
    CONSTRAINT inbox_message_state CHECK (state IN ('waiting', 'parked'))
);
CREATE INDEX inbox_message_lane ON public.inbox_message (consumer, lane, seq);
CREATE INDEX inbox_message_new ON public.inbox_message (consumer, lane, seq) WHERE attempts = 0;
CREATE INDEX inbox_message_retry ON public.inbox_message (consumer, next_attempt_at) WHERE state = 'waiting' AND attempts > 0;
CREATE INDEX inbox_message_parked ON public.inbox_message (consumer) WHERE state = 'parked';

-- The claimed Kafka offsets, from which a consumer notices commits that a failover lost.
CREATE TABLE public.inbox_offset (
    consumer         text COLLATE "C" NOT NULL,
    topic            text COLLATE "C" NOT NULL,
    record_partition int              NOT NULL,
    range_id         uuid             NOT NULL,
    segment          bigint           NOT NULL,
    first_offset     bigint           NOT NULL,
    next_offset      bigint           NOT NULL,
    updated_at       timestamptz      NOT NULL DEFAULT now(),
    group_id         text,
    newest_time      bigint,
    PRIMARY KEY (consumer, topic, record_partition, range_id, segment)
) WITH (fillfactor = 25);

-- Lets the monitor find parked messages, but not read them. Every server has this role.
GRANT SELECT (seq, consumer, message_id, stored_at, state) ON public.inbox_message TO pg_monitor;

-- outboxctl schema status reads this.
COMMENT ON TABLE public.inbox IS 'Schema version 0.13.0.';
