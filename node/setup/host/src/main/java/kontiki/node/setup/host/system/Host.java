package kontiki.node.setup.host.system;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import kontiki.base.time.TimedOutException;

/**
 * The processes, files and time of a host. Code that reaches them only through this interface can
 * be tested in memory, with a failure or a crash at any call. Thread-safe.
 */
public interface Host {
  Instant now();

  /** Returns the time of a clock that is never set, as {@link System#nanoTime} does. */
  long nanoTime();

  void sleep(Duration duration) throws IOException;

  /**
   * Runs a program until it exits, with any code. It is stopped if the calling platform thread
   * exits.
   *
   * @throws TimedOutException if it was stopped after its timeout, or for reading nothing for long
   */
  Command.Result run(Command command) throws IOException;

  /** Does not follow a link. */
  boolean exists(Path path) throws IOException;

  /** Does not follow a link. */
  boolean isDirectory(Path path) throws IOException;

  /** Reads a small file. Returns empty if it does not exist. */
  Optional<byte[]> read(Path file) throws IOException;

  /** Replaces a file atomically and durably, and creates its parents. Only root may read it. */
  void write(Path file, byte[] content) throws IOException;

  /** Returns the entries of a directory, sorted; none if it does not exist. */
  List<Path> list(Path directory) throws IOException;

  /** Creates a directory that only root may enter, and any missing parents. */
  void createDirectory(Path directory) throws IOException;

  /** Renames a file or a directory atomically and durably. Fails if the target exists. */
  void move(Path source, Path target) throws IOException;

  /** Deletes a file or a tree, if it exists. Follows no link, and enters no mount. */
  void delete(Path path) throws IOException;

  FileTrees trees();
}
