package io.sealift.agent.attempt;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TransferMemoryBudgetTest {
  private static final long MIB = 1 << 20;

  @ParameterizedTest
  @CsvSource({
    // heap in MiB, wanted slots; slots, further connections,  transfers of users
    "160, 1, 1, 2, 3",
    "192, 2, 2, 3, 4",
    "192, 16, 2, 3, 4",
    "256, 2, 2, 11, 5",
    "512, 2, 2, 32, 10",
    "512, 16, 13, 4, 10",
    "1024, 16, 16, 32, 21",
    "4096, 64, 64, 32, 48",
  })
  void theLargestTransfersTogetherFitIntoTheirSharesOfTheHeap(
      long heap, int wanted, int slots, int further, int users) {
    TransferMemoryBudget memory = new TransferMemoryBudget(heap * MIB, wanted);

    assertThat(memory.slots()).isEqualTo(slots);
    assertThat(memory.maxExtraConnections()).isEqualTo(further);

    assertThat(memory.maxUserTransfers()).isEqualTo(users);
    assertThat(memory.maxAttempts()).isEqualTo(slots + 3 + memory.tasksAhead());
    long attempt = TransferMemoryBudget.ATTEMPT_BYTES + TransferMemoryBudget.CONNECTION_BYTES;
    long connection = TransferMemoryBudget.CONNECTION_BYTES;
    assertThat(memory.maxAttempts() * attempt + further * connection)
        .isLessThanOrEqualTo(memory.copyBytes());
    assertThat((long) users * TransferMemoryBudget.USER_TRANSFER_BYTES)
        .isLessThanOrEqualTo(memory.userTransferBytes());

    assertThat(
            memory.copyBytes()
                + memory.relayBytes()
                + memory.userTransferBytes()
                + memory.pageIndexBytes()
                + memory.patchWindowBytes()
                + (long) memory.maxReads() * TransferMemoryBudget.ATTEMPT_BYTES)
        .isLessThanOrEqualTo(heap * MIB * 15 / 16);
  }

  /** See {@code docs/guides/install.md}. The agents of {@code compose.yaml} have the first size. */
  @ParameterizedTest
  @CsvSource({"192, 2", "224, 3", "256, 4", "640, 16"})
  void theDocumentedHeapSufficesWithTheSerialCollector(long xmx, int slots) {
    long withoutSurvivorSpace = xmx * MIB * 29 / 30;

    assertThat(new TransferMemoryBudget(withoutSurvivorSpace, slots).slots()).isEqualTo(slots);
  }
}
