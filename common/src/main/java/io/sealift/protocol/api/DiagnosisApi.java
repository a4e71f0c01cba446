package io.sealift.protocol.api;

import io.sealift.model.AgentId;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.CheckResult;
import io.sealift.protocol.message.OfflinePeriod;
import io.sealift.protocol.message.UntrustedText;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The REST routes for the sites' logs and {@code sealift doctor} results. Text that comes from a
 * site is put in quotation marks, because the site may be hostile.
 */
@SuppressWarnings("MissingSummary") // The nested request and response records need no summary.
public final class DiagnosisApi {
  public static final ApiRoute<Empty, RegionLogsJson> GET_REGION_LOGS =
      ApiRoute.get("/v1/regions/:region/logs", RegionLogsJson.class);
  public static final ApiRoute<Empty, Empty> REQUEST_REGION_LOGS =
      ApiRoute.post("/v1/regions/:region/logs", Empty.class);

  /**
   * @param waiting whether a running agent has not answered the last request for its log yet; true
   *     for at most a minute
   * @param agents the last result of each agent, the newest first; at most 8
   */
  public record RegionLogsJson(RegionId region, boolean waiting, List<AgentLogJson> agents) {}

  /**
   * @param online whether the agent works for the cluster now
   * @param answered whether this result answers the last request
   * @param at when the result reached the head office
   * @param absences the agent's last five periods without contact to the head office, the oldest
   *     first
   * @param log the agent's recent log, the oldest line first
   */
  public record AgentLogJson(
      AgentId agentId,
      boolean online,
      boolean answered,
      Instant at,
      List<CheckJson> checks,
      List<AbsenceJson> absences,
      List<String> log) {}

  /**
   * @param check the name of the doctor's check, such as {@code disk}
   */
  public record CheckJson(
      String check, CheckResult.Verdict verdict, String text, Optional<String> remedy) {
    /**
     * Converts a check's result to its JSON form.
     *
     * @param formatter turns the text and the remedy into strings. It must quote them if they come
     *     from another machine, because they are then untrusted
     */
    public static CheckJson of(CheckResult result, Function<UntrustedText, String> formatter) {
      return new CheckJson(
          result.check(),
          result.verdict(),
          formatter.apply(result.text()),
          result.remedy().map(formatter));
    }
  }

  /**
   * @param from when the agent lost contact with the head office, by the site's clock; accurate to
   *     about two minutes
   * @param reason the cause in words
   */
  public record AbsenceJson(
      OfflinePeriod.Cause cause, Instant from, Instant until, String reason) {}

  private DiagnosisApi() {}
}
