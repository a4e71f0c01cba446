package io.sealift.runtime.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.cfg.CoercionAction;
import com.fasterxml.jackson.databind.cfg.CoercionInputShape;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.type.LogicalType;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.sealift.protocol.message.JsonMessageCodec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The only JSON dialect in Sealift. Unknown, duplicate and missing fields, trailing text and loose
 * types are errors. One exception is {@link JsonMessageCodec#withoutDuplicateCheck}.
 *
 * <p>An empty {@link Optional} is left out. A method like {@code isEmpty()} is not a field.
 */
public final class StrictJson {
  public static final int MAX_DEPTH = 32;

  /**
   * The limit for one JSON string. The longest real one has 12.2 MiB: the hashes of a full disk of
   * 32 TiB.
   */
  private static final int MAX_STRING_CHARACTERS = 16 << 20;

  private static final JsonMapper MAPPER = build();

  private StrictJson() {}

  /** The shared mapper. Safe for use by many threads. Its configuration must not be changed. */
  public static JsonMapper mapper() {
    return MAPPER;
  }

  /**
   * Reads messages from another role, which may run a newer release. Unknown fields are ignored. An
   * unknown constant becomes the default of its enum, if there is one.
   */
  public static ObjectReader lenient(Class<?> type) {
    return MAPPER
        .readerFor(type)
        .without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
        .with(DeserializationFeature.READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE);
  }

  /** Reads one value. Unlike Jackson's methods, it refuses the text {@code null}. */
  public static <T> T read(byte[] json, Class<T> type) throws IOException {
    return requireNonNullValue(MAPPER.readValue(json, type), type);
  }

  /**
   * Parses one value, and ignores unknown fields.
   *
   * @throws JsonProcessingException if the JSON is malformed, is {@code null}, or does not fit the
   *     type
   */
  public static <T> T readLenient(String json, Class<T> type) throws JsonProcessingException {
    return requireNonNullValue(lenient(type).readValue(json), type);
  }

  private static <T> T requireNonNullValue(@Nullable T value, Class<T> type)
      throws JsonProcessingException {
    if (value == null) {
      throw MismatchedInputException.from(null, type, "the whole value is null");
    }
    return value;
  }

  /**
   * Serializes one of this program's own types. A failure is a defect, so the exception is
   * unchecked.
   */
  public static byte[] bytes(Object value) {
    try {
      return MAPPER.writeValueAsBytes(value);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("cannot write a %s as JSON".formatted(value.getClass()), e);
    }
  }

  /** Serializes one of this program's own types as a JSON string. */
  public static String text(Object value) {
    return new String(bytes(value), StandardCharsets.UTF_8);
  }

  private static JsonMapper build() {
    JsonMapper mapper =
        JsonMapper.builder()
            .annotationIntrospector(new Annotations())
            .defaultSetterInfo(JsonSetter.Value.forContentNulls(Nulls.FAIL))
            .defaultPropertyInclusion(
                JsonInclude.Value.construct(Include.NON_ABSENT, Include.ALWAYS))
            .disable(MapperFeature.AUTO_DETECT_IS_GETTERS)
            .addModule(new Jdk8Module())
            .addModule(new JavaTimeModule())
            .addModule(InterningDeserializer.module())
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .enable(DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
            .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY)
            .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
            .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
            .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
            .withCoercionConfig(
                LogicalType.Textual,
                text ->
                    text.setCoercion(CoercionInputShape.Integer, CoercionAction.Fail)
                        .setCoercion(CoercionInputShape.Float, CoercionAction.Fail)
                        .setCoercion(CoercionInputShape.Boolean, CoercionAction.Fail))
            .disable(JsonParser.Feature.INCLUDE_SOURCE_IN_LOCATION)
            .build();
    mapper
        .getFactory()
        .setStreamReadConstraints(
            StreamReadConstraints.builder()
                .maxNestingDepth(MAX_DEPTH)
                .maxStringLength(MAX_STRING_CHARACTERS)
                .build());
    return mapper;
  }

  /** Returns the concrete subtypes of a sealed interface that can appear in JSON. */
  public static Stream<Class<?>> subtypesOf(Class<?> sealedType) {
    return Arrays.stream(sealedType.getPermittedSubclasses())
        .filter(type -> !type.isAnnotationPresent(JsonTypeInfo.class))
        .flatMap(type -> type.isSealed() ? subtypesOf(type) : Stream.of(type));
  }

  /**
   * Returns the JSON type name of a sealed interface's subtype: {@code CopySegment} is {@code
   * copy-segment}.
   */
  public static String nameOf(Class<?> type) {
    @Nullable JsonTypeName annotation = type.getAnnotation(JsonTypeName.class);
    return annotation == null
        ? type.getSimpleName().replaceAll("(?<=.)([A-Z])", "-$1").toLowerCase(Locale.ROOT)
        : annotation.value();
  }

  /**
   * Derives required fields, subtypes and type names from the Java declarations, so that they need
   * no Jackson annotations.
   */
  private static final class Annotations extends JacksonAnnotationIntrospector {
    /**
     * Marks every constructor parameter as a required JSON field, unless it is an {@link Optional}
     * or a {@link JsonFlag}.
     */
    @Override
    public @Nullable Boolean hasRequiredMarker(AnnotatedMember member) {
      return member instanceof AnnotatedParameter parameter
          ? (Boolean)
              (parameter.getRawType() != Optional.class && !parameter.hasAnnotation(JsonFlag.class))
          : super.hasRequiredMarker(member);
    }

    @Override
    public @Nullable List<NamedType> findSubtypes(Annotated sealedType) {
      return sealedType.getRawType().isSealed()
          ? subtypesOf(sealedType.getRawType()).map(NamedType::new).toList()
          : super.findSubtypes(sealedType);
    }

    @Override
    public @Nullable String findTypeName(AnnotatedClass type) {
      return type.getRawType().isInterface() ? null : nameOf(type.getRawType());
    }
  }
}
