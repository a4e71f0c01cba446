package io.sealift.client.download;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.client.report.CommandFailure;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Lists of checksums as distributions publish them. A, B and L mean digits, and | means a line end.
 */
class ChecksumListTest {
  private static final String SIGNED =
      "-----BEGIN PGP SIGNED MESSAGE-----|Hash: SHA256||# d.img: 5 bytes|SHA256 (d.img) ="
          + " A|-----BEGIN PGP SIGNATURE-----||x|-----END PGP SIGNATURE-----";

  @ParameterizedTest
  @ValueSource(
      strings = {
        "B  other.img|A  d.img",
        "A *d.img\r|B *d.img.xz\r|",
        "A  ./d.img|B  old/d.img",
        "A  images/d.img",
        "# B  d.img|A d.img|A d.img",
        "B  xd.img|SHA256 (d.img) = A|MD5 (d.img) = 00",
        "SHA2-256(d.img)= A",
        "\uFEFFA\td.img",
        SIGNED,
        "\uFEFF" + SIGNED + "|B  d.img",
        "\uFEFF|A",
        "B  d.img|" + SIGNED + "|B  d.img"
      })
  void theEntryOfTheFileIsFound(String list) throws CommandFailure {
    assertThat(find(list, "d.img")).hasToString("sha256:" + "a".repeat(64));
  }

  @Test
  void theLongerChecksumWins() throws CommandFailure {
    assertThat(find("A  d.img|SHA512 (d.img) = L", "d.img"))
        .hasToString("sha512:" + "c".repeat(128));
  }

  @ParameterizedTest
  @CsvSource({
    "A  d.img|B  ./d.img, d.img, several",
    "A  x/d.img|L  y/d.img, d.img, several",
    "A  d.img|B  e.img, '', several",
    "A  D.img, d.img, no checksum for",
    "SHA512 (d.img) = A, d.img, not a list",
    "SHA3-256 (d.img) = A, d.img, not a list",
    "<html>, d.img, not a list"
  })
  void aMissingOrAmbiguousEntryIsRefused(String list, String name, String reason) {
    assertThatThrownBy(() -> find(list, name))
        .isInstanceOf(CommandFailure.class)
        .hasMessageContaining(reason);
  }

  private static Checksum find(String list, String name) throws CommandFailure {
    String text =
        list.replaceAll("\\bA\\b", "A".repeat(64))
            .replaceAll("\\bB\\b", "b".repeat(64))
            .replaceAll("\\bL\\b", "c".repeat(128))
            .replace('|', '\n');
    return ChecksumList.find(text.getBytes(StandardCharsets.UTF_8), name);
  }
}
