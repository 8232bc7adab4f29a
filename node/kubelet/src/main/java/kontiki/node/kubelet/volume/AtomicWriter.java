package kontiki.node.kubelet.volume;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import kontiki.node.kubelet.files.DirectoryReader;
import kontiki.node.kubelet.files.FileStatus;
import kontiki.node.kubelet.files.PathHandle;
import kontiki.node.kubelet.files.RawFileNameBytes;
import kontiki.node.kubelet.files.TreeDeleter;
import kontiki.node.kubelet.files.TreeWalker;
import org.jspecify.annotations.Nullable;

/**
 * Writes a set of files to a directory atomically, so that a reader sees either the old set or the
 * new one. The files are in a hidden directory that the {@code ..data} symlink points to, and
 * renaming that symlink commits an update. Each visible name is a symlink through {@code ..data}.
 *
 * <p>The directory's content is not trusted, because a container that an older kubelet started can
 * write to it. Only one thread may write to a directory at a time.
 */
final class AtomicWriter {
  private static final String HIDDEN = "..";
  private static final RawFileNameBytes DATA = new RawFileNameBytes("..data");
  private static final RawFileNameBytes NEXT_DATA = new RawFileNameBytes("..data_tmp");
  private static final DateTimeFormatter TIMESTAMP =
      DateTimeFormatter.ofPattern("yyyy_MM_dd_HH_mm_ss.").withZone(ZoneOffset.UTC);
  private static final int DIRECTORY_MODE = 0755;

  /** A file to write, with its permission bits and its owner's UID (null for the kubelet's). */
  record FileProjection(byte[] bytes, int mode, @Nullable Long owner) {}

  private final PathHandle volume;
  private final Map<List<RawFileNameBytes>, FileProjection> files = new LinkedHashMap<>();
  private final int gid;

  private AtomicWriter(PathHandle volume, Map<String, FileProjection> files, @Nullable Long group)
      throws IOException {
    this.volume = volume;
    this.gid = group == null ? volume.status().gid() : group.intValue();
    for (Map.Entry<String, FileProjection> file : files.entrySet()) {
      List<RawFileNameBytes> path = RawFileNameBytes.of(file.getKey()).elements();
      if (path.isEmpty() || isHidden(path.getFirst()) || path.contains(RawFileNameBytes.PARENT)) {
        throw new IOException(
            "the path \"" + RawFileNameBytes.of(file.getKey()) + "\" leaves its volume");
      }
      this.files.put(path, file.getValue());
    }
  }

  /**
   * Replaces the directory's content with these files, keyed by relative path.
   *
   * @param group the GID of the files; null for the directory's group
   */
  static void write(Path directory, Map<String, FileProjection> files, @Nullable Long group)
      throws IOException {
    try (PathHandle volume = PathHandle.of(directory)) {
      new AtomicWriter(volume, files, group).write();
    }
  }

  /** Returns whether a set of files has been written to the directory. */
  static boolean isWritten(Path directory) {
    return Files.isSymbolicLink(directory.resolve(DATA.bytes()));
  }

  private void write() throws IOException {
    RawFileNameBytes current = linkTarget(DATA);
    if (current == null || !isUpToDate(current)) {
      boolean replacesLink = current != null;
      current =
          new RawFileNameBytes(
              HIDDEN
                  + TIMESTAMP.format(Instant.now())
                  + (ThreadLocalRandom.current().nextLong() >>> 1));
      create(current);
      TreeDeleter.delete(volume, NEXT_DATA);
      volume.createLink(NEXT_DATA, current);
      if (!replacesLink) {
        TreeDeleter.delete(volume, DATA);
      }
      Files.move(volume.entry(NEXT_DATA), volume.entry(DATA), StandardCopyOption.ATOMIC_MOVE);
    }
    updateVisibleLinks(current);
  }

  private void create(RawFileNameBytes name) throws IOException {
    try (PathHandle data = volume.subdirectory(name, DIRECTORY_MODE, gid)) {
      for (Map.Entry<List<RawFileNameBytes>, FileProjection> file : files.entrySet()) {
        create(data, file.getKey(), file.getValue());
      }
    } catch (IOException failure) {
      TreeDeleter.delete(volume, name);
      throw failure;
    }
  }

  private void create(PathHandle data, List<RawFileNameBytes> path, FileProjection content)
      throws IOException {
    PathHandle directory = data.duplicate();
    try {
      for (RawFileNameBytes name : path.subList(0, path.size() - 1)) {
        try (PathHandle parent = directory) {
          directory = parent.subdirectory(name, DIRECTORY_MODE, gid);
        }
      }
      try (PathHandle file = directory.createFile(path.getLast())) {
        file.setPermissions(0600);
        file.overwrite(content.bytes);
        if (content.owner != null) {
          file.setOwner(content.owner.intValue());
        }
        file.setGroup(gid);
        file.setPermissions(content.mode);
      }
    } finally {
      directory.close();
    }
  }

  /**
   * Adds and removes symlinks. Other visible entries are kept, because they are mount points of
   * other volumes.
   */
  private void updateVisibleLinks(RawFileNameBytes current) throws IOException {
    Set<RawFileNameBytes> missing = new HashSet<>();
    files.keySet().forEach(path -> missing.add(path.getFirst()));
    try (DirectoryReader entries = new DirectoryReader(volume)) {
      for (RawFileNameBytes name = entries.next(); name != null; name = entries.next()) {
        if (name.equals(DATA) || name.equals(current)) {
          continue;
        }
        RawFileNameBytes target = linkTarget(name);
        boolean wanted = missing.contains(name) && dataLinkTarget(name).equals(target);
        if (isHidden(name) || (target != null && !wanted)) {
          TreeDeleter.delete(volume, name);
        } else {
          missing.remove(name);
        }
      }
    }
    for (RawFileNameBytes name : missing) {
      volume.createLink(name, dataLinkTarget(name));
    }
  }

  private static RawFileNameBytes dataLinkTarget(RawFileNameBytes name) {
    return new RawFileNameBytes(DATA.bytes() + "/" + name.bytes());
  }

  private static boolean isHidden(RawFileNameBytes name) {
    return name.bytes().startsWith(HIDDEN);
  }

  private @Nullable RawFileNameBytes linkTarget(RawFileNameBytes name) throws IOException {
    try (PathHandle link = volume.child(name)) {
      return link != null && link.status().isLink() ? link.linkTarget() : null;
    }
  }

  private boolean isUpToDate(RawFileNameBytes name) throws IOException {
    try (PathHandle data = name.isEntry() && isHidden(name) ? volume.child(name) : null) {
      if (data == null || !data.status().isDirectory()) {
        return false;
      }
      long expected = 0;
      for (Map.Entry<List<RawFileNameBytes>, FileProjection> file : files.entrySet()) {
        FileProjection content = file.getValue();
        if (!matches(data, file.getKey(), content)) {
          return false;
        }
        expected += isMountPoint(content.bytes.length, content.mode) ? 0 : 1;
      }
      return countFiles(data) == expected;
    } catch (TreeWalker.TooDeepException tooDeep) {
      return false;
    }
  }

  private static boolean matches(
      PathHandle data, List<RawFileNameBytes> path, FileProjection content) throws IOException {
    PathHandle entry = data.duplicate();
    for (RawFileNameBytes name : path) {
      try (PathHandle parent = entry) {
        entry = parent.status().isDirectory() ? parent.child(name) : null;
      }
      if (entry == null) {
        return false;
      }
    }
    try (PathHandle file = entry) {
      return file.status().permissions() == content.mode && file.hasContent(content.bytes);
    }
  }

  private static long countFiles(PathHandle data) throws IOException {
    long[] count = {0};
    TreeWalker.walk(
        data,
        (_, entry) -> {
          FileStatus status = entry.status();
          if (!status.isDirectory() && !isMountPoint(status.size(), status.permissions())) {
            count[0]++;
          }
        });
    return count[0];
  }

  /** Returns whether a file looks like a placeholder that was created as a mount point. */
  private static boolean isMountPoint(long size, int permissions) {
    return size == 0 && permissions == 0;
  }
}
