--
-- PostgreSQL database dump
--

\restrict 8lNM83Fb2yoFEKxCoufMAPTVR4PBfN8ZAODy4SmndhiXiQ21mjNQqIDG28fAbRx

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
	('billing', '581edd35-4e54-43a6-9f07-cf0cc1852b21', '2027-01-05 10:10:49.579546+00'),
	('billing', '98ed7733-21b4-4d62-9620-c4829cc5ef5c', '2027-01-05 10:10:49.64736+00'),
	('billing', 'f8eff7ae-cdac-442c-bd96-e0ec30652f69', '2027-01-05 10:10:49.712369+00');


--
-- Data for Name: inbox_message; Type: TABLE DATA; Schema: public; Owner: inbox_owner
--

INSERT INTO public.inbox_message (seq, consumer, message_id, lane, topic, record_partition, record_offset, record_time, record_key, record_value, header_names, header_values, stored_at, state, attempts, next_attempt_at, last_error) OVERRIDING SYSTEM VALUE VALUES
	(1, 'billing', '581edd35-4e54-43a6-9f07-cf0cc1852b21', 'fda1672f-4b5d-378b-ad58-de3a579be149', 'outbox.event.order', 2, 0, '2027-01-05 10:10:46.59+00', '\x7061726b6564', '\x7b2263697479223a20225ac3bc72696368222c20226576656e74223a20227061726b6564222c2022746f74616c223a2033302e35307d', '{id,eventType,tenant}', '{"\\x35383165646433352d346535342d343361362d396630372d636630636331383532623231","\\x48617070656e6564","\\x61"}', '2027-01-05 10:10:49.579546+00', 'parked', 1, '2027-01-05 10:10:49.579546+00', 'java.lang.IllegalStateException: No such account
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
	(2, 'billing', '98ed7733-21b4-4d62-9620-c4829cc5ef5c', 'fda1672f-4b5d-378b-ad58-de3a579be149', 'outbox.event.order', 2, 2, '2027-01-05 10:10:46.659+00', '\x7061726b6564', '\x7b2263697479223a20225ac3bc72696368222c20226576656e74223a20226166746572207061726b6564222c2022746f74616c223a2033302e35307d', '{id,eventType,tenant}', '{"\\x39386564373733332d323162342d346436322d393632302d633438323963633565663563","\\x48617070656e6564","\\x61"}', '2027-01-05 10:10:49.64736+00', 'waiting', 0, '2027-01-05 10:10:49.64736+00', NULL);


--
-- Data for Name: inbox_offset; Type: TABLE DATA; Schema: public; Owner: inbox_owner
--

INSERT INTO public.inbox_offset (consumer, topic, record_partition, range_id, segment, first_offset, next_offset, updated_at) VALUES
	('billing', 'outbox.event.order', 2, '18745e73-a18c-4a86-a1a0-57230957684e', 0, 0, 3, '2027-01-05 10:10:49.64736+00'),
	('billing', 'outbox.event.order', 0, 'c914c62a-d2ef-4816-b891-51974dfa6751', 0, 0, 1, '2027-01-05 10:10:49.712369+00');


--
-- Data for Name: outbox; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox (id, aggregate_type, aggregate_id, event_type, payload, headers, created_at, seq, published_at, attempts) OVERRIDING SYSTEM VALUE VALUES
	('459378be-54f3-4f49-8ccd-3fef49d5b164', 'order', '7', 'Happened', '{"city": "Zürich", "event": "relay letter", "total": 30.50}', '[]', '2027-01-05 10:10:25.680903+00', 1, '2027-01-05 10:10:30.347917+00', 0),
	('0b29a07b-00f2-4d87-8ad4-9bdee2c794cd', 'invoice', '7b', 'Happened', '{"city": "Zürich", "event": "relayed", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:10:25.753847+00', 2, '2027-01-05 10:10:30.358855+00', 0),
	('9e6e5862-ed55-4eb6-b6cb-64f85f81565c', 'invoice', '8', 'Happened', '{"city": "Zürich", "event": "unmarked", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:10:31.176594+00', 3, NULL, 0),
	('f8eff7ae-cdac-442c-bd96-e0ec30652f69', 'order', '1', 'Happened', '{"city": "Zürich", "event": "delivered", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:10:35.936952+00', 4, '2027-01-05 10:10:35.935915+00', 0),
	('f8d53703-3688-4370-9f1a-11e36fb88674', 'receipt', '1', 'Happened', '{"city": "Zürich", "event": "replayed", "total": 30.50}', '{"tenant": "a", "outbox-replay": "70f97a57"}', '2027-01-05 10:10:38.923349+00', 6, '2027-01-05 10:10:38.921919+00', 0),
	('581edd35-4e54-43a6-9f07-cf0cc1852b21', 'order', 'parked', 'Happened', '{"city": "Zürich", "event": "parked", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:10:46.584111+00', 7, '2027-01-05 10:10:46.58279+00', 0),
	('98ed7733-21b4-4d62-9620-c4829cc5ef5c', 'order', 'parked', 'Happened', '{"city": "Zürich", "event": "after parked", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:10:46.646416+00', 8, '2027-01-05 10:10:46.645293+00', 0),
	('37ee66be-6993-4f43-88cd-31a260e78caf', 'order', '4', 'Happened', '{"city": "Zürich", "event": "discarded", "total": 30.50}', '[]', '2027-01-05 10:10:50.392194+00', 9, '2027-01-05 10:10:50.387313+00', 0),
	('235ae765-769c-4096-a136-8029b30ae089', 'order', '5', 'Happened', '{"city": "Zürich", "event": "redriven", "total": 30.50}', NULL, '2027-01-05 10:10:50.42782+00', 11, '2027-01-05 10:10:50.422781+00', 0),
	('36bf4a16-79ab-48c5-9897-0ed839d3e3c7', 'order', 'held', 'Happened', '{"city": "Zürich", "event": "letter", "total": 30.50}', '[]', '2027-01-05 10:10:57.857147+00', 12, '2027-01-05 10:10:57.852699+00', 0),
	('d93c489e-ebe3-4c0d-a73f-7b08fa408419', 'order', 'held', 'Happened', '{"city": "Zürich", "event": "first follower", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:10:58.052925+00', 13, '2027-01-05 10:10:58.05213+00', 0),
	('a8339a28-976c-47d5-b888-c70ce37e3ed9', 'order', 'held', 'Happened', '{"city": "Zürich", "event": "second follower", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:10:58.092534+00', 14, '2027-01-05 10:10:58.091273+00', 0),
	('84d96353-563e-480e-a3ef-e27c5029d028', 'invoice', '2', 'Happened', '{"city": "Zürich", "event": "audited", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:11:01.209018+00', 15, '2027-01-05 10:11:01.207961+00', 0),
	('77ba0c65-a221-4c8e-9250-1e156c935017', 'marker', '77ba0c65-a221-4c8e-9250-1e156c935017', NULL, '{}', NULL, '2027-01-05 10:11:01.25277+00', 16, '2027-01-05 10:11:01.251513+00', 0),
	('d043d711-cfac-4af9-beda-519c01c7c273', 'marker', 'd043d711-cfac-4af9-beda-519c01c7c273', NULL, '{}', NULL, '2027-01-05 10:11:01.318537+00', 17, '2027-01-05 10:11:01.314779+00', 0),
	('238c5fe2-d240-46c7-a50e-8199c6466cd3', 'invoice', '3', 'Happened', '{"city": "Zürich", "event": "after quiet", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:11:10.443025+00', 18, '2027-01-05 10:11:10.441967+00', 0),
	('4bbe6c0c-94d7-474d-a32b-bf0f06e037a0', 'invoice', '6', 'Happened', '{"city": "Zürich", "event": "listed", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 10:11:13.662509+00', 19, '2027-01-05 10:11:13.661297+00', 0);


--
-- Data for Name: outbox_audit_event; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_audit_event (pipeline, event_id, state, found_at, released_xid, reason, aggregate_type, created_at) VALUES
	('outbox', '77ba0c65-a221-4c8e-9250-1e156c935017', 'missing', '2027-01-05 10:11:05.025197+00', NULL, NULL, 'marker', '2027-01-05 10:11:01.25277+00'),
	('outbox', 'd043d711-cfac-4af9-beda-519c01c7c273', 'accepted', '2027-01-05 10:11:05.025197+00', NULL, NULL, 'marker', '2027-01-05 10:11:01.318537+00');


--
-- Data for Name: outbox_audit_mark; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_audit_mark (pipeline, before_xid, taken_at, complete, verified, unverified, missing, stored_at, starts, ends, written_xid, listed) VALUES
	('outbox', 909, '2027-01-05 10:11:00.98739+00', true, 0, 0, 0, '2027-01-05 10:11:01.103238+00', '{"topics": {"outbox.dead-letter/RVM5EijvQaSG8zO-9OeowA": {"0": {"last": -1, "next": 8, "digest": 0}}, "outbox.event.order/8wFTj_-kSnukdF2Y58Z27w": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 4, "digest": 0}}, "outbox.event.invoice/lym4HOIUQeWAEm5fo9HxSw": {"0": {"last": -1, "next": 2, "digest": 0}, "1": {"last": -1, "next": 2, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}, "outbox.event.receipt/ifZDD3ryTyOUP6GV1lIqcg": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}}}', '{"topics": {"outbox.dead-letter/RVM5EijvQaSG8zO-9OeowA": {"0": {"last": -1, "next": 8, "digest": 0}}, "outbox.event.order/8wFTj_-kSnukdF2Y58Z27w": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 4, "digest": 0}}, "outbox.event.invoice/lym4HOIUQeWAEm5fo9HxSw": {"0": {"last": -1, "next": 2, "digest": 0}, "1": {"last": -1, "next": 2, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}, "outbox.event.receipt/ifZDD3ryTyOUP6GV1lIqcg": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}}}', '909', 0),
	('outbox', 932, '2027-01-05 10:11:07.580114+00', true, 1, 0, 2, '2027-01-05 10:11:09.969828+00', '{"topics": {"outbox.dead-letter/RVM5EijvQaSG8zO-9OeowA": {"0": {"last": 6, "next": 8, "digest": 4168220465595457229}}, "outbox.event.order/8wFTj_-kSnukdF2Y58Z27w": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 4, "digest": 0}}, "outbox.event.invoice/lym4HOIUQeWAEm5fo9HxSw": {"0": {"last": 0, "next": 2, "digest": 6160665719879254510}, "1": {"last": 0, "next": 2, "digest": 4761858720555872521}, "2": {"last": 0, "next": 2, "digest": -6378089180184663073}}, "outbox.event.receipt/ifZDD3ryTyOUP6GV1lIqcg": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}}}', '{"topics": {"outbox.dead-letter/RVM5EijvQaSG8zO-9OeowA": {"0": {"last": 6, "next": 8, "digest": 4168220465595457229}}, "outbox.event.order/8wFTj_-kSnukdF2Y58Z27w": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 4, "digest": 0}}, "outbox.event.invoice/lym4HOIUQeWAEm5fo9HxSw": {"0": {"last": 0, "next": 2, "digest": 6160665719879254510}, "1": {"last": 0, "next": 2, "digest": 4761858720555872521}, "2": {"last": 0, "next": 2, "digest": -6378089180184663073}}, "outbox.event.receipt/ifZDD3ryTyOUP6GV1lIqcg": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}}}', '938', 0);


--
-- Data for Name: outbox_audit_state; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_audit_state (pipeline, checked_at, obstacle, routing, routed_xid, tasks, doubt, doubted_at, routed_at) VALUES
	('outbox', '2027-01-05 10:11:09.975333+00', '', 'ff88e2f2-5991-313c-a2e7-beaf4d463f6a', 0, '{"outbox": "47b8db9c-a530-3ef7-93c0-b74af927a8ed"}', '', NULL, '2027-01-05 10:11:00.98739+00');


--
-- Data for Name: outbox_dead_letter; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_dead_letter (topic_id, record_partition, record_offset, record_millis, letter_fingerprint, event_id, reason, state, resolved_at, resolved_by) VALUES
	('outbox.dead-letter/RVM5EijvQaSG8zO-9OeowA', 0, 0, 1799143829730, '63bdf0c7-5322-3aa2-bdeb-996ed96cc7b0', '459378be-54f3-4f49-8ccd-3fef49d5b164', 'HEADERS_NOT_OBJECT', 'unresolved', NULL, NULL),
	('outbox.dead-letter/RVM5EijvQaSG8zO-9OeowA', 0, 2, 1799143850410, 'cfe0987c-9914-3ee8-91d2-6d3d41ea4508', '37ee66be-6993-4f43-88cd-31a260e78caf', 'HEADERS_NOT_OBJECT', 'discarded', '2027-01-05 10:10:54.328178+00', 'postgres'),
	('outbox.dead-letter/RVM5EijvQaSG8zO-9OeowA', 0, 4, 1799143850447, '8802213b-436a-36da-956e-7ac7925b79dc', '235ae765-769c-4096-a136-8029b30ae089', 'HEADERS_NOT_OBJECT', 'redriven', '2027-01-05 10:10:57.255918+00', 'postgres');


--
-- Data for Name: outbox_held; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_held (entry, slot_name, hold_key, aggregate_type, aggregate_id, place, event_id, source_lsn, reason, held_at, added_step, removed_step, schema_id, change) OVERRIDING SYSTEM VALUE VALUES
	(5, 'outbox', '0eb29f5d-6149-3847-90bc-d6f6e741a7a1', 'order', 'held', 4294967323, '36bf4a16-79ab-48c5-9897-0ed839d3e3c7', '0/1A396C8', 'HEADERS_NOT_OBJECT', '2027-01-05 10:10:57.902216+00', 4294967323, NULL, NULL, NULL),
	(6, 'outbox', '0eb29f5d-6149-3847-90bc-d6f6e741a7a1', 'order', 'held', 4294967324, 'd93c489e-ebe3-4c0d-a73f-7b08fa408419', '0/1A3AE08', NULL, '2027-01-05 10:10:58.07094+00', 4294967324, NULL, 'e79b465d-65fa-3fbd-860e-8d875acbb4a4', '\x0154146f7574626f782e7075626c69632e6f7574626f78520830005206542464393363343839652d656265332d346330642d613733662d37623038666134303834313954056f72646572540468656c64540848617070656e6564543e7b2263697479223a20225ac3bc72696368222c20226576656e74223a2022666972737420666f6c6c6f776572222c2022746f74616c223a2033302e35307d540f7b2274656e616e74223a202261227d5210540b332e382e302e46696e616c540a706f737467726573716c54066f7574626f784c87bfd2aaae3430005408706f73746772657354175b223237353033303634222c223237353034313336225d4c84d2bc94fd8999034ca0efe0f9e7f9f5fb1854067075626c696354066f7574626f784c86074c88dc8e0d30003000300030005401634c94bfd2aaae344cdebabd94fd8999034c98f59280e8f9f5fb1800'),
	(7, 'outbox', '0eb29f5d-6149-3847-90bc-d6f6e741a7a1', 'order', 'held', 4294967325, 'a8339a28-976c-47d5-b888-c70ce37e3ed9', '0/1A3B388', NULL, '2027-01-05 10:10:58.10182+00', 4294967325, NULL, 'e79b465d-65fa-3fbd-860e-8d875acbb4a4', '\x0154146f7574626f782e7075626c69632e6f7574626f78520830005206542461383333396132382d393736632d343764352d623838382d63373063653337653365643954056f72646572540468656c64540848617070656e6564543f7b2263697479223a20225ac3bc72696368222c20226576656e74223a20227365636f6e6420666f6c6c6f776572222c2022746f74616c223a2033302e35307d540f7b2274656e616e74223a202261227d5210540b332e382e302e46696e616c540a706f737467726573716c54066f7574626f784cb0bfd2aaae3430005408706f73746772657354175b223237353034353434222c223237353035353434225d4c9b91bf94fd8999034cf8ba9e8de8f9f5fb1854067075626c696354066f7574626f784c88074c88e78e0d30003000300030005401634cb2bfd2aaae344cd4a1bf94fd8999034cddfe9e8ee8f9f5fb1800');


--
-- Data for Name: outbox_hold_decision; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_hold_decision (decision, event_id, source_lsn, new_event_id, decided_at) OVERRIDING SYSTEM VALUE VALUES
	(1, '37ee66be-6993-4f43-88cd-31a260e78caf', '0/19A6FA8', NULL, '2027-01-05 10:10:54.328178+00');


--
-- Data for Name: outbox_hold_reader; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_hold_reader (slot_name, first_step, start_lsn, committed_step, version, undone_after, undone_before) VALUES
	('outbox', 8589934632, 27529872, 8589934635, 9, 0, 0);


--
-- Data for Name: outbox_hold_schema; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_hold_schema (schema_id, definition) VALUES
	('e79b465d-65fa-3fbd-860e-8d875acbb4a4', '\x0154065354525543545a00541d6f7574626f782e7075626c69632e6f7574626f782e456e76656c6f70654902300030000854066265666f726554065354525543545a01541a6f7574626f782e7075626c69632e6f7574626f782e56616c756530003000300006540269645406535452494e475a005415696f2e646562657a69756d2e646174612e55756964490130003000542430303030303030302d303030302d303030302d303030302d303030303030303030303030540e6167677265676174655f747970655406535452494e475a0030003000300030003000540c6167677265676174655f69645406535452494e475a0030003000300030003000540a6576656e745f747970655406535452494e475a013000300030003000300054077061796c6f61645406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e49013000300030005407686561646572735406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e490130003000300030005405616674657254065354525543545a01541a6f7574626f782e7075626c69632e6f7574626f782e56616c756530003000300006540269645406535452494e475a005415696f2e646562657a69756d2e646174612e55756964490130003000542430303030303030302d303030302d303030302d303030302d303030303030303030303030540e6167677265676174655f747970655406535452494e475a0030003000300030003000540c6167677265676174655f69645406535452494e475a0030003000300030003000540a6576656e745f747970655406535452494e475a013000300030003000300054077061796c6f61645406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e49013000300030005407686561646572735406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e490130003000300030005406736f7572636554065354525543545a005427696f2e646562657a69756d2e636f6e6e6563746f722e706f737467726573716c2e536f7572636549013000300010540776657273696f6e5406535452494e475a00300030003000300030005409636f6e6e6563746f725406535452494e475a003000300030003000300054046e616d655406535452494e475a0030003000300030003000540574735f6d735405494e5436345a00300030003000300030005408736e617073686f745406535452494e475a015415696f2e646562657a69756d2e646174612e456e756d490130004d015407616c6c6f7765645452747275652c66697273742c66697273745f696e5f646174615f636f6c6c656374696f6e2c6c6173745f696e5f646174615f636f6c6c656374696f6e2c6c6173742c66616c73652c696e6372656d656e74616c540566616c7365540264625406535452494e475a0030003000300030003000540873657175656e63655406535452494e475a0130003000300030003000540574735f75735405494e5436345a0130003000300030003000540574735f6e735405494e5436345a01300030003000300030005406736368656d615406535452494e475a003000300030003000300054057461626c655406535452494e475a00300030003000300030005404747849645405494e5436345a013000300030003000300054036c736e5405494e5436345a01300030003000300030005404786d696e5405494e5436345a013000300030003000300054066f726967696e5406535452494e475a0130003000300030003000540a6f726967696e5f6c736e5405494e5436345a01300030003000300030003000540b7472616e73616374696f6e54065354525543545a01540b6576656e742e626c6f636b49013000300003540269645406535452494e475a0030003000300030003000540b746f74616c5f6f726465725405494e5436345a00300030003000300030005415646174615f636f6c6c656374696f6e5f6f726465725405494e5436345a0030003000300030003000300054026f705406535452494e475a0030003000300030003000540574735f6d735405494e5436345a0130003000300030003000540574735f75735405494e5436345a0130003000300030003000540574735f6e735405494e5436345a01300030003000300030003000540269644102540b6167677265676174656964540c6167677265676174655f69644102540d61676772656761746574797065540e6167677265676174655f7479706554077061796c6f61644102540474797065540a6576656e745f7479706554076865616465727330003000541274726163696e677370616e636f6e7465787441005a00');


--
-- Data for Name: outbox_kept_row; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_kept_row (event_id, kept_at, kept_for) VALUES
	('459378be-54f3-4f49-8ccd-3fef49d5b164', '2027-01-05 10:10:29.983135+00', '{""}'),
	('36bf4a16-79ab-48c5-9897-0ed839d3e3c7', '2027-01-05 10:10:57.911711+00', '{outbox}');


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
	('75672eaf-22c9-f4a5-d27b-69830a10635b', '822', '2027-01-05 10:10:38.923349+00', 0, '(0,7)', '2027-01-05 10:10:46.027789+00', '2027-01-05 10:10:45.939247+00'),
	('ecbac092-9c4e-1564-633a-e1d953fa0729', '855', '2027-01-05 10:10:50.42782+00', 1, '(0,12)', '2027-01-05 10:10:57.296016+00', '2027-01-05 10:10:57.21556+00');


--
-- Data for Name: outbox_partition; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--



--
-- Data for Name: outbox_recovery; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_recovery (slot_name, list_id, outboxes, slot_lsn) VALUES
	('outbox', '51798c63-ae99-4e70-b424-fdecfa263a2d', '[{"id": "id", "time": "created_at", "table": "outbox", "schema": "public", "columns": [{"name": "id", "type": "2950", "modifier": -1}, {"name": "aggregate_type", "type": "25", "modifier": -1}, {"name": "aggregate_id", "type": "25", "modifier": -1}, {"name": "event_type", "type": "25", "modifier": -1}, {"name": "payload", "type": "3802", "modifier": -1}, {"name": "headers", "type": "3802", "modifier": -1}], "id_type": "uuid", "registry": "16429", "relation": "16413", "time_type": "timestamptz"}]', '0/1B826A0');


--
-- Data for Name: outbox_recovery_page; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_recovery_page (list_id, preceding, targets, sources, uuids, ids, times) VALUES
	('51798c63-ae99-4e70-b424-fdecfa263a2d', 0, '{0,0,0}', '{16413,16413,16413}', '{459378be-54f3-4f49-8ccd-3fef49d5b164,77ba0c65-a221-4c8e-9250-1e156c935017,4bbe6c0c-94d7-474d-a32b-bf0f06e037a0}', '{NULL,NULL,NULL}', '{NULL,NULL,NULL}');


--
-- Data for Name: outbox_relay; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_relay (instance, alive_until) VALUES
	('8002@localhost 0ad380e6-912b-49e8-8643-1676e2682116', '2027-01-05 10:10:36.546569+00');


--
-- Data for Name: outbox_retention_mark; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_retention_mark (only_row, confirmed_before, pending_before, pending_lsn, column_types, column_versions, timeline, columns_lsn, altered_xid, altered_at, altered_lsn) VALUES
	(true, NULL, NULL, NULL, '{}', '767 767 767 757 757 757 767 767 805 767', '00000001', '0/19215B8', NULL, NULL, NULL);


--
-- Data for Name: outbox_schema_version; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_schema_version (script, version, settings, given, applied_at, applied_by) VALUES
	('15_event_rules.sql', '0.7.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:10:35.041253+00', 'postgres'),
	('20_outbox.sql', '0.7.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:10:35.099389+00', 'postgres'),
	('25_upkeep.sql', '0.7.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:10:35.15051+00', 'postgres'),
	('26_partitions.sql', '0.7.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:10:35.171292+00', 'postgres'),
	('27_maintain.sql', '0.7.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:10:35.181948+00', 'postgres'),
	('30_publication.sql', '0.7.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:10:35.203958+00', 'postgres'),
	('50_grants.sql', '0.7.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:10:35.258218+00', 'postgres'),
	('55_holds.sql', '0.7.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:10:35.268093+00', 'postgres'),
	('57_audit.sql', '0.7.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:10:35.283584+00', 'postgres'),
	('60_table_free.sql', '0.7.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:10:35.295781+00', 'postgres'),
	('65_polling.sql', '0.7.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 10:10:35.314351+00', 'postgres');


--
-- Data for Name: outbox_shard; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_shard (shard, owner, epoch, leased_until, batch, letter_batch, letters_since, large_row_bytes) VALUES
	(0, '8002@localhost 0ad380e6-912b-49e8-8643-1676e2682116', 2, '2027-01-05 10:10:35.993225+00', 0, NULL, NULL, NULL),
	(1, '8002@localhost 0ad380e6-912b-49e8-8643-1676e2682116', 2, '2027-01-05 10:10:35.993264+00', 1, '1.1.6f5d35bedb69bd7b.AQ', NULL, NULL),
	(3, '8002@localhost 0ad380e6-912b-49e8-8643-1676e2682116', 2, '2027-01-05 10:10:35.993267+00', 1, NULL, NULL, NULL),
	(2, '8002@localhost 0ad380e6-912b-49e8-8643-1676e2682116', 2, '2027-01-05 10:10:35.993269+00', 0, NULL, NULL, NULL);


--
-- Data for Name: outbox_slot; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_slot (slot_name, publication_name, registered_lsn, registered_at, owes_events, counted_since, transactions, unread_lsn, publication_oid, system_identifier, outbox_oid, membership_oid, delivered_lsn, delivered_at, receipt, listed_at, first_registered_at) VALUES
	('outbox', 'outbox', '0/1B826A0', '2027-01-05 10:11:21.516478+00', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '0/1A42F50', '2027-01-05 10:11:12.743117+00', '{"lsn": "0/1A42F50", "offset": {"lsn": 27537232, "txId": 941, "ts_usec": 1799143870446276, "lsn_commit": 27537232, "exactly_once": true, "outbox_passed": "mx:fpgwo:hpqr9qc5ho:q8:ge71k:hpqra8ifxz:1cerv0r:ge7v4", "outbox_stream": "hpqra8bh4k", "delivery_guard": true, "outbox_batches": 2, "outbox_timeline": 1, "outbox_hold_step": 8589934635, "outbox_system_id": "7727263859893263144", "outbox_keepalives": true, "outbox_quiet_since": 27535696, "outbox_hold_version": 9, "outbox_slot_restart": 27517120, "outbox_quiet_positions": "1a42f50", "offset_flush_interval_ms": 1000, "outbox_quiet_after_message": true}, "stream": "hpqra8bh4k", "topics": {"outbox.dead-letter": "RVM5EijvQaSG8zO-9OeowA 0:7:1:0", "outbox.event.order": "8wFTj_-kSnukdF2Y58Z27w 0:3:1:0 2:3:1:0", "outbox.event.invoice": "lym4HOIUQeWAEm5fo9HxSw 2:3:1:0", "outbox.event.receipt": "ifZDD3ryTyOUP6GV1lIqcg 0:3:1:0", "__debezium-heartbeat.outbox": "6eGl2Pu3RC-n9Je2jx7thQ 0:53:1:0"}, "cluster": "p1uRg2cqT2G_dFalYsdcXA", "connector": "outbox", "exactly_once": true}', '2027-01-05 10:11:21.516478+00', '2027-01-05 10:10:35.239468+00');


--
-- Data for Name: outbox_slot_log; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_slot_log (logged_at, logged_by, action, slot_name, from_lsn, to_lsn, lost) VALUES
	('2027-01-05 10:11:20.915695+00', 'postgres', 'recreate', 'outbox', NULL, NULL, 'events that cannot be counted (role outbox_relay can delete undelivered rows of public.outbox (if no row is deleted before delivery, set recovery.rows.kept=true on the connector for later recoveries))');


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

\unrestrict 8lNM83Fb2yoFEKxCoufMAPTVR4PBfN8ZAODy4SmndhiXiQ21mjNQqIDG28fAbRx

