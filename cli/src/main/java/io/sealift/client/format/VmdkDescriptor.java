package io.sealift.client.format;

import static io.sealift.client.format.ImageRefusedException.refuseIf;

import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks the text descriptor inside a VMDK. It must describe one sparse extent, in the same file,
 * without a parent.
 */
final class VmdkDescriptor {
  private static final Pattern EXTENT =
      Pattern.compile(
          "(RW|RDONLY|NOACCESS)\\s+([0-9]{1,18})\\s+([A-Z0-9]+)\\b\\s*(?:\"([^\"]*)\".*)?");
  private static final Set<String> TWO_BYTE_ENCODINGS =
      Set.of("gbk", "gb2312", "gb18030", "big5", "shift_jis");
  private static final String EXTENT_LINE = "(RW|RDONLY|NOACCESS)\\b.*";

  private VmdkDescriptor() {}

  static void check(ByteBuffer bytes, long capacitySectors) throws ImageRefusedException {
    int extentCount = 0;
    boolean typeSeen = false;
    List<String> lines = decodeText(bytes).lines().toList();
    Charset encoding = encoding(lines);
    for (String rawLine : lines) {
      String line = rawLine.strip();
      String lowerCaseLine = line.toLowerCase(Locale.ROOT);
      if (lowerCaseLine.startsWith("createtype")) {
        refuseIf(typeSeen, "its descriptor names two types");
        typeSeen = true;
        String type = value(line);
        refuseIf(
            !type.equals("monolithicSparse") && !type.equals("streamOptimized"),
            "only monolithicSparse and streamOptimized can be imported");
      } else if (lowerCaseLine.startsWith("parentcid")) {
        refuseIf(!value(line).equalsIgnoreCase("ffffffff"), "it has a parent");
      } else if (line.toUpperCase(Locale.ROOT).matches(EXTENT_LINE)) {
        checkExtent(line, capacitySectors, encoding);
        extentCount++;
      }
    }
    refuseIf(!typeSeen, "its descriptor names no type");
    refuseIf(extentCount != 1, "its descriptor must name exactly one extent");
  }

  private static void checkExtent(String line, long capacitySectors, Charset encoding)
      throws ImageRefusedException {
    Matcher extent = EXTENT.matcher(line);
    refuseIf(!extent.matches() || !extent.group(3).equals("SPARSE"), "its extent is not SPARSE");
    String name = extent.group(4);
    refuseIf(name == null || isPath(name, encoding), "its extent names another file");
    refuseIf(
        Long.parseLong(extent.group(2)) != capacitySectors,
        "its extent's size differs from the disk's");
  }

  /**
   * Whether an extent's file name contains a slash or backslash. Decodes the name first, because in
   * encodings such as Shift JIS, the second byte of a character can equal the ASCII backslash.
   */
  private static boolean isPath(String name, Charset encoding) {
    String decoded = new String(name.getBytes(StandardCharsets.ISO_8859_1), encoding);
    return name.contains("/") || decoded.contains("/") || decoded.contains("\\");
  }

  private static Charset encoding(List<String> lines) {
    for (String line : lines) {
      String name = value(line).toLowerCase(Locale.ROOT);
      if (line.startsWith("encoding") && TWO_BYTE_ENCODINGS.contains(name)) {
        return Charset.isSupported(name) ? Charset.forName(name) : StandardCharsets.ISO_8859_1;
      }
    }
    return StandardCharsets.ISO_8859_1;
  }

  /** Decodes the text with one character per byte, because file names may have any encoding. */
  private static String decodeText(ByteBuffer bytes) throws ImageRefusedException {
    StringBuilder text = new StringBuilder();
    while (bytes.hasRemaining()) {
      byte next = bytes.get();
      if (next == 0) {
        break;
      }
      refuseIf(
          next >= 0 && next < ' ' && next != '\n' && next != '\r' && next != '\t',
          "its descriptor is not text");
      text.append((char) (next & 0xff));
    }
    refuseIf(text.toString().isBlank(), "its descriptor is missing, as in a part of a larger disk");
    return text.toString();
  }

  private static String value(String line) {
    int separatorIndex = line.indexOf('=');
    return separatorIndex < 0 ? "" : line.substring(separatorIndex + 1).strip().replace("\"", "");
  }
}
