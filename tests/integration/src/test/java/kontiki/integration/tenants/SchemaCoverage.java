package kontiki.integration.tenants;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import kontiki.integration.architecture.CompiledClass;
import kontiki.orchestrator.api.schema.BuiltinSchemas;
import kontiki.orchestrator.api.schema.Field;
import kontiki.orchestrator.api.schema.Schema;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.Warnings;

/**
 * Walks the published schema of a kind's spec, and finds the fields that are silently ignored. A
 * field is accounted for if the code of a component reads it, or if setting it gives a warning. So
 * a field that a newer schema adds fails the test until it is implemented or reported.
 *
 * <p>Fields are named by their type, as in {@code ServicePort.appProtocol}.
 */
final class SchemaCoverage {
  private final StructType kind;
  private final Set<String> getters = new HashSet<>();
  private final Set<String> accountedFor = new HashSet<>();

  SchemaCoverage(String apiVersion, String kind) {
    this.kind = BuiltinSchemas.forKind(apiVersion, kind);
  }

  /** Counts the fields whose getters these modules call; what is inside them is still walked. */
  SchemaCoverage readBy(String... modules) {
    for (String module : modules) {
      CompiledClass.ofModule(module).stream()
          .flatMap(one -> one.usedMembers().stream())
          .filter(target -> target.owner().startsWith("io.fabric8.kubernetes.api.model."))
          .forEach(target ->
              getters.add(
                  lowerCase(target.owner().replaceFirst(".*[.$]", "") + "." + target.name())));
    }
    return this;
  }

  /**
   * Counts fields, and all inside them, that a class implements on JSON trees. Its source must name
   * each field.
   */
  SchemaCoverage implementedIn(String sourceFile, String... fields) throws IOException {
    String source = Files.readString(Path.of(System.getProperty("kontiki.root"), sourceFile));
    for (String field : fields) {
      assertThat(source)
          .as(sourceFile)
          .contains('"' + field.substring(field.indexOf('.') + 1) + '"');
      accountedFor.add(field);
    }
    return this;
  }

  /**
   * Counts a field, and all inside it, for which the API server warns.
   *
   * @param spec JSON that sets the field, in which ' stands for "
   */
  SchemaCoverage warnedOf(String field, String spec) {
    JsonObject object =
        JsonObject.of(
            "metadata",
            JsonObject.of("name", "a"),
            "spec",
            Json.parseObject(spec.replace('\'', '"')));
    assertThat(Warnings.of(kind, object, null))
        .as("warnings for %s", field)
        .anyMatch(warning -> warning.contains(field.substring(field.indexOf('.') + 1)));
    accountedFor.add(field);
    return this;
  }

  /** Returns the fields that are neither read nor reported. */
  Set<String> ignoredFields() {
    Set<String> ignored = new TreeSet<>();
    walk(kind.find("spec").schema(), new HashSet<>(), ignored);
    return ignored;
  }

  private void walk(Schema schema, Set<StructType> seen, Set<String> ignored) {
    if (schema.kind() == Schema.Kind.LIST || schema.kind() == Schema.Kind.MAP) {
      walk(schema.element(), seen, ignored);
    } else if (schema.kind() == Schema.Kind.STRUCT && seen.add(schema.struct())) {
      String type = schema.struct().name();
      for (Field field : schema.struct().flat().values()) {
        if (accountedFor.contains(type + "." + field.name())) {
          continue;
        }
        if (getters.contains(lowerCase(type + ".get" + field.name()))) {
          walk(field.schema(), seen, ignored);
        } else {
          ignored.add(type + "." + field.name());
        }
      }
    }
  }

  private static String lowerCase(String text) {
    return text.toLowerCase(Locale.ROOT);
  }
}
