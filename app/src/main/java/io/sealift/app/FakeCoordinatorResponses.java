package io.sealift.app;

import io.sealift.client.ApiJson;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.digest.DiskDigest;
import io.sealift.model.digest.ImageDigest;
import io.sealift.protocol.api.AccountApi;
import io.sealift.protocol.api.ApiRoute;
import io.sealift.protocol.api.BackupApi;
import io.sealift.protocol.api.ImageApi;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.JobApi;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.api.Problem;
import io.sealift.protocol.api.RecoveryApi;
import io.sealift.protocol.api.RegionApi;
import io.sealift.protocol.api.SiteApi;
import io.sealift.protocol.api.TargetStateName;
import io.sealift.protocol.api.TransferApi;
import io.sealift.protocol.api.VersionApi;
import io.sealift.runtime.json.JsonFlag;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Generates fake coordinator responses for {@link ClassTraining}. They are built by reflection from
 * the API's record types, so a new field needs no change here.
 *
 * @param agent the address and the certificate of the only agent
 */
record FakeCoordinatorResponses(String agent, String certificateSha256) {
  private static final List<ApiRoute<?, ?>> ROUTES =
      List.of(
          AccountApi.GET_SESSION,
          BackupApi.GET_BACKUPS,
          ImageApi.LIST_IMAGES,
          JobApi.CANCEL_JOB,
          JobApi.GET_JOB,
          JobApi.LIST_JOBS,
          JobApi.LIST_OPERATIONS,
          RecoveryApi.GET_RESTORE,
          RegionApi.LIST_LINKS,
          RegionApi.LIST_PROBLEMS,
          RegionApi.LIST_REGIONS,
          RegionApi.LIST_SITES,
          SiteApi.LIST_CERTIFICATES,
          TransferApi.CHECK_IMPORT,
          TransferApi.CREATE_IMPORT,
          TransferApi.DOWNLOAD_IMAGE,
          TransferApi.UPLOAD_IMPORT,
          VersionApi.LIST_NAMES,
          VersionApi.LOOK_UP_IMAGE);

  private static final DiskDigest NO_DIGEST = DiskDigest.of(new byte[32]);

  /**
   * The enum values that sample responses prefer. With these values, {@code job watch} ends, {@code
   * image import} starts its upload, and {@code status} succeeds.
   */
  private static final List<Enum<?>> PREFERRED_ENUM_VALUES =
      List.of(
          JobState.SUCCEEDED,
          TargetStateName.CREATING,
          ImageStatus.AVAILABLE,
          Problem.Severity.WARNING);

  /** Returns the fake response for the given HTTP request line. */
  String responseTo(String requestLine) throws IOException {
    for (ApiRoute<?, ?> route : ROUTES) {
      if (requestLine.matches(".*" + route.toString().replaceAll(":\\w+", "[^/]+") + "[ ?].*")) {
        return new String(ApiJson.encode(sample(route.responseType(), "")), StandardCharsets.UTF_8);
      }
    }
    return "{}";
  }

  private Object sample(Type type, String field) {
    if (type instanceof ParameterizedType container) {
      Type elementType = container.getActualTypeArguments()[0];
      return switch (((Class<?>) container.getRawType()).getSimpleName()) {
        case "List" ->
            field.equals("sealedSegments") ? List.of() : List.of(sample(elementType, field));
        case "Map" -> Map.of();
        default ->
            field.matches("name|version|imageId|jobId|digest|transfer")
                ? sample(elementType, field)
                : Optional.empty();
      };
    }
    Class<?> rawClass = (Class<?>) type;
    if (rawClass.isEnum()) {
      Object first = rawClass.getEnumConstants()[0];
      return PREFERRED_ENUM_VALUES.stream()
          .filter(rawClass::isInstance)
          .map(Object.class::cast)
          .findAny()
          .orElse(first);
    }
    return switch (rawClass.getSimpleName()) {
      case "boolean" -> true;
      case "int", "Integer" -> 1;
      case "long" -> 4096L;
      case "String" -> field.equals("certificateSha256") ? certificateSha256 : "auto";
      case "Instant" -> Instant.EPOCH;
      case "Endpoint" -> agent;
      case "WeeklyHours" -> "sun";
      case "SnapshotGeometry" -> SnapshotGeometry.ofSize(4096);
      case "AccountId", "RegionId", "AgentId" -> "a";
      case "DiskDigest" -> NO_DIGEST.value();
      case "ImageDigest" -> ImageDigest.of(List.of(NO_DIGEST)).value();
      case "CopyJobId" -> "j-1";
      case "ImageId" -> "m-1";
      case "SnapshotId" -> "s-1";
      default -> sampleFields(rawClass);
    };
  }

  private Map<String, Object> sampleFields(Class<?> record) {
    Map<String, Object> fields = new HashMap<>();
    for (RecordComponent field : record.getRecordComponents()) {
      if (!field.isAnnotationPresent(JsonFlag.class)) {
        fields.put(field.getName(), sample(field.getGenericType(), field.getName()));
      }
    }
    return fields;
  }
}
