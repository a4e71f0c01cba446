package io.sealift.cli;

import io.sealift.cli.command.CopyCommand;
import io.sealift.cli.command.DeleteCommand;
import io.sealift.cli.command.ImageRepair;
import io.sealift.cli.command.JobAction;
import io.sealift.cli.command.JobLimit;
import io.sealift.cli.command.JobShow;
import io.sealift.cli.command.JobWatch;
import io.sealift.cli.command.KeyAction;
import io.sealift.cli.command.KeyCreate;
import io.sealift.cli.command.ListCommand;
import io.sealift.cli.command.Listing;
import io.sealift.cli.command.ObjectFinder.Kind;
import io.sealift.cli.command.ShowCommand;
import io.sealift.cli.command.image.ImageExport;
import io.sealift.cli.command.image.ImageImport;
import io.sealift.cli.command.image.ImageVerify;
import java.io.InputStream;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** The commands about images, jobs, snapshots and keys, and all lists. */
final class ObjectCommands {
  private final Map<String, String> environment;
  private final InputStream input;

  ObjectCommands(Map<String, String> environment, InputStream input) {
    this.environment = environment;
    this.input = input;
  }

  CommandGroup image() {
    CommandGroup image = new CommandGroup("image", "Import, copy, export and delete images.");
    image.add("import", () -> new ImageImport(environment, input));
    image.add("list", () -> list(Listing.IMAGES, "List images."));
    image.add("show", () -> show(Kind.IMAGE, "Show an image."));
    image.add("copy", () -> copy(Kind.IMAGE, "Copy an image to one or several regions."));
    image.add("export", () -> new ImageExport(environment));
    image.add("verify", () -> new ImageVerify(environment));
    image.add("repair", () -> new ImageRepair(environment));
    image.add("delete", this::deleteImage);
    return image;
  }

  CommandGroup job() {
    CommandGroup job = new CommandGroup("job", "Follow, pause, limit and cancel copies.");
    job.add("list", () -> list(Listing.JOBS, "List jobs, newest first."));
    job.add("show", () -> new JobShow(environment));
    job.add("watch", () -> new JobWatch(environment));
    job.add("cancel", () -> jobAction("cancel", "Cancel a job or one target."));
    job.add("pause", () -> jobAction("pause", "Pause a job or one target."));
    job.add("resume", () -> jobAction("resume", "Resume a paused job or target."));
    job.add("retry", () -> jobAction("retry", "Retry failed targets."));
    job.add("limit", () -> new JobLimit(environment));
    return job;
  }

  CommandGroup snapshot() {
    CommandGroup snapshot =
        new CommandGroup("snapshot", "List, copy and delete the disks of images.");
    snapshot.add("list", () -> list(Listing.SNAPSHOTS, "List snapshots."));
    snapshot.add("show", () -> show(Kind.SNAPSHOT, "Show a snapshot."));
    snapshot.add("copy", () -> copy(Kind.SNAPSHOT, "Copy a snapshot to one or several regions."));
    snapshot.add("delete", () -> delete(Kind.SNAPSHOT, "Delete a snapshot."));
    return snapshot;
  }

  CommandGroup key() {
    CommandGroup key = new CommandGroup("key", "Create and manage your own encryption keys.");
    key.add("create", () -> new KeyCreate(environment));
    key.add("list", () -> list(Listing.KEYS, "List keys."));
    key.add("show", () -> show(Kind.KEY, "Show a key."));
    key.add("enable", () -> keyAction("enable", "Enable a key."));
    key.add(
        "disable",
        () ->
            keyAction("disable", "Disable a key. Its images cannot be read until you enable it."));
    key.add(
        "rotate",
        () -> keyAction("rotate", "Create a new version of a key. Existing images stay readable."));
    key.add("schedule-deletion", this::scheduleDeletion);
    key.add("cancel-deletion", () -> keyAction("cancel-deletion", "Cancel a scheduled deletion."));
    return key;
  }

  private CommandLine deleteImage() {
    CommandLine delete = delete(Kind.IMAGE, "Delete an image and its snapshots.");
    delete
        .getCommandSpec()
        .addOption(
            OptionSpec.builder("--keep-snapshots")
                .description("Keep its snapshots.")
                .arity("0")
                .build());
    return delete;
  }

  private CommandLine scheduleDeletion() {
    CommandLine deletion = keyAction("schedule-deletion", "Delete a key after a waiting period.");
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

  CommandLine list(Listing listing, String description) {
    CommandLine command = described(new ListCommand(environment, listing), description);
    for (Listing.Filter filter : listing.filters()) {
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

  private CommandLine show(Kind kind, String description) {
    return described(new ShowCommand(environment, kind), description);
  }

  private CommandLine delete(Kind kind, String description) {
    return described(new DeleteCommand(environment, kind), description);
  }

  private CommandLine copy(Kind kind, String description) {
    return described(new CopyCommand(environment, kind), description);
  }

  private CommandLine jobAction(String action, String description) {
    return described(new JobAction(environment, action), description);
  }

  private CommandLine keyAction(String action, String description) {
    return described(new KeyAction(environment, action), description);
  }

  static CommandLine described(Object command, String description) {
    CommandLine line = new CommandLine(command);
    line.getCommandSpec().usageMessage().description(description);
    return line;
  }
}
