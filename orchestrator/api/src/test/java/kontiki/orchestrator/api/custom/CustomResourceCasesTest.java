package kontiki.orchestrator.api.custom;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import kontiki.orchestrator.api.defaults.Defaults;
import kontiki.orchestrator.api.patch.MergePatch;
import kontiki.orchestrator.api.schema.BuiltinSchemas;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.schema.TypedReader;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import kontiki.orchestrator.api.validation.Validation;
import kontiki.orchestrator.api.yaml.Yaml;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Compares the validation of CRDs and custom resources with responses recorded from kube-apiserver
 * 1.34. A case is a line with a keyword and YAML:
 *
 * <ul>
 *   <li>{@code crd} and {@code version} create a CRD with these fields merged into a valid one.
 *   <li>{@code root} and {@code schema} create a CRD with this schema for the object or its spec.
 *   <li>{@code value} creates an object with this spec, under the last {@code schema}.
 *   <li>{@code update} changes the spec of a stored object from the first value to the second.
 *   <li>{@code rule} adds a CEL rule to the last {@code schema}, and creates the last {@code
 *       value}.
 * </ul>
 *
 * <p>The indented lines below it are the response: {@code !} with the path and type of each error,
 * where {@code $} is the root schema, or {@code =} with the stored spec if it was changed.
 */
class CustomResourceCasesTest {
  private static final StructType CRD =
      BuiltinSchemas.forKind("apiextensions.k8s.io/v1", "CustomResourceDefinition");
  private static final String VALID_CRD =
      """
      {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition,
       metadata: {name: trials.example.org},
       spec: {group: example.org, scope: Cluster, names: {plural: trials, kind: Trial}}}
      """;
  private static final String VALID_SCHEMA =
      "{type: object, properties: {a: {type: string}, o: {type: object}}}";

  @TestFactory
  List<DynamicTest> schemas() throws IOException {
    return cases("schemas.cases");
  }

  @TestFactory
  List<DynamicTest> values() throws IOException {
    return cases("values.cases");
  }

  @TestFactory
  List<DynamicTest> rules() throws IOException {
    return cases("rules.cases");
  }

  private static List<DynamicTest> cases(String file) throws IOException {
    String text;
    try (InputStream in = CustomResourceCasesTest.class.getResourceAsStream(file)) {
      text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
    List<DynamicTest> tests = new ArrayList<>();
    String schema = "";
    String value = "";
    for (String block : text.split("\n(?! )", -1)) {
      if (block.isEmpty() || block.startsWith("#")) {
        continue;
      }
      List<String> lines = block.lines().map(String::strip).toList();
      String[] request = lines.getFirst().split(" ", 2);
      schema = request[0].equals("schema") ? request[1] : schema;
      value = request[0].equals("value") ? request[1] : value;
      Supplier<List<String>> response = response(request[0], request[1], schema, value);
      List<String> expected = lines.subList(1, lines.size());
      tests.add(
          dynamicTest(lines.getFirst(), () -> assertThat(response.get()).isEqualTo(expected)));
    }
    assertThat(tests).isNotEmpty();
    return tests;
  }

  private static Supplier<List<String>> response(
      String keyword, String text, String schema, String value) {
    return () ->
        switch (keyword) {
          case "crd" -> createCrd(version(object(VALID_SCHEMA)), object(text));
          case "version" ->
              createCrd(MergePatch.apply(version(object(VALID_SCHEMA)), object(text)));
          case "root" -> createCrd(versionWithRoot(object(text)));
          case "schema" -> createCrd(version(object(text)));
          case "value" -> write(object(schema), yaml(text), null);
          case "update" -> {
            JsonArray states = (JsonArray) yaml(text);
            yield write(object(schema), states.get(1), states.get(0));
          }
          case "rule" -> runRule(object(schema), text, yaml(value));
          default -> throw new IllegalArgumentException("unknown keyword " + keyword);
        };
  }

  private static @Nullable Object yaml(String text) {
    return object("value: " + text).get("value");
  }

  private static JsonObject object(String text) {
    return Yaml.parseObject(
        text.getBytes(StandardCharsets.UTF_8), JsonLimits.REQUEST, duplicate -> {});
  }

  private static JsonObject version(JsonObject spec) {
    JsonObject root = object("{type: object}");
    root.ensureObject("properties").put("spec", spec);
    return versionWithRoot(root);
  }

  private static JsonObject versionWithRoot(JsonObject root) {
    JsonObject version = object("{name: v1, served: true, storage: true}");
    version.ensureObject("schema").put("openAPIV3Schema", root);
    return version;
  }

  private static List<String> createCrd(JsonObject version) {
    return createCrd(version, new JsonObject());
  }

  private static List<String> createCrd(JsonObject version, JsonObject patch) {
    JsonObject input = MergePatch.apply(object(VALID_CRD), patch);
    input.ensureObject("spec").ensureList("versions").add(version);
    input.ensureObject("status").ensureList("storedVersions").add(version.get("name"));
    JsonObject crd = Defaults.apply(CRD, TypedReader.read(CRD, input));
    List<FieldError> errors = new ArrayList<>(Validation.create(CRD, crd));
    errors.addAll(DefinitionRules.check(crd));
    return causes(errors);
  }

  private static List<String> runRule(JsonObject schema, String rule, @Nullable Object value) {
    schema
        .ensureList("x-kubernetes-validations")
        .add(rule.startsWith("{rule") ? object(rule) : JsonObject.of("rule", rule));
    List<String> errors = createCrd(version(schema));
    return errors.isEmpty() ? write(schema, value, null) : errors;
  }

  private static List<String> write(
      JsonObject schema, @Nullable Object spec, @Nullable Object old) {
    CustomVersion version = new CustomVersion("Trial", version(schema));
    JsonObject stored = version.complete(version.read(resource(spec), unknownField -> {}));
    List<FieldError> errors = version.validate(stored, old == null ? null : resource(old));
    return !errors.isEmpty() || Json.equal(stored.get("spec"), spec)
        ? causes(errors)
        : List.of("= " + Json.writeText(stored.get("spec")));
  }

  private static JsonObject resource(@Nullable Object spec) {
    JsonObject resource = object("{apiVersion: example.org/v1, kind: Trial, metadata: {name: a}}");
    resource.put("spec", spec);
    return resource;
  }

  private static List<String> causes(List<FieldError> errors) {
    return errors.stream()
        .map(error ->
            "! %s %s"
                .formatted(error.field().isEmpty() ? "<nil>" : error.field(), error.type().reason())
                .replace("spec.validation.openAPIV3Schema", "$")
                .replace("FieldValue", ""))
        .distinct()
        .sorted()
        .toList();
  }
}
