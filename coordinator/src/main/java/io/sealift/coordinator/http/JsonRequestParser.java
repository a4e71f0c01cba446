package io.sealift.coordinator.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.cfg.CoercionAction;
import com.fasterxml.jackson.databind.cfg.CoercionInputShape;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.JsonErrorMessages;
import io.sealift.runtime.json.StrictJson;
import java.util.Map;

/** Parses bodies and parameters strictly. An error is one line that names the field. */
final class JsonRequestParser {
  private static final String BODY = "body";

  // Converts texts to numbers, because every query parameter arrives as a text.
  private static final JsonMapper PARAMETER_MAPPER =
      StrictJson.mapper()
          .rebuild()
          .enable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
          .withCoercionConfigDefaults(
              coercion -> coercion.setCoercion(CoercionInputShape.EmptyString, CoercionAction.Fail))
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
      throw toRefusal(e);
    }
  }

  static <T> T ofParameters(Map<String, String> parameters, Class<T> type) {
    try {
      return PARAMETER_MAPPER.treeToValue(PARAMETER_MAPPER.valueToTree(parameters), type);
    } catch (JsonProcessingException e) {
      throw toRefusal(e);
    }
  }

  private static RefusedException toRefusal(JsonProcessingException problem) {
    String line = JsonErrorMessages.explain(problem);
    int colon = line.indexOf(": ");
    return colon < 0
        ? RefusedException.invalid(BODY, line)
        : RefusedException.invalid(line.substring(0, colon), line.substring(colon + 2));
  }
}
