package io.sealift.coordinator.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.cfg.CoercionAction;
import com.fasterxml.jackson.databind.cfg.CoercionInputShape;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.JsonErrorMessages;
import io.sealift.protocol.message.StrictJson;
import java.util.Map;

/** Parses bodies and parameters strictly. An error is one line that names the field. */
final class JsonRequestParser {
  private static final String BODY = "body";

  // Converts texts to numbers, because every query parameter arrives as a text.
  private static final JsonMapper PARAMETERS =
      StrictJson.mapper()
          .rebuild()
          .enable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
          .withCoercionConfigDefaults(
              empty -> empty.setCoercion(CoercionInputShape.EmptyString, CoercionAction.Fail))
          .build();

  private JsonRequestParser() {}

  static <T> T read(byte[] body, Class<T> type) {
    String text = body.length == 0 ? "{}" : RequestHead.text(body);
    if (!text.stripLeading().startsWith("{")) {
      throw RefusedException.invalid(BODY, "must be a JSON object");
    }
    try {
      return StrictJson.mapper().readValue(text, type);
    } catch (JsonProcessingException e) {
      throw refused(e);
    }
  }

  static <T> T ofParameters(Map<String, String> parameters, Class<T> type) {
    try {
      return PARAMETERS.treeToValue(PARAMETERS.valueToTree(parameters), type);
    } catch (JsonProcessingException e) {
      throw refused(e);
    }
  }

  private static RefusedException refused(JsonProcessingException problem) {
    String line = JsonErrorMessages.explain(problem);
    int colon = line.indexOf(": ");
    return colon < 0
        ? RefusedException.invalid(BODY, line)
        : RefusedException.invalid(line.substring(0, colon), line.substring(colon + 2));
  }
}
