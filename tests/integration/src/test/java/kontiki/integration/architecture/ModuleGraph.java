package kontiki.integration.architecture;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The project's modules and the modules that each may import. Any other dependency is an error. To
 * add one, first write a record in docs/decisions.
 */
final class ModuleGraph {
  /** The repository root. */
  static final Path ROOT = Path.of(System.getProperty("kontiki.root"));

  /**
   * One module.
   *
   * @param directory the directory below the root, for example {@code pki/ca}
   * @param packages the Java packages that it owns, with their subpackages
   * @param mayImport the directories of the other modules that its classes may use
   */
  record Module(String directory, Set<String> packages, Set<String> mayImport) {
    boolean mayImport(Module other) {
      return equals(other)
          || other.equals(BASE)
          || mayImport.contains(ALL)
          || mayImport.contains(other.directory());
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

  private static final String PKI = "pki/ca pki/transport ";
  private static final String CLIENT =
      "orchestrator/api orchestrator/client orchestrator/objects orchestrator/component ";
  private static final String ALL = "*";

  /** The shared code, which every module may import. */
  private static final Module BASE = new Module("pki/base", Set.of("kontiki.base"), Set.of());

  /** The modules that have main code. */
  static final List<Module> MODULES =
      List.of(
          BASE,
          module("pki/ca", ""),
          module("pki/transport", "pki/ca"),
          module("kvstore/api", ""),
          module("kvstore/mvcc", "kvstore/api"),
          module("kvstore/server", PKI + "kvstore/api kvstore/mvcc"),
          module("kvstore/cli", PKI + "kvstore/api"),
          module("kvstore/junit", PKI + "kvstore/api kvstore/mvcc kvstore/server"),
          module("orchestrator/api", ""),
          module("orchestrator/logs", "orchestrator/api"),
          module("orchestrator/client", PKI + "orchestrator/api"),
          module("orchestrator/objects", "orchestrator/api orchestrator/client"),
          module("orchestrator/component", PKI + "orchestrator/api orchestrator/client"),
          module("orchestrator/apiserver", PKI + "orchestrator/api orchestrator/logs kvstore/api"),
          module("orchestrator/controllers", PKI + CLIENT),
          module("orchestrator/scheduler", CLIENT + "pki/transport"),
          module("orchestrator/cli", PKI + CLIENT + "orchestrator/logs orchestrator/scheduler"),
          module("orchestrator/compose", PKI + CLIENT + "orchestrator/cli"),
          module("orchestrator/federation", PKI + CLIENT + "orchestrator/cli"),
          module(
              "orchestrator/dashboard",
              PKI + CLIENT + "orchestrator/logs orchestrator/scheduler orchestrator/cli"),
          module(
              "orchestrator/embedded",
              PKI
                  + CLIENT
                  + "orchestrator/apiserver orchestrator/cli orchestrator/controllers"
                  + " orchestrator/scheduler"),
          module(
              "orchestrator/junit",
              PKI + CLIENT + "orchestrator/apiserver orchestrator/cli orchestrator/embedded"),
          module("node/cri", ""),
          module("node/csi", "node/cri"),
          module("node/deviceplugin", "node/cri"),
          module(
              "node/kubelet",
              PKI + CLIENT + "orchestrator/logs node/cri node/csi node/deviceplugin"),
          module("node/proxy", PKI + CLIENT),
          module("node/gateway", PKI + CLIENT),
          module("node/reach", CLIENT + "orchestrator/cli node/proxy node/gateway"),
          module(
              "node/setup/spec",
              PKI + CLIENT + "kvstore/api orchestrator/controllers node/kubelet node/proxy"),
          module(
              "node/setup/host", PKI + CLIENT + "node/cri node/kubelet node/proxy node/setup/spec"),
          module(
              "node/setup/supervisor",
              PKI + CLIENT + "node/cri node/kubelet node/proxy node/setup/spec node/setup/host"),
          module(
              "node/setup/bootstrap",
              PKI
                  + CLIENT
                  + "kvstore/api kvstore/cli orchestrator/controllers node/cri node/kubelet"
                  + " node/proxy node/setup/spec node/setup/host node/setup/supervisor"),
          module(
              "node/setup/maintenance",
              PKI
                  + CLIENT
                  + "kvstore/api kvstore/cli orchestrator/apiserver node/cri node/kubelet"
                  + " node/proxy node/setup/spec node/setup/host node/setup/supervisor"
                  + " node/setup/bootstrap"),
          module(
              "node/setup/doctor",
              PKI
                  + CLIENT
                  + "node/cri node/kubelet node/proxy node/setup/spec node/setup/host"
                  + " node/setup/supervisor"),
          module("node/setup/cli", ALL),
          module("node/testcontainers", ""),
          new Module("node/executable", Set.of("kontiki.node.host"), words(ALL)),
          new Module(
              "tests/bench",
              Set.of("kontiki.bench"),
              words(PKI + CLIENT + "kvstore/api kvstore/cli orchestrator/cli")),
          new Module("tests/chaos", Set.of("kontiki.chaos"), words(ALL)));

  /** All modules, including those that only tests use. */
  static final List<Module> ALL_MODULES =
      Stream.concat(
              MODULES.stream(),
              Stream.of(
                  module("tests/conformance", ALL),
                  module("tests/e2e", ""),
                  module("tests/support", ""),
                  module("tests/integration", ALL)))
          .toList();

  private ModuleGraph() {}

  /** Returns a module whose package matches its directory: {@code kontiki.pki.ca} in pki/ca. */
  private static Module module(String directory, String mayImport) {
    return new Module(
        directory, Set.of("kontiki." + directory.replace('/', '.')), words(mayImport));
  }

  private static Set<String> words(String text) {
    return Set.of(text.split(" "));
  }

  /** Returns the module that owns a package. The longest matching package name wins. */
  static Optional<Module> ownerOf(String packageName) {
    Optional<Module> owner =
        MODULES.stream().filter(module -> module.packages().contains(packageName)).findFirst();
    int dot = packageName.lastIndexOf('.');
    return owner.isPresent() || dot < 0 ? owner : ownerOf(packageName.substring(0, dot));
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
