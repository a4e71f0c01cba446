package io.sealift.system.documentation;

import io.sealift.runtime.config.ConfigKey;
import java.util.List;

/** Writes the reference page of declared settings in Markdown. */
public final class ConfigReference {
  private static final String INTRODUCTION =
      """
      # Configuration

      <!-- Generated from the declarations in the code; do not edit. -->

      Coordinators and agents read their settings from a file and from environment variables. Variables take precedence.

      - The file is a Java properties file in UTF-8: `key = value`. `#` starts a comment.
      - The variable of `agent.slots` is `SEALIFT_AGENT_SLOTS`. Dots and hyphens become underscores.
      - You can put the value of any setting into its own file. `<key>.file` names that file.
      - Keep a secret in such a file or in its variable. If the configuration file contains one, keep that file private.

      A process does not start with an unknown or repeated key, or with a value out of range. The same holds for unknown
      variables that begin like its own settings (`SEALIFT_AGENT_`). It prints all problems together.

      Durations and sizes need a unit: `ms`, `s`, `m`, `h`, `d`; `B`, `KiB`, `MiB`, `GiB`, `TiB`. Commas separate the entries
      of a list.

      A default applies if neither the file nor a variable has the key. The files that `server init` and `join` write override
      some defaults: they listen on `0.0.0.0`, and give the agent [fixed ports](../guides/sites.md#ports).
      """;

  private ConfigReference() {}

  public static String page(String... sections) {
    return INTRODUCTION + "\n" + String.join("\n", sections);
  }

  public static String section(String role, String purpose, List<ConfigKey<?>> declared) {
    return "## %s\n\n%s\n\n%s".formatted(role, purpose, table(declared));
  }

  /** Returns a Markdown table of the settings, in the order of their declaration. */
  public static String table(List<ConfigKey<?>> declared) {
    StringBuilder page =
        new StringBuilder("| key | form | default | meaning |\n|---|---|---|---|\n");
    for (ConfigKey<?> key : declared) {
      page.append(
          "| `%s` | %s | %s | %s |\n"
              .formatted(
                  key.name(),
                  cell(key.type().syntax()),
                  key.defaultText()
                      .map(text -> "`" + cell(text) + "`")
                      .orElse(key.isRequired() ? "required" : "none"),
                  cell(key.description())));
    }
    return page.toString();
  }

  private static String cell(String text) {
    return text.replace("|", "\\|").replace("\n", " ");
  }
}
