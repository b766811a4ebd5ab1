--
-- PostgreSQL database dump
--

\restrict ffRPnbOX9bEDwqlUXJqGVZMfgaf7qmtKTrtyK5KJGqOg5Al4qzJeFW1KD0hMJY0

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



--
-- Data for Name: inbox_message; Type: TABLE DATA; Schema: public; Owner: inbox_owner
--



--
-- Data for Name: outbox; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox (id, aggregate_type, aggregate_id, event_type, payload, headers, created_at) VALUES
	('c076ee2f-894a-446e-a139-f0f085ffedc6', 'before', '1', 'Happened', '{"a": 1}', '{}', '2027-01-05 09:35:49.689412+00'),
	('8c8adc0b-ae13-44b3-a694-838915eb6345', 'after', '1', 'Happened', '{"a": 1}', '{}', '2027-01-05 09:35:49.828726+00');


--
-- Data for Name: outbox_partition; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--



--
-- Data for Name: outbox_retention_mark; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_retention_mark (only_row, confirmed_before, pending_before, pending_lsn) VALUES
	(true, NULL, NULL, NULL);


--
-- Data for Name: outbox_slot; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_slot (slot_name, publication_name, registered_lsn, registered_at, owes_events, counted_since, transactions, unread_lsn, publication_oid, system_identifier, outbox_oid, membership_oid) VALUES
	('outbox', 'outbox', '0/1DD3108', '2027-01-05 09:35:47.311313+00', false, '1799141683.861284 ', 0, '0/1DD3108', 16852, 7727254692815533537, 16747, 16911),
	('outbox_1_of_2', 'outbox_1_of_2', '0/1E06420', '2027-01-05 09:35:49.61495+00', false, '1799141683.861284 ', 0, '0/1E06420', 16907, 7727254692815533537, 16747, 16912),
	('outbox_2_of_2', 'outbox_2_of_2', '0/1E06458', '2027-01-05 09:35:49.61495+00', false, '1799141683.861284 ', 0, '0/1E06458', 16909, 7727254692815533537, 16747, 16913);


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

SELECT pg_catalog.setval('public.inbox_message_seq_seq', 1, false);


--
-- PostgreSQL database dump complete
--

\unrestrict ffRPnbOX9bEDwqlUXJqGVZMfgaf7qmtKTrtyK5KJGqOg5Al4qzJeFW1KD0hMJY0

