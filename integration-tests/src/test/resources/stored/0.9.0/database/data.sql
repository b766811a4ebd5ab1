--
-- PostgreSQL database dump
--

\restrict uvDiFDBrRbYR0HcJqr0AqpLDWxNHfw0BKppLdY9Rlczay05lFyJ3UPnlEY3Ikdr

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
	('billing', '9a9e6b74-c11c-44e1-8adb-522ea07afffa', '2027-01-05 10:11:51.37882+00'),
	('billing', 'dae875d0-0ef2-4961-91cf-4bcc1f9df19c', '2027-01-05 10:11:51.526478+00'),
	('billing', '0ebda701-72ea-4e9b-8443-64384f2b5991', '2027-01-05 10:11:51.572254+00');


--
-- Data for Name: inbox_message; Type: TABLE DATA; Schema: public; Owner: inbox_owner
--

INSERT INTO public.inbox_message (seq, consumer, message_id, lane, topic, record_partition, record_offset, record_time, record_key, record_value, header_names, header_values, stored_at, state, attempts, next_attempt_at, last_error) OVERRIDING SYSTEM VALUE VALUES
	(1, 'billing', '9a9e6b74-c11c-44e1-8adb-522ea07afffa', 'fda1672f-4b5d-378b-ad58-de3a579be149', 'outbox.event.order', 2, 0, '2027-01-05 10:11:45.101+00', '\x7061726b6564', '\x7b2263697479223a20225ac3bc72696368222c20226576656e74223a20227061726b6564222c2022746f74616c223a2033302e35307d', '{id,eventType,tenant}', '{"\\x39613965366237342d633131632d343465312d386164622d353232656130376166666661","\\x48617070656e6564","\\x61"}', '2027-01-05 10:11:51.37882+00', 'parked', 1, '2027-01-05 10:11:51.37882+00', 'java.lang.IllegalStateException: No such account
	at io.outboxcdc.it.stored.recorder.ParkingConsumer.lambda$start$0(ParkingConsumer.java:21)
	at io.outboxcdc.client.inbox.Attempt.run(Attempt.java:47)
	at io.outboxcdc.client.inbox.Intake.takeBatch(Intake.java:219)
	at io.outboxcdc.client.inbox.Intake.takeAlone(Intake.java:166)
	at io.outboxcdc.client.inbox.Intake.takeOneByOne(Intake.java:143)
	at io.outboxcdc.client.inbox.Intake.takeStorable(Intake.java:128)
	at io.outboxcdc.client.inbox.Intake.take(Intake.java:74)
	at io.outboxcdc.client.inbox.InboxConsumer.consume(InboxConsumer.java:132)
	at io.outboxcdc.client.inbox.InboxConsumer.run(InboxConsumer.java:108)
	at java.base/java.lang.Thread.run(Thread.java:840)'),
	(2, 'billing', 'dae875d0-0ef2-4961-91cf-4bcc1f9df19c', 'fda1672f-4b5d-378b-ad58-de3a579be149', 'outbox.event.order', 2, 2, '2027-01-05 10:11:45.15+00', '\x7061726b6564', '\x7b2263697479223a20225ac3bc72696368222c20226576656e74223a20226166746572207061726b6564222c2022746f74616c223a2033302e35307d', '{id,eventType,tenant}', '{"\\x64616538373564302d306566322d343936312d393163662d346263633166396466313963","\\x48617070656e6564","\\x61"}', '2027-01-05 10:11:51.526478+00', 'waiting', 0, '2027-01-05 10:11:51.526478+00', NULL);


--
-- Data for Name: inbox_offset; Type: TABLE DATA; Schema: public; Owner: inbox_owner
--

INSERT INTO public.inbox_offset (consumer, topic, record_partition, range_id, segment, first_offset, next_offset, updated_at) VALUES
	('billing', 'outbox.event.order', 2, '9bc0a688-9dd8-4fec-8ee9-feef52918243', 0, 0, 3, '2027-01-05 10:11:51.526478+00'),
	('billing', 'outbox.event.order', 0, 'a467f19f-f359-4b72-b5d9-129eaf2b03e2', 0, 0, 1, '2027-01-05 10:11:51.572254+00');


--
-- Data for Name: outbox; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox (id, aggregate_type, aggregate_id, event_type, payload, headers, created_at, seq, published_at, attempts) OVERRIDING SYSTEM VALUE VALUES
	('068e9804-d09f-4011-9632-a2d9786a6716', 'invoice', '7b', 'Happened', '{"city": "Zürich", "event": "relayed", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:11:28.370778+00', 2, '2027-01-05 10:11:30.806434+00', 0),
	('ef5df62d-8233-4c18-9fa2-f2c28d166a45', 'order', '7', 'Happened', '{"city": "Zürich", "event": "relay letter", "total": 30.50}', '[]', '2027-01-05 10:11:28.331447+00', 1, '2027-01-05 10:11:30.807953+00', 0),
	('3f5dd6fd-b510-49f2-bc12-c52e189de348', 'invoice', '8', 'Happened', '{"city": "Zürich", "event": "unmarked", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:11:31.568134+00', 3, NULL, 0),
	('0ebda701-72ea-4e9b-8443-64384f2b5991', 'order', '1', 'Happened', '{"city": "Zürich", "event": "delivered", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:11:35.614285+00', 4, '2027-01-05 10:11:35.612987+00', 0),
	('be3acc3b-1f10-4af4-bb5c-694de0ba565b', 'receipt', '1', 'Happened', '{"city": "Zürich", "event": "replayed", "total": 30.50}', '{"tenant": "a", "outbox-replay": "70f97a57"}', '2027-01-05 10:11:38.516875+00', 6, '2027-01-05 10:11:38.51576+00', 0),
	('9a9e6b74-c11c-44e1-8adb-522ea07afffa', 'order', 'parked', 'Happened', '{"city": "Zürich", "event": "parked", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:11:45.091436+00', 7, '2027-01-05 10:11:45.090288+00', 0),
	('dae875d0-0ef2-4961-91cf-4bcc1f9df19c', 'order', 'parked', 'Happened', '{"city": "Zürich", "event": "after parked", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:11:45.142983+00', 8, '2027-01-05 10:11:45.141058+00', 0),
	('ede4cdae-1c11-49ef-977d-ee5b3ce7eebe', 'order', '4', 'Happened', '{"city": "Zürich", "event": "discarded", "total": 30.50}', '[]', '2027-01-05 10:11:51.852121+00', 9, '2027-01-05 10:11:51.846427+00', 0),
	('63e21471-4611-48de-bff4-d0c04fffb113', 'order', '5', 'Happened', '{"city": "Zürich", "event": "redriven", "total": 30.50}', NULL, '2027-01-05 10:11:51.91481+00', 11, '2027-01-05 10:11:51.908767+00', 0),
	('cd6f2f7d-e7b0-4dbf-9d7e-cd08e2d9115a', 'order', 'held', 'Happened', '{"city": "Zürich", "event": "letter", "total": 30.50}', '[]', '2027-01-05 10:12:03.791638+00', 12, '2027-01-05 10:12:03.779166+00', 0),
	('b4004fea-d44f-46de-8bde-bcd1b11f9cc5', 'order', 'held', 'Happened', '{"city": "Zürich", "event": "first follower", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:12:03.993938+00', 13, '2027-01-05 10:12:03.991568+00', 0),
	('6bea98b7-89cc-4443-9c23-92a8c6cff8f3', 'order', 'held', 'Happened', '{"city": "Zürich", "event": "second follower", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:12:04.118727+00', 14, '2027-01-05 10:12:04.116717+00', 0),
	('ad709206-fefd-43c4-9a5d-62dc600c48cd', 'invoice', '2', 'Happened', '{"city": "Zürich", "event": "audited", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:12:19.90922+00', 15, '2027-01-05 10:12:19.907855+00', 0),
	('44ad6ab9-e49e-4a47-a6fd-d6b964dada82', 'marker', '44ad6ab9-e49e-4a47-a6fd-d6b964dada82', NULL, '{}', NULL, '2027-01-05 10:12:19.941375+00', 16, '2027-01-05 10:12:19.940187+00', 0),
	('e7779f15-1ba2-4552-b0c5-b2c326ca168f', 'marker', 'e7779f15-1ba2-4552-b0c5-b2c326ca168f', NULL, '{}', NULL, '2027-01-05 10:12:19.982585+00', 17, '2027-01-05 10:12:19.980825+00', 0),
	('0ef31106-aa2a-4b2b-8463-511a50fbd061', 'invoice', '3', 'Happened', '{"city": "Zürich", "event": "after quiet", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:12:29.443098+00', 18, '2027-01-05 10:12:29.441945+00', 0),
	('f9c7314f-0196-4568-9619-11bb4ed23854', 'invoice', '6', 'Happened', '{"city": "Zürich", "event": "listed", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:12:32.84376+00', 19, '2027-01-05 10:12:32.842219+00', 0);


--
-- Data for Name: outbox_audit_event; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_audit_event (pipeline, event_id, state, found_at, released_xid, reason, aggregate_type, created_at) VALUES
	('outbox', '44ad6ab9-e49e-4a47-a6fd-d6b964dada82', 'missing', '2027-01-05 10:12:23.660375+00', NULL, NULL, 'marker', '2027-01-05 10:12:19.941375+00'),
	('outbox', 'e7779f15-1ba2-4552-b0c5-b2c326ca168f', 'accepted', '2027-01-05 10:12:23.660375+00', NULL, NULL, 'marker', '2027-01-05 10:12:19.982585+00');


--
-- Data for Name: outbox_audit_mark; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_audit_mark (pipeline, before_xid, taken_at, complete, verified, unverified, missing, stored_at, starts, ends, written_xid, listed) VALUES
	('outbox', 928, '2027-01-05 10:12:19.703464+00', true, 0, 0, 0, '2027-01-05 10:12:19.790952+00', '{"topics": {"outbox.dead-letter/M13DdHfLRIa6ZuntbO4rWA": {"0": {"last": -1, "next": 8, "digest": 0}}, "outbox.event.order/GNbpnFY2ThafRxpQJy82Yw": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 4, "digest": 0}}, "outbox.event.invoice/28PUXcIUSA2JalGlCfrnNQ": {"0": {"last": -1, "next": 2, "digest": 0}, "1": {"last": -1, "next": 2, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}, "outbox.event.receipt/eCGUgQP4R76JCw06Vq_cVg": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}}}', '{"topics": {"outbox.dead-letter/M13DdHfLRIa6ZuntbO4rWA": {"0": {"last": -1, "next": 8, "digest": 0}}, "outbox.event.order/GNbpnFY2ThafRxpQJy82Yw": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 4, "digest": 0}}, "outbox.event.invoice/28PUXcIUSA2JalGlCfrnNQ": {"0": {"last": -1, "next": 2, "digest": 0}, "1": {"last": -1, "next": 2, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}, "outbox.event.receipt/eCGUgQP4R76JCw06Vq_cVg": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}}}', '928', 0),
	('outbox', 959, '2027-01-05 10:12:26.758636+00', true, 1, 0, 2, '2027-01-05 10:12:28.007232+00', '{"topics": {"outbox.dead-letter/M13DdHfLRIa6ZuntbO4rWA": {"0": {"last": 6, "next": 8, "digest": -3423315954445737881}}, "outbox.event.order/GNbpnFY2ThafRxpQJy82Yw": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 4, "digest": 0}}, "outbox.event.invoice/28PUXcIUSA2JalGlCfrnNQ": {"0": {"last": 0, "next": 2, "digest": -7854319416059286503}, "1": {"last": 0, "next": 2, "digest": 80378250912931313}, "2": {"last": 0, "next": 2, "digest": -3475942841558638756}}, "outbox.event.receipt/eCGUgQP4R76JCw06Vq_cVg": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}}}', '{"topics": {"outbox.dead-letter/M13DdHfLRIa6ZuntbO4rWA": {"0": {"last": 6, "next": 8, "digest": -3423315954445737881}}, "outbox.event.order/GNbpnFY2ThafRxpQJy82Yw": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 4, "digest": 0}}, "outbox.event.invoice/28PUXcIUSA2JalGlCfrnNQ": {"0": {"last": 0, "next": 2, "digest": -7854319416059286503}, "1": {"last": 0, "next": 2, "digest": 80378250912931313}, "2": {"last": 0, "next": 2, "digest": -3475942841558638756}}, "outbox.event.receipt/eCGUgQP4R76JCw06Vq_cVg": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}}}', '964', 0);


--
-- Data for Name: outbox_audit_state; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_audit_state (pipeline, checked_at, obstacle, routing, routed_xid, tasks, doubt, doubted_at, routed_at) VALUES
	('outbox', '2027-01-05 10:12:28.015516+00', '', 'ff88e2f2-5991-313c-a2e7-beaf4d463f6a', 0, '{"outbox": "47b8db9c-a530-3ef7-93c0-b74af927a8ed"}', '', NULL, '2027-01-05 10:12:19.703464+00');


--
-- Data for Name: outbox_dead_letter; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_dead_letter (topic_id, record_partition, record_offset, record_millis, letter_fingerprint, event_id, reason, state, resolved_at, resolved_by) VALUES
	('outbox.dead-letter/M13DdHfLRIa6ZuntbO4rWA', 0, 0, 1799143890419, 'd334835e-ab76-3872-a362-9a156d3d2244', 'ef5df62d-8233-4c18-9fa2-f2c28d166a45', 'HEADERS_NOT_OBJECT', 'unresolved', NULL, NULL),
	('outbox.dead-letter/M13DdHfLRIa6ZuntbO4rWA', 0, 2, 1799143911864, '74c6141e-3ff3-3fe2-bc04-7b61d872e479', 'ede4cdae-1c11-49ef-977d-ee5b3ce7eebe', 'HEADERS_NOT_OBJECT', 'discarded', '2027-01-05 10:11:56.963229+00', 'postgres'),
	('outbox.dead-letter/M13DdHfLRIa6ZuntbO4rWA', 0, 4, 1799143911932, 'd4e1044c-db82-387e-b8a4-73160f90203e', '63e21471-4611-48de-bff4-d0c04fffb113', 'HEADERS_NOT_OBJECT', 'redriven', '2027-01-05 10:12:02.908462+00', 'postgres');


--
-- Data for Name: outbox_held; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_held (entry, slot_name, hold_key, aggregate_type, aggregate_id, place, event_id, source_lsn, reason, held_at, added_step, removed_step, schema_id, change) OVERRIDING SYSTEM VALUE VALUES
	(5, 'outbox', '0eb29f5d-6149-3847-90bc-d6f6e741a7a1', 'order', 'held', 4294967329, 'cd6f2f7d-e7b0-4dbf-9d7e-cd08e2d9115a', '0/1E71AF8', 'HEADERS_NOT_OBJECT', '2027-01-05 10:12:03.821818+00', 4294967329, NULL, NULL, NULL),
	(6, 'outbox', '0eb29f5d-6149-3847-90bc-d6f6e741a7a1', 'order', 'held', 4294967330, 'b4004fea-d44f-46de-8bde-bcd1b11f9cc5', '0/1E73238', NULL, '2027-01-05 10:12:04.03019+00', 4294967330, NULL, 'e79b465d-65fa-3fbd-860e-8d875acbb4a4', '\x0154146f7574626f782e7075626c69632e6f7574626f78520830005206542462343030346665612d643434662d343664652d386264652d62636431623131663963633554056f72646572540468656c64540848617070656e6564543e7b2263697479223a20225ac3bc72696368222c20226576656e74223a2022666972737420666f6c6c6f776572222c2022746f74616c223a2033302e35307d540f7b2274656e616e74223a202261227d5210540b332e382e302e46696e616c540a706f737467726573716c54066f7574626f784c9fc2d6aaae3430005408706f73746772657354175b223331393237383136222c223331393238383838225d4ce6c6f5b3fd8999034cf08cb1ceddfbf5fb1854067075626c696354066f7574626f784c91074cb8e49c0f30003000300030005401634cb7c2d6aaae344c8b84f7b3fd8999034c89f7f7d9ddfbf5fb1800'),
	(7, 'outbox', '0eb29f5d-6149-3847-90bc-d6f6e741a7a1', 'order', 'held', 4294967332, '6bea98b7-89cc-4443-9c23-92a8c6cff8f3', '0/1E73990', NULL, '2027-01-05 10:12:04.136162+00', 4294967332, NULL, 'e79b465d-65fa-3fbd-860e-8d875acbb4a4', '\x0154146f7574626f782e7075626c69632e6f7574626f78520830005206542436626561393862372d383963632d343434332d396332332d39326138633663666638663354056f72646572540468656c64540848617070656e6564543f7b2263697479223a20225ac3bc72696368222c20226576656e74223a20227365636f6e6420666f6c6c6f776572222c2022746f74616c223a2033302e35307d540f7b2274656e616e74223a202261227d5210540b332e382e302e46696e616c540a706f737467726573716c54066f7574626f784c9ec3d6aaae3430005408706f73746772657354175b223331393239323936222c223331393330373638225d4c94a5fdb3fd8999034ca0a4ea8adefbf5fb1854067075626c696354066f7574626f784c94074c90f39c0f30003000300030005401634ca6c3d6aaae344cbae3fdb3fd8999034c9afdd08edefbf5fb1800');


--
-- Data for Name: outbox_hold_decision; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_hold_decision (decision, event_id, source_lsn, new_event_id, decided_at) OVERRIDING SYSTEM VALUE VALUES
	(1, 'ede4cdae-1c11-49ef-977d-ee5b3ce7eebe', '0/1DDEEE8', NULL, '2027-01-05 10:11:56.963229+00');


--
-- Data for Name: outbox_hold_reader; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_hold_reader (slot_name, first_step, start_lsn, committed_step, version, undone_after, undone_before) VALUES
	('outbox', 8589934651, 32435776, 8589934654, 9, 0, 0);


--
-- Data for Name: outbox_hold_schema; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_hold_schema (schema_id, definition) VALUES
	('e79b465d-65fa-3fbd-860e-8d875acbb4a4', '\x0154065354525543545a00541d6f7574626f782e7075626c69632e6f7574626f782e456e76656c6f70654902300030000854066265666f726554065354525543545a01541a6f7574626f782e7075626c69632e6f7574626f782e56616c756530003000300006540269645406535452494e475a005415696f2e646562657a69756d2e646174612e55756964490130003000542430303030303030302d303030302d303030302d303030302d303030303030303030303030540e6167677265676174655f747970655406535452494e475a0030003000300030003000540c6167677265676174655f69645406535452494e475a0030003000300030003000540a6576656e745f747970655406535452494e475a013000300030003000300054077061796c6f61645406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e49013000300030005407686561646572735406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e490130003000300030005405616674657254065354525543545a01541a6f7574626f782e7075626c69632e6f7574626f782e56616c756530003000300006540269645406535452494e475a005415696f2e646562657a69756d2e646174612e55756964490130003000542430303030303030302d303030302d303030302d303030302d303030303030303030303030540e6167677265676174655f747970655406535452494e475a0030003000300030003000540c6167677265676174655f69645406535452494e475a0030003000300030003000540a6576656e745f747970655406535452494e475a013000300030003000300054077061796c6f61645406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e49013000300030005407686561646572735406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e490130003000300030005406736f7572636554065354525543545a005427696f2e646562657a69756d2e636f6e6e6563746f722e706f737467726573716c2e536f7572636549013000300010540776657273696f6e5406535452494e475a00300030003000300030005409636f6e6e6563746f725406535452494e475a003000300030003000300054046e616d655406535452494e475a0030003000300030003000540574735f6d735405494e5436345a00300030003000300030005408736e617073686f745406535452494e475a015415696f2e646562657a69756d2e646174612e456e756d490130004d015407616c6c6f7765645452747275652c66697273742c66697273745f696e5f646174615f636f6c6c656374696f6e2c6c6173745f696e5f646174615f636f6c6c656374696f6e2c6c6173742c66616c73652c696e6372656d656e74616c540566616c7365540264625406535452494e475a0030003000300030003000540873657175656e63655406535452494e475a0130003000300030003000540574735f75735405494e5436345a0130003000300030003000540574735f6e735405494e5436345a01300030003000300030005406736368656d615406535452494e475a003000300030003000300054057461626c655406535452494e475a00300030003000300030005404747849645405494e5436345a013000300030003000300054036c736e5405494e5436345a01300030003000300030005404786d696e5405494e5436345a013000300030003000300054066f726967696e5406535452494e475a0130003000300030003000540a6f726967696e5f6c736e5405494e5436345a01300030003000300030003000540b7472616e73616374696f6e54065354525543545a01540b6576656e742e626c6f636b49013000300003540269645406535452494e475a0030003000300030003000540b746f74616c5f6f726465725405494e5436345a00300030003000300030005415646174615f636f6c6c656374696f6e5f6f726465725405494e5436345a0030003000300030003000300054026f705406535452494e475a0030003000300030003000540574735f6d735405494e5436345a0130003000300030003000540574735f75735405494e5436345a0130003000300030003000540574735f6e735405494e5436345a01300030003000300030003000540269644102540b6167677265676174656964540c6167677265676174655f69644102540d61676772656761746574797065540e6167677265676174655f7479706554077061796c6f61644102540474797065540a6576656e745f7479706554076865616465727330003000541274726163696e677370616e636f6e7465787441005a00');


--
-- Data for Name: outbox_kept_row; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_kept_row (event_id, kept_at, kept_for) VALUES
	('ef5df62d-8233-4c18-9fa2-f2c28d166a45', '2027-01-05 10:11:30.588655+00', '{""}'),
	('cd6f2f7d-e7b0-4dbf-9d7e-cd08e2d9115a', '2027-01-05 10:12:03.852557+00', '{outbox}');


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
	('90f3332c-a492-9259-2d35-a0440dc58cc1', '834', '2027-01-05 10:11:38.516875+00', 0, '(0,7)', '2027-01-05 10:11:44.523377+00', '2027-01-05 10:11:44.402592+00'),
	('62169794-de36-8fe3-3c03-505d7e71e186', '867', '2027-01-05 10:11:51.91481+00', 1, '(0,12)', '2027-01-05 10:12:02.962807+00', '2027-01-05 10:12:02.853901+00');


--
-- Data for Name: outbox_partition; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--



--
-- Data for Name: outbox_recovery; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_recovery (slot_name, list_id, outboxes, slot_lsn) VALUES
	('outbox', 'ea9a940a-7f57-4da5-828e-d540a2966ad1', '[{"id": "id", "time": "created_at", "table": "outbox", "schema": "public", "columns": [{"name": "id", "type": "2950", "modifier": -1}, {"name": "aggregate_type", "type": "25", "modifier": -1}, {"name": "aggregate_id", "type": "25", "modifier": -1}, {"name": "event_type", "type": "25", "modifier": -1}, {"name": "payload", "type": "3802", "modifier": -1}, {"name": "headers", "type": "3802", "modifier": -1}], "id_type": "uuid", "registry": "16429", "relation": "16413", "time_type": "timestamptz"}]', '0/1FE9C90');


--
-- Data for Name: outbox_recovery_page; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_recovery_page (list_id, preceding, targets, sources, uuids, ids, times) VALUES
	('ea9a940a-7f57-4da5-828e-d540a2966ad1', 0, '{0,0,0}', '{16413,16413,16413}', '{ef5df62d-8233-4c18-9fa2-f2c28d166a45,44ad6ab9-e49e-4a47-a6fd-d6b964dada82,f9c7314f-0196-4568-9619-11bb4ed23854}', '{NULL,NULL,NULL}', '{NULL,NULL,NULL}');


--
-- Data for Name: outbox_relay; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_relay (instance, alive_until) VALUES
	('12755@localhost 33cb65c5-b4d4-463b-9513-538370634fca', '2027-01-05 10:11:36.274989+00');


--
-- Data for Name: outbox_retention_mark; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_retention_mark (only_row, confirmed_before, pending_before, pending_lsn, column_types, column_versions, timeline, columns_lsn, altered_xid, altered_at, altered_lsn) VALUES
	(true, NULL, NULL, NULL, '{}', '767 767 767 757 757 757 767 767 801 767', '00000001', '0/1921110', NULL, NULL, NULL);


--
-- Data for Name: outbox_schema_version; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_schema_version (script, version, settings, given, applied_at, applied_by) VALUES
	('15_event_rules.sql', '0.9.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:11:34.608646+00', 'postgres'),
	('20_outbox.sql', '0.9.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:11:34.63207+00', 'postgres'),
	('25_upkeep.sql', '0.9.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:11:34.675335+00', 'postgres'),
	('26_partitions.sql', '0.9.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:11:34.689817+00', 'postgres'),
	('27_maintain.sql', '0.9.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:11:34.697004+00', 'postgres'),
	('30_publication.sql', '0.9.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:11:34.712462+00', 'postgres'),
	('50_grants.sql', '0.9.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:11:34.73725+00', 'postgres'),
	('55_holds.sql', '0.9.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:11:34.743959+00', 'postgres'),
	('57_audit.sql', '0.9.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:11:34.751651+00', 'postgres'),
	('60_table_free.sql', '0.9.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:11:34.759022+00', 'postgres'),
	('65_polling.sql', '0.9.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:11:34.77067+00', 'postgres');


--
-- Data for Name: outbox_shard; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_shard (shard, owner, epoch, leased_until, batch, letter_batch, letters_since, large_row_bytes) VALUES
	(0, '12755@localhost 33cb65c5-b4d4-463b-9513-538370634fca', 2, '2027-01-05 10:11:36.286317+00', 0, NULL, NULL, NULL),
	(1, '12755@localhost 33cb65c5-b4d4-463b-9513-538370634fca', 2, '2027-01-05 10:11:36.286352+00', 1, '1.1.0440785ee0dea4b3.AQ', NULL, NULL),
	(3, '12755@localhost 33cb65c5-b4d4-463b-9513-538370634fca', 2, '2027-01-05 10:11:36.286355+00', 1, NULL, NULL, NULL),
	(2, '12755@localhost 33cb65c5-b4d4-463b-9513-538370634fca', 2, '2027-01-05 10:11:36.286357+00', 0, NULL, NULL, NULL);


--
-- Data for Name: outbox_slot; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_slot (slot_name, publication_name, registered_lsn, registered_at, owes_events, counted_since, transactions, unread_lsn, publication_oid, system_identifier, outbox_oid, membership_oid, delivered_lsn, delivered_at, receipt, listed_at, first_registered_at) VALUES
	('outbox', 'outbox', '0/1FE9C90', '2027-01-05 10:12:40.844318+00', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '0/1EF0798', '2027-01-05 10:12:32.127035+00', '{"lsn": "0/1EF0798", "offset": {"lsn": 32442264, "txId": 968, "ts_usec": 1799143949446026, "lsn_commit": 32442264, "exactly_once": true, "outbox_passed": "n8:fpfzk:hpqrapc3n7:r0:jbbts:hpqrbjpgl3:1cerv0r:jbcm0", "outbox_stream": "hpqrbjcqs2", "delivery_guard": true, "outbox_batches": 2, "outbox_timeline": 1, "outbox_hold_step": 8589934654, "outbox_system_id": "7727264139002429174", "outbox_keepalives": true, "outbox_quiet_since": 32440728, "outbox_hold_version": 9, "outbox_slot_restart": 32187784, "outbox_quiet_positions": "1ef0798", "offset_flush_interval_ms": 1000, "outbox_quiet_after_message": true}, "stream": "hpqrbjcqs2", "topics": {"outbox.dead-letter": "M13DdHfLRIa6ZuntbO4rWA 0:7:1:0", "outbox.event.order": "GNbpnFY2ThafRxpQJy82Yw 0:3:1:0 2:3:1:0", "outbox.event.invoice": "28PUXcIUSA2JalGlCfrnNQ 2:3:1:0", "outbox.event.receipt": "eCGUgQP4R76JCw06Vq_cVg 0:3:1:0", "__debezium-heartbeat.outbox": "SM97lfCrQIW1s-5zvKG2Hg 0:91:1:0"}, "cluster": "qALzjI-qReey12mTa1-xaA", "connector": "outbox", "exactly_once": true}', '2027-01-05 10:12:40.844318+00', '2027-01-05 10:11:34.728091+00');


--
-- Data for Name: outbox_slot_log; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_slot_log (logged_at, logged_by, action, slot_name, from_lsn, to_lsn, lost) VALUES
	('2027-01-05 10:12:40.047959+00', 'postgres', 'recreate', 'outbox', NULL, NULL, 'events that cannot be counted (role outbox_relay can delete undelivered rows of public.outbox (if no row is deleted before delivery, set recovery.rows.kept=true on the connector for later recoveries))');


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

\unrestrict uvDiFDBrRbYR0HcJqr0AqpLDWxNHfw0BKppLdY9Rlczay05lFyJ3UPnlEY3Ikdr

