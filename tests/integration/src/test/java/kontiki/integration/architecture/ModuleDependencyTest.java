package kontiki.integration.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import java.util.ArrayList;
import java.util.List;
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
  void modulesImportOnlyAllowedPackages(ModuleGraph.Module module) {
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
        .allMatch(one -> ModuleGraph.isIn(one.getPackageName(), module.rootPackage()));
  }

  private static boolean mayImport(ModuleGraph.Module module, JavaClass origin, String target) {
    if (ModuleGraph.isIn(target, module.rootPackage())) {
      return true;
    }
    if (ModuleGraph.isIn(target, "kontiki.chaos") && !module.directory().equals("tests/chaos")) {
      return origin.getName().startsWith("kontiki.node.host.Main");
    }
    if (module.directory().equals("orchestrator/apiserver")
        && ModuleGraph.isIn(target, "kontiki.kvstore.api")) {
      return ModuleGraph.isIn(origin.getPackageName(), "kontiki.orchestrator.apiserver.storage");
    }
    return module.mayImport().stream().anyMatch(allowed -> ModuleGraph.isIn(target, allowed));
  }
}
