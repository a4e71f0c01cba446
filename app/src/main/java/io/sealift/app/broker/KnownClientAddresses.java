package io.sealift.app.broker;

import io.sealift.runtime.file.AtomicFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers in a file which Kafka user has connected from which IP address, so that a known client
 * can be recognized before its TLS handshake. Not thread-safe.
 */
final class KnownClientAddresses {
  private static final Logger LOGGER = LoggerFactory.getLogger(KnownClientAddresses.class);

  /**
   * The maximum number of remembered addresses. The limit is per Kafka user, so that a user with
   * many addresses cannot evict those of others.
   */
  private static final int PER_USER = 8;

  private final Path file;
  // The user of each address, the oldest entry first.
  private final Map<String, String> users = new LinkedHashMap<>();
  private String saved;

  KnownClientAddresses(Path file) throws IOException {
    this.file = file;
    this.saved = Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
    Pattern.compile("(.+)=(.+)").matcher(saved).results().forEach(m -> add(m.group(1), m.group(2)));
  }

  Optional<String> userOf(String address) {
    return Optional.ofNullable(users.get(address));
  }

  void add(String address, String user) {
    users.putIfAbsent(address, user);
    if (Collections.frequency(users.values(), user) > PER_USER) {
      users.values().remove(user);
    }
  }

  void save() {
    String text = users.entrySet().stream().map(line -> line + "\n").collect(Collectors.joining());
    try {
      if (!text.equals(saved)) {
        AtomicFile.writePrivate(file, text);
        saved = text;
      }
    } catch (IOException e) {
      LOGGER.atWarn().addKeyValue("reason", e.getMessage()).log("known addresses not saved");
    }
  }
}
