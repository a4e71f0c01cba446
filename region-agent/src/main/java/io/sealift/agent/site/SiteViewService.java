package io.sealift.agent.site;

import io.sealift.agent.envelope.CacheKey;
import io.sealift.agent.kms.EncryptionContext;
import io.sealift.agent.kms.Kms;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.kms.local.KeyDirectiveTracker;
import io.sealift.model.KeyRingId;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.StoreId;
import io.sealift.net.dial.AgentDialers;
import io.sealift.net.kafka.RecordHandler;
import io.sealift.protocol.message.AgentMessage.ViewApplied;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.protocol.message.SignedJournalPosition;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.schedule.Worker;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the site's view, so that the agent can serve its hosts without a coordinator. A new view
 * takes effect in memory first, so a full or hanging disk cannot delay the revocation of a right.
 * The agent reports to the coordinators whether the view is saved, because a restart goes back to
 * the saved one. Safe for use by many threads.
 */
public final class SiteViewService implements AutoCloseable {

  private static final Logger LOGGER = LoggerFactory.getLogger(SiteViewService.class);
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);
  private static final Duration SAVE_INTERVAL = Duration.ofMinutes(1);

  /**
   * The agent to which a saved view belongs: its name, store and addresses.
   *
   * @param directory contains only the files of the saved view
   */
  public record StateOwner(
      QualifiedAgentId name, StoreId store, Path directory, Supplier<AgentDialers> dialers) {}

  private final RoleRuntime runtime;
  private final StateOwner owner;
  private final HostAuthorizer authorizer;
  private final Kms kms;
  private final KeyDirectiveTracker keyDirectives;
  private final Consumer<ViewApplied> reporter;
  private final EncryptionContext context;
  private final CacheKeyLoader cacheKeyLoader;
  private final Worker timer;
  private final SiteViewListener listener;
  private final AtomicBoolean isSaveDue = new AtomicBoolean(true);

  private Optional<SavedViewFiles> files = Optional.empty();
  private Optional<SiteView> savedView = Optional.empty();
  private String lastWarning = "";
  private boolean closed;
  private volatile boolean hasSaveFailed;

  public SiteViewService(
      StateOwner owner,
      HostAuthorizer authorizer,
      Kms kms,
      KeyDirectiveTracker keyDirectives,
      Consumer<ViewApplied> reporter,
      RoleRuntime runtime) {
    this.runtime = runtime;
    this.timer = runtime.worker("site-view");
    this.owner = owner;
    this.authorizer = authorizer;
    this.kms = kms;
    this.keyDirectives = keyDirectives;
    this.reporter = reporter;
    this.context = EncryptionContext.ofState(owner.name().region(), owner.store());
    this.cacheKeyLoader = new CacheKeyLoader(owner.directory(), kms, context);
    this.listener = new SiteViewListener(authorizer, this::saveSoon);
  }

  /**
   * Loads the view that was saved on disk before the restart, which needs no Kafka, and starts
   * saving periodically. Decrypting the view needs the region's keys, so this method blocks during
   * an outage of Vault or the bucket.
   *
   * @return whether the agent now serves hosts
   */
  public boolean resume() throws InterruptedException {
    for (RetryLoop retries = new RetryLoop(runtime, Backoff.KEY_SERVICE); ; retries.pause()) {
      try {
        loadSavedView();
        break;
      } catch (KmsException e) {
        warnOnce("waiting for the region's keys", e);
      }
    }
    timer.repeat(SAVE_INTERVAL, SAVE_INTERVAL, this::saveSoon);
    timer.repeat(RETRY_INTERVAL, RETRY_INTERVAL, this::saveIfDue);
    return authorizer.view().isPresent();
  }

  /**
   * Loads the saved view and the saved estimate of the coordinators' clock. Ignores damaged files,
   * and throws only in an outage of the key service.
   */
  private synchronized void loadSavedView() throws KmsException {
    try {
      Optional<SavedViewFiles.StateKey> key = SavedViewFiles.readKey(owner.directory());
      if (key.isPresent()) {
        keyDirectives.assume(Optional.of(key.get().ringId()));
        SavedViewFiles openedFiles =
            switchTo(SavedViewFiles.open(owner.directory(), key.get(), kms, context));
        // Restore the saved coordinator time before the view, or expired access keys could be
        // accepted again.
        authorizer.timeEstimator().resume(openedFiles.readTime());
        savedView = openedFiles.readView();
        savedView.ifPresent(listener::restore);
        openedFiles.readPosition().ifPresent(listener::restore);
      }
    } catch (KmsException e) {
      if (e.isOutage()) {
        throw e;
      }
      keyDirectives.assume(Optional.empty());
      warnOnce("the saved view is ignored", e);
    } catch (IOException | MessageFormatException e) {
      warnOnce("the saved view is ignored", e);
    }
  }

  private SavedViewFiles switchTo(SavedViewFiles openedFiles) {
    files.ifPresent(SavedViewFiles::close);
    files = Optional.of(openedFiles);
    savedView = Optional.empty();
    keyDirectives.assume(Optional.of(openedFiles.ringId()));
    authorizer.setSigner(openedFiles.signer());
    return openedFiles;
  }

  /**
   * Starts reporting the applied view to the coordinators. Call it once they have accepted the
   * agent's store and key ring.
   */
  public void onJoined() {
    authorizer.markJoined();
    isSaveDue.set(true);
    saveIfDue();
  }

  /**
   * Whether all hosts are refused because the region has a {@code --max-offline} limit, and the
   * agent has not reached a coordinator yet. The agent must not report itself ready meanwhile,
   * because VMs would fail to start.
   */
  public boolean awaitsCoordinator() {
    return authorizer.awaitsCoordinator();
  }

  /**
   * Returns the newest signed position of the journal that this site has seen: that of the served
   * view, or a later one from a restored journal. Never waits.
   */
  public Optional<SignedJournalPosition> seenPosition() {
    return authorizer
        .announcedPosition()
        .map(position -> position.last().state())
        .or(() -> authorizer.view().map(view -> view.head().state()));
  }

  /**
   * Returns the handler for the records of the region's view topic. It updates the site's view, and
   * also passes each message to {@code observer}.
   */
  public RecordHandler listener(Consumer<SiteMessage> observer) {
    listener.observer = observer;
    return listener;
  }

  /**
   * Schedules a background task that saves the view and reports it to the coordinators. The report
   * also publishes the agent's current address for hosts.
   */
  public void saveSoon() {
    if (!isSaveDue.getAndSet(true)) {
      try {
        timer.execute(this::saveIfDue);
      } catch (RejectedExecutionException e) {
        LOGGER.atDebug().log("the view is not saved, because the agent stops");
      }
    }
  }

  /** Returns the key of the site's caches. Empty without a saved view. */
  public Optional<CacheKey> cacheKey() {
    return cacheKeyLoader.get();
  }

  private void saveIfDue() {
    boolean isReportDue = isSaveDue.getAndSet(false);
    if (isReportDue || hasSaveFailed) {
      // Send the report outside this object's lock, because sending may wait for Kafka.
      save(isReportDue).ifPresent(reporter);
    }
  }

  /**
   * Saves the view and the estimate of the coordinators' clock, and returns the report to send to
   * the coordinators, if any.
   *
   * @param isReportDue false if this call only retries a failed save; another failure is then not
   *     reported
   */
  private synchronized Optional<ViewApplied> save(boolean isReportDue) {
    hasSaveFailed = false;
    try {
      if (!closed && authorizer.hasJoined()) {
        createIfNeeded();
      }
      // If no saved view was loaded, save nothing until the agent has joined the cluster, because
      // the coordinators' time is unknown until then.
      if (closed || files.isEmpty() || (!authorizer.hasJoined() && savedView.isEmpty())) {
        return Optional.empty();
      }
      files.get().save(authorizer.timeEstimator().estimate());
      Optional<SiteView> view = authorizer.view();
      if (view.isPresent() && !view.equals(savedView)) {
        files.get().save(view.get());
        savedView = view;
      }
      files.get().save(authorizer.announcedPosition());
      lastWarning = "";
    } catch (IOException | KmsException e) {
      warnOnce("cannot save the site's view, trying again", e);
      hasSaveFailed = true;
    }
    if (authorizer.hasJoined() && (isReportDue || !hasSaveFailed)) {
      return files.map(this::buildReport);
    }
    return Optional.empty();
  }

  private void createIfNeeded() throws KmsException, IOException {
    if (files.isEmpty()) {
      // Try again to open the saved view, because the key ring may have moved into the bucket since
      // the agent started.
      loadSavedView();
    }
    Optional<KeyRingId> ringId = keyDirectives.ring().ringId();
    if (ringId.isPresent()
        && !ringId.equals(files.filter(SavedViewFiles::exists).map(SavedViewFiles::ringId))) {
      switchTo(SavedViewFiles.create(owner.directory(), ringId.get(), kms, context));
    }
  }

  private ViewApplied buildReport(SavedViewFiles viewFiles) {
    AgentDialers dialers = owner.dialers().get();
    return new ViewApplied(
        owner.name().agentId(),
        owner.name().region(),
        dialers.primaryEndpoint(),
        viewFiles.signer().verifier().encoded().get(0),
        savedView.map(view -> view.head().id()),
        authorizer.takeUsedKeys(),
        dialers.otherAddresses(),
        authorizer
            .view()
            .filter(view -> hasSaveFailed && !savedView.equals(Optional.of(view)))
            .map(view -> view.head().id()),
        Optional.of(listener.missingPages()));
  }

  private synchronized void warnOnce(String event, Exception problem) {
    if (!event.equals(lastWarning)) {
      lastWarning = event;
      LOGGER
          .atWarn()
          .addKeyValue("directory", owner.directory())
          .addKeyValue("reason", problem.getMessage())
          .log(event);
    }
  }

  /**
   * Stops the service, and saves its estimate of the coordinators' clock. Otherwise that estimate
   * could jump back at the next start, and make expired access keys valid again.
   */
  @Override
  public synchronized void close() {
    timer.close();
    var _ = save(false);
    closed = true;

    files.ifPresent(SavedViewFiles::close);
  }
}
