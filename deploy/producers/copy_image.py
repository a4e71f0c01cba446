#!/usr/bin/env python3
"""Copies an image through Kafka, encrypted with the target region's key, and prints its progress.

Exits with 0 if the job has ended as you asked. docs/guides/producers.md explains the steps.
"""
import argparse
import hashlib
import hmac
import json
import os
import sys
import time
import uuid

try:
    from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition
except ImportError:
    sys.exit(f"{sys.executable} lacks confluent-kafka: install it with pip, "
             "or install python3-confluent-kafka with apt and use /usr/bin/python3")

JOB_ENDS = ("job.succeeded", "job.partially-succeeded", "job.failed", "job.cancelled")
TIMEOUT_SECONDS = 30


def read_settings(name):
    with open(name) as lines:
        return dict(line.strip().split("=", 1) for line in lines if "=" in line and not line.startswith("#"))


def send(producer, key, request):
    """Signs and sends a request. Returns its offset, which the answer repeats."""
    topic = key.get("REQUEST_TOPIC", "sealift.copy-requests")
    value = json.dumps({"version": 1, **request}).encode()
    key_id, date = key["SEALIFT_ACCESS_KEY_ID"], time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    text = "\n".join(["SEALIFT-RECORD-V1", topic, key_id, date, hashlib.sha256(value).hexdigest()])
    signature = hmac.new(key["SEALIFT_ACCESS_KEY_SECRET"].encode(), text.encode(), "sha256").hexdigest()
    headers = {"sealift-access-key-id": key_id, "sealift-date": date, "sealift-signature": signature}
    results = []
    producer.produce(topic, value, headers=headers, on_delivery=lambda *result: results.append(result))
    producer.flush()
    error, record = results[0]
    if error:
        raise KafkaException(error)
    return record.offset()


def start_at_end(consumer, topics):
    """Must come before the request, so that no answer is missed."""
    partitions = [TopicPartition(topic, 0) for topic in topics]
    for partition in partitions:
        partition.offset = consumer.get_watermark_offsets(partition, TIMEOUT_SECONDS)[1]
    consumer.assign(partitions)


def events(consumer):
    while True:
        record = consumer.poll(1)
        if record is not None:
            if record.error():
                raise KafkaException(record.error())
            event = json.loads(record.value())
            yield event["type"].removeprefix("io.sealift."), event["data"]


def copy(args):
    os.chdir(args.directory)  # The settings name the certificates by relative paths.
    kafka, key = read_settings("librdkafka.properties"), read_settings("client.env")
    consumer = Consumer({**kafka, "group.id": key["CONSUMER_GROUP"], "enable.auto.commit": False})
    start_at_end(consumer, key["EVENT_TOPICS"].split(","))
    producer = Producer({**kafka, "delivery.timeout.ms": TIMEOUT_SECONDS * 1000})

    targets = [{"region": region, "encrypt": True} for region in args.targets]
    request = {"requestToken": args.token, "imageId": args.image, "region": args.source, "targets": targets}
    if args.rate is not None:
        request["maxBytesPerSecond"] = args.rate << 20
    offsets, job = [send(producer, key, request)], None

    for kind, data in events(consumer):
        if data.get("offset") in offsets:
            if kind == "job.refused":
                print(f"refused: {data['reason']}", file=sys.stderr)
            job = data.get("jobId", job)
            if job is None:
                return False
        if job is None or data.get("jobId") != job:
            continue
        if kind == "target.progress":
            print(f"{data['region']}: {data['percent']} %, {data['bytesDone']:,} of {data['bytesTotal']:,} bytes")
            if args.cancel_at is not None and data["percent"] >= args.cancel_at and len(offsets) == 1:
                offsets.append(send(producer, key, {"cancel": job}))
        else:
            print(f"{data.get('region', job)}: {kind} {data.get('reason', '')}".rstrip())
        if kind in JOB_ENDS:
            return kind == ("job.succeeded" if args.cancel_at is None else "job.cancelled")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("directory", help="from: sealift account key-create ACCOUNT --kafka DIRECTORY")
    parser.add_argument("image", help="as web or web:7")
    parser.add_argument("source", help="the region that has the image")
    parser.add_argument("targets", nargs="+", help="the regions that get it")
    parser.add_argument("--token", default=str(uuid.uuid4()), help="the same token follows the same job again")
    parser.add_argument("--rate", type=int, metavar="MIB", help="limit the copy to this many MiB per second")
    parser.add_argument("--cancel-at", type=int, metavar="PERCENT", help="cancel the job at this progress")
    sys.stdout.reconfigure(line_buffering=True)
    try:
        sys.exit(0 if copy(parser.parse_args()) else 1)
    except (KafkaException, OSError) as failure:
        sys.exit(f"failed: {failure}")
    except KeyboardInterrupt:
        sys.exit("stopped watching; the job continues")
