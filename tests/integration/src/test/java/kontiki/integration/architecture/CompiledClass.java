package kontiki.integration.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** What a class file refers to, according to its constant pool. */
public record CompiledClass(ClassModel model) {
  private static final Pattern IN_DESCRIPTOR = Pattern.compile("L(kontiki/[\\w/$]+)[;<]");

  /**
   * A field or method that a class uses.
   *
   * @param owner a class name with dots
   */
  public record Member(String owner, String name) {}

  /** Returns the classes of the module in a directory such as {@code node/proxy}. */
  public static List<CompiledClass> ofModule(String directory) {
    return of(
        ModuleGraph.MODULES.stream()
            .filter(one -> one.directory().equals(directory))
            .findFirst()
            .orElseThrow());
  }

  static List<CompiledClass> of(ModuleGraph.Module module) {
    try (Stream<Path> files = Files.walk(module.classes())) {
      List<CompiledClass> classes =
          files
              .filter(file -> file.toString().endsWith(".class"))
              .map(CompiledClass::read)
              .toList();
      assertThat(classes).as("class files of %s", module.directory()).isNotEmpty();
      return classes;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static CompiledClass read(Path file) {
    try {
      return new CompiledClass(ClassFile.of().parse(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  String name() {
    return model.thisClass().asInternalName().replace('/', '.');
  }

  String packageName() {
    return packageOf(name());
  }

  private static String packageOf(String className) {
    return className.substring(0, className.lastIndexOf('.'));
  }

  public List<Member> usedMembers() {
    return StreamSupport.stream(model.constantPool().spliterator(), false)
        .filter(MemberRefEntry.class::isInstance)
        .map(MemberRefEntry.class::cast)
        .map(one ->
            new Member(one.owner().asInternalName().replace('/', '.'), one.name().stringValue()))
        .toList();
  }

  /** Returns the packages of Kontiki that the code, signatures or annotations name. */
  Set<String> usedPackages() {
    Set<String> packages = new TreeSet<>();
    for (PoolEntry entry : model.constantPool()) {
      if (entry instanceof ClassEntry type && type.asInternalName().startsWith("kontiki/")) {
        packages.add(packageOf(type.asInternalName().replace('/', '.')));
      } else if (entry instanceof Utf8Entry text && text.stringValue().contains("Lkontiki/")) {
        IN_DESCRIPTOR
            .matcher(text.stringValue())
            .results()
            .forEach(type -> packages.add(packageOf(type.group(1).replace('/', '.'))));
      }
    }
    return packages;
  }
}
