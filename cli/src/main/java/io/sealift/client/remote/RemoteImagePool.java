package io.sealift.client.remote;

import io.sealift.client.ApiClient;
import io.sealift.client.RestFailure;
import io.sealift.client.report.UserMessages;
import io.sealift.client.site.SiteClient;
import io.sealift.client.site.SiteImageCatalog;
import io.sealift.client.site.SiteRequestRouter;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.ImageId;
import io.sealift.protocol.api.ImageApi;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.ListFilter;
import io.sealift.protocol.api.TransferApi;
import io.sealift.protocol.view.SiteImage;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.runtime.schedule.Worker;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

/**
 * The images of one region that an access key may read, including images that are still being
 * copied. Readers of an image share its sessions and cached blocks. Safe for use by many threads.
 *
 * <p>Methods wait for an answer without a limit. They fail with {@code SOURCE_GONE} for an unknown
 * image, and with {@code TICKET_REFUSED} after any other refusal.
 */
public final class RemoteImagePool implements AutoCloseable {
  private static final long CACHE_BYTES = 128 << 20;

  /**
   * The interval of the sweep that closes unused images. An image is closed one to two intervals
   * after its last reader leaves.
   */
  private static final Duration IDLE_SWEEP_INTERVAL = Duration.ofMinutes(1);

  /**
   * The timeout for requests to a coordinator, which is asked when the site does not know an image.
   * It is short, so that such a lookup fails within 5 seconds even if the head office is
   * unreachable.
   */
  static final Duration HEAD_OFFICE_TIMEOUT = Duration.ofSeconds(4);

  private static final class OpenImage {
    final ImageJson image;
    final ImageReadLease lease;
    final List<AgentBlockSource> disks = new ArrayList<>();
    int readerCount;
    boolean wasUsed;

    OpenImage(ImageJson image, ImageReadLease lease) {
      this.image = image;
      this.lease = lease;
    }

    void close() {
      disks.forEach(AgentBlockSource::close);
      lease.close();
    }
  }

  private final SiteRequestRouter sites;
  private final ApiClient client;
  private final String region;
  private final Predicate<ImageJson> imageFilter;
  private final UserMessages messages;
  private final BlockCache cache =
      new BlockCache(Math.min(CACHE_BYTES, Runtime.getRuntime().maxMemory() * 2 / 3));
  private final Map<ImageId, OpenImage> openImages = new HashMap<>();

  private final AtomicReference<String> lastRefusal = new AtomicReference<>("");
  private final Worker idleSweeper = SystemRuntime.INSTANCE.worker("idle-images");

  /**
   * Creates a pool that opens images on demand.
   *
   * @param imageFilter selects the images to offer; rejected images are reported as not found
   * @param messages receives a message when reads stall, fail or switch to another region; may be
   *     called on any thread
   */
  public RemoteImagePool(
      SiteRequestRouter sites,
      String region,
      Predicate<ImageJson> imageFilter,
      UserMessages messages) {
    this.sites = sites;
    this.client = sites.client();
    this.region = region;
    this.imageFilter = imageFilter.and(image -> image.region().value().equals(region));
    this.messages = messages;
    idleSweeper.repeat(IDLE_SWEEP_INTERVAL, IDLE_SWEEP_INTERVAL, this::closeIdle);
  }

  /**
   * Checks with the coordinator that the image may be read.
   *
   * @throws RestFailure if access is definitely refused; temporary refusals are ignored
   */
  public static void requireReadable(ApiClient client, ImageJson image)
      throws IOException, InterruptedException {
    try {
      client.withTimeout(Duration.ZERO).call(TransferApi.READ_IMAGE.of(image.imageId()));
    } catch (RestFailure e) {
      if (e.isFinalRefusal()) {
        throw e;
      }
    }
  }

  /**
   * Lists the region's readable images: the account's own, newest first, and then those shared by
   * other accounts.
   *
   * @throws FailureException with {@code TICKET_REFUSED} if access is denied, or {@code CANCELLED}
   *     on an interrupt
   */
  public List<ImageJson> list() throws FailureException {
    return askWithRetries(this::listAtSite, this::listAtHeadOffice)
        .orElseThrow(this::notFound)
        .stream()
        .filter(imageFilter)
        .filter(RemoteImagePool::isReadable)
        .toList();
  }

  private List<ImageJson> listAtSite(SiteClient site) throws IOException, InterruptedException {
    SiteImageCatalog catalog = site.list(Optional.empty());
    return catalog.images().stream()
        .map(SiteImage::image)
        .sorted(Comparator.comparing(image -> !image.owner().equals(catalog.account())))
        .toList();
  }

  private List<ImageJson> listAtHeadOffice() throws IOException, InterruptedException {
    List<ImageJson> images = new ArrayList<>();
    ListFilter regionFilter = ListFilter.NONE.region(region);
    for (ListFilter filter : List.of(regionFilter, regionFilter.shared())) {
      images.addAll(client.call(ImageApi.LIST_IMAGES, filter).images());
    }
    return images;
  }

  private static boolean isReadable(ImageJson image) {
    return EnumSet.of(ImageStatus.AVAILABLE, ImageStatus.DAMAGED, ImageStatus.UNREACHABLE)
            .contains(image.status())
        || (EnumSet.of(ImageStatus.WAITING, ImageStatus.CREATING).contains(image.status())
            && image.sourceImageId().isPresent());
  }

  /**
   * Opens an image. The caller must close it.
   *
   * @throws FailureException with {@code SOURCE_GONE} for an unknown image, {@code TICKET_REFUSED}
   *     if access is denied, or {@code CANCELLED} on an interrupt
   */
  public RemoteImage open(ImageId id) throws FailureException {
    synchronized (this) {
      OpenImage openImage = openImages.get(id);
      if (openImage != null) {
        return newHandle(openImage);
      }
    }
    ImageJson image =
        askWithRetries(
                site -> site.describe(id),
                () -> client.callWithin(HEAD_OFFICE_TIMEOUT, ImageApi.GET_IMAGE.of(id)))
            .filter(imageFilter)
            .orElseThrow(this::notFound);
    int diskCount = image.disks().size();
    if (diskCount == 0) {
      // An image whose copy has failed lists no disks, but may still be readable from the source
      // region. Request a download to learn the number of disks.
      diskCount =
          askWithRetries(site -> site.offer(id), () -> ImageReadLease.askHeadOffice(sites, image))
              .orElseThrow(this::notFound)
              .disks()
              .size();
    }
    return add(id, image, diskCount);
  }

  private synchronized RemoteImage add(ImageId id, ImageJson imageJson, int diskCount) {
    OpenImage image =
        openImages.computeIfAbsent(
            id, key -> new OpenImage(imageJson, new ImageReadLease(sites, imageJson, messages)));
    while (image.disks.size() < diskCount) {
      image.disks.add(new AgentBlockSource(image.lease, image.disks.size(), cache));
    }
    return newHandle(image);
  }

  private RemoteImage newHandle(OpenImage image) {
    image.readerCount++;
    return new RemoteImage(image.image, List.copyOf(image.disks), () -> release(image));
  }

  private synchronized void release(OpenImage image) {
    image.readerCount--;
    image.wasUsed = true;
  }

  private synchronized void closeIdle() {
    for (Iterator<OpenImage> iterator = openImages.values().iterator(); iterator.hasNext(); ) {
      OpenImage image = iterator.next();
      if (image.readerCount == 0 && !image.wasUsed) {
        image.close();
        iterator.remove();
      }
      image.wasUsed = false;
    }
  }

  // Returns a generic "no such image" error, because the coordinator's message may name images that
  // this server does not offer.
  private FailureException notFound() {
    return new FailureException(
        FailureCode.SOURCE_GONE, "this server has no such image in region " + region);
  }

  /**
   * Asks the site or the coordinator, retrying during outages. Empty if the image is not found.
   * Takes no lock, so callers do not block each other.
   */
  private <A> Optional<A> askWithRetries(
      SiteRequestRouter.SiteCall<A> atSite,
      SiteRequestRouter.HeadOfficeCall<A, IOException> atHeadOffice)
      throws FailureException {
    try {
      for (RetryLoop retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.CONNECTION);
          ;
          retries.pause()) {
        try {
          return Optional.of(sites.ask(Optional.of(region), atSite, atHeadOffice));
        } catch (IOException e) {
          if (e instanceof RestFailure refusal
              && refusal.isFinalRefusal()
              && refusal.isNotFound()) {
            return Optional.empty();
          }
          String reason = ImageReadLease.reason(e);
          if (!lastRefusal.getAndSet(reason).equals(reason)) {
            messages.warn(reason);
          }
          if (RestFailure.isFinalRefusal(e)) {
            throw new FailureException(FailureCode.TICKET_REFUSED, reason, e);
          }
        }
      }
    } catch (InterruptedException e) {
      throw RemoteDisk.interrupted(e);
    }
  }

  @Override
  public void close() {
    idleSweeper.close();
    synchronized (this) {
      openImages.values().forEach(OpenImage::close);
      openImages.clear();
    }
  }
}
