--
-- PostgreSQL database dump
--

\restrict z3qvTOiEIeuxZYK29uFjmA1MNntvY64678zyh03hFiRFbtqaZv2FrIC6GeLvbzn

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
	('billing', 'c065463b-ad44-463a-b02e-f7e43d0cb08d', '2027-01-05 09:49:55.135235+00'),
	('billing', '518b1fff-0a0f-4d3e-8bfb-8ac17ea7992f', '2027-01-05 09:49:55.274602+00'),
	('billing', 'fa9de9c0-90e1-4809-b367-44eacd221f08', '2027-01-05 09:49:55.357688+00');


--
-- Data for Name: inbox_message; Type: TABLE DATA; Schema: public; Owner: inbox_owner
--

INSERT INTO public.inbox_message (seq, consumer, message_id, lane, topic, record_partition, record_offset, record_time, record_key, record_value, header_names, header_values, stored_at, state, attempts, next_attempt_at, last_error) OVERRIDING SYSTEM VALUE VALUES
	(1, 'billing', 'c065463b-ad44-463a-b02e-f7e43d0cb08d', 'fda1672f-4b5d-378b-ad58-de3a579be149', 'outbox.event.order', 2, 0, '2027-01-05 09:49:52.198+00', '\x7061726b6564', '\x7b2263697479223a20225ac3bc72696368222c20226576656e74223a20227061726b6564222c2022746f74616c223a2033302e35307d', '{id,eventType,tenant}', '{"\\x63303635343633622d616434342d343633612d623032652d663765343364306362303864","\\x48617070656e6564","\\x61"}', '2027-01-05 09:49:55.135235+00', 'parked', 1, '2027-01-05 09:49:55.135235+00', 'java.lang.IllegalStateException: No such account
	at io.outboxcdc.it.stored.recorder.ParkingConsumer.lambda$start$0(ParkingConsumer.java:21)
	at io.outboxcdc.client.inbox.Attempt.run(Attempt.java:53)
	at io.outboxcdc.client.inbox.Intake.takeBatch(Intake.java:230)
	at io.outboxcdc.client.inbox.Intake.takeAlone(Intake.java:177)
	at io.outboxcdc.client.inbox.Intake.takeOneByOne(Intake.java:154)
	at io.outboxcdc.client.inbox.Intake.takeStorable(Intake.java:139)
	at io.outboxcdc.client.inbox.Intake.take(Intake.java:86)
	at io.outboxcdc.client.inbox.InboxConsumer.consume(InboxConsumer.java:140)
	at io.outboxcdc.client.inbox.InboxConsumer.run(InboxConsumer.java:116)
	at java.base/java.lang.Thread.run(Thread.java:840)'),
	(2, 'billing', '518b1fff-0a0f-4d3e-8bfb-8ac17ea7992f', 'fda1672f-4b5d-378b-ad58-de3a579be149', 'outbox.event.order', 2, 2, '2027-01-05 09:49:52.248+00', '\x7061726b6564', '\x7b2263697479223a20225ac3bc72696368222c20226576656e74223a20226166746572207061726b6564222c2022746f74616c223a2033302e35307d', '{id,eventType,tenant}', '{"\\x35313862316666662d306130662d346433652d386266622d386163313765613739393266","\\x48617070656e6564","\\x61"}', '2027-01-05 09:49:55.274602+00', 'waiting', 0, '2027-01-05 09:49:55.274602+00', NULL);


--
-- Data for Name: inbox_offset; Type: TABLE DATA; Schema: public; Owner: inbox_owner
--

INSERT INTO public.inbox_offset (consumer, topic, record_partition, range_id, segment, first_offset, next_offset, updated_at) VALUES
	('billing', 'outbox.event.order', 2, '07b9273d-6d8f-45dd-b9a5-0c56b4c0c079', 0, 0, 3, '2027-01-05 09:49:55.274602+00'),
	('billing', 'outbox.event.order', 0, 'b04c3a27-b99d-4564-8638-a75497a9b743', 0, 0, 1, '2027-01-05 09:49:55.357688+00');


--
-- Data for Name: outbox; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox (id, aggregate_type, aggregate_id, event_type, payload, headers, created_at, seq, published_at, attempts) OVERRIDING SYSTEM VALUE VALUES
	('b171054c-0764-4f23-99f6-34cfdb7f7d69', 'invoice', '7b', 'Happened', '{"city": "Zürich", "event": "relayed", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:49:29.759524+00', 2, '2027-01-05 09:49:33.399037+00', 0),
	('68b05169-3c52-4b0a-9949-e4f71d2690b7', 'order', '7', 'Happened', '{"city": "Zürich", "event": "relay letter", "total": 30.50}', '[]', '2027-01-05 09:49:29.725376+00', 1, '2027-01-05 09:49:34.609547+00', 1),
	('17095cc9-c358-4b9c-8dd8-17abec9f0c57', 'invoice', '8', 'Happened', '{"city": "Zürich", "event": "unmarked", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:49:35.365457+00', 3, NULL, 0),
	('fa9de9c0-90e1-4809-b367-44eacd221f08', 'order', '1', 'Happened', '{"city": "Zürich", "event": "delivered", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:49:40.280223+00', 4, '2027-01-05 09:49:40.278972+00', 0),
	('a0976591-3dfe-4ac4-aff7-fb7b5089de84', 'receipt', '1', 'Happened', '{"city": "Zürich", "event": "replayed", "total": 30.50}', '{"tenant": "a", "outbox-replay": "70f97a57"}', '2027-01-05 09:49:43.605305+00', 6, '2027-01-05 09:49:43.603988+00', 0),
	('c065463b-ad44-463a-b02e-f7e43d0cb08d', 'order', 'parked', 'Happened', '{"city": "Zürich", "event": "parked", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:49:52.188518+00', 7, '2027-01-05 09:49:52.186091+00', 0),
	('518b1fff-0a0f-4d3e-8bfb-8ac17ea7992f', 'order', 'parked', 'Happened', '{"city": "Zürich", "event": "after parked", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:49:52.23841+00', 8, '2027-01-05 09:49:52.237306+00', 0),
	('39bafa15-269b-4ab7-a693-d9fa9723f300', 'order', '4', 'Happened', '{"city": "Zürich", "event": "discarded", "total": 30.50}', '[]', '2027-01-05 09:49:55.995124+00', 9, '2027-01-05 09:49:55.989765+00', 0),
	('c3ffd0c9-9a9d-4ac4-908b-32caaf065a18', 'order', '5', 'Happened', '{"city": "Zürich", "event": "redriven", "total": 30.50}', NULL, '2027-01-05 09:49:56.071355+00', 11, '2027-01-05 09:49:56.046337+00', 0),
	('42065379-7ecb-4c08-a249-4e2b2b99a31e', 'order', 'held', 'Happened', '{"city": "Zürich", "event": "letter", "total": 30.50}', '[]', '2027-01-05 09:50:05.710494+00', 12, '2027-01-05 09:50:05.704228+00', 0),
	('863dfdd0-eeab-4945-a942-54610f0bf685', 'order', 'held', 'Happened', '{"city": "Zürich", "event": "first follower", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:50:05.95759+00', 13, '2027-01-05 09:50:05.956669+00', 0),
	('58ab849f-d89f-499e-a38d-c88748488d44', 'order', 'held', 'Happened', '{"city": "Zürich", "event": "second follower", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:50:05.994823+00', 14, '2027-01-05 09:50:05.993769+00', 0),
	('d7302e0a-a1b6-417f-a3bb-71e9fc4e9790', 'invoice', '2', 'Happened', '{"city": "Zürich", "event": "audited", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:50:10.344912+00', 15, '2027-01-05 09:50:10.343969+00', 0),
	('a1069ad9-d270-45a4-a9ca-1e32361c6145', 'marker', 'a1069ad9-d270-45a4-a9ca-1e32361c6145', NULL, '{}', NULL, '2027-01-05 09:50:10.386187+00', 16, '2027-01-05 09:50:10.384915+00', 0),
	('de00ddcd-8a80-4b14-8395-017e5b0b7e24', 'marker', 'de00ddcd-8a80-4b14-8395-017e5b0b7e24', NULL, '{}', NULL, '2027-01-05 09:50:10.439462+00', 17, '2027-01-05 09:50:10.43596+00', 0),
	('daa21db3-4eb7-445c-b69f-4d0af8351867', 'invoice', '3', 'Happened', '{"city": "Zürich", "event": "after quiet", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:50:22.402213+00', 18, '2027-01-05 09:50:22.400981+00', 0);


--
-- Data for Name: outbox_audit_event; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_audit_event (pipeline, event_id, state, found_at, released_xid) VALUES
	('outbox', 'a1069ad9-d270-45a4-a9ca-1e32361c6145', 'missing', '2027-01-05 09:50:16.72947+00', NULL),
	('outbox', 'de00ddcd-8a80-4b14-8395-017e5b0b7e24', 'missing', '2027-01-05 09:50:16.72947+00', NULL);


--
-- Data for Name: outbox_audit_mark; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_audit_mark (pipeline, before_xid, taken_at, complete, verified, unverified, missing, stored_at, starts, ends, written_xid) VALUES
	('outbox', 918, '2027-01-05 09:50:10.118883+00', true, 0, 0, 0, '2027-01-05 09:50:10.236292+00', '{"topics": {"outbox.dead-letter/s_3wbDEgSf2QzOUTF59FCA": {"0": {"last": -1, "next": 8, "digest": 0}}, "outbox.event.order/JeqqLx20Sw-6qqO2T3amCw": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 4, "digest": 0}}, "outbox.event.invoice/d1f65zmwRLKoGSih4aUu3Q": {"0": {"last": -1, "next": 2, "digest": 0}, "1": {"last": -1, "next": 2, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}, "outbox.event.receipt/WAgduBhfRrK7ZkABlHJQlA": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}}}', '{"topics": {"outbox.dead-letter/s_3wbDEgSf2QzOUTF59FCA": {"0": {"last": -1, "next": 8, "digest": 0}}, "outbox.event.order/JeqqLx20Sw-6qqO2T3amCw": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 4, "digest": 0}}, "outbox.event.invoice/d1f65zmwRLKoGSih4aUu3Q": {"0": {"last": -1, "next": 2, "digest": 0}, "1": {"last": -1, "next": 2, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}, "outbox.event.receipt/WAgduBhfRrK7ZkABlHJQlA": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}}}', '918'),
	('outbox', 933, '2027-01-05 09:50:16.755452+00', true, 1, 0, 2, '2027-01-05 09:50:19.989946+00', '{"topics": {"outbox.dead-letter/s_3wbDEgSf2QzOUTF59FCA": {"0": {"last": 6, "next": 8, "digest": 7115132217554207656}}, "outbox.event.order/JeqqLx20Sw-6qqO2T3amCw": {"0": {"last": 2, "next": 4, "digest": -8069988780762627846}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": 2, "next": 4, "digest": -9031203526759330056}}, "outbox.event.invoice/d1f65zmwRLKoGSih4aUu3Q": {"0": {"last": 0, "next": 2, "digest": -7467507639111312951}, "1": {"last": 0, "next": 2, "digest": 3307066539060036466}, "2": {"last": 0, "next": 2, "digest": 2950353334575404464}}, "outbox.event.receipt/WAgduBhfRrK7ZkABlHJQlA": {"0": {"last": 2, "next": 4, "digest": -9006579134926599125}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}}}', '{"topics": {"outbox.dead-letter/s_3wbDEgSf2QzOUTF59FCA": {"0": {"last": 6, "next": 8, "digest": 7115132217554207656}}, "outbox.event.order/JeqqLx20Sw-6qqO2T3amCw": {"0": {"last": 2, "next": 4, "digest": -8069988780762627846}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": 2, "next": 4, "digest": -9031203526759330056}}, "outbox.event.invoice/d1f65zmwRLKoGSih4aUu3Q": {"0": {"last": 0, "next": 2, "digest": -7467507639111312951}, "1": {"last": 0, "next": 2, "digest": 3307066539060036466}, "2": {"last": 0, "next": 2, "digest": 2950353334575404464}}, "outbox.event.receipt/WAgduBhfRrK7ZkABlHJQlA": {"0": {"last": 2, "next": 4, "digest": -9006579134926599125}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}}}', '940');


--
-- Data for Name: outbox_audit_state; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_audit_state (pipeline, checked_at, obstacle, routing, routed_xid, tasks, doubt, doubted_at) VALUES
	('outbox', '2027-01-05 09:50:21.315497+00', 'waiting for slot outbox', 'ff88e2f2-5991-313c-a2e7-beaf4d463f6a', 0, '{"outbox": "47b8db9c-a530-3ef7-93c0-b74af927a8ed"}', '', NULL);


--
-- Data for Name: outbox_dead_letter; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_dead_letter (topic_id, record_partition, record_offset, record_millis, letter_fingerprint, event_id, reason, state, resolved_at, resolved_by) VALUES
	('outbox.dead-letter/s_3wbDEgSf2QzOUTF59FCA', 0, 0, 1799142574435, 'c88af84f-1182-30d7-b570-ab53e3e558fc', '68b05169-3c52-4b0a-9949-e4f71d2690b7', 'HEADERS_NOT_OBJECT', 'unresolved', NULL, NULL),
	('outbox.dead-letter/s_3wbDEgSf2QzOUTF59FCA', 0, 2, 1799142596022, '09416d20-7ce1-3733-b411-9055b21bc090', '39bafa15-269b-4ab7-a693-d9fa9723f300', 'HEADERS_NOT_OBJECT', 'discarded', '2027-01-05 09:50:00.458716+00', 'postgres'),
	('outbox.dead-letter/s_3wbDEgSf2QzOUTF59FCA', 0, 4, 1799142596147, 'f105f6ee-06bc-3c37-8cac-883ab01bfa83', 'c3ffd0c9-9a9d-4ac4-908b-32caaf065a18', 'HEADERS_NOT_OBJECT', 'redriven', '2027-01-05 09:50:04.810832+00', 'postgres');


--
-- Data for Name: outbox_held; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_held (entry, slot_name, hold_key, aggregate_type, aggregate_id, place, event_id, source_lsn, reason, held_at, added_step, removed_step, schema_id, change) OVERRIDING SYSTEM VALUE VALUES
	(5, 'outbox', '0eb29f5d-6149-3847-90bc-d6f6e741a7a1', 'order', 'held', 4294967326, '42065379-7ecb-4c08-a249-4e2b2b99a31e', '0/1A23BE8', 'HEADERS_NOT_OBJECT', '2027-01-05 09:50:05.792859+00', 4294967326, NULL, NULL, NULL),
	(6, 'outbox', '0eb29f5d-6149-3847-90bc-d6f6e741a7a1', 'order', 'held', 4294967327, '863dfdd0-eeab-4945-a942-54610f0bf685', '0/1A25360', NULL, '2027-01-05 09:50:05.982573+00', 4294967327, NULL, 'e79b465d-65fa-3fbd-860e-8d875acbb4a4', '\x0154146f7574626f782e7075626c69632e6f7574626f78520830005206542438363364666464302d656561622d343934352d613934322d35343631306630626636383554056f72646572540468656c64540848617070656e6564543e7b2263697479223a20225ac3bc72696368222c20226576656e74223a2022666972737420666f6c6c6f776572222c2022746f74616c223a2033302e35307d540f7b2274656e616e74223a202261227d5210540b332e372e312e46696e616c540a706f737467726573716c54066f7574626f784c888986aaae3430005408706f73746772657354175b223237343134333230222c223237343135333932225d4c8cecb6bff88999034ce0bdbcc4afd5f5fb1854067075626c696354066f7574626f784c8e074ce0a6890d30003000300030005401634c9a8986aaae344c90f5b7bff88999034c888cebccafd5f5fb1800'),
	(7, 'outbox', '0eb29f5d-6149-3847-90bc-d6f6e741a7a1', 'order', 'held', 4294967328, '58ab849f-d89f-499e-a38d-c88748488d44', '0/1A255B0', NULL, '2027-01-05 09:50:06.010263+00', 4294967328, NULL, 'e79b465d-65fa-3fbd-860e-8d875acbb4a4', '\x0154146f7574626f782e7075626c69632e6f7574626f78520830005206542435386162383439662d643839662d343939652d613338642d63383837343834383864343454056f72646572540468656c64540848617070656e6564543f7b2263697479223a20225ac3bc72696368222c20226576656e74223a20227365636f6e6420666f6c6c6f776572222c2022746f74616c223a2033302e35307d540f7b2274656e616e74223a202261227d5210540b332e372e312e46696e616c540a706f737467726573716c54066f7574626f784cad8986aaae3430005408706f73746772657354175b223237343135383030222c223237343135393834225d4ccd8db9bff88999034cc8a192d6afd5f5fb1854067075626c696354066f7574626f784c90074cb0ab890d30003000300030005401634cb08986aaae344ce3a3b9bff88999034cb5bebfd7afd5f5fb1800');


--
-- Data for Name: outbox_hold_decision; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_hold_decision (decision, event_id, source_lsn, new_event_id, decided_at) OVERRIDING SYSTEM VALUE VALUES
	(1, '39bafa15-269b-4ab7-a693-d9fa9723f300', '0/1993860', NULL, '2027-01-05 09:50:00.458716+00');


--
-- Data for Name: outbox_hold_reader; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_hold_reader (slot_name, first_step, start_lsn, committed_step, version, undone_after, undone_before) VALUES
	('outbox', 8589934637, 27436480, 8589934640, 9, 0, 0);


--
-- Data for Name: outbox_hold_schema; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_hold_schema (schema_id, definition) VALUES
	('e79b465d-65fa-3fbd-860e-8d875acbb4a4', '\x0154065354525543545a00541d6f7574626f782e7075626c69632e6f7574626f782e456e76656c6f70654902300030000854066265666f726554065354525543545a01541a6f7574626f782e7075626c69632e6f7574626f782e56616c756530003000300006540269645406535452494e475a005415696f2e646562657a69756d2e646174612e55756964490130003000542430303030303030302d303030302d303030302d303030302d303030303030303030303030540e6167677265676174655f747970655406535452494e475a0030003000300030003000540c6167677265676174655f69645406535452494e475a0030003000300030003000540a6576656e745f747970655406535452494e475a013000300030003000300054077061796c6f61645406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e49013000300030005407686561646572735406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e490130003000300030005405616674657254065354525543545a01541a6f7574626f782e7075626c69632e6f7574626f782e56616c756530003000300006540269645406535452494e475a005415696f2e646562657a69756d2e646174612e55756964490130003000542430303030303030302d303030302d303030302d303030302d303030303030303030303030540e6167677265676174655f747970655406535452494e475a0030003000300030003000540c6167677265676174655f69645406535452494e475a0030003000300030003000540a6576656e745f747970655406535452494e475a013000300030003000300054077061796c6f61645406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e49013000300030005407686561646572735406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e490130003000300030005406736f7572636554065354525543545a005427696f2e646562657a69756d2e636f6e6e6563746f722e706f737467726573716c2e536f7572636549013000300010540776657273696f6e5406535452494e475a00300030003000300030005409636f6e6e6563746f725406535452494e475a003000300030003000300054046e616d655406535452494e475a0030003000300030003000540574735f6d735405494e5436345a00300030003000300030005408736e617073686f745406535452494e475a015415696f2e646562657a69756d2e646174612e456e756d490130004d015407616c6c6f7765645452747275652c66697273742c66697273745f696e5f646174615f636f6c6c656374696f6e2c6c6173745f696e5f646174615f636f6c6c656374696f6e2c6c6173742c66616c73652c696e6372656d656e74616c540566616c7365540264625406535452494e475a0030003000300030003000540873657175656e63655406535452494e475a0130003000300030003000540574735f75735405494e5436345a0130003000300030003000540574735f6e735405494e5436345a01300030003000300030005406736368656d615406535452494e475a003000300030003000300054057461626c655406535452494e475a00300030003000300030005404747849645405494e5436345a013000300030003000300054036c736e5405494e5436345a01300030003000300030005404786d696e5405494e5436345a013000300030003000300054066f726967696e5406535452494e475a0130003000300030003000540a6f726967696e5f6c736e5405494e5436345a01300030003000300030003000540b7472616e73616374696f6e54065354525543545a01540b6576656e742e626c6f636b49013000300003540269645406535452494e475a0030003000300030003000540b746f74616c5f6f726465725405494e5436345a00300030003000300030005415646174615f636f6c6c656374696f6e5f6f726465725405494e5436345a0030003000300030003000300054026f705406535452494e475a0030003000300030003000540574735f6d735405494e5436345a0130003000300030003000540574735f75735405494e5436345a0130003000300030003000540574735f6e735405494e5436345a01300030003000300030003000540269644102540b6167677265676174656964540c6167677265676174655f69644102540d61676772656761746574797065540e6167677265676174655f7479706554077061796c6f61644102540474797065540a6576656e745f7479706554076865616465727330003000541274726163696e677370616e636f6e7465787441005a00');


--
-- Data for Name: outbox_kept_row; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_kept_row (event_id, kept_at, kept_for) VALUES
	('68b05169-3c52-4b0a-9949-e4f71d2690b7', '2027-01-05 09:49:34.464633+00', '{""}'),
	('42065379-7ecb-4c08-a249-4e2b2b99a31e', '2027-01-05 09:50:05.808528+00', '{outbox}');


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
	('99b60a25-7f29-3dc4-22b8-a9acd512bbed', '831', '2027-01-05 09:49:43.605305+00', 0, '(0,8)', '2027-01-05 09:49:51.496678+00', '2027-01-05 09:49:51.368254+00'),
	('802efe85-3b38-d165-10ce-5e019abd38ac', '866', '2027-01-05 09:49:56.071355+00', 1, '(0,13)', '2027-01-05 09:50:04.905055+00', '2027-01-05 09:50:04.692055+00');


--
-- Data for Name: outbox_partition; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--



--
-- Data for Name: outbox_relay; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_relay (instance, alive_until) VALUES
	('23075@localhost a9c09b13-4e56-4b0c-abd1-2e1971e62635', '2027-01-05 09:49:40.877912+00');


--
-- Data for Name: outbox_retention_mark; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_retention_mark (only_row, confirmed_before, pending_before, pending_lsn, column_types, column_versions, timeline, columns_lsn, altered_xid, altered_at, altered_lsn) VALUES
	(true, NULL, NULL, NULL, '{}', '767 767 767 757 757 757 767 767 810 767', '00000001', '0/1918FA8', NULL, NULL, NULL);


--
-- Data for Name: outbox_schema_version; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_schema_version (script, version, settings, given, applied_at, applied_by) VALUES
	('15_event_rules.sql', '0.4.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 09:49:39.306137+00', 'postgres'),
	('20_outbox.sql', '0.4.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 09:49:39.333913+00', 'postgres'),
	('25_upkeep.sql', '0.4.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 09:49:39.385136+00', 'postgres'),
	('26_partitions.sql', '0.4.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 09:49:39.417189+00', 'postgres'),
	('27_maintain.sql', '0.4.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 09:49:39.427848+00', 'postgres'),
	('30_publication.sql', '0.4.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 09:49:39.451698+00', 'postgres'),
	('50_grants.sql', '0.4.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 09:49:39.491566+00', 'postgres'),
	('55_holds.sql', '0.4.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 09:49:39.502052+00', 'postgres'),
	('57_audit.sql', '0.4.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 09:49:39.512611+00', 'postgres'),
	('60_table_free.sql', '0.4.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 09:49:39.523502+00', 'postgres'),
	('65_polling.sql', '0.4.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 09:49:39.547426+00', 'postgres');


--
-- Data for Name: outbox_shard; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_shard (shard, owner, epoch, leased_until, batch, letter_batch, letters_since, large_row_bytes) VALUES
	(0, '23075@localhost a9c09b13-4e56-4b0c-abd1-2e1971e62635', 2, '2027-01-05 09:49:40.889759+00', 0, NULL, NULL, NULL),
	(1, '23075@localhost a9c09b13-4e56-4b0c-abd1-2e1971e62635', 2, '2027-01-05 09:49:40.889795+00', 1, '1.1.d31f34996afc59e8.AQ', NULL, NULL),
	(3, '23075@localhost a9c09b13-4e56-4b0c-abd1-2e1971e62635', 2, '2027-01-05 09:49:40.889799+00', 1, NULL, NULL, NULL),
	(2, '23075@localhost a9c09b13-4e56-4b0c-abd1-2e1971e62635', 2, '2027-01-05 09:49:40.889801+00', 0, NULL, NULL, NULL);


--
-- Data for Name: outbox_slot; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_slot (slot_name, publication_name, registered_lsn, registered_at, owes_events, counted_since, transactions, unread_lsn, publication_oid, system_identifier, outbox_oid, membership_oid, delivered_lsn, delivered_at, receipt, first_registered_at) VALUES
	('outbox', 'outbox', '0/1921750', '2027-01-05 09:49:39.477791+00', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '0/1A7F5F8', '2027-01-05 09:50:26.11469+00', '{"lsn": "0/1A7F5F8", "offset": {"lsn": 27784696, "ts_usec": 1799142624488479, "lsn_proc": 27784696, "lsn_commit": 27784696, "messageType": "MESSAGE", "exactly_once": true, "outbox_stream": "hpqqplcnet", "delivery_guard": true, "outbox_timeline": 1, "outbox_hold_step": 8589934641, "outbox_system_id": "7727258464174700596", "outbox_hold_version": 9, "offset_flush_interval_ms": 1000}, "stream": "hpqqplcnet", "topics": {"outbox.dead-letter": "s_3wbDEgSf2QzOUTF59FCA 0:7:1:0", "outbox.event.order": "JeqqLx20Sw-6qqO2T3amCw 0:3:1:0 2:3:1:0", "outbox.event.invoice": "d1f65zmwRLKoGSih4aUu3Q 2:3:1:0", "outbox.event.receipt": "WAgduBhfRrK7ZkABlHJQlA 0:3:1:0", "__debezium-heartbeat.outbox": "MrnXXIb-Tcq-Gy1dNFp6EQ 0:65:1:0"}, "cluster": "uc9kNcj8QeeIc2Za7T3hjw", "connector": "outbox", "exactly_once": true}', '2027-01-05 09:49:39.477791+00');


--
-- Data for Name: outbox_slot_log; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--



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

SELECT pg_catalog.setval('public.outbox_seq_seq', 18, true);


--
-- PostgreSQL database dump complete
--

\unrestrict z3qvTOiEIeuxZYK29uFjmA1MNntvY64678zyh03hFiRFbtqaZv2FrIC6GeLvbzn

