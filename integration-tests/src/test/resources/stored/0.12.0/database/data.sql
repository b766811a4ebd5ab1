--
-- PostgreSQL database dump
--

\restrict Ng2rhCreMW56bHsB9D2aRX3mAHqzQmU9HjtXWelO9YbLWUyH8H4ewT2uxeSCXhV

-- Dumped from database version 18.6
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
-- Data for Name: own; Type: TABLE DATA; Schema: app; Owner: postgres
--

INSERT INTO app.own (id, aggregate_type, aggregate_id, event_type, payload, headers) VALUES
	('bea46529-13c6-42bb-97d1-2e4dc7a559ef', 'wide', '1', 'Created', '{}', NULL);


--
-- Data for Name: own_recovery; Type: TABLE DATA; Schema: app; Owner: postgres
--



--
-- Data for Name: own_recovery_page; Type: TABLE DATA; Schema: app; Owner: postgres
--



--
-- Data for Name: inbox; Type: TABLE DATA; Schema: public; Owner: inbox_owner
--

INSERT INTO public.inbox (consumer, message_id, claimed_at, topics) VALUES
	('billing', 'd70633a8-2c3d-4512-993d-5f1992269934', '2027-01-08 19:16:06.624916+00', NULL),
	('billing', '0594c1cd-172b-435e-b209-d477f3857eed', '2027-01-08 19:16:06.668354+00', NULL),
	('billing', 'dcc29309-b6b6-4b2f-b83b-d2481e86c66e', '2027-01-08 19:16:06.697496+00', NULL),
	('shipping', '42', '2027-01-08 19:16:07.019696+00', '{orders}');


--
-- Data for Name: inbox_message; Type: TABLE DATA; Schema: public; Owner: inbox_owner
--

INSERT INTO public.inbox_message (seq, consumer, message_id, lane, topic, record_partition, record_offset, record_time, record_key, record_value, header_names, header_values, stored_at, state, attempts, next_attempt_at, last_error) OVERRIDING SYSTEM VALUE VALUES
	(1, 'billing', 'd70633a8-2c3d-4512-993d-5f1992269934', 'fda1672f-4b5d-378b-ad58-de3a579be149', 'outbox.event.order', 2, 0, '2027-01-08 19:16:06.064+00', '\x7061726b6564', '\x7b2263697479223a20225ac3bc72696368222c20226576656e74223a20227061726b6564222c2022746f74616c223a2033302e35307d', '{id,eventType,tenant}', '{"\\x64373036333361382d326333642d343531322d393933642d356631393932323639393334","\\x48617070656e6564","\\x61"}', '2027-01-08 19:16:06.624916+00', 'parked', 1, '2027-01-08 19:16:06.624916+00', 'java.lang.IllegalStateException: No such account
	at io.outboxcdc.it.stored.recorder.ParkingConsumer.lambda$start$0(ParkingConsumer.java:19)
	at io.outboxcdc.client.inbox.Attempt.run(Attempt.java:47)
	at io.outboxcdc.client.inbox.Intake.takeBatch(Intake.java:219)
	at io.outboxcdc.client.inbox.Intake.takeAlone(Intake.java:166)
	at io.outboxcdc.client.inbox.Intake.takeOneByOne(Intake.java:143)
	at io.outboxcdc.client.inbox.Intake.takeStorable(Intake.java:128)
	at io.outboxcdc.client.inbox.Intake.take(Intake.java:74)
	at io.outboxcdc.client.inbox.InboxConsumer.consume(InboxConsumer.java:135)
	at io.outboxcdc.client.inbox.InboxConsumer.run(InboxConsumer.java:110)
	at java.base/java.lang.Thread.run(Thread.java:1474)'),
	(2, 'billing', '0594c1cd-172b-435e-b209-d477f3857eed', 'fda1672f-4b5d-378b-ad58-de3a579be149', 'outbox.event.order', 2, 2, '2027-01-08 19:16:06.091+00', '\x7061726b6564', '\x7b2263697479223a20225ac3bc72696368222c20226576656e74223a20226166746572207061726b6564222c2022746f74616c223a2033302e35307d', '{id,eventType,tenant}', '{"\\x30353934633163642d313732622d343335652d623230392d643437376633383537656564","\\x48617070656e6564","\\x61"}', '2027-01-08 19:16:06.668354+00', 'waiting', 0, '2027-01-08 19:16:06.668354+00', NULL);


--
-- Data for Name: inbox_offset; Type: TABLE DATA; Schema: public; Owner: inbox_owner
--

INSERT INTO public.inbox_offset (consumer, topic, record_partition, range_id, segment, first_offset, next_offset, updated_at, group_id, newest_time) VALUES
	('billing', 'outbox.event.order', 2, '50168b7a-4143-4aa0-823d-7a2b8dd66315', 0, 0, 3, '2027-01-08 19:16:06.668354+00', 'billing', 1799435766091),
	('billing', 'outbox.event.order', 0, '618be435-b646-4f42-a8d3-7e59fdd266c4', 0, 0, 1, '2027-01-08 19:16:06.697496+00', 'billing', 1799435758487);


--
-- Data for Name: outbox; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox (id, aggregate_type, aggregate_id, event_type, payload, headers, created_at, seq, published_at, attempts) OVERRIDING SYSTEM VALUE VALUES
	('78e2e2dd-e584-4365-94c0-b52a11ec72bf', 'invoice', '7b', 'Happened', '{"city": "Zürich", "event": "relayed", "total": 30.50}', '{"tenant": "a"}', '2027-01-08 19:15:47.664768+00', 4, '2027-01-08 19:15:51.397608+00', 0),
	('fce67755-8345-4a31-920d-40ee98ef4c15', 'order', '7', 'Happened', '{"city": "Zürich", "event": "relay letter", "total": 30.50}', '[]', '2027-01-08 19:15:47.615384+00', 2, '2027-01-08 19:15:51.400105+00', 0),
	('d5cac9c0-6743-400b-afc4-0604357bfad5', 'invoice', '8', 'Happened', '{"city": "Zürich", "event": "unmarked", "total": 30.50}', '{"tenant": "a"}', '2027-01-08 19:15:52.311871+00', 6, NULL, 0),
	('dcc29309-b6b6-4b2f-b83b-d2481e86c66e', 'order', '1', 'Happened', '{"city": "Zürich", "event": "delivered", "total": 30.50}', '{"tenant": "a"}', '2027-01-08 19:15:57.233823+00', 7, '2027-01-08 19:15:57.232928+00', 0),
	('4980a373-4636-43f3-b2d0-94c31edd38e2', 'receipt', '1', 'Happened', '{"city": "Zürich", "event": "replayed", "total": 30.50}', '{"tenant": "a", "outbox-replay": "70f97a57"}', '2027-01-08 19:15:59.658842+00', 9, '2027-01-08 19:15:59.658049+00', 0),
	('d70633a8-2c3d-4512-993d-5f1992269934', 'order', 'parked', 'Happened', '{"city": "Zürich", "event": "parked", "total": 30.50}', '{"tenant": "a"}', '2027-01-08 19:16:06.057134+00', 10, '2027-01-08 19:16:06.056381+00', 0),
	('0594c1cd-172b-435e-b209-d477f3857eed', 'order', 'parked', 'Happened', '{"city": "Zürich", "event": "after parked", "total": 30.50}', '{"tenant": "a"}', '2027-01-08 19:16:06.083281+00', 11, '2027-01-08 19:16:06.08252+00', 0),
	('4053c292-517d-484b-9f68-0e12ac68dc4c', 'order', '4', 'Happened', '{"city": "Zürich", "event": "discarded", "total": 30.50}', '[]', '2027-01-08 19:16:07.063771+00', 12, '2027-01-08 19:16:07.056541+00', 0),
	('a2ef688f-e20e-4af5-ab9c-b0d1256e25a2', 'order', '5', 'Happened', '{"city": "Zürich", "event": "redriven", "total": 30.50}', NULL, '2027-01-08 19:16:07.097791+00', 14, '2027-01-08 19:16:07.090048+00', 0),
	('bdd37040-8928-4712-9a9f-b04056d25c0e', 'order', 'held', 'Happened', '{"city": "Zürich", "event": "letter", "total": 30.50}', '[]', '2027-01-08 19:16:18.282617+00', 15, '2027-01-08 19:16:18.277068+00', 0),
	('e55fddb8-065e-4da8-8979-523c2df2f1b4', 'order', 'held', 'Happened', '{"city": "Zürich", "event": "first follower", "total": 30.50}', '{"tenant": "a"}', '2027-01-08 19:16:18.466347+00', 16, '2027-01-08 19:16:18.465492+00', 0),
	('6bb6b943-0164-443a-96bf-ed58307df597', 'order', 'held', 'Happened', '{"city": "Zürich", "event": "second follower", "total": 30.50}', '{"tenant": "a"}', '2027-01-08 19:16:18.537499+00', 17, '2027-01-08 19:16:18.536749+00', 0),
	('f842a957-99ae-402d-9df6-e0da74be0e56', 'parcel', 'large', 'Happened', '"xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx"', '{}', '2027-01-08 19:16:19.822335+00', 18, '2027-01-08 19:16:19.821239+00', 0),
	('833859ba-52ad-4c98-adba-1ae7ff67f453', 'invoice', '2', 'Happened', '{"city": "Zürich", "event": "audited", "total": 30.50}', '{"tenant": "a"}', '2027-01-08 19:16:48.279242+00', 19, '2027-01-08 19:16:48.27837+00', 0),
	('2a6da561-89a6-4de7-a482-66235e0fc77a', 'marker', '2a6da561-89a6-4de7-a482-66235e0fc77a', NULL, '{}', NULL, '2027-01-08 19:16:48.399076+00', 20, '2027-01-08 19:16:48.397925+00', 0),
	('84f85d37-cbc4-4006-9492-fa6f02c9f1d0', 'marker', '84f85d37-cbc4-4006-9492-fa6f02c9f1d0', NULL, '{}', NULL, '2027-01-08 19:16:48.461004+00', 21, '2027-01-08 19:16:48.459929+00', 0),
	('465289f2-c38e-457a-b460-4dcddd9bfe8f', 'invoice', '3', 'Happened', '{"city": "Zürich", "event": "after quiet", "total": 30.50}', '{"tenant": "a"}', '2027-01-08 19:16:59.209996+00', 23, '2027-01-08 19:16:59.208705+00', 0),
	('ad0c13d5-e14d-4fd5-a3d1-9cb4497f0a4b', 'invoice', '6', 'Happened', '{"city": "Zürich", "event": "listed", "total": 30.50}', '{"tenant": "a"}', '2027-01-08 19:17:02.539639+00', 24, '2027-01-08 19:17:02.538064+00', 0);


--
-- Data for Name: outbox_audit_event; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_audit_event (pipeline, event_id, state, found_at, released_xid, reason, aggregate_type, created_at) VALUES
	('outbox', '6bb6b943-0164-443a-96bf-ed58307df597', 'held', '2027-01-08 19:16:50.208122+00', NULL, NULL, 'order', '2027-01-08 19:16:18.537499+00'),
	('outbox', 'e55fddb8-065e-4da8-8979-523c2df2f1b4', 'held', '2027-01-08 19:16:50.208122+00', NULL, NULL, 'order', '2027-01-08 19:16:18.466347+00'),
	('outbox', '2a6da561-89a6-4de7-a482-66235e0fc77a', 'missing', '2027-01-08 19:16:52.38734+00', NULL, NULL, 'marker', '2027-01-08 19:16:48.399076+00'),
	('outbox', '84f85d37-cbc4-4006-9492-fa6f02c9f1d0', 'accepted', '2027-01-08 19:16:52.38734+00', NULL, NULL, 'marker', '2027-01-08 19:16:48.461004+00');


--
-- Data for Name: outbox_audit_mark; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_audit_mark (pipeline, before_xid, taken_at, complete, verified, unverified, missing, stored_at, starts, ends, written_xid, listed) VALUES
	('outbox', 766, '2027-01-08 19:15:47.615384+00', true, 0, 0, 0, '2027-01-08 19:16:48.007898+00', '{"topics": {}}', '{"topics": {"outbox.dead-letter/f6dOFpayRGmTp1_GCcJtxw": {"0": {"last": -1, "next": 10, "digest": 0}}, "outbox.event.order/Ncx9f6LJRVa3k9CRBmDsQA": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 4, "digest": 0}}, "outbox.event.invoice/fxh82VPLSkeiMAfNIXdgog": {"0": {"last": -1, "next": 2, "digest": 0}, "1": {"last": -1, "next": 2, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}, "outbox.event.receipt/7d4-fQQrSJG-rTLwcshDdQ": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}}}', '998', 0),
	('outbox', 999, '2027-01-08 19:16:48.027048+00', true, 11, 0, 2, '2027-01-08 19:16:50.231857+00', '{"topics": {"outbox.dead-letter/f6dOFpayRGmTp1_GCcJtxw": {"0": {"last": -1, "next": 10, "digest": 0}}, "outbox.event.order/Ncx9f6LJRVa3k9CRBmDsQA": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 4, "digest": 0}}, "outbox.event.invoice/fxh82VPLSkeiMAfNIXdgog": {"0": {"last": -1, "next": 2, "digest": 0}, "1": {"last": -1, "next": 2, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}, "outbox.event.receipt/7d4-fQQrSJG-rTLwcshDdQ": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}}}', '{"topics": {"outbox.dead-letter/f6dOFpayRGmTp1_GCcJtxw": {"0": {"last": 8, "next": 10, "digest": -5524383104606993890}}, "outbox.event.order/Ncx9f6LJRVa3k9CRBmDsQA": {"0": {"last": 2, "next": 4, "digest": -2555283229473311106}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": 2, "next": 4, "digest": -4749291595311167157}}, "outbox.event.invoice/fxh82VPLSkeiMAfNIXdgog": {"0": {"last": 0, "next": 2, "digest": 8637369241453633714}, "1": {"last": 0, "next": 2, "digest": -2705826342913798626}, "2": {"last": 0, "next": 2, "digest": 6855523155863891510}}, "outbox.event.receipt/7d4-fQQrSJG-rTLwcshDdQ": {"0": {"last": 2, "next": 4, "digest": -2042248814735472790}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}}}', '1006', 0),
	('outbox', 1024, '2027-01-08 19:16:55.695583+00', true, 12, 0, 4, '2027-01-08 19:16:57.116611+00', '{"topics": {"outbox.dead-letter/f6dOFpayRGmTp1_GCcJtxw": {"0": {"last": 8, "next": 10, "digest": -5524383104606993890}}, "outbox.event.order/Ncx9f6LJRVa3k9CRBmDsQA": {"0": {"last": 2, "next": 4, "digest": -2555283229473311106}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": 2, "next": 4, "digest": -4749291595311167157}}, "outbox.event.invoice/fxh82VPLSkeiMAfNIXdgog": {"0": {"last": 0, "next": 2, "digest": 8637369241453633714}, "1": {"last": 0, "next": 2, "digest": -2705826342913798626}, "2": {"last": 0, "next": 2, "digest": 6855523155863891510}}, "outbox.event.receipt/7d4-fQQrSJG-rTLwcshDdQ": {"0": {"last": 2, "next": 4, "digest": -2042248814735472790}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}}}', '{"topics": {"outbox.dead-letter/f6dOFpayRGmTp1_GCcJtxw": {"0": {"last": 8, "next": 10, "digest": -5524383104606993890}}, "outbox.event.order/Ncx9f6LJRVa3k9CRBmDsQA": {"0": {"last": 2, "next": 4, "digest": -2555283229473311106}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": 2, "next": 4, "digest": -4749291595311167157}}, "outbox.event.invoice/fxh82VPLSkeiMAfNIXdgog": {"0": {"last": 0, "next": 2, "digest": 8637369241453633714}, "1": {"last": 0, "next": 2, "digest": -2705826342913798626}, "2": {"last": 0, "next": 2, "digest": 6855523155863891510}}, "outbox.event.receipt/7d4-fQQrSJG-rTLwcshDdQ": {"0": {"last": 2, "next": 4, "digest": -2042248814735472790}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}}}', '1057', 0);


--
-- Data for Name: outbox_audit_state; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_audit_state (pipeline, checked_at, obstacle, routing, routed_xid, tasks, doubt, doubted_at, routed_at, next_mark) VALUES
	('outbox', '2027-01-08 19:16:58.726793+00', 'waiting for slot outbox', 'ceb549e7-ce5e-360c-bdb6-3c77b426f90d', 0, '{"outbox": "3c70138a-075b-3781-964f-9202f191bb62"}', '', NULL, '2027-01-08 19:15:47.615384+00', NULL);


--
-- Data for Name: outbox_dead_letter; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_dead_letter (topic_id, record_partition, record_offset, record_millis, letter_fingerprint, event_id, reason, state, resolved_at, resolved_by) VALUES
	('outbox.dead-letter/f6dOFpayRGmTp1_GCcJtxw', 0, 0, 1799435750942, '56b6be25-bf63-3d26-b40b-647acce07b89', 'fce67755-8345-4a31-920d-40ee98ef4c15', 'HEADERS_NOT_OBJECT', 'unresolved', NULL, NULL),
	('outbox.dead-letter/f6dOFpayRGmTp1_GCcJtxw', 0, 2, 1799435767085, 'b1dbc8ef-7b35-3422-ab72-8ad02ee157f0', '4053c292-517d-484b-9f68-0e12ac68dc4c', 'HEADERS_NOT_OBJECT', 'discarded', '2027-01-08 19:16:11.760846+00', 'postgres'),
	('outbox.dead-letter/f6dOFpayRGmTp1_GCcJtxw', 0, 4, 1799435767129, '9914a69d-c24a-3a00-87da-ff78d7bbfa4d', 'a2ef688f-e20e-4af5-ab9c-b0d1256e25a2', 'HEADERS_NOT_OBJECT', 'redriven', '2027-01-08 19:16:17.443193+00', 'postgres');


--
-- Data for Name: outbox_held; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_held (entry, slot_name, hold_key, aggregate_type, aggregate_id, place, event_id, source_lsn, reason, held_at, added_step, removed_step, schema_id, change) OVERRIDING SYSTEM VALUE VALUES
	(5, 'outbox', '0eb29f5d-6149-3847-90bc-d6f6e741a7a1', 'order', 'held', 4294967323, 'bdd37040-8928-4712-9a9f-b04056d25c0e', '0/1EBC198', 'HEADERS_NOT_OBJECT', '2027-01-08 19:16:18.320594+00', 4294967323, NULL, NULL, NULL),
	(8, 'outbox', '0eb29f5d-6149-3847-90bc-d6f6e741a7a1', 'order', 'held', 8589934620, 'e55fddb8-065e-4da8-8979-523c2df2f1b4', '0/1EBD908', NULL, '2027-01-08 19:16:20.687765+00', 8589934620, NULL, 'e79b465d-65fa-3fbd-860e-8d875acbb4a4', '\x0154146f7574626f782e7075626c69632e6f7574626f78520830005206542465353566646462382d303635652d346461382d383937392d35323363326466326631623454056f72646572540468656c64540848617070656e6564543e7b2263697479223a20225ac3bc72696368222c20226576656e74223a2022666972737420666f6c6c6f776572222c2022746f74616c223a2033302e35307d540f7b2274656e616e74223a202261227d5210540b332e382e302e46696e616c540a706f737467726573716c54066f7574626f784ca5f3ebb5af3430005408706f73746772657354175b223332323332363634222c223332323333373336225d4cb8d9fcd2bc9299034cc0dd9a9ee8a9b8fc1854067075626c696354066f7574626f784c9a074c88b2af0f30003000300030005401634c9c84ecb5af344ca2fb80d4bc9299034cb689c3a7f0a9b8fc1800'),
	(9, 'outbox', '0eb29f5d-6149-3847-90bc-d6f6e741a7a1', 'order', 'held', 8589934621, '6bb6b943-0164-443a-96bf-ed58307df597', '0/1EBDE88', NULL, '2027-01-08 19:16:20.687765+00', 8589934621, NULL, 'e79b465d-65fa-3fbd-860e-8d875acbb4a4', '\x0154146f7574626f782e7075626c69632e6f7574626f78520830005206542436626236623934332d303136342d343433612d393662662d65643538333037646635393754056f72646572540468656c64540848617070656e6564543f7b2263697479223a20225ac3bc72696368222c20226576656e74223a20227365636f6e6420666f6c6c6f776572222c2022746f74616c223a2033302e35307d540f7b2274656e616e74223a202261227d5210540b332e382e302e46696e616c540a706f737467726573716c54066f7574626f784cf1f3ebb5af3430005408706f73746772657354175b223332323334313434222c223332323335313434225d4c92ad81d3bc9299034cd0d4c8c2e8a9b8fc1854067075626c696354066f7574626f784c9c074c88bdaf0f30003000300030005401634c9e84ecb5af344cf38d81d4bc9299034ceed0d4a8f0a9b8fc1800'),
	(10, 'outbox', 'afacdb0a-401c-3df6-b485-51bbc00e8a74', 'parcel', 'large', 8589934622, 'f842a957-99ae-402d-9df6-e0da74be0e56', '0/1EBEBE8', 'RECORD_TOO_LARGE', '2027-01-08 19:16:20.711135+00', 8589934622, NULL, NULL, NULL);


--
-- Data for Name: outbox_hold_decision; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_hold_decision (decision, event_id, source_lsn, new_event_id, decided_at) OVERRIDING SYSTEM VALUE VALUES
	(1, '4053c292-517d-484b-9f68-0e12ac68dc4c', '0/1E284D8', NULL, '2027-01-08 19:16:11.760846+00');


--
-- Data for Name: outbox_hold_reader; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_hold_reader (slot_name, first_step, start_lsn, committed_step, version, undone_after, undone_before) VALUES
	('outbox', 17179869248, 34393472, 17179869251, 13, 4294967323, 8589934619);


--
-- Data for Name: outbox_hold_schema; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_hold_schema (schema_id, definition) VALUES
	('e79b465d-65fa-3fbd-860e-8d875acbb4a4', '\x0154065354525543545a00541d6f7574626f782e7075626c69632e6f7574626f782e456e76656c6f70654902300030000854066265666f726554065354525543545a01541a6f7574626f782e7075626c69632e6f7574626f782e56616c756530003000300006540269645406535452494e475a005415696f2e646562657a69756d2e646174612e55756964490130003000542430303030303030302d303030302d303030302d303030302d303030303030303030303030540e6167677265676174655f747970655406535452494e475a0030003000300030003000540c6167677265676174655f69645406535452494e475a0030003000300030003000540a6576656e745f747970655406535452494e475a013000300030003000300054077061796c6f61645406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e49013000300030005407686561646572735406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e490130003000300030005405616674657254065354525543545a01541a6f7574626f782e7075626c69632e6f7574626f782e56616c756530003000300006540269645406535452494e475a005415696f2e646562657a69756d2e646174612e55756964490130003000542430303030303030302d303030302d303030302d303030302d303030303030303030303030540e6167677265676174655f747970655406535452494e475a0030003000300030003000540c6167677265676174655f69645406535452494e475a0030003000300030003000540a6576656e745f747970655406535452494e475a013000300030003000300054077061796c6f61645406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e49013000300030005407686561646572735406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e490130003000300030005406736f7572636554065354525543545a005427696f2e646562657a69756d2e636f6e6e6563746f722e706f737467726573716c2e536f7572636549013000300010540776657273696f6e5406535452494e475a00300030003000300030005409636f6e6e6563746f725406535452494e475a003000300030003000300054046e616d655406535452494e475a0030003000300030003000540574735f6d735405494e5436345a00300030003000300030005408736e617073686f745406535452494e475a015415696f2e646562657a69756d2e646174612e456e756d490130004d015407616c6c6f7765645452747275652c66697273742c66697273745f696e5f646174615f636f6c6c656374696f6e2c6c6173745f696e5f646174615f636f6c6c656374696f6e2c6c6173742c66616c73652c696e6372656d656e74616c540566616c7365540264625406535452494e475a0030003000300030003000540873657175656e63655406535452494e475a0130003000300030003000540574735f75735405494e5436345a0130003000300030003000540574735f6e735405494e5436345a01300030003000300030005406736368656d615406535452494e475a003000300030003000300054057461626c655406535452494e475a00300030003000300030005404747849645405494e5436345a013000300030003000300054036c736e5405494e5436345a01300030003000300030005404786d696e5405494e5436345a013000300030003000300054066f726967696e5406535452494e475a0130003000300030003000540a6f726967696e5f6c736e5405494e5436345a01300030003000300030003000540b7472616e73616374696f6e54065354525543545a01540b6576656e742e626c6f636b49013000300003540269645406535452494e475a0030003000300030003000540b746f74616c5f6f726465725405494e5436345a00300030003000300030005415646174615f636f6c6c656374696f6e5f6f726465725405494e5436345a0030003000300030003000300054026f705406535452494e475a0030003000300030003000540574735f6d735405494e5436345a0130003000300030003000540574735f75735405494e5436345a0130003000300030003000540574735f6e735405494e5436345a01300030003000300030003000540269644102540b6167677265676174656964540c6167677265676174655f69644102540d61676772656761746574797065540e6167677265676174655f7479706554077061796c6f61644102540474797065540a6576656e745f7479706554076865616465727330003000541274726163696e677370616e636f6e7465787441005a00');


--
-- Data for Name: outbox_kept_copy; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_kept_copy (event_id, columns) VALUES
	('f842a957-99ae-402d-9df6-e0da74be0e56', '{"id" : "f842a957-99ae-402d-9df6-e0da74be0e56", "aggregate_type" : "parcel", "aggregate_id" : "large", "event_type" : "Happened", "payload" : "\"xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx\"", "headers" : "{}", "created_at" : "2027-01-08 19:16:19.822335+00", "seq" : "18", "published_at" : "2027-01-08 19:16:19.821239+00", "attempts" : "0"}');


--
-- Data for Name: outbox_kept_row; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_kept_row (event_id, kept_at, kept_for) VALUES
	('fce67755-8345-4a31-920d-40ee98ef4c15', '2027-01-08 19:15:51.162677+00', '{""}'),
	('bdd37040-8928-4712-9a9f-b04056d25c0e', '2027-01-08 19:16:18.342211+00', '{outbox}'),
	('f842a957-99ae-402d-9df6-e0da74be0e56', '2027-01-08 19:16:20.732866+00', '{outbox}');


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
	('5686bf2e-fec3-1815-4f16-4337786e9468', '837', '2027-01-08 19:15:59.658842+00', 0, '(0,10)', '2027-01-08 19:16:05.586145+00', '2027-01-08 19:16:05.532523+00'),
	('dfdcef9a-8cea-6fbd-510c-aaa88223cff7', '875', '2027-01-08 19:16:07.097791+00', 1, '(0,15)', '2027-01-08 19:16:17.545684+00', '2027-01-08 19:16:17.358413+00');


--
-- Data for Name: outbox_partition; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--



--
-- Data for Name: outbox_recovery; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_recovery (slot_name, list_id, outboxes, slot_lsn) VALUES
	('outbox', '72913759-f52a-4f55-a85d-6e0be34475ae', '[{"id": "id", "time": "created_at", "table": "outbox", "schema": "public", "columns": [{"name": "id", "type": "2950", "modifier": -1}, {"name": "aggregate_type", "type": "25", "modifier": -1}, {"name": "aggregate_id", "type": "25", "modifier": -1}, {"name": "event_type", "type": "25", "modifier": -1}, {"name": "payload", "type": "3802", "modifier": -1}, {"name": "headers", "type": "3802", "modifier": -1}], "id_type": "uuid", "registry": "16429", "relation": "16413", "time_type": "timestamptz"}]', '0/21A9680');


--
-- Data for Name: outbox_recovery_page; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_recovery_page (list_id, preceding, targets, sources, uuids, ids, times) VALUES
	('72913759-f52a-4f55-a85d-6e0be34475ae', 0, '{0,0,0}', '{16413,16413,16413}', '{fce67755-8345-4a31-920d-40ee98ef4c15,2a6da561-89a6-4de7-a482-66235e0fc77a,ad0c13d5-e14d-4fd5-a3d1-9cb4497f0a4b}', '{NULL,NULL,NULL}', '{NULL,NULL,NULL}');


--
-- Data for Name: outbox_relay; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_relay (instance, alive_until) VALUES
	('12591@localhost f8d3a717-7de9-458a-a3d4-e329f274a025', '2027-01-08 19:15:57.850277+00');


--
-- Data for Name: outbox_relay_topic; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_relay_topic (topic, aggregate_type, topic_id, kafka_cluster, lost_at) VALUES
	('outbox.event.invoice', 'invoice', 'fxh82VPLSkeiMAfNIXdgog', 'N0qQhXchT8KCPwnY67lHJg', NULL);


--
-- Data for Name: outbox_retention_mark; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_retention_mark (only_row, confirmed_before, pending_before, pending_lsn, column_types, column_versions, timeline, columns_lsn, altered_xid, altered_at, altered_lsn) VALUES
	(true, NULL, NULL, NULL, '{}', '767 767 767 757 757 757 767 767 805 767', '00000001', '0/1960EA0', NULL, NULL, NULL);


--
-- Data for Name: outbox_schema_version; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_schema_version (script, version, settings, given, applied_at, applied_by) VALUES
	('15_event_rules.sql', '0.12.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-08 19:15:56.326308+00', 'postgres'),
	('20_outbox.sql', '0.12.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-08 19:15:56.360044+00', 'postgres'),
	('25_upkeep.sql', '0.12.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-08 19:15:56.389821+00', 'postgres'),
	('26_partitions.sql', '0.12.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-08 19:15:56.404554+00', 'postgres'),
	('27_maintain.sql', '0.12.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-08 19:15:56.412206+00', 'postgres'),
	('30_publication.sql', '0.12.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-08 19:15:56.426072+00', 'postgres'),
	('50_grants.sql', '0.12.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-08 19:15:56.468188+00', 'postgres'),
	('55_holds.sql', '0.12.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-08 19:15:56.478478+00', 'postgres'),
	('57_audit.sql', '0.12.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-08 19:15:56.485783+00', 'postgres'),
	('60_table_free.sql', '0.12.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-08 19:15:56.50136+00', 'postgres'),
	('65_polling.sql', '0.12.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-08 19:15:56.524836+00', 'postgres');


--
-- Data for Name: outbox_shard; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_shard (shard, owner, epoch, leased_until, batch, letter_batch, letters_since, large_row_bytes, kafka_cluster, kafka_topics, installation) VALUES
	(0, '12591@localhost f8d3a717-7de9-458a-a3d4-e329f274a025', 2, '2027-01-08 19:15:57.853536+00', 0, NULL, NULL, NULL, 'N0qQhXchT8KCPwnY67lHJg', '{"outbox.relay": "cQnCeDmGQG20XcPEu1tNIA"}', 'd36de3657699'),
	(1, '12591@localhost f8d3a717-7de9-458a-a3d4-e329f274a025', 2, '2027-01-08 19:15:57.85355+00', 1, '1.1.165d11c9fb62fb35.Ag', NULL, NULL, NULL, NULL, NULL),
	(3, '12591@localhost f8d3a717-7de9-458a-a3d4-e329f274a025', 2, '2027-01-08 19:15:57.853554+00', 1, NULL, NULL, NULL, NULL, NULL, NULL),
	(2, '12591@localhost f8d3a717-7de9-458a-a3d4-e329f274a025', 2, '2027-01-08 19:15:57.853556+00', 0, NULL, NULL, NULL, NULL, NULL, NULL);


--
-- Data for Name: outbox_slot; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_slot (slot_name, publication_name, registered_lsn, registered_at, owes_events, counted_since, transactions, unread_lsn, publication_oid, system_identifier, outbox_oid, membership_oid, delivered_lsn, delivered_at, receipt, connector_settings, listed_at, compared_xid, first_registered_at) VALUES
	('outbox', 'outbox', '0/21A9680', '2027-01-08 19:17:10.355199+00', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '0/20CE358', '2027-01-08 19:17:01.593708+00', '{"lsn": "0/20CE358", "offset": {"lsn": 34399064, "txId": 1066, "ts_usec": 1799435819214367, "lsn_commit": 34399064, "outbox_slot": "outbox", "exactly_once": true, "outbox_passed": "q8:j73s8:hpuhdyhs74:tq:kh9a8:hpuhejbsf0:wqu46i:khahk", "outbox_stream": "hpuhej0vwe", "delivery_guard": true, "outbox_batches": 2, "outbox_timeline": 1, "outbox_hold_step": 17179869251, "outbox_system_id": "7728517662864977835", "outbox_keepalives": true, "outbox_quiet_since": 34396968, "outbox_hold_version": 13, "outbox_slot_restart": 33597496, "outbox_published_since": 835, "outbox_quiet_positions": "20ce358", "offset_flush_interval_ms": 1000, "outbox_quiet_after_message": true}, "stream": "hpuhej0vwe", "topics": {"outbox.dead-letter": "f6dOFpayRGmTp1_GCcJtxw 0:10:0:0", "outbox.event.order": "Ncx9f6LJRVa3k9CRBmDsQA 0:4:0:0 2:3:1:0", "outbox.event.invoice": "fxh82VPLSkeiMAfNIXdgog 2:3:1:0", "outbox.event.receipt": "7d4-fQQrSJG-rTLwcshDdQ 0:3:1:0", "__debezium-heartbeat.outbox": "Oys2ktUaRWyKcUhsun3WBw 0:97:1:0"}, "cluster": "N0qQhXchT8KCPwnY67lHJg", "moved_to": "next-cluster", "connector": "outbox", "exactly_once": true}', '{"name": "outbox", "slot.name": "outbox", "transforms": "outbox", "outbox.name": "outbox", "plugin.name": "pgoutput", "topic.prefix": "outbox", "database.user": "outbox_cdc", "snapshot.mode": "no_data", "connector.class": "io.outboxcdc.router.OutboxConnector", "database.dbname": "${env:OUTBOX_DB_NAME}", "publication.name": "outbox", "table.include.list": "public.outbox", "heartbeat.interval.ms": "1000", "transforms.outbox.type": "io.outboxcdc.router.OutboxRouter", "message.prefix.include.list": "(?!)", "transforms.outbox.on.invalid.event": "hold", "transforms.outbox.dead.letter.topic": "outbox.dead-letter", "transforms.outbox.event.type.header": "eventType", "transforms.outbox.route.topic.replacement": "outbox.event.${routedByValue}", "transforms.outbox.table.field.event.headers": "headers"}', '2027-01-08 19:17:10.355199+00', 1126, '2027-01-08 19:15:56.459278+00');


--
-- Data for Name: outbox_slot_log; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_slot_log (logged_at, logged_by, action, slot_name, from_lsn, to_lsn, lost) VALUES
	('2027-01-08 19:17:09.943181+00', 'postgres', 'recreate', 'outbox', NULL, NULL, 'no event');


--
-- Data for Name: outbox_upkeep; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_upkeep (only_row, partition_by, make_ahead, retention, keep_sealed, lock_timeout_ms, batch_rows, audit_rows, large_row_bytes) VALUES
	(true, NULL, '7 days', '7 days', false, 50, 5000, 2000, 3000);


--
-- Name: inbox_message_seq_seq; Type: SEQUENCE SET; Schema: public; Owner: inbox_owner
--

SELECT pg_catalog.setval('public.inbox_message_seq_seq', 2, true);


--
-- Name: outbox_held_entry_seq; Type: SEQUENCE SET; Schema: public; Owner: outbox_owner
--

SELECT pg_catalog.setval('public.outbox_held_entry_seq', 10, true);


--
-- Name: outbox_hold_decision_decision_seq; Type: SEQUENCE SET; Schema: public; Owner: outbox_owner
--

SELECT pg_catalog.setval('public.outbox_hold_decision_decision_seq', 1, true);


--
-- Name: outbox_seq_seq; Type: SEQUENCE SET; Schema: public; Owner: outbox_owner
--

SELECT pg_catalog.setval('public.outbox_seq_seq', 24, true);


--
-- PostgreSQL database dump complete
--

\unrestrict Ng2rhCreMW56bHsB9D2aRX3mAHqzQmU9HjtXWelO9YbLWUyH8H4ewT2uxeSCXhV

