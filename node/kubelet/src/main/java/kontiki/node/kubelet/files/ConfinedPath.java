package kontiki.node.kubelet.files;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Opens a path inside a volume, one element at a time. Symbolic links are resolved here instead of
 * by the kernel, so only links that stay inside the volume work, even if a container changes them
 * concurrently.
 */
public final class ConfinedPath {
  /** Bounds the work for one path, including its links, and breaks link cycles. */
  private static final int MAX_STEPS = 4096;

  /** What to do if the path does not exist. New directories get the volume's mode and group. */
  public enum IfMissing {
    RETURN_NULL,
    CREATE_DIRECTORY,
    /** Creates an empty file with no permissions, to use as a mount point. */
    CREATE_FILE
  }

  private final Path volume;
  private final PathHandle root;
  private final IfMissing ifMissing;
  private final Deque<RawFileNameBytes> remaining = new ArrayDeque<>();
  private final List<RawFileNameBytes> resolved = new ArrayList<>();
  private PathHandle current;
  private int steps;

  private ConfinedPath(Path volume, PathHandle root, IfMissing ifMissing) throws IOException {
    this.volume = volume;
    this.root = root;
    this.ifMissing = ifMissing;
    this.current = root.duplicate();
  }

  /**
   * Opens the file or directory.
   *
   * @throws IOException also if the path leaves the volume
   */
  public static @Nullable PathHandle open(Path volume, String relative, IfMissing ifMissing)
      throws IOException {
    Path real = volume.toRealPath();
    try (PathHandle root = PathHandle.of(real)) {
      ConfinedPath path = new ConfinedPath(real, root, ifMissing);
      boolean found = false;
      try {
        path.prepend(RawFileNameBytes.of(relative).elements());
        found = path.resolve();
        return found ? path.current : null;
      } finally {
        if (!found) {
          path.current.close();
        }
      }
    }
  }

  private boolean resolve() throws IOException {
    while (!remaining.isEmpty()) {
      RawFileNameBytes name = remaining.removeFirst();
      if (name.equals(RawFileNameBytes.PARENT)) {
        if (resolved.isEmpty()) {
          throw leavesVolume();
        }
        restartAt(List.copyOf(resolved.subList(0, resolved.size() - 1)));
        continue;
      }
      PathHandle next = child(name);
      if (next == null) {
        return false;
      }
      if (next.status().isLink()) {
        try (next) {
          follow(next.linkTarget());
        }
      } else {
        moveTo(next);
        resolved.add(name);
      }
    }
    return true;
  }

  private @Nullable PathHandle child(RawFileNameBytes name) throws IOException {
    PathHandle child = current.child(name);
    if (child != null || ifMissing == IfMissing.RETURN_NULL) {
      return child;
    }
    if (ifMissing == IfMissing.CREATE_FILE && remaining.isEmpty()) {
      return current.createFile(name);
    }
    return current.subdirectory(name, root.status().permissions(), root.status().gid());
  }

  private void follow(RawFileNameBytes target) throws IOException {
    List<RawFileNameBytes> elements = target.elements();
    if (!target.isAbsolute()) {
      prepend(elements);
    } else if (target.isIn(RawFileNameBytes.of(volume))) {
      restartAt(elements.subList(volume.getNameCount(), elements.size()));
    } else {
      throw leavesVolume();
    }
  }

  /** Resolves again from the root, since the kernel's {@code ..} is wrong for moved directories. */
  private void restartAt(List<RawFileNameBytes> path) throws IOException {
    moveTo(root.duplicate());
    resolved.clear();
    prepend(path);
  }

  private void prepend(List<RawFileNameBytes> elements) throws IOException {
    steps += elements.size() + 1;
    if (steps > MAX_STEPS) {
      throw new IOException("the path has too many elements or symbolic links");
    }
    elements.reversed().forEach(remaining::addFirst);
  }

  private void moveTo(PathHandle next) throws IOException {
    PathHandle previous = current;
    current = next;
    previous.close();
  }

  private static IOException leavesVolume() {
    return new IOException("the path leaves its volume");
  }
}
