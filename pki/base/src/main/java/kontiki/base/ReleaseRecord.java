package kontiki.base;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.base.files.DurableFiles;

/**
 * A file that names a release and its on-disk format. Other releases read it too, so its first
 * three lines must not change. Releases up to 1.1.0 write none. Stateless.
 */
public record ReleaseRecord(Path file) {
  /**
   * The newest on-disk format in docs/upgrade.md. A command that converts data back to an earlier
   * format must also lower the number in the records.
   */
  public static final int FORMAT = 8;

  private static final Pattern CONTENT =
      Pattern.compile("version=(.+)\ncommit=(.+)\nformat=(\\d{1,9})\n");

  private record Content(Release release, int format) {}

  /** Returns the recorded release, or empty if the file is missing or damaged. */
  public Optional<Release> read() throws IOException {
    return content().map(Content::release);
  }

  /** Returns whether the file names this program's release. */
  public boolean isCurrent() throws IOException {
    return read().equals(Optional.of(Release.current()));
  }

  /** Records a release with this program's format, durably. */
  public void write(Release release) throws IOException {
    String text =
        "version=%s\ncommit=%s\nformat=%s\n".formatted(release.version(), release.commit(), FORMAT);
    Files.createDirectories(file.resolveSibling(""));
    DurableFiles.writeShared(file, text.getBytes(StandardCharsets.UTF_8), null);
    DurableFiles.sync(file.resolveSibling("."));
  }

  /** Throws if the recorded release has left the data in a format that this one cannot read. */
  public void requireReadable(Path data) throws IOException {
    Optional<Content> newer = content().filter(content -> content.format() > FORMAT);
    if (newer.isPresent()) {
      throw new IOException(
          ("%s has on-disk format %s, but %s reads only formats up to %s, so nothing was changed:"
                  + " install %s again, and follow the rollback steps in its manual")
              .formatted(
                  data, newer.get().format(), Release.current(), FORMAT, newer.get().release()));
    }
  }

  private Optional<Content> content() throws IOException {
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    Matcher lines = CONTENT.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
    return lines.lookingAt()
        ? Optional.of(
            new Content(
                new Release(lines.group(1), lines.group(2)), Integer.parseInt(lines.group(3))))
        : Optional.empty();
  }
}
