--
-- PostgreSQL database dump
--

\restrict tBRCPiaNcwokvXAgAOLEGL2DOvUoihNVackt5MMd87fZLgL7db77AdhmpRxcpAl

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

INSERT INTO app.own (id, aggregate_type, aggregate_id, event_type, payload, headers) VALUES
	('0dac5905-3ee6-475a-bee8-120cef52b413', 'wide', '1', 'Created', '{}', NULL);


--
-- Data for Name: own_recovery; Type: TABLE DATA; Schema: app; Owner: postgres
--



--
-- Data for Name: own_recovery_page; Type: TABLE DATA; Schema: app; Owner: postgres
--



--
-- Data for Name: inbox; Type: TABLE DATA; Schema: public; Owner: inbox_owner
--

INSERT INTO public.inbox (consumer, message_id, claimed_at) VALUES
	('billing', 'ff9a1888-c06d-4834-bdea-b05e2542bc3e', '2027-01-05 09:47:44.474992+00'),
	('billing', 'bc103adb-0835-471d-810d-934cc69350f0', '2027-01-05 09:47:44.623598+00'),
	('billing', '46009c66-bd77-4125-9fc7-77ffb1788c1e', '2027-01-05 09:47:44.696285+00');


--
-- Data for Name: inbox_message; Type: TABLE DATA; Schema: public; Owner: inbox_owner
--

INSERT INTO public.inbox_message (seq, consumer, message_id, lane, topic, record_partition, record_offset, record_time, record_key, record_value, header_names, header_values, stored_at, state, attempts, next_attempt_at, last_error) OVERRIDING SYSTEM VALUE VALUES
	(1, 'billing', 'ff9a1888-c06d-4834-bdea-b05e2542bc3e', 'fda1672f-4b5d-378b-ad58-de3a579be149', 'outbox.event.order', 2, 0, '2027-01-05 09:47:37.778+00', '\x7061726b6564', '\x7b2263697479223a20225ac3bc72696368222c20226576656e74223a20227061726b6564222c2022746f74616c223a2033302e35307d', '{id,eventType,tenant}', '{"\\x66663961313838382d633036642d343833342d626465612d623035653235343262633365","\\x48617070656e6564","\\x61"}', '2027-01-05 09:47:44.474992+00', 'parked', 1, '2027-01-05 09:47:44.474992+00', 'java.lang.IllegalStateException: No such account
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
	(2, 'billing', 'bc103adb-0835-471d-810d-934cc69350f0', 'fda1672f-4b5d-378b-ad58-de3a579be149', 'outbox.event.order', 2, 2, '2027-01-05 09:47:37.868+00', '\x7061726b6564', '\x7b2263697479223a20225ac3bc72696368222c20226576656e74223a20226166746572207061726b6564222c2022746f74616c223a2033302e35307d', '{id,eventType,tenant}', '{"\\x62633130336164622d303833352d343731642d383130642d393334636336393335306630","\\x48617070656e6564","\\x61"}', '2027-01-05 09:47:44.623598+00', 'waiting', 0, '2027-01-05 09:47:44.623598+00', NULL);


--
-- Data for Name: inbox_offset; Type: TABLE DATA; Schema: public; Owner: inbox_owner
--

INSERT INTO public.inbox_offset (consumer, topic, record_partition, range_id, segment, first_offset, next_offset, updated_at) VALUES
	('billing', 'outbox.event.order', 2, 'ebdd02ea-a481-4842-928d-bcfa4965dca8', 0, 0, 3, '2027-01-05 09:47:44.623598+00'),
	('billing', 'outbox.event.order', 0, '82c5b7b3-f940-441d-bb7c-5a9b79720fb7', 0, 0, 1, '2027-01-05 09:47:44.696285+00');


--
-- Data for Name: outbox; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox (id, aggregate_type, aggregate_id, event_type, payload, headers, created_at, seq, published_at, attempts) OVERRIDING SYSTEM VALUE VALUES
	('406ca06d-fa2e-4e79-8b8e-f144f1cae1b3', 'invoice', '7b', 'Happened', '{"city": "Zürich", "event": "relayed", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:47:09.903047+00', 2, '2027-01-05 09:47:13.662823+00', 0),
	('537d948c-c81f-4e6c-8347-4212397eca9c', 'order', '7', 'Happened', '{"city": "Zürich", "event": "relay letter", "total": 30.50}', '[]', '2027-01-05 09:47:09.868408+00', 1, '2027-01-05 09:47:13.669065+00', 0),
	('d2f8dac9-d056-49c4-84a6-aabf5a8f0e2c', 'invoice', '8', 'Happened', '{"city": "Zürich", "event": "unmarked", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:47:14.916358+00', 3, NULL, 0),
	('46009c66-bd77-4125-9fc7-77ffb1788c1e', 'order', '1', 'Happened', '{"city": "Zürich", "event": "delivered", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:47:22.314998+00', 4, '2027-01-05 09:47:22.313518+00', 0),
	('1f1df328-bead-4b14-9c8e-68e5756a7d5f', 'receipt', '1', 'Happened', '{"city": "Zürich", "event": "replayed", "total": 30.50}', '{"tenant": "a", "outbox-replay": "70f97a57"}', '2027-01-05 09:47:26.561191+00', 6, '2027-01-05 09:47:26.560052+00', 0),
	('ff9a1888-c06d-4834-bdea-b05e2542bc3e', 'order', 'parked', 'Happened', '{"city": "Zürich", "event": "parked", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:47:37.768976+00', 7, '2027-01-05 09:47:37.767934+00', 0),
	('bc103adb-0835-471d-810d-934cc69350f0', 'order', 'parked', 'Happened', '{"city": "Zürich", "event": "after parked", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:47:37.838791+00', 8, '2027-01-05 09:47:37.837722+00', 0),
	('2d36b8e5-a1a9-47e8-8d03-38b6918d5e7f', 'order', '4', 'Happened', '{"city": "Zürich", "event": "discarded", "total": 30.50}', '[]', '2027-01-05 09:47:45.476472+00', 9, '2027-01-05 09:47:45.469505+00', 0),
	('f38b167b-a884-41f0-8096-ee0b98d72921', 'order', '5', 'Happened', '{"city": "Zürich", "event": "redriven", "total": 30.50}', NULL, '2027-01-05 09:47:45.544768+00', 11, '2027-01-05 09:47:45.534491+00', 0),
	('0ea4dbd5-4231-46df-bf1e-e3db1451ad4d', 'order', 'held', 'Happened', '{"city": "Zürich", "event": "letter", "total": 30.50}', '[]', '2027-01-05 09:47:59.439363+00', 12, '2027-01-05 09:47:59.429447+00', 0),
	('c5fd68f2-a2c5-4256-8ec1-553d10794cc9', 'order', 'held', 'Happened', '{"city": "Zürich", "event": "first follower", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:47:59.700209+00', 13, '2027-01-05 09:47:59.699096+00', 0),
	('d1c4cdb5-a582-47a9-8693-3afc564fb884', 'order', 'held', 'Happened', '{"city": "Zürich", "event": "second follower", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:47:59.74007+00', 14, '2027-01-05 09:47:59.739046+00', 0),
	('0dd00b11-ce1f-4515-aa3e-f07353ef4f8f', 'invoice', '2', 'Happened', '{"city": "Zürich", "event": "audited", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:48:34.907389+00', 15, '2027-01-05 09:48:34.906111+00', 0),
	('ebc05dd2-5296-458b-b0b0-e3b438dc42c8', 'marker', 'ebc05dd2-5296-458b-b0b0-e3b438dc42c8', NULL, '{}', NULL, '2027-01-05 09:48:34.956156+00', 16, '2027-01-05 09:48:34.955012+00', 0),
	('c9b8470c-6c1e-4372-84ce-6db8613f1d23', 'marker', 'c9b8470c-6c1e-4372-84ce-6db8613f1d23', NULL, '{}', NULL, '2027-01-05 09:48:35.011232+00', 17, '2027-01-05 09:48:35.00982+00', 0),
	('541487ae-7fa5-407b-8315-6a76a52a396d', 'invoice', '3', 'Happened', '{"city": "Zürich", "event": "after quiet", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:48:42.126668+00', 18, '2027-01-05 09:48:42.125362+00', 0),
	('9e30c2a9-f2e7-48b6-80f4-afaf11d41f7d', 'invoice', '6', 'Happened', '{"city": "Zürich", "event": "listed", "total": 30.50}', '{"tenant": "a"}', '2027-01-05 09:48:44.681307+00', 19, '2027-01-05 09:48:44.680249+00', 0);


--
-- Data for Name: outbox_audit_event; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_audit_event (pipeline, event_id, state, found_at, released_xid, reason, aggregate_type, created_at) VALUES
	('outbox', 'ebc05dd2-5296-458b-b0b0-e3b438dc42c8', 'missing', '2027-01-05 09:48:37.880849+00', NULL, NULL, 'marker', '2027-01-05 09:48:34.956156+00'),
	('outbox', 'c9b8470c-6c1e-4372-84ce-6db8613f1d23', 'accepted', '2027-01-05 09:48:37.880849+00', NULL, NULL, 'marker', '2027-01-05 09:48:35.011232+00');


--
-- Data for Name: outbox_audit_mark; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_audit_mark (pipeline, before_xid, taken_at, complete, verified, unverified, missing, stored_at, starts, ends, written_xid, listed) VALUES
	('outbox', 983, '2027-01-05 09:48:34.800805+00', true, 0, 0, 0, '2027-01-05 09:48:34.82606+00', '{"topics": {"outbox.dead-letter/sC3NVPF8QsSjwicUZ7xCiQ": {"0": {"last": -1, "next": 8, "digest": 0}}, "outbox.event.order/3PhiwS5lQO2Qo98OzQuccg": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 4, "digest": 0}}, "outbox.event.invoice/0fnPEbj_RzaMFO04ALCKYw": {"0": {"last": -1, "next": 2, "digest": 0}, "1": {"last": -1, "next": 2, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}, "outbox.event.receipt/n2sEDiZTTPO3_0jqoqZ2ug": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}}}', '{"topics": {"outbox.dead-letter/sC3NVPF8QsSjwicUZ7xCiQ": {"0": {"last": -1, "next": 8, "digest": 0}}, "outbox.event.order/3PhiwS5lQO2Qo98OzQuccg": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 4, "digest": 0}}, "outbox.event.invoice/0fnPEbj_RzaMFO04ALCKYw": {"0": {"last": -1, "next": 2, "digest": 0}, "1": {"last": -1, "next": 2, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}, "outbox.event.receipt/n2sEDiZTTPO3_0jqoqZ2ug": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}}}', '983', 0),
	('outbox', 1000, '2027-01-05 09:48:39.225973+00', true, 1, 0, 2, '2027-01-05 09:48:40.546923+00', '{"topics": {"outbox.dead-letter/sC3NVPF8QsSjwicUZ7xCiQ": {"0": {"last": 6, "next": 8, "digest": -2086888841087576477}}, "outbox.event.order/3PhiwS5lQO2Qo98OzQuccg": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 4, "digest": 0}}, "outbox.event.invoice/0fnPEbj_RzaMFO04ALCKYw": {"0": {"last": 0, "next": 2, "digest": -7784855900665217950}, "1": {"last": 0, "next": 2, "digest": 96116041876169069}, "2": {"last": 0, "next": 2, "digest": 2127509996630450423}}, "outbox.event.receipt/n2sEDiZTTPO3_0jqoqZ2ug": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}}}', '{"topics": {"outbox.dead-letter/sC3NVPF8QsSjwicUZ7xCiQ": {"0": {"last": 6, "next": 8, "digest": -2086888841087576477}}, "outbox.event.order/3PhiwS5lQO2Qo98OzQuccg": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 4, "digest": 0}}, "outbox.event.invoice/0fnPEbj_RzaMFO04ALCKYw": {"0": {"last": 0, "next": 2, "digest": -7784855900665217950}, "1": {"last": 0, "next": 2, "digest": 96116041876169069}, "2": {"last": 0, "next": 2, "digest": 2127509996630450423}}, "outbox.event.receipt/n2sEDiZTTPO3_0jqoqZ2ug": {"0": {"last": -1, "next": 4, "digest": 0}, "1": {"last": -1, "next": 0, "digest": 0}, "2": {"last": -1, "next": 0, "digest": 0}}}}', '1005', 0);


--
-- Data for Name: outbox_audit_state; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_audit_state (pipeline, checked_at, obstacle, routing, routed_xid, tasks, doubt, doubted_at, routed_at) VALUES
	('outbox', '2027-01-05 09:48:41.715091+00', 'cannot read Kafka: java.lang.InterruptedException', 'ff88e2f2-5991-313c-a2e7-beaf4d463f6a', 0, '{"outbox": "47b8db9c-a530-3ef7-93c0-b74af927a8ed"}', '', NULL, '2027-01-05 09:48:34.800805+00');


--
-- Data for Name: outbox_dead_letter; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_dead_letter (topic_id, record_partition, record_offset, record_millis, letter_fingerprint, event_id, reason, state, resolved_at, resolved_by) VALUES
	('outbox.dead-letter/sC3NVPF8QsSjwicUZ7xCiQ', 0, 0, 1799142433132, '6002f2e5-9a65-3fbf-95cf-d6b565e7b21c', '537d948c-c81f-4e6c-8347-4212397eca9c', 'HEADERS_NOT_OBJECT', 'unresolved', NULL, NULL),
	('outbox.dead-letter/sC3NVPF8QsSjwicUZ7xCiQ', 0, 2, 1799142465510, 'f1c58c21-67fa-3259-97f1-a3644fe11d62', '2d36b8e5-a1a9-47e8-8d03-38b6918d5e7f', 'HEADERS_NOT_OBJECT', 'discarded', '2027-01-05 09:47:52.677699+00', 'postgres'),
	('outbox.dead-letter/sC3NVPF8QsSjwicUZ7xCiQ', 0, 4, 1799142465588, 'a62e763d-4532-3981-b10b-24b20a2e56e8', 'f38b167b-a884-41f0-8096-ee0b98d72921', 'HEADERS_NOT_OBJECT', 'redriven', '2027-01-05 09:47:58.526551+00', 'postgres');


--
-- Data for Name: outbox_held; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_held (entry, slot_name, hold_key, aggregate_type, aggregate_id, place, event_id, source_lsn, reason, held_at, added_step, removed_step, schema_id, change) OVERRIDING SYSTEM VALUE VALUES
	(5, 'outbox', '0eb29f5d-6149-3847-90bc-d6f6e741a7a1', 'order', 'held', 4294967336, '0ea4dbd5-4231-46df-bf1e-e3db1451ad4d', '0/1E74C08', 'HEADERS_NOT_OBJECT', '2027-01-05 09:47:59.519124+00', 4294967336, NULL, NULL, NULL),
	(6, 'outbox', '0eb29f5d-6149-3847-90bc-d6f6e741a7a1', 'order', 'held', 4294967337, 'c5fd68f2-a2c5-4256-8ec1-553d10794cc9', '0/1E76348', NULL, '2027-01-05 09:47:59.73123+00', 4294967337, NULL, 'e79b465d-65fa-3fbd-860e-8d875acbb4a4', '\x0154146f7574626f782e7075626c69632e6f7574626f78520830005206542463356664363866322d613263352d343235362d386563312d35353364313037393463633954056f72646572540468656c64540848617070656e6564543e7b2263697479223a20225ac3bc72696368222c20226576656e74223a2022666972737420666f6c6c6f776572222c2022746f74616c223a2033302e35307d540f7b2274656e616e74223a202261227d5210540b332e382e302e46696e616c540a706f737467726573716c54066f7574626f784cd7aefea9ae3430005408706f73746772657354175b223331393430333532222c223331393431343438225d4ceeda9c83f88999034cb0eba598d9d1f5fb1854067075626c696354066f7574626f784c98074cc8c69d0f30003000300030005401634cf1aefea9ae344ce7a69e83f88999034cf098dfa4d9d1f5fb1800'),
	(7, 'outbox', '0eb29f5d-6149-3847-90bc-d6f6e741a7a1', 'order', 'held', 4294967338, 'd1c4cdb5-a582-47a9-8693-3afc564fb884', '0/1E768C8', NULL, '2027-01-05 09:47:59.761836+00', 4294967338, NULL, 'e79b465d-65fa-3fbd-860e-8d875acbb4a4', '\x0154146f7574626f782e7075626c69632e6f7574626f78520830005206542464316334636462352d613538322d343761392d383639332d33616663353634666238383454056f72646572540468656c64540848617070656e6564543f7b2263697479223a20225ac3bc72696368222c20226576656e74223a20227365636f6e6420666f6c6c6f776572222c2022746f74616c223a2033302e35307d540f7b2274656e616e74223a202261227d5210540b332e382e302e46696e616c540a706f737467726573716c54066f7574626f784c80affea9ae3430005408706f73746772657354175b223331393431383536222c223331393432383536225d4c869b9f83f88999034cf0a6ebabd9d1f5fb1854067075626c696354066f7574626f784c9a074cc8d19d0f30003000300030005401634c88affea9ae344cabd99f83f88999034cc0fcd1afd9d1f5fb1800');


--
-- Data for Name: outbox_hold_decision; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_hold_decision (decision, event_id, source_lsn, new_event_id, decided_at) OVERRIDING SYSTEM VALUE VALUES
	(1, '2d36b8e5-a1a9-47e8-8d03-38b6918d5e7f', '0/1DE1EC0', NULL, '2027-01-05 09:47:52.677699+00');


--
-- Data for Name: outbox_hold_reader; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_hold_reader (slot_name, first_step, start_lsn, committed_step, version, undone_after, undone_before) VALUES
	('outbox', 8589934674, 33551312, 8589934677, 9, 0, 0);


--
-- Data for Name: outbox_hold_schema; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_hold_schema (schema_id, definition) VALUES
	('e79b465d-65fa-3fbd-860e-8d875acbb4a4', '\x0154065354525543545a00541d6f7574626f782e7075626c69632e6f7574626f782e456e76656c6f70654902300030000854066265666f726554065354525543545a01541a6f7574626f782e7075626c69632e6f7574626f782e56616c756530003000300006540269645406535452494e475a005415696f2e646562657a69756d2e646174612e55756964490130003000542430303030303030302d303030302d303030302d303030302d303030303030303030303030540e6167677265676174655f747970655406535452494e475a0030003000300030003000540c6167677265676174655f69645406535452494e475a0030003000300030003000540a6576656e745f747970655406535452494e475a013000300030003000300054077061796c6f61645406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e49013000300030005407686561646572735406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e490130003000300030005405616674657254065354525543545a01541a6f7574626f782e7075626c69632e6f7574626f782e56616c756530003000300006540269645406535452494e475a005415696f2e646562657a69756d2e646174612e55756964490130003000542430303030303030302d303030302d303030302d303030302d303030303030303030303030540e6167677265676174655f747970655406535452494e475a0030003000300030003000540c6167677265676174655f69645406535452494e475a0030003000300030003000540a6576656e745f747970655406535452494e475a013000300030003000300054077061796c6f61645406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e49013000300030005407686561646572735406535452494e475a015415696f2e646562657a69756d2e646174612e4a736f6e490130003000300030005406736f7572636554065354525543545a005427696f2e646562657a69756d2e636f6e6e6563746f722e706f737467726573716c2e536f7572636549013000300010540776657273696f6e5406535452494e475a00300030003000300030005409636f6e6e6563746f725406535452494e475a003000300030003000300054046e616d655406535452494e475a0030003000300030003000540574735f6d735405494e5436345a00300030003000300030005408736e617073686f745406535452494e475a015415696f2e646562657a69756d2e646174612e456e756d490130004d015407616c6c6f7765645452747275652c66697273742c66697273745f696e5f646174615f636f6c6c656374696f6e2c6c6173745f696e5f646174615f636f6c6c656374696f6e2c6c6173742c66616c73652c696e6372656d656e74616c540566616c7365540264625406535452494e475a0030003000300030003000540873657175656e63655406535452494e475a0130003000300030003000540574735f75735405494e5436345a0130003000300030003000540574735f6e735405494e5436345a01300030003000300030005406736368656d615406535452494e475a003000300030003000300054057461626c655406535452494e475a00300030003000300030005404747849645405494e5436345a013000300030003000300054036c736e5405494e5436345a01300030003000300030005404786d696e5405494e5436345a013000300030003000300054066f726967696e5406535452494e475a0130003000300030003000540a6f726967696e5f6c736e5405494e5436345a01300030003000300030003000540b7472616e73616374696f6e54065354525543545a01540b6576656e742e626c6f636b49013000300003540269645406535452494e475a0030003000300030003000540b746f74616c5f6f726465725405494e5436345a00300030003000300030005415646174615f636f6c6c656374696f6e5f6f726465725405494e5436345a0030003000300030003000300054026f705406535452494e475a0030003000300030003000540574735f6d735405494e5436345a0130003000300030003000540574735f75735405494e5436345a0130003000300030003000540574735f6e735405494e5436345a01300030003000300030003000540269644102540b6167677265676174656964540c6167677265676174655f69644102540d61676772656761746574797065540e6167677265676174655f7479706554077061796c6f61644102540474797065540a6576656e745f7479706554076865616465727330003000541274726163696e677370616e636f6e7465787441005a00');


--
-- Data for Name: outbox_kept_row; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_kept_row (event_id, kept_at, kept_for) VALUES
	('537d948c-c81f-4e6c-8347-4212397eca9c', '2027-01-05 09:47:13.338814+00', '{""}'),
	('0ea4dbd5-4231-46df-bf1e-e3db1451ad4d', '2027-01-05 09:47:59.537001+00', '{outbox}');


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
	('33a563ca-b974-a35c-1e1f-ec08e6c7b4ac', '840', '2027-01-05 09:47:26.561191+00', 0, '(0,7)', '2027-01-05 09:47:37.33851+00', '2027-01-05 09:47:37.073497+00'),
	('07de861e-43ae-8707-524d-655af01fcc1c', '873', '2027-01-05 09:47:45.544768+00', 1, '(0,12)', '2027-01-05 09:47:58.624861+00', '2027-01-05 09:47:58.484505+00');


--
-- Data for Name: outbox_partition; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--



--
-- Data for Name: outbox_recovery; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_recovery (slot_name, list_id, outboxes, slot_lsn) VALUES
	('outbox', 'f57235a9-538f-4fd9-b3e2-a16f446dfce2', '[{"id": "id", "time": "created_at", "table": "outbox", "schema": "public", "columns": [{"name": "id", "type": "2950", "modifier": -1}, {"name": "aggregate_type", "type": "25", "modifier": -1}, {"name": "aggregate_id", "type": "25", "modifier": -1}, {"name": "event_type", "type": "25", "modifier": -1}, {"name": "payload", "type": "3802", "modifier": -1}, {"name": "headers", "type": "3802", "modifier": -1}], "id_type": "uuid", "registry": "16429", "relation": "16413", "time_type": "timestamptz"}]', '0/20E5BF8');


--
-- Data for Name: outbox_recovery_page; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_recovery_page (list_id, preceding, targets, sources, uuids, ids, times) VALUES
	('f57235a9-538f-4fd9-b3e2-a16f446dfce2', 0, '{0,0,0}', '{16413,16413,16413}', '{537d948c-c81f-4e6c-8347-4212397eca9c,ebc05dd2-5296-458b-b0b0-e3b438dc42c8,9e30c2a9-f2e7-48b6-80f4-afaf11d41f7d}', '{NULL,NULL,NULL}', '{NULL,NULL,NULL}');


--
-- Data for Name: outbox_relay; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_relay (instance, alive_until) VALUES
	('13189@localhost f9cf8b45-a67f-4535-ab7e-1307a4dc4f3c', '2027-01-05 09:47:22.374988+00');


--
-- Data for Name: outbox_retention_mark; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_retention_mark (only_row, confirmed_before, pending_before, pending_lsn, column_types, column_versions, timeline, columns_lsn, altered_xid, altered_at, altered_lsn) VALUES
	(true, NULL, NULL, NULL, '{}', '767 767 767 757 757 757 767 767 806 767', '00000001', '0/1922610', NULL, NULL, NULL);


--
-- Data for Name: outbox_schema_version; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_schema_version (script, version, settings, given, applied_at, applied_by) VALUES
	('15_event_rules.sql', '0.11.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 09:47:20.838409+00', 'postgres'),
	('20_outbox.sql', '0.11.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 09:47:20.876761+00', 'postgres'),
	('25_upkeep.sql', '0.11.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 09:47:20.907121+00', 'postgres'),
	('26_partitions.sql', '0.11.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 09:47:20.930995+00', 'postgres'),
	('27_maintain.sql', '0.11.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 09:47:20.941164+00', 'postgres'),
	('30_publication.sql', '0.11.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "off", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 09:47:20.970699+00', 'postgres'),
	('50_grants.sql', '0.11.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 09:47:21.040123+00', 'postgres'),
	('55_holds.sql', '0.11.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 09:47:21.050696+00', 'postgres'),
	('57_audit.sql', '0.11.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 09:47:21.063288+00', 'postgres'),
	('60_table_free.sql', '0.11.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 09:47:21.073061+00', 'postgres'),
	('65_polling.sql', '0.11.0', '{"polling": "on", "slot_name": "outbox", "table_free": "off", "replication": "on", "payload_type": "jsonb", "topic_prefix": "outbox.event.", "polling_notify": "on", "max_record_bytes": "1000000", "publication_name": "outbox", "allow_null_payload": "off", "publish_created_at": "off"}', '{}', '2027-01-05 09:47:21.095272+00', 'postgres');


--
-- Data for Name: outbox_shard; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_shard (shard, owner, epoch, leased_until, batch, letter_batch, letters_since, large_row_bytes, kafka_cluster) VALUES
	(0, '13189@localhost f9cf8b45-a67f-4535-ab7e-1307a4dc4f3c', 2, '2027-01-05 09:47:22.380774+00', 0, NULL, NULL, NULL, 'sjzFRenKRLSZ6WDE6mJleA'),
	(1, '13189@localhost f9cf8b45-a67f-4535-ab7e-1307a4dc4f3c', 2, '2027-01-05 09:47:22.380813+00', 1, '1.1.bd5778292a8d0def.AQ', NULL, NULL, NULL),
	(3, '13189@localhost f9cf8b45-a67f-4535-ab7e-1307a4dc4f3c', 2, '2027-01-05 09:47:22.380815+00', 1, NULL, NULL, NULL, NULL),
	(2, '13189@localhost f9cf8b45-a67f-4535-ab7e-1307a4dc4f3c', 2, '2027-01-05 09:47:22.380817+00', 0, NULL, NULL, NULL, NULL);


--
-- Data for Name: outbox_slot; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_slot (slot_name, publication_name, registered_lsn, registered_at, owes_events, counted_since, transactions, unread_lsn, publication_oid, system_identifier, outbox_oid, membership_oid, delivered_lsn, delivered_at, receipt, listed_at, first_registered_at) VALUES
	('outbox', 'outbox', '0/20E5BF8', '2027-01-05 09:48:55.052471+00', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '0/20005D8', '2027-01-05 09:48:44.131195+00', '{"lsn": "0/20005D8", "offset": {"lsn": 33555928, "txId": 1011, "ts_usec": 1799142522129415, "lsn_commit": 33555928, "outbox_slot": "outbox", "exactly_once": true, "outbox_passed": "nf:fpjlk:hpqqmpkusk:s7:jz74w:hpqqnxmg29:1cerv0r:jz7x4", "outbox_stream": "hpqqnxg838", "delivery_guard": true, "outbox_batches": 2, "outbox_timeline": 1, "outbox_hold_step": 8589934677, "outbox_system_id": "7727257866766864474", "outbox_keepalives": true, "outbox_quiet_since": 33554016, "outbox_hold_version": 9, "outbox_slot_restart": 33528672, "outbox_quiet_positions": "20005d8", "offset_flush_interval_ms": 1000, "outbox_quiet_after_message": true}, "stream": "hpqqnxg838", "topics": {"outbox.dead-letter": "sC3NVPF8QsSjwicUZ7xCiQ 0:7:1:0", "outbox.event.order": "3PhiwS5lQO2Qo98OzQuccg 0:3:1:0 2:3:1:0", "outbox.event.invoice": "0fnPEbj_RzaMFO04ALCKYw 2:3:1:0", "outbox.event.receipt": "n2sEDiZTTPO3_0jqoqZ2ug 0:3:1:0", "__debezium-heartbeat.outbox": "SBAXdAL2TDmIzd3dOhaQtw 0:137:1:0"}, "cluster": "sjzFRenKRLSZ6WDE6mJleA", "moved_to": "next-cluster", "connector": "outbox", "exactly_once": true}', '2027-01-05 09:48:55.052471+00', '2027-01-05 09:47:21.02613+00');


--
-- Data for Name: outbox_slot_log; Type: TABLE DATA; Schema: public; Owner: outbox_owner
--

INSERT INTO public.outbox_slot_log (logged_at, logged_by, action, slot_name, from_lsn, to_lsn, lost) VALUES
	('2027-01-05 09:48:54.463994+00', 'postgres', 'recreate', 'outbox', NULL, NULL, 'no event');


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

\unrestrict tBRCPiaNcwokvXAgAOLEGL2DOvUoihNVackt5MMd87fZLgL7db77AdhmpRxcpAl

