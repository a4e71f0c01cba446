package io.sealift.system.compatibility;

import io.sealift.agent.config.RegionAgentConfig;
import io.sealift.agent.grant.SealedGrant;
import io.sealift.app.Sealift;
import io.sealift.app.broker.BrokerConfig;
import io.sealift.client.report.ExitCode;
import io.sealift.coordinator.CoordinatorSettings;
import io.sealift.coordinator.problem.ProblemCode;
import io.sealift.coordinator.state.cluster.ArchivedJobOrOperation;
import io.sealift.coordinator.state.cluster.CatalogEntry;
import io.sealift.protocol.message.KeyTestRequest;
import io.sealift.protocol.message.SegmentTransferHandshake;
import io.sealift.protocol.ticket.TransferTicket;
import io.sealift.protocol.view.HostApi;
import io.sealift.protocol.view.SiteImage;
import io.sealift.runtime.config.ConfigKey;
import io.sealift.runtime.json.StrictJson;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Finds the interfaces of this build. If their code moves, change this class, and no recording. */
final class ProgramSurface {
  private static final Path ROOT = Path.of("../..");

  /** Besides the answers of REST, commands print their nested records of these names, and maps. */
  private static final Pattern RESULT =
      Pattern.compile("Result|Checked|Entry|Joined|Link|Report|Saved|SetUp");

  private static final Pattern PRINTED =
      Pattern.compile("(commandOutput\\.result|result\\.put)\\([^;]+");
  private static final Pattern KEY = Pattern.compile("\"(\\w+)\",");

  private ProgramSurface() {}

  static Surface read() throws IOException, ClassNotFoundException {
    Surface surface = new Surface();
    command(surface, "sealift", Sealift.program(Map.of(), InputStream.nullInputStream()));
    for (Map.Entry<String, String> output :
        Map.of(
                "error", "cli.terminal.CommandOutput$ErrorFields",
                "sites behind", "cli.command.SiteSyncWaiter$LaggingSite",
                "sealift image import", "cli.command.image.ImportResult",
                "sealift disk", "cli.command.vm.VmDiskPrinter$Result")
            .entrySet()) {
      JsonShapes.WRITTEN.describe(
          surface, "json " + output.getKey(), Class.forName("io.sealift." + output.getValue()));
    }
    Stream.of(ExitCode.values())
        .forEach(code -> surface.add("exit codes", code + ":" + code.value()));
    JsonShapes.WRITTEN.describe(surface, "problem codes", ProblemCode.class);
    settings(surface, "settings coordinator", CoordinatorSettings.KEYS);
    settings(surface, "settings region-agent", RegionAgentConfig.KEYS);
    settings(surface, "settings kafka", BrokerConfig.KEYS);
    Path openApi =
        ROOT.resolve("coordinator/src/main/resources/io/sealift/coordinator/api/rest/openapi.json");
    new RestSurface(StrictJson.mapper().readTree(openApi.toFile()), surface).describe();
    messages(surface);
    return surface;
  }

  private static void command(Surface surface, String name, CommandLine command)
      throws IOException {
    surface.add(name);
    for (CommandLine.Model.OptionSpec option : command.getCommandSpec().options()) {
      for (String spelling : option.names()) {
        surface.add(
            name,
            option.arity().min() == 0 ? spelling : "",
            option.arity().max() > 0 ? spelling + ":value" : "");
      }
      surface.add(name, option.required() ? "!" + option.longestName() : "");
    }
    for (CommandLine.Model.PositionalParamSpec word :
        command.getCommandSpec().positionalParameters()) {
      String place = "argument" + word.index().min();
      surface.add(
          name,
          place,
          word.required() ? "!" + place : "",
          word.isMultiValue() ? place + "..." : "");
    }
    Object code = command.getCommandSpec().userObject();
    if (code != null) {
      output(surface, "json " + name, code.getClass().getNestHost());
    }
    for (Map.Entry<String, CommandLine> below : command.getSubcommands().entrySet()) {
      command(surface, name + " " + below.getKey(), below.getValue());
    }
  }

  private static void output(Surface surface, String part, Class<?> command) throws IOException {
    for (String module : List.of("cli", "app")) {
      Path source =
          ROOT.resolve(module + "/src/main/java/" + command.getName().replace('.', '/') + ".java");
      String code = Files.exists(source) ? Files.readString(source) : "";
      for (MatchResult printed : PRINTED.matcher(code).results().toList()) {
        KEY.matcher(printed.group()).results().forEach(key -> surface.add(part, key.group(1)));
        Stream.of(command.getDeclaredClasses())
            .filter(type -> RESULT.matcher(type.getSimpleName()).matches())
            .forEach(type -> JsonShapes.WRITTEN.describe(surface, part, type));
      }
    }
  }

  private static void settings(Surface surface, String part, List<ConfigKey<?>> keys) {
    keys.forEach(key -> surface.add(part, key.name(), key.isRequired() ? "!" + key.name() : ""));
  }

  private static void messages(Surface surface) {
    Map<String, Class<?>> types = new TreeMap<>(KeptMessages.FAMILIES);
    types.put("archive", ArchivedJobOrOperation.class);
    types.put("catalog-entry", CatalogEntry.class);
    types.put("site-image", SiteImage.class);
    types.put("ticket", TransferTicket.class);
    types.put("grant", SealedGrant.class);
    types.put("key-trial", KeyTestRequest.class);
    // 0.1.0 has recorded these two under the former names of their classes.
    types.put("host/alone", HostApi.OfflineStatus.class);
    types.put("host/image-choice", HostApi.ImageSelector.class);
    Stream.of(HostApi.class, SegmentTransferHandshake.class)
        .flatMap(api -> Stream.of(api.getClasses()))
        .filter(body -> body.isRecord() && !types.containsValue(body))
        .forEach(body -> types.put("host/" + StrictJson.nameOf(body), body));
    Map<String, JsonShapes> ofUsers =
        Map.of("copy-request", JsonShapes.READ, "job-event", JsonShapes.WRITTEN);
    types.forEach((name, type) ->
        ofUsers
            .getOrDefault(name, JsonShapes.READ_AND_WRITTEN)
            .describe(surface, "message " + name, type));
  }
}
