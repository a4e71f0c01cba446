package io.sealift.client.follow;

import io.sealift.client.ApiJson;
import io.sealift.client.report.UserMessages;
import io.sealift.protocol.message.TextSanitizer;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.SystemRuntime;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * Glance's interoperable image import, which runs the cloud's own plug-ins, such as the conversion
 * to raw for Ceph. It goes on in the background after the upload.
 */
record GlanceImport(HostCommandRunner runner, UserMessages messages) {
  /** Converting a large image takes long, but an import with a dead worker never ends. */
  private static final Duration TIMEOUT = Duration.ofHours(3);

  /** How many of the newest failed tasks are searched for the reason of a failure. */
  private static final int SEARCHED_TASKS = 5;

  private record Image(String status) {}

  private record Task(String id, Optional<String> message) {}

  /** Whether the cloud takes uploads by its import. False for a client that is too old to ask. */
  boolean isOffered() throws IOException, InterruptedException {
    try {
      return runner
          .run("openstack", "image", "import", "info", "--format=json")
          .contains("glance-direct");
    } catch (IOException e) {
      // The client ends with exit code 2 for a command that it does not know.
      if (String.valueOf(e.getMessage()).matches("(?s).*(exit code 2:|\\b40[34]: ).*")) {
        messages.accept(
            "this cloud or its client offers no import, so the image stays in qcow2; for Ceph, add"
                + " --set disk_format=raw");
        return false;
      }
      throw e;
    }
  }

  /**
   * Waits until the image is active.
   *
   * @throws IOException if the import fails or takes too long; the image is then left for the
   *     caller to delete
   */
  void await(String imageId) throws IOException, InterruptedException {
    RetryLoop retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.REFUSAL, TIMEOUT);
    for (boolean isFirst = true; ; isFirst = false) {
      String json = runner.run("openstack", "image", "show", "--format=json", imageId);
      String status =
          ApiJson.decodeRows("[" + json + "]", Image.class, "openstack").get(0).status();
      if (status.equals("active")) {
        return;
      }
      // Glance sets this property when it accepts the import, and removes it when the task ends.
      if (!json.contains("\"os_glance_import_task\"") || !status.matches("uploading|importing")) {
        throw failure(reason(imageId).orElse("Glance's log has the reason"));
      }
      if (retries.isTimedOut()) {
        throw failure("it has not ended within %d hours".formatted(TIMEOUT.toHours()));
      }
      if (isFirst) {
        messages.accept("waiting until Glance has imported the image");
      }
      retries.pause();
    }
  }

  private static IOException failure(String reason) {
    return new IOException(
        "Glance has not imported the image: %s; --set disk_format=raw or qcow2 uploads without the import"
            .formatted(reason));
  }

  /**
   * Returns the message of the image's failed task. Most clouds show tasks only to administrators.
   */
  private Optional<String> reason(String imageId) throws InterruptedException {
    try {
      for (Task task :
          runner
              .runForJsonList(
                  Task.class,
                  "openstack",
                  "image",
                  "task",
                  "list",
                  "--status=failure",
                  "--sort-key=created_at",
                  "--sort-dir=desc",
                  "--format=json")
              .stream()
              .limit(SEARCHED_TASKS)
              .toList()) {
        String json = runner.run("openstack", "image", "task", "show", "--format=json", task.id());
        if (json.contains(imageId)) {
          return ApiJson.decodeRows("[" + json + "]", Task.class, "openstack")
              .get(0)
              .message()
              .map(TextSanitizer::of)
              .filter(text -> !text.isBlank());
        }
      }
      return Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
