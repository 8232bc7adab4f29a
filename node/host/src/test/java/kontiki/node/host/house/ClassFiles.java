package kontiki.node.host.house;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The compiled classes of each module, read once for all tests. */
public final class ClassFiles {
  private static final Map<House.Module, JavaClasses> READ = new ConcurrentHashMap<>();

  private ClassFiles() {}

  /** Returns the classes of the module in a directory such as {@code node/proxy}. */
  public static JavaClasses of(String folder) {
    return of(
        House.MODULES.stream()
            .filter(one -> one.folder().equals(folder))
            .findFirst()
            .orElseThrow());
  }

  static JavaClasses of(House.Module module) {
    JavaClasses classes =
        READ.computeIfAbsent(module, one -> new ClassFileImporter().importPath(one.classes()));
    assertThat(classes).as("class files of %s", module.folder()).isNotEmpty();
    return classes;
  }
}
