package io.sealift.cli;

import io.sealift.cli.argument.ObjectFinder.Kind;
import io.sealift.cli.command.catalog.ListCommand;
import io.sealift.cli.command.catalog.ListDefinition;
import io.sealift.cli.command.catalog.ShowCommand;
import io.sealift.cli.command.catalog.SnapshotDelete;
import io.sealift.cli.command.copy.CopyCommand;
import io.sealift.cli.command.image.DigestCommand;
import io.sealift.cli.command.image.ImageExport;
import io.sealift.cli.command.image.ImageFollow;
import io.sealift.cli.command.image.ImageImport;
import io.sealift.cli.command.image.ImageServe;
import io.sealift.cli.command.image.ImageSign;
import io.sealift.cli.command.image.ImageVerify;
import io.sealift.cli.command.job.JobAction;
import io.sealift.cli.command.job.JobLimit;
import io.sealift.cli.command.job.JobShow;
import io.sealift.cli.command.job.JobWatch;
import io.sealift.cli.command.job.OperationCancel;
import io.sealift.cli.command.key.KeyAction;
import io.sealift.cli.command.key.KeyCreate;
import io.sealift.cli.command.key.KeyName;
import io.sealift.cli.command.recovery.ImageRepair;
import io.sealift.cli.command.version.ImageDelete;
import io.sealift.cli.command.version.ImageList;
import io.sealift.cli.command.version.ImageReplicate;
import io.sealift.cli.command.version.ImageShare;
import io.sealift.cli.command.version.ImageUnshare;
import io.sealift.cli.command.version.VersionAction;
import io.sealift.cli.command.version.VersionWithdraw;
import io.sealift.cli.command.vm.DiskCreate;
import io.sealift.cli.command.vm.DiskDetach;
import io.sealift.cli.command.vm.DiskHold;
import io.sealift.cli.command.vm.DiskKeyCommand;
import io.sealift.cli.command.vm.DiskShow;
import io.sealift.model.SnapshotGeometry;
import io.sealift.protocol.api.JobApi;
import io.sealift.protocol.api.KeyApi;
import io.sealift.protocol.api.VersionApi;
import java.util.function.LongFunction;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** Creates the command groups for images, disks, jobs, operations, snapshots and keys, and the generic {@code list} commands. */
record ResourceCommandGroups(LongFunction<SnapshotGeometry> geometry) {

  CommandGroup image() {
    CommandGroup image = new CommandGroup("image", "Import, replicate, export and delete images.");
    image.add("import", () -> new ImageImport(geometry));
    image.add("list", ImageList::new);
    image.add("show", () -> new ShowCommand(Kind.IMAGE), "Show an image.");
    image.add(
        "copy", () -> new CopyCommand(Kind.IMAGE), "Copy an image to one or several regions.");
    image.add("replicate", ImageReplicate::new);
    image.add(
        "rollback",
        () -> forcible(new VersionAction(VersionApi.ROLLBACK_VERSION, "withdrawn")),
        "Withdraw the latest version, so that the one before it is the latest.",
        "web withdraws the latest each time. Scripts name it: web:8 can be" + " repeated.");
    image.add("withdraw", () -> forcible(new VersionWithdraw()));
    image.add(
        "release",
        () ->
            withFlag(
                new CommandLine(new VersionAction(VersionApi.RELEASE_VERSION, "released")),
                "Do not wait for regions that lack it. They get it later, and the rule stays as it"
                    + " is.",
                "--force"),
        "Release a version that waits or was withdrawn.");
    image.add(
        "pin",
        () -> new VersionAction(VersionApi.PIN_VERSION, "pinned"),
        "Keep a version, however old it is.");
    image.add(
        "unpin",
        () -> new VersionAction(VersionApi.UNPIN_VERSION, "not pinned"),
        "Let retention delete a version again.");
    image.add("sign", () -> new ImageSign(geometry));
    image.add("share", ImageShare::new);
    image.add("unshare", ImageUnshare::new);
    image.add("export", ImageExport::new);
    image.add("follow", ImageFollow::new);
    image.add("serve", ImageServe::new);
    image.add("digest", () -> new DigestCommand(geometry));
    image.add("verify", ImageVerify::new);
    image.add("repair", ImageRepair::new);
    image.add("delete", ImageDelete::new);
    return image;
  }

  CommandGroup disk() {
    CommandGroup disk = new CommandGroup("disk", "Create encrypted disks for VMs.");
    disk.add("create", DiskCreate::new);
    disk.add("show", DiskShow::new);
    disk.add("key", DiskKeyCommand::new);
    disk.add("detach", DiskDetach::new);
    disk.add("hold", DiskHold::new);
    return disk;
  }

  CommandGroup job() {
    CommandGroup job = new CommandGroup("job", "Follow, pause, limit and cancel copies.");
    job.add("list", () -> list(ListDefinition.jobs()), "List jobs, newest first.");
    job.add("show", JobShow::new);
    job.add("watch", JobWatch::new);
    job.add("cancel", () -> new JobAction(JobApi.CANCEL_JOB), "Cancel a job or one target.");
    job.add("pause", () -> new JobAction(JobApi.PAUSE_JOB), "Pause a job or one target.");
    job.add("resume", () -> new JobAction(JobApi.RESUME_JOB), "Resume a paused job or target.");
    job.add("retry", () -> new JobAction(JobApi.RETRY_JOB), "Retry failed targets.");
    job.add("limit", JobLimit::new);
    return job;
  }

  CommandGroup operation() {
    CommandGroup operation =
        new CommandGroup("operation", "See and cancel work other than copies.");
    operation.add(
        "list",
        () -> list(ListDefinition.operations()),
        "List unfinished key changes, verifications and rebuilds.");
    operation.add("cancel", OperationCancel::new);
    return operation;
  }

  CommandGroup snapshot() {
    CommandGroup snapshot =
        new CommandGroup("snapshot", "List, copy and delete the disks of images.");
    snapshot.add("list", () -> list(ListDefinition.snapshots()), "List snapshots.");
    snapshot.add("show", () -> new ShowCommand(Kind.SNAPSHOT), "Show a snapshot.");
    snapshot.add(
        "copy", () -> new CopyCommand(Kind.SNAPSHOT), "Copy a snapshot to one or several regions.");
    snapshot.add("delete", SnapshotDelete::new);
    return snapshot;
  }

  CommandGroup key() {
    CommandGroup key = new CommandGroup("key", "Create and manage your own encryption keys.");
    key.add("create", KeyCreate::new);
    key.add("list", () -> list(ListDefinition.keys()), "List keys.");
    key.add("show", () -> new ShowCommand(Kind.KEY), "Show a key.");
    key.add("name", KeyName::new);
    key.add("enable", () -> new KeyAction(KeyApi.ENABLE_KEY), "Enable a key.");
    key.add(
        "disable",
        () -> new KeyAction(KeyApi.DISABLE_KEY),
        "Disable a key. Its images and VM disks do not open until you enable it.");
    key.add(
        "rotate",
        () -> new KeyAction(KeyApi.ROTATE_KEY),
        "Create a new version of a key. Existing images stay readable.");
    key.add("schedule-deletion", this::scheduleDeletion, "Delete a key after a waiting period.");
    key.add(
        "cancel-deletion",
        () -> new KeyAction(KeyApi.CANCEL_KEY_DELETION),
        "Cancel a scheduled deletion.");
    return key;
  }

  private static CommandLine forcible(VersionAction action) {
    return withFlag(new CommandLine(action), "Also if no earlier version is complete.", "--force");
  }

  private static CommandLine withFlag(CommandLine command, String description, String... names) {
    command
        .getCommandSpec()
        .addOption(OptionSpec.builder(names).description(description).arity("0").build());
    return command;
  }

  static CommandLine usage() {
    CommandLine usage = list(ListDefinition.usage());
    usage.getCommandSpec().name("usage").aliases(new String[0]);
    return usage;
  }

  private CommandLine scheduleDeletion() {
    CommandLine deletion = new CommandLine(new KeyAction(KeyApi.SCHEDULE_KEY_DELETION));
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

  static CommandLine list(ListDefinition<?, ?> listing) {
    CommandLine command = new CommandLine(new ListCommand(listing));
    for (ListDefinition.Filter filter : listing.filters()) {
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
