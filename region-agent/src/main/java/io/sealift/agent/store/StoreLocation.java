package io.sealift.agent.store;

import io.sealift.model.AgentId;
import io.sealift.protocol.message.StoreIdentity;
import java.util.List;
import java.util.Optional;

/**
 * The directory or bucket of a region's store. {@code toString} names it for operators. Safe for
 * use by many threads.
 */
public interface StoreLocation extends AutoCloseable {

  /**
   * Tries the operations that a store needs, and leaves no file behind. Refuses a store of another
   * format before it writes.
   *
   * @throws StoreException with one line for the operator. The code is {@code STORE_UNAVAILABLE} if
   *     waiting may help
   */
  void check(AgentId agentId) throws StoreException;

  /**
   * Returns whether the store can be opened for reading although {@link #check} has failed. That is
   * so if the store exists and only refuses writes.
   *
   * @throws StoreException if the store cannot be read either
   */
  boolean fallBackToReading() throws StoreException;

  /**
   * Returns the identity of the store at this location. Empty if there is none. Creates nothing.
   *
   * @throws StoreException with {@code STORE_FAILED} if {@code store.json} is damaged or has an
   *     unsupported format
   */
  default Optional<StoreIdentity> identity() throws StoreException {
    return StoreIdentityFile.find(this);
  }

  /**
   * Whether there are no snapshots. Creates nothing.
   *
   * @throws StoreException if the store cannot be listed: with {@code STORE_UNAVAILABLE} for a
   *     bucket, and usually {@code STORE_FAILED} for a directory
   */
  boolean isEmpty() throws StoreException;

  /**
   * Returns the storage for files that agents share, or empty unless the store is a bucket with
   * working conditional writes. The first call tests conditional writes.
   *
   * @throws StoreException with {@code STORE_UNAVAILABLE} if an outage prevents the test
   */
  Optional<ConditionalFileStorage> sharedFiles() throws StoreException;

  /**
   * Opens the store. Its writes leave {@code reserveBytes} free on the local disk.
   *
   * @throws StoreException if the local directories cannot be created, the bucket cannot be tested,
   *     or {@code store.json} cannot be read
   */
  SegmentStore open(long reserveBytes) throws StoreException;

  /**
   * Returns a hint for the error message when this location does not hold the region's store, such
   * as "mount the region's store there".
   */
  String advice();

  /**
   * Reads the start of a file. {@link StoreLayout} defines the names.
   *
   * @throws StoreException if the file exists but cannot be read: with {@code STORE_UNAVAILABLE}
   *     for a bucket, and usually {@code STORE_FAILED} for a directory
   */
  Optional<byte[]> read(String name, int maxBytes) throws StoreException;

  /**
   * Returns the manifest file name of every snapshot, whether or not that manifest exists yet.
   * Creates nothing.
   *
   * @throws StoreException if the store cannot be listed: with {@code STORE_UNAVAILABLE} for a
   *     bucket, and usually {@code STORE_FAILED} for a directory
   */
  List<String> manifestNames() throws StoreException;

  /**
   * Creates the store's identity file {@code store.json} durably, unless another agent has already
   * created it.
   *
   * @throws StoreException with {@code NO_SPACE} if the store is full, or {@code STORE_UNAVAILABLE}
   *     if it is read-only or has an outage
   */
  void createIdentityFile(byte[] content) throws StoreException;

  /**
   * Atomically replaces the store's identity file {@code store.json}. Several agents may do this at
   * once.
   *
   * @throws StoreException with {@code NO_SPACE} if the store is full, or {@code STORE_UNAVAILABLE}
   *     if it is read-only or has an outage
   */
  void replaceIdentityFile(byte[] content) throws StoreException;

  /**
   * Releases the location's resources. A store that was opened from it must not be used afterwards.
   */
  @Override
  void close();
}
