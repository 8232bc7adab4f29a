package kontiki.node.kubelet.mount;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import kontiki.node.cri.ImageMount;
import org.jspecify.annotations.Nullable;

/** Fakes bind mounts with symbolic links, so that tests do not need root. */
public final class SymlinkMounts implements Mounter {
  private final Set<Path> links = ConcurrentHashMap.newKeySet();

  @Override
  public boolean mountTmpfs(Path directory, @Nullable Long maxBytes) {
    return false;
  }

  @Override
  public void bind(Path source, Path place) throws IOException {
    Files.delete(place);
    Files.createSymbolicLink(place, source);
    links.add(place);
  }

  @Override
  public void mountImage(ImageMount source, Path directory) {}

  /** Fakes an NFS mount with a file that records the mount arguments. */
  @Override
  public void mountNfs(String export, Path directory, List<String> options) throws IOException {
    Files.writeString(directory.resolve("mounted"), export + " " + options);
  }

  @Override
  public boolean isMounted(Path place) {
    return links.contains(place);
  }

  @Override
  public void makeShared(Path directory) {}

  @Override
  public void unmountBelow(Path directory) throws IOException {
    for (Path link : Set.copyOf(links)) {
      if (link.startsWith(directory)) {
        Files.delete(link);
        Files.createDirectory(link);
        links.remove(link);
      }
    }
  }
}
