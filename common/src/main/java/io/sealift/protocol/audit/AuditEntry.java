package io.sealift.protocol.audit;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sealift.runtime.json.JsonFlag;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;

/**
 * The content of an audit record: who, what, which key, and the outcome. Texts can come from the
 * client. None of them is a secret.
 *
 * @param keys the keys that were used or named, each once
 * @param code the reason, if the outcome is not {@code ACCEPTED}
 * @param count the number of actions, if this entry sums up actions above the log's rate limit
 */
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record AuditEntry(
    Who who,
    What what,
    List<UsedKey> keys,
    Outcome outcome,
    Optional<String> code,
    Optional<Long> count) {
  public AuditEntry {
    keys = List.copyOf(keys);
  }

  /**
   * Returns a copy in which the lists of resources, regions and keys are each cut to {@code maxIds}
   * elements, so that the record fits the maximum line length.
   */
  public AuditEntry truncated(int maxIds) {
    List<UsedKey> truncatedKeys = first(maxIds, keys);
    return new AuditEntry(
        who,
        what.truncated(maxIds, keys.size() - truncatedKeys.size()),
        truncatedKeys,
        outcome,
        code,
        count);
  }

  private static <T> List<T> first(int max, List<T> items) {
    return items.subList(0, Math.min(max, items.size()));
  }

  /**
   * The client that requested the audited action.
   *
   * @param account the authenticated account; absent if the request was not authenticated
   * @param accessKeyId the key that signed the request; unverified if {@code account} is absent
   * @param address where the request came from
   */
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  public record Who(
      Optional<String> account,
      Optional<String> role,
      Optional<String> accessKeyId,
      Optional<String> address) {
    private static final int KEY_ID_CHARACTERS = 23;
    private static final int TRUNCATED_CHARACTERS = 8;

    /**
     * Prepares an unverified access key id for the audit log. An overlong value is truncated,
     * because the user may have sent the secret by mistake.
     */
    public static String sanitizeKeyId(String accessKeyId) {
      return accessKeyId.length() <= KEY_ID_CHARACTERS
          ? accessKeyId
          : accessKeyId.substring(0, TRUNCATED_CHARACTERS) + "...";
    }

    /** Returns a client identity that contains only the account. */
    public static Who of(Optional<String> account) {
      return new Who(account, Optional.empty(), Optional.empty(), Optional.empty());
    }
  }

  /**
   * The audited action, and the resources that it concerns.
   *
   * @param action names an endpoint, an action of an interface, or a call of the key service
   * @param activity what the caller did, in words, such as "Import an image"; only of a coordinator
   * @param step true for a request that is no activity of its own, such as an upload or a dry run
   * @param purpose why an agent needs the key
   * @param requestId the id that the response contains
   * @param traceId the trace that the action belongs to
   * @param resources ids of resources that the request or its response names
   * @param omitted the number of further ids that do not fit into the record
   */
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  @RecordBuilder
  public record What(
      String action,
      Optional<String> activity,
      @JsonFlag boolean step,
      Optional<String> purpose,
      Optional<String> requestId,
      Optional<String> traceId,
      Optional<String> jobId,
      Optional<String> taskId,
      List<String> resources,
      List<String> regions,
      Optional<Integer> omitted)
      implements AuditEntryWhatBuilder.With {
    public What {
      resources = List.copyOf(resources);
      regions = List.copyOf(regions);
    }

    /** Returns an action that has only a name. */
    public static What of(String action) {
      return AuditEntryWhatBuilder.builder()
          .action(action)
          .resources(List.of())
          .regions(List.of())
          .build();
    }

    private What truncated(int maxIds, int omittedKeys) {
      List<String> truncatedResources = first(maxIds, resources);
      List<String> truncatedRegions = first(maxIds, regions);
      int droppedIds =
          resources.size() + regions.size() - truncatedResources.size() - truncatedRegions.size();
      return withResources(truncatedResources)
          .withRegions(truncatedRegions)
          .withOmitted(Optional.of(omitted.orElse(0) + omittedKeys + droppedIds));
    }
  }

  /** An encryption key that the audited action used or named, and the key's region. */
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  public record UsedKey(String keyId, Optional<String> region) {}

  /** The result of the action. */
  public enum Outcome {
    /** The action was carried out or started. */
    ACCEPTED,
    /** The client has no right to the action, or did not authenticate. */
    DENIED,
    /** The action failed for a reason other than missing rights or authentication. */
    FAILED
  }
}
