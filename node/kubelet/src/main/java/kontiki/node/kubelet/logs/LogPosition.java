package kontiki.node.kubelet.logs;

/**
 * A position in a container log. It stays valid across rotation, compression, the deletion of the
 * pod and restarts of the kubelet.
 *
 * @param segment the number of a file of the log: 0 for the first, and one more after each rotation
 * @param offset the number of uncompressed bytes from the start of that file
 */
public record LogPosition(long segment, long offset) {
  public static final LogPosition START = new LogPosition(0, 0);

  public boolean isBefore(LogPosition other) {
    return segment == other.segment ? offset < other.offset : segment < other.segment;
  }

  /** Returns the position that is this many bytes later in the same segment. */
  public LogPosition plus(long bytes) {
    return new LogPosition(segment, offset + bytes);
  }
}
