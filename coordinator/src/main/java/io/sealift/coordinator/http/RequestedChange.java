package io.sealift.coordinator.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.coordinator.command.Conditions;
import io.sealift.coordinator.decision.consequence.ConsequenceDecider;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.protocol.api.ConsequenceList;
import io.sealift.protocol.api.RefusedException;
import io.sealift.runtime.json.JsonFlag;
import io.sealift.runtime.json.StrictJson;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The conditions that a request states for its commands, and the consequences that the engine has
 * listed for them. Thread-safe.
 */
public final class RequestedChange {
  /** The query parameters that each changing operation of the REST API takes. */
  static final Set<String> PARAMETERS =
      Set.of(ConsequenceList.DRY_RUN_PARAMETER, ConsequenceList.DIGEST_PARAMETER);

  private static final String IF_MATCH = "If-Match";
  private static final Pattern ENTITY_TAG = Pattern.compile(" *(?:W/)?\"?([0-9a-f]{16})\"? *");

  private final Conditions conditions;
  private volatile ConsequenceList listed = ConsequenceDecider.summarize(List.of());
  private volatile boolean needsDigest;

  private record Parameters(@JsonFlag boolean dryRun, Optional<String> consequences) {}

  /**
   * Ends a dry run as soon as the engine has answered, so that its endpoint does nothing further.
   */
  public static final class DryRunEnd extends RuntimeException {
    DryRunEnd() {
      super(null, null, false, false);
    }
  }

  public RequestedChange(Conditions conditions) {
    this.conditions = conditions;
  }

  /**
   * Reads the conditions of a REST request.
   *
   * @param ifMatch the values of the header {@code If-Match}
   * @throws RefusedException with {@code INVALID} for a malformed condition
   */
  static RequestedChange of(Map<String, String> query, List<String> ifMatch) {
    Map<String, String> own = new HashMap<>(query);
    own.keySet().retainAll(PARAMETERS);
    Parameters parameters = JsonRequestParser.ofParameters(own, Parameters.class);
    List<String> revisions =
        ifMatch.stream()
            .flatMap(value -> Stream.of(value.split(",", -1)))
            .filter(tag -> !tag.strip().equals("*"))
            .map(RequestedChange::revision)
            .toList();
    return new RequestedChange(
        new Conditions(parameters.dryRun(), revisions, parameters.consequences()));
  }

  private static String revision(String entityTag) {
    Matcher matcher = ENTITY_TAG.matcher(entityTag);
    if (!matcher.matches()) {
      throw RefusedException.invalid(IF_MATCH, "must be revisions in quotes, separated by commas");
    }
    return matcher.group(1);
  }

  public Conditions conditions() {
    return conditions;
  }

  public ConsequenceList consequences() {
    return listed;
  }

  /**
   * Notes the engine's answer. A sender needs the digest only if the change is still to be made.
   */
  void record(CommandOutcome outcome, Conditions sent) {
    outcome
        .consequences()
        .ifPresent(list -> {
          listed = list;
          needsDigest = sent.dryRun() || outcome.refusal().isPresent();
        });
  }

  /** Returns the answer to a dry run. */
  Response dryRunResponse() {
    needsDigest = true;
    return Response.empty();
  }

  /**
   * Returns the response with the fields that list the consequences, if there is anything to say.
   */
  Response addTo(Response response) {
    ConsequenceList list = listed;
    if (!(response instanceof Response.Json json)
        || (list.consequences().isEmpty() && !needsDigest)) {
      return response;
    }
    ObjectNode body = StrictJson.mapper().valueToTree(json.body());
    body.setAll(StrictJson.mapper().<ObjectNode>valueToTree(list));
    if (!needsDigest) {
      body.remove("consequencesDigest");
    }
    return new Response.Json(json.status(), body, json.headers());
  }
}
