package io.sealift.system.compatibility;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import io.sealift.runtime.json.JsonFlag;
import io.sealift.runtime.json.StrictJson;
import java.util.stream.Stream;

/** Describes the JSON of Java types by the paths of its fields, so that classes may be renamed. */
enum JsonShapes {
  /** Others write it, so no field may become required. */
  READ,
  /** Others read it, so no field may become optional. */
  WRITTEN,
  READ_AND_WRITTEN;

  void describe(Surface surface, String part, Class<?> type) {
    describe(surface, part, StrictJson.mapper().constructType(type));
  }

  /** Returns the kind of the value. */
  private String describe(Surface surface, String part, JavaType type) {
    Class<?> raw = type.getRawClass();
    if (type.isReferenceType()) {
      return describe(surface, part, type.getContentType());
    }
    if (type.isContainerType()) {
      return describe(surface, part, type.getContentType()) + (type.isMapLikeType() ? "{}" : "[]");
    }
    if (raw.isEnum()) {
      Stream.of(raw.getEnumConstants())
          .forEach(constant -> surface.add(part, StrictJson.text(constant).replace(' ', '_')));
      return "text";
    }
    if (raw.isPrimitive() || raw == Boolean.class || Number.class.isAssignableFrom(raw)) {
      return raw == boolean.class || raw == Boolean.class ? "boolean" : "number";
    }
    if (!raw.getName().startsWith("io.sealift.")) {
      return "text";
    }
    BeanDescription bean = StrictJson.mapper().getSerializationConfig().introspect(type);
    if (bean.findJsonValueAccessor() != null) {
      return describe(surface, part, bean.findJsonValueAccessor().getType());
    }
    if (raw.isSealed()) {
      StrictJson.subtypesOf(raw)
          .forEach(each -> describe(surface, part + "/" + StrictJson.nameOf(each), each));
    }
    surface.add(part);
    for (BeanPropertyDefinition field : bean.findProperties()) {
      String name = field.getName();
      String kind = describe(surface, part + "." + name, field.getPrimaryType());
      boolean canBeAbsent =
          field.getPrimaryType().isReferenceType()
              || field.getPrimaryMember().hasAnnotation(JsonFlag.class);
      addField(surface, part, name, kind, !canBeAbsent);
    }
    return "object";
  }

  /** The feature {@code +name} says that the field is always there. */
  void addField(Surface surface, String part, String name, String kind, boolean isRequired) {
    surface.add(part, name + ":" + kind);
    if (isRequired) {
      surface.add(part, this == WRITTEN ? "" : "!" + name, this == READ ? "" : "+" + name);
    }
  }
}
