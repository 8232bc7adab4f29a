package kontiki.kvstore.server;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rocksdb.util.Environment;

/**
 * The files that member processes run from: the test class path as jars, the RocksDB native
 * library, and a cache of loaded classes. They cut a member's startup CPU time by more than half.
 * Rebuilt, by one process at a time, when a class or library changes.
 */
final class MemberProcessImage {
  private static final Path ROOT = Path.of(System.getProperty("kontiki.root", "../.."));
  private static final Path DIRECTORY = Path.of("target/members").toAbsolutePath();
  private static final Path CACHE = DIRECTORY.resolve("member.aot");
  private static final Path FINGERPRINT_FILE = DIRECTORY.resolve("made-of");

  private static final List<String> OPTIONS =
      List.of(
          "-Xmx256m",
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          "-Djdk.virtualThreadScheduler.parallelism=32",
          "-XX:MaxDirectMemorySize=64m",
          "-XX:-UsePerfData",
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow",
          "-Xlog:aot=off",
          "-Xlog:cds=off",
          "-Djava.library.path=" + DIRECTORY);

  private MemberProcessImage() {}

  /** Returns the java command with its options, without the main class. */
  static synchronized List<String> java() throws IOException, InterruptedException {
    Files.createDirectories(DIRECTORY);
    try (FileChannel file =
            FileChannel.open(
                DIRECTORY.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock _ = file.lock()) {
      List<Path> classPath = classPath();
      String state = fingerprint(classPath);
      if (!Files.exists(FINGERPRINT_FILE) || !Files.readString(FINGERPRINT_FILE).equals(state)) {
        build(classPath);
        Files.writeString(FINGERPRINT_FILE, state);
      }
    }
    return java("-XX:AOTCache=" + CACHE);
  }

  private static List<String> java(String cache) throws IOException {
    List<String> command = new ArrayList<>(List.of(executable()));
    command.addAll(OPTIONS);
    command.add(cache);
    command.add("-cp");
    command.add(
        jars().stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator)));
    return command;
  }

  private static String executable() {
    return Path.of(System.getProperty("java.home"), "bin", "java").toString();
  }

  private static List<Path> classPath() {
    String all =
        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    return Stream.of(all.split(File.pathSeparator)).map(Path::of).filter(Files::exists).toList();
  }

  /** Lists every file on the class path with its size and modification time. */
  private static String fingerprint(List<Path> classPath) throws IOException {
    StringBuilder state = new StringBuilder(executable()).append('\n');
    for (Path entry : classPath) {
      try (Stream<Path> files = Files.walk(entry)) {
        for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
          state.append(file).append(' ').append(Files.size(file));
          state.append(' ').append(Files.getLastModifiedTime(file)).append('\n');
        }
      }
    }
    return state.toString();
  }

  /** In class path order. */
  private static List<Path> jars() throws IOException {
    try (Stream<Path> all = Files.list(DIRECTORY)) {
      return all.filter(file -> file.toString().endsWith(".jar")).sorted().toList();
    }
  }

  private static void build(List<Path> classPath) throws IOException, InterruptedException {
    Files.deleteIfExists(FINGERPRINT_FILE);
    for (Path old : jars()) {
      Files.delete(old);
    }
    for (int i = 0; i < classPath.size(); i++) {
      Path entry = classPath.get(i);
      Path jar = DIRECTORY.resolve("%03d.jar".formatted(i));
      if (Files.isDirectory(entry)) {
        pack(entry, jar);
      } else {
        Files.copy(entry, jar);
      }
    }
    List<String> bare =
        new ArrayList<>(
            List.of(
                executable(),
                ROOT.resolve("node/distribution/installation/JarStripper.java").toString()));
    jars().forEach(jar -> bare.add(jar.toString()));
    if (new ProcessBuilder(bare).inheritIO().start().waitFor() != 0) {
      throw new IOException("the members' jars cannot be stripped");
    }
    unpackEngine();
    recordCache();
  }

  private static void pack(Path directory, Path jar) throws IOException {
    int result =
        ToolProvider.findFirst("jar")
            .orElseThrow()
            .run(
                System.out,
                System.err,
                "--create",
                "--no-manifest",
                "--file=" + jar,
                "-C",
                directory.toString(),
                ".");
    if (result != 0) {
      throw new IOException(directory + " cannot be made into a jar");
    }
  }

  private static void unpackEngine() throws IOException {
    String name = Environment.getJniLibraryFileName("rocksdb");
    Path library = DIRECTORY.resolve(name);
    Files.deleteIfExists(library);
    try (InputStream in = Environment.class.getClassLoader().getResourceAsStream(name)) {
      Files.copy(Objects.requireNonNull(in, name), library);
    }
  }

  /** The first of three members records the classes that it loads until it exits. */
  private static void recordCache() throws IOException, InterruptedException {
    Path directory = Files.createTempDirectory(DIRECTORY, "recording");
    List<String> others = java("-XX:AOTMode=off");
    List<String> first = java("-XX:AOTCacheOutput=" + CACHE);
    Files.deleteIfExists(CACHE);
    try (ProcessCluster cluster =
        new ProcessCluster(
            directory, directory, 3, member -> member == 1 ? first : others, List.of())) {
      cluster.startAll();
      cluster.awaitServing();
      cluster.terminate(1);
    } finally {
      TestCluster.wipe(directory);
    }
    if (!Files.exists(CACHE)) {
      throw new IOException("a member has not recorded what it loads");
    }
  }
}
