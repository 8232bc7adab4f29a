package kontiki.orchestrator.api.validation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Base64;
import java.util.List;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.defaults.Defaults;
import kontiki.orchestrator.api.schema.BuiltinSchemas;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.schema.TypedReader;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.CronSchedule;
import kontiki.orchestrator.api.value.IpAddresses;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ValidationTest {
  private static JsonObject object(String json) {
    JsonObject object = Json.parseObject(json.replace('\'', '"'));
    StructType type = type(object);
    return Defaults.apply(type, TypedReader.read(type, object));
  }

  private static StructType type(JsonObject object) {
    return BuiltinSchemas.forKind(object.string("apiVersion", ""), object.string("kind", ""));
  }

  private static List<String> texts(List<FieldError> errors) {
    return errors.stream().map(FieldError::text).toList();
  }

  private static List<String> update(String from, String to) {
    JsonObject object = object(to);
    return texts(Validation.update(type(object), object, object(from)));
  }

  @Test
  void rejectsChangesToImmutableFields() {
    String sealed = "{'apiVersion':'v1','kind':'ConfigMap','immutable':true,'data':{'a':'%s'}}";
    assertThat(update(sealed.formatted("1"), sealed.formatted("2")))
        .containsExactly("data: Forbidden: field is immutable when `immutable` is set");
    assertThat(update(sealed.formatted("1"), sealed.formatted("1"))).isEmpty();
    String claim =
        "{'apiVersion':'v1','kind':'PersistentVolumeClaim','spec':{'volumeName':'v','accessModes':['%s'],"
            + "'resources':{'requests':{'storage':'%s'}}},'status':{'phase':'Bound','capacity':{'storage':'2Gi'}}}";
    assertThat(
            update(
                claim.formatted("ReadWriteOnce", "1Gi"), claim.formatted("ReadWriteOnce", "2Gi")))
        .isEmpty();
    assertThat(
            update(
                claim.formatted("ReadWriteOnce", "2Gi"), claim.formatted("ReadWriteOnce", "1Gi")))
        .containsExactly(
            "spec.resources.requests.storage: Forbidden: field can not be less than"
                + " status.capacity");
    assertThat(
            update(
                claim.formatted("ReadWriteOnce", "1Gi"), claim.formatted("ReadWriteMany", "1Gi")))
        .singleElement()
        .asString()
        .startsWith("spec: Forbidden: spec is immutable after creation except");
    String binding =
        "{'apiVersion':'rbac.authorization.k8s.io/v1','kind':'RoleBinding','roleRef':{'kind':'Role','name':'%s'}}";
    assertThat(update(binding.formatted("a"), binding.formatted("b")))
        .containsExactly(
            "roleRef: Invalid value:"
                + " {\"apiGroup\":\"rbac.authorization.k8s.io\",\"kind\":\"Role\",\"name\":\"b\"}:"
                + " cannot change roleRef");
  }

  @ParameterizedTest
  @CsvSource({"apps/v1,Deployment,false", "apiextensions.k8s.io/v1,CustomResourceDefinition,true"})
  void nonStandardFinalizersNeedDomain(String version, String kind, boolean allowed) {
    JsonObject object =
        Json.parseObject("{\"metadata\":{\"name\":\"a.b\",\"finalizers\":[\"cleanup.b\"]}}");
    ResourceType type = ResourceCatalog.builtin().byKind(version, kind);
    List<String> errors =
        texts(Validation.metadata(type, object, null)).stream()
            .filter(error -> error.startsWith("metadata.finalizers"))
            .toList();
    assertThat(errors.isEmpty()).as("%s", errors).isEqualTo(allowed);
  }

  @Test
  void stringsInMessagesAreNotHtmlEscaped() {
    assertThat(FieldError.invalid("a", "<b> & \"c\"", "d").text())
        .isEqualTo("a: Invalid value: \"<b> & \\\"c\\\"\": d");
    assertThat(FieldError.invalid("a", JsonObject.of("b", "<"), "d").text())
        .isEqualTo("a: Invalid value: {\"b\":\"\\u003c\"}: d");
  }

  @Test
  void bracketsMultipleErrors() {
    JsonObject secret =
        object(
            "{'apiVersion':'v1','kind':'Secret','type':'kubernetes.io/tls','data':{'tls.crt':''}}");
    assertThat(FieldError.all(Validation.create(type(secret), secret)))
        .isEqualTo("data[tls.key]: Required value");
    secret.remove("data");
    assertThat(FieldError.all(Validation.create(type(secret), secret)))
        .isEqualTo("[data[tls.crt]: Required value, data[tls.key]: Required value]");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "* * * * *|",
        "@hourly|",
        "@every 1h|",
        "0,30 1-5/2 ? jan sun|",
        "0 0 1 1|expected exactly 5 fields",
        "60 * * * *|above maximum (59)",
        "* * 0 * *|below minimum (1)",
        "5-1 * * * *|beyond end",
        "*/0 * * * *|positive number",
        "x * * * *|failed to parse int",
        "@often|unrecognized descriptor",
        "TZ=UTC * * * * *|timeZone",
        "1/2/3 * * * *|too many slashes"
      })
  void validatesCronSchedules(String schedule, String problem) {
    if (problem == null) {
      assertThat(CronSchedule.problem(schedule)).isNull();
    } else {
      assertThat(CronSchedule.problem(schedule)).contains(problem);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.1,true,false",
    "256.0.0.1,false,false",
    "01.2.3.4,false,false",
    "1.2.3,false,false",
    "::,false,true",
    "::1,false,true",
    "2001:db8::ffff,false,true",
    "::ffff:1.2.3.4,false,true",
    "1:2:3:4:5:6:7:8,false,true",
    "1:2:3:4:5:6:7,false,false",
    "1::2::3,false,false",
    "1:2:3:4:5:6:7:8:9,false,false",
    "12345::,false,false",
    "a,false,false",
    "'',false,false"
  })
  void validatesIpAddresses(String text, boolean v4, boolean v6) {
    assertThat(IpAddresses.isV4(text)).isEqualTo(v4);
    assertThat(IpAddresses.isV6(text)).isEqualTo(v6);
    assertThat(IpAddresses.isCidr(text + "/8")).isEqualTo(v4 || v6);
    assertThat(IpAddresses.isCidr(text + "/129")).isFalse();
  }

  @Test
  void sizeLimitsCountBytesAndExemptStoredObjects() {
    JsonObject small =
        object("{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':'a','namespace':'n'}}");
    JsonObject large = small.deepCopy();
    large.put("data", JsonObject.of("a", "é".repeat(600_000)));
    large.ensureObject("metadata").put("annotations", JsonObject.of("a", "é".repeat(150_000)));
    ResourceType resource = ResourceCatalog.builtin().byKind("v1", "ConfigMap");

    assertThat(texts(Validation.update(type(large), large, small)))
        .containsExactly("[]: Too long: may not be more than 1048576 bytes");
    assertThat(texts(Validation.metadata(resource, large, small)))
        .containsExactly("metadata.annotations: Too long: may not be more than 262144 bytes");
    assertThat(Validation.update(type(large), large, large)).isEmpty();
    assertThat(Validation.metadata(resource, large, large)).isEmpty();

    JsonObject larger = large.deepCopy();
    larger.ensureObject("data").put("b", "more");
    assertThat(Validation.update(type(large), larger, large)).hasSize(1);
    assertThat(Validation.update(type(large), large, larger)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"1048576, 0", "1048577, 1"})
  void secretSizeExcludesBase64Padding(int bytes, int errors) {
    JsonObject secret = object("{'apiVersion':'v1','kind':'Secret'}");
    secret.put("data", JsonObject.of("a", Base64.getEncoder().encodeToString(new byte[bytes])));

    assertThat(Validation.create(type(secret), secret)).hasSize(errors);
  }
}
