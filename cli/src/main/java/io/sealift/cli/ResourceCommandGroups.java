package io.sealift.cli;

import io.sealift.cli.argument.ResourceResolver.Kind;
import io.sealift.cli.command.catalog.ListCommandDefinition;
import io.sealift.cli.command.catalog.ResourceListCommand;
import io.sealift.cli.command.catalog.ResourceShowCommand;
import io.sealift.cli.command.catalog.SnapshotDeleteCommand;
import io.sealift.cli.command.copy.CopyCommand;
import io.sealift.cli.command.image.ImageDigestCommand;
import io.sealift.cli.command.image.ImageExportCommand;
import io.sealift.cli.command.image.ImageFollowCommand;
import io.sealift.cli.command.image.ImageImportCommand;
import io.sealift.cli.command.image.ImageServeCommand;
import io.sealift.cli.command.image.ImageSignCommand;
import io.sealift.cli.command.image.ImageVerifyCommand;
import io.sealift.cli.command.job.JobControlCommand;
import io.sealift.cli.command.job.JobLimitCommand;
import io.sealift.cli.command.job.JobShowCommand;
import io.sealift.cli.command.job.JobWatchCommand;
import io.sealift.cli.command.job.OperationCancelCommand;
import io.sealift.cli.command.key.KeyCreateCommand;
import io.sealift.cli.command.key.KeyLifecycleCommand;
import io.sealift.cli.command.key.KeyNameCommand;
import io.sealift.cli.command.recovery.ImageRepairCommand;
import io.sealift.cli.command.version.ImageDeleteCommand;
import io.sealift.cli.command.version.ImageListCommand;
import io.sealift.cli.command.version.ImageReplicateCommand;
import io.sealift.cli.command.version.ImageShareCommand;
import io.sealift.cli.command.version.ImageUnshareCommand;
import io.sealift.cli.command.version.VersionStateCommand;
import io.sealift.cli.command.version.VersionWithdrawCommand;
import io.sealift.cli.command.vm.DiskCreateCommand;
import io.sealift.cli.command.vm.DiskDetachCommand;
import io.sealift.cli.command.vm.DiskHoldCommand;
import io.sealift.cli.command.vm.DiskKeyCommand;
import io.sealift.cli.command.vm.DiskShowCommand;
import io.sealift.model.SnapshotGeometry;
import io.sealift.protocol.api.JobApi;
import io.sealift.protocol.api.KeyApi;
import io.sealift.protocol.api.VersionApi;
import java.util.function.LongFunction;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Creates the command groups for images, disks, jobs, operations, snapshots and keys, and the
 * generic {@code list} commands.
 */
record ResourceCommandGroups(LongFunction<SnapshotGeometry> geometry) {

  CommandGroup image() {
    CommandGroup image = new CommandGroup("image", "Import, replicate, export and delete images.");
    image.add("import", () -> new ImageImportCommand(geometry));
    image.add("list", ImageListCommand::new);
    image.add("show", () -> new ResourceShowCommand(Kind.IMAGE), "Show an image.");
    image.add(
        "copy", () -> new CopyCommand(Kind.IMAGE), "Copy an image to one or several regions.");
    image.add("replicate", ImageReplicateCommand::new);
    image.add(
        "rollback",
        () -> withForceFlag(new VersionStateCommand(VersionApi.ROLLBACK_VERSION, "withdrawn")),
        "Withdraw the latest version, so that the one before it is the latest.",
        "web withdraws the latest each time. Scripts name it: web:8 can be" + " repeated.");
    image.add("withdraw", () -> withForceFlag(new VersionWithdrawCommand()));
    image.add(
        "release",
        () ->
            withFlag(
                new CommandLine(new VersionStateCommand(VersionApi.RELEASE_VERSION, "released")),
                "Do not wait for regions that lack it. They get it later, and the rule stays as it"
                    + " is.",
                "--force"),
        "Release a version that waits or was withdrawn.");
    image.add(
        "pin",
        () -> new VersionStateCommand(VersionApi.PIN_VERSION, "pinned"),
        "Keep a version, however old it is.");
    image.add(
        "unpin",
        () -> new VersionStateCommand(VersionApi.UNPIN_VERSION, "not pinned"),
        "Let retention delete a version again.");
    image.add("sign", () -> new ImageSignCommand(geometry));
    image.add("share", ImageShareCommand::new);
    image.add("unshare", ImageUnshareCommand::new);
    image.add("export", ImageExportCommand::new);
    image.add("follow", ImageFollowCommand::new);
    image.add("serve", ImageServeCommand::new);
    image.add("digest", () -> new ImageDigestCommand(geometry));
    image.add("verify", ImageVerifyCommand::new);
    image.add("repair", ImageRepairCommand::new);
    image.add("delete", ImageDeleteCommand::new);
    return image;
  }

  CommandGroup disk() {
    CommandGroup disk = new CommandGroup("disk", "Create encrypted disks for VMs.");
    disk.add("create", DiskCreateCommand::new);
    disk.add("show", DiskShowCommand::new);
    disk.add("key", DiskKeyCommand::new);
    disk.add("detach", DiskDetachCommand::new);
    disk.add("hold", DiskHoldCommand::new);
    return disk;
  }

  CommandGroup job() {
    CommandGroup job = new CommandGroup("job", "Follow, pause, limit and cancel copies.");
    job.add(
        "list",
        ResourceCommandGroups::jobList,
        "List jobs, newest first, with one row for each version.");
    job.add("show", JobShowCommand::new);
    job.add("watch", JobWatchCommand::new);
    job.add(
        "cancel", () -> new JobControlCommand(JobApi.CANCEL_JOB), "Cancel a job or one target.");
    job.add("pause", () -> new JobControlCommand(JobApi.PAUSE_JOB), "Pause a job or one target.");
    job.add(
        "resume", () -> new JobControlCommand(JobApi.RESUME_JOB), "Resume a paused job or target.");
    job.add("retry", () -> new JobControlCommand(JobApi.RETRY_JOB), "Retry failed targets.");
    job.add("limit", JobLimitCommand::new);
    return job;
  }

  CommandGroup operation() {
    CommandGroup operation =
        new CommandGroup("operation", "See and cancel work other than copies.");
    operation.add(
        "list",
        () -> list(ListCommandDefinition.operations()),
        "List unfinished key changes, verifications and rebuilds.");
    operation.add("cancel", OperationCancelCommand::new);
    return operation;
  }

  CommandGroup snapshot() {
    CommandGroup snapshot =
        new CommandGroup("snapshot", "List, copy and delete the disks of images.");
    snapshot.add("list", () -> list(ListCommandDefinition.snapshots()), "List snapshots.");
    snapshot.add("show", () -> new ResourceShowCommand(Kind.SNAPSHOT), "Show a snapshot.");
    snapshot.add(
        "copy", () -> new CopyCommand(Kind.SNAPSHOT), "Copy a snapshot to one or several regions.");
    snapshot.add("delete", SnapshotDeleteCommand::new);
    return snapshot;
  }

  CommandGroup key() {
    CommandGroup key = new CommandGroup("key", "Create and manage your own encryption keys.");
    key.add("create", KeyCreateCommand::new);
    key.add("list", () -> list(ListCommandDefinition.keys()), "List keys.");
    key.add("show", () -> new ResourceShowCommand(Kind.KEY), "Show a key.");
    key.add("name", KeyNameCommand::new);
    key.add("enable", () -> new KeyLifecycleCommand(KeyApi.ENABLE_KEY), "Enable a key.");
    key.add(
        "disable",
        () -> new KeyLifecycleCommand(KeyApi.DISABLE_KEY),
        "Disable a key. Its images and VM disks do not open until you enable it.");
    key.add(
        "rotate",
        () -> new KeyLifecycleCommand(KeyApi.ROTATE_KEY),
        "Create a new version of a key. Existing images stay readable.");
    key.add("schedule-deletion", this::scheduleDeletion, "Delete a key after a waiting period.");
    key.add(
        "cancel-deletion",
        () -> new KeyLifecycleCommand(KeyApi.CANCEL_KEY_DELETION),
        "Cancel a scheduled deletion.");
    return key;
  }

  private static CommandLine withForceFlag(VersionStateCommand action) {
    return withFlag(new CommandLine(action), "Also if no earlier version is complete.", "--force");
  }

  private static CommandLine withFlag(CommandLine command, String description, String... names) {
    command
        .getCommandSpec()
        .addOption(OptionSpec.builder(names).description(description).arity("0").build());
    return command;
  }

  private static CommandLine jobList() {
    CommandLine list = list(ListCommandDefinition.jobs());
    list.getCommandSpec()
        .addPositional(
            CommandLine.Model.PositionalParamSpec.builder()
                .paramLabel("NAME")
                .index("0")
                .arity("0..1")
                .required(false)
                .type(String.class)
                .description("Only this name, as web. A version, as web:7, shows each of its jobs.")
                .build());
    return list;
  }

  static CommandLine usage() {
    CommandLine usage = list(ListCommandDefinition.usage());
    usage.getCommandSpec().name("usage").aliases(new String[0]);
    return usage;
  }

  private CommandLine scheduleDeletion() {
    CommandLine deletion = new CommandLine(new KeyLifecycleCommand(KeyApi.SCHEDULE_KEY_DELETION));
    deletion
        .getCommandSpec()
        .addOption(
            OptionSpec.builder("--days")
                .paramLabel("N")
                .type(Integer.class)
                .defaultValue("30")
                .description("Waiting period in days, 7 to 366; 30 by default.")
                .build());
    return deletion;
  }

  static CommandLine list(ListCommandDefinition<?, ?> definition) {
    CommandLine command = new CommandLine(new ResourceListCommand(definition));
    for (ListCommandDefinition.Filter filter : definition.filters()) {
      command
          .getCommandSpec()
          .addOption(
              OptionSpec.builder("-" + filter.name().charAt(0), "--" + filter.name())
                  .type(String.class)
                  .paramLabel(filter.label())
                  .description(filter.description())
                  .build());
    }
    return command;
  }
}
