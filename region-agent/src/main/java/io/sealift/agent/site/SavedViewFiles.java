package io.sealift.agent.site;

import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.envelope.Salts;
import io.sealift.agent.envelope.SealedMessage;
import io.sealift.agent.kms.EncryptionContext;
import io.sealift.agent.kms.GeneratedDataKey;
import io.sealift.agent.kms.Kms;
import io.sealift.agent.kms.KmsException;
import io.sealift.model.AccountId;
import io.sealift.model.KeyReference;
import io.sealift.model.KeyRingId;
import io.sealift.model.digest.Hashes;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.protocol.message.WrappedKey;
import io.sealift.protocol.ticket.CoordinatorTimeEstimator;
import io.sealift.protocol.view.ViewMessage;
import io.sealift.protocol.view.ViewMessage.ViewHead;
import io.sealift.protocol.view.ViewMessage.ViewPage;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.Directories;
import io.sealift.security.signature.TextSigner;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The files in which an agent saves its site's view across restarts (see {@code
 * docs/dev/formats.md}). They are encrypted under the region's key ring, so a writer of the store
 * cannot plant an access key. Each page has its own file, so a change writes little. Used by one
 * thread at a time.
 */
final class SavedViewFiles implements AutoCloseable {

  private static final String KEY_FILE = "key.json";
  private static final String HEAD_FILE = "head";
  private static final String TIME_FILE = "time";
  private static final String POSITION_FILE = "position";
  private static final String PAGE_PREFIX = "page-";

  /**
   * A placeholder account for wrapping the saved view's data key. Any account works, because all
   * may use the region's default key, and the wrapped key does not record the account.
   */
  private static final AccountId PLACEHOLDER_ACCOUNT = new AccountId("agent");

  private static final JsonMessageCodec<StateKey> KEY_CODEC =
      JsonMessageCodec.lenient(StateKey.class);
  private static final JsonMessageCodec<ViewMessage> VIEW_CODEC =
      JsonMessageCodec.lenient(ViewMessage.class);
  private static final JsonMessageCodec<CoordinatorTimeEstimator.Estimate> TIME_CODEC =
      JsonMessageCodec.lenient(CoordinatorTimeEstimator.Estimate.class);

  private static final JsonMessageCodec<AnnouncedPosition> POSITION_CODEC =
      JsonMessageCodec.lenient(AnnouncedPosition.class);

  /**
   * The content of the key file: the wrapped data key that encrypts all other files of the saved
   * view, and the id of the key ring that can unwrap it.
   */
  record StateKey(KeyRingId ringId, WrappedKey wrappedKey) {}

  private final Path directory;
  private final KeyRingId ringId;
  private final DataKey key;
  private final Set<String> savedPages = new HashSet<>();

  private SavedViewFiles(Path directory, KeyRingId ringId, DataKey key) {
    this.directory = directory;
    this.ringId = ringId;
    this.key = key;
  }

  /** Reads the wrapped data key of the saved state. Empty if the agent has saved nothing yet. */
  static Optional<StateKey> readKey(Path directory) throws IOException, MessageFormatException {
    Path file = directory.resolve(KEY_FILE);
    return Files.isRegularFile(file)
        ? Optional.of(KEY_CODEC.decode(Files.readAllBytes(file)))
        : Optional.empty();
  }

  static SavedViewFiles open(Path directory, StateKey savedKey, Kms kms, EncryptionContext context)
      throws KmsException {
    return new SavedViewFiles(
        directory, savedKey.ringId(), kms.unwrap(savedKey.wrappedKey(), context));
  }

  /**
   * Sets up the directory for saving views: deletes any view and time saved earlier, and stores the
   * wrapped data key that will encrypt the new files.
   */
  static SavedViewFiles create(Path directory, KeyRingId ringId, Kms kms, EncryptionContext context)
      throws KmsException, IOException {
    // Never follow a symbolic link here: an attacker who can write to the store could point it at
    // the key ring's directory.
    if (Files.isSymbolicLink(directory)) {
      Files.delete(directory);
    }
    if (!Files.exists(directory)) {
      // Do not create the parents: they are missing if the store is no longer mounted.
      Files.createDirectory(directory);
      Directories.sync(Directories.parentOf(directory));
    }
    delete(
        directory,
        name ->
            Set.of(HEAD_FILE, TIME_FILE, POSITION_FILE).contains(name)
                || name.startsWith(PAGE_PREFIX));
    Optional<StateKey> existingKey = findExistingKey(directory, ringId::equals, kms, context);
    StateKey key = existingKey.isPresent() ? existingKey.get() : newKey(ringId, kms, context);
    AtomicFile.writePrivate(directory.resolve(KEY_FILE), KEY_CODEC.encode(key));
    return open(directory, key, kms, context);
  }

  private static StateKey newKey(KeyRingId ringId, Kms kms, EncryptionContext context)
      throws KmsException {
    try (GeneratedDataKey dataKey =
        kms.generateDataKey(KeyReference.DEFAULT, PLACEHOLDER_ACCOUNT, context)) {
      return new StateKey(ringId, dataKey.wrapped());
    }
  }

  /**
   * Looks in this store for the data key of a view that was saved under another agent id. Reusing
   * it lets hosts keep trusting a machine that has rejoined under a new id, because the agent's
   * signing key is derived from it.
   */
  static Optional<StateKey> findExistingKey(
      Path directory, Predicate<KeyRingId> ringFilter, Kms kms, EncryptionContext context)
      throws KmsException, IOException {
    for (Path agentDirectory : Directories.list(Directories.parentOf(directory))) {
      try {
        Optional<StateKey> key =
            readKey(agentDirectory).filter(candidate -> ringFilter.test(candidate.ringId()));
        if (key.isPresent()) {
          kms.unwrap(key.get().wrappedKey(), context).close();
          return key;
        }
      } catch (KmsException e) {
        if (e.isOutage()) {
          throw e;
        }
      } catch (IOException | MessageFormatException e) {
        // Skip this damaged key file. Another agent's key file may be intact.
      }
    }
    return Optional.empty();
  }

  boolean exists() {
    return Files.exists(directory.resolve(KEY_FILE));
  }

  KeyRingId ringId() {
    return ringId;
  }

  TextSigner signer() {
    return key.signer();
  }

  /** Reads the saved view. Empty if none was saved yet. */
  Optional<SiteView> readView() throws IOException, MessageFormatException {
    if (!Files.exists(directory.resolve(HEAD_FILE))) {
      return Optional.empty();
    }
    ViewHead head = (ViewHead) VIEW_CODEC.decode(read(HEAD_FILE));
    Map<Integer, IndexedViewPage> pages = new HashMap<>();
    for (Map.Entry<Integer, String> page : head.pages().entrySet()) {
      String name = pageName(page.getKey(), page.getValue());
      pages.put(page.getKey(), IndexedViewPage.of((ViewPage) VIEW_CODEC.decode(read(name))));
      savedPages.add(name);
    }
    return Optional.of(new SiteView(head, pages));
  }

  /**
   * Saves the view. The file that lists the view's pages is written after the page files, so a
   * power cut leaves either the old view or the new one.
   */
  void save(SiteView view) throws IOException {
    Set<String> names = new HashSet<>();
    for (IndexedViewPage indexedPage : view.pages().values()) {
      String name = pageName(indexedPage.page().number(), indexedPage.page().id());
      names.add(name);
      if (!savedPages.contains(name)) {
        write(name, VIEW_CODEC.encode(indexedPage.page()));
        savedPages.add(name);
      }
    }
    write(HEAD_FILE, VIEW_CODEC.encode(view.head()));
    savedPages.retainAll(names);
    delete(directory, name -> name.startsWith(PAGE_PREFIX) && !names.contains(name));
  }

  CoordinatorTimeEstimator.Estimate readTime() throws IOException, MessageFormatException {
    return TIME_CODEC.decode(read(TIME_FILE));
  }

  void save(CoordinatorTimeEstimator.Estimate time) throws IOException {
    write(TIME_FILE, TIME_CODEC.encode(time));
  }

  /** Reads the position of a restored journal. Empty if the view is the newest state. */
  Optional<AnnouncedPosition> readPosition() throws IOException, MessageFormatException {
    return Files.exists(directory.resolve(POSITION_FILE))
        ? Optional.of(POSITION_CODEC.decode(read(POSITION_FILE)))
        : Optional.empty();
  }

  void save(Optional<AnnouncedPosition> position) throws IOException {
    if (position.isPresent()) {
      write(POSITION_FILE, POSITION_CODEC.encode(position.get()));
    } else {
      Files.deleteIfExists(directory.resolve(POSITION_FILE));
    }
  }

  private static String pageName(int number, String id) {
    return PAGE_PREFIX + number + "-" + Hashes.sha256Hex(id.getBytes(StandardCharsets.UTF_8));
  }

  // Encrypts and writes a file. Its name is part of the authenticated data, so an attacker cannot
  // swap files.
  private void write(String name, byte[] plaintext) throws IOException {
    AtomicFile.writePrivate(
        directory.resolve(name), SealedMessage.seal(key, name, Salts.generate(), plaintext));
  }

  private byte[] read(String name) throws IOException {
    return SealedMessage.open(key, name, Files.readAllBytes(directory.resolve(name)))
        .orElseThrow(() -> new IOException("file %s was altered".formatted(name)));
  }

  private static void delete(Path directory, Predicate<String> nameFilter) throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
      for (Path file : files) {
        if (nameFilter.test(String.valueOf(file.getFileName()))) {
          Files.delete(file);
        }
      }
    }
  }

  @Override
  public void close() {
    key.close();
  }
}
