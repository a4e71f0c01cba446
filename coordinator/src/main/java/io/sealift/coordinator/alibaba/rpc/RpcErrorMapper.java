package io.sealift.coordinator.alibaba.rpc;

import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.runtime.file.ClasspathResources;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Maps Sealift's refusals to the error codes and messages that Alibaba Cloud documents for each
 * action. The table is the resource {@code documented-errors.txt}. Safe for use by many threads.
 */
public final class RpcErrorMapper {
  private static final String FILE = "documented-errors.txt";
  private static final String ANY_ACTION = "*";
  private static final int COLUMNS = 5;

  private record Template(int status, String code, String text) {
    RpcException toException(Refusal refusal) {
      String message =
          text.isEmpty()
              ? refusal.message()
              : text.formatted(refusal.details().stream().map(RpcParameters::printable).toArray());
      return new RpcException(status, code, message);
    }
  }

  private static final Map<String, Template> TABLE = readTable();

  private RpcErrorMapper() {}

  public static RpcException of(AlibabaProduct product, String action, Refusal refusal) {
    if (refusal.field().endsWith(".baseId")) {
      // Report a bad base image as an invalid parameter. Clients would take Alibaba Cloud's usual
      // image and snapshot errors to be about the copy's source.
      String parameter = action.equals("CopySnapshot") ? "BaseSnapshotId" : "BaseImageId";
      String text =
          refusal.reason() == RefusalReason.INVALID
              ? refusal.text()
              : "must be yours, available, and in the destination region";
      return of(product, action, Refusal.of(RefusalReason.INVALID, parameter, text));
    }
    return Stream.of(action, product.name(), ANY_ACTION)
        .map(scope -> TABLE.get(scope + "/" + refusal.reason()))
        .flatMap(template -> Optional.ofNullable(template).stream())
        .findFirst()
        .orElseGet(() -> fallbackTemplate(refusal))
        .toException(refusal);
  }

  private static Template fallbackTemplate(Refusal refusal) {
    @Nullable Template template = TABLE.get(ANY_ACTION + "/" + refusal.code());
    return template == null ? new Template(400, "InvalidParameter", "") : template;
  }

  private static Map<String, Template> readTable() {
    Map<String, Template> table = new HashMap<>();
    for (String line : ClasspathResources.text(RpcErrorMapper.class, FILE).split("\n", -1)) {
      if (!line.isBlank() && !line.startsWith("#")) {
        addRow(table, line);
      }
    }
    return table;
  }

  private static void addRow(Map<String, Template> table, String line) {
    String[] columns = line.split("\\|", -1);
    if (columns.length != COLUMNS) {
      throw new IllegalStateException("%s: not %d columns: %s".formatted(FILE, COLUMNS, line));
    }
    RefusalReason reason = RefusalReason.valueOf(columns[1].strip());
    Template template =
        new Template(Integer.parseInt(columns[2].strip()), columns[3].strip(), columns[4].strip());
    for (String action : columns[0].strip().split(" ", -1)) {
      if (table.put(action + "/" + reason, template) != null) {
        throw new IllegalStateException("%s: given twice: %s".formatted(FILE, line));
      }
    }
  }
}
