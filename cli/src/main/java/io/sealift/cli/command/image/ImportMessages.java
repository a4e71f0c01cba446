package io.sealift.cli.command.image;

import io.sealift.cli.terminal.CommandHintFormatter;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.ImportAnswer;
import io.sealift.protocol.api.ImportAnswer.UnfinishedImport;
import io.sealift.protocol.api.ImportRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Builds the messages that explain the coordinator's response to an import request. */
record ImportMessages(ImportAnswer response, ImportRequest request, CommandHintFormatter hints) {
  /** Returns the name with its version, such as {@code web:7}. */
  String version() {
    return response.name() + response.version().map(number -> ":" + number).orElse("");
  }

  /**
   * Returns the messages to print before the upload, for example that an earlier import is being
   * continued.
   */
  List<String> decisionLines() {
    List<String> lines = new ArrayList<>(response.notices());
    switch (response.outcome()) {
      case CONTINUES -> lines.add("continuing " + version());
      case FILLS ->
          lines.add(
              "%s has this content, so the import fills that version in region %s, with its label, description and tags"
                  .formatted(version(), request.region()));
      case NEW_VERSION -> {
        // List other unfinished imports of this name, but do not cancel them: the user must judge
        // whether they are abandoned or still uploading.
        for (UnfinishedImport other : response.unfinished()) {
          lines.add(
              "the import of %s:%d is unfinished, too; if nobody continues it: %s"
                  .formatted(
                      response.name(),
                      other.version(),
                      hints.command("job cancel", other.jobId().value())));
        }
      }
      case UP_TO_DATE, COPIES, DISKS_NEEDED, OLDER_VERSION -> {}
    }
    return lines;
  }

  /**
   * Returns the "is up to date" message for an import of existing content. It lists the requested
   * label, description or tags that were ignored.
   */
  String upToDateMessage(ImageJson image) {
    List<String> ignored = new ArrayList<>();
    if (differs(request.label(), image.label())) {
      ignored.add("label");
    }
    if (differs(request.description(), image.description())) {
      ignored.add("description");
    }
    if (differs(request.tags(), Optional.of(image.tags()))) {
      ignored.add("tags");
    }
    return version()
        + " is up to date"
        + (image.region().value().equals(request.region())
            ? ""
            : " in %s, but %s lacks it".formatted(image.region(), request.region()))
        + (ignored.isEmpty() ? "" : ", and does not get the new " + String.join(" and ", ignored));
  }

  private static boolean differs(Optional<?> requested, Optional<?> actual) {
    return requested.isPresent() && !requested.equals(actual);
  }
}
