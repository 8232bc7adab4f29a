package kontiki.node.setup.host.system;

import java.io.IOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A host for a contract test, with what a container could do to its files. */
public interface TestHost {
  Host host();

  /** Returns an empty directory. */
  Path root();

  /** Overwrites the start of a file through a mapping that stays open. */
  void writeMapped(Path file, String text) throws IOException;

  /** Adds a file to a directory that no program can read. */
  void addUnreadableFile(Path directory) throws IOException;

  /** Returns when the next change of a file will get a later ctime than all earlier changes. */
  void awaitNextFileTime() throws IOException;

  default void write(Path file, String text) throws IOException {
    host().write(file, text.getBytes(StandardCharsets.UTF_8));
  }

  default String read(Path file) throws IOException {
    return new String(host().read(file).orElseThrow(), StandardCharsets.UTF_8);
  }

  /** A {@link MemoryHost}. */
  record InMemory(MemoryHost host, Path root) implements TestHost {
    public static InMemory create() {
      MemoryHost host = new MemoryHost(new MemoryClock(), _ -> {});
      host.directory(Path.of("/test"));
      return new InMemory(host, Path.of("/test"));
    }

    @Override
    public void writeMapped(Path file, String text) throws IOException {
      host.enter("mmap");
      host.overwriteMapped(host.file(file), text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void addUnreadableFile(Path directory) {
      host.entry(host.directory(directory), "unreadable", false).setReadable(false);
    }

    @Override
    public void awaitNextFileTime() throws IOException {
      host.enter("wait");
    }
  }

  /** This host. */
  record Local(Host host, Path root, Map<Path, MappedByteBuffer> mappings) implements TestHost {
    public Local(Path root) {
      this(new LocalHost(), root, new HashMap<>());
    }

    @Override
    public void writeMapped(Path file, String text) throws IOException {
      if (!mappings.containsKey(file)) {
        try (var channel =
            FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
          mappings.put(file, channel.map(FileChannel.MapMode.READ_WRITE, 0, channel.size()));
        }
      }
      mappings.get(file).put(0, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Even root cannot open a path of more than 4,095 bytes. */
    @Override
    public void addUnreadableFile(Path directory) throws IOException {
      String script = "cd \"$0\"; for i in $(seq 21); do mkdir \"$1\"; cd \"$1\"; done";
      Command.of(List.of("bash", "-ec", script, directory.toString(), "d".repeat(200))).runOn(host);
    }

    @Override
    public void awaitNextFileTime() throws IOException {
      Path probe = root.resolve("clock");
      Instant start = Instant.now();
      do {
        Files.writeString(probe, "x");
      } while (!Files.getLastModifiedTime(probe).toInstant().isAfter(start));
      Files.delete(probe);
    }
  }
}
