package io.sealift.operations.doctor;

import io.sealift.protocol.message.CheckResult;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.runtime.privilege.SymlinkSafeFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Removes secrets from text that leaves the machine. Sealift logs no secrets, but an error from a
 * library or a server may contain one. Secrets known to this machine are matched by value, and all
 * others by pattern. Thread-safe.
 */
public final class SecretRedactor {
  public static final String HIDDEN = "[hidden]";

  /**
   * The minimum length of a secret to redact. Redacting shorter values would also hide ordinary
   * words.
   */
  private static final int MIN_SECRET_LENGTH = 6;

  private static final int MAX_FILE_BYTES = 64 << 10;
  private static final String SECRET_WORDS =
      "secret|passw|passphrase|token|credential|signature|jaas|cookie|authorization|(?:api|private|keystore).?key|sealift_login";
  private static final Pattern SECRET_NAME = Pattern.compile("(?i)" + SECRET_WORDS);
  private static final Pattern FILE_SETTING_NAME = Pattern.compile("(?i).*(file|directory)");
  private static final Pattern URL_PASSWORD = Pattern.compile(":(?!//)(\\S+)@");

  /** Patterns that match secrets. Each match is hidden, except for its first capture group. */
  private static final List<Pattern> SECRET_PATTERNS =
      Stream.of(
              "(?s)()-----BEGIN [A-Z ]*PRIVATE KEY.*?(?:-----END [A-Z ]*-----|\\z)",
              // Hide all of a URL except its scheme and server, because webhook paths and download
              // queries are secrets.
              "(://)[^\\s\"]+(?=@)",
              "(?i)(https?://[^\\s/?\"]+[/?])[^\\s\"]+",
              "(\\b(?:Bearer|Basic) )[^\\s\"]+",
              "(?i)((?:" + SECRET_WORDS + ")[\\w-]{0,20}+(?<!file)(?:=|\": ?))(?:\"[^\"]*\"|\\S+)",
              "(?i)(\\b(?:x-[\\w-]{1,20}-token|cookie): )\\S+",
              // Matches Sealift's tokens and recovery keys, Vault tokens and AWS key ids.
              "()\\b(?:sl1\\.|slr1-|sealift(?:-session|-link|-login)?1\\.|hv[sbr]\\.|A[KS]IA)[^\\s\"]{12,}",
              // Matches access key secrets, tickets and generated passwords. Ids are too short to
              // match, and hiding a digest does little harm.
              "()(?<![\\w+/-])(?=[\\w+/-]{0,40}[A-Z])(?:[\\w+-][\\w+/-]{39,}+=*|/[\\w+/]{42}=)",
              "()[a-zA-Z0-9]{40,}")
          .map(Pattern::compile)
          .toList();

  /** The known secrets, the longest first, because one may contain another. */
  private final Set<String> knownSecrets =
      new ConcurrentSkipListSet<>(
          Comparator.comparingInt(String::length)
              .reversed()
              .thenComparing(Comparator.naturalOrder()));

  /**
   * Registers secrets to redact from these environment variables or settings. A value counts as a
   * secret if its name contains a word such as "password" or "token".
   */
  public void register(Map<?, ?> values) {
    values.forEach((key, value) -> {
      String name = String.valueOf(key);
      if (SECRET_NAME.matcher(name).find()) {
        if (FILE_SETTING_NAME.matcher(name).matches()) {
          register(Path.of(String.valueOf(value).replace("\0", "").strip()));
        } else {
          register(String.valueOf(value));
        }
      }
      URL_PASSWORD
          .matcher(String.valueOf(value))
          .results()
          .forEach(match -> register(match.group(1)));
    });
  }

  /**
   * Registers a file's content for redaction. The file holds one secret, or lines of the form
   * {@code name = secret}.
   */
  public void register(Path file) {
    try {
      if (Files.isRegularFile(file) && Files.size(file) <= MAX_FILE_BYTES) {
        new String(SymlinkSafeFile.readAllBytes(file), StandardCharsets.UTF_8)
            .lines()
            .forEach(line -> {
              register(line);
              register(line.substring(line.indexOf('=') + 1));
            });
      }
    } catch (IOException e) {
      // Skip an unreadable file. Its secrets are then redacted only if they match FORMS.
    }
  }

  public void register(String secret) {
    if (secret.strip().length() >= MIN_SECRET_LENGTH) {
      knownSecrets.add(secret.strip());
    }
  }

  /** Returns the text without secrets. */
  public String redact(String text) {
    String redacted = text;
    for (String secret : knownSecrets) {
      redacted = redacted.replace(secret, HIDDEN);
    }
    for (Pattern pattern : SECRET_PATTERNS) {
      redacted = pattern.matcher(redacted).replaceAll("$1" + HIDDEN);
    }
    return redacted;
  }

  public CheckResult redact(CheckResult result) {
    return new CheckResult(
        result.check(),
        result.verdict(),
        quote(result.text().text()),
        result.remedy().map(remedy -> quote(remedy.text())));
  }

  public UntrustedText quote(String text) {
    return new UntrustedText(redact(text));
  }
}
