package kontiki.node.kubelet.files;

import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/** A file name or path as the kernel's bytes, one per character, possibly in no valid encoding. */
public record RawFileNameBytes(String bytes) {
  public static final RawFileNameBytes PARENT = new RawFileNameBytes("..");

  /** Encodes the text as UTF-8, whatever the locale of the process. */
  public static RawFileNameBytes of(String text) {
    return new RawFileNameBytes(
        new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1));
  }

  /** Returns the raw bytes of a path, which only its URI preserves. */
  public static RawFileNameBytes of(Path path) {
    String text = path.toString();
    if (isAscii(text)) {
      return new RawFileNameBytes(text);
    }
    // Creating a URI looks the file up. Under a device path, the lookup fails without following any
    // link.
    Path device = Path.of("/dev/null");
    Path relative = path.isAbsolute() ? path.subpath(0, path.getNameCount()) : path;
    String encoded = device.resolve(relative).toUri().getRawPath().replace("+", "%2B");
    String bytes = URLDecoder.decode(encoded, StandardCharsets.ISO_8859_1);
    return new RawFileNameBytes(
        bytes.substring(device.toString().length() + (path.isAbsolute() ? 0 : 1)));
  }

  private static boolean isAscii(String text) {
    return text.chars().allMatch(each -> each < 128 && each != '?');
  }

  /** Returns the elements of the path, omitting empty ones and {@code .}. */
  public List<RawFileNameBytes> elements() {
    return Arrays.stream(bytes.split("/", -1))
        .filter(element -> !element.isEmpty() && !element.equals("."))
        .map(RawFileNameBytes::new)
        .toList();
  }

  public boolean isAbsolute() {
    return bytes.startsWith("/");
  }

  /** Returns whether this path is the given directory or is below it. */
  public boolean isIn(RawFileNameBytes directory) {
    return (bytes + "/")
        .startsWith(directory.bytes.endsWith("/") ? directory.bytes : directory.bytes + "/");
  }

  /** Returns whether this is a single directory entry name, which cannot escape the directory. */
  public boolean isEntry() {
    return !bytes.isEmpty()
        && !bytes.equals(".")
        && !equals(PARENT)
        && bytes.indexOf('/') < 0
        && bytes.indexOf(0) < 0;
  }

  /** Returns a relative path with exactly the bytes of this entry's name. */
  Path toPath() {
    if (isAscii(bytes)) {
      return Path.of(bytes);
    }
    String encoded =
        HexFormat.of().withPrefix("%").formatHex(bytes.getBytes(StandardCharsets.ISO_8859_1));
    return Path.of(URI.create("file:///" + encoded)).getFileName();
  }

  /** Decodes the bytes as UTF-8, replacing invalid ones. */
  public String text() {
    return new String(bytes.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
  }

  /** Returns the name for use in messages, with control characters and invalid bytes replaced. */
  @Override
  public String toString() {
    return text().replaceAll("\\p{Cc}", "?");
  }
}
