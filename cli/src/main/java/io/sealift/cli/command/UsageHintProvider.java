package io.sealift.cli.command;

import java.util.List;

/**
 * Implemented by a command that users confuse with another one, to add hints to its usage errors.
 */
public interface UsageHintProvider {
  /** The lines that follow the error about an unknown or a missing option. */
  List<String> usageAdvice();
}
