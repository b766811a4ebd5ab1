--
-- PostgreSQL database dump
--

\restrict neK7MuAzJmChaR8LvTRMaDld4WYof8SdN0aNy1rcEc2pXZifVlxrnh7RdFZe0EZ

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
	('billing', '6bebc489-1278-4ea5-974e-d717c0ad3da3', '2027-01-05 10:12:19.294204+00'),
	('billing', '15382658-ee3c-4f6a-8227-303af440df2d', '2027-01-05 10:12:19.382751+00'),
	('billing', '1abac33c-53dd-49ae-b70a-3750eefd9dfc', '2027-01-05 10:12:19.445752+00');


--
-- Data for Name: inbox_message; Type: TABLE DATA; Schema: public; Owner: inbox_owner
--

INSERT INTO public.inbox_message (seq, consumer, message_id, lane, topic, record_partition, record_offset, record_time, record_key, record_value, header_names, header_values, stored_at, state, attempts, next_attempt_at, last_error) OVERRIDING SYSTEM VALUE VALUES
	(1, 'billing', '6bebc489-1278-4ea5-974e-d717c0ad3da3', 'fda1672f-4b5d-378b-ad58-de3a579be149', 'outbox.event.order', 2, 0, '2027-01-05 10:12:16.432+00', '\x7061726b6564', '\x7b2263697479223a20225ac3bc72696368222c20226576656e74223a20227061726b6564222c2022746f74616c223a2033302e35307d', '{id,eventType,tenant}', '{"\\x36626562633438392d313237382d346561352d393734652d643731376330616433646133","\\x48617070656e6564","\\x61"}', '2027-01-05 10:12:19.294204+00', 'parked', 1, '2027-01-05 10:12:19.294204+00', 'java.lang.IllegalStateException: No such account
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
	(2, 'billing', '15382658-ee3c-4f6a-8227-303af440df2d', 'fda1672f-4b5d-378b-ad58-de3a579be149', 'outbox.event.order', 2, 2, '2027-01-05 10:12:16.492+00', '\x7061726b6564', '\x7b2263697479223a20225ac3bc72696368222c20226576656e74223a20226166746572207061726b6564222c2022746f74616c223a2033302e35307d', '{id,eventType,tenant}', '{"\\x31353338323635382d656533632d346636612d383232372d333033616634343064663264","\\x48617070656e6564","\\x61"}', '2027-01-05 10:12:19.382751+00', 'waiting', 0, '2027-01-05 10:12:19.382751+00', NULL);


--
-- Data for Name: inbox_offset; Type: TABLE DATA; Schema: public; Owner: inbox_owner
--

INSERT INTO public.inbox_offset (consumer, topic, record_partition, range_id, segment, first_offset, next_offset, updated_at) VALUES
	('billing', 'outbox.event.order', 2, '461e4f32-6ba1-42c8-b048-047d279b95ef', 0, 0, 3, '2027-01-05 10:12:19.382751+00'),
	('billing', 'outbox.event.order', 0, '0355f756-3e86-4dbb-b5b1-9876c6aed79e', 0, 0, 1, '2027-01-05 10:12:19.445752+00');


--
-- Data for Name: outbox; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox (id, aggregate_type, aggregate_id, event_type, payload, headers, created_at, seq, published_at, attempts) OVERRIDING SYSTEM VALUE VALUES
	('2edfb427-67d0-49fa-8227-47806aec04ac', 'invoice', '7b', 'Happened', '{"city": "Zürich", "event": "relayed", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:11:56.073804+00', 2, '2027-01-05 10:11:59.866971+00', 0),
	('9e32c45b-a6c6-47d3-9610-3c230682da6b', 'order', '7', 'Happened', '{"city": "Zürich", "event": "relay letter", "total": 30.50}', '[]', '2027-01-05 10:11:56.035845+00', 1, '2027-01-05 10:11:59.867851+00', 0),
	('41031da0-6c30-4460-9f05-a93b0afe629e', 'invoice', '8', 'Happened', '{"city": "Zürich", "event": "unmarked", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:12:00.76323+00', 3, NULL, 0),
	('1abac33c-53dd-49ae-b70a-3750eefd9dfc', 'order', '1', 'Happened', '{"city": "Zürich", "event": "delivered", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:12:06.489277+00', 4, '2027-01-05 10:12:06.488039+00', 0),
	('98699aa0-a45f-437e-999d-336dc571365b', 'receipt', '1', 'Happened', '{"city": "Zürich", "event": "replayed", "total": 30.50}', '{"tenant": "a", "outbox-replay": "70f97a57"}', '2027-01-05 10:12:09.586889+00', 6, '2027-01-05 10:12:09.585788+00', 0),
	('6bebc489-1278-4ea5-974e-d717c0ad3da3', 'order', 'parked', 'Happened', '{"city": "Zürich", "event": "parked", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:12:16.419275+00', 7, '2027-01-05 10:12:16.417703+00', 0),
	('15382658-ee3c-4f6a-8227-303af440df2d', 'order', 'parked', 'Happened', '{"city": "Zürich", "event": "after parked", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:12:16.47893+00', 8, '2027-01-05 10:12:16.476659+00', 0),
	('113360fd-0eee-4cbd-a928-3dd948cb0985', 'order', '4', 'Happened', '{"city": "Zürich", "event": "discarded", "total": 30.50}', '[]', '2027-01-05 10:12:20.111073+00', 9, '2027-01-05 10:12:20.104549+00', 0),
	('393c4bb7-19fc-4c67-bf4d-3763e47db5ec', 'order', '5', 'Happened', '{"city": "Zürich", "event": "redriven", "total": 30.50}', NULL, '2027-01-05 10:12:20.141991+00', 11, '2027-01-05 10:12:20.136857+00', 0),
	('ea8482bb-d1ad-42dc-b398-5cc849cc26d0', 'order', 'held', 'Happened', '{"city": "Zürich", "event": "letter", "total": 30.50}', '[]', '2027-01-05 10:12:29.640453+00', 12, '2027-01-05 10:12:29.631868+00', 0),
	('2e9689a1-2699-4778-b4b6-b644e84525f9', 'order', 'held', 'Happened', '{"city": "Zürich", "event": "first follower", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:12:29.894522+00', 13, '2027-01-05 10:12:29.893516+00', 0),
	('8fb3f0b6-c560-49b5-a709-5328f112ebbe', 'order', 'held', 'Happened', '{"city": "Zürich", "event": "second follower", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:12:29.931745+00', 14, '2027-01-05 10:12:29.930408+00', 0),
	('4c37cb58-74c3-4551-a1b6-e627f283dc4a', 'invoice', '2', 'Happened', '{"city": "Zürich", "event": "audited", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:12:44.01549+00', 15, '2027-01-05 10:12:44.01429+00', 0),
	('b8ed6fce-101a-4eb0-abc9-c2803e259afa', 'marker', 'b8ed6fce-101a-4eb0-abc9-c2803e259afa', NULL, '{}', NULL, '2027-01-05 10:12:44.051373+00', 16, '2027-01-05 10:12:44.04842+00', 0),
	('01205399-6c6f-4bea-b68c-ce7ba1f116cb', 'marker', '01205399-6c6f-4bea-b68c-ce7ba1f116cb', NULL, '{}', NULL, '2027-01-05 10:12:44.093271+00', 17, '2027-01-05 10:12:44.091712+00', 0),
	('7860ea44-4b67-40a8-a7a0-0cab01d0d2a8', 'invoice', '3', 'Happened', '{"city": "Zürich", "event": "after quiet", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:12:52.328362+00', 18, '2027-01-05 10:12:52.327289+00', 0),
	('7d9080ec-e13b-43dd-b472-39a962f7c6b1', 'invoice', '6', 'Happened', '{"city": "Zürich", "event": "listed", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:12:55.375648+00', 19, '2027-01-05 10:12:55.374701+00', 0);


--
-- Data for Name: outbox_audit_event; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_audit_event (pipeline, event_id, state, found_at, released_xid, reason, aggregate_type, created_at) VALUES
	('outbox', 'b8ed6fce-101a-4eb0-abc9-c2803e259afa', 'missing', '2027-01-05 10:12:47.368675+00', NULL, NULL, 'marker', '2027-01-05 10:12:44.051373+00'),
	('outbox', '01205399-6c6f-4bea-b68c-ce7ba1f116cb', 'accepted', '2027-01-05 10:12:47.368675+00', NULL, NULL, 'marker', '2027-01-05 10:12:44.093271+00');


--
-- Data for Name: outbox_audit_mark; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_audit_mark (pipeline, before_xid, taken_at, complete, verified, unverified, missing, stored_at, starts, ends, written_xid, listed) VALUES
	('outbox', 932, '2027-01-05 10:12:43.863317+00', true, 0, 0, 0, '2027-01-05 10:12:43.937264+00', '{"topics": {"outbox.dead-letter/vPVMoIPKQxS1X3Kwp_2ntQ": {"0": {"last": -1, "next": 8, "digest": 0}}, "outbox.event.order/qEGL3y0bQ3-8uYM3VeDKVg": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 4, "digest": 0}}, "outbox.event.invoice/kLr0frE0QuuRDbfu7Tn8gw": {"0": {"last": -1, "next": 2, "digest": 0}, "1": {"last": -1, "next": 2, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}, "outbox.event.receipt/xr7kAMQnRS2LjD7we7PaUw": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}}}', '{"topics": {"outbox.dead-letter/vPVMoIPKQxS1X3Kwp_2ntQ": {"0": {"last": -1, "next": 8, "digest": 0}}, "outbox.event.order/qEGL3y0bQ3-8uYM3VeDKVg": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 4, "digest": 0}}, "outbox.event.invoice/kLr0frE0QuuRDbfu7Tn8gw": {"0": {"last": -1, "next": 2, "digest": 0}, "1": {"last": -1, "next": 2, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}, "outbox.event.receipt/xr7kAMQnRS2LjD7we7PaUw": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}}}', '932', 0),
	('outbox', 965, '2027-01-05 10:12:49.962461+00', true, 1, 0, 2, '2027-01-05 10:12:51.859163+00', '{"topics": {"outbox.dead-letter/vPVMoIPKQxS1X3Kwp_2ntQ": {"0": {"last": 6, "next": 8, "digest": -9113235855923346081}}, "outbox.event.order/qEGL3y0bQ3-8uYM3VeDKVg": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 4, "digest": 0}}, "outbox.event.invoice/kLr0frE0QuuRDbfu7Tn8gw": {"0": {"last": 0, "next": 2, "digest": -4137767378835103270}, "1": {"last": 0, "next": 2, "digest": 8870950560813387552}, "2": {"last": 0, "next": 2, "digest": 8549173260264553860}}, "outbox.event.receipt/xr7kAMQnRS2LjD7we7PaUw": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}}}', '{"topics": {"outbox.dead-letter/vPVMoIPKQxS1X3Kwp_2ntQ": {"0": {"last": 6, "next": 8, "digest": -9113235855923346081}}, "outbox.event.order/qEGL3y0bQ3-8uYM3VeDKVg": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 4, "digest": 0}}, "outbox.event.invoice/kLr0frE0QuuRDbfu7Tn8gw": {"0": {"last": 0, "next": 2, "digest": -4137767378835103270}, "1": {"last": 0, "next": 2, "digest": 8870950560813387552}, "2": {"last": 0, "next": 2, "digest": 8549173260264553860}}, "outbox.event.receipt/xr7kAMQnRS2LjD7we7PaUw": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}}}', '969', 0);


--
-- Data for Name: outbox_audit_state; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_audit_state (pipeline, checked_at, obstacle, routing, routed_xid, tasks, doubt, doubted_at, routed_at) VALUES
	('outbox', '2027-01-05 10:12:51.893986+00', '', 'ff88e2f2-5991-313c-a2e7-beaf4d463f6a', 0, '{"outbox": "47b8db9c-a530-3ef7-93c0-b74af927a8ed"}', '', NULL, '2027-01-05 10:12:43.863317+00');


--
-- Data for Name: outbox_dead_letter; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_dead_letter (topic_id, record_partition, record_offset, record_millis, letter_fingerprint, event_id, reason, state, resolved_at, resolved_by) VALUES
	('outbox.dead-letter/vPVMoIPKQxS1X3Kwp_2ntQ', 0, 0, 1799143919389, 'c9b1627b-69b0-336e-85a9-7c5192534ee7', '9e32c45b-a6c6-47d3-9610-3c230682da6b', 'HEADERS_NOT_OBJECT', 'unresolved', NULL, NULL),
	('outbox.dead-letter/vPVMoIPKQxS1X3Kwp_2ntQ', 0, 2, 1799143940139, 'ea066c95-05f5-3271-84a5-77d23f5ca22b', '113360fd-0eee-4cbd-a928-3dd948cb0985', 'HEADERS_NOT_OBJECT', 'discarded', '2027-01-05 10:12:23.526648+00', 'postgres'),
	('outbox.dead-letter/vPVMoIPKQxS1X3Kwp_2ntQ', 0, 4, 1799143940162, 'a0995331-acfd-3ecc-8e5a-435d12786630', '393c4bb7-19fc-4c67-bf4d-3763e47db5ec', 'HEADERS_NOT_OBJECT', 'redriven', '2027-01-05 10:12:28.846342+00', 'postgres');


--
-- Data for Name: outbox_held; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_held (entry, slot_name, hold_key, aggregate_type, aggregate_id, place, event_id, source_lsn, reason, held_at, added_step, removed_step, schema_id, change) OVERRIDING SYSTEM VALUE VALUES
	(5, 'outbox', '0eb29f5d-6149-3847-90bc-d6f6e741a7a1', 'order', 'held', 4294967324, 'ea8482bb-d1ad-42dc-b398-5cc849cc26d0', '0/1E73AE8', 'HEADERS_NOT_OBJECT', '2027-01-05 10:12:29.726124+00', 4294967324, NULL, NULL, NULL),
	(6, 'outbox', '0eb29f5d-6149-3847-90bc-d6f6e741a7a1', 'order', 'held', 4294967325, '2e9689a1-2699-4778-b4b6-b644e84525f9', '0/1E75228', NULL, '2027-01-05 10:12:29.923941+00', 4294967325, NULL, 'e79b465d-65fa-3fbd-860e-8d875acbb4a4', '\x0154146f7574626f782e7075626c69632e6f7574626f78520830005206542432653936383961312d323639392d343737382d623462362d62363434653834353235663954056f72646572540468656c64540848617070656e6564543e7b2263697479223a20225ac3bc72696368222c20226576656e74223a2022666972737420666f6c6c6f776572222c2022746f74616c223a2033302e35307d540f7b2274656e616e74223a202261227d5210540b332e382e302e46696e616c540a706f737467726573716c54066f7574626f784cca8cd8aaae3430005408706f73746772657354175b223331393335393932222c223331393337303634225d4c8aa8a2c0fd8999034c908e898cbefcf5fb1854067075626c696354066f7574626f784c96074ca8a49d0f30003000300030005401634ce18cd8aaae344ca9d6a3c0fd8999034cbeb3da96befcf5fb1800'),
	(7, 'outbox', '0eb29f5d-6149-3847-90bc-d6f6e741a7a1', 'order', 'held', 4294967326, '8fb3f0b6-c560-49b5-a709-5328f112ebbe', '0/1E753F8', NULL, '2027-01-05 10:12:29.970891+00', 4294967326, NULL, 'e79b465d-65fa-3fbd-860e-8d875acbb4a4', '\x0154146f7574626f782e7075626c69632e6f7574626f78520830005206542438666233663062362d633536302d343962352d613730392d35333238663131326562626554056f72646572540468656c64540848617070656e6564543f7b2263697479223a20225ac3bc72696368222c20226576656e74223a20227365636f6e6420666f6c6c6f776572222c2022746f74616c223a2033302e35307d540f7b2274656e616e74223a202261227d5210540b332e382e302e46696e616c540a706f737467726573716c54066f7574626f784cef8cd8aaae3430005408706f73746772657354175b223331393337343732222c223331393337353238225d4c91c5a4c0fd8999034ce88cbc9dbefcf5fb1854067075626c696354066f7574626f784c98074cf8a79d0f30003000300030005401634cf58cd8aaae344ccef5a4c0fd8999034cf5e9b6a0befcf5fb1800');


--
-- Data for Name: outbox_hold_decision; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_hold_decision (decision, event_id, source_lsn, new_event_id, decided_at) OVERRIDING SYSTEM VALUE VALUES
	(1, '113360fd-0eee-4cbd-a928-3dd948cb0985', '0/1DE0DD0', NULL, '2027-01-05 10:12:23.526648+00');


--
-- Data for Name: outbox_hold_reader; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_hold_reader (slot_name, first_step, start_lsn, committed_step, version, undone_after, undone_before) VALUES
	('outbox', 8589934643, 32443328, 8589934646, 9, 0, 0);


--
-- Data for Name: outbox_hold_schema; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_hold_schema (schema_id, definition) VALUES
	('e79b465d-65fa-3fbd-860e-8d875acbb4a4', '\x0154065354525543545a00541d6f7574626f782e7075626c69632e6f7574626f782e456e76656c6f70654902300030000854066265666f726554065354525543545a01541a6f7574626f782e7075626c69632e6f7574626f782e56616c756530003000300006540269645406535452494e475a005415696f2e646562657a69756d2e646174612e55756964490130003000542430303030303030302d303030302d303030302d303030302d303030303030303030303030540e6167677265676174655f747970655406535452494e475a0030003000300030003000540c6167677265676174655f69645406535452494e475a0030003000300030003000540a6576656e745f747970655406535452494e475a013000300030003000300054077061796c6f61645406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e49013000300030005407686561646572735406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e490130003000300030005405616674657254065354525543545a01541a6f7574626f782e7075626c69632e6f7574626f782e56616c756530003000300006540269645406535452494e475a005415696f2e646562657a69756d2e646174612e55756964490130003000542430303030303030302d303030302d303030302d303030302d303030303030303030303030540e6167677265676174655f747970655406535452494e475a0030003000300030003000540c6167677265676174655f69645406535452494e475a0030003000300030003000540a6576656e745f747970655406535452494e475a013000300030003000300054077061796c6f61645406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e49013000300030005407686561646572735406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e490130003000300030005406736f7572636554065354525543545a005427696f2e646562657a69756d2e636f6e6e6563746f722e706f737467726573716c2e536f7572636549013000300010540776657273696f6e5406535452494e475a00300030003000300030005409636f6e6e6563746f725406535452494e475a003000300030003000300054046e616d655406535452494e475a0030003000300030003000540574735f6d735405494e5436345a00300030003000300030005408736e617073686f745406535452494e475a015415696f2e646562657a69756d2e646174612e456e756d490130004d015407616c6c6f7765645452747275652c66697273742c66697273745f696e5f646174615f636f6c6c656374696f6e2c6c6173745f696e5f646174615f636f6c6c656374696f6e2c6c6173742c66616c73652c696e6372656d656e74616c540566616c7365540264625406535452494e475a0030003000300030003000540873657175656e63655406535452494e475a0130003000300030003000540574735f75735405494e5436345a0130003000300030003000540574735f6e735405494e5436345a01300030003000300030005406736368656d615406535452494e475a003000300030003000300054057461626c655406535452494e475a00300030003000300030005404747849645405494e5436345a013000300030003000300054036c736e5405494e5436345a01300030003000300030005404786d696e5405494e5436345a013000300030003000300054066f726967696e5406535452494e475a0130003000300030003000540a6f726967696e5f6c736e5405494e5436345a01300030003000300030003000540b7472616e73616374696f6e54065354525543545a01540b6576656e742e626c6f636b49013000300003540269645406535452494e475a0030003000300030003000540b746f74616c5f6f726465725405494e5436345a00300030003000300030005415646174615f636f6c6c656374696f6e5f6f726465725405494e5436345a0030003000300030003000300054026f705406535452494e475a0030003000300030003000540574735f6d735405494e5436345a0130003000300030003000540574735f75735405494e5436345a0130003000300030003000540574735f6e735405494e5436345a01300030003000300030003000540269644102540b6167677265676174656964540c6167677265676174655f69644102540d61676772656761746574797065540e6167677265676174655f7479706554077061796c6f61644102540474797065540a6576656e745f7479706554076865616465727330003000541274726163696e677370616e636f6e7465787441005a00');


--
-- Data for Name: outbox_kept_row; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_kept_row (event_id, kept_at, kept_for) VALUES
	('9e32c45b-a6c6-47d3-9610-3c230682da6b', '2027-01-05 10:11:59.623082+00', '{""}'),
	('ea8482bb-d1ad-42dc-b398-5cc849cc26d0', '2027-01-05 10:12:29.742231+00', '{outbox}');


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
	('78babd68-962b-c34b-c2fd-10ea58243413', '837', '2027-01-05 10:12:09.586889+00', 0, '(0,7)', '2027-01-05 10:12:15.856151+00', '2027-01-05 10:12:15.783137+00'),
	('7586476e-58c4-2fde-2c78-5191b8e2417e', '870', '2027-01-05 10:12:20.141991+00', 1, '(0,12)', '2027-01-05 10:12:28.917433+00', '2027-01-05 10:12:28.800987+00');


--
-- Data for Name: outbox_partition; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--



--
-- Data for Name: outbox_recovery; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_recovery (slot_name, list_id, outboxes, slot_lsn) VALUES
	('outbox', '7c39da85-caf0-4030-87b5-5894fc454a50', '[{"id": "id", "time": "created_at", "table": "outbox", "schema": "public", "columns": [{"name": "id", "type": "2950", "modifier": -1}, {"name": "aggregate_type", "type": "25", "modifier": -1}, {"name": "aggregate_id", "type": "25", "modifier": -1}, {"name": "event_type", "type": "25", "modifier": -1}, {"name": "payload", "type": "3802", "modifier": -1}, {"name": "headers", "type": "3802", "modifier": -1}], "id_type": "uuid", "registry": "16429", "relation": "16413", "time_type": "timestamptz"}]', '0/1FEBCF0');


--
-- Data for Name: outbox_recovery_page; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_recovery_page (list_id, preceding, targets, sources, uuids, ids, times) VALUES
	('7c39da85-caf0-4030-87b5-5894fc454a50', 0, '{0,0,0}', '{16413,16413,16413}', '{9e32c45b-a6c6-47d3-9610-3c230682da6b,b8ed6fce-101a-4eb0-abc9-c2803e259afa,7d9080ec-e13b-43dd-b472-39a962f7c6b1}', '{NULL,NULL,NULL}', '{NULL,NULL,NULL}');


--
-- Data for Name: outbox_relay; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_relay (instance, alive_until) VALUES
	('15020@localhost c6d17f06-abca-41c9-bc65-9c11030e9aac', '2027-01-05 10:12:06.463151+00');


--
-- Data for Name: outbox_retention_mark; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_retention_mark (only_row, confirmed_before, pending_before, pending_lsn, column_types, column_versions, timeline, columns_lsn, altered_xid, altered_at, altered_lsn) VALUES
	(true, NULL, NULL, NULL, '{}', '767 767 767 757 757 757 767 767 803 767', '00000001', '0/1921728', NULL, NULL, NULL);


--
-- Data for Name: outbox_schema_version; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_schema_version (script, version, settings, given, applied_at, applied_by) VALUES
	('15_event_rules.sql', '0.10.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:12:05.095826+00', 'postgres'),
	('20_outbox.sql', '0.10.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:12:05.141985+00', 'postgres'),
	('25_upkeep.sql', '0.10.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:12:05.203164+00', 'postgres'),
	('26_partitions.sql', '0.10.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:12:05.233366+00', 'postgres'),
	('27_maintain.sql', '0.10.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:12:05.267693+00', 'postgres'),
	('30_publication.sql', '0.10.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:12:05.310757+00', 'postgres'),
	('50_grants.sql', '0.10.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:12:05.360413+00', 'postgres'),
	('55_holds.sql', '0.10.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:12:05.3821+00', 'postgres'),
	('57_audit.sql', '0.10.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:12:05.40241+00', 'postgres'),
	('60_table_free.sql', '0.10.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:12:05.412141+00', 'postgres'),
	('65_polling.sql', '0.10.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:12:05.426449+00', 'postgres');


--
-- Data for Name: outbox_shard; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_shard (shard, owner, epoch, leased_until, batch, letter_batch, letters_since, large_row_bytes) VALUES
	(0, '15020@localhost c6d17f06-abca-41c9-bc65-9c11030e9aac', 2, '2027-01-05 10:12:06.467814+00', 0, NULL, NULL, NULL),
	(1, '15020@localhost c6d17f06-abca-41c9-bc65-9c11030e9aac', 2, '2027-01-05 10:12:06.467844+00', 1, '1.1.03d1bdad6aa15cfd.AQ', NULL, NULL),
	(3, '15020@localhost c6d17f06-abca-41c9-bc65-9c11030e9aac', 2, '2027-01-05 10:12:06.467847+00', 1, NULL, NULL, NULL),
	(2, '15020@localhost c6d17f06-abca-41c9-bc65-9c11030e9aac', 2, '2027-01-05 10:12:06.467849+00', 0, NULL, NULL, NULL);


--
-- Data for Name: outbox_slot; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_slot (slot_name, publication_name, registered_lsn, registered_at, owes_events, counted_since, transactions, unread_lsn, publication_oid, system_identifier, outbox_oid, membership_oid, delivered_lsn, delivered_at, receipt, listed_at, first_registered_at) VALUES
	('outbox', 'outbox', '0/1FEBCF0', '2027-01-05 10:13:04.076271+00', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '0/1EF2860', '2027-01-05 10:12:54.276374+00', '{"lsn": "0/1EF2860", "offset": {"lsn": 32450656, "txId": 972, "ts_usec": 1799143972335149, "lsn_commit": 32450656, "outbox_slot": "outbox", "exactly_once": true, "outbox_passed": "nb:fpgo8:hpqrb7x6uk:r3:jbi34:hpqrbx1ish:1cerv0r:jbj34", "outbox_stream": "hpqrbwuomn", "delivery_guard": true, "outbox_batches": 2, "outbox_timeline": 1, "outbox_hold_step": 8589934646, "outbox_system_id": "7727264242506950288", "outbox_keepalives": true, "outbox_quiet_since": 32448832, "outbox_hold_version": 9, "outbox_slot_restart": 32308512, "outbox_quiet_positions": "1ef2860", "offset_flush_interval_ms": 1000, "outbox_quiet_after_message": true}, "stream": "hpqrbwuomn", "topics": {"outbox.dead-letter": "vPVMoIPKQxS1X3Kwp_2ntQ 0:7:1:0", "outbox.event.order": "qEGL3y0bQ3-8uYM3VeDKVg 0:3:1:0 2:3:1:0", "outbox.event.invoice": "kLr0frE0QuuRDbfu7Tn8gw 2:3:1:0", "outbox.event.receipt": "xr7kAMQnRS2LjD7we7PaUw 0:3:1:0", "__debezium-heartbeat.outbox": "WoVQDKRwSxucqyrDQTNVlA 0:75:1:0"}, "cluster": "Ack97jBQRuKg0bQBsEu6FQ", "connector": "outbox", "exactly_once": true}', '2027-01-05 10:13:04.076271+00', '2027-01-05 10:12:05.347564+00');


--
-- Data for Name: outbox_slot_log; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_slot_log (logged_at, logged_by, action, slot_name, from_lsn, to_lsn, lost) VALUES
	('2027-01-05 10:13:03.421269+00', 'postgres', 'recreate', 'outbox', NULL, NULL, 'events that cannot be counted (role outbox_relay can delete undelivered rows of public.outbox (if no row is deleted before delivery, set recovery.rows.kept=true on the connector for later recoveries))');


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

\unrestrict neK7MuAzJmChaR8LvTRMaDld4WYof8SdN0aNy1rcEc2pXZifVlxrnh7RdFZe0EZ

