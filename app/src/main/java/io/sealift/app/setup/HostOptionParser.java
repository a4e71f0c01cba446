package io.sealift.app.setup;

import io.sealift.client.report.CommandFailure;
import io.sealift.runtime.config.IpLiterals;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Parses and validates {@code --host} options: a single host, or a role's hosts as {@code
 * NAME=HOST,HOST}.
 */
public final class HostOptionParser {
  private static final Pattern HOST_NAME =
      Pattern.compile("(?![0-9.]+$)[A-Za-z0-9]([A-Za-z0-9._-]{0,251}[A-Za-z0-9])?");

  private HostOptionParser() {}

  /**
   * Parses {@code NAME=HOST,HOST} options into the hosts of each role name.
   *
   * @throws CommandFailure if an option has another form, or names an unknown role
   */
  static Map<String, Set<String>> parseRoleHosts(
      Collection<String> options, Collection<String> roleNames) throws CommandFailure {
    Map<String, Set<String>> hosts = new TreeMap<>();
    for (String option : options) {
      int separatorIndex = option.indexOf('=');
      if (separatorIndex < 1) {
        throw usageError("must be NAME=HOST,HOST, not '%s'".formatted(option));
      }
      String roleName = option.substring(0, separatorIndex);
      if (!roleNames.contains(roleName)) {
        throw usageError(
            "unknown role \"%s\"; there are: %s".formatted(roleName, String.join(", ", roleNames)));
      }
      for (String host : Arrays.asList(option.substring(separatorIndex + 1).split(",", -1))) {
        hosts.computeIfAbsent(roleName, key -> new TreeSet<>()).add(parseHost(host, roleName));
      }
    }
    return hosts;
  }

  /**
   * Validates a host name or IP address for the role {@code roleName}, and normalizes it to the
   * form used in certificates.
   *
   * @throws CommandFailure with {@code USAGE} if the text is neither a host name nor an address
   */
  public static String parseHost(String text, String roleName) throws CommandFailure {
    String host = text.replaceFirst("^\\[(.*:.*)]$", "$1");
    return HOST_NAME.matcher(host).matches()
        ? host
        : IpLiterals.parse(text)
            .map(InetAddress::getHostAddress)
            .orElseThrow(() -> notAHost(host, roleName));
  }

  /**
   * Validates and normalizes the head office's {@code --host}. A name that does not resolve yet
   * causes only a message to {@code messages}, because the local services do not need it.
   *
   * @throws CommandFailure with {@code USAGE} for a malformed host or a wildcard address
   */
  public static String parseServerHost(String text, Consumer<String> messages)
      throws CommandFailure {
    String host = parseHost(text, "this machine");
    InetSocketAddress address = new InetSocketAddress(host, 0);
    if (address.isUnresolved()) {
      messages.accept(
          "This machine cannot find %s. Other sites and users need that name in DNS."
              .formatted(host));
    } else if (address.getAddress().isAnyLocalAddress()) {
      throw usageError("give the address that other sites connect to, not " + text);
    }
    return host;
  }

  private static CommandFailure notAHost(String host, String roleName) {
    return usageError("'%s' of %s is neither a host name nor an address".formatted(host, roleName));
  }

  private static CommandFailure usageError(String problem) {
    return CommandFailure.usage("--host: " + problem);
  }
}
