import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Removes manifests and signatures from the jars given as arguments, and replaces the base classes
 * of a multi-release jar with those for this Java version.
 *
 * <p>Otherwise the JVM reads the manifest, in interpreted code, for each class in the AOT cache,
 * which doubles the startup time of a command. It also never caches classes from a signed jar.
 *
 * <p>Also removes the network libraries that Ratis bundles for its own transports, which Kontiki
 * replaces. Each JVM keeps the names of all files on its class path in its heap.
 *
 * <p>Unregisters dnsjava's resolver. The JVM uses the first that it finds, which must be Kontiki's.
 *
 * <p>Converts the classes of picocli to the format of Java 8. Theirs is too old for the AOT cache.
 */
final class JarStripper {
  private static final Pattern UNUSED =
      Pattern.compile(
          "/org/apache/ratis/thirdparty/(io/grpc|io/netty/(handler|channel|resolver|bootstrap)"
              + "|com/google/gson|com/codahale)/.*"
              + "|/META-INF/native/.*org_apache_ratis.*");

  private JarStripper() {}

  public static void main(String[] jars) throws IOException {
    for (String jar : jars) {
      try (FileSystem files = FileSystems.newFileSystem(Path.of(jar))) {
        strip(files.getPath("/META-INF"));
        removeUnused(files.getPath("/"));
        if (Files.isDirectory(files.getPath("/org/xbill/DNS"))) {
          Files.deleteIfExists(
              files.getPath("/META-INF/services/java.net.spi.InetAddressResolverProvider"));
        }
        if (Files.isDirectory(files.getPath("/picocli"))) {
          convertToJava8(Path.of(jar), files.getPath("/picocli"));
        }
      }
    }
  }

  /** Writing a method's code again adds the stack maps that the newer format requires. */
  private static void convertToJava8(Path jar, Path folder) throws IOException {
    ClassTransform newVersion =
        (builder, element) ->
            builder.with(
                element instanceof ClassFileVersion
                    ? ClassFileVersion.of(ClassFile.JAVA_8_VERSION, 0)
                    : element);
    ClassTransform conversion =
        newVersion.andThen(ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL));
    try (URLClassLoader loader = new URLClassLoader(new URL[] {jar.toUri().toURL()})) {
      ClassFile format =
          ClassFile.of(
              ClassFile.ConstantPoolSharingOption.NEW_POOL,
              ClassFile.StackMapsOption.GENERATE_STACK_MAPS,
              ClassFile.ClassHierarchyResolverOption.of(
                  ClassHierarchyResolver.ofResourceParsing(loader)));
      for (Path file : list(folder)) {
        Files.write(file, format.transformClass(format.parse(file), conversion));
      }
    }
  }

  private static void removeUnused(Path root) throws IOException {
    List<Path> unused;
    try (Stream<Path> all = Files.walk(root)) {
      unused = all.filter(file -> UNUSED.matcher(file.toString()).matches()).toList();
    }
    for (Path file : unused.reversed()) {
      Files.delete(file);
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
