import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Turns the files that Maven has collected into the directory that the launcher runs: {@code
 * Installer STAGING INSTALLATION}.
 *
 * <p>If nothing has changed, the installation stays as it is, so its AOT caches remain valid.
 * Otherwise it is replaced as a whole. Running processes keep the files that they have open, and
 * the launcher never finds a part of an installation.
 */
final class Installer {
  /** The jar with the main class. An AOT cache needs class paths that start with the same jars. */
  private static final String MAIN = "node-executable";

  /** `kontiki kv` gets a short class path, because each failed class lookup searches every jar. */
  private static final List<String> KV =
      List.of(
          MAIN,
          "pki-base",
          "node-setup-spec",
          "kvstore-cli",
          "picocli",
          "kvstore-api",
          "pki-ca",
          "pki-transport",
          "protobuf-java",
          "grpc-api",
          "grpc-stub",
          "grpc-protobuf",
          "grpc-protobuf-lite",
          "guava");

  /** The commands that servers do not get. */
  private static final List<String> TOOLS = List.of("tests-bench", "tests-chaos");

  private static final Path JAVA = Path.of(System.getProperty("java.home"), "bin", "java");

  private final Path staging;
  private final Path installation;

  private Installer(Path staging, Path installation) {
    this.staging = staging;
    this.installation = installation;
  }

  static void main(String[] arguments) throws IOException, GeneralSecurityException {
    new Installer(Path.of(arguments[0]), Path.of(arguments[1])).install();
  }

  private void install() throws IOException, GeneralSecurityException {
    Path run = staging.resolve("run");
    Files.move(jars("run").getFirst(), run.resolve("bcprov.jar"));
    Files.writeString(run.resolve("java"), JAVA + "\n");
    writeClassPaths();
    String fingerprint = fingerprint();
    Path installed = installation.resolve("fingerprint");
    if (Files.exists(installed) && Files.readString(installed).equals(fingerprint)) {
      return;
    }
    JarStripper.main(
        Stream.concat(jars("lib").stream(), jars("run").stream())
            .map(Path::toString)
            .toArray(String[]::new));
    Files.writeString(staging.resolve("fingerprint"), fingerprint);
    if (Files.exists(installation)) {
      Files.move(installation, staging.resolveSibling("replaced"));
    }
    Files.move(staging, installation);
  }

  private void writeClassPaths() throws IOException {
    List<Path> lib = jars("lib");
    List<Path> kv = new ArrayList<>(KV.stream().map(name -> named(name, lib)).toList());
    kv.add(staging.resolve("run/bcprov.jar"));
    writeArguments("kv.args", kv);

    List<Path> tools = TOOLS.stream().map(name -> named(name, lib)).toList();
    List<Path> path = new ArrayList<>(List.of(named(MAIN, lib)));
    lib.stream().filter(jar -> !path.contains(jar) && !tools.contains(jar)).forEach(path::add);
    writeArguments("server.args", path);
    path.addAll(tools);
    writeArguments("args", path);
    path.addAll(jars("containers"));
    writeArguments("chaos.args", path);
  }

  /** Writes a JVM argument file with the paths that the files will have in the installation. */
  private void writeArguments(String name, List<Path> jars) throws IOException {
    String classPath =
        jars.stream()
            .map(jar -> installation.resolve(staging.relativize(jar)).toString())
            .collect(Collectors.joining(File.pathSeparator));
    Files.write(
        staging.resolve("run").resolve(name),
        List.of(
            quote("-Djava.library.path=" + installation.resolve("run/native")),
            "-cp",
            quote(classPath)));
  }

  private static String quote(String argument) {
    return '"' + argument.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }

  private static Path named(String artifact, List<Path> jars) {
    return jars.stream()
        .filter(jar -> jar.getFileName().toString().matches(artifact + "-\\d.*"))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException(artifact + " is no longer a dependency"));
  }

  private List<Path> jars(String directory) throws IOException {
    try (Stream<Path> files = Files.list(staging.resolve(directory))) {
      return files.filter(file -> file.toString().endsWith(".jar")).sorted().toList();
    }
  }

  /** Returns a hash of everything that the installation is made from, including the JDK. */
  private String fingerprint() throws IOException, GeneralSecurityException {
    MessageDigest digest = MessageDigest.getInstance("SHA-256");
    digest.update(Runtime.version().toString().getBytes(StandardCharsets.UTF_8));
    Path programs = Path.of(System.getProperty("jdk.launcher.sourcefile")).getParent();
    try (Stream<Path> files = Stream.concat(Files.list(programs), Files.walk(staging));
        OutputStream hash = new DigestOutputStream(OutputStream.nullOutputStream(), digest)) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        try (InputStream in = Files.newInputStream(file)) {
          in.transferTo(hash);
        }
      }
    }
    return HexFormat.of().formatHex(digest.digest());
  }
}
