package io.sealift.agent.transfer;

/** A refused request: an HTTP status and one line of plain text. */
public final class HttpRefusalException extends Exception {

  private final int status;

  /** Takes a message that the client may read. */
  public HttpRefusalException(int status, String message) {
    super(message);
    this.status = status;
  }

  public int status() {
    return status;
  }

  public String line() {
    return getMessage() + "\n";
  }
}
