package io.sealift.coordinator.tunnel;

/** Thrown if a tunnel is not opened. The caller sees the message. */
public final class TunnelRefusedException extends Exception {
  private static final long serialVersionUID = 1L;
  private final boolean isDenial;

  /** Creates a refusal, which is a denial if the caller's credentials are its cause. */
  public TunnelRefusedException(String message, boolean isDenial) {
    super(message, null, false, false);
    this.isDenial = isDenial;
  }

  public boolean isDenial() {
    return isDenial;
  }
}
