package io.sealift.cli;

import static io.sealift.protocol.api.AccountApi.REMOVE_WEBHOOK;
import static io.sealift.protocol.api.AccountApi.TEST_WEBHOOK;

import io.sealift.cli.argument.PathConverter;
import io.sealift.cli.command.CommandErrorHandler;
import io.sealift.cli.command.Subcommand;
import io.sealift.cli.command.account.AccessKeyChangeCommand;
import io.sealift.cli.command.account.AccessKeyCreateCommand;
import io.sealift.cli.command.account.AccessKeyRotateCommand;
import io.sealift.cli.command.account.AccountCreateCommand;
import io.sealift.cli.command.account.AccountListCommand;
import io.sealift.cli.command.account.AccountQuotaCommand;
import io.sealift.cli.command.account.NotifyAddCommand;
import io.sealift.cli.command.account.NotifyTestOrRemoveCommand;
import io.sealift.cli.command.account.ResourceGroupCreateCommand;
import io.sealift.cli.command.account.ResourceGroupDeleteCommand;
import io.sealift.cli.command.backup.BackupCheckCommand;
import io.sealift.cli.command.backup.BackupCreateCommand;
import io.sealift.cli.command.backup.BackupNewKeyCommand;
import io.sealift.cli.command.catalog.ListCommandDefinition;
import io.sealift.cli.command.copy.RequestSignCommand;
import io.sealift.cli.command.recovery.AcceptKeyRingCommand;
import io.sealift.cli.command.recovery.AcceptStoreCommand;
import io.sealift.cli.command.recovery.ConfirmRestoreCommand;
import io.sealift.cli.command.recovery.RebuildCommand;
import io.sealift.cli.command.region.RegionAddCommand;
import io.sealift.cli.command.region.RegionLogsCommand;
import io.sealift.cli.command.region.RegionRemoveCommand;
import io.sealift.cli.command.region.RegionSetCommand;
import io.sealift.cli.context.ConsoleCommand;
import io.sealift.cli.context.ContextChangeCommand;
import io.sealift.cli.context.ContextListCommand;
import io.sealift.cli.context.LoginCommand;
import io.sealift.cli.context.StatusCommand;
import io.sealift.cli.help.CommandHelp;
import io.sealift.cli.help.CompletionCommand;
import io.sealift.cli.help.HelpCommand;
import io.sealift.cli.help.VersionCommand;
import io.sealift.cli.terminal.CommandHintFormatter;
import io.sealift.client.report.ExitCode;
import io.sealift.model.SnapshotGeometry;
import io.sealift.protocol.api.Remedy;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Builds the picocli tree of all {@code sealift} commands. A run creates only the commands that it
 * needs.
 */
public final class CommandTree {
  private static final String PROGRAM = "sealift";

  /**
   * The environment variable with the name or path by which the user has started the program.
   * Suggested command lines begin with it.
   */
  private static final String COMMAND_NAME_VARIABLE = "SEALIFT_COMMAND";

  /**
   * The environment variable with help text for the extra commands that the launcher script offers
   * in a source checkout.
   */
  private static final String SOURCE_COMMANDS_VARIABLE = "SEALIFT_SOURCE_COMMANDS";

  /** Commands that describe other commands, and so need the whole tree. */
  private static final Set<String> FULL_TREE_COMMANDS = Set.of("help", "completion");

  private static final List<CommandHelp.Group> HELP_GROUPS =
      List.of(
          new CommandHelp.Group("Images", "image", "disk", "job", "operation", "snapshot", "key"),
          new CommandHelp.Group(
              "Clusters", "demo", "up", "server", "join", "login", "context", "status", "console"),
          new CommandHelp.Group(
              "Administration", "region", "agent", "account", "notify", "resource-group"),
          new CommandHelp.Group(
              "Recovery", "doctor", "backup", "restore", "confirm-restore", "rebuild"),
          new CommandHelp.Group("Services", "init", "kafka", "coordinator", "region-agent"),
          new CommandHelp.Group("More", "request", "completion", "version", "help"));

  private final Map<String, String> environment;
  private final InputStream input;
  private final ResourceCommandGroups groups;
  private final Consumer<CommandGroup> siteCommands;

  /**
   * Creates a builder for the command tree.
   *
   * @param siteCommands adds the commands that set up and run sites, which are defined in the
   *     {@code app} module
   */
  public CommandTree(
      Map<String, String> environment, InputStream input, Consumer<CommandGroup> siteCommands) {
    this(environment, input, siteCommands, SnapshotGeometry::ofSize);
  }

  /**
   * Creates the tree with a custom function from a disk's size to its block and segment sizes.
   * Tests use small blocks, so that a small file has several segments.
   */
  CommandTree(
      Map<String, String> environment,
      InputStream input,
      Consumer<CommandGroup> siteCommands,
      LongFunction<SnapshotGeometry> geometry) {
    this.siteCommands = siteCommands;
    this.environment = Map.copyOf(environment);
    this.input = input;
    this.groups = new ResourceCommandGroups(geometry);
  }

  public CommandLine build() {
    return build(List.of());
  }

  /** Builds the picocli root command, with only the subcommands needed for these arguments. */
  public CommandLine buildFor(String... arguments) {
    boolean isPartialTree = arguments.length > 0 && !FULL_TREE_COMMANDS.contains(arguments[0]);
    return build(isPartialTree ? List.of(arguments) : List.of());
  }

  private CommandLine build(List<String> arguments) {
    CommandLine root = program().build(arguments);
    Subcommand.connect(root, environment, input);
    addAccountOptions(root);
    CommandHelp.configure(
        root, HELP_GROUPS, environment.getOrDefault(SOURCE_COMMANDS_VARIABLE, ""));
    CommandErrorHandler errorHandler = new CommandErrorHandler();
    // Disable picocli's argument files: a shell wildcard that matches a file named @x could inject
    // options.
    root.setExpandAtFiles(false);
    root.setExecutionExceptionHandler(errorHandler);
    root.setParameterExceptionHandler(errorHandler);
    root.setCaseInsensitiveEnumValuesAllowed(true);
    root.registerConverter(Path.class, new PathConverter());
    Path tempDirectory = Path.of(System.getProperty("java.io.tmpdir"));
    NativeTempDirectoryCheck strategy =
        new NativeTempDirectoryCheck(tempDirectory, new StdoutWriteErrorCheck());
    root.setExecutionStrategy(parsed ->
        CommandErrorHandler.refusesSecret(root, parsed.originalArgs())
            ? ExitCode.USAGE.value()
            : strategy.execute(parsed));
    return root;
  }

  private static void addAccountOptions(CommandLine tree) {
    CommandSpec command = tree.getCommandSpec();
    if (CommandHintFormatter.takesAccount(command)
        && command.findOption(Remedy.ACCOUNT_OPTION) == null) {
      command.addOption(
          OptionSpec.builder(Remedy.ACCOUNT_OPTION)
              .type(String.class)
              .paramLabel("ACCOUNT")
              .description("Act for this account. Administrators only.")
              .build());
    }
    tree.getSubcommands().values().forEach(CommandTree::addAccountOptions);
  }

  private CommandGroup program() {
    CommandGroup program =
        new CommandGroup(
            environment.getOrDefault(COMMAND_NAME_VARIABLE, PROGRAM),
            "Puts each new VM image on all your sites (regions). Only changes travel.");
    program.add("image", groups::image);
    program.add("disk", groups::disk);
    program.add("job", groups::job);
    program.add("operation", groups::operation);
    program.add("snapshot", groups::snapshot);
    program.add("key", groups::key);
    program.add("status", StatusCommand::new);
    program.add("console", ConsoleCommand::new);
    program.add("login", LoginCommand::new);
    program.add("context", this::context);
    program.add("region", this::region);
    program.add(
        "agent",
        () ->
            listGroup(
                "agent", "Show the agents.", ListCommandDefinition.agents(), "List the agents."));
    program.add("account", this::account);
    program.add("notify", this::notifications);
    program.add("resource-group", this::resourceGroup);
    program.add("backup", this::backup);
    program.add("confirm-restore", ConfirmRestoreCommand::new);
    program.add("rebuild", RebuildCommand::new);
    program.add("request", this::request);
    program.add("help", HelpCommand::new);
    program.add("completion", CompletionCommand::new);
    program.add("version", VersionCommand::new);
    siteCommands.accept(program);
    return program;
  }

  private CommandGroup context() {
    CommandGroup context = new CommandGroup("context", "List, choose and delete saved clusters.");
    context.add("list", ContextListCommand::new);
    context.add("use", ContextChangeCommand.Use::new);
    context.add("delete", ContextChangeCommand.Delete::new);
    return context;
  }

  private CommandGroup region() {
    CommandGroup region =
        listGroup(
            "region",
            "Show and change the regions.",
            ListCommandDefinition.regions(),
            "List the regions.");
    region.add("add", RegionAddCommand::new);
    region.add("remove", RegionRemoveCommand::new);
    region.add("set", RegionSetCommand::new);
    region.add("logs", RegionLogsCommand::new);
    region.add("accept-store", AcceptStoreCommand::new);
    region.add("accept-key-ring", AcceptKeyRingCommand::new);
    return region;
  }

  private CommandGroup backup() {
    CommandGroup backup =
        new CommandGroup("backup", "Check the automatic backups, and manage the recovery key.");
    backup.add("check", BackupCheckCommand::new);
    backup.add("create", BackupCreateCommand::new);
    backup.add("new-key", BackupNewKeyCommand::new);
    return backup;
  }

  private CommandGroup request() {
    CommandGroup request = new CommandGroup("request", "Sign copy requests for Kafka.");
    request.add("sign", () -> new RequestSignCommand(InstantSource.system()));
    return request;
  }

  private CommandGroup account() {
    CommandGroup account = new CommandGroup("account", "Manage accounts and their access keys.");
    account.add("create", AccountCreateCommand::new);
    account.add("list", AccountListCommand::new);
    account.add(
        "usage",
        ResourceCommandGroups::usage,
        "Show stored bytes and quotas. Administrators see all accounts.");
    account.add("quota", AccountQuotaCommand::new);
    account.add("key-create", AccessKeyCreateCommand::new);
    account.add("key-rotate", AccessKeyRotateCommand::new);
    account.add("key-enable", AccessKeyChangeCommand.Enable::new);
    account.add("key-disable", AccessKeyChangeCommand.Disable::new);
    account.add("key-delete", AccessKeyChangeCommand.Delete::new);
    return account;
  }

  private CommandGroup notifications() {
    CommandGroup notify =
        listGroup(
            "notify",
            "Get messages in a chat.",
            ListCommandDefinition.webhooks(),
            "List the URLs.");
    notify.add("add", NotifyAddCommand::new);
    notify.add(
        "test",
        () ->
            new NotifyTestOrRemoveCommand(
                TEST_WEBHOOK,
                id -> id + " has accepted the message; check that your chat shows it"),
        "Send a test message.");
    notify.add(
        "remove",
        () -> new NotifyTestOrRemoveCommand(REMOVE_WEBHOOK, id -> "removed " + id),
        "Remove a URL.");
    return notify;
  }

  private CommandGroup resourceGroup() {
    CommandGroup resourceGroup =
        new CommandGroup("resource-group", "Group images, snapshots and keys.");
    resourceGroup.add("create", ResourceGroupCreateCommand::new);
    resourceGroup.add(
        "list",
        () -> ResourceCommandGroups.list(ListCommandDefinition.resourceGroups()),
        "List resource groups.");
    resourceGroup.add("delete", ResourceGroupDeleteCommand::new);
    return resourceGroup;
  }

  private CommandGroup listGroup(
      String name,
      String description,
      ListCommandDefinition<?, ?> definition,
      String listDescription) {
    CommandGroup group = new CommandGroup(name, description);
    group.add("list", () -> ResourceCommandGroups.list(definition), listDescription);
    return group;
  }
}
