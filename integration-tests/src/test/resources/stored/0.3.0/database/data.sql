--
-- PostgreSQL database dump
--

\restrict 0YwFZZJC12tKvHyPRa6b6tCWmodTdsZze2qfIlDvQhGL1egmDrVs5EpgGRpLiwY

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
	('billing', '1896ca3f-cc1a-45bd-8fa1-237450c4a698', '2027-01-05 09:41:53.547212+00'),
	('billing', '2e8cc23e-d1b7-454f-af68-7f0b64c66cb9', '2027-01-05 09:41:53.628344+00'),
	('billing', '09e9814a-dacf-4438-8038-d49f383ee44d', '2027-01-05 09:41:53.674267+00');


--
-- Data for Name: inbox_message; Type: TABLE DATA; Schema: public; Owner: inbox_owner
--

INSERT INTO public.inbox_message (seq, consumer, message_id, lane, topic, record_partition, record_offset, record_time, record_key, record_value, header_names, header_values, stored_at, state, attempts, next_attempt_at, last_error) OVERRIDING SYSTEM VALUE VALUES
	(1, 'billing', '1896ca3f-cc1a-45bd-8fa1-237450c4a698', 'fda1672f-4b5d-378b-ad58-de3a579be149', 'outbox.event.order', 2, 0, '2027-01-05 09:41:51.843+00', '\x7061726b6564', '\x7b2263697479223a20225ac3bc72696368222c20226576656e74223a20227061726b6564222c2022746f74616c223a2033302e35307d', '{id,eventType,tenant}', '{"\\x31383936636133662d636331612d343562642d386661312d323337343530633461363938","\\x48617070656e6564","\\x61"}', '2027-01-05 09:41:53.547212+00', 'parked', 1, '2027-01-05 09:41:53.547212+00', 'java.lang.IllegalStateException: No such account
	at io.outboxcdc.it.stored.recorder.ParkingConsumer.lambda$start$0(ParkingConsumer.java:21)
	at io.outboxcdc.client.inbox.Attempt.run(Attempt.java:48)
	at io.outboxcdc.client.inbox.Intake.takeTogether(Intake.java:213)
	at io.outboxcdc.client.inbox.Intake.takeAlone(Intake.java:160)
	at io.outboxcdc.client.inbox.Intake.takeOneByOne(Intake.java:136)
	at io.outboxcdc.client.inbox.Intake.takeStorable(Intake.java:123)
	at io.outboxcdc.client.inbox.Intake.take(Intake.java:73)
	at io.outboxcdc.client.inbox.InboxConsumer.consume(InboxConsumer.java:134)
	at io.outboxcdc.client.inbox.InboxConsumer.run(InboxConsumer.java:111)
	at java.base/java.lang.Thread.run(Thread.java:840)'),
	(2, 'billing', '2e8cc23e-d1b7-454f-af68-7f0b64c66cb9', 'fda1672f-4b5d-378b-ad58-de3a579be149', 'outbox.event.order', 2, 2, '2027-01-05 09:41:51.876+00', '\x7061726b6564', '\x7b2263697479223a20225ac3bc72696368222c20226576656e74223a20226166746572207061726b6564222c2022746f74616c223a2033302e35307d', '{id,eventType,tenant}', '{"\\x32653863633233652d643162372d343534662d616636382d376630623634633636636239","\\x48617070656e6564","\\x61"}', '2027-01-05 09:41:53.628344+00', 'waiting', 0, '2027-01-05 09:41:53.628344+00', NULL);


--
-- Data for Name: outbox; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox (id, aggregate_type, aggregate_id, event_type, payload, headers, created_at, seq, published_at, attempts) OVERRIDING SYSTEM VALUE VALUES
	('959adc5e-be37-4c1b-9316-cc2be6e4adbe', 'order', '7', 'Happened', '{"city": "Zürich", "event": "relay letter", "total": 30.50}', '[]', '2027-01-05 09:41:31.87449+00', 1, '2027-01-05 09:41:36.567215+00', 0),
	('09f55294-b18d-4bac-a083-8bf7ee6325de', 'invoice', '7b', 'Happened', '{"city": "Zürich", "event": "relayed", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:41:31.983395+00', 2, '2027-01-05 09:41:36.570422+00', 0),
	('cf146803-fa75-41f9-b25e-efc55ea03110', 'invoice', '8', 'Happened', '{"city": "Zürich", "event": "unmarked", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:41:37.662498+00', 3, NULL, 0),
	('09e9814a-dacf-4438-8038-d49f383ee44d', 'order', '1', 'Happened', '{"city": "Zürich", "event": "delivered", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:41:42.124107+00', 4, '2027-01-05 09:41:42.123046+00', 0),
	('3475c266-6d6c-487e-b0f1-458f31a496ab', 'receipt', '1', 'Happened', '{"city": "Zürich", "event": "replayed", "total": 30.50}', '{"tenant": "a", "outbox-replay": "70f97a57"}', '2027-01-05 09:41:44.787126+00', 6, '2027-01-05 09:41:44.786238+00', 0),
	('1896ca3f-cc1a-45bd-8fa1-237450c4a698', 'order', 'parked', 'Happened', '{"city": "Zürich", "event": "parked", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:41:51.833724+00', 7, '2027-01-05 09:41:51.832904+00', 0),
	('2e8cc23e-d1b7-454f-af68-7f0b64c66cb9', 'order', 'parked', 'Happened', '{"city": "Zürich", "event": "after parked", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:41:51.866556+00', 8, '2027-01-05 09:41:51.865835+00', 0),
	('0a42242c-f945-4dce-9dff-eb2b244b4baf', 'order', '4', 'Happened', '{"city": "Zürich", "event": "discarded", "total": 30.50}', '[]', '2027-01-05 09:41:54.452203+00', 9, '2027-01-05 09:41:54.447231+00', 0),
	('10e51144-682d-4aaf-ae43-f060ec2989cb', 'order', '5', 'Happened', '{"city": "Zürich", "event": "redriven", "total": 30.50}', NULL, '2027-01-05 09:41:54.484242+00', 11, '2027-01-05 09:41:54.47942+00', 0),
	('c498973e-d71a-491a-a772-0418b470965f', 'order', 'held', 'Happened', '{"city": "Zürich", "event": "letter", "total": 30.50}', '[]', '2027-01-05 09:42:00.213991+00', 12, '2027-01-05 09:42:00.2094+00', 0),
	('15597d77-8aa1-4273-84d9-9ab9fce695ba', 'order', 'held', 'Happened', '{"city": "Zürich", "event": "first follower", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:42:00.404867+00', 13, '2027-01-05 09:42:00.403631+00', 0),
	('82ddab2f-8131-4fdb-ad2a-8c552fdf5e71', 'order', 'held', 'Happened', '{"city": "Zürich", "event": "second follower", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:42:00.432867+00', 14, '2027-01-05 09:42:00.431731+00', 0),
	('6fd31ca7-6a42-4cd5-9d40-a4b4ad4a0d84', 'invoice', '3', 'Happened', '{"city": "Zürich", "event": "after quiet", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:42:08.075605+00', 15, '2027-01-05 09:42:08.074384+00', 0);


--
-- Data for Name: outbox_dead_letter; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_dead_letter (topic_id, record_partition, record_offset, record_millis, letter_fingerprint, event_id, reason, state, resolved_at, resolved_by) VALUES
	('outbox.dead-letter/_mQKvpvKReCTtYumJOeWaw', 0, 0, 1799142095819, 'e5792c61-de96-3d56-80c4-5fe705b38661', '959adc5e-be37-4c1b-9316-cc2be6e4adbe', 'HEADERS_NOT_OBJECT', 'unresolved', NULL, NULL),
	('outbox.dead-letter/_mQKvpvKReCTtYumJOeWaw', 0, 2, 1799142114471, '3ddd7094-3571-35c5-84f6-57591f18e2e8', '0a42242c-f945-4dce-9dff-eb2b244b4baf', 'HEADERS_NOT_OBJECT', 'discarded', '2027-01-05 09:41:57.011027+00', 'postgres'),
	('outbox.dead-letter/_mQKvpvKReCTtYumJOeWaw', 0, 4, 1799142114504, 'd19f44fa-5bb1-3dce-9e05-848e3e03e25b', '10e51144-682d-4aaf-ae43-f060ec2989cb', 'HEADERS_NOT_OBJECT', 'redriven', '2027-01-05 09:41:59.528425+00', 'postgres');


--
-- Data for Name: outbox_held; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_held (entry, slot_name, hold_key, aggregate_type, aggregate_id, place, event_id, source_lsn, reason, held_at, added_step, removed_step, schema_id, change) OVERRIDING SYSTEM VALUE VALUES
	(5, 'outbox', '0eb29f5d-6149-3847-90bc-d6f6e741a7a1', 'order', 'held', 4294967319, 'c498973e-d71a-491a-a772-0418b470965f', '0/19C7A90', 'HEADERS_NOT_OBJECT', '2027-01-05 09:42:00.230831+00', 4294967319, NULL, NULL, NULL),
	(6, 'outbox', '0eb29f5d-6149-3847-90bc-d6f6e741a7a1', 'order', 'held', 4294967320, '15597d77-8aa1-4273-84d9-9ab9fce695ba', '0/19C92B0', NULL, '2027-01-05 09:42:00.424492+00', 4294967320, NULL, '086b240a-771a-3d51-bbac-bb0eea84f76b', '\x0154146f7574626f782e7075626c69632e6f7574626f78520830005206542431353539376437372d386161312d343237332d383464392d39616239666365363935626154056f72646572540468656c64540848617070656e6564543e7b2263697479223a20225ac3bc72696368222c20226576656e74223a2022666972737420666f6c6c6f776572222c2022746f74616c223a2033302e35307d540f7b2274656e616e74223a202261227d5210540b332e372e312e46696e616c540a706f737467726573716c54066f7574626f784cd8b7e8a9ae3430005408706f73746772657354175b223237303337333434222c223237303338333834225d4ca08df3d7f68999034c80c29fdb9ec7f5fb1854067075626c696354066f7574626f784cfa064cb0a5f20c30003000300030005401634ce7b7e8a9ae344c86fff3d7f68999034cccce98e29ec7f5fb1800'),
	(7, 'outbox', '0eb29f5d-6149-3847-90bc-d6f6e741a7a1', 'order', 'held', 4294967322, '82ddab2f-8131-4fdb-ad2a-8c552fdf5e71', '0/19C9A48', NULL, '2027-01-05 09:42:00.441744+00', 4294967322, NULL, '086b240a-771a-3d51-bbac-bb0eea84f76b', '\x0154146f7574626f782e7075626c69632e6f7574626f78520830005206542438326464616232662d383133312d346664622d616432612d38633535326664663565373154056f72646572540468656c64540848617070656e6564543f7b2263697479223a20225ac3bc72696368222c20226576656e74223a20227365636f6e6420666f6c6c6f776572222c2022746f74616c223a2033302e35307d540f7b2274656e616e74223a202261227d5210540b332e372e312e46696e616c540a706f737467726573716c54066f7574626f784cf3b7e8a9ae3430005408706f73746772657354175b223237303338393132222c223237303430333238225d4cbcddf4d7f68999034ce09cfae79ec7f5fb1854067075626c696354066f7574626f784cfd064cc8b4f20c30003000300030005401634cf5b7e8a9ae344c8cf1f4d7f68999034cedc793e99ec7f5fb1800');


--
-- Data for Name: outbox_hold_decision; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_hold_decision (decision, event_id, source_lsn, new_event_id, decided_at) OVERRIDING SYSTEM VALUE VALUES
	(1, '0a42242c-f945-4dce-9dff-eb2b244b4baf', '0/193EA20', NULL, '2027-01-05 09:41:57.011027+00');


--
-- Data for Name: outbox_hold_reader; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_hold_reader (slot_name, first_step, start_lsn, committed_step, version, undone_after, undone_before) VALUES
	('outbox', 8589934622, 27042912, 8589934625, 9, 0, 0);


--
-- Data for Name: outbox_hold_schema; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_hold_schema (schema_id, definition) VALUES
	('086b240a-771a-3d51-bbac-bb0eea84f76b', '\x0154065354525543545a00541d6f7574626f782e7075626c69632e6f7574626f782e456e76656c6f70654902300030000854066265666f726554065354525543545a01541a6f7574626f782e7075626c69632e6f7574626f782e56616c756530003000300006540269645406535452494e475a005415696f2e646562657a69756d2e646174612e55756964490130003000542430303030303030302d303030302d303030302d303030302d303030303030303030303030540e6167677265676174655f747970655406535452494e475a0030003000300030003000540c6167677265676174655f69645406535452494e475a0030003000300030003000540a6576656e745f747970655406535452494e475a013000300030003000300054077061796c6f61645406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e49013000300030005407686561646572735406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e490130003000300030005405616674657254065354525543545a01541a6f7574626f782e7075626c69632e6f7574626f782e56616c756530003000300006540269645406535452494e475a005415696f2e646562657a69756d2e646174612e55756964490130003000542430303030303030302d303030302d303030302d303030302d303030303030303030303030540e6167677265676174655f747970655406535452494e475a0030003000300030003000540c6167677265676174655f69645406535452494e475a0030003000300030003000540a6576656e745f747970655406535452494e475a013000300030003000300054077061796c6f61645406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e49013000300030005407686561646572735406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e490130003000300030005406736f7572636554065354525543545a005427696f2e646562657a69756d2e636f6e6e6563746f722e706f737467726573716c2e536f7572636549013000300010540776657273696f6e5406535452494e475a00300030003000300030005409636f6e6e6563746f725406535452494e475a003000300030003000300054046e616d655406535452494e475a0030003000300030003000540574735f6d735405494e5436345a00300030003000300030005408736e617073686f745406535452494e475a015415696f2e646562657a69756d2e646174612e456e756d490130004d015407616c6c6f7765645452747275652c66697273742c66697273745f696e5f646174615f636f6c6c656374696f6e2c6c6173745f696e5f646174615f636f6c6c656374696f6e2c6c6173742c66616c73652c696e6372656d656e74616c540566616c7365540264625406535452494e475a0030003000300030003000540873657175656e63655406535452494e475a0130003000300030003000540574735f75735405494e5436345a0130003000300030003000540574735f6e735405494e5436345a01300030003000300030005406736368656d615406535452494e475a003000300030003000300054057461626c655406535452494e475a00300030003000300030005404747849645405494e5436345a013000300030003000300054036c736e5405494e5436345a01300030003000300030005404786d696e5405494e5436345a013000300030003000300054066f726967696e5406535452494e475a0130003000300030003000540a6f726967696e5f6c736e5405494e5436345a01300030003000300030003000540b7472616e73616374696f6e54065354525543545a01540b6576656e742e626c6f636b49013000300003540269645406535452494e475a0030003000300030003000540b746f74616c5f6f726465725405494e5436345a00300030003000300030005415646174615f636f6c6c656374696f6e5f6f726465725405494e5436345a0030003000300030003000300054026f705406535452494e475a0030003000300030003000540574735f6d735405494e5436345a0130003000300030003000540574735f75735405494e5436345a0130003000300030003000540574735f6e735405494e5436345a01300030003000300030003000');


--
-- Data for Name: outbox_kept_row; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_kept_row (event_id, kept_at) VALUES
	('959adc5e-be37-4c1b-9316-cc2be6e4adbe', '2027-01-05 09:41:36.167579+00'),
	('c498973e-d71a-491a-a772-0418b470965f', '2027-01-05 09:42:00.23687+00');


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
	('6ce6576f-7a03-609d-5987-908563b7d5a0', '822', '2027-01-05 09:41:44.787126+00', 0, '(0,7)', '2027-01-05 09:41:51.177523+00', '2027-01-05 09:41:51.13153+00'),
	('492b8be1-e5f3-e4bd-e382-b423d7e8fc65', '852', '2027-01-05 09:41:54.484242+00', 1, '(0,12)', '2027-01-05 09:41:59.553125+00', '2027-01-05 09:41:59.515983+00');


--
-- Data for Name: outbox_partition; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--



--
-- Data for Name: outbox_relay; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_relay (instance, alive_until) VALUES
	('25207@localhost ca7ce1d7-077e-47a3-accc-affb0336bd69', '2027-01-05 09:41:43.122533+00');


--
-- Data for Name: outbox_retention_mark; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_retention_mark (only_row, confirmed_before, pending_before, pending_lsn, column_types, column_versions, timeline, columns_lsn, altered_xid, altered_at, altered_lsn) VALUES
	(true, NULL, NULL, NULL, '{}', '765 765 765 757 757 757 765 765 805 765', '00000001', '0/18D08D8', NULL, NULL, NULL);


--
-- Data for Name: outbox_shard; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_shard (shard, owner, epoch, leased_until, batch, letter_batch, letters_since, large_row_bytes) VALUES
	(0, '25207@localhost ca7ce1d7-077e-47a3-accc-affb0336bd69', 2, '2027-01-05 09:41:42.597039+00', 0, NULL, NULL, NULL),
	(1, '25207@localhost ca7ce1d7-077e-47a3-accc-affb0336bd69', 2, '2027-01-05 09:41:42.597066+00', 1, '1.1.110539fe20f301d1.AQ', NULL, NULL),
	(3, '25207@localhost ca7ce1d7-077e-47a3-accc-affb0336bd69', 2, '2027-01-05 09:41:42.597069+00', 1, NULL, NULL, NULL),
	(2, '25207@localhost ca7ce1d7-077e-47a3-accc-affb0336bd69', 2, '2027-01-05 09:41:42.59707+00', 0, NULL, NULL, NULL);


--
-- Data for Name: outbox_slot; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_slot (slot_name, publication_name, registered_lsn, registered_at, owes_events, counted_since, transactions, unread_lsn, publication_oid, system_identifier, outbox_oid, membership_oid, delivered_lsn, delivered_at) VALUES
	('outbox', 'outbox', '0/18D6DF0', '2027-01-05 09:41:41.596004+00', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '0/19CAE40', '2027-01-05 09:42:11.338189+00');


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

SELECT pg_catalog.setval('public.outbox_seq_seq', 15, true);


--
-- PostgreSQL database dump complete
--

\unrestrict 0YwFZZJC12tKvHyPRa6b6tCWmodTdsZze2qfIlDvQhGL1egmDrVs5EpgGRpLiwY

