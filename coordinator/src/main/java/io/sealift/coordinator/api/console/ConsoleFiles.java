package io.sealift.coordinator.api.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sealift.runtime.file.ClasspathResources;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * All files of the console and of its libraries. They are read once, and the server can serve no
 * other files.
 */
final class ConsoleFiles {
  static final String INDEX_PAGE = "index.html";

  static final List<String> CONSOLE_FILES =
      List.of(
          INDEX_PAGE,
          "icon.svg",
          "style.css",
          "main.js",
          "pages.js",
          "frame.js",
          "signin.js",
          "api.js",
          "address.js",
          "format.js",
          "html.js",
          "texts.js",
          "accounts/accounts.js",
          "accounts/notifications.js",
          "accounts/scope.js",
          "audit/audit.js",
          "copy/check.js",
          "copy/copy.js",
          "copy/options.js",
          "copy/request.js",
          "copy/targets.js",
          "images/columns.js",
          "images/copies.js",
          "images/facts.js",
          "images/heading.js",
          "images/holds.js",
          "images/image.js",
          "images/images.js",
          "images/remove.js",
          "images/sharing.js",
          "images/tags.js",
          "import/button.js",
          "import/command.js",
          "jobs/cancel.js",
          "jobs/chart.js",
          "jobs/job.js",
          "jobs/jobs.js",
          "jobs/limits.js",
          "jobs/operations.js",
          "jobs/past.js",
          "jobs/summary.js",
          "jobs/target.js",
          "keys/dialogs.js",
          "keys/keys.js",
          "keys/names.js",
          "keys/usage.js",
          "overview/overview.js",
          "overview/restore.js",
          "overview/sites.js",
          "parts/basics.js",
          "parts/dialog.js",
          "parts/filters.js",
          "parts/links.js",
          "parts/menu.js",
          "parts/polled.js",
          "parts/problems.js",
          "parts/program.js",
          "parts/table.js",
          "parts/watched.js",
          "regions/add.js",
          "regions/backups.js",
          "regions/logs.js",
          "regions/facts.js",
          "regions/links.js",
          "regions/region.js",
          "regions/regions.js",
          "regions/scrub.js",
          "regions/stores.js",
          "regions/settings.js",
          "regions/usage.js",
          "remedies/buttons.js",
          "remedies/remedy.js",
          "snapshots/createimage.js",
          "snapshots/retention.js",
          "snapshots/snapshots.js",
          "use/dialog.js",
          "use/recipes.js",
          "versions/actions.js",
          "versions/columns.js",
          "versions/facts.js",
          "versions/name.js",
          "versions/hosts.js",
          "versions/rule.js",
          "versions/table.js");

  /**
   * The script of a demo page that shows all UI components of the console. Only the class path of
   * tests contains it.
   */
  private static final String DESIGN_SCRIPT = "design.js";

  private static final String RESOURCE_DIRECTORY = "/io/sealift/coordinator/console/";
  private static final String MODULE_PRELOAD_LINK = "<link rel=\"modulepreload\" href=\"%s\">";

  /** The uPlot chart library. It is a classic script, while all other scripts are ES modules. */
  private static final String UPLOT_SCRIPT = "lib/uplot.js";

  private static final String PREACT = "/META-INF/resources/webjars/preact/10.26.4/";
  private static final String HTM = "/META-INF/resources/_static/htm/3.1.1/";
  private static final String UPLOT = "/META-INF/resources/webjars/uplot/1.6.30/";

  /** Maps the URL path of each JavaScript library to its class path resource. */
  private static final Map<String, String> LIBRARIES =
      Map.of(
          "lib/preact.js",
          PREACT + "dist/preact.module.js",
          "lib/hooks.js",
          PREACT + "hooks/dist/hooks.module.js",
          "lib/htm.js",
          HTM + "dist/htm.module.js",
          UPLOT_SCRIPT,
          UPLOT + "dist/uPlot.iife.min.js",
          "lib/uplot.css",
          UPLOT + "dist/uPlot.min.css");

  private static final Map<String, String> MEDIA_TYPES =
      Map.of(
          "html", "text/html; charset=utf-8",
          "css", "text/css; charset=utf-8",
          "js", "text/javascript; charset=utf-8",
          "svg", "image/svg+xml");

  private final Map<String, ConsoleFile> files = new LinkedHashMap<>();

  ConsoleFiles() {
    CONSOLE_FILES.forEach(name -> add(name, readConsoleFile(name)));
    LIBRARIES.forEach((name, resource) -> add(name, rewriteLibrary(read(resource))));
    if (ConsoleFiles.class.getResource(RESOURCE_DIRECTORY + DESIGN_SCRIPT) != null) {
      add(DESIGN_SCRIPT, readConsoleFile(DESIGN_SCRIPT));
    }
  }

  private static byte[] readConsoleFile(String name) {
    byte[] content = read(RESOURCE_DIRECTORY + name);
    return name.equals(INDEX_PAGE) ? withModulePreloads(content) : content;
  }

  // Adds modulepreload links to the HTML page, so that the browser requests all modules at once.
  // Otherwise, it requests a module only after it has read the one that imports it.
  private static byte[] withModulePreloads(byte[] page) {
    String links =
        Stream.concat(CONSOLE_FILES.stream(), LIBRARIES.keySet().stream().sorted())
            .filter(name -> name.endsWith(".js") && !name.equals(UPLOT_SCRIPT))
            .map(MODULE_PRELOAD_LINK::formatted)
            .collect(Collectors.joining("\n    "));
    return new String(page, UTF_8)
        .replace(MODULE_PRELOAD_LINK.formatted("main.js"), links)
        .getBytes(UTF_8);
  }

  private void add(String name, byte[] content) {
    String type = MEDIA_TYPES.get(name.substring(name.lastIndexOf('.') + 1));
    if (type == null) {
      throw new IllegalStateException("no media type is known of " + name);
    }
    files.put(name, ConsoleFile.of(type, content));
  }

  // Rewrites a library's import of "preact" to a relative URL, because browsers cannot resolve
  // package names. An import map could, but it would be an inline script, which the content
  // security policy forbids.
  private static byte[] rewriteLibrary(byte[] content) {
    return new String(content, UTF_8)
        .replace("from\"preact\"", "from\"./preact.js\"")
        .replaceAll("(?m)^//# sourceMappingURL=.*$", "")
        .getBytes(UTF_8);
  }

  private static byte[] read(String resource) {
    return ClasspathResources.bytes(ConsoleFiles.class, resource);
  }

  /** Finds a file by name. An empty name means the start page. */
  Optional<ConsoleFile> find(String name) {
    return Optional.ofNullable(files.get(name.isEmpty() ? INDEX_PAGE : name));
  }

  Map<String, ConsoleFile> all() {
    return Map.copyOf(files);
  }
}
