package io.sealift.agent.site;

import io.sealift.net.kafka.RecordHandler;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.protocol.view.ViewMessage.ViewHead;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assembles the site's view from the records of the region's view topic, and hands each complete
 * view to the {@link HostAuthorizer}. If Kafka loses the topic, the last view stays in use.
 */
final class SiteViewListener implements RecordHandler {

  private static final Logger LOGGER = LoggerFactory.getLogger(SiteViewListener.class);

  private final JsonMessageCodec<SiteMessage> codec = JsonMessageCodec.lenient(SiteMessage.class);
  private final SiteViewAssembler assembler = new SiteViewAssembler();
  private final HostAuthorizer authorizer;
  private final Runnable requestReport;
  private boolean isCaughtUp;
  volatile Consumer<SiteMessage> observer = message -> {};

  /**
   * Creates a listener that gives each new view to {@code authorizer} and then runs {@code
   * requestReport}, which must not block.
   */
  SiteViewListener(HostAuthorizer authorizer, Runnable requestReport) {
    this.authorizer = authorizer;
    this.requestReport = requestReport;
  }

  synchronized void restore(SiteView saved) {
    assembler.restore(saved);
    assembler.view().ifPresent(authorizer::setView);
  }

  synchronized void restore(AnnouncedPosition saved) {
    assembler.restore(saved);
    authorizer.setAnnouncedPosition(assembler.announcedPosition());
  }

  @Override
  public synchronized void handle(ConsumerRecord<String, byte[]> record) {
    try {
      SiteMessage message = codec.decode(Objects.requireNonNullElse(record.value(), new byte[0]));
      assembler.add(message);
      observer.accept(message);
    } catch (MessageFormatException e) {
      LOGGER.atWarn().addKeyValue("reason", e.getMessage()).log("part of the view skipped");
    }
    // Apply a view only after reading the topic to its end, because earlier records may describe a
    // stale view that compaction has not removed yet.
    if (isCaughtUp) {
      apply(String.valueOf(record.key()).endsWith(ViewHead.KEY));
    }
  }

  @Override
  public synchronized void onCaughtUp() {
    isCaughtUp = true;
    apply(true);
    authorizer.markCaughtUp();
  }

  /**
   * Returns the pages that the coordinator must send again. Empty until the topic is read to its
   * end.
   */
  synchronized List<Integer> missingPages() {
    return isCaughtUp ? assembler.missingPages() : List.of();
  }

  private void apply(boolean isAfterHead) {
    Optional<SiteView> view = assembler.assemble();
    if (!view.equals(authorizer.view())) {
      view.ifPresent(authorizer::setView);
      requestReport.run();
    } else if (isAfterHead && !missingPages().isEmpty()) {
      requestReport.run();
    }
    if (!assembler.announcedPosition().equals(authorizer.announcedPosition())) {
      authorizer.setAnnouncedPosition(assembler.announcedPosition());
      requestReport.run();
    }
  }
}
