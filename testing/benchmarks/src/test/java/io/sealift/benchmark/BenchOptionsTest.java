package io.sealift.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.benchmark.peer.BaselineCopyTool;
import java.util.List;
import org.junit.jupiter.api.Test;

class BenchOptionsTest {
  @Test
  void aCaseCanBeChosenAsTheTableSpellsIt() {
    BenchOptions options = new BenchOptions();
    options.only = List.of("SOCAT");

    assertThat(options.peers()).containsExactly(BaselineCopyTool.SOCAT, BaselineCopyTool.OPENSSL);
  }

  @Test
  void aPartWithItsOwnDisksNeedsNoRandomImage() {
    BenchOptions options = new BenchOptions();
    options.only = List.of("debian", "scale");

    assertThat(options.wantsImages()).isFalse();
    assertThat(options.wantsScale()).isTrue();
    assertThat(options.wants(BenchOptions.VERSIONS)).isFalse();
  }

  @Test
  void aLargeClusterIsMeasuredOnlyOnRequest() {
    assertThat(new BenchOptions().wantsScale()).isFalse();
  }

  @Test
  void aSizeCanBeAFractionOfAGibibyte() {
    BenchOptions options = new BenchOptions();
    options.sizes = List.of(0.1, 2.0);

    assertThat(options.imageSizes()).containsExactly(102L << 20, 2L << 30);
    assertThat(options.furtherSizes()).containsExactly(2L << 30);
    assertThat(new BenchOptions().furtherSizes()).isEmpty();
  }

  @Test
  void aLargeVersionIsMeasuredOnlyOnRequestAndNeedsNoRandomImage() {
    BenchOptions options = new BenchOptions();
    assertThat(options.wantsLargeVersion()).isFalse();

    options.only = List.of("large-version");

    assertThat(options.wantsLargeVersion()).isTrue();
    assertThat(options.wantsImages()).isFalse();
  }
}
