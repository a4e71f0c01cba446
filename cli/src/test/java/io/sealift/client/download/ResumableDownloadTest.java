package io.sealift.client.download;

import static io.sealift.client.download.WebServer.cut;
import static io.sealift.client.download.WebServer.empty;
import static io.sealift.client.download.WebServer.file;
import static io.sealift.client.download.WebServer.raw;
import static io.sealift.client.download.WebServer.redirect;
import static io.sealift.client.download.WebServer.stalling;
import static io.sealift.testing.Prerequisites.assumeMachine;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ProgressDisplay;
import io.sealift.model.digest.Hashes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Downloads from a server that cuts, stalls, redirects and lies. */
class ResumableDownloadTest {
  private static final int SIZE = 40_000;
  private static final int HALF = SIZE / 2;
  private static final byte[] DISK = random(1);
  private static final byte[] OTHER = random(2);
  private static final String OLD_TAG = "\nETag: \"%d\"".formatted(Arrays.hashCode(DISK));

  @TempDir Path directory;
  private final WebServer server = new WebServer();
  private final List<String> notes = new ArrayList<>();
  private String url = server.url("/images/disk.raw");
  private Optional<Checksum> checksum = Optional.empty();
  private Duration stall = Duration.ofMinutes(1);
  private Duration timeout = Duration.ofMinutes(1);
  private long maxBytes = SIZE;

  @AfterEach
  void stop() throws IOException {
    server.close();
  }

  @Test
  void aCutDownloadContinuesWithTheMissingBytes() throws Exception {
    server.answer(cut(DISK, HALF), empty("503 Busy"), file(DISK));

    assertThat(fetched()).isEqualTo(DISK);
    assertThat(server.headers("range")).containsExactly("", "bytes=19999-", "bytes=19999-");
  }

  @Test
  void anAnswerWithTwoLengthsIsNotUsed() throws Exception {
    server.answer(
        raw("200 OK\nContent-Length: 40000\nContent-Length: 20000", Arrays.copyOf(DISK, HALF)),
        file(DISK));

    assertThat(fetched()).isEqualTo(DISK);
  }

  @Test
  void aStalledDownloadContinues() throws Exception {
    stall = Duration.ofSeconds(1);
    server.answer(stalling(cut(DISK, HALF)), file(DISK));

    assertThat(fetched()).isEqualTo(DISK);
    assertThat(notes).anyMatch(note -> note.contains("nothing has moved"));
  }

  @Test
  void theNextRunContinuesEvenWithANewSignature() throws Exception {
    checksum = sumOf(DISK);
    url += "?signature=1";
    leaveHalf();
    url += "2";
    server.answer(file(DISK));

    assertThat(fetched()).isEqualTo(DISK);
    assertThat(server.headers("range")).containsExactly("", "bytes=19999-");
  }

  @Test
  void withAChecksumAnotherMirrorContinues() throws Exception {
    checksum = sumOf(DISK);
    leaveHalf();
    server.answer(
        raw(
            "206 Mirror\nETag: \"other\"\nContent-Range: bytes 19999-39999/40000",
            Arrays.copyOfRange(DISK, HALF - 1, SIZE)));

    assertThat(fetched()).isEqualTo(DISK);
    assertThat(server.headers("if-range")).containsExactly("", "");
  }

  static Stream<WebServer.Answer> answersThatDoNotContinue() {
    byte[] rest = Arrays.copyOfRange(OTHER, HALF - 1, SIZE);
    return Stream.of(
        file(OTHER),
        empty("416 No"),
        raw(
            "200 Only the rest\nContent-Length: 20001\nContent-Range: bytes 19999-39999/40000",
            rest),
        raw("206 Ignores If-Range\nETag: \"new\"\nContent-Range: bytes 19999-39999/40000", rest),
        raw("206 No validator\nContent-Range: bytes 19999-39999/40000", rest),
        raw("206 Other start\nContent-Range: bytes 0-20000/40000" + OLD_TAG, rest),
        raw("206 Other size\nContent-Range: bytes 19999-29999/30000" + OLD_TAG, rest),
        raw("206 No range" + OLD_TAG, rest));
  }

  @ParameterizedTest
  @MethodSource("answersThatDoNotContinue")
  void twoFilesAreNeverJoined(WebServer.Answer answer) throws Exception {
    leaveHalf();
    server.answer(answer, file(OTHER));

    assertThat(fetched()).isEqualTo(OTHER);
  }

  @Test
  void withoutValidatorAndChecksumTheDownloadStartsAgain() throws Exception {
    server.answer(
        raw("200 OK\nETag: W/\"weak\"\nContent-Length: 40000", Arrays.copyOf(DISK, HALF)),
        file(OTHER));

    assertThat(fetched()).isEqualTo(OTHER);
    assertThat(server.headers("range")).containsOnly("");
  }

  @Test
  void aContinuedFileWithAWrongChecksumIsDownloadedOnceMore() throws Exception {
    checksum = sumOf(OTHER);
    leaveHalf();
    server.answer(
        raw(
            "206 Lie\nContent-Range: bytes 19999-39999/40000" + OLD_TAG,
            Arrays.copyOfRange(OTHER, HALF - 1, SIZE)),
        file(OTHER));

    assertThat(fetched()).isEqualTo(OTHER);
  }

  @Test
  void aWholeFileWithoutChecksumIsUsedOnlyWhileTheServerHasIt() throws Exception {
    server.answer(file(DISK), file(DISK), file(OTHER));

    assertThat(List.of(fetched(), fetched(), fetched())).containsExactly(DISK, DISK, OTHER);
    assertThat(server.headers("range")).containsExactly("", "bytes=39999-", "bytes=39999-");
  }

  @Test
  void bytesThatTheStateDoesNotCountAreDropped() throws Exception {
    leaveHalf();
    Files.write(download().file(), new byte[100], StandardOpenOption.APPEND);
    server.answer(file(DISK));

    assertThat(fetched()).isEqualTo(DISK);
  }

  static Stream<Arguments> refusals() {
    byte[] chunk = "5\r\nhello\r\n".getBytes(StandardCharsets.UTF_8);
    return Stream.of(
        Arguments.of(raw("200 OK", DISK), "a cut file would look whole"),
        Arguments.of(raw("200 OK\nTransfer-Encoding: chunked", chunk), "ended early"),
        Arguments.of(
            raw(
                "200 OK\nTransfer-Encoding: chunked",
                "4\r\nhello\r\n0\r\n\r\n".getBytes(StandardCharsets.UTF_8)),
            "more bytes than it has announced"),
        Arguments.of(raw("200 OK\nContent-Length: 100", DISK), "more bytes than it has announced"),
        Arguments.of(empty("200 OK\nContent-Type: text/html; charset=utf-8"), "a web page"),
        Arguments.of(raw("200 OK\nContent-Length: 40001", DISK), "--max-download"),
        Arguments.of(raw("206 Unasked\nContent-Length: 40000", DISK), "status 206"),
        Arguments.of(empty("200 OK\nContent-Type: application/json"), "not a disk"),
        Arguments.of(empty("200 OK\nContent-Encoding: gzip"), "Content-Encoding"),
        Arguments.of(empty("404 No"), "not found"),
        Arguments.of(empty("401 No\nWWW-Authenticate: Basic realm=\"x\""), "access denied"),
        Arguments.of(empty("500 No"), "status 500"),
        Arguments.of(redirect("/again?secret"), "more than 10 redirects"),
        Arguments.of(redirect("file:///etc/passwd"), "a redirect is refused"));
  }

  @ParameterizedTest
  @MethodSource("refusals")
  void aBadAnswerLeavesNothingAndShowsNoSecret(WebServer.Answer answer, String reason)
      throws Exception {
    timeout = Duration.ZERO;
    url = url.replace("://", "://me:secret@") + "?secret";
    server.answer(answer);

    assertThatThrownBy(this::fetched)
        .isInstanceOf(CommandFailure.class)
        .hasMessageContaining(reason)
        .hasMessageNotContaining("secret");
    assertThat(download().file().getParent()).doesNotExist();
  }

  @Test
  void aFileOfUnknownSizeEndsAtTheLimit() throws Exception {
    checksum = sumOf(DISK);
    maxBytes = HALF;
    server.answer(raw("200 OK", DISK));

    assertThatThrownBy(this::fetched).hasMessageContaining("--max-download");
    assertThat(download().file()).doesNotExist();
  }

  @Test
  void aFileThatCannotFitIsRefusedAtOnce() {
    maxBytes = Long.MAX_VALUE;
    server.answer(raw("200 OK\nContent-Length: " + (1L << 60), DISK));

    assertThatThrownBy(this::fetched).hasMessageContaining("beyond its reserve; --temp-dir");
  }

  @ParameterizedTest
  @ValueSource(strings = {"200 OK", "200 OK\nContent-Length: 40000"})
  void aDownloadLeavesTheDisksReserveFree(String head) throws Exception {
    assumeMachine(
        new ProcessBuilder(
                    "mount", "-t", "tmpfs", "-o", "size=20m,mode=700", "none", directory.toString())
                .start()
                .waitFor()
            == 0,
        "needs the right to mount");
    try {
      Files.write(directory.resolve("filler"), new byte[(20 << 20) - (150 << 10)]);
      checksum = sumOf(DISK);
      server.answer(raw(head, DISK));

      assertThatThrownBy(this::fetched).hasMessageContaining("--temp-dir names another");
      assertThat(directory.toFile().getUsableSpace()).isGreaterThan(140 << 10);
    } finally {
      assertThat(new ProcessBuilder("umount", directory.toString()).start().waitFor()).isZero();
    }
  }

  @Test
  void credentialsFollowARedirectOnlyToTheSameServer() throws Exception {
    try (WebServer mirror = new WebServer()) {
      url = url.replace("://", "://me:p%40ss+@");
      server.answer(redirect("../new/a disk.raw?a=1"), redirect(mirror.url("/disk")));
      mirror.answer(file(DISK));

      assertThat(fetched()).isEqualTo(DISK);
      assertThat(server.seen.get(1).target()).isEqualTo("/new/a%20disk.raw?a=1");
      assertThat(server.headers("authorization")).containsOnly(WebServer.basic("me:p@ss+"));
      assertThat(mirror.headers("authorization")).containsExactly("");
    }
  }

  @Test
  void aSecondRunIsRefusedAndLeavesTheFile() throws Exception {
    server.answer(file(DISK));
    try (ResumableDownload first = download()) {
      first.fetch(ProgressDisplay.SILENT);

      assertThatThrownBy(this::fetched).hasMessageContaining("another import uses this download");
      assertThat(first.file()).hasBinaryContent(DISK);
    }
  }

  @Test
  void theNextDownloadDeletesOnlyOldOnes() throws Exception {
    leaveHalf();
    Path old = download().file().getParent();
    url += "2";
    leaveHalf();
    Path young = download().file();
    Files.setLastModifiedTime(old, FileTime.from(Instant.now().minus(Duration.ofDays(8))));
    url += "3";
    leaveHalf();

    assertThat(old).doesNotExist();
    assertThat(young).exists();
  }

  @Test
  void aDirectoryThatOthersCanWriteIsRefused() throws Exception {
    Path root = download().file().resolve("../..").normalize();
    Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxrwxrwx"));

    assertThatThrownBy(this::download).hasMessageContaining("private directory");
  }

  @Test
  void theNameInAUrlCannotLeaveTheDirectory() throws Exception {
    url = server.url("/..%2F..%2Fdisk.raw");

    assertThat(download().file()).hasFileName("download.._.._disk.raw");
  }

  private void leaveHalf() {
    timeout = Duration.ZERO;
    server.answer(cut(DISK, HALF));
    assertThatThrownBy(this::fetched).hasMessageContaining("the connection ended after 19.5 KiB");
  }

  private ResumableDownload download() throws CommandFailure {
    return new ResumableDownload(
        DownloadUrl.parse(url),
        checksum,
        DownloadDirectory.in(directory),
        new HttpDownloadClient(Map.of(), notes::add, stall, timeout),
        maxBytes,
        notes::add);
  }

  private byte[] fetched() throws Exception {
    try (ResumableDownload download = download()) {
      download.fetch(ProgressDisplay.SILENT);
      return Files.readAllBytes(download.file());
    }
  }

  private static Optional<Checksum> sumOf(byte[] content) {
    return Optional.of(new Checksum(Hashes.sha256Hex(content)));
  }

  private static byte[] random(long seed) {
    byte[] bytes = new byte[SIZE];
    new SplittableRandom(seed).nextBytes(bytes);
    return bytes;
  }
}
