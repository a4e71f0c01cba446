package io.sealift.system.console;

import com.microsoft.playwright.Locator;
import io.sealift.system.process.Shell;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/** Writes disk files with qemu-img, and reads them with the console's code. */
final class BrowserDisks {
  /** Reads a whole disk as the console does, and returns its SHA-256. Holes are not read. */
  private static final String SHA_256 =
      """
      async (input) => {
        const { openDisk } = await import('/console/import/disk.js');
        const disk = await openDisk(input.files[0]);
        const bytes = new Uint8Array(disk.sizeBytes);
        for (let at = 0; at < bytes.length; at += 2 ** 22) {
          const length = Math.min(2 ** 22, bytes.length - at);
          if (!(await disk.isHole(at, length))) bytes.set(await disk.read(at, length), at);
        }
        const digest = new Uint8Array(await crypto.subtle.digest('SHA-256', bytes));
        return Array.from(digest, (byte) => byte.toString(16).padStart(2, '0')).join('');
      }
      """;

  private BrowserDisks() {}

  static void convert(Path from, String format, Path to) throws Exception {
    List<String> command = new ArrayList<>(List.of("qemu-img", "convert", "-f", "raw", "-O"));
    command.addAll(List.of(format.split(" ")));
    command.addAll(List.of(from.toString(), to.toString()));
    Shell.run(command.toArray(String[]::new));
  }

  /** Writes only the first half of the converted file. */
  static Path cutOff(Path from, String format, Path to) throws Exception {
    convert(from, format, to);
    try (FileChannel channel = FileChannel.open(to, StandardOpenOption.WRITE)) {
      channel.truncate(channel.size() / 2);
    }
    return to;
  }

  static Object sha256(ConsoleUser user, Path file) {
    user.page()
        .evaluate(
            "document.body.append(Object.assign(document.createElement('input'),"
                + " {type: 'file', id: 'tested'}))");
    Locator input = user.page().locator("#tested");
    input.setInputFiles(file);
    return input.evaluate(SHA_256);
  }
}
