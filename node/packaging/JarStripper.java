import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;

/**
 * Removes manifests and signatures from the jars given as arguments, and replaces the base classes
 * of a multi-release jar with those for this Java version.
 *
 * <p>Otherwise the JVM reads the manifest, in interpreted code, for each class in the AOT cache,
 * which doubles the startup time of a command. It also never caches classes from a signed jar.
 */
final class JarStripper {
  private JarStripper() {}

  public static void main(String[] jars) throws IOException {
    for (String jar : jars) {
      try (FileSystem files = FileSystems.newFileSystem(Path.of(jar))) {
        strip(files.getPath("/META-INF"));
      }
    }
  }

  private static void strip(Path folder) throws IOException {
    Path manifest = folder.resolve("MANIFEST.MF");
    if (!Files.exists(manifest)) {
      return;
    }
    if (Files.readString(manifest).contains("Multi-Release: true")) {
      for (int version = 9; version <= Runtime.version().feature(); version++) {
        replace(folder.resolve("versions/" + version), folder.getParent());
      }
    }
    for (Path file : list(folder)) {
      if (file.toString().matches(".*\\.(MF|SF|RSA|DSA|EC)")) {
        Files.delete(file);
      }
    }
  }

  private static void replace(Path newer, Path older) throws IOException {
    if (!Files.exists(newer)) {
      return;
    }
    List<Path> classes;
    try (Stream<Path> all = Files.walk(newer)) {
      classes = all.filter(Files::isRegularFile).toList();
    }
    for (Path one : classes) {
      Path to = older.resolve(newer.relativize(one).toString());
      Files.createDirectories(to.getParent());
      Files.move(one, to, StandardCopyOption.REPLACE_EXISTING);
    }
  }

  private static List<Path> list(Path folder) throws IOException {
    try (Stream<Path> all = Files.list(folder)) {
      return all.toList();
    }
  }
}
