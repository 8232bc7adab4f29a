package kontiki.integration.architecture;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The project's modules and the packages that each may import. Any other dependency is an error. To
 * add one, first write a record in docs/decisions.
 */
final class ModuleGraph {
  /** The repository root. */
  static final Path ROOT = Path.of(System.getProperty("kontiki.root"));

  private static final Set<String> PKI = Set.of("kontiki.pki.ca", "kontiki.pki.transport");
  private static final Set<String> ORCHESTRATOR_CLIENT =
      Set.of("kontiki.orchestrator.api", "kontiki.orchestrator.client");

  /**
   * One module.
   *
   * @param directory the directory below the root, for example {@code pki/ca}
   * @param mayImport the packages of other modules that its classes may use
   */
  record Module(String directory, Set<String> mayImport) {
    /** Returns the package that matches the directory: {@code pki/ca} is {@code kontiki.pki.ca}. */
    String rootPackage() {
      return directory.equals("tests/chaos")
          ? "kontiki.chaos"
          : "kontiki." + directory.replace('/', '.');
    }

    Path classes() {
      return ROOT.resolve(directory).resolve("target/classes");
    }

    Path sources() {
      return ROOT.resolve(directory).resolve("src/main/java");
    }

    Path testSources() {
      return ROOT.resolve(directory).resolve("src/test/java");
    }
  }

  static final List<Module> MODULES =
      List.of(
          new Module("pki/ca", Set.of()),
          new Module("pki/transport", Set.of("kontiki.pki.ca")),
          new Module("kvstore/api", Set.of()),
          new Module("kvstore/mvcc", Set.of("kontiki.kvstore.api")),
          new Module("kvstore/server", plus(PKI, "kontiki.kvstore.api", "kontiki.kvstore.mvcc")),
          new Module("kvstore/cli", plus(PKI, "kontiki.kvstore.api")),
          new Module(
              "kvstore/junit",
              plus(PKI, "kontiki.kvstore.api", "kontiki.kvstore.mvcc", "kontiki.kvstore.server")),
          new Module("orchestrator/api", Set.of()),
          new Module("orchestrator/client", plus(PKI, "kontiki.orchestrator.api")),
          new Module(
              "orchestrator/apiserver",
              plus(PKI, "kontiki.orchestrator.api", "kontiki.kvstore.api")),
          new Module("orchestrator/controllers", plus(ORCHESTRATOR_CLIENT, "kontiki.pki.ca")),
          new Module("orchestrator/scheduler", ORCHESTRATOR_CLIENT),
          new Module(
              "orchestrator/cli",
              plus(PKI, "kontiki.orchestrator.api", "kontiki.orchestrator.client")),
          new Module("node/cri", Set.of()),
          new Module("node/csi", Set.of("kontiki.node.cri")),
          new Module(
              "node/kubelet",
              plus(
                  PKI,
                  "kontiki.node.cri",
                  "kontiki.node.csi",
                  "kontiki.orchestrator.api",
                  "kontiki.orchestrator.client")),
          new Module(
              "node/proxy", plus(PKI, "kontiki.orchestrator.api", "kontiki.orchestrator.client")),
          new Module(
              "node/gateway", plus(PKI, "kontiki.orchestrator.api", "kontiki.orchestrator.client")),
          new Module("node/host", Set.of("kontiki")),
          new Module("tests/chaos", Set.of("kontiki")));

  private ModuleGraph() {}

  private static Set<String> plus(Set<String> some, String... more) {
    return Stream.concat(some.stream(), Stream.of(more)).collect(Collectors.toSet());
  }

  /** Returns whether {@code packageName} is {@code root} or one of its subpackages. */
  static boolean isIn(String packageName, String root) {
    return packageName.equals(root) || packageName.startsWith(root + ".");
  }

  /** Returns all Java sources below a directory, sorted, or none if the directory is absent. */
  static List<Path> javaFiles(Path directory) {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.walk(directory)) {
      return new ArrayList<>(
          files.filter(file -> file.toString().endsWith(".java")).sorted().toList());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
