--
-- PostgreSQL database dump
--

\restrict r8yeU4E3H4JMOgexYHEAkjwRQLoEdl0FXA0Zul0TfP9b5QvvwRANT49kqexbfD8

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
	('billing', 'a7b5c32f-10af-47ba-8951-bb1cb76bcb77', '2027-01-05 10:08:30.293371+00'),
	('billing', '61853cb5-794b-4980-b299-f3ce63304517', '2027-01-05 10:08:30.422015+00'),
	('billing', 'e1037dcf-77ae-4c9d-9477-81d41b5eaf95', '2027-01-05 10:08:30.547364+00');


--
-- Data for Name: inbox_message; Type: TABLE DATA; Schema: public; Owner: inbox_owner
--

INSERT INTO public.inbox_message (seq, consumer, message_id, lane, topic, record_partition, record_offset, record_time, record_key, record_value, header_names, header_values, stored_at, state, attempts, next_attempt_at, last_error) OVERRIDING SYSTEM VALUE VALUES
	(1, 'billing', 'a7b5c32f-10af-47ba-8951-bb1cb76bcb77', 'fda1672f-4b5d-378b-ad58-de3a579be149', 'outbox.event.order', 2, 0, '2027-01-05 10:08:22.194+00', '\x7061726b6564', '\x7b2263697479223a20225ac3bc72696368222c20226576656e74223a20227061726b6564222c2022746f74616c223a2033302e35307d', '{id,eventType,tenant}', '{"\\x61376235633332662d313061662d343762612d383935312d626231636237366263623737","\\x48617070656e6564","\\x61"}', '2027-01-05 10:08:30.293371+00', 'parked', 1, '2027-01-05 10:08:30.293371+00', 'java.lang.IllegalStateException: No such account
	at io.outboxcdc.it.stored.recorder.ParkingConsumer.lambda$start$0(ParkingConsumer.java:21)
	at io.outboxcdc.client.inbox.Attempt.run(Attempt.java:50)
	at io.outboxcdc.client.inbox.Intake.takeBatch(Intake.java:217)
	at io.outboxcdc.client.inbox.Intake.takeAlone(Intake.java:166)
	at io.outboxcdc.client.inbox.Intake.takeOneByOne(Intake.java:143)
	at io.outboxcdc.client.inbox.Intake.takeStorable(Intake.java:128)
	at io.outboxcdc.client.inbox.Intake.take(Intake.java:74)
	at io.outboxcdc.client.inbox.InboxConsumer.consume(InboxConsumer.java:132)
	at io.outboxcdc.client.inbox.InboxConsumer.run(InboxConsumer.java:108)
	at java.base/java.lang.Thread.run(Thread.java:840)'),
	(2, 'billing', '61853cb5-794b-4980-b299-f3ce63304517', 'fda1672f-4b5d-378b-ad58-de3a579be149', 'outbox.event.order', 2, 2, '2027-01-05 10:08:22.231+00', '\x7061726b6564', '\x7b2263697479223a20225ac3bc72696368222c20226576656e74223a20226166746572207061726b6564222c2022746f74616c223a2033302e35307d', '{id,eventType,tenant}', '{"\\x36313835336362352d373934622d343938302d623239392d663363653633333034353137","\\x48617070656e6564","\\x61"}', '2027-01-05 10:08:30.422015+00', 'waiting', 0, '2027-01-05 10:08:30.422015+00', NULL);


--
-- Data for Name: inbox_offset; Type: TABLE DATA; Schema: public; Owner: inbox_owner
--

INSERT INTO public.inbox_offset (consumer, topic, record_partition, range_id, segment, first_offset, next_offset, updated_at) VALUES
	('billing', 'outbox.event.order', 2, '8ae2a985-5b5b-4257-aa5a-aa98925da733', 0, 0, 3, '2027-01-05 10:08:30.422015+00'),
	('billing', 'outbox.event.order', 0, 'c2f599e2-eb5c-4390-baf2-c207aaba5726', 0, 0, 1, '2027-01-05 10:08:30.547364+00');


--
-- Data for Name: outbox; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox (id, aggregate_type, aggregate_id, event_type, payload, headers, created_at, seq, published_at, attempts) OVERRIDING SYSTEM VALUE VALUES
	('fbb6f137-8097-40d6-88ee-533e7de840e9', 'invoice', '7b', 'Happened', '{"city": "Zürich", "event": "relayed", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:07:58.940477+00', 2, '2027-01-05 10:08:03.062102+00', 0),
	('4e5f44f8-0643-47c0-a78d-59b288944c7f', 'order', '7', 'Happened', '{"city": "Zürich", "event": "relay letter", "total": 30.50}', '[]', '2027-01-05 10:07:58.892407+00', 1, '2027-01-05 10:08:04.202469+00', 1),
	('9b57e863-707b-4d7a-bf69-ecfc1f01bc58', 'invoice', '8', 'Happened', '{"city": "Zürich", "event": "unmarked", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:08:04.913863+00', 3, NULL, 0),
	('e1037dcf-77ae-4c9d-9477-81d41b5eaf95', 'order', '1', 'Happened', '{"city": "Zürich", "event": "delivered", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:08:11.450426+00', 4, '2027-01-05 10:08:11.449076+00', 0),
	('2c8c9716-9e64-454e-8dec-0540e0d0cb53', 'receipt', '1', 'Happened', '{"city": "Zürich", "event": "replayed", "total": 30.50}', '{"tenant": "a", "outbox-replay": "70f97a57"}', '2027-01-05 10:08:14.768567+00', 6, '2027-01-05 10:08:14.767414+00', 0),
	('a7b5c32f-10af-47ba-8951-bb1cb76bcb77', 'order', 'parked', 'Happened', '{"city": "Zürich", "event": "parked", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:08:22.186251+00', 7, '2027-01-05 10:08:22.185205+00', 0),
	('61853cb5-794b-4980-b299-f3ce63304517', 'order', 'parked', 'Happened', '{"city": "Zürich", "event": "after parked", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:08:22.22015+00', 8, '2027-01-05 10:08:22.218974+00', 0),
	('57afd2d7-9b61-45d3-af47-1ebf75620ec0', 'order', '4', 'Happened', '{"city": "Zürich", "event": "discarded", "total": 30.50}', '[]', '2027-01-05 10:08:30.814331+00', 9, '2027-01-05 10:08:30.806788+00', 0),
	('a6a2016a-8700-4e2f-b94d-2320ed04b561', 'order', '5', 'Happened', '{"city": "Zürich", "event": "redriven", "total": 30.50}', NULL, '2027-01-05 10:08:30.850106+00', 11, '2027-01-05 10:08:30.843981+00', 0),
	('e0f7cb0d-d534-4d83-84dd-c9935e52f8f4', 'order', 'held', 'Happened', '{"city": "Zürich", "event": "letter", "total": 30.50}', '[]', '2027-01-05 10:08:40.682625+00', 12, '2027-01-05 10:08:40.674036+00', 0),
	('f69f1adf-4fd5-4b58-aa77-d1438d7e66d9', 'order', 'held', 'Happened', '{"city": "Zürich", "event": "first follower", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:08:40.965492+00', 13, '2027-01-05 10:08:40.96465+00', 0),
	('7cfe8fe9-bc49-4ad8-a6d4-ce767fa5cf85', 'order', 'held', 'Happened', '{"city": "Zürich", "event": "second follower", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:08:41.00609+00', 14, '2027-01-05 10:08:41.002956+00', 0),
	('203d458b-c5bf-4e4b-9a80-abd20318daf8', 'invoice', '2', 'Happened', '{"city": "Zürich", "event": "audited", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:08:44.886049+00', 15, '2027-01-05 10:08:44.884829+00', 0),
	('53e7d66e-1d62-41d3-9cd4-6c5f38c81881', 'marker', '53e7d66e-1d62-41d3-9cd4-6c5f38c81881', NULL, '{}', NULL, '2027-01-05 10:08:44.916309+00', 16, '2027-01-05 10:08:44.915022+00', 0),
	('7bac9a71-4759-43ba-af9b-76c4d7220645', 'marker', '7bac9a71-4759-43ba-af9b-76c4d7220645', NULL, '{}', NULL, '2027-01-05 10:08:44.945981+00', 17, '2027-01-05 10:08:44.944635+00', 0),
	('6fa5594e-26ec-47e0-8492-a1db64a62469', 'invoice', '3', 'Happened', '{"city": "Zürich", "event": "after quiet", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:09:01.525824+00', 18, '2027-01-05 10:09:01.52246+00', 0),
	('fc49ffd8-2028-486f-9e49-3b2e306b9055', 'invoice', '6', 'Happened', '{"city": "Zürich", "event": "listed", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:09:06.217125+00', 19, '2027-01-05 10:09:06.21501+00', 0);


--
-- Data for Name: outbox_audit_event; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_audit_event (pipeline, event_id, state, found_at, released_xid, reason, aggregate_type, created_at) VALUES
	('outbox', '53e7d66e-1d62-41d3-9cd4-6c5f38c81881', 'missing', '2027-01-05 10:08:50.67537+00', NULL, NULL, 'marker', '2027-01-05 10:08:44.916309+00'),
	('outbox', '7bac9a71-4759-43ba-af9b-76c4d7220645', 'accepted', '2027-01-05 10:08:50.67537+00', NULL, NULL, 'marker', '2027-01-05 10:08:44.945981+00');


--
-- Data for Name: outbox_audit_mark; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_audit_mark (pipeline, before_xid, taken_at, complete, verified, unverified, missing, stored_at, starts, ends, written_xid, listed) VALUES
	('outbox', 926, '2027-01-05 10:08:44.727146+00', true, 0, 0, 0, '2027-01-05 10:08:44.806761+00', '{"topics": {"outbox.dead-letter/k2trOWEOSuq-qP8fpCBlrQ": {"0": {"last": -1, "next": 8, "digest": 0}}, "outbox.event.order/LTKBW8SNTQGo0QT2SCI1YA": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 4, "digest": 0}}, "outbox.event.invoice/QAw8MA7-QHGVJsjxjelXWw": {"0": {"last": -1, "next": 2, "digest": 0}, "1": {"last": -1, "next": 2, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}, "outbox.event.receipt/kCz1caW9Sre3qJWldxKaCA": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}}}', '{"topics": {"outbox.dead-letter/k2trOWEOSuq-qP8fpCBlrQ": {"0": {"last": -1, "next": 8, "digest": 0}}, "outbox.event.order/LTKBW8SNTQGo0QT2SCI1YA": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 4, "digest": 0}}, "outbox.event.invoice/QAw8MA7-QHGVJsjxjelXWw": {"0": {"last": -1, "next": 2, "digest": 0}, "1": {"last": -1, "next": 2, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}, "outbox.event.receipt/kCz1caW9Sre3qJWldxKaCA": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}}}', '926', 0),
	('outbox', 956, '2027-01-05 10:08:54.008382+00', true, 1, 0, 2, '2027-01-05 10:08:57.036346+00', '{"topics": {"outbox.dead-letter/k2trOWEOSuq-qP8fpCBlrQ": {"0": {"last": 6, "next": 8, "digest": 1837814770344036105}}, "outbox.event.order/LTKBW8SNTQGo0QT2SCI1YA": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 4, "digest": 0}}, "outbox.event.invoice/QAw8MA7-QHGVJsjxjelXWw": {"0": {"last": 0, "next": 2, "digest": -8828873870916055682}, "1": {"last": 0, "next": 2, "digest": 7481520037737656682}, "2": {"last": 0, "next": 2, "digest": -2688330214104983712}}, "outbox.event.receipt/kCz1caW9Sre3qJWldxKaCA": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}}}', '{"topics": {"outbox.dead-letter/k2trOWEOSuq-qP8fpCBlrQ": {"0": {"last": 6, "next": 8, "digest": 1837814770344036105}}, "outbox.event.order/LTKBW8SNTQGo0QT2SCI1YA": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 4, "digest": 0}}, "outbox.event.invoice/QAw8MA7-QHGVJsjxjelXWw": {"0": {"last": 0, "next": 2, "digest": -8828873870916055682}, "1": {"last": 0, "next": 2, "digest": 7481520037737656682}, "2": {"last": 0, "next": 2, "digest": -2688330214104983712}}, "outbox.event.receipt/kCz1caW9Sre3qJWldxKaCA": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}}}', '963', 0);


--
-- Data for Name: outbox_audit_state; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_audit_state (pipeline, checked_at, obstacle, routing, routed_xid, tasks, doubt, doubted_at, routed_at) VALUES
	('outbox', '2027-01-05 10:09:00.174428+00', 'waiting for slot outbox', 'ff88e2f2-5991-313c-a2e7-beaf4d463f6a', 0, '{"outbox": "47b8db9c-a530-3ef7-93c0-b74af927a8ed"}', '', NULL, '2027-01-05 10:08:44.727146+00');


--
-- Data for Name: outbox_dead_letter; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_dead_letter (topic_id, record_partition, record_offset, record_millis, letter_fingerprint, event_id, reason, state, resolved_at, resolved_by) VALUES
	('outbox.dead-letter/k2trOWEOSuq-qP8fpCBlrQ', 0, 0, 1799143684036, 'f63ed370-14e1-333d-9d83-00a47be508fd', '4e5f44f8-0643-47c0-a78d-59b288944c7f', 'HEADERS_NOT_OBJECT', 'unresolved', NULL, NULL),
	('outbox.dead-letter/k2trOWEOSuq-qP8fpCBlrQ', 0, 2, 1799143710832, '90b23715-7227-338e-a04f-b0e004c6e9dd', '57afd2d7-9b61-45d3-af47-1ebf75620ec0', 'HEADERS_NOT_OBJECT', 'discarded', '2027-01-05 10:08:35.588936+00', 'postgres'),
	('outbox.dead-letter/k2trOWEOSuq-qP8fpCBlrQ', 0, 4, 1799143710886, '910b0d42-f4c7-3753-9724-33087658b7f9', 'a6a2016a-8700-4e2f-b94d-2320ed04b561', 'HEADERS_NOT_OBJECT', 'redriven', '2027-01-05 10:08:39.774469+00', 'postgres');


--
-- Data for Name: outbox_held; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_held (entry, slot_name, hold_key, aggregate_type, aggregate_id, place, event_id, source_lsn, reason, held_at, added_step, removed_step, schema_id, change) OVERRIDING SYSTEM VALUE VALUES
	(5, 'outbox', '0eb29f5d-6149-3847-90bc-d6f6e741a7a1', 'order', 'held', 4294967329, 'e0f7cb0d-d534-4d83-84dd-c9935e52f8f4', '0/1A3ABD0', 'HEADERS_NOT_OBJECT', '2027-01-05 10:08:40.805701+00', 4294967329, NULL, NULL, NULL),
	(6, 'outbox', '0eb29f5d-6149-3847-90bc-d6f6e741a7a1', 'order', 'held', 4294967330, 'f69f1adf-4fd5-4b58-aa77-d1438d7e66d9', '0/1A3C310', NULL, '2027-01-05 10:08:40.998827+00', 4294967330, NULL, 'e79b465d-65fa-3fbd-860e-8d875acbb4a4', '\x0154146f7574626f782e7075626c69632e6f7574626f78520830005206542466363966316164662d346664352d346235382d616137372d64313433386437653636643954056f72646572540468656c64540848617070656e6564543e7b2263697479223a20225ac3bc72696368222c20226576656e74223a2022666972737420666f6c6c6f776572222c2022746f74616c223a2033302e35307d540f7b2274656e616e74223a202261227d5210540b332e382e302e46696e616c540a706f737467726573716c54066f7574626f784c8990caaaae3430005408706f73746772657354175b223237353038343234222c223237353039353230225d4ca0cd8dd3fc8999034c80c2a3a2e9f5f5fb1854067075626c696354066f7574626f784c96074c90868f0d30003000300030005401634ca490caaaae344cd4998fd3fc8999034c88b9e0aee9f5f5fb1800'),
	(7, 'outbox', '0eb29f5d-6149-3847-90bc-d6f6e741a7a1', 'order', 'held', 4294967331, '7cfe8fe9-bc49-4ad8-a6d4-ce767fa5cf85', '0/1A3C560', NULL, '2027-01-05 10:08:41.028514+00', 4294967331, NULL, 'e79b465d-65fa-3fbd-860e-8d875acbb4a4', '\x0154146f7574626f782e7075626c69632e6f7574626f78520830005206542437636665386665392d626334392d346164382d613664342d63653736376661356366383554056f72646572540468656c64540848617070656e6564543f7b2263697479223a20225ac3bc72696368222c20226576656e74223a20227365636f6e6420666f6c6c6f776572222c2022746f74616c223a2033302e35307d540f7b2274656e616e74223a202261227d5210540b332e382e302e46696e616c540a706f737467726573716c54066f7574626f784cb090caaaae3430005408706f73746772657354175b223237353039393238222c223237353130313132225d4cddfb8fd3fc8999034cc8cedeb4e9f5f5fb1854067075626c696354066f7574626f784c98074ce08a8f0d30003000300030005401634cb790caaaae344ce9b190d3fc8999034cf5a085b8e9f5f5fb1800');


--
-- Data for Name: outbox_hold_decision; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_hold_decision (decision, event_id, source_lsn, new_event_id, decided_at) OVERRIDING SYSTEM VALUE VALUES
	(1, '57afd2d7-9b61-45d3-af47-1ebf75620ec0', '0/19A8140', NULL, '2027-01-05 10:08:35.588936+00');


--
-- Data for Name: outbox_hold_reader; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_hold_reader (slot_name, first_step, start_lsn, committed_step, version, undone_after, undone_before) VALUES
	('outbox', 8589934644, 27840224, 8589934648, 9, 0, 0);


--
-- Data for Name: outbox_hold_schema; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_hold_schema (schema_id, definition) VALUES
	('e79b465d-65fa-3fbd-860e-8d875acbb4a4', '\x0154065354525543545a00541d6f7574626f782e7075626c69632e6f7574626f782e456e76656c6f70654902300030000854066265666f726554065354525543545a01541a6f7574626f782e7075626c69632e6f7574626f782e56616c756530003000300006540269645406535452494e475a005415696f2e646562657a69756d2e646174612e55756964490130003000542430303030303030302d303030302d303030302d303030302d303030303030303030303030540e6167677265676174655f747970655406535452494e475a0030003000300030003000540c6167677265676174655f69645406535452494e475a0030003000300030003000540a6576656e745f747970655406535452494e475a013000300030003000300054077061796c6f61645406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e49013000300030005407686561646572735406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e490130003000300030005405616674657254065354525543545a01541a6f7574626f782e7075626c69632e6f7574626f782e56616c756530003000300006540269645406535452494e475a005415696f2e646562657a69756d2e646174612e55756964490130003000542430303030303030302d303030302d303030302d303030302d303030303030303030303030540e6167677265676174655f747970655406535452494e475a0030003000300030003000540c6167677265676174655f69645406535452494e475a0030003000300030003000540a6576656e745f747970655406535452494e475a013000300030003000300054077061796c6f61645406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e49013000300030005407686561646572735406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e490130003000300030005406736f7572636554065354525543545a005427696f2e646562657a69756d2e636f6e6e6563746f722e706f737467726573716c2e536f7572636549013000300010540776657273696f6e5406535452494e475a00300030003000300030005409636f6e6e6563746f725406535452494e475a003000300030003000300054046e616d655406535452494e475a0030003000300030003000540574735f6d735405494e5436345a00300030003000300030005408736e617073686f745406535452494e475a015415696f2e646562657a69756d2e646174612e456e756d490130004d015407616c6c6f7765645452747275652c66697273742c66697273745f696e5f646174615f636f6c6c656374696f6e2c6c6173745f696e5f646174615f636f6c6c656374696f6e2c6c6173742c66616c73652c696e6372656d656e74616c540566616c7365540264625406535452494e475a0030003000300030003000540873657175656e63655406535452494e475a0130003000300030003000540574735f75735405494e5436345a0130003000300030003000540574735f6e735405494e5436345a01300030003000300030005406736368656d615406535452494e475a003000300030003000300054057461626c655406535452494e475a00300030003000300030005404747849645405494e5436345a013000300030003000300054036c736e5405494e5436345a01300030003000300030005404786d696e5405494e5436345a013000300030003000300054066f726967696e5406535452494e475a0130003000300030003000540a6f726967696e5f6c736e5405494e5436345a01300030003000300030003000540b7472616e73616374696f6e54065354525543545a01540b6576656e742e626c6f636b49013000300003540269645406535452494e475a0030003000300030003000540b746f74616c5f6f726465725405494e5436345a00300030003000300030005415646174615f636f6c6c656374696f6e5f6f726465725405494e5436345a0030003000300030003000300054026f705406535452494e475a0030003000300030003000540574735f6d735405494e5436345a0130003000300030003000540574735f75735405494e5436345a0130003000300030003000540574735f6e735405494e5436345a01300030003000300030003000540269644102540b6167677265676174656964540c6167677265676174655f69644102540d61676772656761746574797065540e6167677265676174655f7479706554077061796c6f61644102540474797065540a6576656e745f7479706554076865616465727330003000541274726163696e677370616e636f6e7465787441005a00');


--
-- Data for Name: outbox_kept_row; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_kept_row (event_id, kept_at, kept_for) VALUES
	('4e5f44f8-0643-47c0-a78d-59b288944c7f', '2027-01-05 10:08:04.05464+00', '{""}'),
	('e0f7cb0d-d534-4d83-84dd-c9935e52f8f4', '2027-01-05 10:08:40.820365+00', '{outbox}');


--
-- Data for Name: outbox_large_row; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--



--
-- Data for Name: outbox_letter_scan; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--



--
-- Data for Name: outbox_origin; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_origin (row_key, first_xact, written, nth, first_place, moved_at, checked_at) VALUES
	('5e7bc11a-8042-a8ca-ed38-9b883b39c1a5', '833', '2027-01-05 10:08:14.768567+00', 0, '(0,8)', '2027-01-05 10:08:21.603531+00', '2027-01-05 10:08:21.529216+00'),
	('5168ad6e-ff1f-787a-b1aa-14eb54139f94', '871', '2027-01-05 10:08:30.850106+00', 1, '(0,13)', '2027-01-05 10:08:39.837293+00', '2027-01-05 10:08:39.734952+00');


--
-- Data for Name: outbox_partition; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--



--
-- Data for Name: outbox_recovery; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_recovery (slot_name, list_id, outboxes, slot_lsn) VALUES
	('outbox', '79be245e-ca6a-496e-8e71-2733dfc41f23', '[{"id": "id", "time": "created_at", "table": "outbox", "schema": "public", "columns": [{"name": "id", "type": "2950", "modifier": -1}, {"name": "aggregate_type", "type": "25", "modifier": -1}, {"name": "aggregate_id", "type": "25", "modifier": -1}, {"name": "event_type", "type": "25", "modifier": -1}, {"name": "payload", "type": "3802", "modifier": -1}, {"name": "headers", "type": "3802", "modifier": -1}], "id_type": "uuid", "registry": "16429", "relation": "16413", "time_type": "timestamptz"}]', '0/1B13040');


--
-- Data for Name: outbox_recovery_page; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_recovery_page (list_id, preceding, targets, sources, uuids, ids, times) VALUES
	('79be245e-ca6a-496e-8e71-2733dfc41f23', 0, '{0,0,0}', '{16413,16413,16413}', '{4e5f44f8-0643-47c0-a78d-59b288944c7f,53e7d66e-1d62-41d3-9cd4-6c5f38c81881,fc49ffd8-2028-486f-9e49-3b2e306b9055}', '{NULL,NULL,NULL}', '{NULL,NULL,NULL}');


--
-- Data for Name: outbox_relay; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_relay (instance, alive_until) VALUES
	('23891@localhost a13c5559-00e0-4a14-9dd0-8f7506d92167', '2027-01-05 10:08:12.02856+00');


--
-- Data for Name: outbox_retention_mark; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_retention_mark (only_row, confirmed_before, pending_before, pending_lsn, column_types, column_versions, timeline, columns_lsn, altered_xid, altered_at, altered_lsn) VALUES
	(true, NULL, NULL, NULL, '{}', '767 767 767 757 757 757 767 767 812 767', '00000001', '0/19223D8', NULL, NULL, NULL);


--
-- Data for Name: outbox_schema_version; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_schema_version (script, version, settings, given, applied_at, applied_by) VALUES
	('15_event_rules.sql', '0.6.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:08:10.459419+00', 'postgres'),
	('20_outbox.sql', '0.6.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:08:10.49248+00', 'postgres'),
	('25_upkeep.sql', '0.6.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:08:10.56471+00', 'postgres'),
	('26_partitions.sql', '0.6.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:08:10.587497+00', 'postgres'),
	('27_maintain.sql', '0.6.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:08:10.597197+00', 'postgres'),
	('30_publication.sql', '0.6.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:08:10.615869+00', 'postgres'),
	('50_grants.sql', '0.6.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:08:10.662902+00', 'postgres'),
	('55_holds.sql', '0.6.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:08:10.670934+00', 'postgres'),
	('57_audit.sql', '0.6.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:08:10.683557+00', 'postgres'),
	('60_table_free.sql', '0.6.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:08:10.703624+00', 'postgres'),
	('65_polling.sql', '0.6.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:08:10.71953+00', 'postgres');


--
-- Data for Name: outbox_shard; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_shard (shard, owner, epoch, leased_until, batch, letter_batch, letters_since, large_row_bytes) VALUES
	(0, '23891@localhost a13c5559-00e0-4a14-9dd0-8f7506d92167', 2, '2027-01-05 10:08:12.038698+00', 0, NULL, NULL, NULL),
	(1, '23891@localhost a13c5559-00e0-4a14-9dd0-8f7506d92167', 2, '2027-01-05 10:08:12.038733+00', 1, '1.1.91a7a810d43e9c56.AQ', NULL, NULL),
	(3, '23891@localhost a13c5559-00e0-4a14-9dd0-8f7506d92167', 2, '2027-01-05 10:08:12.038735+00', 1, NULL, NULL, NULL),
	(2, '23891@localhost a13c5559-00e0-4a14-9dd0-8f7506d92167', 2, '2027-01-05 10:08:12.038737+00', 0, NULL, NULL, NULL);


--
-- Data for Name: outbox_slot; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_slot (slot_name, publication_name, registered_lsn, registered_at, owes_events, counted_since, transactions, unread_lsn, publication_oid, system_identifier, outbox_oid, membership_oid, delivered_lsn, delivered_at, receipt, listed_at, first_registered_at) VALUES
	('outbox', 'outbox', '0/1B13040', '2027-01-05 10:09:15.216504+00', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '0/1A8F3E0', '2027-01-05 10:09:05.327381+00', '{"lsn": "0/1A8F3E0", "offset": {"lsn": 27849696, "ts_usec": 1799143743708006, "lsn_proc": 27849696, "lsn_commit": 27849696, "messageType": "MESSAGE", "exactly_once": true, "outbox_stream": "hpqr83ns8m", "delivery_guard": true, "outbox_timeline": 1, "outbox_hold_step": 8589934648, "outbox_system_id": "7727263227385673698", "outbox_hold_version": 9, "offset_flush_interval_ms": 1000}, "stream": "hpqr83ns8m", "topics": {"outbox.dead-letter": "k2trOWEOSuq-qP8fpCBlrQ 0:7:1:0", "outbox.event.order": "LTKBW8SNTQGo0QT2SCI1YA 0:3:1:0 2:3:1:0", "outbox.event.invoice": "QAw8MA7-QHGVJsjxjelXWw 2:3:1:0", "outbox.event.receipt": "kCz1caW9Sre3qJWldxKaCA 0:3:1:0", "__debezium-heartbeat.outbox": "yOmKFF8JSDKt07mhDdpNnA 0:79:1:0"}, "cluster": "6w1HdfidTwmTp6eiPgA9kg", "connector": "outbox", "exactly_once": true}', '2027-01-05 10:09:15.216504+00', '2027-01-05 10:08:10.645941+00');


--
-- Data for Name: outbox_slot_log; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_slot_log (logged_at, logged_by, action, slot_name, from_lsn, to_lsn, lost) VALUES
	('2027-01-05 10:09:14.458187+00', 'postgres', 'recreate', 'outbox', NULL, NULL, 'events that cannot be counted (role outbox_relay can delete undelivered rows of public.outbox)');


--
-- Data for Name: outbox_upkeep; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_upkeep (only_row, partition_by, make_ahead, retention, keep_sealed, lock_timeout_ms, batch_rows, audit_rows, large_row_bytes) VALUES
	(true, NULL, '7 days', '7 days', false, 50, 5000, 2000, 900000);


--
-- Name: inbox_message_seq_seq; Type: SEQUENCE SET; Schema: public; Owner: inbox_owner
--

SELECT pg_catalog.setval('public.inbox_message_seq_seq', 2, true);


--
-- Name: outbox_held_entry_seq; Type: SEQUENCE SET; Schema: public; Owner: outbox_owner
--

SELECT pg_catalog.setval('public.outbox_held_entry_seq', 7, true);


--
-- Name: outbox_hold_decision_decision_seq; Type: SEQUENCE SET; Schema: public; Owner: outbox_owner
--

SELECT pg_catalog.setval('public.outbox_hold_decision_decision_seq', 1, true);


--
-- Name: outbox_seq_seq; Type: SEQUENCE SET; Schema: public; Owner: outbox_owner
--

SELECT pg_catalog.setval('public.outbox_seq_seq', 19, true);


--
-- PostgreSQL database dump complete
--

\unrestrict r8yeU4E3H4JMOgexYHEAkjwRQLoEdl0FXA0Zul0TfP9b5QvvwRANT49kqexbfD8

