package io.sealift.agent.store;

import io.sealift.model.AgentId;
import io.sealift.protocol.message.StoreIdentity;
import java.util.List;
import java.util.Optional;

/**
 * The directory or bucket of a region's store. {@code toString} names it for operators. Safe for use by
 * many threads.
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
   * Is asked after {@link #check} has failed. Returns true if a store is here that only refuses
   * writes. It can then be opened, because it has passed the check when it was created.
   */
  boolean fallBackToReading() throws StoreException;

  /** Returns the store that is here now. Empty if there is none. Creates nothing. 
 * @throws StoreException with {@code STORE_FAILED} if {@code store.json} is damaged or has an unsupported format
 */
  default Optional<StoreIdentity> identity() throws StoreException {
    return StoreMarker.find(this);
  }

  /** Whether there are no snapshots. Creates nothing. */
  boolean isEmpty() throws StoreException;

  /** Returns the store's shared files, if it is a bucket with working conditional writes. The first call tests them. */
  Optional<SharedFiles> sharedFiles() throws StoreException;

  /** Opens the store. Its writes leave {@code reserveBytes} free on the local disk. */
  SegmentStore open(long reserveBytes) throws StoreException;

  /** What an operator should do if the region's store is not here. */
  String advice();

  /** Reads the start of a file. {@link StoreLayout} defines the names. */
  Optional<byte[]> read(String name, int maxBytes) throws StoreException;

  /** Returns the names that the snapshots' manifests have, or will have. Creates nothing. */
  List<String> manifests() throws StoreException;

  /** Writes the marker's file durably, unless another agent was faster. */
  void createMarker(byte[] content) throws StoreException;

  /** Replaces the marker's file in one step. Several agents may do this at once. */
  void replaceMarker(byte[] content) throws StoreException;

  /** Releases the location's resources. A store that was opened from it must not be used afterwards. */
  @Override
  void close();
}
