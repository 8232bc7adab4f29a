package kontiki.orchestrator.compose.load;

/**
 * Limits what a small file can grow to when aliases, extends, env files and secrets are copied into
 * many services. Not thread-safe.
 */
public final class SizeLimit {
  private static final long MAX_BYTES = 16 << 20;

  /** What a value needs besides its text. */
  private static final int VALUE_BYTES = 48;

  private long bytes;

  public void add(long size, SourceLocation location) {
    bytes += size;
    if (bytes > MAX_BYTES) {
      throw location.error(
          "the project exceeds the limit of 16 MiB, counting shared values and files once for each"
              + " service; split the project, or mark large secrets and configs as external");
    }
  }

  /** Adds a file that has one value on each line. */
  void addLines(String text, SourceLocation location) {
    add(
        text.length()
            + VALUE_BYTES
                * text.lines().filter(line -> !line.isBlank() && !line.startsWith("#")).count(),
        location);
  }

  /** Adds a tree with its keys, and returns it. */
  ComposeNode add(ComposeNode tree) {
    add(VALUE_BYTES + (tree.value() instanceof String text ? text.length() : 0), tree.location());
    tree.items().forEach(this::add);
    tree.entries()
        .forEach((key, child) -> {
          add(key.length(), child.location());
          add(child);
        });
    return tree;
  }
}
