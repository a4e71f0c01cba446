package io.sealift.net.server;

import com.google.errorprone.annotations.concurrent.GuardedBy;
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
 * Remembers which client has authenticated from which IP address, so that a server can prefer known
 * clients to a flood before their TLS handshake. The addresses survive a restart in a file, which
 * the replicas of a role may share. Thread-safe.
 */
public final class KnownClientAddresses {
  private static final Logger LOGGER = LoggerFactory.getLogger(KnownClientAddresses.class);
  private static final String FILE_NAME = "known-addresses";
  private static final Pattern LINE = Pattern.compile("(?m)^([^=\\n]+)=(.+)$");
  private static final int MAX_ADDRESSES = 10_000;

  private final Optional<Path> file;
  private final int maxPerUser;

  // The user of each address, the oldest entry first.
  @GuardedBy("this")
  private final Map<String, String> userByAddress = new LinkedHashMap<>();

  @GuardedBy("this")
  private String lastContent = "";

  @GuardedBy("this")
  private boolean hasUnsavedAddresses;

  private KnownClientAddresses(Optional<Path> file, int maxPerUser) {
    this.file = file;
    this.maxPerUser = maxPerUser;
  }

  /**
   * Loads the file {@code known-addresses} in a role's directory. An unreadable file counts as
   * empty.
   *
   * @param maxPerUser how many addresses of one user are kept, so that a user with many addresses
   *     cannot evict those of others
   */
  public static KnownClientAddresses load(Path directory, int maxPerUser) {
    var addresses = new KnownClientAddresses(Optional.of(directory.resolve(FILE_NAME)), maxPerUser);
    addresses.sync();
    return addresses;
  }

  /** Returns an empty set that is never saved. */
  public static KnownClientAddresses inMemory() {
    return new KnownClientAddresses(Optional.empty(), MAX_ADDRESSES);
  }

  /** Returns the first user who has authenticated from this address. */
  public synchronized Optional<String> userOf(String address) {
    return Optional.ofNullable(userByAddress.get(address));
  }

  /** Records that a user has authenticated from an address. Does no I/O. */
  public synchronized void add(String address, String user) {
    hasUnsavedAddresses |= put(address, user);
  }

  private synchronized boolean put(String address, String user) {
    if (userByAddress.putIfAbsent(address, user) != null) {
      return false;
    }
    if (Collections.frequency(userByAddress.values(), user) > maxPerUser) {
      userByAddress.values().remove(user);
    } else if (userByAddress.size() > MAX_ADDRESSES) {
      userByAddress.remove(userByAddress.keySet().iterator().next());
    }
    return true;
  }

  /**
   * Reads the addresses that other replicas have saved, and saves the new ones of this process.
   * Blocks for file I/O. A failure is only logged, because the addresses matter only in a flood.
   */
  public void sync() {
    if (file.isEmpty()) {
      return;
    }
    try {
      Optional<String> newContent = merge(read(file.get()));
      if (newContent.isPresent()) {
        AtomicFile.writePrivate(file.get(), newContent.get());
      }
    } catch (IOException e) {
      LOGGER.atWarn().addKeyValue("reason", e.getMessage()).log("known addresses not saved");
    }
  }

  private static String read(Path path) {
    try {
      return Files.readString(path, StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      return ""; // The next new address replaces a missing or unreadable file.
    }
  }

  /** Adds the file's addresses, and returns its new content if this process has further ones. */
  private synchronized Optional<String> merge(String content) {
    if (!content.equals(lastContent)) {
      LINE.matcher(content).results().forEach(line -> put(line.group(1), line.group(2)));
      lastContent = content;
    }
    if (!hasUnsavedAddresses) {
      return Optional.empty();
    }
    hasUnsavedAddresses = false;
    lastContent =
        userByAddress.entrySet().stream().map(line -> line + "\n").collect(Collectors.joining());
    return Optional.of(lastContent);
  }
}
