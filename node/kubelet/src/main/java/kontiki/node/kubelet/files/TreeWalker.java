package kontiki.node.kubelet.files;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Walks a directory tree that containers may be changing. It never follows symbolic links, skips
 * mount points, and uses no path longer than one name.
 *
 * <p>Only the top {@link #OPEN_LEVELS} directories and the current one are kept open. The walk
 * returns to the others through {@code ..} and verifies that it reached the expected directory.
 */
public final class TreeWalker {
  /** Bounds the memory of a walk, which is about 40 bytes for each level. */
  public static final int MAX_DEPTH = 32_768;

  static final int OPEN_LEVELS = 16;

  /** Receives the entries below the root. A handle is valid only during the call. */
  public interface Visitor {
    /** Called for every entry; for a directory, before its entries. */
    void visit(RawFileNameBytes name, PathHandle entry) throws IOException;

    /** Called after the entries of a directory, also for the root. */
    default void leave(PathHandle directory) throws IOException {}

    /** Called when a deep directory was moved during the walk, so that some entries are skipped. */
    default void moved() throws IOException {}
  }

  /** Thrown if the tree has more than {@link #MAX_DEPTH} levels. */
  public static final class TooDeepException extends IOException {
    private static final long serialVersionUID = 1L;

    TooDeepException() {
      super("directories are nested more than " + MAX_DEPTH + " levels deep: remove them");
    }
  }

  private record OpenLevel(PathHandle directory, DirectoryReader entries) implements AutoCloseable {
    static OpenLevel of(PathHandle directory, long position) throws IOException {
      PathHandle handle = directory.duplicate();
      try {
        return new OpenLevel(handle, new DirectoryReader(handle, position));
      } catch (IOException failure) {
        handle.close();
        throw failure;
      }
    }

    @Override
    public void close() throws IOException {
      try (directory) {
        entries.close();
      }
    }
  }

  private record ClosedLevel(long inode, long position) {}

  private final Visitor visitor;
  private final long mount;

  /** The top levels, followed by the current directory. */
  private final Deque<OpenLevel> open = new ArrayDeque<>();

  /** The levels between the top levels and the current directory. */
  private final Deque<ClosedLevel> closed = new ArrayDeque<>();

  private TreeWalker(Visitor visitor, long mount) {
    this.visitor = visitor;
    this.mount = mount;
  }

  public static void walk(PathHandle root, Visitor visitor) throws IOException {
    TreeWalker walk = new TreeWalker(visitor, root.status().mount());
    try {
      walk.open.add(OpenLevel.of(root, 0));
      while (!walk.open.isEmpty()) {
        walk.step(walk.open.getLast());
      }
    } finally {
      for (OpenLevel level : walk.open) {
        level.close();
      }
    }
  }

  private void step(OpenLevel current) throws IOException {
    RawFileNameBytes name = current.entries.next();
    if (name == null) {
      visitor.leave(current.directory);
      ascend();
      return;
    }
    try (PathHandle entry = current.directory.child(name)) {
      if (entry != null && entry.status().mount() == mount) {
        visitor.visit(name, entry);
        if (entry.status().isDirectory()) {
          descend(entry);
        }
      }
    }
  }

  private void descend(PathHandle directory) throws IOException {
    if (open.size() + closed.size() > MAX_DEPTH) {
      throw new TooDeepException();
    }
    if (open.size() > OPEN_LEVELS) {
      try (OpenLevel parent = open.removeLast()) {
        closed.add(new ClosedLevel(parent.directory.status().inode(), parent.entries.position()));
      }
    }
    open.add(OpenLevel.of(directory, 0));
  }

  private void ascend() throws IOException {
    try (OpenLevel done = open.removeLast()) {
      ClosedLevel expected = closed.pollLast();
      if (expected == null) {
        return;
      }
      OpenLevel parent = reopen(done.directory, expected);
      if (parent == null) {
        closed.clear();
        visitor.moved();
      } else {
        open.add(parent);
      }
    }
  }

  private @Nullable OpenLevel reopen(PathHandle child, ClosedLevel expected) throws IOException {
    try (PathHandle parent = child.parent()) {
      return parent.status().mount() == mount && parent.status().inode() == expected.inode
          ? OpenLevel.of(parent, expected.position)
          : null;
    }
  }
}
