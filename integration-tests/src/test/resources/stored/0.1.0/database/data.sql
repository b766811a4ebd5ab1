--
-- PostgreSQL database dump
--

\restrict LfYJ1eDheYAQwAU50I0TWz5elIAsn6taUPbDiZui1fT6diCPxCi4c4X4KD7cgwh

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
	('billing', '9bce15c1-dffc-4079-b7c4-966f6fba88d5', '2027-01-05 09:28:54.477347+00'),
	('billing', 'ad645e4c-193b-4fc9-9193-03b57202ebc5', '2027-01-05 09:28:54.638943+00'),
	('billing', '78f50bc6-13f7-4710-89de-4f8d0eab2209', '2027-01-05 09:28:54.753283+00');


--
-- Data for Name: inbox_message; Type: TABLE DATA; Schema: public; Owner: inbox_owner
--

INSERT INTO public.inbox_message (seq, consumer, message_id, lane, topic, record_partition, record_offset, record_time, record_key, record_value, header_names, header_values, stored_at, state, attempts, next_attempt_at, last_error) OVERRIDING SYSTEM VALUE VALUES
	(1, 'billing', '9bce15c1-dffc-4079-b7c4-966f6fba88d5', 'fda1672f-4b5d-378b-ad58-de3a579be149', 'outbox.event.order', 2, 0, '2027-01-05 09:28:46.881+00', '\x7061726b6564', '\x7b2263697479223a20225ac3bc72696368222c20226576656e74223a20227061726b6564222c2022746f74616c223a2033302e35307d', '{id,eventType,tenant}', '{"\\x39626365313563312d646666632d343037392d623763342d393636663666626138386435","\\x48617070656e6564","\\x61"}', '2027-01-05 09:28:54.477347+00', 'parked', 1, '2027-01-05 09:28:54.477347+00', 'java.lang.IllegalStateException: No such account'),
	(2, 'billing', 'ad645e4c-193b-4fc9-9193-03b57202ebc5', 'fda1672f-4b5d-378b-ad58-de3a579be149', 'outbox.event.order', 2, 2, '2027-01-05 09:28:46.922+00', '\x7061726b6564', '\x7b2263697479223a20225ac3bc72696368222c20226576656e74223a20226166746572207061726b6564222c2022746f74616c223a2033302e35307d', '{id,eventType,tenant}', '{"\\x61643634356534632d313933622d346663392d393139332d303362353732303265626335","\\x48617070656e6564","\\x61"}', '2027-01-05 09:28:54.638943+00', 'waiting', 0, '2027-01-05 09:28:54.638943+00', NULL);


--
-- Data for Name: outbox; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox (id, aggregate_type, aggregate_id, event_type, payload, headers, created_at, seq, published_at, attempts) OVERRIDING SYSTEM VALUE VALUES
	('78f50bc6-13f7-4710-89de-4f8d0eab2209', 'order', '1', 'Happened', '{"city": "Zürich", "event": "delivered", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:28:41.385239+00', 1, '2027-01-05 09:28:41.384172+00', 0),
	('768aae35-d816-4844-9163-28c7fabd4856', 'receipt', '1', 'Happened', '{"city": "Zürich", "event": "replayed", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:28:44.406642+00', 2, '2027-01-05 09:28:44.405434+00', 0),
	('9bce15c1-dffc-4079-b7c4-966f6fba88d5', 'order', 'parked', 'Happened', '{"city": "Zürich", "event": "parked", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:28:46.872231+00', 3, '2027-01-05 09:28:46.871234+00', 0),
	('ad645e4c-193b-4fc9-9193-03b57202ebc5', 'order', 'parked', 'Happened', '{"city": "Zürich", "event": "after parked", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:28:46.905126+00', 4, '2027-01-05 09:28:46.904094+00', 0),
	('8f2a5316-5492-4ec6-99bc-f95b6a9d5d53', 'order', 'held', 'Happened', '{"city": "Zürich", "event": "letter", "total": 30.50}', '[]', '2027-01-05 09:28:55.090758+00', 5, '2027-01-05 09:28:55.0733+00', 0),
	('bf69b074-4192-41fe-89d6-5d1d5a500ff9', 'invoice', '3', 'Happened', '{"city": "Zürich", "event": "after quiet", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:29:06.030927+00', 6, '2027-01-05 09:29:06.029849+00', 0),
	('331b6572-755e-41f1-80e9-533e0575a2f5', 'invoice', '7b', 'Happened', '{"city": "Zürich", "event": "relayed", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:29:09.254234+00', 8, '2027-01-05 09:29:15.654797+00', 0),
	('b1590663-62e6-425a-ae7c-905c88a2818d', 'order', '7', 'Happened', '{"city": "Zürich", "event": "relay letter", "total": 30.50}', '[]', '2027-01-05 09:29:09.178088+00', 7, '2027-01-05 09:29:15.651979+00', 0),
	('36f55b4e-59cb-4548-ab0a-7114a6dc80c1', 'invoice', '8', 'Happened', '{"city": "Zürich", "event": "unmarked", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:29:16.680085+00', 9, NULL, 0);


--
-- Data for Name: outbox_partition; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--



--
-- Data for Name: outbox_relay; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_relay (instance, alive_until) VALUES
	('11932@localhost 3da4aacd-e720-4b64-bdb3-cc8a39d428f1', '2027-01-05 09:29:23.853877+00');


--
-- Data for Name: outbox_retention_mark; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_retention_mark (only_row, confirmed_before, pending_before, pending_lsn) VALUES
	(true, NULL, NULL, NULL);


--
-- Data for Name: outbox_shard; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_shard (shard, owner, epoch, leased_until, batch) VALUES
	(0, '11932@localhost 3da4aacd-e720-4b64-bdb3-cc8a39d428f1', 2, '2027-01-05 09:29:23.867125+00', 0),
	(1, '11932@localhost 3da4aacd-e720-4b64-bdb3-cc8a39d428f1', 2, '2027-01-05 09:29:23.867159+00', 1),
	(3, '11932@localhost 3da4aacd-e720-4b64-bdb3-cc8a39d428f1', 2, '2027-01-05 09:29:23.867162+00', 1),
	(2, '11932@localhost 3da4aacd-e720-4b64-bdb3-cc8a39d428f1', 2, '2027-01-05 09:29:23.867163+00', 0);


--
-- Data for Name: outbox_slot; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_slot (slot_name, publication_name, registered_lsn, registered_at, owes_events, counted_since, transactions, unread_lsn, publication_oid, system_identifier, outbox_oid, membership_oid) VALUES
	('outbox', 'outbox', '0/17ECDE0', '2027-01-05 09:28:40.438034+00', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL);


--
-- Data for Name: outbox_slot_log; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--



--
-- Data for Name: outbox_upkeep; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_upkeep (only_row, partition_by, make_ahead, retention, keep_sealed, lock_timeout_ms, batch_rows) VALUES
	(true, NULL, '7 days', '7 days', false, 50, 5000);


--
-- Name: inbox_message_seq_seq; Type: SEQUENCE SET; Schema: public; Owner: inbox_owner
--

SELECT pg_catalog.setval('public.inbox_message_seq_seq', 2, true);


--
-- Name: outbox_seq_seq; Type: SEQUENCE SET; Schema: public; Owner: outbox_owner
--

SELECT pg_catalog.setval('public.outbox_seq_seq', 9, true);


--
-- PostgreSQL database dump complete
--

\unrestrict LfYJ1eDheYAQwAU50I0TWz5elIAsn6taUPbDiZui1fT6diCPxCi4c4X4KD7cgwh

