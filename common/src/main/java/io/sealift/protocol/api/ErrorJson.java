package io.sealift.protocol.api;

import java.util.Optional;

/**
 * The JSON body of an error.
 *
 * @param reason a more specific cause, for some codes: AGENT_RUNS, NONCE_USED, OUT_OF_TIME,
 *     NO_SUCH_IMAGE, NOT_IN_REGION, NOT_AT_HUB, VERSION_HAS_OTHER_KEY, SIGNATURE_MISMATCH,
 *     REVISION_CHANGED, CONSEQUENCES_CHANGED, COPY_RUNNING or IMPORT_RUNNING
 * @param jobId the job that runs, with COPY_RUNNING and IMPORT_RUNNING
 * @param field the field that causes the error, if it is one field
 * @param text the reason in words, without the field and the remedy
 * @param message one line: the field, the text and the remedy
 * @param requestId also in the coordinator's log and in the header {@code sealift-request-id}
 */
public record ErrorJson(
    Refusal.Code code,
    Optional<String> reason,
    Optional<String> jobId,
    Optional<String> field,
    Optional<String> text,
    Optional<Remedy> remedy,
    String message,
    String requestId) {

  public static ErrorJson of(Refusal refusal, String requestId) {
    boolean namesJob =
        refusal.reason() == RefusalReason.COPY_RUNNING
            || refusal.reason() == RefusalReason.IMPORT_RUNNING;
    return new ErrorJson(
        refusal.code(),
        refusal.reason().publishedName(),
        namesJob ? refusal.details().stream().findFirst() : Optional.empty(),
        refusal.field().isEmpty() ? Optional.empty() : Optional.of(refusal.field()),
        Optional.of(refusal.text()),
        refusal.remedy(),
        refusal.message(),
        requestId);
  }
}
