asyncapi: 3.0.0
info:
  title: Sealift on Kafka
  version: "1"
  description: >-
    Submit, follow and cancel copies of images; see docs/guides/producers.md. Read with isolation.level=read_committed.
    Later releases add events, fields, states and codes, so ignore those that you do not know.
defaultContentType: application/json

servers:
  compose:
    host: 127.0.0.1:9092
    protocol: kafka-secure
    security:
      - type: X509
        description: From "sealift account key-create ACCOUNT --kafka DIR".

channels:
  requests:
    address: sealift.copy-requests
    description: A value may have 64 KiB, and any key. Exactly one event answers each record, and has its offset.
    messages:
      copyRequest: { $ref: "#/components/messages/copyRequest" }
      cancelRequest: { $ref: "#/components/messages/cancelRequest" }
  accountEvents:
    address: sealift.job-events.{account}
    description: >-
      The events of one account, in order. A record's key is its subject. A producer whose access key names images or
      regions reads sealift.job-events.ACCOUNT.ACCESS_KEY_ID instead, which has only its answers and the events of the
      copies in its scope.
    parameters:
      account: { description: The id of the producer's account. }
    messages:
      jobAccepted: { $ref: "#/components/messages/jobAccepted" }
      requestRefused: { $ref: "#/components/messages/requestRefused" }
      cancelAccepted: { $ref: "#/components/messages/cancelAccepted" }
      targetProgress: { $ref: "#/components/messages/targetProgress" }
      targetChanged: { $ref: "#/components/messages/targetChanged" }
      jobEnded: { $ref: "#/components/messages/jobEnded" }
      otherEvent: { $ref: "#/components/messages/otherEvent" }
  unauthenticated:
    address: sealift.unauthenticated
    description: The refusals of records without a valid signature, with only the required fields.
    messages:
      requestRefused: { $ref: "#/components/messages/requestRefused" }
  allEvents:
    address: sealift.job-events
    description: The events of all accounts. Only for the Kafka users "admin" and "producer".
    messages:
      jobAccepted: { $ref: "#/components/messages/jobAccepted" }
      requestRefused: { $ref: "#/components/messages/requestRefused" }
      cancelAccepted: { $ref: "#/components/messages/cancelAccepted" }
      targetProgress: { $ref: "#/components/messages/targetProgress" }
      targetChanged: { $ref: "#/components/messages/targetChanged" }
      jobEnded: { $ref: "#/components/messages/jobEnded" }
      otherEvent: { $ref: "#/components/messages/otherEvent" }

# As Sealift sees them.
operations:
  decideRequests: { action: receive, channel: { $ref: "#/channels/requests" } }
  reportToAccount: { action: send, channel: { $ref: "#/channels/accountEvents" } }
  refuseUnauthenticated: { action: send, channel: { $ref: "#/channels/unauthenticated" } }
  reportAll: { action: send, channel: { $ref: "#/channels/allEvents" } }

components:
  messages:
    copyRequest:
      summary: Copies an image or a snapshot. The same token and parameters return the same job.
      headers: { $ref: "#/components/schemas/signature" }
      payload:
        type: object
        additionalProperties: false
        required: [version, requestToken, region, targets]
        oneOf: [required: [imageId], required: [snapshotId]]
        properties:
          version: { const: 1 }
          requestToken: { $ref: "#/components/schemas/requestToken" }
          region: { type: string, description: The source region. }
          imageId: { type: string, description: "An id, or a name such as web or web:7." }
          snapshotId: { type: string }
          targets: { type: array, minItems: 1, items: { $ref: "#/components/schemas/target" } }
          priority: { type: integer, minimum: 0, maximum: 9, default: 5, description: Higher runs first. }
          maxBytesPerSecond: { type: integer, description: The limit for each target. }
          transfer: { enum: [auto, plain, compact, full] }
          dryRun: { const: false, description: Only REST has dry runs. }
    cancelRequest:
      summary: Cancels a job, or its target in one region. Finished targets stay.
      headers: { $ref: "#/components/schemas/signature" }
      payload:
        type: object
        additionalProperties: false
        required: [version, cancel]
        properties:
          version: { const: 1 }
          cancel: { $ref: "#/components/schemas/jobId" }
          region: { $ref: "#/components/schemas/region" }
          requestToken: { $ref: "#/components/schemas/requestToken" }
    jobAccepted:
      summary: A job exists. With an offset, it answers the request there.
      payload:
        allOf:
          - $ref: "#/components/schemas/cloudEvent"
          - properties:
              type:
                enum:
                  - io.sealift.job.accepted
              data:
                required: [jobId, account, requestToken, kind, state, regions]
                properties:
                  jobId: { $ref: "#/components/schemas/jobId" }
                  account: { $ref: "#/components/schemas/account" }
                  requestToken: { $ref: "#/components/schemas/requestToken" }
                  kind: { $ref: "#/components/schemas/kind" }
                  state: { $ref: "#/components/schemas/state" }
                  regions: { $ref: "#/components/schemas/regions" }
                  digest: { $ref: "#/components/schemas/digest" }
                  partition: { $ref: "#/components/schemas/partition" }
                  offset: { $ref: "#/components/schemas/offset" }
                  keySha256: { $ref: "#/components/schemas/keySha256" }
                  accessKeyId: { $ref: "#/components/schemas/accessKeyId" }
                  consequences: { $ref: "#/components/schemas/consequences" }
                  repeated: { $ref: "#/components/schemas/repeated" }
    requestRefused:
      summary: The final answer to a request or a cancel that has changed nothing.
      payload:
        allOf:
          - $ref: "#/components/schemas/cloudEvent"
          - properties:
              type:
                enum:
                  - io.sealift.job.refused
              data:
                required: [partition, offset, code, reason]
                properties:
                  partition: { $ref: "#/components/schemas/partition" }
                  offset: { $ref: "#/components/schemas/offset" }
                  code: { $ref: "#/components/schemas/code" }
                  reason: { $ref: "#/components/schemas/reason" }
                  keySha256: { $ref: "#/components/schemas/keySha256" }
                  accessKeyId: { $ref: "#/components/schemas/accessKeyId" }
                  account: { $ref: "#/components/schemas/account" }
                  requestToken: { $ref: "#/components/schemas/requestToken" }
    cancelAccepted:
      summary: The final answer to a cancel. It follows the events that the cancel has caused.
      payload:
        allOf:
          - $ref: "#/components/schemas/cloudEvent"
          - properties:
              type:
                enum:
                  - io.sealift.cancel.accepted
              data:
                required: [jobId, account, state, partition, offset]
                properties:
                  jobId: { $ref: "#/components/schemas/jobId" }
                  account: { $ref: "#/components/schemas/account" }
                  state: { $ref: "#/components/schemas/state" }
                  partition: { $ref: "#/components/schemas/partition" }
                  offset: { $ref: "#/components/schemas/offset" }
                  keySha256: { $ref: "#/components/schemas/keySha256" }
                  accessKeyId: { $ref: "#/components/schemas/accessKeyId" }
                  consequences: { $ref: "#/components/schemas/consequences" }
                  region: { $ref: "#/components/schemas/region" }
                  requestToken: { $ref: "#/components/schemas/requestToken" }
    targetProgress:
      summary: At most one per second for a target, when its percent has changed, or its bytes after 30 s.
      payload:
        allOf:
          - $ref: "#/components/schemas/cloudEvent"
          - properties:
              type:
                enum:
                  - io.sealift.target.progress
              data:
                required: [jobId, account, region, percent, bytesDone, bytesTotal]
                properties:
                  jobId: { $ref: "#/components/schemas/jobId" }
                  account: { $ref: "#/components/schemas/account" }
                  region: { $ref: "#/components/schemas/region" }
                  percent: { $ref: "#/components/schemas/percent" }
                  bytesDone: { $ref: "#/components/schemas/bytesDone" }
                  bytesTotal: { $ref: "#/components/schemas/bytesTotal" }
                  bytesPerSecond: { $ref: "#/components/schemas/bytesPerSecond" }
                  etaSeconds: { $ref: "#/components/schemas/etaSeconds" }
    targetChanged:
      summary: A target has a new state. The last three are ends.
      payload:
        allOf:
          - $ref: "#/components/schemas/cloudEvent"
          - properties:
              type:
                enum:
                  - io.sealift.target.waiting
                  - io.sealift.target.preflight
                  - io.sealift.target.creating
                  - io.sealift.target.paused
                  - io.sealift.target.committing
                  - io.sealift.target.available
                  - io.sealift.target.create-failed
                  - io.sealift.target.cancelled
              data:
                required: [jobId, account, region, snapshotIds]
                properties:
                  jobId: { $ref: "#/components/schemas/jobId" }
                  account: { $ref: "#/components/schemas/account" }
                  region: { $ref: "#/components/schemas/region" }
                  snapshotIds: { $ref: "#/components/schemas/snapshotIds" }
                  imageId: { $ref: "#/components/schemas/imageId" }
                  digest: { $ref: "#/components/schemas/digest" }
                  percent: { $ref: "#/components/schemas/percent" }
                  bytesDone: { $ref: "#/components/schemas/bytesDone" }
                  bytesTotal: { $ref: "#/components/schemas/bytesTotal" }
                  bytesTransferred: { $ref: "#/components/schemas/bytesTransferred" }
                  code: { $ref: "#/components/schemas/code" }
                  reason: { $ref: "#/components/schemas/reason" }
                  repeated: { $ref: "#/components/schemas/repeated" }
    jobEnded:
      summary: All targets have ended.
      payload:
        allOf:
          - $ref: "#/components/schemas/cloudEvent"
          - properties:
              type:
                enum:
                  - io.sealift.job.succeeded
                  - io.sealift.job.partially-succeeded
                  - io.sealift.job.failed
                  - io.sealift.job.cancelled
              data:
                required: [jobId, account, requestToken, kind, state, regions]
                properties:
                  jobId: { $ref: "#/components/schemas/jobId" }
                  account: { $ref: "#/components/schemas/account" }
                  requestToken: { $ref: "#/components/schemas/requestToken" }
                  kind: { $ref: "#/components/schemas/kind" }
                  state: { $ref: "#/components/schemas/state" }
                  regions: { $ref: "#/components/schemas/regions" }
                  digest: { $ref: "#/components/schemas/digest" }
                  repeated: { $ref: "#/components/schemas/repeated" }
    otherEvent:
      summary: An event that concerns no job. docs/reference/kafka.md lists its data.
      payload:
        allOf:
          - $ref: "#/components/schemas/cloudEvent"
          - properties:
              type:
                pattern: '^io\.sealift\.(version|share|hold|region|key-ring|quota|restore|snapshot)\.'

  schemas:
    signature:
      type: object
      required: [sealift-access-key-id, sealift-date, sealift-signature]
      properties:
        sealift-access-key-id: { type: string }
        sealift-date: { type: string, format: date-time, description: In UTC and whole seconds; at most a day old. }
        sealift-signature:
          type: string
          pattern: "^[0-9a-f]{64}$"
          description: >-
            HMAC-SHA256, with the key's secret, of five lines without a final line feed: SEALIFT-RECORD-V1, the topic,
            the key's id, the date, and the hexadecimal SHA-256 of the value.
        traceparent: { type: string, description: W3C Trace Context; not signed. }
    target:
      type: object
      additionalProperties: false
      required: [region]
      properties:
        region: { $ref: "#/components/schemas/region" }
        encrypt: { type: boolean, description: Use a key of the key service. Other copies get the default key. }
        keyId: { type: string, description: That key's name or id; by default the region's service key. }
        name: { type: string }
        description: { type: string }
        resourceGroup: { type: string }
        tags: { type: object, additionalProperties: { type: string } }
        retentionDays: { type: integer, minimum: 1, maximum: 65536, description: Only for a snapshot. }
        baseId: { type: string, description: An older version in the target region. }
    cloudEvent:
      type: object
      required: [specversion, id, source, type, subject, time, datacontenttype, data]
      properties:
        specversion: { const: "1.0" }
        id: { type: string }
        source: { const: /sealift/coordinator }
        type: { type: string }
        subject: { type: string, description: The job's id if the event has one. }
        time: { type: string, format: date-time }
        datacontenttype: { const: application/json }
        data: { type: object }
    accessKeyId: { type: string, description: The access key that has signed the answered record. }
    account: { type: string }
    bytesDone: { type: integer, minimum: 0, description: The finished part of bytesTotal. }
    bytesPerSecond: { type: integer, minimum: 0 }
    bytesTotal: { type: integer, minimum: 0, description: The size of the blocks with data. }
    bytesTransferred: { type: integer, minimum: 0, description: The bytes that the region has received. }
    code: { type: string, examples: [INVALID, NOT_FOUND, CONFLICT, TOKEN_REUSED, KEY_DISABLED] }
    consequences:
      type: array
      description: What the request changes besides its copies, as in the REST API. Absent if there is nothing.
      items:
        required: [kind, subject, text]
        properties:
          kind: { type: string, examples: [LATEST_CHANGES, COPIES_START] }
          subject: { type: string }
          text: { type: string }
    digest: { type: string, description: Of the image's plain bytes. }
    etaSeconds: { type: integer, minimum: 0, description: The estimated time left. }
    imageId: { type: string, description: The copy in the target region. }
    jobId: { type: string, pattern: "^j-" }
    keySha256: { type: string, description: Of the key of the answered record. }
    kind: { type: string, examples: [COPY, SNAPSHOT_COPY, IMPORT, REPAIR] }
    offset: { type: integer, minimum: 0, description: Of the answered record. }
    partition: { type: integer, minimum: 0, description: Of the answered record. }
    percent: { type: integer, minimum: 0, maximum: 100, description: 100 only for an available target. }
    reason: { type: string, description: One line for people. }
    region: { type: string, description: A target region. }
    regions: { type: array, items: { $ref: "#/components/schemas/region" } }
    repeated: { const: true, description: The event is sent again for a repeated request. }
    requestToken: { type: string, pattern: "^[!-~]{1,64}$" }
    snapshotIds: { type: array, items: { type: string }, description: The disks of the copy. }
    state: { type: string, examples: [running, succeeded, partially-succeeded, failed, cancelled] }
