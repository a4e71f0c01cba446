package io.sealift.agent.transfer;

/** A refused request: an HTTP status and one line of plain text. */
public final class HttpRefusalException extends Exception {

  private final int status;

  /** Creates the exception. The message is sent to the client, so it must contain no secrets. */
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
