package io.sealift.client.nbd;

/**
 * The constants of the NBD protocol: magic numbers, flags, options, commands and error codes. See
 * {@code doc/proto.md} of the NetworkBlockDevice project.
 */
final class NbdProtocol {
  static final long MAGIC = 0x4e42444d41474943L;
  static final long OPTION_MAGIC = 0x49484156454f5054L;
  static final long OPTION_REPLY_MAGIC = 0x3e889045565a9L;

  static final int REQUEST_MAGIC = 0x25609513;
  static final int SIMPLE_REPLY_MAGIC = 0x67446698;
  static final int STRUCTURED_REPLY_MAGIC = 0x668e33ef;

  static final short FLAG_FIXED_NEWSTYLE = 1;
  static final short FLAG_NO_ZEROES = 2;

  static final short FLAG_HAS_FLAGS = 1;
  static final short FLAG_READ_ONLY = 2;
  static final short FLAG_CAN_MULTI_CONN = 256;

  static final int OPT_EXPORT_NAME = 1;
  static final int OPT_ABORT = 2;
  static final int OPT_LIST = 3;
  static final int OPT_INFO = 6;
  static final int OPT_GO = 7;
  static final int OPT_STRUCTURED_REPLY = 8;
  static final int OPT_LIST_META_CONTEXT = 9;
  static final int OPT_SET_META_CONTEXT = 10;

  static final int REP_ACK = 1;
  static final int REP_SERVER = 2;
  static final int REP_INFO = 3;
  static final int REP_META_CONTEXT = 4;
  static final int REP_ERR_UNSUP = 0x80000001;
  static final int REP_ERR_POLICY = 0x80000002;
  static final int REP_ERR_INVALID = 0x80000003;
  static final int REP_ERR_UNKNOWN = 0x80000006;

  static final short INFO_EXPORT = 0;
  static final short INFO_BLOCK_SIZE = 3;

  static final short CMD_READ = 0;
  static final short CMD_WRITE = 1;
  static final short CMD_DISC = 2;
  static final short CMD_TRIM = 4;
  static final short CMD_WRITE_ZEROES = 6;
  static final short CMD_BLOCK_STATUS = 7;
  static final short CMD_FLAG_REQ_ONE = 8;

  static final short REPLY_FLAG_DONE = 1;
  static final short REPLY_TYPE_NONE = 0;
  static final short REPLY_TYPE_OFFSET_DATA = 1;
  static final short REPLY_TYPE_OFFSET_HOLE = 2;
  static final short REPLY_TYPE_BLOCK_STATUS = 5;
  static final short REPLY_TYPE_ERROR = (short) 0x8001;

  static final int EPERM = 1;
  static final int EIO = 5;
  static final int EINVAL = 22;

  static final String ALLOCATION_CONTEXT = "base:allocation";
  static final int STATE_HOLE = 1;
  static final int STATE_ZERO = 2;

  static final int REQUEST_BYTES = 28;
  static final int MAX_PAYLOAD_BYTES = 32 << 20;

  /**
   * The largest handshake option or option reply that Sealift accepts. It leaves room for NBD's
   * longest export name, 4 KiB.
   */
  static final int MAX_OPTION_BYTES = 8 << 10;

  private NbdProtocol() {}
}
