package kontiki.integration.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The compiled classes of each module, read once for all tests. */
public final class ModuleClassFiles {
  private static final Map<ModuleGraph.Module, JavaClasses> CACHE = new ConcurrentHashMap<>();

  private ModuleClassFiles() {}

  /** Returns the classes of the module in a directory such as {@code node/proxy}. */
  public static JavaClasses of(String directory) {
    return of(
        ModuleGraph.MODULES.stream()
            .filter(one -> one.directory().equals(directory))
            .findFirst()
            .orElseThrow());
  }

  static JavaClasses of(ModuleGraph.Module module) {
    JavaClasses classes =
        CACHE.computeIfAbsent(module, one -> new ClassFileImporter().importPath(one.classes()));
    assertThat(classes).as("class files of %s", module.directory()).isNotEmpty();
    return classes;
  }
}
