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
import kontiki.node.kubelet.files.PathHandle;
import kontiki.node.kubelet.mount.Mounter;
import kontiki.node.kubelet.runtime.SubPathAccessor;
import org.jspecify.annotations.Nullable;

/**
 * Mounts and reads subPaths of volumes. Containers can change a volume at any moment, so a path is
 * opened once, and only the handle is used afterwards.
 */
public final class SubPathMounter implements SubPathAccessor {
  private static final int MAX_TEXT_BYTES = 1 << 20;

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final VolumeIoExecutor calls = new VolumeIoExecutor(TIMEOUT);
  private final Mounter mounts;

  public SubPathMounter(Mounter mounts) {
    this.mounts = mounts;
  }

  @Override
  public void bindSubPath(Path volume, String relative, Path target) throws IOException {
    calls.call(volume, () -> bind(volume, relative, target));
  }

  private Path bind(Path volume, String relative, Path target) throws IOException {
    try (PathHandle subPath = create(volume, relative, IfMissing.CREATE_DIRECTORY)) {
      mounts.unmountBelow(target);
      Files.createDirectories(target.getParent());
      Files.deleteIfExists(target);
      if (subPath.status().isDirectory()) {
        Files.createDirectory(target);
      } else {
        Files.createFile(target);
      }
      mounts.bind(subPath.path(), target);
      return target;
    }
  }

  @Override
  public void createMountPoint(Path volume, String relative, @Nullable Path source)
      throws IOException {
    boolean directory = source != null && calls.call(source, () -> Files.isDirectory(source));
    create(volume, relative, directory ? IfMissing.CREATE_DIRECTORY : IfMissing.CREATE_FILE)
        .close();
  }

  private static PathHandle create(Path volume, String relative, IfMissing ifMissing)
      throws IOException {
    PathHandle subPath = ConfinedPath.open(volume, relative, ifMissing);
    if (subPath == null) {
      throw new NoSuchFileException(relative);
    }
    return subPath;
  }

  @Override
  public Optional<String> readText(Path volume, String relative) throws IOException {
    try (PathHandle file = ConfinedPath.open(volume, relative, IfMissing.RETURN_NULL)) {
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
