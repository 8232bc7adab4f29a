package kontiki.integration.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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
    for (JavaClass origin : ModuleClassFiles.of(module)) {
      for (Dependency dependency : origin.getDirectDependenciesFromSelf()) {
        String target = dependency.getTargetClass().getBaseComponentType().getPackageName();
        if (ModuleGraph.isIn(target, "kontiki") && !mayImport(module, origin, target)) {
          wrong.add(dependency.getDescription());
        }
      }
    }
    assertThat(wrong).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("modules")
  void modulesStayInTheirOwnPackage(ModuleGraph.Module module) {
    assertThat(ModuleClassFiles.of(module))
        .allSatisfy(one ->
            assertThat(ModuleGraph.ownerOf(one.getPackageName()))
                .as(one.getName())
                .contains(module));
  }

  @Test
  void everyMavenModuleIsInTheGraph() throws IOException {
    try (Stream<Path> sources =
        Files.find(
            ModuleGraph.ROOT,
            4,
            (path, _) -> path.endsWith("src") && Files.exists(path.resolveSibling("pom.xml")))) {
      assertThat(sources.map(path -> ModuleGraph.ROOT.relativize(path.getParent()).toString()))
          .containsExactlyInAnyOrderElementsOf(
              ModuleGraph.ALL_MODULES.stream().map(ModuleGraph.Module::directory).toList());
    }
  }

  private static boolean mayImport(ModuleGraph.Module module, JavaClass origin, String target) {
    ModuleGraph.Module owner = ModuleGraph.ownerOf(target).orElseThrow();
    if (owner.directory().equals("tests/chaos") && !owner.equals(module)) {
      return origin.getName().startsWith("kontiki.node.host.Main");
    }
    if (module.directory().equals("orchestrator/apiserver")
        && owner.directory().equals("kvstore/api")) {
      return ModuleGraph.isIn(origin.getPackageName(), "kontiki.orchestrator.apiserver.storage");
    }
    return module.mayImport(owner);
  }
}
