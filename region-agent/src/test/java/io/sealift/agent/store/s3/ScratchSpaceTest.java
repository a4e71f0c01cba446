package io.sealift.agent.store.s3;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.agent.store.StoreException;
import io.sealift.model.FailureCode;
import io.sealift.model.StopSignal;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScratchSpaceTest {
  private record Upload(ScratchSpace space, boolean isHung) implements ScratchSpace.FileOwner {
    @Override
    public void close() {
      space.release(this);
    }
  }

  @Test
  void onlyAnUploadThatHangsLosesItsSpace(@TempDir Path directory) throws Exception {
    ScratchSpace space = new ScratchSpace(directory, 10, 0);
    StopSignal impatient =
        () -> {
          throw new StoreException(FailureCode.CANCELLED, "it had to wait");
        };
    space.reserve(new Upload(space, true), 10, impatient);

    space.reserve(new Upload(space, false), 10, impatient);

    assertThatThrownBy(() -> space.reserve(new Upload(space, true), 1, impatient))
        .hasMessage("it had to wait");
  }
}
