package io.sealift.protocol.message;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/**
 * An event that users can read on {@code sealift.job-events}, as CloudEvents 1.0 in structured JSON
 * mode.
 *
 * @param id unique per event
 * @param source {@code /sealift/coordinator}
 * @param type {@code io.sealift.job.accepted}, {@code io.sealift.job.refused}, {@code
 *     io.sealift.target.<state>}, {@code io.sealift.job.<state>}, {@code
 *     io.sealift.snapshot.<change>}
 * @param subject the id of the job or the snapshot, or the request token of a refused request
 * @param data plain JSON values, documented in docs/reference/kafka.md
 */
public record JobEventMessage(
    String specversion,
    String id,
    String source,
    String type,
    String subject,
    Instant time,
    String datacontenttype,
    Map<String, Object> data) {
  /** The type of the event about a damaged snapshot. */
  public static final String DAMAGE_TYPE = "io.sealift.snapshot.damaged";

  /** The type of the events that report how many bytes a running target has copied. */
  public static final String PROGRESS_TYPE = "io.sealift.target.progress";

  /** The type of the event that reports a refused request. */
  public static final String REFUSAL_TYPE = "io.sealift.job.refused";

  public JobEventMessage {
    data = Map.copyOf(data);
  }

  /** Creates an event in the current version of the CloudEvents specification. */
  public static JobEventMessage of(
      String id, String type, String subject, Instant time, Map<String, Object> data) {
    return new JobEventMessage(
        "1.0", id, "/sealift/coordinator", type, subject, time, "application/json", data);
  }

  /** Returns the same event with additional data. */
  public JobEventMessage with(Map<String, Object> extraData) {
    Map<String, Object> mergedData = new HashMap<>(data);
    mergedData.putAll(extraData);
    return of(id, type, subject, time, mergedData);
  }
}
