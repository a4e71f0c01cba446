package io.sealift.benchmark.measure;

import java.io.IOException;

/** This machine lacks a program or a right that a case needs. The run can still succeed. */
public final class CaseSkippedException extends IOException {
  public CaseSkippedException(String reason) {
    super(reason);
  }
}
