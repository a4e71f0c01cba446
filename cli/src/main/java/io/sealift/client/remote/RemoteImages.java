package io.sealift.client.remote;

import io.sealift.api.ImageApi;
import io.sealift.api.ImageJson;
import io.sealift.api.ImageStatus;
import io.sealift.api.ListFilter;
import io.sealift.api.TransferApi;
import io.sealift.api.VersionApi;
import io.sealift.api.VersionApi.ImageFound;
import io.sealift.api.VersionApi.ImageLookup;
import io.sealift.client.ApiClient;
import io.sealift.client.RestFailure;
import io.sealift.copy.FailureCode;
import io.sealift.copy.FailureException;
import io.sealift.copy.ImageId;
import io.sealift.schedule.Backoff;
import io.sealift.schedule.Retries;
import io.sealift.schedule.Schedule;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The images of one region that an access key may read, also while their copies run. Readers of an
 * image share its sessions and cached blocks. Safe for use by many threads.
 *
 * <p>Methods wait for a coordinator without a limit. They fail with {@code SOURCE_GONE} for an
 * unknown image, and with {@code TICKET_REFUSED} after any other refusal.
 */
public final class RemoteImages implements AutoCloseable {
  private static final long CACHE_BYTES = 128 << 20;

  /** An image without readers stays open for up to twice this time. */
  private static final Duration IDLE = Duration.ofMinutes(1);

  private static final int NOT_FOUND = 404;

  private static final class Opened {
    final ImageJson description;
    final ImageAccess access;
    final List<AgentBlocks> disks = new ArrayList<>();
    int readers;
    boolean wasUsed;

    Opened(ImageJson description, ImageAccess access) {
      this.description = description;
      this.access = access;
    }

    void close() {
      disks.forEach(AgentBlocks::close);
      access.lease().close();
    }
  }

  private final ApiClient client;
  private final String region;
  private final Predicate<ImageJson> chosen;
  private final Consumer<String> notes;
  private final BlockCache cache =
      new BlockCache(Math.min(CACHE_BYTES, Runtime.getRuntime().maxMemory() * 2 / 3));
  private final Map<ImageId, Opened> opened = new HashMap<>();
  private final Lock retrying = new ReentrantLock();
  private final AtomicReference<String> lastRefusal = new AtomicReference<>("");
  private final Schedule sweep = new Schedule("idle-images");

  /**
   * Opens nothing yet.
   *
   * @param chosen selects images by their descriptions. All others count as unknown
   * @param notes gets a line for people when reads wait, fail or change their region; on any thread
   */
  public RemoteImages(
      ApiClient client, String region, Predicate<ImageJson> chosen, Consumer<String> notes) {
    this.client = client.withTimeout(Backoff.REQUEST.longest());
    this.region = region;
    this.chosen = chosen.and(image -> image.region().value().equals(region));
    this.notes = notes;
    sweep.repeat(IDLE, IDLE, this::closeIdle);
  }

  /** Throws the refusal that each read of this image would get now. An outage is no refusal. */
  public static void requireReadable(ApiClient client, ImageJson image)
      throws IOException, InterruptedException {
    try {
      client.withTimeout(Duration.ZERO).call(TransferApi.CHECK_READ.of(image.imageId()));
    } catch (RestFailure e) {
      if (e.isDecision()) {
        throw e;
      }
    }
  }

  /**
   * Describes the images that are available or being copied, the newest first. Shared ones follow.
   */
  public List<ImageJson> list() throws FailureException {
    List<ImageJson> images = new ArrayList<>();
    ListFilter own = ListFilter.NONE.region(region);
    for (ListFilter filter : List.of(own, own.shared())) {
      get(() -> client.call(ImageApi.LIST_IMAGES, filter)).images().stream()
          .filter(chosen)
          .filter(RemoteImages::isReadable)
          .forEach(images::add);
    }
    return images;
  }

  private static boolean isReadable(ImageJson image) {
    return image
            .status()
            .isAnyOf(ImageStatus.AVAILABLE, ImageStatus.DAMAGED, ImageStatus.UNREACHABLE)
        || (image.status().isAnyOf(ImageStatus.WAITING, ImageStatus.CREATING)
            && image.sourceImageId().isPresent());
  }

  /**
   * Describes the image that a name such as {@code web:latest} or {@code ACCOUNT/web:7} means now.
   */
  public Optional<ImageJson> find(String reference) throws FailureException {
    ImageLookup lookup = new ImageLookup(Optional.of(reference), Optional.of(region));
    return ask(() -> client.call(VersionApi.LOOK_UP_IMAGE, lookup))
        .map(ImageFound::image)
        .filter(chosen);
  }

  /** Opens an image. The caller must close it. */
  public RemoteImage open(ImageId id) throws FailureException {
    synchronized (this) {
      Opened known = opened.get(id);
      if (known != null) {
        return share(known);
      }
    }
    ImageJson description =
        ask(() -> client.call(ImageApi.GET_IMAGE.of(id))).filter(chosen).orElseThrow(this::unknown);
    int disks = description.disks().size();
    if (disks == 0) {
      // A failed copy has no disks, but its source may be readable.
      disks = get(() -> client.call(TransferApi.CHECK_READ.of(id))).snapshotIds().size();
    }
    return add(id, description, disks);
  }

  private synchronized RemoteImage add(ImageId id, ImageJson description, int disks) {
    Opened image =
        opened.computeIfAbsent(
            id, any -> new Opened(description, new ImageAccess(client, description, notes)));
    while (image.disks.size() < disks) {
      image.disks.add(new AgentBlocks(image.access, image.disks.size(), cache));
    }
    return share(image);
  }

  private RemoteImage share(Opened image) {
    image.readers++;
    return new RemoteImage(image.description, List.copyOf(image.disks), () -> release(image));
  }

  private synchronized void release(Opened image) {
    image.readers--;
    image.wasUsed = true;
  }

  private synchronized void closeIdle() {
    for (Iterator<Opened> all = opened.values().iterator(); all.hasNext(); ) {
      Opened image = all.next();
      if (image.readers == 0 && !image.wasUsed) {
        image.close();
        all.remove();
      }
      image.wasUsed = false;
    }
  }

  // Hides the coordinator's reason, because it may name images that this server does not offer.
  private FailureException unknown() {
    return new FailureException(
        FailureCode.SOURCE_GONE, "this server has no such image in region " + region);
  }

  private interface Question<A> {
    A send() throws IOException, InterruptedException;
  }

  private <A> A get(Question<A> question) throws FailureException {
    return ask(question).orElseThrow(this::unknown);
  }

  private <A> Optional<A> ask(Question<A> question) throws FailureException {
    try {
      try {
        return askOnce(question);
      } catch (IOException e) {
        return askAfterOutage(question);
      }
    } catch (InterruptedException e) {
      throw RemoteDisk.interrupted(e);
    }
  }

  /** During an outage, only one caller retries. The others wait for it. */
  private <A> Optional<A> askAfterOutage(Question<A> question)
      throws FailureException, InterruptedException {
    retrying.lockInterruptibly();
    try {
      Retries retries = new Retries(Backoff.CONNECTION);
      while (true) {
        try {
          return askOnce(question);
        } catch (IOException e) {
          retries.pause();
        }
      }
    } finally {
      retrying.unlock();
    }
  }

  private <A> Optional<A> askOnce(Question<A> question)
      throws FailureException, IOException, InterruptedException {
    try {
      return Optional.of(question.send());
    } catch (RestFailure e) {
      if (e.isDecision() && e.status() == NOT_FOUND) {
        return Optional.empty();
      }
      if (!lastRefusal.getAndSet(e.reason()).equals(e.reason())) {
        notes.accept("warning: " + e.reason());
      }
      if (e.isDecision()) {
        throw new FailureException(FailureCode.TICKET_REFUSED, e.reason(), e);
      }
      throw e;
    }
  }

  @Override
  public void close() {
    sweep.close();
    synchronized (this) {
      opened.values().forEach(Opened::close);
      opened.clear();
    }
  }
}
