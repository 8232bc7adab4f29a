package kontiki.node.kubelet.logs;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import kontiki.base.limits.NamespaceBudget;

/**
 * The memory of one search. Each buffer has a size that it always gets, and grows beyond that only
 * while the node's budget has room, so a search never waits for another. Used by one thread.
 */
final class SearchMemory implements AutoCloseable {
  private static final long KIB = 1024;
  private static final long MIB = 1024 * KIB;

  /** The sizes that the buffers always get, with the buffers for reading and for the response. */
  static final long BASE_BYTES = 3 * MIB;

  /** About the most by which the buffers of a search grow. */
  static final long MAX_GROWTH_BYTES = 20 * MIB;

  private static final long GROWTH_STEP_BYTES = 512 * KIB;

  private final List<Buffer> buffers = new ArrayList<>();

  /** For matches that wait to be sorted. Beyond it, the oldest are sent at once. */
  final Buffer matches = new Buffer(MIB, 4 * MIB);

  /** For lines and stack traces that are being joined. Beyond it, they are cut. */
  final Buffer joining = new Buffer(512 * KIB, 2 * MIB);

  final Buffer tail = new Buffer(MIB, 16 * MIB);

  private final NamespaceBudget budget;
  private final Set<String> namespaces;
  private boolean mayGrow = true;

  SearchMemory(NamespaceBudget budget, Set<String> namespaces) {
    this.budget = budget;
    this.namespaces = namespaces;
  }

  /** The size of one buffer. */
  final class Buffer {
    private final long base;
    private final long max;
    private long size;

    private Buffer(long base, long max) {
      this.base = base;
      this.max = max;
      this.size = base;
      buffers.add(this);
    }

    /** Tries to grow to this size, and returns the size that the buffer may have. */
    long growTo(long bytes) {
      while (mayGrow
          && size < Math.min(bytes, max)
          && budget.tryCharge(namespaces, GROWTH_STEP_BYTES)) {
        size += GROWTH_STEP_BYTES;
      }
      return size;
    }
  }

  /** Shrinks the buffers for good, and returns their growth to the budget. */
  void shrink() {
    mayGrow = false;
    for (Buffer buffer : buffers) {
      budget.release(namespaces, buffer.size - buffer.base);
      buffer.size = buffer.base;
    }
  }

  @Override
  public void close() {
    shrink();
  }
}
