"""One set of cases for the clients of all three languages. clients/tests/run runs it against each kind of host."""

import http.server
import itertools
import json
import os
import random
import re
import shlex
import socket
import subprocess
import threading
import time
import unittest
from base64 import urlsafe_b64decode, urlsafe_b64encode
from collections import Counter

import model
import rig
from proxy import CUT_REPLY, GATEWAY_TIMEOUT, HANG, LOSE_REPLY, PASS, THROTTLE, Tunnel, unreliable
from rig import COMMANDS, DRIVERS, LANGUAGES, URL, Case, as_json, base64, binary, only_on, plain, text, wait_until

tearDownModule = rig.tearDownModule
Model = model.Model

ALL_BYTES = bytes(range(256))
HEADERS = [["tag", text("a")], ["tag", binary(b"\xff")], ["empty", text("")], ["none", None], ["größe", text("🍵")]]
STORED_HEADERS = [["tag", "YQ=="], ["tag", "/w=="], ["empty", ""], ["none", None], ["größe", base64("🍵")]]
TEXTS = ["", "🍵 tea", "42", "null", '"quoted"', "\ufeffwith a mark", "\0\n\u2028\\", '{"a": 1}', "x" * 1_000_000]
JSON_TEXTS = ["1.10", "null", " 12", "true\n", '"a"', '{"a": 1}', "[]", "-1e3", "9" * 5000]
# It asks for a pause beyond any timeout, so the request ends at once.
AWAY = (503, {"error_code": 50300, "message": "Away."}, {"Retry-After": "3600"})
WRONG_CLOCK = {"key": text("k7"), "value": text("wrong"), "time": "2136-01-01T00:00:00Z"}
FORBIDDEN = (403, {"message": "Forbidden"}, {})


def at(minute):
    return f"2026-05-20T16:{minute:02}:00Z"


def first(*fates):
    """Gives these fates to the next requests, and passes the rest."""
    left = list(fates)
    return lambda _: left.pop(0) if left else PASS


class Writing(Case):
    def test_100000_records_survive_lost_replies_and_throttling(self):
        for do in "write_all", "produce":
            self.topic += "-2"
            self.create(partitions=4)
            self.proxy.fate = unreliable(do)
            self.do(do, count=100_000, size=200)
            self.proxy.fate = first(PASS, CUT_REPLY, PASS, LOSE_REPLY, GATEWAY_TIMEOUT)

            self.assert_each_once_and_in_order(self.do("read", brief=True), 100_000)

    def test_the_same_check_fails_if_the_key_does_not_arrive(self):
        self.create()
        fate = first(LOSE_REPLY)
        self.proxy.fate = lambda request: request.headers.pop("idempotency-key") and fate(request)
        self.do("write_all", count=100, size=10)

        with self.assertRaises(AssertionError):
            self.assert_each_once_and_in_order(self.do("read", url=URL, brief=True), 100)

    def test_10000_small_records_take_three_requests_and_one_write_takes_one(self):
        self.create(partitions=3)

        self.assertEqual(self.do("write_all", count=10_000, size=200), 10_000)
        self.assertEqual(len(self.proxy.requests), 3)
        self.do("write", record={"value": text("tea")})
        self.assertEqual(len(self.proxy.requests), 4)

    def test_request_is_binary_unless_a_record_needs_json_and_both_store_the_same(self):
        self.create()
        record = {"key": binary(ALL_BYTES), "value": text("1.10"), "headers": HEADERS, "time": at(0), "partition": 0}

        self.do("write_all", records=[record])
        self.do("write_all", records=[record, {"value": None, "time": "1972-01-01T00:00:00Z"}])

        types = [request.headers["content-type"] for request in self.proxy.requests]
        self.assertEqual(types, ["application/octet-stream", "application/json"])
        stored = self.directly("GET", f"/topics/{self.topic}/partitions/0/records?offset=0")["data"]
        self.assertEqual([each["timestamp"] for each in stored[1:]], [stored[0]["timestamp"], 63_072_000_000])
        for field in "key", "value", "headers":
            self.assertEqual(stored[0][field], stored[1][field])

    def test_partition_minus_one_is_refused(self):
        self.create()

        self.assertEqual(self.fails("(?i)partition", "write", record={"value": None, "partition": -1})["refused"], [0])

    def test_runs_that_lack_a_record_leave_the_outcome_unknown(self):
        self.create()
        self.proxy.change_answer = lambda body: body.replace(b'"record_count":2', b'"record_count":1')

        self.assertEqual(self.fails("2 unknown", "write_all", count=2, size=10)["unknown"], [0, 1])

    def test_url_without_the_cluster_costs_one_more_request(self):
        self.create(partitions=3)

        position = self.do("write", url=self.proxy.url.partition("/v3/")[0], record={"value": None, "partition": 2})

        self.assertEqual((position, len(self.proxy.requests)), ([2, 0], 2))

    def test_topic_with_small_batches_gets_smaller_requests(self):
        self.create(partitions=2, max_message_bytes=20_000)

        self.do("write_all", count=3000, size=200)

        self.assert_each_once_and_in_order(self.do("read", url=URL, brief=True), 3000)
        self.assertLess(len(self.proxy.requests), 80)

    def test_record_that_is_too_large_stops_the_write_and_is_named(self):
        for do, size in ("write_all", 5000), ("produce", 5000), ("write_all", 2_000_000):
            self.topic += "-2"
            self.create(max_message_bytes=2000)
            values = [*"abcde", "x" * size, *"fg"]

            answer = self.fails("(?i)large|max.message.bytes", do, records=[{"value": text(v)} for v in values])

            self.assertEqual((answer["stored"], answer["refused"][0], answer["unknown"]), ([0, 1, 2, 3, 4], 5, []))
            self.assertEqual(self.texts(), [*"abcde"])

    def test_other_records_of_a_request_are_stored_around_a_missing_partition_or_an_invalid_record_without_keys(self):
        lost = keyed("k", "lost", partition=9)
        for bad, key in (lost, True), (WRONG_CLOCK, False), (lost, False):
            self.topic += "-2"
            self.create()
            records = [keyed("k", "a"), bad, keyed("k", "b"), bad, keyed("k", "c")]

            answer = self.fails("3 stored, 2 refused", "write_all", records=records, idempotency_key=key)

            self.assertEqual((answer["stored"], answer["refused"], self.texts()), ([0, 2, 4], [1, 3], [*"abc"]))

    def test_invalid_record_does_not_take_those_before_it(self):
        self.create(cleanup_policy="compact")
        records = [{"value": text(str(n)), "key": None if n == 6 else text("k")} for n in range(9)]

        answer = self.fails("(?i)key", "write_all", records=records)

        self.assertEqual((answer["stored"], answer["refused"]), ([0, 1, 2, 3, 4, 5], [6, 7, 8]))

    def test_value_of_another_type_than_the_form_is_refused_after_those_before_it(self):
        self.create()

        answer = self.fails(
            "does not accept", "write_all", form="text", records=[{"value": v} for v in (text("a"), as_json(1))]
        )

        self.assertEqual((answer["stored"], answer["refused"], self.texts()), ([0], [1], ["a"]))

    def test_half_a_surrogate_pair_is_refused(self):
        self.fails("surrogate", "write", record={"value": text("\ud83c")})

    def test_outcome_is_unknown_if_no_reply_arrives_in_time(self):
        self.create()
        self.proxy.fate = lambda _: GATEWAY_TIMEOUT

        answer = self.fails("1 unknown", "write", record={"value": text("a")}, connect={"timeout_ms": 1500})

        self.assertEqual((answer["unknown"], answer["refused"]), ([0], []))

    def test_denial_after_a_lost_reply_leaves_the_outcome_unknown(self):
        self.create()
        self.proxy.fate = first(LOSE_REPLY, FORBIDDEN)

        self.assertEqual(self.fails("403", "write", record={"value": text("a")})["unknown"], [0])

    def test_error_of_the_whole_request_after_a_lost_reply_is_not_taken_for_a_report(self):
        self.create()
        for status, more in (400, {}), (403, {"kafka_error": "TOPIC_AUTHORIZATION_FAILED"}), (404, {}):
            self.proxy.fate = first(LOSE_REPLY, (status, {"error_code": status * 100, "message": "No.", **more}, {}))

            self.assertEqual(self.fails("No", "write", record={"value": text("a")})["unknown"], [0])

    def test_report_after_a_lost_reply_decides(self):
        self.create()
        self.proxy.fate = first(LOSE_REPLY)

        self.assertEqual(self.fails("timestamp", "write", record=WRONG_CLOCK)["refused"], [0])

    def test_call_without_a_key_says_to_write_only_the_rest(self):
        self.create()
        records = [keyed("a"), WRONG_CLOCK, keyed("b")]

        answer = self.fails(
            "omit record 1, and write only the records that are not stored.$", "write_all", records=records
        )

        self.assertEqual((answer["stored"], answer["refused"]), ([0], [1, 2]))

    def test_any_route_names_the_cause_of_a_write_that_stores_nothing(self):
        for route, body in ("records", [{}, {}]), ("records:batch", {"entries": [{"id": "a"}]}):
            self.fails("^There is no topic", "request", method="POST", path=f"/topics/{self.topic}/{route}", body=body)

    def test_write_without_a_key_is_repeated_only_if_it_had_no_effect(self):
        self.create()
        self.proxy.fate = first((503, {"error_code": 50300}, {}), (429, {}, {"Retry-After": "1"}), LOSE_REPLY)

        answer = self.fails("1 unknown", "write", record={"value": text("a")}, idempotency_key=False)

        self.assertEqual((answer["unknown"], len(self.proxy.requests), self.texts()), ([0], 3, ["a"]))
        self.assertNotIn("idempotency-key", self.proxy.requests[0].headers)

    @only_on("server")
    def test_connection_that_was_idle_for_long_is_not_used(self):
        self.create()

        self.do("write_twice", sleep_ms=11_000)

        self.assertEqual(len({request.port for request in self.proxy.requests}), 2)

    def test_producer_takes_only_a_full_buffer_while_the_server_is_away(self):
        self.proxy.fate = lambda _: (429, {}, {})

        # The time can end during the last attempt. Its records are then unknown.
        answer = self.fails(
            "429|the request timed out", "produce", count=1000, size=100_000, connect={"timeout_ms": 3000}
        )

        self.assertEqual(answer["stored"], [])
        self.assertIn(len(answer["refused"]) + len(answer["unknown"]), range(1, 100))

    def test_no_attempt_begins_just_before_the_timeout(self):
        self.create()
        self.proxy.requests.clear()
        self.proxy.fate = lambda _: (429, {}, {"Retry-After": "1"})

        # A loaded machine can use up the time during the first attempt.
        self.fails("429|the request timed out", "write", record={"value": text("a")}, connect={"timeout_ms": 1200})

        self.assertEqual(len(self.proxy.requests), 1)

    def test_create_does_nothing_if_the_topic_exists_even_without_the_right(self):
        self.do("create", partitions=3, retention="30d")
        self.do("create", partitions=1)
        self.proxy.fate = first(FORBIDDEN)
        self.do("create", partitions=1)

        self.assertEqual(self.directly("GET", f"/topics/{self.topic}")["partitions_count"], 3)
        self.assertEqual(self.directly("GET", f"/topics/{self.topic}/configs/retention.ms")["value"], "2592000000")
        self.fails("not a valid retention", "create", partitions=1, retention="soon")

    def test_create_warns_of_each_given_setting_that_differs(self):
        spelled = {"cleanup.policy": "compact, delete", "preallocate": "True", "min.cleanable.dirty.ratio": "0.250"}
        spelled["retention.ms"] = "604800000"
        self.do("create", partitions=3, configs=spelled)

        for same in {}, {"partitions": 3}, {"configs": spelled}:
            self.assertEqual(self.warnings("create", **same), "")
        self.assertIn(
            "partitions is 3, not 1; retention.ms is 604800000, not 1000.",
            self.warnings("create", partitions=1, configs={**spelled, "retention.ms": "1000"}),
        )
        self.proxy.fate = lambda request: FORBIDDEN if request.path.endswith("/configs") else PASS
        self.assertIn("cannot be compared", self.warnings("create", retention="forever"))

    def test_create_fails_only_if_the_topic_keeps_less_than_is_asked_for(self):
        week, compact = {"retention.ms": "604800000"}, {"cleanup.policy": "compact"}
        capped = {"retention.ms": "-1", "retention.bytes": "9000"}
        for found, asked, less in (
            (week, {"retention": "forever"}, "retention.ms is 604800000"),
            (week, {"retention": "8d"}, "retention.ms is 604800000"),
            (week, {"configs": {"retention.ms": "-1"}}, "retention.ms is 604800000"),
            (week, {"configs": compact}, "retention.ms is 604800000"),
            (capped, {"retention": "forever"}, "retention.bytes is 9000"),
            (capped, {"configs": {"retention.bytes": "9001"}}, "retention.bytes is 9000"),
            (week | compact, {"retention": "forever"}, "cleanup.policy is compact"),
            (week, {}, None),
            (week, {"retention": "7d"}, None),
            (week, {"retention": "1d"}, None),
            (week, {"configs": {"retention.bytes": "9000"}}, None),
            (capped, {"configs": capped}, None),
            ({"retention.ms": "-1"}, {"retention": "30d"}, None),
            (week | compact, {"configs": {"retention.ms": "-1"} | compact}, None),
        ):
            self.topic += "2"
            self.do("create", partitions=1, configs=found)

            if less:
                self.fails(f"retains less data than create requests: {less}\\.", "create", **asked)
            else:
                self.do("create", **asked)

    def test_create_that_cannot_look_at_the_retention_in_an_outage_fails(self):
        self.create()
        self.proxy.fate = lambda request: AWAY if request.path.endswith("/configs") else PASS

        self.fails("Away", "create", retention="forever")

    def test_retention_is_a_duration_of_the_commands(self):
        self.do("create", retention="1Y 1h30M")

        self.assertEqual(self.directly("GET", f"/topics/{self.topic}/configs/retention.ms")["value"], "31541400000")
        for unclear in "6M", "1y6M", "1 month":
            self.fails("not a valid retention", "create", retention=unclear)

    def test_create_without_a_retention_sends_none(self):
        self.do("create", partitions=1)

        self.assertEqual(json.loads(self.proxy.requests[0].body).get("configs", []), [])


class OwnKey(Case):
    """Each case repeats a call with the caller's key."""

    def write_job(self, **job):
        return self.attempt("write_all", idempotency_key="job", **job)

    def assert_all_stored(self, count):
        self.assert_each_once_and_in_order(self.do("read", url=URL, brief=True), count)

    def register(self, *fields):
        schema = json.dumps({"type": "record", "name": "Order", "fields": fields})
        self.directly("POST", f"/subjects/{self.topic}/versions", {"schema": schema}, root=True)

    def test_repeated_call_stores_nothing(self):
        self.create(partitions=2)
        for _ in range(2):
            self.assertEqual(self.write_job(count=12_000, size=100), {"result": 12_000})

        self.assert_all_stored(12_000)

    def test_write_says_whether_it_is_a_repetition(self):
        for condition in {}, {"version": -1}:
            self.topic += "-2"
            self.create()
            job = {"record": keyed("e-1", "paid"), "idempotency_key": "e-1", **condition}
            self.assertEqual([self.do("is_repeated", **job) for _ in range(2)], [False, True])

            # Without a key of the caller, no earlier call can have stored the record.
            self.proxy.fate = first(LOSE_REPLY)
            self.assertIs(self.do("is_repeated", record=keyed("e-2", "sent"), **condition), False)
            self.assertEqual(self.texts(), ["paid", "sent"])

    def test_same_event_with_another_signature_is_not_advised_a_new_key(self):
        self.create()
        self.do("write", record=keyed("e-1", "signature 1"), idempotency_key="e-1")

        answer = self.attempt("write", record=keyed("e-1", "signature 2"), idempotency_key="e-1")

        self.assertTrue(answer["reused"])
        self.assertIn("If it is the same event again, it is stored already.", answer["error"])

    def test_call_of_the_last_release_can_be_repeated_with_its_key(self):
        records = [{"value": as_json({"é": n}), "headers": HEADERS, "time": at(0), "partition": 0} for n in range(600)]
        for limit, job in (
            (1 << 20, {"count": 7000, "size": 400}),
            (20_000, {"count": 900, "size": 200}),
            (9000, {"records": records}),
        ):
            self.topic += "-2"
            self.create(partitions=2, max_message_bytes=limit)
            calls = []
            for language in f"old_{self.language}", self.language:
                self.proxy.requests.clear()
                count = self.write_job(language=language, **job)["result"]
                calls.append([request.headers["idempotency-key"] for request in self.proxy.requests])

            # The API would have rejected a request with other records than the first one with its key.
            self.assertTrue(len(calls[0]) > 2 and calls[0] == calls[1], limit)
            self.assertEqual(len(self.texts()), count)

    def readings(self, count, size=1):
        return [keyed(f"k{n % 50}", str(n).ljust(size, "x")) for n in range(count)]

    def test_call_without_the_reading_that_has_a_wrong_clock_stores_each_other_once(self):
        for count, place, limit in (100, 37, 1 << 20), (100, 0, 1 << 20), (100, 90, 1000), (10_100, 5037, 1 << 20):
            self.topic += "-2"
            self.create(partitions=4, max_message_bytes=limit)
            good = self.readings(count, size=40)

            answer = self.write_job(records=[*good[:place], WRONG_CLOCK, *good[place:]])

            self.assertRegex(answer["error"], f"timestamp.* Fix or omit record {place}, and [^.]* key.$")
            self.assertEqual(answer["stored"], list(range(place // 5000 * 5000)))
            self.assertEqual(self.write_job(records=good), {"result": count})
            self.assert_all_stored(count)

    def test_way_that_an_error_names_stores_each_good_record_once(self):
        good = self.readings(100)
        too_large, lost = keyed("k7", "x" * 1_100_000), keyed("k7", partition=9)
        for bad, place in itertools.product([WRONG_CLOCK, too_large, lost, {"value": text("\ud83c")}], [1, 37]):
            self.topic += "2"
            self.create(partitions=4)
            records = [*good[:place], bad, *good[place:]]

            answer = self.write_job(records=records)

            (way,) = re.findall("the same key|a new key|another key", answer["error"])
            rest = [each for n, each in enumerate(records) if each is not bad and n not in answer["stored"]]
            job = {"records": good, "idempotency_key": "job"} if way == "the same key" else {"records": rest}
            self.do("write_all", **job)
            self.assert_all_stored(100)

    def test_call_with_other_records_names_one_way_on(self):
        self.create(partitions=4)
        good = self.readings(100)
        self.write_job(records=good[:60])

        for other in good, good[40:], [*good[:59], WRONG_CLOCK]:
            answer = self.write_job(records=other)

            self.assertEqual(re.findall("same key|new key|another key", answer["error"]), ["new key"], answer["error"])
            self.assertIn("Read the topic, and write only the missing records", answer["error"])
            self.assertEqual(answer["refused"], [])

    def test_call_after_the_schema_is_extended_stores_each_record_once(self):
        self.create()
        self.register({"name": "n", "type": "int"})
        job = {"subject": self.topic, "records": [{"value": as_json({"n": n})} for n in (1, 2, 2**40, 4)]}
        self.assertEqual(self.write_job(**job)["refused"], [0, 1, 2, 3])

        self.register({"name": "n", "type": "long"})

        self.assertEqual(self.write_job(**job), {"result": 4})
        self.assertEqual([plain(record["value"])["json"]["n"] for record in self.do("read")], [1, 2, 2**40, 4])

    @only_on("server")
    def test_call_after_the_limit_is_raised_for_one_record_stores_each_once(self):
        self.create(partitions=2, max_message_bytes=2000)
        values = ["a", "b", "c" * 3000, "d", "e"]
        records = [{"value": text(value), "partition": int(value == "e")} for value in values]
        self.assertEqual(self.write_job(records=records)["stored"], [])

        self.configure("max.message.bytes", 9000)

        self.assertEqual(self.write_job(records=records), {"result": 5})
        self.assertEqual(sorted(self.texts()), values)

    def test_call_after_a_value_is_mended_stores_each_record_once(self):
        self.create()
        records = [{"value": text("a")}, {"value": text("\ud83c")}, {"value": text("c")}]
        self.assertEqual(self.write_job(records=records)["refused"], [0, 1])

        records[1] = {"value": text("b")}

        self.assertEqual((self.write_job(records=records), self.texts()), ({"result": 3}, [*"abc"]))

    @only_on("server")
    def test_fixed_size_is_never_halved_and_survives_a_higher_limit(self):
        self.create(max_message_bytes=2000)
        self.assertEqual(self.write_job(count=40, size=400, batch_bytes=9000)["stored"], [])
        self.assertEqual(self.write_job(count=40, size=400, batch_bytes=2000), {"result": 40})

        self.configure("max.message.bytes", 90_000)

        self.assertEqual(self.write_job(count=40, size=400, batch_bytes=2000), {"result": 40})
        self.assert_all_stored(40)

    def test_records_of_a_source_that_broke_are_not_called_refused(self):
        for limit in 1 << 20, 2000:
            self.topic += "-2"
            self.create(max_message_bytes=limit)
            self.assertEqual(self.write_job(count=10, size=400, breaks_at=4), {"error": "the source broke"})

            answer = self.write_job(count=10, size=400)

            self.assertEqual((answer["refused"], answer["unknown"]), ([], list(range(10))))
            self.assert_all_stored(4)

    def test_record_in_an_earlier_version_of_its_schema_is_not_called_refused(self):
        self.create()
        self.register({"name": "n", "type": "int"})
        job = {"subject": self.topic, "record": {"value": as_json({"n": 1})}, "idempotency_key": "k"}
        self.do("write", **job)

        self.register({"name": "n", "type": "long"})

        self.assertEqual(self.fails("earlier version", "write", **job)["unknown"], [0])

    def test_other_content_is_an_error(self):
        self.create()
        self.do("write", record={"value": text("a")}, idempotency_key="k")

        self.assertEqual(
            self.fails("not stored", "write", record={"value": text("b")}, idempotency_key="k")["refused"], [0]
        )

    def test_errors_are_known_by_their_name_alone(self):
        self.proxy.change_answer = lambda body: body.replace(b'"message":', b'"hidden":')
        self.create(max_message_bytes=2000)

        self.assertEqual(self.attempt("write_all", idempotency_key="halved", count=9, size=400), {"result": 9})
        self.assertEqual(self.write_job(count=2, size=400), {"result": 2})
        for job, is_reused in ({"count": 3, "size": 400}, True), ({"count": 2, "size": 3000}, False):
            answer = self.write_job(**job)
            self.assertEqual((answer["refused"], answer["reused"]), ([], is_reused))


def keyed(key, value="v", **others):
    return {"key": text(key), "value": text(value), **others}


class ScrollBack(Case):
    def back(self, cursor=None, query=None, **job):
        """Returns the values, then what was lost, and the cursor."""
        query = {"newest_first": True, "cursor": cursor, **(query or {})}
        rows, cursor = self.do("read", brief=True, with_cursor=True, query=query, **job)
        return [row[2] if isinstance(row[2], str) else row for row in rows], cursor

    def write_in_one_millisecond(self, values, partitions):
        records = [keyed("a", value, partition=n % partitions, time=at(0)) for n, value in enumerate(values)]
        self.do("write_all", url=URL, records=records)

    def delete_before(self, offset):
        below = {"partitions": [{"partition_id": 0, "before_offset": offset}]}
        self.directly("POST", f"/topics/{self.topic}/records:delete", below)

    def test_each_step_in_one_millisecond_is_one_request_and_the_end_stays_the_end(self):
        self.create(partitions=3)
        self.write_in_one_millisecond("abcdefghij", 3)
        steps, cursor = [], None
        for language in (LANGUAGES * 7)[:7]:
            values, cursor = self.back(cursor, {"exact_key": "a", "limit": 3}, language=language)
            steps.append("".join(values))
            self.write_in_one_millisecond("xyz", 3)

        self.assertEqual((steps, len(self.proxy.requests)), (["jgd", "ahe", "bif", "c", "", "", ""], 4))

    def test_cursor_of_each_record_ignores_new_records_and_partitions(self):
        self.create(partitions=3)
        self.write_in_one_millisecond("abcdef", 2)
        records, _ = self.do("read", with_cursor=True, query={"newest_first": True})
        self.directly("PATCH", f"/topics/{self.topic}", {"partitions_count": 4})
        self.write_in_one_millisecond(3 * "wxyz", 4)

        for done, record in enumerate(records, 1):
            values, cursor = self.back(record["cursor"], {"limit": 1})
            self.assertEqual(values + self.back(cursor)[0], [*"ecafdb"[done:]])

    def test_steps_after_a_stop_inside_a_large_page_become_one_small_request(self):
        self.create()
        self.write(*map(str, range(200)))
        values, cursor = self.back(take=37)
        self.proxy.requests.clear()
        for _ in range(4):
            older, cursor = self.back(cursor, {"limit": 5})
            values += older

        self.assertEqual(values, [str(199 - n) for n in range(57)])
        self.assertEqual([json.loads(each.body)["limit"] for each in self.proxy.requests], [5, 5, 10, 20, 2, 5, 5, 5])

    def test_only_deleted_records_that_were_still_to_come_are_lost(self):
        self.create()
        self.write(*"abcdefgh")
        _, in_first_page = self.back(take=3)
        _, cursor = self.back(self.back(query={"limit": 1})[1], take=2)

        self.delete_before(2)
        self.assertEqual(self.back(cursor, {"limit": 1})[0], ["e"])
        self.assertEqual(self.back(cursor, on_lost=True)[0], [*"edc", [0, 0, 2]])
        self.assertEqual(self.back(in_first_page, on_lost=True)[0], [*"edc", [0, 0, 2]])
        self.delete_before(7)
        self.assertEqual(
            self.fails("deleted", "read", query={"newest_first": True, "cursor": cursor})["lost"], [0, 0, 5]
        )

    def test_cursor_is_refused_in_the_other_direction_and_as_a_condition(self):
        self.create()
        self.write_in_one_millisecond("abc", 1)
        _, forwards = self.do("read", with_cursor=True, take=1)
        self.fails("goes forward", "read", query={"newest_first": True, "cursor": forwards})
        self.fails("cannot have an end", "read", query={"end": "now", "cursor": forwards})

        for _, cursor in self.back(take=1), self.back(query={"limit": 1}), self.back():
            query = {"newest_first": True, "cursor": cursor}
            for do in "read", "follow":
                self.fails("goes backward", do, take=1, query={"cursor": cursor})
            self.fails("differs in: key", "read", query={**query, "key": "b"})
            self.fails("has not seen the newest", "write_unless", query=query, record=keyed("a"))

    @only_on("server")
    def test_cursor_of_a_topic_that_was_created_again_is_refused(self):
        self.create()
        self.write(*"abc")
        stops = self.back(take=1), self.back(query={"limit": 1})
        self.directly("DELETE", f"/topics/{self.topic}")
        self.create()
        self.write(*"xyz")

        for _, cursor in stops:
            self.fails("deleted and recreated", "read", query={"newest_first": True, "cursor": cursor})

    def test_cursor_inside_a_first_page_without_its_own_token_ignores_new_records(self):
        self.create(partitions=2)
        self.write_in_one_millisecond("abcd", 2)
        body = {"order": "newest", "isolation_level": "read_committed"}
        page = self.directly("POST", f"/topics/{self.topic}/records:read", body)
        del page["page_token"]
        self.proxy.fate = lambda request: (200, page, {})
        values, cursor = self.back(take=1)
        self.proxy.fate = lambda request: PASS
        self.write_in_one_millisecond("xy", 2)

        self.assertEqual(values + self.back(cursor)[0], [*"cadb"])


class Conditions(Case):
    def setUp(self):
        super().setUp()
        self.create(partitions=3)
        # The key "a" belongs to partition 1, as does "c".
        self.do("write_all", url=URL, records=[keyed("a", "first"), keyed("c"), keyed("a", "second")])

    def conditional_writes(self):
        return [request for request in self.proxy.requests if request.path.endswith(":batch")]

    def test_other_keys_are_no_conflict_and_it_takes_one_read_and_one_write(self):
        self.assertEqual(self.do("write_unless", query={"key": "a"}, record=keyed("a")), [1, 3])
        self.assertEqual(len(self.proxy.requests), 2)
        self.assertEqual(self.do("write_unless", query={"key": "a"}, meanwhile=[keyed("c")], record=keyed("a")), [1, 5])

    def test_each_way_to_read_notices_a_change_and_then_stores_nothing(self):
        _, cursor = self.do("read", query={"key": "a", "limit": 1}, with_cursor=True)
        reads = [{"key": "a"}, {"exact_key": "a"}, {"partition": 1}, {"key": "a", "start": "now"}, {"cursor": cursor}]
        reads += [{"key": "a", "newest_first": True, "limit": 1}, {"partition": 1, "newest_first": True, "limit": 1}]
        for query in reads:
            _, offset = self.do("write_unless", query=query, record=keyed("a"))

            answer = self.fails(
                "2 refused", "write_unless", query=query, meanwhile=[keyed("a")], records=2 * [keyed("a", "late")]
            )

            self.assertEqual((answer["conflict"], answer["refused"]), ([1, offset + 1], [0, 1]), query)
        self.assertNotIn("late", self.texts())

    def test_second_loop_hides_no_change(self):
        for query in {"key": "a"}, {"partition": 1}, {"key": "a", "newest_first": True, "limit": 1}:
            job = {"query": query, "meanwhile": [keyed("a")], "loops_again": True, "record": keyed("a")}

            self.fails("1 refused" if self.language == "java" else "iterated only once", "write_unless", **job)
        self.assertEqual(len(self.conditional_writes()), 3 if self.language == "java" else 0)

    def test_first_record_of_a_key_is_written_once(self):
        self.fails("1 refused", "write_unless", query={"key": "new"}, meanwhile=[keyed("new")], record=keyed("new"))
        self.do("write_unless", version=-1, record=keyed("newer"))
        self.assertTrue(self.fails("1 refused", "write_unless", version=-1, record=keyed("newer"))["conflict"])

    def test_each_spelling_of_a_name_is_claimed_by_its_exact_key(self):
        keys = [
            *map(text, ['"tea"', "tea", "base64:dGVh", '"t\\u0065a"', "", "🍵"]),
            binary(b"\xfb"),
            as_json({"a": 1}),
        ]
        for n, key in enumerate(keys):
            self.do("write_unless", query={"exact_key": key}, record={"key": key, "value": text(f"user-{n}")})

        for n, key in enumerate(keys):
            self.assertEqual([each["value"] for each in self.do("read", query={"exact_key": key})], [text(f"user-{n}")])

    def test_offset_covers_the_key_or_else_the_partition(self):
        keyless = {"value": text("v"), "partition": 1}

        self.assertEqual(self.fails("refused", "write_unless", version=1, record=keyed("a"))["conflict"], [1, 2])
        self.assertEqual(self.do("write_unless", version=1, record=keyed("c")), [1, 3])
        self.assertEqual(self.fails("refused", "write_unless", version=2, record=keyless)["conflict"], [1, 3])
        self.assertEqual(self.do("write_unless", version=3, record=keyless), [1, 4])
        self.assertIsNone(self.fails("refused", "write_unless", version=5, record=keyless)["conflict"])
        self.fails("a key or a partition", "write_unless", version=4, record={"value": text("v")})

    def test_write_goes_where_the_read_has_found_the_key(self):
        for partition in range(3):
            self.do("write", record=keyed(f"in-{partition}", partition=partition))
            query = {"key": f"in-{partition}"}

            self.assertEqual(self.do("write_unless", query=query, record=keyed(query["key"]))[0], partition)

    def test_read_that_has_not_seen_what_it_vouches_for_is_refused(self):
        self.do("write_all", records=[keyed('"quoted"'), keyed("split", partition=0), keyed("split", partition=2)])
        for message, job in [
            ("has not reached its end", {"query": {"key": "a"}, "take": 1}),
            ("has not reached its end", {"query": {"key": "a", "limit": 2}}),
            ("has not reached its end", {"query": {"key": "a", "limit": 0, "newest_first": True}}),
            ("no end, search or filters", {"query": {"key": "a", "end": "now"}}),
            ("no end, search or filters", {"query": {"key": "a", "search": "first"}}),
            ("no end, search or filters", {"query": {"key": "a", "regex": "first"}}),
            ("no end, search or filters", {"query": {"key": "a", "exclude": "second"}}),
            ("no end, search or filters", {"query": {"key": "a", "filters": [{"value": ["first"]}]}}),
            ("must read committed", {"query": {"key": "a", "read_committed": False}}),
            ("several partitions", {"query": {"start": "-1h"}}),
            ("several partitions", {"query": {"key": "split"}, "records": [keyed("split")]}),
            ("different encoding", {"query": {"key": "quoted"}, "records": [keyed("quoted")]}),
            ("selects one key", {"query": {"key": "c"}}),
            ("selects one key", {"query": {"exact_key": "base64:YQ=="}}),
            ("cannot be combined with key", {"query": {"exact_key": "a", "key": "a"}}),
            ("selects one key", {"query": {"key": "a"}, "records": [keyed("a"), {"value": text("v")}]}),
            ("goes to another", {"query": {"key": "a"}, "records": [keyed("a", partition=0)]}),
            ("at most 1000 records", {"query": {"key": "a"}, "records": 1001 * [keyed("a")]}),
        ]:
            self.fails(message, "write_unless", **{"records": [keyed("a")], **job})
        self.assertEqual(self.conditional_writes(), [])

    def test_write_does_not_conflict_with_itself_after_lost_replies(self):
        self.proxy.fate = first(PASS, LOSE_REPLY, CUT_REPLY, GATEWAY_TIMEOUT)

        position = self.do("write_unless", query={"key": "a"}, record=keyed("a", "once"), idempotency_key=False)

        self.assertEqual((position, self.texts().count("once")), ([1, 3], 1))

    def test_own_key_survives_a_conflict_and_a_repeated_run(self):
        job = {"record": keyed("new", "once"), "idempotency_key": "payment-7"}
        self.do("write", record=keyed("new", partition=2))
        self.assertTrue(
            self.fails("refused", "write_unless", version=-1, **{**job, "record": keyed("new", "x", partition=2)})[
                "conflict"
            ]
        )

        positions = [self.do("write_unless", query={"key": "new"}, **job) for _ in range(2)]

        self.assertEqual((positions, self.texts().count("once")), ([[2, 1], [2, 1]], 1))

    def test_repeated_run_finds_the_first_record_of_a_key(self):
        job = {"query": {"key": "new"}, "record": keyed("new"), "idempotency_key": "payment-7"}

        self.assertEqual(self.do("write_unless", **job), self.do("write_unless", **job))
        for other in [keyed("new", "other")], 2 * [keyed("new")]:
            answer = self.attempt("write_unless", query=job["query"], records=other, idempotency_key="payment-7")

            self.assertNotIn("done", answer["error"])
            self.assertEqual((answer["reused"], answer["key"]), (True, "payment-7"))

    def test_repeated_write_is_unknown_until_the_server_has_looked_its_key_up(self):
        job = {"version": 2, "record": keyed("a", "paid")}
        self.proxy.fate = first(LOSE_REPLY, FORBIDDEN)
        self.fails("1 unknown", "write_unless", idempotency_key="pay", **job)

        with socket.socket() as closed:
            closed.bind(("127.0.0.1", 0))
            for path in "", "/v3/clusters/local":
                url = f"http://127.0.0.1:{closed.getsockname()[1]}{path}"
                self.fails(
                    "1 unknown.*Do not read and decide again", "write_unless", url=url, idempotency_key="pay", **job
                )
        for status, body, key, outcome in [
            (429, {}, "pay", "1 unknown"),
            (429, {"error_code": 42900}, "pay", "1 unknown"),
            (503, {"error_code": 50302}, "pay", "1 unknown"),
            (503, {"error_code": 50301}, "other", r"1 refused.*This call stored nothing\."),
            (403, {}, "pay", "1 refused.*This call stored nothing, but an earlier one"),
            (429, {}, True, r"1 refused.*This call stored nothing\."),
        ]:
            self.proxy.fate = first((status, body, {"Retry-After": "3600"}))
            self.fails(outcome, "write_unless", idempotency_key=key, **job)

        self.assertEqual(self.do("write_unless", idempotency_key="pay", **job), [1, 3])

    def test_key_of_an_error_repeats_its_call(self):
        for do in "write_unless", "write":
            job = {"version": 2, "record": keyed("a", do)}
            self.proxy.fate = first(LOSE_REPLY, FORBIDDEN)

            self.do(do, idempotency_key=self.fails("1 unknown", do, **job)["key"], **job)

            self.assertEqual(self.texts().count(do), 1)
        self.proxy.fate = first(PASS, FORBIDDEN)
        self.assertIsNone(self.fails("403", "write_all", count=2, size=100, batch_bytes=200)["key"])

    def test_write_goes_on_after_an_unfinished_check(self):
        self.proxy.fate = first((409, {"error_code": 40901, "partition_id": 1, "offset": 2}, {}))

        self.assertEqual(self.fails("refused", "write_unless", version=0, record=keyed("a"))["conflict"], [1, 2])

        self.assertEqual(len({request.headers["idempotency-key"] for request in self.conditional_writes()}), 1)

    def test_records_that_are_too_many_for_a_batch_are_not_halved(self):
        self.topic += "-2"
        self.create(max_message_bytes=2000)

        answer = self.fails("4 refused", "write_unless", version=-1, records=4 * [keyed("a", "x" * 900)])

        self.assertEqual((answer["conflict"], len(self.conditional_writes()), self.texts()), (None, 1, []))

    def test_source_that_breaks_stores_nothing(self):
        self.fails("the source broke", "write_unless", query={"partition": 1}, count=5, size=1, breaks_at=3)

        self.assertEqual(len(self.texts()), 3)


class Values(Case):
    def round_trip(self, values, form):
        self.topic += "-2"
        self.create()
        self.do("write_all", form=form, records=[{"value": value} for value in values])
        return self.do("read", form=form)

    def test_fixed_form_gives_back_the_type_and_the_bytes(self):
        documents = [42, "42", "", {"a": [1.5, None, True, "🍵"]}, [], {"big": 2**63 + 1}, False]
        for form, values in {
            "text": [*map(text, TEXTS), None],
            "bytes": [binary(b""), binary(ALL_BYTES), binary(b"42"), binary(random.randbytes(1_000_000)), None],
            "json": [text(each) if isinstance(each, str) else as_json(each) for each in documents] + [None],
        }.items():
            found = self.round_trip(values, form)

            self.assertTrue([plain(record["value"]) for record in found] == [*map(plain, values)], form)

    def test_auto_form_keeps_the_bytes_and_reads_what_was_written(self):
        written = [*map(text, TEXTS), binary(ALL_BYTES), text("NaN"), text("{cut"), text("1 2"), as_json(42), None]
        found = self.round_trip(written, "auto")

        stored = [*map(base64, [*TEXTS, ALL_BYTES, "NaN", "{cut", "1 2", "42"]), None]
        self.assertTrue([record["bytes"] for record in found] == stored)
        self.assertTrue([plain(record["value"]) for record in found] == [*map(plain, written)])

    def test_bytes_that_are_json_are_read_as_json(self):
        (found,) = self.round_trip([binary('{"a": 1}')], "auto")

        self.assertEqual(plain(found["value"]), {"json": {"a": 1}})

    def assert_are_json_texts(self, found):
        self.assertEqual([record["value"] for record in found], [*map(text, JSON_TEXTS)])

    def test_text_that_is_valid_json_comes_back_in_each_client_after_each_way_to_write(self):
        records = [keyed("k", each, headers=HEADERS) for each in JSON_TEXTS]
        for do, job in (
            ("write_all", {}),
            ("write_all", {"form": "text"}),
            ("produce", {}),
            ("write_unless", {"version": -1}),
        ):
            self.topic += "-2"
            self.create()

            self.assertEqual(self.warnings(do, records=records, **job), "")

            for language in LANGUAGES:
                found = self.do("read", language=language)
                self.assert_are_json_texts(found)
                self.assertEqual([record["headers"] for record in found], len(found) * [STORED_HEADERS])

    def test_only_such_a_text_gets_a_header_and_a_reader_can_still_ask_for_its_json(self):
        others = [*map(text, ["tea", "", "012", "1.2.3", "[INFO]", "[NaN]"]), as_json(12), binary("12"), None]
        self.round_trip([text("[1.10]"), *others], "auto")

        stored = self.directly("GET", f"/topics/{self.topic}/records")["data"]

        self.assertEqual(
            [each["headers"] for each in stored], [[{"name": "__text", "value": "", "text": ""}]] + len(others) * [[]]
        )
        self.assertEqual(plain(self.do("read", form="json", take=1)[0]["value"]), {"json": [1.1]})

    def test_such_a_text_comes_back_from_a_queue_its_dead_letters_and_a_copy(self):
        self.create()
        self.write(*JSON_TEXTS)
        job = {"group": self.topic, "log": str(self.calls), "stop_after": len(JSON_TEXTS), "with_records": True}

        self.assert_are_json_texts(self.do("work", rejects=True, **job))
        self.assert_are_json_texts(self.do("work", letters=True, **job))
        source = self.topic
        self.topic += "-2"
        self.create()
        self.do("copy", topic=source, to=self.topic)
        self.assert_are_json_texts(self.do("read"))

    def test_value_that_lacks_the_fixed_form_is_an_error_with_its_offset(self):
        self.round_trip([text("tea"), binary(b"\xff")], "auto")

        self.fails("offset 0 is not JSON", "read", form="json")
        self.fails("offset 1 is not text", "read", form="text")

    def test_keys_headers_and_times_come_back(self):
        self.create()
        keys = [text("42"), text(""), binary(b"\xfe"), None]
        times = ["1970-01-01T00:00:00Z", "1972-01-01T00:00:00.001Z", at(0), at(1)]
        self.do(
            "write_all", records=[{"value": None, "key": k, "time": t, "headers": HEADERS} for k, t in zip(keys, times)]
        )

        found = self.do("read")

        self.assertEqual([record["key"] for record in found], keys)
        self.assertEqual([record["time"] for record in found], [0, 63072000001, 1779292800000, 1779292860000])
        self.assertEqual(found[0]["headers"], STORED_HEADERS)

    def test_records_that_were_read_are_copied_exactly(self):
        self.create()
        values = [*map(text, TEXTS[:-1]), text("[1.10, 1e400]"), binary(ALL_BYTES), None]
        keys = [text("42"), text(""), binary(b"\xfe"), None] * 3
        self.do("write_all", records=[{"value": v, "key": k, "headers": HEADERS} for v, k in zip(values, keys)])
        source = self.topic
        self.topic += "-2"
        self.create()

        self.do("copy", topic=source, to=self.topic)

        copies, originals = (self.directly("GET", f"/topics/{each}/records")["data"] for each in (self.topic, source))
        self.assertEqual((len(copies), copies), (len(values), originals))

    def test_subject_encodes_and_the_read_decodes_with_all_digits(self):
        self.create()
        schema = {"type": "record", "name": "Order", "fields": [{"name": "big", "type": "long"}]}
        self.directly("POST", f"/subjects/{self.topic}/versions", {"schema": json.dumps(schema)}, root=True)
        values = [as_json({"big": 2**62 + 1}), None, as_json({"big": "many"})]

        answer = self.fails("big", "write_all", subject=self.topic, records=[{"value": value} for value in values])

        found = self.do("read")
        self.assertEqual((answer["stored"], answer["refused"]), ([0, 1], [2]))
        self.assertEqual([plain(record["value"]) for record in found], [{"json": {"big": 2**62 + 1}}, None])
        self.assertTrue(found[0]["bytes"].startswith("AAAA"))


class Amounts(Case):
    def search(self, **more: str) -> dict[str, object]:
        return {"filters": [{"value": [{"compare": [">", 750]}]}], **more}

    def test_values_that_are_no_numbers_give_one_warning(self):
        self.create()
        self.write("n/a", "900", "none", "")

        self.assertRegex(self.warnings("read", query=self.search()), "2 so far.*n/a")
        self.assertEqual(self.warnings("read", query=self.search()), "")

    def test_read_fails_if_a_decimal_mark_would_decide(self):
        self.create()
        self.write("800,50", "900", "1.200,00", "")

        self.fails("(?i)800,50.*Set decimal_mark", "read", query=self.search())
        self.assertEqual(self.warnings("read", query=self.search(decimal_mark="comma")), "")
        self.assertEqual(self.texts(query=self.search(decimal_mark="comma")), ["800,50", "900", "1.200,00"])


class LogLines(Case):
    LINES = (
        'level=error msg="disk full" url=/api/a',
        '2026-05-20T10:00:00.000Z\tid-1\tINFO\t{"level":"error","url":"/health"}\n',
        "10:00 job backup took 30 ms",
        "10:01 FATAL level=error",
    )

    def test_lines_have_fields_and_a_text_that_might_match_gives_a_warning(self):
        self.create()
        self.write(*self.LINES)

        self.assertRegex(self.warnings("read", query={"where": "level=error"}), "1 so far.*FATAL.*parse")
        self.assertEqual(self.texts(query={"where": "level=error"}), list(self.LINES[:2]))
        self.assertEqual(self.texts(query={"where": "url=/api/*"}), [self.LINES[0]])
        formats = ["<_> <_> <*logfmt>", "none"]
        self.assertEqual(self.texts(query={"where": "level=error", "parse": formats}), [self.LINES[3]])

    def test_parse_reaches_stats_and_splits(self):
        self.create()
        self.write(*self.LINES)
        query = {"where": "ms>5", "parse": "<_> job <name> took <ms> ms"}

        (split,) = self.do("splits", query=query)["texts"]

        self.assertEqual(self.texts(query={"split": split}), [self.LINES[2]])
        self.assertRegex(
            self.warnings("stats", query={"group_by": ["level"]}), "matches none of the formats in parse.*FATAL"
        )
        self.assertIn('"backup"', json.dumps(self.do("stats", query=query | {"group_by": ["name"]})["groups"]))

    @only_on("server")
    def test_fields_come_with_each_record_of_a_read_a_follower_and_a_split(self):
        self.create()
        self.write(*self.LINES[:3], '{"level":7,"user":{"id":[1]}}')
        query = {"fields": ["level", "lambda.request_id", "user"]}
        fields = [{"level": "error"}, {"level": "error", "lambda.request_id": "id-1"}, {}]
        fields.append({"level": 7, "user": {"id": [1]}})
        (split,) = self.do("splits", query=query)["texts"]

        self.assertEqual(self.do("read", only_fields=True, query={"split": split}), fields)
        self.assertEqual(self.do("follow", only_fields=True, take=4, query=query), fields)
        self.assertEqual(self.do("read", only_fields=True, take=1, query={"fields": "*"})[0]["msg"], "disk full")
        self.fails("was read without fields", "read", only_fields=True)
        # From the third page on, some clients read the binary form.
        self.proxy.fate = self.one_record_a_page
        self.proxy.requests.clear()
        self.assertEqual(self.do("read", only_fields=True, query=query), fields)
        self.assertEqual(len(self.proxy.requests), 4)

    def one_record_a_page(self, request):
        """Changes the body, so a gateway that checks signatures would reject the request."""
        request.body = json.dumps(json.loads(request.body) | {"limit": 1}).encode()
        return PASS

    @only_on("server")
    def test_read_counts_the_unparsed_records_of_all_pages(self):
        self.create()
        self.write(*2 * self.LINES)
        self.proxy.fate = self.one_record_a_page

        for more, counts in ({}, (4, 2)), ({"parse": ["lambda", "logfmt", "none"]}, (4, 0)):
            found, uncompared = self.do("read", with_uncompared=True, query={"where": "level=error", **more})
            self.assertEqual((len(found), uncompared), counts)

    def test_cursor_continues_with_other_formats_and_fields_and_then_keeps_them(self):
        self.create()
        self.write('{"level":"error"}')
        query = {"where": "level=error", "limit": 1}
        _, cursor = self.do("read", language=f"old_{self.language}", with_cursor=True, query=query)
        self.write(self.LINES[3], self.LINES[3])
        changed = {"parse": "<time> <_> <*logfmt>", "fields": "time"}

        for given in query | changed, changed | {"limit": 1}:
            found, later = self.do("read", only_fields=True, with_cursor=True, query=given | {"cursor": cursor})
            self.assertEqual(found, [{"time": "10:01"}])
        for given in query, {}:
            self.assertEqual(self.do("read", only_fields=True, query=given | {"cursor": later}), [{"time": "10:01"}])

    def test_regex_and_exclude_select_by_text(self):
        self.create()
        self.write(*self.LINES)

        self.assertEqual(self.texts(query={"regex": r"(?i)fatal|\d+ ms$"}), list(self.LINES[2:]))
        self.assertEqual(self.texts(query={"regex": "error", "exclude": ["/health", "FATAL"]}), [self.LINES[0]])
        self.assertEqual(self.texts(query={"exclude": "level"}), [self.LINES[2]])
        self.fails("regex is not valid", "read", query={"regex": "("})


class Reading(Case):
    def write_minutes(self, *minutes):
        self.do("write_all", url=URL, records=[{"value": text(str(m)), "time": at(m), "partition": 0} for m in minutes])

    def test_range_has_exactly_its_records_for_each_spelling(self):
        self.create()
        self.write_minutes(30, 10, 20, 40, 19)
        self.write("recent")

        for start in "2026-05-20T16:20Z", "2026-05-20 18:20+02:00", "2026-05-20 16:19:00.001 UTC":
            self.assertEqual(self.texts(query={"start": start, "end": at(40)}), ["30", "20"], start)
        for start in "-1h", "-1h30m", "2 days ago", "2026-05-21":
            self.assertEqual(self.texts(query={"start": start}), ["recent"], start)

    def test_years_before_now_follow_the_calendar(self):
        self.create()
        # Eight years have two leap days.
        times = {days: time.gmtime(time.time() - days * 86_400) for days in (2923, 2921)}
        records = [{"value": text(f"d{days}"), "time": time.strftime("%FT%TZ", at)} for days, at in times.items()]
        self.do("write_all", url=URL, records=records)

        for start in "-8y", "8 Years AGO", "-8y1H30M":
            self.assertEqual(self.texts(query={"start": start}), ["d2921"], start)
        self.assertEqual(len(self.texts(query={"start": "-99999y"})), 2)

    def test_unclear_time_is_refused(self):
        for start in "2026-05-20 16:00", "16:30", "yesterday", "2026-02-30", "-1 fortnight", "1969-12-31", "-6M", "":
            self.fails("not an unambiguous time", "read", query={"start": start})

    def test_newest_first_gives_all_pages_of_the_full_size(self):
        self.create()
        self.do("write_all", url=URL, count=20, size=900_000)

        found = self.texts(query={"newest_first": True})

        self.assertEqual([int(each.rstrip("x")) for each in found], list(range(20))[::-1])

    @only_on("server")
    def test_newest_first_reports_what_is_deleted_meanwhile(self):
        def delete_after_one_page(request):
            if b"page_token" in request.body:
                below = {"partitions": [{"partition_id": 0, "before_offset": 3}]}
                self.directly("POST", f"/topics/{self.topic}/records:delete", below, language=f"old_{self.language}")
            request.body = json.dumps({**json.loads(request.body), "limit": 2}).encode()
            return PASS

        self.create()
        self.write(*"abcdef")
        self.proxy.fate = delete_after_one_page

        self.assertEqual(self.fails("deleted", "read", query={"newest_first": True})["lost"], [0, 0, 3])

    def test_empty_page_is_not_the_end_and_later_pages_wait_until_they_are_needed(self):
        self.create()
        self.do("write_all", url=URL, count=20, size=900_000)
        token = self.directly(
            "POST",
            f"/topics/{self.topic}/records:read",
            {"limit": 1, "isolation_level": "read_committed", "follow": True},
        )
        self.proxy.fate = first(
            (200, {"kind": "KafkaRecordPage", "data": [], "next_page_token": token["next_page_token"]}, {})
        )

        self.assertEqual([record["offset"] for record in self.do("read", take=2)], [1, 2])
        self.assertEqual(len(self.proxy.requests), 2)

    def test_aborted_records_are_left_out_by_reads_and_by_a_new_queue(self):
        self.create()
        producer = self.directly("POST", "/producers", {"transactional_id": self.topic})
        record = {"value": {"type": "STRING", "data": "aborted"}, "base_sequence": 0, "transactional_id": self.topic}
        self.directly("POST", f"/topics/{self.topic}/records", {**record, **producer})
        self.directly("POST", f"/transactions/{self.topic}:end", {**producer, "committed": False})
        self.write("sound")

        self.work(stop_after=1)

        self.assertEqual((self.texts(), self.handled()), (["sound"], ["sound"]))
        self.assertEqual(self.texts(query={"read_committed": False}), ["aborted", "sound"])

    def test_read_says_what_an_open_transaction_holds_back_and_does_not_warn(self):
        self.create()
        self.write("sound")
        _, cursor = self.do("read", with_cursor=True)
        producer = self.directly("POST", "/producers", {"transactional_id": self.topic})
        record = {"value": {"type": "STRING", "data": "open"}, "base_sequence": 0, "transactional_id": self.topic}
        self.directly("POST", f"/topics/{self.topic}/records", {**record, **producer})
        self.write("refund", "refund")

        def held_back(**query):
            return self.do("read", query=query, with_held_back=True)[1]

        self.assertEqual((held_back(), held_back(cursor=cursor)), ({"0": 3}, {"0": 3}))
        self.assertEqual((held_back(end=at(0)), held_back(read_committed=False)), ({}, {}))
        self.assertEqual(self.warnings("read"), "")

    def test_later_pages_of_a_long_read_give_what_the_first_gives(self):
        self.create()
        self.directly("POST", f"/subjects/{self.topic}/versions", {"schema": '"string"'}, root=True)
        values = [*map(text, [*TEXTS[:-1], "\ufffd"]), binary(ALL_BYTES[::-1]), binary(b"\0"), None]
        odd = [{"key": each, "value": each, "headers": HEADERS, "time": at(1)} for each in values]
        large = 10 * [{"value": text(TEXTS[-1])}]
        self.do("write_all", url=URL, records=[*odd, *large, *odd, *large])
        self.do("write", url=URL, subject=self.topic, record={"value": text("with a schema")})

        found = [{**record, "offset": 0} for record in self.do("read")]

        self.assertEqual(len(found), 2 * len(odd + large) + 1)
        self.assertEqual(found[len(odd + large) :][: len(odd)], found[: len(odd)])
        self.assertEqual(found[-1]["value"], text("with a schema"))
        forms = [request.headers.get("accept") == "application/octet-stream" for request in self.proxy.requests]
        self.assertEqual(forms[:3], [False, *2 * [self.language != "python"]])

    def test_cursor_of_the_last_release_goes_on_and_at_the_end_costs_one_request(self):
        self.create()
        self.write(*"abcde")
        cursor = self.do("follow", language=f"old_{self.language}", take=3)[-1]["cursor"]
        self.write("f")

        rows, cursor = self.do("read", brief=True, with_cursor=True, query={"cursor": cursor})

        self.assertEqual([row[2] for row in rows], [*"def"])
        self.proxy.requests.clear()
        self.assertEqual((self.do("read", query={"cursor": cursor}), len(self.proxy.requests)), ([], 1))
        self.fails("cursor is not valid", "follow", query={"cursor": cursor[:40]})
        self.fails("is for the topic", "follow", topic="other", query={"cursor": cursor})

    def test_cursor_of_another_key_or_of_none_is_refused(self):
        self.create()
        self.do("write_all", records=2 * [keyed("ann"), keyed("bob"), keyed("")])
        queries = [{}, {"key": "ann"}, {"key": "bob"}, {"key": ""}, {"exact_key": "ann"}, {"exact_key": ""}]
        for own in queries:
            cursor = self.do("follow", take=1, query=own)[0]["cursor"]

            for do, other in itertools.product(["read", "follow"], [each for each in queries[1:] if each != own]):
                self.fails("differs in: (exact_?)?[kK]ey", do, take=1, query={**other, "cursor": cursor})

    def test_cursor_of_another_selection_is_refused_also_from_the_last_release(self):
        self.create(partitions=2)
        self.do("write_all", records=[keyed("k", "ann bob", partition=n % 2, time=at(30)) for n in range(6)])
        filters = [{"value": [{"prefix": "a"}]}]
        queries = [{"search": "ann"}, {"search": "bob"}, {"filters": filters}, {"filters": [{"key": ["k"]}]}]
        queries += [{"partition": 0}, {"partition": 1}, {"search": "ann", "partition": 0}]
        queries += [{"filters": filters, "decimal_mark": "comma"}, {"read_committed": False}]
        for own, language in zip([{}, *queries], itertools.cycle([*LANGUAGES, *(f"old_{each}" for each in LANGUAGES)])):
            cursor = self.do("follow", language=language, take=1, query=own)[0]["cursor"]

            self.assertEqual(self.texts(query={**own, "cursor": cursor}), self.texts(query=own)[1:])
            for do, other in itertools.product(["read", "follow"], [each for each in queries if each != own]):
                self.fails("differs in", do, take=1, query={**other, "cursor": cursor})

    def test_cursor_of_another_fixed_time_is_refused_and_a_moving_one_goes_on(self):
        self.create()
        self.write(*"abc")
        for language in self.language, f"old_{self.language}":
            fixed, moving = (
                self.do("follow", language=language, take=1, query={"start": each})[0]["cursor"]
                for each in (at(0), "-1h")
            )
            back = {"newest_first": True, "end": "2100-01-01"}
            back["cursor"] = self.do("read", language=language, take=1, with_cursor=True, query=back)[1]

            for start, cursor in (at(0), fixed), ("2026-05-20 18:00+02:00", fixed), ("-1h", moving):
                self.assertEqual(self.texts(query={"start": start, "cursor": cursor}), [*"bc"])
            self.assertEqual(self.texts("follow", take=1, query={"start": "latest", "cursor": fixed}), ["b"])
            self.assertEqual((self.texts(query=back), self.texts(query={**back, "end": "now"})), ([*"ba"], [*"ba"]))
            for do, cursor in itertools.product(["read", "follow"], [fixed, moving]):
                self.fails("differs in: start", do, take=1, query={"start": at(1), "cursor": cursor})
            self.fails("differs in: end", "read", query={**back, "end": "2100-01-02"})

    def test_missing_time_is_an_open_end(self):
        self.create()
        self.write(*"ab")

        self.assertEqual(self.texts(query={"start": None, "end": None}), [*"ab"])

    def test_missing_value_selects_nothing_more(self):
        # An int of Java cannot be null.
        names = ["search", "key", "exact_key", "filters"] + ["partition"] * (self.language != "java")
        for do, name in [*itertools.product(["read", "follow", "splits"], names), ("read", "split")]:
            self.fails(f"(?i)^{name.replace('_', '_?')} is (None|null)", do, take=1, query={name: None})
        self.fails("no list of patterns", "read", query={"filters": []})
        self.assertEqual(self.proxy.requests, [])

    def test_second_loop_over_an_ended_read_fails_or_in_java_reads_anew(self):
        self.create()
        self.write(*"ab")
        for job, again in (
            ({}, "ab"),
            ({"take": 1}, "ab"),
            ({"take": 1, "query": {"limit": 1}}, "a"),
            ({"query": {"search": "z"}}, ""),
        ):
            if self.language == "java":
                self.assertEqual(self.do("loop_twice", **job)[1], [*again])
            elif "take" in job:
                self.assertEqual(self.do("loop_twice", **job)[1], [*again[1:]])
            else:
                self.fails("iterated only once", "loop_twice", **job)

    def test_cursor_inside_a_page_that_a_restore_has_shortened_is_refused(self):
        self.create()
        _, cursor = self.do("read", with_cursor=True)
        self.write(*"abc")
        saved = json.loads(urlsafe_b64decode(self.do("follow", take=1, query={"cursor": cursor})[0]["cursor"] + "=="))

        def having_seen(offsets):
            return {"cursor": urlsafe_b64encode(json.dumps({**saved, "seen": offsets}).encode()).decode().rstrip("=")}

        self.assertEqual(self.texts(query=having_seen({0: 2})), [])
        for do, offsets in itertools.product(["read", "follow"], [{0: 3}, {1: 0}]):
            self.proxy.requests.clear()
            self.fails("restored from a backup", do, take=1, query=having_seen(offsets))
            self.assertEqual(len(self.proxy.requests), 1)

    def test_cursor_moves_while_nothing_matches(self):
        self.create()
        self.write("match", *"xyz")
        _, cursor = self.do("read", with_cursor=True, query={"search": "match"})
        self.write(*"xyz")
        _, cursor = self.do("read", with_cursor=True, query={"cursor": cursor})

        delete = {"partitions": [{"partition_id": 0, "before_offset": 7}]}
        self.directly("POST", f"/topics/{self.topic}/records:delete", delete)
        self.write("x", "match again")

        self.assertEqual(self.texts("follow", take=1, query={"cursor": cursor}), ["match again"])

    def test_follow_from_latest_gets_only_new_records_and_pauses_meanwhile(self):
        for wait_ms in 0, 1000:
            self.topic += "-2"
            self.create()
            self.write("old")
            before = len(self.proxy.requests)
            follower = self.start_worker(
                do="follow", brief=True, take=1, query={"start": "latest", "max_wait_ms": wait_ms}
            )
            wait_until(lambda before=before: len(self.proxy.requests) >= before + 2, "the follower polls")
            self.write("new")

            self.assertEqual(follower.answer(), {"result": [[0, None, "new"]]})
            self.assertLess(len(self.proxy.requests) - before, 30)

    def test_first_page_of_a_follower_is_a_full_one_and_its_cursors_hold(self):
        self.create()
        self.write(*"abc")

        found = self.do("follow", take=3)

        self.assertEqual(len(self.proxy.requests), 1)
        self.assertEqual(self.texts("follow", take=2, query={"cursor": found[0]["cursor"]}), [*"bc"])

    def test_follow_from_latest_gets_what_is_written_before_its_loop(self):
        self.create()
        self.write("old")

        self.assertEqual(self.do("ask"), "request")

    @only_on("server")
    def test_outage_ends_a_follower_unless_it_keeps_trying(self):
        self.create()
        self.write("a")
        self.proxy.fate = lambda _: AWAY
        self.fails("Away", "follow", take=1, connect={"timeout_ms": 3000})
        self.proxy.fate = first(AWAY, AWAY)

        self.assertEqual(self.texts("follow", url=self.proxy.url, take=1, query={"keep_trying": True}), ["a"])

    @only_on("server")
    def test_long_poll_may_take_longer_than_the_timeout(self):
        for job in (
            {"do": "follow", "take": 1, "query": {"max_wait_ms": 15_000}},
            {"stop_after": 1, "max_wait_ms": 15_000},
        ):
            self.topic += "-2"
            self.create()
            self.directly("PUT", f"/topics/{self.topic}/queues/{self.topic}", {"start": "earliest"})
            self.proxy.requests.clear()
            program = self.start_worker(connect={"timeout_ms": 5000}, **job)
            wait_until(lambda: any(b"15000" in request.body for request in self.proxy.requests), "it polls")
            threading.Event().wait(6)
            self.write("late")

            self.assertIn("result", program.answer())
            self.assertNotIn("continues", program.logged())

    def test_deleted_records_are_an_error_or_a_call_but_not_those_that_were_read(self):
        self.create()
        self.write(*"abcdefgh")
        cursor = self.do("follow", take=3)[-1]["cursor"]
        delete = f"/topics/{self.topic}/records:delete"

        self.directly("POST", delete, {"partitions": [{"partition_id": 0, "before_offset": 3}]})
        self.assertEqual(self.texts("follow", take=1, query={"cursor": cursor}), ["d"])
        self.directly("POST", delete, {"partitions": [{"partition_id": 0, "before_offset": 6}]})
        self.assertEqual(self.fails("3 to 5 .* deleted", "follow", take=1, query={"cursor": cursor})["lost"], [0, 3, 6])
        found = self.do("follow", take=1, brief=True, on_lost=True, query={"cursor": cursor})
        self.assertEqual(found, [[0, None, "g"], [0, 3, 6]])

    def test_offsets_at_asks_each_partition_only_after_a_refusal(self):
        self.create(partitions=2)
        self.write_minutes(10, 30, 20)

        self.assertEqual(self.do("offsets_at", time=at(15)), [1, None])
        self.assertEqual(len(self.proxy.requests), 2)
        # As a number, the API takes this time for seconds.
        self.assertEqual(self.do("offsets_at", time="1971-01-01"), [0, None])
        self.proxy.fate = lambda request: FORBIDDEN if request.path.endswith("offsets:list") else PASS
        self.assertEqual(self.do("offsets_at", time=at(15)), [1, None])


@only_on("server")
class Stats(Case):
    BIG = "1234567890123456789012345678901234567890"

    def write_json(self, *values, partitions=1):
        """Writes each value alone. The times repeat, so most records are late."""
        for n, value in enumerate(values):
            self.do(
                "write",
                url=URL,
                record={"value": binary(value.encode()), "partition": n % partitions, "time": at(n % 3)},
            )

    def shrink(self, request):
        """Gives each split one batch, and each page one record."""
        body = json.loads(request.body)
        request.body = json.dumps(body | {"split_bytes" if "split_bytes" in body else "max_bytes": 1}).encode()
        return self.faults(request)

    def test_groups_are_exact_and_sorted_also_in_tiny_splits_with_lost_replies(self):
        self.create(partitions=2)
        rows = [("10", "0.1"), ("9", self.BIG), ('"a"', "-0.25"), ("10.0", "0.2"), ("null", '"n/a"'), ('"a"', "0.25")]
        values = [f'{{"g":{g},"n":{n},"i":{i}}}' for i, (g, n) in enumerate(2 * rows)]
        self.write_json(*values, partitions=2)
        query = {"by": "day", "zone": "Asia/Tokyo", "group_by": ["g"], "numbers": ["n"], "last": ["i"]}
        day = 1779289200000
        groups = [
            [day, "9", 2, [2, str(2 * int(self.BIG)), self.BIG, self.BIG, float(self.BIG)], 7],
            [day, "10", 4, [4, "0.6", "0.1", "0.2", 0.15], 9],
            [day, "a", 4, [4, "0", "-0.25", "0.25", 0], 11],
            [day, None, 2, None, 10],
        ]
        expected = {"groups": groups, "uncompared": 2, "lost": []}

        self.assertEqual((self.do("stats", query=query), len(self.proxy.requests)), (expected, 1))
        self.proxy.fate, self.faults = self.shrink, unreliable("stats")
        for more, has_splits in ({"max_parallel": 1}, False), ({}, True):
            self.assertEqual(self.do("stats", query=query | more), expected)
            self.assertEqual(any(each.headers.get("priority") for each in self.proxy.requests), has_splits)
        self.assertRegex(self.warnings("stats", query=query), "2 .*could not be aggregated.*n/a")

    def test_percentiles_and_distinct_counts_are_exact_also_in_tiny_splits_with_lost_replies(self):
        self.create(partitions=2)
        self.write_json(*(f'{{"ms":{n * 10.5},"user":"u{n % 4}"}}' for n in range(12)), partitions=2)
        query = {"by": "12h", "percentiles": {"ms": [50, 99.9]}, "distinct": ["user"]}
        noon = 1779278400000

        self.assertEqual(self.do("stats", query=query)["groups"], [[noon, 12, ["52.5", "115.5"], 4]])
        self.proxy.fate, self.faults = self.shrink, unreliable("percentiles")
        self.assertEqual(self.do("stats", query=query)["groups"], [[noon, 12, ["52.5", "115.5"], 4]])
        self.assertEqual(self.do("stats", query=query | {"digits": 2})["groups"], [[noon, 12, ["52", "120"], 4]])
        self.fails("more than 10 different values.*digits", "stats", query=query | {"max_groups": 1})

    def test_sum_over_an_array_that_a_condition_names_is_refused(self):
        self.create()
        self.write_json('{"items":[{"sku":"tea","price":7},{"sku":"pot","price":100}]}')

        self.fails("several elements", "stats", query={"where": "items.sku=tea", "numbers": ["items.price"]})

    def test_range_without_a_zone_is_in_that_of_the_question(self):
        self.create()
        self.write_json("{}", "{}", "{}")
        tokyo = {"by": "day", "zone": "Asia/Tokyo"}

        for start, end, count in ("2026-05-21", "2026-05-22", 3), ("2026-05-21 01:01", at(2), 1):
            found = self.do("stats", query={"start": start, "end": end} | tokyo)
            self.assertEqual(found["groups"], [[1779289200000, count]])
        self.assertEqual(self.do("stats", query={"end": "2026-05-21"})["groups"], [[None, 3]])
        for zone in {}, tokyo:
            self.assertEqual(
                self.do("stats", query={"start": "2026", "end": "2026-06"} | zone), self.do("stats", query=zone)
            )
        self.fails("not an unambiguous time", "stats", query={"start": "2026-05-21 01:01"})

    def test_field_that_no_record_has_is_named(self):
        self.create()
        self.write_json('{"n":0,"g":""}', "{}", '{"n":0}')

        for option in "group_by", "numbers", "last":
            said = str(self.warnings("stats", query={option: ["n", "tmep"]}))
            self.assertIn("has a value for the field tmep.", said)
            self.assertNotIn("field n.", said)
        self.assertFalse(self.warnings("stats", query={"numbers": ["n"], "where": "n=1"}))

    def test_where_selects_in_stats_reads_and_splits_and_no_record_gives_the_count_0(self):
        self.create()
        self.write_json('{"city":"Oslo"}', '{"city":"Rome"}')

        self.assertEqual(self.do("stats", query={"where": "city=Oslo"})["groups"], [[None, 1]])
        self.assertEqual(self.do("stats", query={"where": "city=Bern", "numbers": ["n"]})["groups"], [[None, 0, None]])
        self.assertEqual(self.texts(query={"where": "city=Rome"}), ['{"city":"Rome"}'])
        split = self.do("splits", query={"where": "city=Rome"})["texts"][0]
        self.assertEqual(self.texts(query={"split": split}), ['{"city":"Rome"}'])
        self.fails("not a condition", "stats", query={"where": "Oslo"})
        for nothing in None, "":
            self.fails("omit it", "read", query={"where": nothing})

    def test_characters_of_the_names_and_last_values_that_are_kept_have_a_limit(self):
        self.create()
        self.write_json(*(json.dumps({"g": n % 2, "v": "x" * 1400, "name": f"{n % 2}" * 900}) for n in range(6)))
        self.proxy.fate, self.faults = self.shrink, first()
        query = {"group_by": ["g"], "last": ["v"], "max_groups": 3}

        self.assertEqual(len(self.do("stats", query=query)["groups"]), 2)
        self.fails("(?i)more than 2000 characters.*raise max_?groups", "stats", query=query | {"max_groups": 2})
        self.fails("more than 3000 characters", "stats", query=query | {"group_by": ["name"]})

    def test_too_many_groups_a_decimal_comma_and_a_long_name_fail_in_a_later_split(self):
        self.create()
        self.write_json('{"g":1}', '{"g":2}', '{"g":3,"n":"1,200"}', json.dumps({"g": 4, "long": "x" * 1001}))
        self.proxy.fate, self.faults = self.shrink, first()

        self.fails("(?i)more than 3 groups.*raise max_?groups", "stats", query={"group_by": ["g"], "max_groups": 3})
        self.fails("(?i)1,200.*Set decimal_mark", "stats", query={"numbers": ["n"]})
        self.assertEqual(self.do("stats", query={"numbers": ["n"], "decimal_mark": "point"})["groups"][0][2][1], "1200")
        self.assertEqual(
            self.fails("group key that is too long", "stats", query={"group_by": ["long"]})["lost"], [0, 3, 4]
        )
        self.assertEqual(
            self.do("stats", query={"group_by": ["long"]}, on_lost=True),
            {"groups": [[None, None, 3]], "uncompared": 1, "lost": [[0, 3, 4]]},
        )


class WithSplits(Case):
    def write_rows(self, count, partitions):
        """Writes batches of two records."""
        values = [as_json({"n": n, "item": "tea" if n % 3 else "rice"}) for n in range(count)]
        rows = [
            {"key": text(f"k{n % 4}"), "value": value, "partition": n % partitions, "time": at(n)}
            for n, value in enumerate(values)
        ]
        for n in range(0, count, 2 * partitions):
            self.do("write_all", url=URL, records=rows[n : n + 2 * partitions])

    def shrink(self, request):
        """Gives each split one batch, each plan three splits, and each page one record."""
        body = json.loads(request.body)
        small = {"split_bytes": 1, "limit": body.get("limit", 3)} if "split_bytes" in body else {"limit": 1}
        request.body = json.dumps({**body, **small}).encode()
        return PASS

    def rows(self, query, **job):
        return self.do("read", brief=True, query=query, **job)

    def rows_of(self, texts, **job):
        """Reads the splits in the languages in turn."""
        turns = zip(texts, itertools.cycle(LANGUAGES))
        return [row for each, language in turns for row in self.rows({"split": each}, language=language, **job)]

    def bodies(self):
        return [json.loads(request.body) for request in self.proxy.requests]


@only_on("server")
class Splits(WithSplits):
    def setUp(self):
        super().setUp()
        self.proxy.fate = self.shrink

    def test_splits_have_the_records_of_the_read_by_partition_and_no_later_ones(self):
        self.create(partitions=2)
        self.write_rows(22, 2)
        queries = [
            {},
            {"start": at(3), "end": at(19), "newest_first": True},
            {"search": "tea", "read_committed": False},
            {"filters": [{"value": {"n": [{"numeric": [">", 4]}]}}], "partition": 1},
            {"exact_key": "k2"},
        ]
        expected = [sorted(self.rows(query, url=URL), key=lambda row: row[0]) for query in queries]

        plans = [self.do("splits", query=query) for query in queries]
        self.write_rows(6, 2)

        for query, plan, rows in zip(queries, plans, expected):
            self.assertEqual((plan["max_parallel"], len(plan["texts"]) > 3, len(rows) > 3), (32, True, True), query)
            self.assertEqual(self.rows_of(plan["texts"]), rows, query)

    def test_each_language_makes_the_same_texts(self):
        self.create(partitions=2)
        self.write_rows(8, 2)
        query = {"start": at(0), "end": at(9), "search": 'ä"\\ 🍵', "filters": [{"value": {"n": [1], "item": ["tea"]}}]}

        texts = [self.do("splits", language=language, query=query)["texts"] for language in LANGUAGES]

        self.assertEqual((len(texts[0]), texts), (4, len(LANGUAGES) * texts[:1]))
        self.assertRegex("".join(texts[0]), "^[A-Za-z0-9_-]+$")

    def test_relative_time_is_resolved_once_and_only_splits_have_the_lowest_priority(self):
        self.create()
        for values in "abcd", "efg", "hi", "jk", "lmn":
            self.write(*values)

        texts = self.do("splits", query={"start": "-1h"})["texts"]
        plans = len(self.proxy.requests)
        rows = [row for each in texts for row in self.rows({"split": each})]

        self.assertEqual(([row[2] for row in rows], plans), ([*"abcdefghijklmn"], 3))
        self.assertEqual(len({body["from"] for body in self.bodies()}), 1)
        self.assertFalse(any(body.get("follow") for body in self.bodies()))
        priorities = [request.headers.get("priority") for request in self.proxy.requests]
        self.assertEqual((priorities[:plans], set(priorities[plans:])), (plans * [None], {"u=7"}))

    def test_size_of_the_splits_grows_with_the_range_up_to_a_limit(self):
        self.create(partitions=2)
        self.write_rows(2, 2)
        self.proxy.fate = lambda _: PASS
        for rest, size in (0, 8 << 20), (128 * 20_000_000, 20_000_000), (86 * 10**9, 64 << 20):

            def with_rest(answer, rest=rest):
                plan = json.loads(answer)
                splits = [{**each, "bytes": 0 if "page_token" in each else rest} for each in plan["splits"]]
                return json.dumps({**plan, "splits": splits}).encode()

            self.proxy.change_answer = with_rest
            self.proxy.requests.clear()

            self.assertEqual(len(self.do("splits")["texts"]), 2)
            self.assertEqual([body["split_bytes"] for body in self.bodies()], [8 << 20, size])

    def test_empty_range_has_no_splits_and_a_missing_topic_is_named(self):
        self.fails(self.topic, "splits")
        self.create(partitions=2)

        self.assertEqual(self.do("splits"), {"max_parallel": 32, "texts": [], "held_back": {}})

    def test_plans_and_splits_survive_throttling_outages_and_lost_replies(self):
        self.create()
        self.write_rows(5, 1)
        faults = itertools.cycle([THROTTLE, (503, {"message": "Service Unavailable"}, {}), None, CUT_REPLY, None])
        self.proxy.fate = lambda request: next(faults) or self.shrink(request)

        rows = [row for each in self.do("splits")["texts"] for row in self.rows({"split": each})]

        self.assertEqual(rows, self.rows({}, url=URL))

    def test_split_reports_deleted_and_uncompared_records_and_takes_a_limit(self):
        self.create()
        self.write("900", "901", "902")
        self.write("903", "n/a", "904")
        early, late = self.do("splits", query={"filters": [{"value": [{"compare": [">", 750]}]}]})["texts"]
        below = {"partitions": [{"partition_id": 0, "before_offset": 2}]}
        self.directly("POST", f"/topics/{self.topic}/records:delete", below)

        self.assertEqual(self.fails("deleted", "read", query={"split": early})["lost"], [0, 0, 2])
        self.assertEqual(self.rows({"split": early}, on_lost=True), [[0, None, "902"], [0, 0, 2]])
        self.assertRegex(self.warnings("read", query={"split": late}), "1 so far.*n/a")
        self.assertEqual(self.texts(query={"split": late, "limit": 1}), ["903"])

    def test_read_by_key_with_the_key_index_is_one_split_after_one_request(self):
        self.create(partitions=2, tidemark_key_index="true")
        self.write_rows(12, 2)

        for query in {"key": "k1"}, {"exact_key": "k1", "newest_first": True}:
            self.proxy.requests.clear()
            plan = self.do("splits", query=query)

            self.assertEqual((plan["max_parallel"], len(plan["texts"]), len(self.proxy.requests)), (1, 1, 1))
            self.assertEqual(self.rows({"split": plan["texts"][0]}), self.rows(query, url=URL))

    def test_what_cannot_go_with_a_split_is_refused_by_name_without_a_request(self):
        self.create()
        self.write("a")
        (split,) = self.do("splits")["texts"]
        _, cursor = self.do("read", with_cursor=True)
        self.proxy.requests.clear()
        selection = {"start": "-1h", "end": "now", "search": "a", "key": "a", "exact_key": "a", "filters": [{}]}
        selection |= {"decimal_mark": "comma", "partition": 0, "newest_first": True, "read_committed": False}

        for name, value in selection.items():
            self.fails(f"(?i)Pass {name.replace('_', '_?')} to splits", "read", query={"split": split, name: value})
        self.fails("cannot be combined with a cursor", "read", query={"split": split, "cursor": cursor})
        self.fails("not accept (a )?split|argument 'split'", "follow", take=1, query={"split": split})
        for name, value in {"limit": 1, "cursor": cursor, "split": split}.items():
            self.fails(f"not accept {name}|argument '{name}'", "splits", query={name: value})
        for damaged in "", split[:40], cursor, "bnVsbA":
            self.fails("split is not valid", "read", query={"split": damaged})
        self.fails("cursor is not valid", "read", query={"cursor": split})
        self.fails("is for the topic", "read", topic="other", query={"split": split})
        self.assertEqual(self.proxy.requests, [])

    def test_splits_end_before_an_open_transaction_and_say_so(self):
        self.create()
        for value in "abc":
            self.write(value)
        producer = self.directly("POST", "/producers", {"transactional_id": self.topic})
        record = {"value": {"type": "STRING", "data": "open"}, "base_sequence": 0, "transactional_id": self.topic}
        self.directly("POST", f"/topics/{self.topic}/records", {**record, **producer})
        self.write("later")

        plans = [
            self.do("splits", query=each) for each in ({}, {"key": "k"}, {"end": at(0)}, {"read_committed": False})
        ]
        self.directly("POST", f"/transactions/{self.topic}:end", {**producer, "committed": True})

        self.assertEqual([plan["held_back"] for plan in plans], [{"0": 2}, {"0": 2}, {}, {}])
        self.assertEqual([row[2] for row in self.rows_of(plans[0]["texts"])], [*"abc"])

    def test_java_can_read_a_split_in_parallel(self):
        if self.language != "java":
            self.skipTest("only the Java client merges splits")
        self.create()
        self.write_rows(8, 1)
        self.proxy.fate = lambda _: PASS
        (split,) = self.do("splits")["texts"]
        self.write("later")
        self.proxy.fate = self.shrink

        self.assertEqual(self.rows({"split": split, "parallel": 4}), self.rows({"limit": 8}, url=URL))
        self.assertTrue(any("split_bytes" in body for body in self.bodies()[1:]))

    def test_split_gives_no_cursor_and_no_condition(self):
        self.create()
        self.write("a")

        for query in {}, {"newest_first": True}:
            (split,) = self.do("splits", query=query)["texts"]

            self.fails("split never does", "read", with_cursor=True, query={"split": split})
            self.fails("covers only a split", "write_unless", query={"split": split}, record=keyed("a"))


@only_on("server")
class CursorsOverAnUpgrade(WithSplits):
    def test_cursor_passes_back_and_forth_between_these_clients_and_those_of_the_last_release(self):
        self.create(partitions=2)
        self.write_rows(16, 2)
        clients = [age + language for language in LANGUAGES for age in ("old_", "")]

        for query in {}, {"search": "tea"}, {"newest_first": True}, {"search": "tea", "newest_first": True}:
            found, cursor = [], None
            for step, language in zip(range(17), itertools.cycle(clients)):
                # A limit ends at the end of a page, and a loop that is left ends inside one.
                ending = {"query": {**query, "cursor": cursor, "limit": 1}}
                ending = ending if step % 3 else {"query": {**query, "cursor": cursor}, "take": 1}
                rows, cursor = self.do("read", language=language, brief=True, with_cursor=True, **ending)
                found += rows

            self.assertEqual(found, self.rows(query), query)


@only_on("server")
@unittest.skipUnless("java" in LANGUAGES, "only the Java client merges splits")
class MergedSplits(WithSplits):
    def write_transactions(self):
        """A marker follows each match, so a split can end at an offset that has no record."""
        for n in range(8):
            producer = self.directly("POST", "/producers", {"transactional_id": self.topic})
            for i, value in enumerate(["rice", f"tea-{n}"]):
                record = {"partition_id": n % 2, "timestamp": at(2 * n + i), "value": {"type": "STRING", "data": value}}
                sequence = {"transactional_id": self.topic, "base_sequence": i}
                self.directly("POST", f"/topics/{self.topic}/records", {**record, **producer, **sequence})
            self.directly("POST", f"/transactions/{self.topic}:end", {**producer, "committed": True})

    def test_cursor_of_a_parallel_read_goes_on_in_clients_that_do_not_merge(self):
        self.create(partitions=2)
        self.write_transactions()
        self.proxy.fate = self.shrink

        for order in {}, {"newest_first": True}:
            query = {"search": "tea", **order}
            whole = self.do("read", url=URL, query=query)
            matches, seen = {(each["partition"], each["offset"]) for each in whole}, set()
            self.assertEqual(len(whole), 8)
            for count in range(2, 10):
                job = {"language": "java", "with_cursor": True, "take": count, "query": {**query, "parallel": 4}}
                found, cursor = self.do("read", **job)
                saved = json.loads(urlsafe_b64decode(cursor + "=="))
                seen |= {(int(partition), offset) for partition, offset in saved.get("back", saved)["seen"].items()}

                for language in self.language, f"old_{self.language}":
                    rest = self.do("read", url=URL, language=language, query={**order, "cursor": cursor})
                    self.assertEqual([{**each, "cursor": None} for each in found] + rest, whole, (language, count))

            self.assertTrue(any(offset % 3 == 2 for _, offset in seen - matches), f"no marker is among {seen}")
        self.assertTrue(any("split_bytes" in body for body in self.bodies()))


@only_on("server")
class WritesOverAnUpgrade(Case):
    """The API is upgraded first, so the clients and the CLI of both releases meet it."""

    def test_clients_store_good_records_and_call_no_refused_one_stored(self):
        good = [keyed(f"k{n % 50}", str(n).ljust(200, "x")) for n in range(100)]
        bad = WRONG_CLOCK, keyed("k", "wrong" * 2000), keyed("k", "wrong", partition=9)
        for language, key in itertools.product([f"old_{self.language}", self.language], [True, False, "job"]):
            self.topic += "-2"
            job = {"language": language, "idempotency_key": key}
            self.assertEqual(self.fails(".", "write_all", records=good, **job)["stored"], [])
            self.create(partitions=2, max_message_bytes=4000)
            self.assertEqual(self.do("write_all", records=good, **job), 100)
            self.assert_each_once_and_in_order(self.do("read", brief=True), 100)

            for n, record in enumerate(bad):
                job["idempotency_key"] = key if isinstance(key, bool) else f"{key}{n}"
                records = [keyed("a", f"before{n}"), record, keyed("b", f"after{n}")]
                answer, found = self.fails(".", "write_all", records=records, **job), self.texts()

                self.assertEqual(
                    answer["stored"], [i for i, each in enumerate(records) if each["value"]["text"] in found]
                )
                self.assertIn(1, answer["refused"])
                job["idempotency_key"] = key if isinstance(key, bool) else f"alone{n}"
                self.assertEqual(self.fails(".", "write", record=record, **job)["refused"], [0])
                self.assertEqual(self.fails(".", "write_unless", version=-1, record=record, **job)["refused"], [0])
            self.assertNotIn("wrong", "".join(self.texts()))

    @unittest.skipUnless(Case.language == LANGUAGES[-1], "it uses no client, so it runs once")
    def test_commands_store_good_records_and_fail_for_refused_ones(self):
        def write(command, lines, *options):
            words = [os.environ[command], "write", self.topic, *options]
            return subprocess.run(words, input=lines, text=True, capture_output=True, check=False)

        for command in "CASES_OLD_COMMAND", "CASES_COMMAND":
            self.topic += "-2"
            self.create(max_message_bytes=2000)

            self.assertEqual(write(command, "a\nb\n").returncode, 0)
            for options in (), ("--if-end", "2"):
                refused = write(command, "x" * 3000 + "\nc\n", *options)
                self.assertEqual((refused.returncode, refused.stdout), (1, ""), refused.stderr)
            self.assertEqual(self.texts(), [*"ab"])
        self.topic += "-new"
        self.assertIn("Created the topic", write("CASES_COMMAND", "a\nb\n").stdout)


class Tour(Case):
    """For each change, this also meets the package of the functions, behind a gateway that checks signatures."""

    def test_records_are_written_found_and_worked_on(self):
        self.do("create", partitions=1)
        for _ in range(2):
            self.do("write_all", records=[{"value": text(each)} for each in ("a:b,c", "d")], idempotency_key="job")

        found = self.directly("GET", f"/topics/{self.topic}/records?search=a:b,c&from=2026-05-20T16:00:00Z")
        self.work(stop_after=2)

        self.assertEqual([record["offset"] for record in found["data"]], [0])
        self.assertEqual((self.texts(), self.handled()), (["a:b,c", "d"], ["a:b,c", "d"]))
        parts = [self.texts(query={"split": each}) for each in self.do("splits", query={"search": "a:b"})["texts"]]
        self.assertEqual(parts, [["a:b,c"]])
        self.assertEqual(self.do("write_unless", query={"key": "a"}, meanwhile=[keyed("b")], record=keyed("a")), [0, 3])


@only_on("server")
class TourOverAnUpgrade(Tour):
    """Until they are upgraded too, the clients of the last release can do everything but stats."""

    language = f"old_{Case.language}"

    def test_stats_fails_and_names_the_side_to_upgrade(self):
        self.create()
        self.write('{"n":1}')

        for query in {}, {"numbers": ["n"]}:
            self.fails("client or CLI before 0.13.0 must be upgraded", "stats", query=query)

    @unittest.skipUnless(Case.language == LANGUAGES[-1], "it uses no client, so it runs once")
    def test_stats_of_the_cli_fails_and_names_the_side_to_upgrade(self):
        self.create()

        words = [os.environ["CASES_OLD_COMMAND"], "stats", self.topic, "--sum", "n"]
        result = subprocess.run(words, text=True, capture_output=True, check=False)

        self.assertEqual((result.returncode, result.stdout), (1, ""))
        self.assertIn("client or CLI before 0.13.0 must be upgraded", result.stderr)
        self.assertNotIn("API is older", result.stderr)


class Errors(Case):
    def write_fails(self, message, most_requests=1, **job):
        answer = self.fails(message, "write", record={"value": None}, **job)
        self.assertLessEqual(len(self.proxy.requests), most_requests)
        self.assertNotIn("s3cr", answer["error"] + DRIVERS[self.language].logged())
        self.proxy.requests.clear()
        return answer

    def test_missing_topic_is_named_at_once(self):
        self.assertEqual(self.write_fails(self.topic)["refused"], [0])
        for job in {"do": "read"}, {"do": "offsets_at", "time": "now"}, {"do": "work", "group": "g"}:
            self.fails(self.topic, **job)
        self.assertEqual(len(self.proxy.requests), 3)

    def test_wrong_urls_name_their_cause(self):
        with socket.socket() as closed:
            closed.bind(("127.0.0.1", 0))
            answer = self.write_fails("No server responds", url=f"http://127.0.0.1:{closed.getsockname()[1]}")
        self.assertEqual(answer["refused"], [0])
        self.write_fails("without a user", url="http://ann:s3cret@127.0.0.1:1")
        self.write_fails("Cannot establish a TLS connection", url=self.proxy.url.replace("http:", "https:"))
        for fate, message, requests in (
            ((200, "a page", {}), "does not respond like Tidemark", 1),
            ((404, {"message": "Not Found"}, {}), "Check the URL", 1),
            ((404, {"error_code": 40400, "message": "There is nothing at this path."}, {}), "Check the URL", 1),
            ((403, {"Message": "an explicit deny"}, {}), "an explicit deny", 1),
            ((307, {}, {"Location": self.proxy.url}), "redirect, which the client does not follow", 1),
            (LOSE_REPLY, "does not respond like Tidemark", 5),
        ):
            self.proxy.fate = lambda _, fate=fate: fate
            self.write_fails(message, requests, url=self.proxy.url.partition("/v3/")[0])

    def test_forbidden_with_a_far_date_names_the_clock(self):
        for date, advice in (
            ("Wed, 20 May 2020 16:00:00 GMT", "clock"),
            ("Wed, 20 May 2099 16:00:00 GMT", "clock"),
            (time.strftime("%a, %d %b %Y %H:%M:%S GMT", time.gmtime()), "execute-api:Invoke"),
            ("soon", "execute-api:Invoke"),
        ):
            self.proxy.fate = lambda _, date=date: (403, {"message": "Forbidden"}, {"Date": date})
            self.write_fails(advice, connect={"sign": True})

    def test_late_first_answer_names_the_timeout(self):
        self.proxy.fate = lambda _: HANG

        self.fails("no response within the timeout", "offsets_at", time="now", connect={"timeout_ms": 3000})

    def test_missing_iam_right_is_named_and_the_signature_is_not(self):
        def deny(request):
            return 403, {"message": f"{request.headers['authorization']} {request.headers['x-amz-security-token']}"}, {}

        self.proxy.fate = deny

        answer = self.write_fails("POST /v3/.*/records .*execute-api:Invoke", connect={"sign": True})

        self.assertNotIn("Signature=", answer["error"])

    @only_on("server")
    def test_expired_token_is_named_and_not_shown(self):
        self.proxy.fate = lambda request: (401, {"message": f"expired: {request.headers['authorization']}"}, {})

        # Java takes a token only as a function, and asks that once more.
        self.write_fails("token has expired", 1 + (self.language == "java"), connect={"token": "s3cret"})
        self.write_fails('without "Bearer"', 0, connect={"token": "Bearer s3cret"})

    @only_on("server")
    def test_server_with_logins_names_a_wrong_password_token_or_authority(self):
        self.write_fails("password of ann is wrong", url=URL, connect={"user": "ann", "password": "s3cret"})
        self.write_fails("token has expired", url=URL, connect={"token": "s3cret"})
        self.write_fails(
            "Cannot establish a TLS connection.*TIDEMARK_CA", url=URL, connect={"ca": os.environ["CASES_OTHER_CA"]}
        )

    @only_on("server")
    def test_password_from_a_file_with_a_byte_order_mark_is_accepted(self):
        self.create()
        driver = rig.Driver(self.language, {"TIDEMARK_PASSWORD": f"\ufeff{os.environ['TIDEMARK_PASSWORD']}\r\n"})
        self.addCleanup(driver.kill)

        driver.begin({"do": "write", "url": URL, "topic": self.topic, "record": {"value": None}})

        self.assertEqual(driver.answer(), {"result": [0, 0]})

    @only_on("server")
    def test_password_never_goes_in_the_clear_to_another_machine(self):
        # The client refuses this when it is made, and the job "event" sends no request.
        login = {"user": "ann", "password": "s3cret"}
        self.fails(
            "password would be sent unencrypted",
            "event",
            url="http://tidemark.invalid",
            connect=login,
            event={"records": {}},
        )


@only_on("server")
class Proxies(Case):
    def write_with(self, url, offset, variables):
        """Returns the targets that the proxy has seen. It leads each of them to the server."""
        tunnel = Tunnel(URL, base64("ann@corp.example:s3cret@"))
        self.addCleanup(tunnel.server_close)
        proxy = f"http://ann@corp.example:s3cret%40@127.0.0.1:{tunnel.server_port}"
        driver = rig.Driver(self.language, {"HTTPS_PROXY": proxy, "HTTP_PROXY": proxy, "NO_PROXY": "", **variables})
        self.addCleanup(driver.kill)
        driver.begin({"do": "write", "url": url, "topic": self.topic, "record": {"value": None}})
        self.assertEqual(driver.answer(), {"result": [0, offset]})
        return tunnel.targets

    def setups(self):
        """Returns the variables for each way in which the manual lets a program follow HTTPS_PROXY."""
        if self.language != "typescript":
            return [{}]
        # The client sends with node:https if it has TIDEMARK_CA, and otherwise with fetch.
        with_fetch = {"NODE_EXTRA_CA_CERTS": os.environ["TIDEMARK_CA"], "TIDEMARK_CA": ""}
        ways = [{"NODE_USE_ENV_PROXY": "1"}, {"NODE_OPTIONS": "--import=./examples/proxy.js"}]
        return [way | trust for way in ways for trust in ({}, with_fetch)]

    def test_request_goes_through_the_proxy(self):
        self.create()
        for offset, variables in enumerate(self.setups()):
            with self.subTest(**variables):
                targets = self.write_with("https://tidemark.test/v3/clusters/local", offset, variables)

                self.assertEqual(targets, ["tidemark.test:443"])

    def test_loopback_never_goes_through_the_proxy(self):
        self.create()
        for offset, variables in enumerate(self.setups()):
            with self.subTest(**variables):
                self.assertEqual(self.write_with(self.proxy.url, offset, variables), [])


class Queues(Case):
    def test_work_creates_its_queue_and_acknowledges_with_the_next_receive(self):
        self.create()
        self.write(*"abcde")

        self.work(stop_after=5)

        queue = self.queue()
        self.assertEqual(
            (self.handled(), queue["lag"], queue["dead_letter_topic"]), ([*"abcde"], 0, f"dlq.{self.topic}")
        )
        self.assertEqual(queue["retry_backoff_ms"], 10_000)
        routes = Counter(request.path.rpartition(":")[2] for request in self.proxy.requests)
        self.assertEqual((routes["receive"], routes["acknowledge"]), (6, 1))

    def test_work_warns_once_if_the_group_sets_no_wait(self):
        self.create()
        self.write(*"abc")
        for name, change, count in ("unset", {"operation": "DELETE"}, 1), ("zero", {"value": "0"}, 0), ("new", None, 0):
            group = f"{self.topic}-{name}"
            if change is not None:
                self.directly("PUT", f"/topics/{self.topic}/queues/{group}", {"start": "earliest"})
                wait = {"name": "tidemark.retry.backoff.ms", **change}
                self.directly("POST", f"/groups/{group}/configs:alter", {"data": [wait]})

            logged = self.warnings("work", group=group, log=str(self.calls), stop_after=3)

            self.assertEqual(logged.count(f"{group} has no retry backoff"), count)
            self.assertEqual(logged.count("also receives aborted records"), count)

    def test_queues_with_one_name_on_two_topics_have_separate_dead_letters(self):
        job = {"group": self.topic, "log": str(self.calls), "stop_after": 1}
        for _ in range(2):
            self.topic += "-2"
            self.create()
            self.write("reject")
            self.do("work", **job)

        logged = self.warnings("work", letters=True, **job)

        self.assertNotIn("other topics", logged)
        self.assertEqual(len(self.do("read", topic=f"dlq.{job['group']}")), 1)
        own = self.directly("GET", f"/topics/{self.topic}/queues/{job['group']}")["dead_letter_topic"]
        self.assertEqual(len(self.do("read", topic=own)), 1)

    def test_failure_releases_and_reject_makes_a_letter_with_its_reason(self):
        self.create()
        self.write("fail", "reject", "fine")

        self.work(stop_after=3, concurrency=3)

        self.assertEqual(self.queue()["lag"], 1)
        (letter,) = self.do("read", topic=f"dlq.{self.topic}")
        self.assertIn(["__dlq.errors.message", base64("it is refused")], letter["headers"])
        self.calls.write_text("")
        self.work(letters=True, stop_after=1)
        self.assertEqual(self.handled(), ["reject"])

    @only_on("server")
    def test_letters_of_another_topic_are_handled_with_one_warning(self):
        job = {"group": self.topic, "log": str(self.calls), "stop_after": 2}
        self.create()
        self.write("reject", "reject")
        self.do("work", **job)
        # The queue that follows a deleted one takes over the dead-letter topic of the group.
        self.directly("DELETE", f"/topics/{self.topic}/queues/{job['group']}")
        self.topic += "-payment"
        self.create()
        self.directly("PUT", f"/topics/{self.topic}/queues/{job['group']}", {"start": "earliest"})

        logged = self.warnings("work", letters=True, **job)

        self.assertEqual(logged.count(f"such as {job['group']}. Give each topic its own group"), 1)

    def test_worker_receives_only_what_it_can_begin_and_a_signal_lets_handlers_end(self):
        self.create()
        self.write(*"abcdefghij")
        worker = self.start_worker(concurrency=3, sleep_ms=3000)
        wait_until(lambda: len(self.handled("begin")) >= 3, "three handlers run")

        worker.process.terminate()

        wait_until(lambda: self.queue()["held"] == 0, "all is acknowledged")
        self.assertEqual(sorted(self.handled()), sorted(self.handled("begin")))
        self.assertEqual(self.queue()["lag"], 10 - len(self.handled()))
        self.assertLessEqual(max(json.loads(r.body or "{}").get("limit", 0) for r in self.proxy.requests), 3)

    @only_on("server")
    def test_signal_waits_for_a_handler_that_outlasts_its_lock_time(self):
        self.create()
        self.write("slow")
        worker = self.start_worker(sleep_ms=6000, lock_ms=2000)
        wait_until(lambda: self.handled("begin"), "the handler runs")

        worker.process.terminate()

        worker.process.communicate(timeout=rig.PATIENCE_S)
        self.assertEqual(self.handled(), ["slow"])

    @only_on("server")
    def test_handler_that_hangs_loses_its_lock_and_the_worker_goes_on(self):
        self.create()
        self.write("hang", "next")

        worker = self.start_worker(stop_after=2, lock_ms=2000, handler_timeout_ms=3000)

        self.assertEqual((worker.answer(), sorted(set(self.handled()))), ({"result": None}, ["hang", "next"]))
        self.assertRegex(worker.logged(), "offset 0 has run for more than 3000 ms")
        worker.process.communicate(timeout=rig.PATIENCE_S)

    @only_on("server")
    def test_signal_loses_nothing_that_handlers_have_given_to_a_producer(self):
        self.create()
        self.write("a")
        worker = self.start_worker(forwards=True)
        wait_until(self.handled, "the handler has ended")

        worker.process.terminate()

        worker.process.communicate(timeout=rig.PATIENCE_S)
        self.assertEqual(self.texts(), ["a", "forwarded"])

    def assert_renews_in_time(self, lock_ms, fates, times):
        """A busy machine can delay any renewal. So the server gets a long lock, and only renewals in time count."""
        fates, arrivals = itertools.cycle(fates), []

        def lengthen_lock(request):
            request.body = re.sub(rb'"lock_ms": ?\d+', b'"lock_ms":600000', request.body)
            if b"RENEW" not in request.body:
                return PASS
            if (fate := next(fates)) == PASS:
                arrivals.append(time.monotonic())
            return fate

        def in_time():
            return sum(later - earlier < lock_ms / 1000 for earlier, later in itertools.pairwise(arrivals))

        self.create()
        self.write("hang")
        self.proxy.fate = lengthen_lock

        worker = self.start_worker(concurrency=2, lock_ms=lock_ms)

        wait_until(lambda: in_time() >= times, "renewals come before the lock would end")
        self.assertNotIn("A lock expired", worker.logged())

    @only_on("server")
    def test_lock_is_renewed_while_its_handler_runs(self):
        self.assert_renews_in_time(lock_ms=4000, fates=[PASS], times=4)

    @only_on("server")
    def test_renewal_that_gets_no_answer_is_sent_again_in_time(self):
        self.assert_renews_in_time(lock_ms=9000, fates=[PASS, HANG], times=1)

    @only_on("server")
    def test_the_same_record_comes_twice_if_no_renewal_arrives(self):
        def drop_renewals(request):
            if b"RENEW" in request.body:
                body = json.loads(request.body)
                body["acknowledgements"] = [each for each in body["acknowledgements"] if each["type"] != "RENEW"]
                request.body = json.dumps(body).encode()
            return PASS

        self.create()
        self.write("hang")
        self.proxy.fate = drop_renewals

        self.start_worker(concurrency=2, lock_ms=2000)

        wait_until(lambda: len(self.handled("begin")) >= 2, "a second handler begins")

    def test_killed_workers_and_lost_replies_leave_no_record_unhandled(self):
        self.create(partitions=2)
        self.directly(
            "POST",
            f"/groups/{self.topic}/configs:alter",
            {"data": [{"name": "share.delivery.count.limit", "value": "10"}]},
        )
        self.do("write_all", url=URL, count=200, size=4)
        self.proxy.fate = unreliable(2)
        chance = random.Random(3)
        workers = [self.start_worker(concurrency=6, sleep_ms=30, lock_ms=2000) for _ in range(2)]
        for begun in sorted(chance.sample(range(1, 180), 3)):
            wait_until(lambda begun=begun: len(self.handled("begin")) >= begun, "workers go on")
            workers.pop(chance.randrange(2)).kill()
            workers.append(self.start_worker(concurrency=6, sleep_ms=30, lock_ms=2000))

        wait_until(lambda: len(set(self.handled())) == 200 and self.queue()["lag"] == 0, "each record is handled")

        self.assertEqual(self.queue()["dead_letters"], 0)

    def test_worker_slows_down_while_everything_fails(self):
        self.create()
        self.write(*["fail"] * 200)

        self.start_worker(concurrency=4)
        wait_until(lambda: len(self.handled()) >= 7, "it has tried some records")
        threading.Event().wait(2)

        self.assertLess(len(self.handled()), 25)

    def test_worker_that_loses_its_right_ends_with_the_reason(self):
        self.create()
        self.write("a")
        self.proxy.fate = lambda request: FORBIDDEN if b"ACCEPT" in request.body else PASS

        self.fails("403", "work", group=self.topic, log=str(self.calls))


class Events(Case):
    def event(self, **extra):
        values = ["fine", "fail", "fine", "reject"]
        records = [
            {
                "topic": "jobs",
                "partition": 1,
                "offset": 7 + n,
                "timestamp": 0,
                "value": base64(value),
                "headers": [],
                **extra,
            }
            for n, value in enumerate(values)
        ]
        result = self.do("event", event={"eventSource": "SelfManagedKafka", "records": {"jobs-1": records}})
        return len(result["seen"]), result["answer"]

    def failures(self, *offsets):
        reasons = {8: "it has failed", 10: "it is refused"}
        entries = [{"itemIdentifier": {"partition": "jobs-1", "offset": n}, "reason": reasons[n]} for n in offsets]
        return {"batchItemFailures": entries}

    def test_subscription_stops_at_the_first_failure(self):
        self.assertEqual(self.event(), (2, self.failures(8)))

    def test_queue_goes_on_and_says_so(self):
        self.assertEqual(self.event(deliveryCount=1), (4, {**self.failures(8, 10), "othersHandled": True}))

    def calls_around_a_pause(self, path, values, repeated, **settings):
        """Returns what the handler gets in the first call, where "busy" asks for a pause, and afterwards."""
        if self.language == "java":
            self.skipTest("a handler in Java returns nothing")
        self.write(*values)
        calls, do = [], self.do
        deliveries = self.deliveries = {}

        class Function(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                event = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                for record in itertools.chain(*event["records"].values()):
                    deliveries[values[record["offset"]]] = record.get("deliveryCount")
                results = {} if calls else {"busy": {"statusCode": 429, "headers": {"Retry-After": "1"}}}
                result = do("event", event=event, results=results, brief=True)
                calls.append([row[2] for row in result["seen"]])
                self.send_response(200)
                self.end_headers()
                self.wfile.write(json.dumps(result["answer"]).encode())

            def log_message(self, *_):
                pass

        with http.server.HTTPServer(("127.0.0.1", 0), Function) as function:
            function.timeout = rig.PATIENCE_S
            self.directly("PUT", path, {"function": f"http://127.0.0.1:{function.server_port}", **settings})
            for _ in range(1 + repeated):
                if sum(map(len, calls[1:])) < repeated:
                    function.handle_request()
        self.directly("DELETE", path)
        return [calls[0], sorted(itertools.chain(*calls[1:]))]

    @only_on("server")
    def test_pause_of_a_subscription_repeats_its_record_and_uses_no_try(self):
        self.create()
        path = f"/topics/{self.topic}/subscriptions/s"

        calls = self.calls_around_a_pause(path, ["a", "busy", "b"], 2, start="earliest", tries=1)

        self.assertEqual(calls, [["a", "busy"], ["b", "busy"]])

    @only_on("server")
    def test_pause_of_a_queue_repeats_no_finished_record(self):
        self.create()
        path = f"/topics/{self.topic}/queues/{self.topic}"
        self.directly("PUT", path, {"start": "earliest"})

        calls = self.calls_around_a_pause(path + "/function", ["a", "fail", "b", "busy", "c"], 3, concurrency=1)

        self.assertEqual(calls, [["a", "fail", "b", "busy"], ["busy", "c", "fail"]])
        self.assertEqual(self.deliveries, {"a": 1, "fail": 2, "b": 1, "busy": 1, "c": 1})

    def test_other_event_is_an_error(self):
        self.fails("has no records", "event", event={"Records": []})

    @only_on("server")
    def test_event_of_a_real_subscription_gives_the_records_of_a_read(self):
        self.create()
        records = [
            {"value": as_json({"big": 2**60 + 1}), "key": binary(b"\xfe"), "headers": HEADERS[:2], "time": at(0)},
            {"value": None, "time": at(1)},
            {"value": text("null"), "time": at(2)},
        ]
        self.do("write_all", records=records)
        events = []

        class Function(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                events.append(json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
                self.send_response(204)
                self.end_headers()

            def log_message(self, *_):
                pass

        with http.server.HTTPServer(("127.0.0.1", 0), Function) as function:
            settings = {"function": f"http://127.0.0.1:{function.server_port}", "start": "earliest"}
            self.directly("PUT", f"/topics/{self.topic}/subscriptions/s", settings)
            function.handle_request()

        self.assertEqual(
            self.do("event", event=events[0]), {"answer": {"batchItemFailures": []}, "seen": self.do("read")}
        )
        self.assertEqual(self.do("event", event=events[0])["seen"][2]["value"], text("null"))
        made = json.dumps(self.do("make_event", records=records)).replace('"test', f'"{self.topic}')
        self.assertEqual(json.loads(made), events[0])


@unittest.skipUnless(Case.language == LANGUAGES[-1], "it uses all languages, so it runs once")
class WithKafka(Case):
    @only_on("server")
    def test_all_clients_read_each_other_and_put_a_key_into_the_same_partition(self):
        self.create(partitions=7)
        keys = [b"", b"42", ALL_BYTES, "🍵".encode(), *(f"user-{n}".encode() for n in range(8))]
        values = [*(each.encode() for each in TEXTS), ALL_BYTES, b"\0\0\0\0\1", None]
        stored = [
            [base64(k), None if v is None else base64(v), STORED_HEADERS] for k, v in zip(keys, values, strict=True)
        ]
        for language in LANGUAGES:
            records = [
                {"key": binary(k), "value": None if v is None else binary(v), "headers": HEADERS}
                for k, v in zip(keys, values)
            ]
            self.do("write_all", language=language, records=records)

        peer = [*shlex.split(os.environ["CASES_KAFKA"]), self.topic]
        by_kafka = json.loads(
            subprocess.run(peer, input=json.dumps(stored).encode(), stdout=subprocess.PIPE, check=True).stdout
        )

        rows = Counter(json.dumps(row) for row in by_kafka)
        self.assertEqual(set(rows.values()), {len(LANGUAGES) + 1})
        self.assertTrue(sorted(json.dumps(json.loads(row)[1:]) for row in rows) == sorted(map(json.dumps, stored)))
        for language in LANGUAGES:
            found = self.do("read", language=language)
            self.assertTrue(
                Counter(json.dumps([r["partition"], r["key_bytes"], r["bytes"], r["headers"]]) for r in found) == rows
            )


@only_on("server")
class OneLanguage(Case):
    def run_program(self, language, *words):
        if self.language != language:
            self.skipTest(f"this case is for {language}")
        self.create()
        program, driver = COMMANDS[language]
        subprocess.run([program, *words, self.topic], cwd=os.path.dirname(driver), check=True, timeout=rig.PATIENCE_S)

    def test_forked_processes_share_a_topic_and_pass_on_its_errors(self):
        self.run_program("python", os.path.join(os.path.dirname(os.path.abspath(__file__)), "forks.py"))

    def test_many_threads_share_their_certificates(self):
        self.run_program("python", os.path.join(os.path.dirname(os.path.abspath(__file__)), "threads.py"))

    def test_objects_that_json_would_empty_are_refused(self):
        script = """
            import assert from "node:assert";
            import { Tidemark } from "tidemark";
            const topic = new Tidemark(new URL(process.env.TIDEMARK_URL)).topic(process.argv[1]);
            for (const value of [new Map([["a", 1]]), { tags: new Set([1]) }, Promise.resolve(1), new Error("x")]) {
              await assert.rejects(topic.write(value), /JSON has no (Map|Set|Promise|Error)/);
            }
            assert.equal((await topic.write({ at: new Date(), own: new (class { a = 1; })() })).offset, 0);"""
        self.run_program("typescript", "--input-type=module", "-e", script)


if __name__ == "__main__":
    result = unittest.main(exit=False).result
    # Before Python 3.12, a pattern that matches nothing is a success.
    if result.testsRun == 0:
        raise SystemExit("No case matches the pattern. Its upper and lower case count.")
    raise SystemExit(not result.wasSuccessful())
