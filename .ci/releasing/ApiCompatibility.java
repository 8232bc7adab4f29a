import japicmp.JApiCmp;
import java.io.IOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.reflect.AccessFlag;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.zip.ZipFile;

/**
 * Runs japicmp on the types that other programs can access. Also rejects the changes that japicmp
 * accepts but that break record patterns and exhaustive switches: changed record components,
 * permitted subtypes or enum constants.
 *
 * <p>Arguments: the old jar, its class path, the new jar, its class path. Exits with 1 if the jars
 * are incompatible.
 */
final class ApiCompatibility {
  public static void main(String[] arguments) throws IOException {
    Map<String, ClassModel> before = publicTypes(arguments[0]);
    Map<String, ClassModel> after = publicTypes(arguments[2]);
    StringJoiner excluded = new StringJoiner(";").add("*.internal");
    // Its first parameter had an internal type in the release, so no other program could call it.
    excluded.add(
        "kontiki.orchestrator.client.WorkQueue#writeMetrics("
            + "kontiki.pki.transport.internal.metrics.MetricsWriter,java.lang.String)");
    boolean sameShapes = true;
    for (String name : before.keySet()) {
      if (!isAccessible(name, before)) {
        excluded.add(name.replace('/', '.'));
      } else if (after.containsKey(name)) {
        List<String> expected = shape(before.get(name), before);
        List<String> actual = shape(after.get(name), after);
        if (!expected.isEmpty() && !expected.equals(actual)) {
          System.out.printf("%s changed%n  from %s%n  to   %s%n", name, expected, actual);
          sameShapes = false;
        }
      }
    }
    // Exits with 1 if it finds an incompatibility.
    JApiCmp.main(
        new String[] {
          "--old",
          arguments[0],
          "--old-classpath",
          arguments[1],
          "--new",
          arguments[2],
          "--new-classpath",
          arguments[3],
          "--exclude",
          excluded.toString(),
          "-a",
          "protected",
          "--only-incompatible",
          "--error-on-binary-incompatibility",
          "--error-on-source-incompatibility"
        });
    System.exit(sameShapes ? 0 : 1);
  }

  /** Returns whether the type and all types that enclose it are public. */
  private static boolean isAccessible(String name, Map<String, ClassModel> publicTypes) {
    int nested = name.lastIndexOf('$');
    return publicTypes.containsKey(name)
        && (nested < 0 || isAccessible(name.substring(0, nested), publicTypes));
  }

  /** Returns what a pattern or a switch over the type depends on. */
  private static List<String> shape(ClassModel type, Map<String, ClassModel> publicTypes) {
    List<String> shape = new ArrayList<>();
    type.findAttribute(Attributes.record()).stream()
        .flatMap(record -> record.components().stream())
        .forEach(component -> shape.add(component.name() + ":" + component.descriptor()));
    type.findAttribute(Attributes.permittedSubclasses()).stream()
        .flatMap(permits -> permits.permittedSubclasses().stream())
        .map(subtype -> subtype.asInternalName())
        .map(name -> isAccessible(name, publicTypes) ? name : "(not public)")
        .distinct()
        .sorted()
        .forEach(shape::add);
    type.fields().stream()
        .filter(field -> field.flags().has(AccessFlag.ENUM))
        .forEach(field -> shape.add(field.fieldName().stringValue()));
    return shape;
  }

  private static Map<String, ClassModel> publicTypes(String jar) throws IOException {
    Map<String, ClassModel> types = new TreeMap<>();
    try (ZipFile zip = new ZipFile(jar)) {
      for (var entry : zip.stream().toList()) {
        if (entry.getName().endsWith(".class") && !entry.getName().contains("/internal/")) {
          ClassModel type = ClassFile.of().parse(zip.getInputStream(entry).readAllBytes());
          if (type.flags().has(AccessFlag.PUBLIC)) {
            types.put(type.thisClass().asInternalName(), type);
          }
        }
      }
    }
    return types;
  }
}
