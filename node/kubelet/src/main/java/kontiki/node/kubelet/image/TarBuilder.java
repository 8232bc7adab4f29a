package kontiki.node.kubelet.image;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;

/**
 * Builds a tar archive in memory. Owners are root and timestamps are the epoch, so the output is
 * reproducible. A name must be shorter than 100 bytes.
 */
final class TarBuilder {
  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private final TarArchiveOutputStream tar = new TarArchiveOutputStream(bytes, "UTF-8");

  TarBuilder file(String name, int mode, byte[] content) {
    return add(new TarArchiveEntry(name), mode, content);
  }

  TarBuilder directory(String name, int mode) {
    return add(new TarArchiveEntry(name + "/"), mode, new byte[0]);
  }

  TarBuilder link(String name, String target) {
    var link = new TarArchiveEntry(name, TarConstants.LF_SYMLINK);
    link.setLinkName(target);
    return add(link, 0777, new byte[0]);
  }

  /** Returns the archive with its end marker. No entries may be added afterwards. */
  byte[] bytes() {
    try {
      tar.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  private TarBuilder add(TarArchiveEntry entry, int mode, byte[] content) {
    entry.setMode(mode);
    entry.setSize(content.length);
    entry.setModTime(0);
    try {
      tar.putArchiveEntry(entry);
      tar.write(content);
      tar.closeArchiveEntry();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return this;
  }
}
