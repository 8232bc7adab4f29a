package kontiki.integration.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.graph.Graph;
import com.google.common.graph.GraphBuilder;
import com.google.common.graph.Graphs;
import com.google.common.graph.MutableGraph;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Reads the class files and fails on any dependency between modules that the design does not allow.
 */
class ModuleDependencyTest {
  static List<ModuleGraph.Module> modules() {
    return ModuleGraph.MODULES;
  }

  @ParameterizedTest
  @MethodSource("modules")
  void modulesImportOnlyAllowedModules(ModuleGraph.Module module) {
    List<String> wrong = new ArrayList<>();
    for (CompiledClass origin : CompiledClass.of(module)) {
      origin.usedPackages().stream()
          .filter(target -> !mayImport(module, origin, target))
          .forEach(target -> wrong.add(origin.name() + " uses " + target));
    }
    assertThat(wrong).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("modules")
  void modulesStayInTheirOwnPackage(ModuleGraph.Module module) {
    assertThat(CompiledClass.of(module).stream().map(CompiledClass::packageName).distinct())
        .allSatisfy(name -> assertThat(ModuleGraph.ownerOf(name)).as(name).contains(module));
  }

  /** Reads the sources, so that it also sees tests, and constants that the compiler inlines. */
  @Test
  void noModuleUsesTheInternalPackagesOfAnother() throws IOException {
    Pattern internal = Pattern.compile("\\bkontiki(\\.\\w+)+?\\.internal\\b");
    List<String> wrong = new ArrayList<>();
    for (ModuleGraph.Module module : ModuleGraph.ALL_MODULES) {
      for (Path file :
          ModuleGraph.javaFiles(ModuleGraph.ROOT.resolve(module.directory() + "/src"))) {
        String source = Files.readString(file);
        if (!source.contains(".internal")) {
          continue;
        }
        internal
            .matcher(source)
            .results()
            .filter(used -> !ModuleGraph.ownerOf(used.group()).orElseThrow().equals(module))
            .forEach(used -> wrong.add(ModuleGraph.ROOT.relativize(file) + ": " + used.group()));
      }
    }
    assertThat(wrong).as("move shared code to pki/base, or use the public API").isEmpty();
  }

  @ParameterizedTest
  @MethodSource("modulesWithoutCycles")
  void packagesHaveNoCycles(ModuleGraph.Module module) {
    MutableGraph<String> uses = GraphBuilder.directed().build();
    for (CompiledClass origin : CompiledClass.of(module)) {
      origin.usedPackages().stream()
          .filter(target -> !target.equals(origin.packageName()))
          .forEach(target -> uses.putEdge(origin.packageName(), target));
    }
    assertThat(uses.edges()).isNotEmpty();
    assertNoCycles(uses);
  }

  /** Also covers the modules whose packages have cycles, such as an API and its internal code. */
  @ParameterizedTest
  @MethodSource("modules")
  void importsBetweenFilesHaveNoCycles(ModuleGraph.Module module) throws IOException {
    Pattern imported = Pattern.compile("(?m)^import (?:static )?(kontiki[a-z0-9.]+[A-Z]\\w*)");
    Path sources = ModuleGraph.ROOT.resolve(module.directory() + "/src/main/java");
    MutableGraph<String> imports = GraphBuilder.directed().build();
    for (Path file : ModuleGraph.javaFiles(sources)) {
      String name = sources.relativize(file).toString().replace(".java", "").replace('/', '.');
      imported
          .matcher(Files.readString(file))
          .results()
          .filter(found -> !found.group(1).equals(name))
          .forEach(found -> imports.putEdge(name, found.group(1)));
    }
    assertNoCycles(imports);
  }

  private static void assertNoCycles(Graph<String> uses) {
    assertThat(uses.edges())
        .filteredOn(edge -> Graphs.reachableNodes(uses, edge.target()).contains(edge.source()))
        .as("the dependencies that are part of a cycle")
        .isEmpty();
  }

  static Stream<ModuleGraph.Module> modulesWithoutCycles() {
    return ModuleGraph.MODULES.stream()
        .filter(module -> module.directory().matches("node/(setup/.*|executable|kubelet|reach)"));
  }

  @Test
  void everyMavenModuleIsInTheGraph() throws IOException {
    try (Stream<Path> sources =
        Files.find(
            ModuleGraph.ROOT,
            4,
            (path, _) -> path.endsWith("src") && Files.exists(path.resolveSibling("pom.xml")))) {
      assertThat(sources.map(path -> ModuleGraph.ROOT.relativize(path.getParent()).toString()))
          .filteredOn(directory -> !directory.startsWith("tests/examples/"))
          .containsExactlyInAnyOrderElementsOf(
              ModuleGraph.ALL_MODULES.stream().map(ModuleGraph.Module::directory).toList());
    }
  }

  private static boolean mayImport(ModuleGraph.Module module, CompiledClass origin, String target) {
    ModuleGraph.Module owner = ModuleGraph.ownerOf(target).orElseThrow();
    if (owner.directory().startsWith("tests/")) {
      return owner.equals(module);
    }
    if (module.directory().equals("orchestrator/apiserver")
        && owner.directory().equals("kvstore/api")) {
      return ModuleGraph.isIn(origin.packageName(), "kontiki.orchestrator.apiserver.storage");
    }
    return module.mayImport(owner);
  }
}
