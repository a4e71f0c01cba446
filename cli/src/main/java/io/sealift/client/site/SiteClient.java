package io.sealift.client.site;

import io.sealift.client.ApiClient;
import io.sealift.client.ClientTunnels;
import io.sealift.client.RestFailure;
import io.sealift.client.report.UserMessages;
import io.sealift.client.site.KnownSitesCache.SavedSite;
import io.sealift.model.AccountId;
import io.sealift.model.ImageId;
import io.sealift.model.ReadableTime;
import io.sealift.model.RegionId;
import io.sealift.net.dial.Dialer;
import io.sealift.net.dial.NetworkPathFault;
import io.sealift.net.dial.PathFaultDetector;
import io.sealift.net.dial.PortKind;
import io.sealift.protocol.api.ApiRoute;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.SitesJson.SiteAgentJson;
import io.sealift.protocol.api.TransferApi.DownloadDiskJson;
import io.sealift.protocol.api.TransferApi.DownloadJson;
import io.sealift.protocol.api.VersionApi.ImageFound;
import io.sealift.protocol.message.TextSanitizer;
import io.sealift.protocol.view.HostApi;
import io.sealift.protocol.view.HostApi.ImageSelector;
import io.sealift.protocol.view.HostApi.OfflineStatus;
import io.sealift.protocol.view.HostApi.SiteImages;
import io.sealift.protocol.view.SiteImage;
import io.sealift.security.tls.LeafCertificateChecker;
import java.io.IOException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLException;

/**
 * A host's client for the agents of one region. A {@link RestFailure} is the site's refusal; any
 * other exception means that no trustworthy response arrived. Thread-safe.
 */
public final class SiteClient {
  private final SavedSite site;
  private final AccountId account;
  private final ClientTunnels tunnels;
  private final UserMessages messages;
  private final AtomicBoolean isOffline = new AtomicBoolean();
  private volatile Optional<SiteConnection> connection = Optional.empty();

  private volatile Optional<VerifiedAnswer> lastAnswer = Optional.empty();

  private record VerifiedAnswer(SiteImages response, SiteImageCatalog catalog) {}

  private record Reply<A>(SiteConnection connection, A response) {}

  SiteClient(SavedSite site, AccountId account, ClientTunnels tunnels, UserMessages messages) {
    this.site = site;
    this.account = account;
    this.tunnels = tunnels;
    this.messages = messages;
  }

  /** Authenticates an agent as a member of the region, and returns its handshake response. */
  public static HostApi.Greeting greet(RegionId region, SiteAgentJson agent, ApiClient client)
      throws IOException, InterruptedException {
    return SiteConnection.greet(region, agent, client.tunnels()).greeting();
  }

  public String region() {
    return site.region().value();
  }

  /** Whether the site last reported that it has no contact with a coordinator. */
  boolean isOffline() {
    return isOffline.get();
  }

  /**
   * Whether any agent of the site is reachable and authentic. Prints nothing, and sends no
   * credentials.
   */
  boolean isReachable() throws InterruptedException {
    for (SiteAgentJson agent : site.agents()) {
      try {
        // This is asked while no coordinator answers, so a tunnel would only cost time.
        var direct =
            new SiteAgentJson(
                agent.endpoint(), agent.publicKey(), agent.others(), false, Optional.empty());
        var _ = SiteConnection.greet(site.region(), direct, tunnels);
        return true;
      } catch (IOException e) {
        // Ignore this agent's failure, and try the next agent.
      }
    }
    return false;
  }

  /**
   * Checks that the site accepts the access key, and returns the site's region.
   *
   * @throws RestFailure if the site refuses the access key
   */
  public String check() throws IOException, InterruptedException {
    var _ = findImages(SiteImageCatalog.selectorFor("none"));
    return region();
  }

  /** Returns the images that the access key may see, or only those with this name. */
  public SiteImageCatalog list(Optional<String> name) throws IOException, InterruptedException {
    return catalog(findImages(new ImageSelector(name, Optional.empty())));
  }

  /**
   * Finds an image by name or id, even if it cannot be read now.
   *
   * @throws RestFailure with status 404 unless exactly one image matches
   */
  public ImageFound show(String text) throws IOException, InterruptedException {
    return SiteImageCatalog.toLookupResult(text, find(text));
  }

  /**
   * Finds an image by name or id, and throws unless it can be read.
   *
   * @throws RestFailure with status 404 unless exactly one image matches, or with the reason why
   *     the image cannot be read
   */
  public ImageFound findReadable(String text) throws IOException, InterruptedException {
    return SiteImageCatalog.toLookupResult(text, requireReadable(find(text)));
  }

  private SiteImage find(String text) throws IOException, InterruptedException {
    return catalog(findImages(SiteImageCatalog.selectorFor(text))).find(text);
  }

  /**
   * Returns the description of the image with this id. If the id belongs to a failed or lost copy,
   * describes the image that has replaced it.
   */
  public ImageJson describe(ImageId id) throws IOException, InterruptedException {
    return catalog(findImages(new ImageSelector(Optional.empty(), Optional.of(id))))
        .find(id)
        .image();
  }

  /**
   * Returns the agent's address and the tickets for downloading an image. Sizes and digests come
   * from the coordinator's signed description.
   *
   * @throws RestFailure with status 404 for an unknown image, or with the reason why the image
   *     cannot be read
   */
  public DownloadJson offer(ImageId id) throws IOException, InterruptedException {
    Reply<SiteImages> reply = findImages(new ImageSelector(Optional.empty(), Optional.of(id)));
    SiteImage siteImage = requireReadable(catalog(reply).find(id));
    List<DownloadDiskJson> disks = new ArrayList<>();
    for (ImageJson.ImageDisk disk : siteImage.image().disks()) {
      disks.add(
          new DownloadDiskJson(
              disk.snapshotId(),
              siteImage.geometries().get(disks.size()),
              disk.digest(),
              reply.connection().proof().text()));
    }
    return new DownloadJson(
        reply.connection().agent().endpoint(),
        reply.connection().greeting().certificateSha256(),
        site.region(),
        reply.response().transfer(),
        disks,
        Optional.empty(),
        reply.connection().agent().others(),
        reply.connection().agent().tunnel(),
        reply.connection().agent().tunnelAgent());
  }

  private static SiteImage requireReadable(SiteImage siteImage) throws RestFailure {
    if (siteImage.refusal().isPresent()) {
      throw RestFailure.of(siteImage.refusal().get());
    }
    return siteImage;
  }

  private Reply<SiteImages> findImages(ImageSelector selector)
      throws IOException, InterruptedException {
    Reply<SiteImages> reply = send(HostApi.FIND_IMAGES, selector);
    updateOfflineStatus(reply.response().alone());
    return reply;
  }

  private SiteImageCatalog catalog(Reply<SiteImages> reply) throws IOException {
    SiteImages response = reply.response();
    // A watcher gets the same answer all day, and checking its signatures would be most of its
    // work.
    Optional<VerifiedAnswer> known =
        lastAnswer.filter(answer -> answer.response().equals(response));
    VerifiedAnswer answer =
        known.isPresent()
            ? known.get()
            : new VerifiedAnswer(response, SiteImageCatalog.verify(site, account, response));
    lastAnswer = Optional.of(answer);
    return answer.catalog();
  }

  <Q, A> A call(ApiRoute<Q, A> route, Q request) throws IOException, InterruptedException {
    return send(route, request).response();
  }

  /** Sends a request to the last working agent, and fails over to the others in random order. */
  private <Q, A> Reply<A> send(ApiRoute<Q, A> route, Q request)
      throws IOException, InterruptedException {
    Optional<SiteConnection> cachedConnection = connection;
    try {
      if (cachedConnection.isPresent()) {
        return new Reply<>(cachedConnection.get(), cachedConnection.get().call(route, request));
      }
    } catch (IOException e) {
      // Authenticate again below: this host's challenge response may have expired, or the agent may
      // have restarted.
      connection = Optional.empty();
    }
    IOException failure =
        new IOException(
            "no agent of region %s is known; log in again when the link is up".formatted(region()));
    List<SiteAgentJson> agents = new ArrayList<>(site.agents());
    // Try the agents in random order, so that the site's hosts do not all load the same one.
    Collections.shuffle(agents);
    for (SiteAgentJson agent : agents) {
      try {
        SiteConnection newConnection = SiteConnection.greet(site.region(), agent, tunnels);
        updateOfflineStatus(newConnection.greeting().alone());
        connection = Optional.of(newConnection);
        return new Reply<>(newConnection, newConnection.call(route, request));
      } catch (RestFailure e) {
        if (e.isFinalRefusal()) {
          throw e;
        }
        failure = e;
      } catch (IOException e) {
        failure = failure instanceof RestFailure ? failure : agentFailure(agent, e);
      }
    }
    throw failure;
  }

  private IOException agentFailure(SiteAgentJson agent, IOException cause) {
    String reason =
        cause instanceof UnknownHostException ? "unknown host" : String.valueOf(cause.getMessage());
    if (cause instanceof SSLException) {
      var trustAllFactory =
          Optional.of(LeafCertificateChecker.context(certificate -> {}).getSocketFactory());
      reason =
          PathFaultDetector.detect(Dialer.of(agent.endpoint()), PortKind.CONTROL, trustAllFactory)
              .map(NetworkPathFault::toString)
              .orElse(reason);
    }
    return new IOException(
        "cannot use the agent of region %s at %s: %s"
            .formatted(region(), agent.endpoint(), TextSanitizer.of(reason)),
        cause);
  }

  private void updateOfflineStatus(Optional<OfflineStatus> offlineStatus) {
    if (isOffline.getAndSet(offlineStatus.isPresent()) == offlineStatus.isPresent()) {
      return;
    }
    if (offlineStatus.isPresent()) {
      messages.warn(
          "region %s has been without the head office since %s, and does not know later changes"
              .formatted(region(), ReadableTime.utc(offlineStatus.get().since())));
    } else {
      messages.accept("region %s hears the head office again".formatted(region()));
    }
  }
}
