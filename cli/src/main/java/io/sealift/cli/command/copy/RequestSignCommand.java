package io.sealift.cli.command.copy;

import io.sealift.cli.argument.PathConverter;
import io.sealift.cli.command.ClientOptions;
import io.sealift.cli.command.Subcommand;
import io.sealift.client.report.CommandFailure;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.message.CancelRequest;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.protocol.message.PartiallyParsedRequest;
import io.sealift.runtime.json.StrictJson;
import io.sealift.runtime.privilege.SymlinkSafeFile;
import io.sealift.security.signature.AccessKey;
import io.sealift.security.signature.KafkaRecordSignature;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code request sign}: signs a copy request for Kafka's console producer. The output is one line,
 * {@code headers TAB value}, for {@code --property parse.headers=true}.
 */
@Command(
    name = "sign",
    description =
        "Sign a copy request or a cancel for Kafka: prints 'headers TAB value' for"
            + " kafka-console-producer's parse.headers=true.")
public final class RequestSignCommand extends Subcommand {
  /** The result that the command prints with {@code --json}. */
  private record Result(String topic, String key, Map<String, String> headers, String value) {}

  private static final int MAX_BYTES = 1 << 20;

  private final InstantSource clock;

  @Parameters(
      paramLabel = "FILE",
      arity = "0..1",
      description = "JSON of the request; standard input by default.",
      converter = PathConverter.Unrestricted.class)
  private @Nullable Path file;

  @Option(
      names = "--with-key",
      description = "Print 'headers TAB key TAB value', for parse.key=true as well.")
  private boolean withKey;

  @Option(
      names = "--headers-only",
      description = "Print only the headers. Send the value unchanged, byte for byte.")
  private boolean headersOnly;

  @Option(
      names = "--topic",
      defaultValue = Topics.DEFAULT_PREFIX + "copy-requests",
      description =
          "Topic of the request, as REQUEST_TOPIC in client.env; ${DEFAULT-VALUE} by default.")
  private String topic = Topics.DEFAULT.copyRequests();

  @Mixin private ClientOptions options = new ClientOptions();

  public RequestSignCommand(InstantSource clock) {
    this.clock = clock;
  }

  @Override
  protected void run() throws IOException, InterruptedException, CommandFailure {
    AccessKey key = options.accessKey(environment());
    byte[] json = readRequest();
    String recordKey = validateAndGetRecordKey(json);
    byte[] value = headersOnly ? json : oneLine(json);
    String date = clock.instant().truncatedTo(ChronoUnit.SECONDS).toString();
    String signature = KafkaRecordSignature.sign(key.secret(), topic, key.id(), date, value);
    Map<String, String> fields = new LinkedHashMap<>();
    fields.put(KafkaRecordSignature.ACCESS_KEY_ID, key.id());
    fields.put(KafkaRecordSignature.DATE, date);
    fields.put(KafkaRecordSignature.SIGNATURE, signature);
    String headers =
        fields.entrySet().stream()
            .map(field -> field.getKey() + ":" + field.getValue())
            .collect(Collectors.joining(","));
    String text = new String(value, StandardCharsets.UTF_8);
    commandOutput.result(new Result(topic, recordKey, fields, text));
    if (!commandOutput.asJson()) {
      String line = withKey ? headers + "\t" + recordKey + "\t" + text : headers + "\t" + text;
      spec().commandLine().getOut().println(headersOnly ? headers : line);
      spec().commandLine().getOut().flush();
    }
  }

  private byte[] readRequest() throws IOException, CommandFailure {
    byte[] json;
    if (file == null) {
      json = readInput(MAX_BYTES + 1);
    } else {
      try (InputStream stream = SymlinkSafeFile.newInputStream(file)) {
        json = stream.readNBytes(MAX_BYTES + 1);
      }
    }
    if (json.length > MAX_BYTES) {
      throw CommandFailure.refused("request: is larger than 1 MiB");
    }
    return json;
  }

  /**
   * Validates the request's JSON, and returns the key for its Kafka record: the request token of a
   * copy request, or the id that a cancel request names.
   */
  private static String validateAndGetRecordKey(byte[] json) throws CommandFailure {
    try {
      Optional<CancelRequest> cancel = PartiallyParsedRequest.parseCancel(json);
      return cancel.isPresent()
          ? cancel.get().cancel().value()
          : JsonMessageCodec.of(CopyRequest.class).decode(json).requestToken();
    } catch (MessageFormatException e) {
      throw CommandFailure.refused("request: " + e.getMessage(), e);
    }
  }

  // Reformats the JSON as one line, because kafka-console-producer sends each line as a record.
  private static byte[] oneLine(byte[] json) throws IOException {
    return StrictJson.mapper().writeValueAsBytes(StrictJson.mapper().readTree(json));
  }
}
