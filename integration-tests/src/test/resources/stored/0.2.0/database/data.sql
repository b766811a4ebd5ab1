--
-- PostgreSQL database dump
--

\restrict c9JHfl5yxeuQeulZ5pA7TXlY6KGZXHmhR7vnqSbTe8Si8vJDbKZmymCEQgafME8

-- Dumped from database version 18.3
-- Dumped by pg_dump version 18.6

SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET transaction_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;

--
-- Data for Name: inbox; Type: TABLE DATA; Schema: public; Owner: inbox_owner
--

INSERT INTO public.inbox (consumer, message_id, claimed_at) VALUES
	('billing', 'f9aa520d-f9ee-4270-9cf1-09154c542ea6', '2027-01-05 09:35:07.589977+00'),
	('billing', 'df0b1e1d-0dc4-4ea5-a389-e9b4d55afa52', '2027-01-05 09:35:07.736769+00'),
	('billing', '16dea4bc-8fda-4221-823e-32d0c4fac876', '2027-01-05 09:35:07.801232+00');


--
-- Data for Name: inbox_message; Type: TABLE DATA; Schema: public; Owner: inbox_owner
--

INSERT INTO public.inbox_message (seq, consumer, message_id, lane, topic, record_partition, record_offset, record_time, record_key, record_value, header_names, header_values, stored_at, state, attempts, next_attempt_at, last_error) OVERRIDING SYSTEM VALUE VALUES
	(1, 'billing', 'f9aa520d-f9ee-4270-9cf1-09154c542ea6', 'fda1672f-4b5d-378b-ad58-de3a579be149', 'outbox.event.order', 2, 0, '2027-01-05 09:35:01.552+00', '\x7061726b6564', '\x7b2263697479223a20225ac3bc72696368222c20226576656e74223a20227061726b6564222c2022746f74616c223a2033302e35307d', '{id,eventType,tenant}', '{"\\x66396161353230642d663965652d343237302d396366312d303931353463353432656136","\\x48617070656e6564","\\x61"}', '2027-01-05 09:35:07.589977+00', 'parked', 1, '2027-01-05 09:35:07.589977+00', 'java.lang.IllegalStateException: No such account'),
	(2, 'billing', 'df0b1e1d-0dc4-4ea5-a389-e9b4d55afa52', 'fda1672f-4b5d-378b-ad58-de3a579be149', 'outbox.event.order', 2, 2, '2027-01-05 09:35:01.606+00', '\x7061726b6564', '\x7b2263697479223a20225ac3bc72696368222c20226576656e74223a20226166746572207061726b6564222c2022746f74616c223a2033302e35307d', '{id,eventType,tenant}', '{"\\x64663062316531642d306463342d346561352d613338392d653962346435356166613532","\\x48617070656e6564","\\x61"}', '2027-01-05 09:35:07.736769+00', 'waiting', 0, '2027-01-05 09:35:07.736769+00', NULL);


--
-- Data for Name: outbox; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox (id, aggregate_type, aggregate_id, event_type, payload, headers, created_at, seq, published_at, attempts) OVERRIDING SYSTEM VALUE VALUES
	('16dea4bc-8fda-4221-823e-32d0c4fac876', 'order', '1', 'Happened', '{"city": "Zürich", "event": "delivered", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:34:51.198755+00', 1, '2027-01-05 09:34:51.197671+00', 0),
	('8b5e8c85-058a-40dc-9bd2-a1860e806765', 'receipt', '1', 'Happened', '{"city": "Zürich", "event": "replayed", "total": 30.50}', '{"tenant": "a", "outbox-replay": "70f97a57"}', '2027-01-05 09:34:54.355738+00', 3, '2027-01-05 09:34:54.354623+00', 0),
	('f9aa520d-f9ee-4270-9cf1-09154c542ea6', 'order', 'parked', 'Happened', '{"city": "Zürich", "event": "parked", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:35:01.533359+00', 4, '2027-01-05 09:35:01.532304+00', 0),
	('df0b1e1d-0dc4-4ea5-a389-e9b4d55afa52', 'order', 'parked', 'Happened', '{"city": "Zürich", "event": "after parked", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:35:01.59631+00', 5, '2027-01-05 09:35:01.595326+00', 0),
	('d0a30336-2b9a-4ae6-b302-a9e151073fa7', 'order', '4', 'Happened', '{"city": "Zürich", "event": "discarded", "total": 30.50}', '[]', '2027-01-05 09:35:08.155506+00', 6, '2027-01-05 09:35:08.132052+00', 0),
	('b0c45aeb-313c-4858-8cfc-a319bae081ea', 'order', '5', 'Happened', '{"city": "Zürich", "event": "redriven", "total": 30.50}', NULL, '2027-01-05 09:35:08.230628+00', 8, '2027-01-05 09:35:08.219858+00', 0),
	('27dc6051-00ec-4de4-afda-06ee5644b81f', 'order', 'held', 'Happened', '{"city": "Zürich", "event": "letter", "total": 30.50}', '[]', '2027-01-05 09:35:20.558544+00', 9, '2027-01-05 09:35:20.54183+00', 0),
	('074137ea-0262-45c6-b1c6-54c4e69f75b0', 'invoice', '3', 'Happened', '{"city": "Zürich", "event": "after quiet", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:35:30.431717+00', 10, '2027-01-05 09:35:30.430241+00', 0),
	('912d9e5b-7b5c-4911-9836-95660c284745', 'invoice', '7b', 'Happened', '{"city": "Zürich", "event": "relayed", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:35:33.613948+00', 12, '2027-01-05 09:35:39.28241+00', 0),
	('8490231b-5115-4006-b041-1bcb96912d0d', 'order', '7', 'Happened', '{"city": "Zürich", "event": "relay letter", "total": 30.50}', '[]', '2027-01-05 09:35:33.547856+00', 11, '2027-01-05 09:35:39.287362+00', 0),
	('1b924881-afe2-4634-bc16-a86b5c8cbc67', 'invoice', '8', 'Happened', '{"city": "Zürich", "event": "unmarked", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:35:40.319092+00', 13, NULL, 0);


--
-- Data for Name: outbox_dead_letter; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_dead_letter (topic_id, record_partition, record_offset, record_millis, letter_fingerprint, event_id, reason, state, resolved_at, resolved_by) VALUES
	('outbox.dead-letter/rQrmQ3toQSODfIHJ3omOhg', 0, 0, 1799141708198, '85289e19-3315-3e43-8797-f02e4fbefca4', 'd0a30336-2b9a-4ae6-b302-a9e151073fa7', 'HEADERS_NOT_OBJECT', 'discarded', '2027-01-05 09:35:14.509841+00', 'postgres'),
	('outbox.dead-letter/rQrmQ3toQSODfIHJ3omOhg', 0, 2, 1799141708289, 'd00b74ed-395e-3afc-9946-c0e819d9962e', 'b0c45aeb-313c-4858-8cfc-a319bae081ea', 'HEADERS_NOT_OBJECT', 'redriven', '2027-01-05 09:35:20.242545+00', 'postgres');


--
-- Data for Name: outbox_partition; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--



--
-- Data for Name: outbox_relay; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_relay (instance, alive_until) VALUES
	('3569@localhost 79fb6d07-6762-4825-bf89-2ae430d6e530', '2027-01-05 09:35:47.265865+00');


--
-- Data for Name: outbox_retention_mark; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_retention_mark (only_row, confirmed_before, pending_before, pending_lsn) VALUES
	(true, NULL, NULL, NULL);


--
-- Data for Name: outbox_shard; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_shard (shard, owner, epoch, leased_until, batch) VALUES
	(0, '3569@localhost 79fb6d07-6762-4825-bf89-2ae430d6e530', 2, '2027-01-05 09:35:47.276928+00', 0),
	(1, '3569@localhost 79fb6d07-6762-4825-bf89-2ae430d6e530', 2, '2027-01-05 09:35:47.276979+00', 1),
	(3, '3569@localhost 79fb6d07-6762-4825-bf89-2ae430d6e530', 2, '2027-01-05 09:35:47.276981+00', 1),
	(2, '3569@localhost 79fb6d07-6762-4825-bf89-2ae430d6e530', 2, '2027-01-05 09:35:47.276983+00', 0);


--
-- Data for Name: outbox_slot; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_slot (slot_name, publication_name, registered_lsn, registered_at, owes_events, counted_since, transactions, unread_lsn, publication_oid, system_identifier, outbox_oid, membership_oid) VALUES
	('outbox', 'outbox', '0/17FBA70', '2027-01-05 09:34:50.665006+00', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL);


--
-- Data for Name: outbox_slot_log; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--



--
-- Data for Name: outbox_upkeep; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_upkeep (only_row, partition_by, make_ahead, retention, keep_sealed, lock_timeout_ms, batch_rows, audit_rows) VALUES
	(true, NULL, '7 days', '7 days', false, 50, 5000, 2000);


--
-- Name: inbox_message_seq_seq; Type: SEQUENCE SET; Schema: public; Owner: inbox_owner
--

SELECT pg_catalog.setval('public.inbox_message_seq_seq', 2, true);


--
-- Name: outbox_seq_seq; Type: SEQUENCE SET; Schema: public; Owner: outbox_owner
--

SELECT pg_catalog.setval('public.outbox_seq_seq', 13, true);


--
-- PostgreSQL database dump complete
--

\unrestrict c9JHfl5yxeuQeulZ5pA7TXlY6KGZXHmhR7vnqSbTe8Si8vJDbKZmymCEQgafME8

