package io.sealift.coordinator.audit;

import io.sealift.net.tunnel.TunnelRequest;
import io.sealift.protocol.api.AccountApi;
import io.sealift.protocol.api.ApiRoute;
import io.sealift.protocol.api.BackupApi;
import io.sealift.protocol.api.DiagnosisApi;
import io.sealift.protocol.api.HostReportApi;
import io.sealift.protocol.api.ImageApi;
import io.sealift.protocol.api.ImageHoldApi;
import io.sealift.protocol.api.JobApi;
import io.sealift.protocol.api.KeyApi;
import io.sealift.protocol.api.RecoveryApi;
import io.sealift.protocol.api.RegionApi;
import io.sealift.protocol.api.SiteApi;
import io.sealift.protocol.api.TransferApi;
import io.sealift.protocol.api.VersionApi;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Translates the action of a request, such as its route, into the words that a person would use.
 */
public final class AuditActivities {
  private static final Map<String, String> ACTIVITIES =
      Map.ofEntries(
          named(AccountApi.CREATE_ACCOUNT, "Create an account"),
          named(AccountApi.CREATE_ACCESS_KEY, "Create an access key"),
          named(AccountApi.ENABLE_ACCESS_KEY, "Enable an access key"),
          named(AccountApi.DISABLE_ACCESS_KEY, "Disable an access key"),
          named(AccountApi.DELETE_ACCESS_KEY, "Delete an access key"),
          named(AccountApi.CREATE_SESSION, "Sign in to the console"),
          named(AccountApi.END_SESSION, "Sign out of the console"),
          named(AccountApi.CREATE_SIGN_IN_LINK, "Create a sign-in link"),
          named(AccountApi.CREATE_TOKEN, "Create an API token"),
          named(AccountApi.SET_QUOTA, "Set a quota"),
          named(AccountApi.REMOVE_QUOTA, "Remove a quota"),
          named(AccountApi.CREATE_RESOURCE_GROUP, "Create a resource group"),
          named(AccountApi.DELETE_RESOURCE_GROUP, "Delete a resource group"),
          named(AccountApi.ADD_WEBHOOK, "Add a webhook"),
          named(AccountApi.TEST_WEBHOOK, "Test a webhook"),
          named(AccountApi.REMOVE_WEBHOOK, "Remove a webhook"),
          named(BackupApi.CREATE_BACKUP, "Create a backup"),
          named(BackupApi.SET_RECOVERY_KEY, "Set the recovery key"),
          named(BackupApi.NOTE_RECOVERY_KEY_CHECK, "Check the recovery key"),
          named(DiagnosisApi.REQUEST_REGION_LOGS, "Request a site's logs"),
          named(HostReportApi.REMOVE_HOST, "Remove a host"),
          named(ImageApi.CREATE_IMAGE, "Create an image from snapshots"),
          named(ImageApi.DELETE_IMAGE, "Delete an image"),
          named(ImageApi.TAG_IMAGE, "Tag an image"),
          named(ImageApi.VERIFY_IMAGE, "Verify an image"),
          named(ImageApi.REPAIR_IMAGE, "Repair an image"),
          named(ImageApi.DELETE_SNAPSHOT, "Delete a snapshot"),
          named(ImageApi.RETAIN_SNAPSHOT, "Change a snapshot's retention"),
          named(ImageHoldApi.ADD_HOLD, "Hold an image"),
          named(ImageHoldApi.REMOVE_HOLD, "Remove a hold"),
          named(JobApi.CREATE_JOB, "Copy an image"),
          named(JobApi.CANCEL_JOB, "Cancel a job"),
          named(JobApi.PAUSE_JOB, "Pause a job"),
          named(JobApi.RESUME_JOB, "Resume a job"),
          named(JobApi.RETRY_JOB, "Retry a job"),
          named(JobApi.LIMIT_JOB, "Limit a job's rate"),
          named(JobApi.CANCEL_OPERATION, "Cancel an operation"),
          named(KeyApi.CREATE_KEY, "Create a key"),
          named(KeyApi.ENABLE_KEY, "Enable a key"),
          named(KeyApi.DISABLE_KEY, "Disable a key"),
          named(KeyApi.SCHEDULE_KEY_DELETION, "Schedule a key's deletion"),
          named(KeyApi.CANCEL_KEY_DELETION, "Cancel a key's deletion"),
          named(KeyApi.ROTATE_KEY, "Rotate a key"),
          named(KeyApi.SET_KEY_ROTATION, "Set a key's rotation"),
          named(KeyApi.NAME_KEY, "Name a key"),
          named(KeyApi.DESCRIBE_KEY, "Change a key's description"),
          named(RecoveryApi.CONFIRM_RESTORE, "Confirm a restore"),
          named(RecoveryApi.REBUILD_REGION, "Rebuild a region"),
          named(RecoveryApi.ACCEPT_STORE, "Accept a new store"),
          named(RecoveryApi.ACCEPT_KEY_RING, "Accept a key ring"),
          named(RegionApi.ADD_REGION, "Add a region"),
          named(RegionApi.REPLACE_MACHINE, "Replace a site's machine"),
          named(RegionApi.CHANGE_REGIONS, "Change a region's settings"),
          named(RegionApi.REMOVE_REGION, "Remove a region"),
          named(SiteApi.CREATE_JOIN_TOKEN, "Create a join token"),
          named(SiteApi.JOIN, "Join a machine"),
          named(TransferApi.CREATE_IMPORT, "Import an image"),
          named(TransferApi.DOWNLOAD_IMAGE, "Export an image"),
          named(TransferApi.READ_IMAGE, "Read an image"),
          named(TransferApi.REPORT_MISMATCH, "Report wrong bytes"),
          named(VersionApi.REPLICATE_NAME, "Set a replication rule"),
          named(VersionApi.STOP_REPLICATION, "Remove a replication rule"),
          named(VersionApi.ROLLBACK_VERSION, "Roll back a version"),
          named(VersionApi.WITHDRAW_VERSION, "Withdraw a version"),
          named(VersionApi.RELEASE_VERSION, "Release a version"),
          named(VersionApi.PIN_VERSION, "Pin a version"),
          named(VersionApi.UNPIN_VERSION, "Unpin a version"),
          named(VersionApi.SIGN_VERSION, "Sign a version"),
          named(VersionApi.DELETE_VERSIONS, "Delete versions"),
          named(VersionApi.SHARE_IMAGE, "Change an image's shares"),
          named(VersionApi.CHANGE_SHARES, "Change shares"),
          named(VersionApi.DROP_SHARE, "Give up a share"));

  /** The requests that programs send by themselves, as a part of an activity. */
  private static final Map<String, String> STEPS =
      Map.ofEntries(
          named(HostReportApi.REPORT_HOST, "Report a host's version"),
          named(SiteApi.GET_JOIN_STATUS, "Check a join token"),
          named(TransferApi.CHECK_IMPORT, "Check an import"),
          named(TransferApi.UPLOAD_IMPORT, "Upload an import's data"),
          named(TransferApi.COMPLETE_IMPORT, "Complete an import"),
          Map.entry("GET " + TunnelRequest.PATH, "Open a tunnel"));

  private AuditActivities() {}

  private static Map.Entry<String, String> named(ApiRoute<?, ?> route, String activity) {
    return Map.entry(route.toString(), activity);
  }

  /**
   * Returns the activity, such as "Import an image".
   *
   * @param action a route of the REST API, {@code kafka:TOPIC}, or an action of an Alibaba Cloud
   *     interface such as {@code ecs:CopyImage}
   */
  public static String of(String action) {
    return Optional.ofNullable(ACTIVITIES.getOrDefault(action, STEPS.get(action)))
        .orElseGet(() -> derive(action));
  }

  private static String derive(String action) {
    if (action.startsWith("kafka:")) {
      return "Send a request through Kafka";
    }
    if (action.startsWith("GET /")) {
      String path = action.replaceAll("/:\\w+", "");
      return "Read " + path.substring(path.lastIndexOf('/') + 1).replace('-', ' ');
    }
    return Pattern.compile("(?<=[a-z])[A-Z]")
        .matcher(action.replaceFirst("^[a-z]+:", ""))
        .replaceAll(capital -> " " + capital.group().toLowerCase(Locale.ROOT));
  }

  static boolean isStep(String action) {
    return STEPS.containsKey(action);
  }
}
