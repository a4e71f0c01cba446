package io.sealift.operations.audit;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.ObjectWriter;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.sealift.model.IdSource;
import io.sealift.protocol.audit.AuditEntry;
import io.sealift.protocol.audit.AuditEntry.Outcome;
import io.sealift.runtime.json.StrictJson;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.schedule.Worker;
import io.sealift.runtime.telemetry.MetricNames;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the audit log of one process. Accepted actions go into one file and refused ones into
 * another, so that neither can push out the other. {@link AuditRateLimiter} limits both for each
 * account. Accepted actions above the limit go into a third file. If a record cannot be written, it
 * goes into the application log as an error, and the action continues. The reason is in {@code
 * docs/dev/design/security.md}. Safe for use by many threads.
 */
public final class AuditTrail implements AutoCloseable {
  /** The logger for records if there is no audit file. */
  public static final String LOGGER_NAME = "sealift.audit";

  /**
   * The longest line, in bytes. A longer audit record drops some of its resource ids, and states
   * how many it dropped.
   */
  static final int MAX_LINE_BYTES = 4 << 10;

  private static final Logger LOGGER = LoggerFactory.getLogger(AuditTrail.class);
  private static final Logger AUDIT_LOGGER = LoggerFactory.getLogger(LOGGER_NAME);
  // Escapes control and non-ASCII characters, such as bidirectional marks and homoglyphs, so that
  // each line is printable ASCII.
  private static final ObjectWriter JSON =
      StrictJson.mapper().writerFor(AuditRecord.class).with(JsonWriteFeature.ESCAPE_NON_ASCII);
  private static final String DELETE = "\u007f";
  private static final String ESCAPED_DELETE = "\\u007f";
  private static final int INITIAL_MAX_IDS = 64;

  /**
   * The destinations of the records.
   *
   * @param surplus receives the accepted actions that exceed an account's audit rate limit
   */
  public record Destinations(
      AuditDestination accepted, AuditDestination refused, AuditDestination surplus) {
    public Destinations(AuditDestination destination) {
      this(destination, destination, destination);
    }
  }

  private final Destinations destinations;
  private final String recordedBy;
  private final Counter failures;
  private final IdSource ids;
  private final InstantSource clock;
  private final AuditRateLimiter rateLimiter = new AuditRateLimiter();
  private Optional<Worker> timer = Optional.empty();

  /**
   * Creates an audit log on these destinations. Unlike {@link #open}, starts no timer for
   * summaries.
   *
   * @param recordedBy the coordinator or agent that writes the records
   */
  public AuditTrail(
      Destinations destinations,
      String recordedBy,
      MeterRegistry meters,
      IdSource ids,
      InstantSource clock) {
    this.destinations = destinations;
    this.recordedBy = recordedBy;
    this.failures = meters.counter(MetricNames.AUDIT_FAILURES);
    this.ids = ids;
    this.clock = clock;
  }

  /**
   * Opens the audit log, and starts a timer. Every minute, the timer writes the counts of the
   * actions that exceeded the rate limit for audit records.
   *
   * @throws IOException if a file cannot be written, for a reason other than a read-only or full
   *     disk
   */
  public static AuditTrail open(
      AuditSettings settings, String recordedBy, MeterRegistry meters, RoleRuntime runtime)
      throws IOException {
    AuditTrail trail =
        new AuditTrail(openDestinations(settings), recordedBy, meters, runtime.ids(), runtime);
    Worker timer = runtime.worker("audit");
    trail.timer = Optional.of(timer);
    timer.repeat(Duration.ofMinutes(1), Duration.ofMinutes(1), trail::writeSummaries);
    return trail;
  }

  private static Destinations openDestinations(AuditSettings settings) throws IOException {
    if (settings.file().isEmpty()) {
      return new Destinations(
          line -> AUDIT_LOGGER.atInfo().addKeyValue("audit", line).log("audit record"));
    }
    List<Path> files = AuditSettings.files(settings.file().get());
    List<AuditDestination> opened = new ArrayList<>();
    try {
      for (Path file : files) {
        opened.add(openFile(file, settings));
      }
      return new Destinations(opened.get(0), opened.get(1), opened.get(2));
    } finally {
      if (opened.size() < files.size()) {
        opened.forEach(AuditDestination::close);
      }
    }
  }

  private static AuditDestination openFile(Path file, AuditSettings settings) throws IOException {
    try {
      AuditFile opened = AuditFile.open(file, settings.size().bytes(), settings.maxRotatedFiles());
      // A flood fills the other two files. A short disk must not cost the history of accepted
      // actions.
      return settings.file().equals(Optional.of(file)) ? opened : opened.yieldingSpace();
    } catch (IOException e) {
      throw new IOException(
          "log.audit-file: cannot write %s: %s".formatted(file, e.getMessage()), e);
    }
  }

  /**
   * Records one action. If its account has exceeded its limit of audit records per minute, a
   * refused action is only counted, and an accepted one goes into a separate file.
   */
  public synchronized void record(AuditEntry entry) {
    boolean isAccepted = entry.outcome() == Outcome.ACCEPTED;
    if (rateLimiter.tryAcquire(entry, clock.instant())) {
      write(isAccepted ? destinations.accepted() : destinations.refused(), entry);
    } else if (isAccepted) {
      write(destinations.surplus(), entry);
    }
  }

  synchronized void writeSummaries() {
    for (AuditEntry summary : rateLimiter.drainSummaries()) {
      boolean isAccepted = summary.outcome() == Outcome.ACCEPTED;
      write(isAccepted ? destinations.accepted() : destinations.refused(), summary);
    }
  }

  private void write(AuditDestination destination, AuditEntry entry) {
    String line = formatLine(entry);
    try {
      destination.append(line);
    } catch (IOException e) {
      failures.increment();
      LOGGER
          .atError()
          .addKeyValue("reason", e.toString())
          .addKeyValue("audit", line)
          .log("audit record not written to its file");
    }
  }

  private String formatLine(AuditEntry entry) {
    AuditRecord auditRecord = new AuditRecord(clock.instant(), ids.next(), recordedBy, entry);
    String line = toJson(auditRecord);
    for (int maxIds = INITIAL_MAX_IDS; line.length() > MAX_LINE_BYTES && maxIds > 0; maxIds /= 2) {
      line = toJson(auditRecord.truncated(maxIds / 2));
    }
    return line;
  }

  private static String toJson(AuditRecord auditRecord) {
    try {
      return JSON.writeValueAsString(auditRecord).replace(DELETE, ESCAPED_DELETE);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("cannot write an audit record as JSON", e);
    }
  }

  @Override
  public void close() {
    timer.ifPresent(Worker::close);
    writeSummaries();
    destinations.accepted().close();
    destinations.refused().close();
    destinations.surplus().close();
  }
}
