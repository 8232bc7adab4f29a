package kontiki.node.kubelet.volume;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import kontiki.node.kubelet.files.ConfinedPath;
import kontiki.node.kubelet.files.ConfinedPath.IfMissing;
import kontiki.node.kubelet.files.OpenPath;
import kontiki.node.kubelet.runtime.VolumeParts;
import org.jspecify.annotations.Nullable;

/**
 * Mounts and reads subPaths of volumes. Containers can change a volume at any moment, so a path is
 * opened once, and only the handle is used afterwards.
 */
public final class SubPaths implements VolumeParts {
  private static final int MAX_TEXT_BYTES = 1 << 20;

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final VolumeCalls calls = new VolumeCalls(TIMEOUT);
  private final Mounts mounts;

  public SubPaths(Mounts mounts) {
    this.mounts = mounts;
  }

  @Override
  public void show(Path volume, String relative, Path place) throws IOException {
    calls.call(volume, () -> bind(volume, relative, place));
  }

  private Path bind(Path volume, String relative, Path place) throws IOException {
    try (OpenPath part = create(volume, relative, IfMissing.CREATE_DIRECTORY)) {
      mounts.unmountBelow(place);
      Files.createDirectories(place.getParent());
      Files.deleteIfExists(place);
      if (part.status().isDirectory()) {
        Files.createDirectory(place);
      } else {
        Files.createFile(place);
      }
      mounts.bind(part.path(), place);
      return place;
    }
  }

  @Override
  public void createMountPoint(Path volume, String relative, @Nullable Path source)
      throws IOException {
    boolean directory = source != null && calls.call(source, () -> Files.isDirectory(source));
    create(volume, relative, directory ? IfMissing.CREATE_DIRECTORY : IfMissing.CREATE_FILE)
        .close();
  }

  private static OpenPath create(Path volume, String relative, IfMissing ifMissing)
      throws IOException {
    OpenPath part = ConfinedPath.open(volume, relative, ifMissing);
    if (part == null) {
      throw new NoSuchFileException(relative);
    }
    return part;
  }

  @Override
  public Optional<String> text(Path volume, String relative) throws IOException {
    try (OpenPath file = ConfinedPath.open(volume, relative, IfMissing.RETURN_NULL)) {
      if (file == null) {
        return Optional.empty();
      }
      if (!file.status().isRegularFile() || file.status().size() > MAX_TEXT_BYTES) {
        throw new IOException("must be a regular file of at most " + MAX_TEXT_BYTES + " bytes");
      }
      return Optional.of(new String(file.readLast(MAX_TEXT_BYTES), StandardCharsets.UTF_8));
    }
  }
}
