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
public final class TreeWalk {
  /** Bounds the memory of a walk, which is about 40 bytes for each level. */
  public static final int MAX_DEPTH = 32_768;

  static final int OPEN_LEVELS = 16;

  /** Receives the entries below the root. A handle is valid only during the call. */
  public interface Visitor {
    /** Called for every entry; for a directory, before its entries. */
    void visit(FileName name, OpenPath entry) throws IOException;

    /** Called after the entries of a directory, also for the root. */
    default void leave(OpenPath directory) throws IOException {}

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

  private record Open(OpenPath directory, DirectoryReader entries) implements AutoCloseable {
    static Open of(OpenPath directory, long position) throws IOException {
      OpenPath own = directory.duplicate();
      try {
        return new Open(own, new DirectoryReader(own, position));
      } catch (IOException failure) {
        own.close();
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

  private record Closed(long inode, long position) {}

  private final Visitor visitor;
  private final long mount;

  /** The top levels, followed by the current directory. */
  private final Deque<Open> open = new ArrayDeque<>();

  /** The levels between the top levels and the current directory. */
  private final Deque<Closed> closed = new ArrayDeque<>();

  private TreeWalk(Visitor visitor, long mount) {
    this.visitor = visitor;
    this.mount = mount;
  }

  public static void walk(OpenPath root, Visitor visitor) throws IOException {
    TreeWalk walk = new TreeWalk(visitor, root.status().mount());
    try {
      walk.open.add(Open.of(root, 0));
      while (!walk.open.isEmpty()) {
        walk.step(walk.open.getLast());
      }
    } finally {
      for (Open level : walk.open) {
        level.close();
      }
    }
  }

  private void step(Open current) throws IOException {
    FileName name = current.entries.next();
    if (name == null) {
      visitor.leave(current.directory);
      ascend();
      return;
    }
    try (OpenPath entry = current.directory.child(name)) {
      if (entry != null && entry.status().mount() == mount) {
        visitor.visit(name, entry);
        if (entry.status().isDirectory()) {
          descend(entry);
        }
      }
    }
  }

  private void descend(OpenPath directory) throws IOException {
    if (open.size() + closed.size() > MAX_DEPTH) {
      throw new TooDeepException();
    }
    if (open.size() > OPEN_LEVELS) {
      try (Open parent = open.removeLast()) {
        closed.add(new Closed(parent.directory.status().inode(), parent.entries.position()));
      }
    }
    open.add(Open.of(directory, 0));
  }

  private void ascend() throws IOException {
    try (Open done = open.removeLast()) {
      Closed expected = closed.pollLast();
      if (expected == null) {
        return;
      }
      Open parent = reopen(done.directory, expected);
      if (parent == null) {
        closed.clear();
        visitor.moved();
      } else {
        open.add(parent);
      }
    }
  }

  private @Nullable Open reopen(OpenPath child, Closed expected) throws IOException {
    try (OpenPath parent = child.parent()) {
      return parent.status().mount() == mount && parent.status().inode() == expected.inode
          ? Open.of(parent, expected.position)
          : null;
    }
  }
}
