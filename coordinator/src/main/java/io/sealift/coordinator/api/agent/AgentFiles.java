package io.sealift.coordinator.api.agent;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.sealift.copy.RegionId;
import io.sealift.copy.TraceParent;
import io.sealift.protocol.FileInspection;
import io.sealift.protocol.StrictJson;
import io.sealift.ticket.TransferTicket;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * Asks a region's agents to inspect files in its exchange directory. Safe for use by many threads.
 */
public record AgentFiles(AgentCalls calls)
    implements AgentCall<FileInspection, FileInspection.Result> {
  private static final AgentCalls.Resource INSPECTIONS =
      new AgentCalls.Resource(
          "/v1/file-inspections", TransferTicket.InspectFiles::new, Duration.ofSeconds(8));

  @Override
  public CompletionStage<FileInspection.Result> ask(
      RegionId region, FileInspection wanted, TraceParent trace) {
    return calls
        .post(region, trace, INSPECTIONS, AgentCalls.json(wanted))
        .thenApply(response -> result(region, response));
  }

  private static FileInspection.Result result(RegionId region, HttpResponse<String> response) {
    if (response.statusCode() != 200) {
      throw AgentCalls.unavailable(region);
    }
    try {
      return StrictJson.lenient(FileInspection.Result.class).readValue(response.body());
    } catch (JsonProcessingException e) {
      throw AgentCalls.unavailable(region);
    }
  }
}
