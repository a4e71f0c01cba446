package io.sealift.site.standalone;

import io.sealift.config.ConfigException;
import io.sealift.file.AtomicFile;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/**
 * The {@link StoreAndKeySettings} that a cluster in one process remembers in a region's directory.
 */
public record SavedRegion(Path directory) {
  private Path file() {
    return directory.resolve("settings.properties");
  }

  private Path credentials() {
    return directory.resolve(StoreChange.CREDENTIALS_FILE).toAbsolutePath();
  }

  /** The files, which may not exist. */
  public List<Path> files() {
    return List.of(credentials(), file());
  }

  private Map<String, String> texts() throws IOException {
    Map<String, String> texts = new TreeMap<>();
    if (Files.exists(file())) {
      Properties saved = new Properties();
      saved.load(new StringReader(Files.readString(file())));
      saved.forEach((name, value) -> texts.put(name.toString(), value.toString()));
    }
    if (texts.containsKey(StoreAndKeySettings.URL) && Files.exists(credentials())) {
      texts.putIfAbsent(StoreAndKeySettings.CREDENTIALS, credentials().toString());
    }
    return texts;
  }

  /** Without a file, the region has a directory and a local key ring. */
  public StoreAndKeySettings read() throws IOException {
    try {
      return new StoreAndKeySettings(texts());
    } catch (ConfigException e) {
      throw new IOException("%s: %s".formatted(file(), String.join("; ", e.problems())), e);
    }
  }

  /** Saves nothing yet. */
  public StoreChange change(Map<String, String> given, Map<String, String> environment)
      throws IOException, ConfigException {
    return StoreChange.of(texts(), given, environment, credentials());
  }

  void save(StoreChange change) throws IOException {
    if (change.credentials().isPresent()) {
      AtomicFile.writePrivate(credentials(), change.credentials().get());
    }
    Properties all = new Properties();
    all.putAll(change.settings());
    // The cluster's directory can move.
    all.remove(StoreAndKeySettings.CREDENTIALS, credentials().toString());
    StringWriter text = new StringWriter();
    all.store(text, "From --store and --set of 'sealift up'");
    AtomicFile.writePrivate(file(), text.toString());
  }
}
