--
-- PostgreSQL database dump
--

\restrict KC2Dc2Z1uhmk0YPjbyZRe2nnLeFuT2aNnzvK5ZMAUoSAImCdcKMz5PQbUiUeek9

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
-- Data for Name: own; Type: TABLE DATA; Schema: app; Owner: postgres
--



--
-- Data for Name: inbox; Type: TABLE DATA; Schema: public; Owner: inbox_owner
--

INSERT INTO public.inbox (consumer, message_id, claimed_at) VALUES
	('billing', '48c44f13-6f78-4780-9c57-124f407b3e3f', '2027-01-05 10:08:58.730926+00'),
	('billing', '81ae078f-7bb4-4c89-b4e2-6ab88a7a3825', '2027-01-05 10:08:58.909535+00'),
	('billing', '95a35dd9-5953-498c-ac86-949373c37841', '2027-01-05 10:08:58.975722+00');


--
-- Data for Name: inbox_message; Type: TABLE DATA; Schema: public; Owner: inbox_owner
--

INSERT INTO public.inbox_message (seq, consumer, message_id, lane, topic, record_partition, record_offset, record_time, record_key, record_value, header_names, header_values, stored_at, state, attempts, next_attempt_at, last_error) OVERRIDING SYSTEM VALUE VALUES
	(1, 'billing', '48c44f13-6f78-4780-9c57-124f407b3e3f', 'fda1672f-4b5d-378b-ad58-de3a579be149', 'outbox.event.order', 2, 0, '2027-01-05 10:08:54.803+00', '\x7061726b6564', '\x7b2263697479223a20225ac3bc72696368222c20226576656e74223a20227061726b6564222c2022746f74616c223a2033302e35307d', '{id,eventType,tenant}', '{"\\x34386334346631332d366637382d343738302d396335372d313234663430376233653366","\\x48617070656e6564","\\x61"}', '2027-01-05 10:08:58.730926+00', 'parked', 1, '2027-01-05 10:08:58.730926+00', 'java.lang.IllegalStateException: No such account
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
	(2, 'billing', '81ae078f-7bb4-4c89-b4e2-6ab88a7a3825', 'fda1672f-4b5d-378b-ad58-de3a579be149', 'outbox.event.order', 2, 2, '2027-01-05 10:08:54.878+00', '\x7061726b6564', '\x7b2263697479223a20225ac3bc72696368222c20226576656e74223a20226166746572207061726b6564222c2022746f74616c223a2033302e35307d', '{id,eventType,tenant}', '{"\\x38316165303738662d376262342d346338392d623465322d366162383861376133383235","\\x48617070656e6564","\\x61"}', '2027-01-05 10:08:58.909535+00', 'waiting', 0, '2027-01-05 10:08:58.909535+00', NULL);


--
-- Data for Name: inbox_offset; Type: TABLE DATA; Schema: public; Owner: inbox_owner
--

INSERT INTO public.inbox_offset (consumer, topic, record_partition, range_id, segment, first_offset, next_offset, updated_at) VALUES
	('billing', 'outbox.event.order', 2, '9885696b-26c9-48ac-81bb-beb4574efd63', 0, 0, 3, '2027-01-05 10:08:58.909535+00'),
	('billing', 'outbox.event.order', 0, 'c266df36-eb37-4bfa-9193-ac92334f494b', 0, 0, 1, '2027-01-05 10:08:58.975722+00');


--
-- Data for Name: outbox; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox (id, aggregate_type, aggregate_id, event_type, payload, headers, created_at, seq, published_at, attempts) OVERRIDING SYSTEM VALUE VALUES
	('3409f48b-8ebb-4664-b8f3-3c874373266d', 'order', '7', 'Happened', '{"city": "Zürich", "event": "relay letter", "total": 30.50}', '[]', '2027-01-05 10:08:32.122409+00', 1, '2027-01-05 10:08:35.967581+00', 0),
	('fb4bd9eb-9577-4137-99a7-88852bfc461c', 'invoice', '7b', 'Happened', '{"city": "Zürich", "event": "relayed", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:08:32.172114+00', 2, '2027-01-05 10:08:35.969159+00', 0),
	('fa92a67a-9994-4896-90c7-060d6891cd4b', 'invoice', '8', 'Happened', '{"city": "Zürich", "event": "unmarked", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:08:36.84465+00', 3, NULL, 0),
	('95a35dd9-5953-498c-ac86-949373c37841', 'order', '1', 'Happened', '{"city": "Zürich", "event": "delivered", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:08:41.621483+00', 4, '2027-01-05 10:08:41.620017+00', 0),
	('6143140a-ed99-4e56-bbec-3edbec56c9a5', 'receipt', '1', 'Happened', '{"city": "Zürich", "event": "replayed", "total": 30.50}', '{"tenant": "a", "outbox-replay": "70f97a57"}', '2027-01-05 10:08:45.249141+00', 6, '2027-01-05 10:08:45.247807+00', 0),
	('48c44f13-6f78-4780-9c57-124f407b3e3f', 'order', 'parked', 'Happened', '{"city": "Zürich", "event": "parked", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:08:54.795476+00', 7, '2027-01-05 10:08:54.793771+00', 0),
	('81ae078f-7bb4-4c89-b4e2-6ab88a7a3825', 'order', 'parked', 'Happened', '{"city": "Zürich", "event": "after parked", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:08:54.855356+00', 8, '2027-01-05 10:08:54.853952+00', 0),
	('96d53ae6-7890-4a00-9191-98c53addbafe', 'order', '4', 'Happened', '{"city": "Zürich", "event": "discarded", "total": 30.50}', '[]', '2027-01-05 10:08:59.293167+00', 9, '2027-01-05 10:08:59.283355+00', 0),
	('21fddff7-6e5a-4a93-9b47-d280607678f4', 'order', '5', 'Happened', '{"city": "Zürich", "event": "redriven", "total": 30.50}', NULL, '2027-01-05 10:08:59.381243+00', 11, '2027-01-05 10:08:59.363477+00', 0),
	('9456e83b-7838-4c0f-bb6b-1d8889c83b0f', 'order', 'held', 'Happened', '{"city": "Zürich", "event": "letter", "total": 30.50}', '[]', '2027-01-05 10:09:10.006159+00', 12, '2027-01-05 10:09:09.996941+00', 0),
	('93fe2d25-146e-4779-9f55-e007741bdab2', 'order', 'held', 'Happened', '{"city": "Zürich", "event": "first follower", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:09:10.261106+00', 13, '2027-01-05 10:09:10.259213+00', 0),
	('e02b9468-f857-4dc1-9993-4fb3d89f5df9', 'order', 'held', 'Happened', '{"city": "Zürich", "event": "second follower", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:09:10.30538+00', 14, '2027-01-05 10:09:10.303957+00', 0),
	('392221b4-528e-4bad-95ab-44ece851c1eb', 'invoice', '2', 'Happened', '{"city": "Zürich", "event": "audited", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:09:27.222932+00', 15, '2027-01-05 10:09:27.221291+00', 0),
	('78543381-f3c9-440a-b5ba-6cd76813a318', 'marker', '78543381-f3c9-440a-b5ba-6cd76813a318', NULL, '{}', NULL, '2027-01-05 10:09:27.275782+00', 16, '2027-01-05 10:09:27.274173+00', 0),
	('48fba5b1-4eec-4aa8-92c4-ed6408cd55de', 'marker', '48fba5b1-4eec-4aa8-92c4-ed6408cd55de', NULL, '{}', NULL, '2027-01-05 10:09:27.33357+00', 17, '2027-01-05 10:09:27.328188+00', 0),
	('d4804c8b-d8dd-438f-a330-9210ce0f77f0', 'invoice', '3', 'Happened', '{"city": "Zürich", "event": "after quiet", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:09:40.686605+00', 18, '2027-01-05 10:09:40.685254+00', 0),
	('0d8cec9a-0f60-48e2-a25d-1603e8116e8f', 'invoice', '6', 'Happened', '{"city": "Zürich", "event": "listed", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:09:44.183234+00', 19, '2027-01-05 10:09:44.181719+00', 0);


--
-- Data for Name: outbox_audit_event; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_audit_event (pipeline, event_id, state, found_at, released_xid, reason, aggregate_type, created_at) VALUES
	('outbox', '78543381-f3c9-440a-b5ba-6cd76813a318', 'missing', '2027-01-05 10:09:33.011272+00', NULL, NULL, 'marker', '2027-01-05 10:09:27.275782+00'),
	('outbox', '48fba5b1-4eec-4aa8-92c4-ed6408cd55de', 'accepted', '2027-01-05 10:09:33.011272+00', NULL, NULL, 'marker', '2027-01-05 10:09:27.33357+00');


--
-- Data for Name: outbox_audit_mark; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_audit_mark (pipeline, before_xid, taken_at, complete, verified, unverified, missing, stored_at, starts, ends, written_xid, listed) VALUES
	('outbox', 933, '2027-01-05 10:09:26.954719+00', true, 0, 0, 0, '2027-01-05 10:09:27.09912+00', '{"topics": {"outbox.dead-letter/YKYp69BQSBuHgMpPpYMRkA": {"0": {"last": -1, "next": 8, "digest": 0}}, "outbox.event.order/szriIwPsRFq9JBOpFdFSkA": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 4, "digest": 0}}, "outbox.event.invoice/5qPuLeHdTW-VWzVAfBE7Yw": {"0": {"last": -1, "next": 2, "digest": 0}, "1": {"last": -1, "next": 2, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}, "outbox.event.receipt/aQ_ef_SvR2u52cgTS4k2yA": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}}}', '{"topics": {"outbox.dead-letter/YKYp69BQSBuHgMpPpYMRkA": {"0": {"last": -1, "next": 8, "digest": 0}}, "outbox.event.order/szriIwPsRFq9JBOpFdFSkA": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 4, "digest": 0}}, "outbox.event.invoice/5qPuLeHdTW-VWzVAfBE7Yw": {"0": {"last": -1, "next": 2, "digest": 0}, "1": {"last": -1, "next": 2, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}, "outbox.event.receipt/aQ_ef_SvR2u52cgTS4k2yA": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}}}', '933', 0),
	('outbox', 950, '2027-01-05 10:09:34.404209+00', true, 1, 0, 2, '2027-01-05 10:09:37.986615+00', '{"topics": {"outbox.dead-letter/YKYp69BQSBuHgMpPpYMRkA": {"0": {"last": 6, "next": 8, "digest": 2939305596359473551}}, "outbox.event.order/szriIwPsRFq9JBOpFdFSkA": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 4, "digest": 0}}, "outbox.event.invoice/5qPuLeHdTW-VWzVAfBE7Yw": {"0": {"last": 0, "next": 2, "digest": -990434353851760040}, "1": {"last": 0, "next": 2, "digest": 3796821784378110638}, "2": {"last": 0, "next": 2, "digest": 2104377826761456844}}, "outbox.event.receipt/aQ_ef_SvR2u52cgTS4k2yA": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}}}', '{"topics": {"outbox.dead-letter/YKYp69BQSBuHgMpPpYMRkA": {"0": {"last": 6, "next": 8, "digest": 2939305596359473551}}, "outbox.event.order/szriIwPsRFq9JBOpFdFSkA": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 4, "digest": 0}}, "outbox.event.invoice/5qPuLeHdTW-VWzVAfBE7Yw": {"0": {"last": 0, "next": 2, "digest": -990434353851760040}, "1": {"last": 0, "next": 2, "digest": 3796821784378110638}, "2": {"last": 0, "next": 2, "digest": 2104377826761456844}}, "outbox.event.receipt/aQ_ef_SvR2u52cgTS4k2yA": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}}}', '958', 0);


--
-- Data for Name: outbox_audit_state; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_audit_state (pipeline, checked_at, obstacle, routing, routed_xid, tasks, doubt, doubted_at, routed_at) VALUES
	('outbox', '2027-01-05 10:09:39.541859+00', 'waiting for slot outbox', 'ff88e2f2-5991-313c-a2e7-beaf4d463f6a', 0, '{"outbox": "47b8db9c-a530-3ef7-93c0-b74af927a8ed"}', '', NULL, '2027-01-05 10:09:26.954719+00');


--
-- Data for Name: outbox_dead_letter; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_dead_letter (topic_id, record_partition, record_offset, record_millis, letter_fingerprint, event_id, reason, state, resolved_at, resolved_by) VALUES
	('outbox.dead-letter/YKYp69BQSBuHgMpPpYMRkA', 0, 0, 1799143715503, '76b3cefb-9ef2-3d7d-81de-31a11130d6de', '3409f48b-8ebb-4664-b8f3-3c874373266d', 'HEADERS_NOT_OBJECT', 'unresolved', NULL, NULL),
	('outbox.dead-letter/YKYp69BQSBuHgMpPpYMRkA', 0, 2, 1799143739320, 'd968dfe6-3cc8-3d4e-9a16-2cf033adc2bc', '96d53ae6-7890-4a00-9191-98c53addbafe', 'HEADERS_NOT_OBJECT', 'discarded', '2027-01-05 10:09:04.147369+00', 'postgres'),
	('outbox.dead-letter/YKYp69BQSBuHgMpPpYMRkA', 0, 4, 1799143739408, '0332aec8-1787-38aa-9d3a-41a77d6319cd', '21fddff7-6e5a-4a93-9b47-d280607678f4', 'HEADERS_NOT_OBJECT', 'redriven', '2027-01-05 10:09:09.166228+00', 'postgres');


--
-- Data for Name: outbox_held; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_held (entry, slot_name, hold_key, aggregate_type, aggregate_id, place, event_id, source_lsn, reason, held_at, added_step, removed_step, schema_id, change) OVERRIDING SYSTEM VALUE VALUES
	(5, 'outbox', '0eb29f5d-6149-3847-90bc-d6f6e741a7a1', 'order', 'held', 4294967329, '9456e83b-7838-4c0f-bb6b-1d8889c83b0f', '0/1E70EE8', 'HEADERS_NOT_OBJECT', '2027-01-05 10:09:10.044014+00', 4294967329, NULL, NULL, NULL),
	(6, 'outbox', '0eb29f5d-6149-3847-90bc-d6f6e741a7a1', 'order', 'held', 4294967330, '93fe2d25-146e-4779-9f55-e007741bdab2', '0/1E72800', NULL, '2027-01-05 10:09:10.292814+00', 4294967330, NULL, 'e79b465d-65fa-3fbd-860e-8d875acbb4a4', '\x0154146f7574626f782e7075626c69632e6f7574626f78520830005206542439336665326432352d313436652d343737392d396635352d65303037373431626461623254056f72646572540468656c64540848617070656e6564543e7b2263697479223a20225ac3bc72696368222c20226576656e74223a2022666972737420666f6c6c6f776572222c2022746f74616c223a2033302e35307d540f7b2274656e616e74223a202261227d5210540b332e382e302e46696e616c540a706f737467726573716c54066f7574626f784cf9f4cbaaae3430005408706f73746772657354175b223331393234373238222c223331393236323732225d4ceed789e1fc8999034cb0b3d6b3d6f6f5fb1854067075626c696354066f7574626f784c8d074c80d09c0f30003000300030005401634c8ef5cbaaae344ca2fb8ae1fc8999034c8788d3bdd6f6f5fb1800'),
	(7, 'outbox', '0eb29f5d-6149-3847-90bc-d6f6e741a7a1', 'order', 'held', 4294967331, 'e02b9468-f857-4dc1-9993-4fb3d89f5df9', '0/1E72D80', NULL, '2027-01-05 10:09:10.322399+00', 4294967331, NULL, 'e79b465d-65fa-3fbd-860e-8d875acbb4a4', '\x0154146f7574626f782e7075626c69632e6f7574626f78520830005206542465303262393436382d663835372d346463312d393939332d34666233643839663564663954056f72646572540468656c64540848617070656e6564543f7b2263697479223a20225ac3bc72696368222c20226576656e74223a20227365636f6e6420666f6c6c6f776572222c2022746f74616c223a2033302e35307d540f7b2274656e616e74223a202261227d5210540b332e382e302e46696e616c540a706f737467726573716c54066f7574626f784cacf5cbaaae3430005408706f73746772657354175b223331393236363830222c223331393237363830225d4c92e28ce1fc8999034cd0dcdecbd6f6f5fb1854067075626c696354066f7574626f784c8f074c80db9c0f30003000300030005401634caff5cbaaae344c8bfe8ce1fc8999034cce8bb9cdd6f6f5fb1800');


--
-- Data for Name: outbox_hold_decision; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_hold_decision (decision, event_id, source_lsn, new_event_id, decided_at) OVERRIDING SYSTEM VALUE VALUES
	(1, '96d53ae6-7890-4a00-9191-98c53addbafe', '0/1DDE1E0', NULL, '2027-01-05 10:09:04.147369+00');


--
-- Data for Name: outbox_hold_reader; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_hold_reader (slot_name, first_step, start_lsn, committed_step, version, undone_after, undone_before) VALUES
	('outbox', 8589934653, 32431752, 8589934656, 9, 0, 0);


--
-- Data for Name: outbox_hold_schema; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_hold_schema (schema_id, definition) VALUES
	('e79b465d-65fa-3fbd-860e-8d875acbb4a4', '\x0154065354525543545a00541d6f7574626f782e7075626c69632e6f7574626f782e456e76656c6f70654902300030000854066265666f726554065354525543545a01541a6f7574626f782e7075626c69632e6f7574626f782e56616c756530003000300006540269645406535452494e475a005415696f2e646562657a69756d2e646174612e55756964490130003000542430303030303030302d303030302d303030302d303030302d303030303030303030303030540e6167677265676174655f747970655406535452494e475a0030003000300030003000540c6167677265676174655f69645406535452494e475a0030003000300030003000540a6576656e745f747970655406535452494e475a013000300030003000300054077061796c6f61645406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e49013000300030005407686561646572735406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e490130003000300030005405616674657254065354525543545a01541a6f7574626f782e7075626c69632e6f7574626f782e56616c756530003000300006540269645406535452494e475a005415696f2e646562657a69756d2e646174612e55756964490130003000542430303030303030302d303030302d303030302d303030302d303030303030303030303030540e6167677265676174655f747970655406535452494e475a0030003000300030003000540c6167677265676174655f69645406535452494e475a0030003000300030003000540a6576656e745f747970655406535452494e475a013000300030003000300054077061796c6f61645406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e49013000300030005407686561646572735406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e490130003000300030005406736f7572636554065354525543545a005427696f2e646562657a69756d2e636f6e6e6563746f722e706f737467726573716c2e536f7572636549013000300010540776657273696f6e5406535452494e475a00300030003000300030005409636f6e6e6563746f725406535452494e475a003000300030003000300054046e616d655406535452494e475a0030003000300030003000540574735f6d735405494e5436345a00300030003000300030005408736e617073686f745406535452494e475a015415696f2e646562657a69756d2e646174612e456e756d490130004d015407616c6c6f7765645452747275652c66697273742c66697273745f696e5f646174615f636f6c6c656374696f6e2c6c6173745f696e5f646174615f636f6c6c656374696f6e2c6c6173742c66616c73652c696e6372656d656e74616c540566616c7365540264625406535452494e475a0030003000300030003000540873657175656e63655406535452494e475a0130003000300030003000540574735f75735405494e5436345a0130003000300030003000540574735f6e735405494e5436345a01300030003000300030005406736368656d615406535452494e475a003000300030003000300054057461626c655406535452494e475a00300030003000300030005404747849645405494e5436345a013000300030003000300054036c736e5405494e5436345a01300030003000300030005404786d696e5405494e5436345a013000300030003000300054066f726967696e5406535452494e475a0130003000300030003000540a6f726967696e5f6c736e5405494e5436345a01300030003000300030003000540b7472616e73616374696f6e54065354525543545a01540b6576656e742e626c6f636b49013000300003540269645406535452494e475a0030003000300030003000540b746f74616c5f6f726465725405494e5436345a00300030003000300030005415646174615f636f6c6c656374696f6e5f6f726465725405494e5436345a0030003000300030003000300054026f705406535452494e475a0030003000300030003000540574735f6d735405494e5436345a0130003000300030003000540574735f75735405494e5436345a0130003000300030003000540574735f6e735405494e5436345a01300030003000300030003000540269644102540b6167677265676174656964540c6167677265676174655f69644102540d61676772656761746574797065540e6167677265676174655f7479706554077061796c6f61644102540474797065540a6576656e745f7479706554076865616465727330003000541274726163696e677370616e636f6e7465787441005a00');


--
-- Data for Name: outbox_kept_row; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_kept_row (event_id, kept_at, kept_for) VALUES
	('3409f48b-8ebb-4664-b8f3-3c874373266d', '2027-01-05 10:08:35.707544+00', '{""}'),
	('9456e83b-7838-4c0f-bb6b-1d8889c83b0f', '2027-01-05 10:09:10.073185+00', '{outbox}');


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
	('a12424a3-508d-a157-f35c-914afa8ad21e', '828', '2027-01-05 10:08:45.249141+00', 0, '(0,7)', '2027-01-05 10:08:53.591423+00', '2027-01-05 10:08:53.290867+00'),
	('82decb18-4b23-c557-5900-0b98e6427124', '862', '2027-01-05 10:08:59.381243+00', 1, '(0,12)', '2027-01-05 10:09:09.221548+00', '2027-01-05 10:09:09.089188+00');


--
-- Data for Name: outbox_partition; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--



--
-- Data for Name: outbox_recovery; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_recovery (slot_name, list_id, outboxes, slot_lsn) VALUES
	('outbox', '84cbec08-99ab-457d-b042-36c888682a1f', '[{"id": "id", "time": "created_at", "table": "outbox", "schema": "public", "columns": [{"name": "id", "type": "2950", "modifier": -1}, {"name": "aggregate_type", "type": "25", "modifier": -1}, {"name": "aggregate_id", "type": "25", "modifier": -1}, {"name": "event_type", "type": "25", "modifier": -1}, {"name": "payload", "type": "3802", "modifier": -1}, {"name": "headers", "type": "3802", "modifier": -1}], "id_type": "uuid", "registry": "16429", "relation": "16413", "time_type": "timestamptz"}]', '0/1FE8E28');


--
-- Data for Name: outbox_recovery_page; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_recovery_page (list_id, preceding, targets, sources, uuids, ids, times) VALUES
	('84cbec08-99ab-457d-b042-36c888682a1f', 0, '{0,0,0}', '{16413,16413,16413}', '{3409f48b-8ebb-4664-b8f3-3c874373266d,78543381-f3c9-440a-b5ba-6cd76813a318,0d8cec9a-0f60-48e2-a25d-1603e8116e8f}', '{NULL,NULL,NULL}', '{NULL,NULL,NULL}');


--
-- Data for Name: outbox_relay; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_relay (instance, alive_until) VALUES
	('31523@localhost 3bd4354e-a62a-4a4c-b503-ed3887fe910c', '2027-01-05 10:08:41.617122+00');


--
-- Data for Name: outbox_retention_mark; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_retention_mark (only_row, confirmed_before, pending_before, pending_lsn, column_types, column_versions, timeline, columns_lsn, altered_xid, altered_at, altered_lsn) VALUES
	(true, NULL, NULL, NULL, '{}', '767 767 767 757 757 757 767 767 801 767', '00000001', '0/1921130', NULL, NULL, NULL);


--
-- Data for Name: outbox_schema_version; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_schema_version (script, version, settings, given, applied_at, applied_by) VALUES
	('15_event_rules.sql', '0.8.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:08:40.20807+00', 'postgres'),
	('20_outbox.sql', '0.8.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:08:40.242362+00', 'postgres'),
	('25_upkeep.sql', '0.8.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:08:40.27339+00', 'postgres'),
	('26_partitions.sql', '0.8.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:08:40.294842+00', 'postgres'),
	('27_maintain.sql', '0.8.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:08:40.304376+00', 'postgres'),
	('30_publication.sql', '0.8.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:08:40.321215+00', 'postgres'),
	('50_grants.sql', '0.8.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:08:40.357365+00', 'postgres'),
	('55_holds.sql', '0.8.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:08:40.366593+00', 'postgres'),
	('57_audit.sql', '0.8.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:08:40.376144+00', 'postgres'),
	('60_table_free.sql', '0.8.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:08:40.388056+00', 'postgres'),
	('65_polling.sql', '0.8.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:08:40.407725+00', 'postgres');


--
-- Data for Name: outbox_shard; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_shard (shard, owner, epoch, leased_until, batch, letter_batch, letters_since, large_row_bytes) VALUES
	(0, '31523@localhost 3bd4354e-a62a-4a4c-b503-ed3887fe910c', 2, '2027-01-05 10:08:41.625008+00', 0, NULL, NULL, NULL),
	(1, '31523@localhost 3bd4354e-a62a-4a4c-b503-ed3887fe910c', 2, '2027-01-05 10:08:41.625036+00', 1, '1.1.56ac0fc45037c4cb.AQ', NULL, NULL),
	(3, '31523@localhost 3bd4354e-a62a-4a4c-b503-ed3887fe910c', 2, '2027-01-05 10:08:41.625039+00', 1, NULL, NULL, NULL),
	(2, '31523@localhost 3bd4354e-a62a-4a4c-b503-ed3887fe910c', 2, '2027-01-05 10:08:41.62504+00', 0, NULL, NULL, NULL);


--
-- Data for Name: outbox_slot; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_slot (slot_name, publication_name, registered_lsn, registered_at, owes_events, counted_since, transactions, unread_lsn, publication_oid, system_identifier, outbox_oid, membership_oid, delivered_lsn, delivered_at, receipt, listed_at, first_registered_at) VALUES
	('outbox', 'outbox', '0/1FE8E28', '2027-01-05 10:09:52.139112+00', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '0/1EEFC40', '2027-01-05 10:09:43.310906+00', '{"lsn": "0/1EEFC40", "offset": {"lsn": 32439360, "txId": 963, "ts_usec": 1799143780689591, "lsn_commit": 32439360, "exactly_once": true, "outbox_passed": "n3:fpg0g:hpqr7uh251:qu:jb9js:hpqr8r81is:1cerv0r:jbadc", "outbox_stream": "hpqr8qx1y2", "delivery_guard": true, "outbox_batches": 2, "outbox_timeline": 1, "outbox_hold_step": 8589934656, "outbox_system_id": "7727263364365682443", "outbox_keepalives": true, "outbox_quiet_since": 32437752, "outbox_hold_version": 9, "outbox_slot_restart": 32412408, "outbox_quiet_positions": "1eefc40", "offset_flush_interval_ms": 1000, "outbox_quiet_after_message": true}, "stream": "hpqr8qx1y2", "topics": {"outbox.dead-letter": "YKYp69BQSBuHgMpPpYMRkA 0:7:1:0", "outbox.event.order": "szriIwPsRFq9JBOpFdFSkA 0:3:1:0 2:3:1:0", "outbox.event.invoice": "5qPuLeHdTW-VWzVAfBE7Yw 2:3:1:0", "outbox.event.receipt": "aQ_ef_SvR2u52cgTS4k2yA 0:3:1:0", "__debezium-heartbeat.outbox": "mGb6vAu1SUO8R1uA2aESiA 0:95:1:0"}, "cluster": "TWstC3M8SZuYse27JJm8NQ", "connector": "outbox", "exactly_once": true}', '2027-01-05 10:09:52.139112+00', '2027-01-05 10:08:40.34436+00');


--
-- Data for Name: outbox_slot_log; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_slot_log (logged_at, logged_by, action, slot_name, from_lsn, to_lsn, lost) VALUES
	('2027-01-05 10:09:51.341296+00', 'postgres', 'recreate', 'outbox', NULL, NULL, 'events that cannot be counted (role outbox_relay can delete undelivered rows of public.outbox (if no row is deleted before delivery, set recovery.rows.kept=true on the connector for later recoveries))');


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

\unrestrict KC2Dc2Z1uhmk0YPjbyZRe2nnLeFuT2aNnzvK5ZMAUoSAImCdcKMz5PQbUiUeek9

