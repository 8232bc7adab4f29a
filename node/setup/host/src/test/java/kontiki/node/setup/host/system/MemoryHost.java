package kontiki.node.setup.host.system;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.base.time.Deadline;
import kontiki.base.time.TimedOutException;

/**
 * A host in memory. Each call first goes to an interceptor, which can change the files, make the
 * call fail, or stop the process. {@link HostContract} compares it with a real host. Not
 * thread-safe.
 */
public final class MemoryHost implements Host {
  private static final Duration CALL_TIME = Duration.ofMillis(5);

  /** Runs before each call. */
  public interface Interceptor {
    void before(String call) throws IOException;
  }

  /** A program that the host can run. */
  public interface Program {
    Command.Result run(MemoryHost host, Command command) throws IOException;
  }

  /** Stands for {@code kill -9}. An interceptor throws it at every call until the next process. */
  public static final class Killed extends Error {
    private static final long serialVersionUID = 1;

    public Killed() {
      super("killed", null, false, false);
    }
  }

  private final MemoryClock clock;
  private final Interceptor interceptor;
  private final Map<String, Program> programs = new HashMap<>();
  private final MemoryFileTrees trees = new MemoryFileTrees(this);
  private final MemoryFile root;
  private long lastInode;

  public MemoryHost(MemoryClock clock, Interceptor interceptor) {
    this.clock = clock;
    this.interceptor = interceptor;
    this.root = newFile(true);
  }

  public void install(String name, Program program) {
    programs.put(name, program);
  }

  /** Lets some time pass, and the interceptor act. */
  public void enter(String call) throws IOException {
    clock.advance(CALL_TIME);
    interceptor.before(call);
  }

  /** Lets the time of some work pass, or throws at the deadline. */
  public void work(Duration duration, Deadline deadline) throws TimedOutException {
    Duration left = deadline.remaining();
    if (duration.compareTo(left) > 0) {
      clock.advance(left.isNegative() ? Duration.ZERO : left.plusMillis(1));
      throw new TimedOutException("the work timed out");
    }
    clock.advance(duration);
  }

  MemoryFile newFile(boolean isDirectory) {
    return new MemoryFile(isDirectory, ++lastInode, clock.now());
  }

  /** Returns null if there is none. Like the next methods, this is not intercepted. */
  public MemoryFile file(Path path) {
    MemoryFile file = root;
    for (int i = 0; file != null && i < path.getNameCount(); i++) {
      file = file.child(path.getName(i).toString());
    }
    return file;
  }

  /** Returns a directory, which it creates with its parents if it is missing. */
  public MemoryFile directory(Path path) {
    MemoryFile directory = root;
    for (Path name : path) {
      directory = entry(directory, name.toString(), true);
    }
    return directory;
  }

  /** Returns an entry of a directory, which it creates if it is missing. */
  public MemoryFile entry(MemoryFile directory, String name, boolean isDirectory) {
    MemoryFile file = directory.child(name);
    if (file == null) {
      file = newFile(isDirectory);
      link(directory, name, file);
    }
    return file;
  }

  /** Sets an entry of a directory, or removes it for null. */
  public void link(MemoryFile directory, String name, MemoryFile file) {
    if (directory.children.remove(name) != null || file != null) {
      directory.changed = clock.now();
    }
    if (file != null) {
      directory.children.put(name, file);
    }
  }

  /** Overwrites a file in place, as write(2) does. */
  public void overwrite(MemoryFile file, byte[] content) {
    file.content = content;
    file.size = Math.max(file.size, content.length);
    file.changed = clock.now();
  }

  /** Overwrites a file through mmap, which advances its ctime only if its page was clean. */
  public void overwriteMapped(MemoryFile file, byte[] content) {
    file.content = content;
    if (!file.isDirty) {
      file.changed = clock.now();
      trees.markDirty(file);
    }
  }

  @Override
  public Instant now() {
    return clock.now();
  }

  @Override
  public long nanoTime() {
    return clock.nanos();
  }

  @Override
  public void sleep(Duration duration) throws IOException {
    clock.advance(duration);
    enter("sleep");
  }

  @Override
  public Command.Result run(Command command) throws IOException {
    enter("run");
    Program program = programs.get(command.words().getFirst());
    return program == null ? new Command.Result(127, "", "not found") : program.run(this, command);
  }

  @Override
  public boolean exists(Path path) throws IOException {
    enter("exists");
    return file(path) != null;
  }

  @Override
  public boolean isDirectory(Path path) throws IOException {
    enter("isDirectory");
    MemoryFile file = file(path);
    return file != null && file.isDirectory();
  }

  @Override
  public Optional<byte[]> read(Path file) throws IOException {
    enter("read");
    return Optional.ofNullable(file(file)).map(MemoryFile::content);
  }

  @Override
  public void write(Path path, byte[] content) throws IOException {
    enter("write");
    MemoryFile file = newFile(false);
    overwrite(file, content);
    link(directory(path.getParent()), path.getFileName().toString(), file);
  }

  @Override
  public List<Path> list(Path path) throws IOException {
    enter("list");
    MemoryFile directory = file(path);
    return directory == null || !directory.isDirectory()
        ? List.of()
        : directory.names().stream().map(path::resolve).toList();
  }

  @Override
  public void createDirectory(Path directory) throws IOException {
    enter("createDirectory");
    directory(directory);
  }

  @Override
  public void move(Path source, Path target) throws IOException {
    enter("move");
    MemoryFile file = require(source);
    if (file(target) != null) {
      throw new FileAlreadyExistsException(target.toString());
    }
    link(require(target.getParent()), target.getFileName().toString(), file);
    link(require(source.getParent()), source.getFileName().toString(), null);
    file.changed = clock.now();
  }

  MemoryFile require(Path path) throws NoSuchFileException {
    MemoryFile file = file(path);
    if (file == null) {
      throw new NoSuchFileException(path.toString());
    }
    return file;
  }

  @Override
  public void delete(Path path) throws IOException {
    enter("delete");
    if (file(path) != null) {
      link(file(path.getParent()), path.getFileName().toString(), null);
    }
  }

  @Override
  public MemoryFileTrees trees() {
    return trees;
  }
}
