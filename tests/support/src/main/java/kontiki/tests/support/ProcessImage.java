package kontiki.tests.support;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rocksdb.util.Environment;

/**
 * The files that a module's tests start Kontiki's processes from: the test class path as jars, the
 * RocksDB native library, and an AOT cache. They cut a process's startup CPU time by more than
 * half. They are in target/process-image, and are rebuilt, by one JVM at a time, when a class or
 * library changes. Thread-safe.
 */
public final class ProcessImage {
  private static final Path ROOT = Path.of(System.getProperty("kontiki.root", "../.."));
  private static final Path DIRECTORY = Path.of("target/process-image").toAbsolutePath();
  private static final Path CACHE = DIRECTORY.resolve("classes.aot");
  private static final Path FINGERPRINT_FILE = DIRECTORY.resolve("made-of");
  private static final String JAVA =
      Path.of(System.getProperty("java.home"), "bin", "java").toString();

  private static final List<String> OPTIONS =
      List.of(
          "-Xmx256m",
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow",
          "-Xlog:aot=off",
          "-Xlog:cds=off",
          "-Djava.library.path=" + DIRECTORY);

  /** Runs one process that loads the classes that the tests need, and lets it exit normally. */
  @FunctionalInterface
  public interface Training {
    /**
     * Runs the process, and returns when it has exited.
     *
     * @param recording the java command of that process, without the main class
     * @param plain the java command of any other processes that it needs
     * @param directory an empty directory, which is deleted after a successful training
     */
    void run(List<String> recording, List<String> plain, Path directory)
        throws IOException, InterruptedException;
  }

  private final Training training;
  private boolean isCurrent;

  public ProcessImage(Training training) {
    this.training = training;
  }

  /** Returns the java command with its options, without the main class. */
  public synchronized List<String> java() throws IOException, InterruptedException {
    if (!isCurrent) {
      update();
      isCurrent = true;
    }
    return command("-XX:AOTCache=" + CACHE);
  }

  private void update() throws IOException, InterruptedException {
    Files.createDirectories(DIRECTORY);
    try (FileChannel file =
        FileChannel.open(
            DIRECTORY.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      file.lock(); // closing the channel releases it
      List<Path> classPath = classPath();
      String state = fingerprint(classPath);
      if (!Files.exists(FINGERPRINT_FILE) || !Files.readString(FINGERPRINT_FILE).equals(state)) {
        Files.deleteIfExists(FINGERPRINT_FILE);
        writeJars(classPath);
        unpackRocksDb();
        recordCache();
        Files.writeString(FINGERPRINT_FILE, state);
      }
    }
  }

  private static List<String> command(String cache) throws IOException {
    List<String> command = new ArrayList<>(List.of(JAVA));
    command.addAll(OPTIONS);
    command.add(cache);
    command.add("-cp");
    command.add(
        jars().stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator)));
    return command;
  }

  private static List<Path> classPath() {
    String all =
        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    return Stream.of(all.split(File.pathSeparator)).map(Path::of).filter(Files::exists).toList();
  }

  /** Lists every file on the class path with its size and modification time. */
  private static String fingerprint(List<Path> classPath) throws IOException {
    StringBuilder state = new StringBuilder(JAVA).append('\n');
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

  /** Returns the jars in class path order. */
  private static List<Path> jars() throws IOException {
    try (Stream<Path> all = Files.list(DIRECTORY)) {
      return all.filter(file -> file.toString().endsWith(".jar")).sorted().toList();
    }
  }

  private static void writeJars(List<Path> classPath) throws IOException, InterruptedException {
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
    Path stripper = ROOT.resolve("node/distribution/installation/JarStripper.java");
    List<String> strip = new ArrayList<>(List.of(JAVA, stripper.toString()));
    jars().forEach(jar -> strip.add(jar.toString()));
    if (new ProcessBuilder(strip).inheritIO().start().waitFor() != 0) {
      throw new IOException("the jars in " + DIRECTORY + " cannot be stripped");
    }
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

  private static void unpackRocksDb() throws IOException {
    String name = Environment.getJniLibraryFileName("rocksdb");
    Path library = DIRECTORY.resolve(name);
    Files.deleteIfExists(library);
    try (InputStream in = Environment.class.getClassLoader().getResourceAsStream(name)) {
      Files.copy(Objects.requireNonNull(in, name), library);
    }
  }

  private void recordCache() throws IOException, InterruptedException {
    Files.deleteIfExists(CACHE);
    Path directory = Files.createTempDirectory(DIRECTORY, "recording");
    training.run(command("-XX:AOTCacheOutput=" + CACHE), command("-XX:AOTMode=off"), directory);
    if (!Files.exists(CACHE)) {
      throw new IOException("the training has recorded no AOT cache; see the logs in " + directory);
    }
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
