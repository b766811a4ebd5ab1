--
-- PostgreSQL database dump
--

\restrict doDwXORRsNJ4TdFUhfVDV6BiW7Vf0lYzXAGtAvCmlluXFHM6lbclRxqNiW6UeTX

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
	('billing', '21af60b5-a9e3-4c8d-9015-ab6a350457c3', '2027-01-05 10:10:39.376864+00'),
	('billing', '538a6558-187b-41ba-95a5-1bdfff99fe16', '2027-01-05 10:10:39.444697+00'),
	('billing', '3d3d2a76-425f-40be-9f6f-381504ab46b6', '2027-01-05 10:10:39.475509+00');


--
-- Data for Name: inbox_message; Type: TABLE DATA; Schema: public; Owner: inbox_owner
--

INSERT INTO public.inbox_message (seq, consumer, message_id, lane, topic, record_partition, record_offset, record_time, record_key, record_value, header_names, header_values, stored_at, state, attempts, next_attempt_at, last_error) OVERRIDING SYSTEM VALUE VALUES
	(1, 'billing', '21af60b5-a9e3-4c8d-9015-ab6a350457c3', 'fda1672f-4b5d-378b-ad58-de3a579be149', 'outbox.event.order', 2, 0, '2027-01-05 10:10:36.848+00', '\x7061726b6564', '\x7b2263697479223a20225ac3bc72696368222c20226576656e74223a20227061726b6564222c2022746f74616c223a2033302e35307d', '{id,eventType,tenant}', '{"\\x32316166363062352d613965332d346338642d393031352d616236613335303435376333","\\x48617070656e6564","\\x61"}', '2027-01-05 10:10:39.376864+00', 'parked', 1, '2027-01-05 10:10:39.376864+00', 'java.lang.IllegalStateException: No such account
	at io.outboxcdc.it.stored.recorder.ParkingConsumer.lambda$start$0(ParkingConsumer.java:21)
	at io.outboxcdc.client.inbox.Attempt.run(Attempt.java:50)
	at io.outboxcdc.client.inbox.Intake.takeBatch(Intake.java:217)
	at io.outboxcdc.client.inbox.Intake.takeAlone(Intake.java:166)
	at io.outboxcdc.client.inbox.Intake.takeOneByOne(Intake.java:143)
	at io.outboxcdc.client.inbox.Intake.takeStorable(Intake.java:128)
	at io.outboxcdc.client.inbox.Intake.take(Intake.java:74)
	at io.outboxcdc.client.inbox.InboxConsumer.consume(InboxConsumer.java:125)
	at io.outboxcdc.client.inbox.InboxConsumer.run(InboxConsumer.java:101)
	at java.base/java.lang.Thread.run(Thread.java:840)'),
	(2, 'billing', '538a6558-187b-41ba-95a5-1bdfff99fe16', 'fda1672f-4b5d-378b-ad58-de3a579be149', 'outbox.event.order', 2, 2, '2027-01-05 10:10:36.881+00', '\x7061726b6564', '\x7b2263697479223a20225ac3bc72696368222c20226576656e74223a20226166746572207061726b6564222c2022746f74616c223a2033302e35307d', '{id,eventType,tenant}', '{"\\x35333861363535382d313837622d343162612d393561352d316264666666393966653136","\\x48617070656e6564","\\x61"}', '2027-01-05 10:10:39.444697+00', 'waiting', 0, '2027-01-05 10:10:39.444697+00', NULL);


--
-- Data for Name: inbox_offset; Type: TABLE DATA; Schema: public; Owner: inbox_owner
--

INSERT INTO public.inbox_offset (consumer, topic, record_partition, range_id, segment, first_offset, next_offset, updated_at) VALUES
	('billing', 'outbox.event.order', 2, '239e4fb5-2ad7-4d8b-a5fc-8e85941b5466', 0, 0, 3, '2027-01-05 10:10:39.444697+00'),
	('billing', 'outbox.event.order', 0, 'fb202744-0d2e-4e97-b13d-420c89f1e5e4', 0, 0, 1, '2027-01-05 10:10:39.475509+00');


--
-- Data for Name: outbox; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox (id, aggregate_type, aggregate_id, event_type, payload, headers, created_at, seq, published_at, attempts) OVERRIDING SYSTEM VALUE VALUES
	('917dba66-25b7-4dca-beef-aa3718cdceae', 'order', '7', 'Happened', '{"city": "Zürich", "event": "relay letter", "total": 30.50}', '[]', '2027-01-05 10:10:14.443652+00', 1, '2027-01-05 10:10:17.389696+00', 0),
	('a06d3d67-5cfa-46ba-9441-dc7aa0eaded7', 'invoice', '7b', 'Happened', '{"city": "Zürich", "event": "relayed", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:10:14.515296+00', 2, '2027-01-05 10:10:17.405+00', 0),
	('274f27e1-dec6-49be-97ed-87e91dfb6e2c', 'invoice', '8', 'Happened', '{"city": "Zürich", "event": "unmarked", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:10:18.703648+00', 3, NULL, 0),
	('3d3d2a76-425f-40be-9f6f-381504ab46b6', 'order', '1', 'Happened', '{"city": "Zürich", "event": "delivered", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:10:24.093231+00', 4, '2027-01-05 10:10:24.091818+00', 0),
	('0aaaf828-1a14-4f7a-befc-3d5f2c937041', 'receipt', '1', 'Happened', '{"city": "Zürich", "event": "replayed", "total": 30.50}', '{"tenant": "a", "outbox-replay": "70f97a57"}', '2027-01-05 10:10:27.128719+00', 6, '2027-01-05 10:10:27.127649+00', 0),
	('21af60b5-a9e3-4c8d-9015-ab6a350457c3', 'order', 'parked', 'Happened', '{"city": "Zürich", "event": "parked", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:10:36.837097+00', 7, '2027-01-05 10:10:36.836231+00', 0),
	('538a6558-187b-41ba-95a5-1bdfff99fe16', 'order', 'parked', 'Happened', '{"city": "Zürich", "event": "after parked", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:10:36.870962+00', 8, '2027-01-05 10:10:36.869521+00', 0),
	('191e7aef-fe8a-40d1-a1b9-76bca0a14f8b', 'order', '4', 'Happened', '{"city": "Zürich", "event": "discarded", "total": 30.50}', '[]', '2027-01-05 10:10:39.854103+00', 9, '2027-01-05 10:10:39.845289+00', 0),
	('ebc07a91-f326-42a8-96fd-a60aa2b18650', 'order', '5', 'Happened', '{"city": "Zürich", "event": "redriven", "total": 30.50}', NULL, '2027-01-05 10:10:39.894802+00', 11, '2027-01-05 10:10:39.889573+00', 0),
	('97063330-8862-4bc8-b3a4-11a996d2e448', 'order', 'held', 'Happened', '{"city": "Zürich", "event": "letter", "total": 30.50}', '[]', '2027-01-05 10:10:50.266576+00', 12, '2027-01-05 10:10:50.260237+00', 0),
	('212e5e76-035e-4066-905d-644b03018b5a', 'order', 'held', 'Happened', '{"city": "Zürich", "event": "first follower", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:10:50.537076+00', 13, '2027-01-05 10:10:50.536109+00', 0),
	('ad6f81c9-31c8-4c9e-9cbc-ec24c59b80c5', 'order', 'held', 'Happened', '{"city": "Zürich", "event": "second follower", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:10:50.570577+00', 14, '2027-01-05 10:10:50.569713+00', 0),
	('4b77b64a-73ca-45d8-9410-f3c61151dae2', 'invoice', '2', 'Happened', '{"city": "Zürich", "event": "audited", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:10:53.201533+00', 15, '2027-01-05 10:10:53.200427+00', 0),
	('fe0c9384-3cb0-48e4-a9e5-7d361044c268', 'marker', 'fe0c9384-3cb0-48e4-a9e5-7d361044c268', NULL, '{}', NULL, '2027-01-05 10:10:53.232369+00', 16, '2027-01-05 10:10:53.229551+00', 0),
	('c33a443e-ddd8-4110-af2f-5d8af058bf62', 'marker', 'c33a443e-ddd8-4110-af2f-5d8af058bf62', NULL, '{}', NULL, '2027-01-05 10:10:53.276367+00', 17, '2027-01-05 10:10:53.274565+00', 0),
	('d1c993a6-d5db-4693-bccd-db12ff62b028', 'invoice', '3', 'Happened', '{"city": "Zürich", "event": "after quiet", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:11:06.297513+00', 18, '2027-01-05 10:11:06.294938+00', 0);


--
-- Data for Name: outbox_audit_event; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_audit_event (pipeline, event_id, state, found_at, released_xid, reason, aggregate_type, created_at) VALUES
	('outbox', 'fe0c9384-3cb0-48e4-a9e5-7d361044c268', 'missing', '2027-01-05 10:10:57.91773+00', NULL, NULL, 'marker', '2027-01-05 10:10:53.232369+00'),
	('outbox', 'c33a443e-ddd8-4110-af2f-5d8af058bf62', 'accepted', '2027-01-05 10:10:57.91773+00', NULL, NULL, 'marker', '2027-01-05 10:10:53.276367+00');


--
-- Data for Name: outbox_audit_mark; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_audit_mark (pipeline, before_xid, taken_at, complete, verified, unverified, missing, stored_at, starts, ends, written_xid, listed) VALUES
	('outbox', 919, '2027-01-05 10:10:52.975952+00', true, 0, 0, 0, '2027-01-05 10:10:53.054276+00', '{"topics": {"outbox.dead-letter/YwKZyd63Qum0LNVwplpSSA": {"0": {"last": -1, "next": 8, "digest": 0}}, "outbox.event.order/hF9UdHUfRqyJdtWDpxTwgA": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 4, "digest": 0}}, "outbox.event.invoice/CwAzKmdgTQK-BxzKXsAWVA": {"0": {"last": -1, "next": 2, "digest": 0}, "1": {"last": -1, "next": 2, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}, "outbox.event.receipt/82z9FWNPSWK5QRwG6RkpYw": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}}}', '{"topics": {"outbox.dead-letter/YwKZyd63Qum0LNVwplpSSA": {"0": {"last": -1, "next": 8, "digest": 0}}, "outbox.event.order/hF9UdHUfRqyJdtWDpxTwgA": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 4, "digest": 0}}, "outbox.event.invoice/CwAzKmdgTQK-BxzKXsAWVA": {"0": {"last": -1, "next": 2, "digest": 0}, "1": {"last": -1, "next": 2, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}, "outbox.event.receipt/82z9FWNPSWK5QRwG6RkpYw": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}}}', '919', 0),
	('outbox', 942, '2027-01-05 10:11:00.405071+00', true, 1, 0, 2, '2027-01-05 10:11:03.149281+00', '{"topics": {"outbox.dead-letter/YwKZyd63Qum0LNVwplpSSA": {"0": {"last": 6, "next": 8, "digest": 529276966991593777}}, "outbox.event.order/hF9UdHUfRqyJdtWDpxTwgA": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 4, "digest": 0}}, "outbox.event.invoice/CwAzKmdgTQK-BxzKXsAWVA": {"0": {"last": 0, "next": 2, "digest": 4199403397043196944}, "1": {"last": 0, "next": 2, "digest": 6543716746154737409}, "2": {"last": 0, "next": 2, "digest": 3822454050416528534}}, "outbox.event.receipt/82z9FWNPSWK5QRwG6RkpYw": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}}}', '{"topics": {"outbox.dead-letter/YwKZyd63Qum0LNVwplpSSA": {"0": {"last": 6, "next": 8, "digest": 529276966991593777}}, "outbox.event.order/hF9UdHUfRqyJdtWDpxTwgA": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 4, "digest": 0}}, "outbox.event.invoice/CwAzKmdgTQK-BxzKXsAWVA": {"0": {"last": 0, "next": 2, "digest": 4199403397043196944}, "1": {"last": 0, "next": 2, "digest": 6543716746154737409}, "2": {"last": 0, "next": 2, "digest": 3822454050416528534}}, "outbox.event.receipt/82z9FWNPSWK5QRwG6RkpYw": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}}}', '948', 0);


--
-- Data for Name: outbox_audit_state; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_audit_state (pipeline, checked_at, obstacle, routing, routed_xid, tasks, doubt, doubted_at, routed_at) VALUES
	('outbox', '2027-01-05 10:11:05.520273+00', 'waiting for slot outbox', 'ff88e2f2-5991-313c-a2e7-beaf4d463f6a', 0, '{"outbox": "47b8db9c-a530-3ef7-93c0-b74af927a8ed"}', '', NULL, '2027-01-05 10:10:52.975952+00');


--
-- Data for Name: outbox_dead_letter; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_dead_letter (topic_id, record_partition, record_offset, record_millis, letter_fingerprint, event_id, reason, state, resolved_at, resolved_by) VALUES
	('outbox.dead-letter/YwKZyd63Qum0LNVwplpSSA', 0, 0, 1799143816946, 'bad61560-b2ae-3f96-83d6-5a18c6408a2f', '917dba66-25b7-4dca-beef-aa3718cdceae', 'HEADERS_NOT_OBJECT', 'unresolved', NULL, NULL),
	('outbox.dead-letter/YwKZyd63Qum0LNVwplpSSA', 0, 2, 1799143839882, 'ab557d49-008e-34c5-9b53-e2490581d5f4', '191e7aef-fe8a-40d1-a1b9-76bca0a14f8b', 'HEADERS_NOT_OBJECT', 'discarded', '2027-01-05 10:10:44.503286+00', 'postgres'),
	('outbox.dead-letter/YwKZyd63Qum0LNVwplpSSA', 0, 4, 1799143839923, '9105f2f8-0a32-3e35-b3b6-52caf1cc4c6b', 'ebc07a91-f326-42a8-96fd-a60aa2b18650', 'HEADERS_NOT_OBJECT', 'redriven', '2027-01-05 10:10:49.383762+00', 'postgres');


--
-- Data for Name: outbox_held; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_held (entry, slot_name, hold_key, aggregate_type, aggregate_id, place, event_id, source_lsn, reason, held_at, added_step, removed_step, schema_id, change) OVERRIDING SYSTEM VALUE VALUES
	(5, 'outbox', '0eb29f5d-6149-3847-90bc-d6f6e741a7a1', 'order', 'held', 4294967326, '97063330-8862-4bc8-b3a4-11a996d2e448', '0/1A3EE88', 'HEADERS_NOT_OBJECT', '2027-01-05 10:10:50.333898+00', 4294967326, NULL, NULL, NULL),
	(6, 'outbox', '0eb29f5d-6149-3847-90bc-d6f6e741a7a1', 'order', 'held', 4294967327, '212e5e76-035e-4066-905d-644b03018b5a', '0/1A405C8', NULL, '2027-01-05 10:10:50.56816+00', 4294967327, NULL, 'e79b465d-65fa-3fbd-860e-8d875acbb4a4', '\x0154146f7574626f782e7075626c69632e6f7574626f78520830005206542432313265356537362d303335652d343036362d393035642d36343462303330313862356154056f72646572540468656c64540848617070656e6564543e7b2263697479223a20225ac3bc72696368222c20226576656e74223a2022666972737420666f6c6c6f776572222c2022746f74616c223a2033302e35307d540f7b2274656e616e74223a202261227d5210540b332e382e302e46696e616c540a706f737467726573716c54066f7574626f784cac84d2aaae3430005408706f73746772657354175b223237353235353238222c223237353236363030225d4cc5fef190fd8999034c88cbc4facbf9f5fb1854067075626c696354066f7574626f784c8f074cc88b900d30003000300030005401634cc284d2aaae344ca0abf390fd8999034ce6f28985ccf9f5fb1800'),
	(7, 'outbox', '0eb29f5d-6149-3847-90bc-d6f6e741a7a1', 'order', 'held', 4294967328, 'ad6f81c9-31c8-4c9e-9cbc-ec24c59b80c5', '0/1A40818', NULL, '2027-01-05 10:10:50.587119+00', 4294967328, NULL, 'e79b465d-65fa-3fbd-860e-8d875acbb4a4', '\x0154146f7574626f782e7075626c69632e6f7574626f78520830005206542461643666383163392d333163382d346339652d396362632d65633234633539623830633554056f72646572540468656c64540848617070656e6564543f7b2263697479223a20225ac3bc72696368222c20226576656e74223a20227365636f6e6420666f6c6c6f776572222c2022746f74616c223a2033302e35307d540f7b2274656e616e74223a202261227d5210540b332e382e302e46696e616c540a706f737467726573716c54066f7574626f784ccd84d2aaae3430005408706f73746772657354175b223237353237303038222c223237353237313932225d4cc8fbf390fd8999034cc0aafd89ccf9f5fb1854067075626c696354066f7574626f784c91074c9890900d30003000300030005401634cd484d2aaae344cbab6f490fd8999034cc4bbc98dccf9f5fb1800');


--
-- Data for Name: outbox_hold_decision; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_hold_decision (decision, event_id, source_lsn, new_event_id, decided_at) OVERRIDING SYSTEM VALUE VALUES
	(1, '191e7aef-fe8a-40d1-a1b9-76bca0a14f8b', '0/19AC278', NULL, '2027-01-05 10:10:44.503286+00');


--
-- Data for Name: outbox_hold_reader; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_hold_reader (slot_name, first_step, start_lsn, committed_step, version, undone_after, undone_before) VALUES
	('outbox', 8589934636, 27552448, 8589934637, 9, 0, 0);


--
-- Data for Name: outbox_hold_schema; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_hold_schema (schema_id, definition) VALUES
	('e79b465d-65fa-3fbd-860e-8d875acbb4a4', '\x0154065354525543545a00541d6f7574626f782e7075626c69632e6f7574626f782e456e76656c6f70654902300030000854066265666f726554065354525543545a01541a6f7574626f782e7075626c69632e6f7574626f782e56616c756530003000300006540269645406535452494e475a005415696f2e646562657a69756d2e646174612e55756964490130003000542430303030303030302d303030302d303030302d303030302d303030303030303030303030540e6167677265676174655f747970655406535452494e475a0030003000300030003000540c6167677265676174655f69645406535452494e475a0030003000300030003000540a6576656e745f747970655406535452494e475a013000300030003000300054077061796c6f61645406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e49013000300030005407686561646572735406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e490130003000300030005405616674657254065354525543545a01541a6f7574626f782e7075626c69632e6f7574626f782e56616c756530003000300006540269645406535452494e475a005415696f2e646562657a69756d2e646174612e55756964490130003000542430303030303030302d303030302d303030302d303030302d303030303030303030303030540e6167677265676174655f747970655406535452494e475a0030003000300030003000540c6167677265676174655f69645406535452494e475a0030003000300030003000540a6576656e745f747970655406535452494e475a013000300030003000300054077061796c6f61645406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e49013000300030005407686561646572735406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e490130003000300030005406736f7572636554065354525543545a005427696f2e646562657a69756d2e636f6e6e6563746f722e706f737467726573716c2e536f7572636549013000300010540776657273696f6e5406535452494e475a00300030003000300030005409636f6e6e6563746f725406535452494e475a003000300030003000300054046e616d655406535452494e475a0030003000300030003000540574735f6d735405494e5436345a00300030003000300030005408736e617073686f745406535452494e475a015415696f2e646562657a69756d2e646174612e456e756d490130004d015407616c6c6f7765645452747275652c66697273742c66697273745f696e5f646174615f636f6c6c656374696f6e2c6c6173745f696e5f646174615f636f6c6c656374696f6e2c6c6173742c66616c73652c696e6372656d656e74616c540566616c7365540264625406535452494e475a0030003000300030003000540873657175656e63655406535452494e475a0130003000300030003000540574735f75735405494e5436345a0130003000300030003000540574735f6e735405494e5436345a01300030003000300030005406736368656d615406535452494e475a003000300030003000300054057461626c655406535452494e475a00300030003000300030005404747849645405494e5436345a013000300030003000300054036c736e5405494e5436345a01300030003000300030005404786d696e5405494e5436345a013000300030003000300054066f726967696e5406535452494e475a0130003000300030003000540a6f726967696e5f6c736e5405494e5436345a01300030003000300030003000540b7472616e73616374696f6e54065354525543545a01540b6576656e742e626c6f636b49013000300003540269645406535452494e475a0030003000300030003000540b746f74616c5f6f726465725405494e5436345a00300030003000300030005415646174615f636f6c6c656374696f6e5f6f726465725405494e5436345a0030003000300030003000300054026f705406535452494e475a0030003000300030003000540574735f6d735405494e5436345a0130003000300030003000540574735f75735405494e5436345a0130003000300030003000540574735f6e735405494e5436345a01300030003000300030003000540269644102540b6167677265676174656964540c6167677265676174655f69644102540d61676772656761746574797065540e6167677265676174655f7479706554077061796c6f61644102540474797065540a6576656e745f7479706554076865616465727330003000541274726163696e677370616e636f6e7465787441005a00');


--
-- Data for Name: outbox_kept_row; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_kept_row (event_id, kept_at, kept_for) VALUES
	('917dba66-25b7-4dca-beef-aa3718cdceae', '2027-01-05 10:10:17.122011+00', '{""}'),
	('97063330-8862-4bc8-b3a4-11a996d2e448', '2027-01-05 10:10:50.350108+00', '{outbox}');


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
	('8256497b-640f-2292-db65-5bcbbef29640', '824', '2027-01-05 10:10:27.128719+00', 0, '(0,7)', '2027-01-05 10:10:36.105095+00', '2027-01-05 10:10:36.027905+00'),
	('8d0df814-e04c-8881-1ac8-cb2995bc015c', '862', '2027-01-05 10:10:39.894802+00', 1, '(0,12)', '2027-01-05 10:10:49.451304+00', '2027-01-05 10:10:49.325568+00');


--
-- Data for Name: outbox_partition; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--



--
-- Data for Name: outbox_relay; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_relay (instance, alive_until) VALUES
	('6971@localhost 1b52f7a9-f502-46cd-8bea-a731b81e7b7c', '2027-01-05 10:10:24.755141+00');


--
-- Data for Name: outbox_retention_mark; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_retention_mark (only_row, confirmed_before, pending_before, pending_lsn, column_types, column_versions, timeline, columns_lsn, altered_xid, altered_at, altered_lsn) VALUES
	(true, NULL, NULL, NULL, '{}', '767 767 767 757 757 757 767 767 803 767', '00000001', '0/1925EF8', NULL, NULL, NULL);


--
-- Data for Name: outbox_schema_version; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_schema_version (script, version, settings, given, applied_at, applied_by) VALUES
	('15_event_rules.sql', '0.5.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:10:23.272864+00', 'postgres'),
	('20_outbox.sql', '0.5.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:10:23.349183+00', 'postgres'),
	('25_upkeep.sql', '0.5.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:10:23.439656+00', 'postgres'),
	('26_partitions.sql', '0.5.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:10:23.472465+00', 'postgres'),
	('27_maintain.sql', '0.5.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:10:23.488132+00', 'postgres'),
	('30_publication.sql', '0.5.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:10:23.501466+00', 'postgres'),
	('50_grants.sql', '0.5.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:10:23.545554+00', 'postgres'),
	('55_holds.sql', '0.5.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:10:23.551091+00', 'postgres'),
	('57_audit.sql', '0.5.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:10:23.558593+00', 'postgres'),
	('60_table_free.sql', '0.5.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:10:23.570028+00', 'postgres'),
	('65_polling.sql', '0.5.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:10:23.580163+00', 'postgres');


--
-- Data for Name: outbox_shard; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_shard (shard, owner, epoch, leased_until, batch, letter_batch, letters_since, large_row_bytes) VALUES
	(0, '6971@localhost 1b52f7a9-f502-46cd-8bea-a731b81e7b7c', 2, '2027-01-05 10:10:24.7664+00', 0, NULL, NULL, NULL),
	(1, '6971@localhost 1b52f7a9-f502-46cd-8bea-a731b81e7b7c', 2, '2027-01-05 10:10:24.766434+00', 1, '1.1.575572dc3a93f26b.AQ', NULL, NULL),
	(3, '6971@localhost 1b52f7a9-f502-46cd-8bea-a731b81e7b7c', 2, '2027-01-05 10:10:24.766437+00', 1, NULL, NULL, NULL),
	(2, '6971@localhost 1b52f7a9-f502-46cd-8bea-a731b81e7b7c', 2, '2027-01-05 10:10:24.766438+00', 0, NULL, NULL, NULL);


--
-- Data for Name: outbox_slot; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_slot (slot_name, publication_name, registered_lsn, registered_at, owes_events, counted_since, transactions, unread_lsn, publication_oid, system_identifier, outbox_oid, membership_oid, delivered_lsn, delivered_at, receipt, first_registered_at) VALUES
	('outbox', 'outbox', '0/192E2F8', '2027-01-05 10:10:23.533987+00', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '0/1A48B40', '2027-01-05 10:11:08.66995+00', '{"lsn": "0/1A48B40", "offset": {"lsn": 27560768, "txId": 961, "ts_usec": 1799143867244759, "lsn_proc": 27560768, "lsn_commit": 27560768, "messageType": "COMMIT", "exactly_once": true, "outbox_stream": "hpqra5vcwj", "delivery_guard": true, "outbox_timeline": 1, "outbox_hold_step": 8589934639, "outbox_system_id": "7727263815889909611", "outbox_hold_version": 9, "offset_flush_interval_ms": 1000}, "stream": "hpqra5vcwj", "topics": {"outbox.dead-letter": "YwKZyd63Qum0LNVwplpSSA 0:7:1:0", "outbox.event.order": "hF9UdHUfRqyJdtWDpxTwgA 0:3:1:0 2:3:1:0", "outbox.event.invoice": "CwAzKmdgTQK-BxzKXsAWVA 2:3:1:0", "outbox.event.receipt": "82z9FWNPSWK5QRwG6RkpYw 0:3:1:0", "__debezium-heartbeat.outbox": "jH3ZxOxISfWTDW6vpQ-eyQ 0:61:1:0"}, "cluster": "lDqxYEcgQaOfRdMpc-d0mw", "connector": "outbox", "exactly_once": true}', '2027-01-05 10:10:23.533987+00');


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

\unrestrict doDwXORRsNJ4TdFUhfVDV6BiW7Vf0lYzXAGtAvCmlluXFHM6lbclRxqNiW6UeTX

