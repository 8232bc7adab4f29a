package kontiki.node.kubelet.files;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Lists the kubelet's own directories. Use {@link DirectoryReader} for those of containers. */
public final class DirectoryListing {
  private DirectoryListing() {}

  public static List<Path> of(Path directory) throws IOException {
    return of(directory, "*");
  }

  /** Returns a sorted, mutable list of the matching entries; empty if the directory is missing. */
  public static List<Path> of(Path directory, String glob) throws IOException {
    List<Path> entries = new ArrayList<>();
    try (DirectoryStream<Path> stream = Files.newDirectoryStream(directory, glob)) {
      stream.forEach(entries::add);
    } catch (NoSuchFileException | NotDirectoryException missing) {
      return entries;
    }
    entries.sort(null);
    return entries;
  }
}
