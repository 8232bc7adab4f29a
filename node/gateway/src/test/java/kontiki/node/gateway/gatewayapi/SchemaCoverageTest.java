package kontiki.node.gateway.gatewayapi;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.GRPCRoute;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.Gateway;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.HTTPRoute;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.client.Json;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Walks the published schemas, as defined by the model classes, including experimental fields.
 * Changing a field of the examples must change the translation. Adding any other field must produce
 * a condition that names it.
 */
class SchemaCoverageTest {
  /** The API defines this field only as the identifier of a rule. */
  private static final Set<String> WITHOUT_EFFECT = Set.of("rules.name");

  private static final String CA =
      "{'group': '', 'kind': 'ConfigMap', 'name': 'ca', 'namespace': 'default'}";
  private static final String HEADERS =
      "{'set': [{'name': 'a', 'value': 'b'}], 'add': [{'name': 'c', 'value': 'd'}], 'remove':"
          + " ['e']}";
  private static final String MODIFIERS =
      """
      {'type': 'RequestHeaderModifier', 'requestHeaderModifier': %s},
      {'type': 'ResponseHeaderModifier', 'responseHeaderModifier': %1$s}
      """
          .formatted(HEADERS);
  private static final String FULL =
      "'hostname': 'h', 'path': {'type': 'ReplaceFullPath', 'replaceFullPath': '/f'}";
  private static final String PREFIX =
      "'path': {'type': 'ReplacePrefixMatch', 'replacePrefixMatch': '/p'}";
  private static final String BACKEND =
      "'group': '', 'kind': 'Service', 'namespace': 'shop', 'name': 'web', 'port': 80, 'weight': 1";
  private static final String ATTACHED =
      """
      'hostnames': ['a.test'], 'parentRefs': [{'group': 'gateway.networking.k8s.io', 'kind': 'Gateway',
        'namespace': 'default', 'name': 'g', 'sectionName': 'a', 'port': 443}]
      """;

  private static final Map<Class<? extends HasMetadata>, String> EXAMPLES =
      Map.of(
          Gateway.class,
          """
          'gatewayClassName': 'kontiki', 'addresses': [{'type': 'IPAddress', 'value': ''}],
          'tls': {'frontend': {
            'default': {'validation': {'mode': 'AllowValidOnly', 'caCertificateRefs': [%s]}},
            'perPort': [{'port': 8443, 'tls': {'validation': {'mode': 'AllowInsecureFallback', 'caCertificateRefs': [%1$s]}}}]}},
          'listeners': [
            {'name': 'a', 'port': 443, 'protocol': 'HTTPS', 'hostname': 'a.test',
              'tls': {'mode': 'Terminate', 'certificateRefs': [{'group': '', 'kind': 'Secret', 'namespace': 'default', 'name': 'tls'}]},
              'allowedRoutes': {
                'kinds': [{'group': 'gateway.networking.k8s.io', 'kind': 'HTTPRoute'}, {'kind': 'GRPCRoute'}],
                'namespaces': {'from': 'Selector', 'selector': {'matchLabels': {'open': 'yes'},
                  'matchExpressions': [{'key': 'open', 'operator': 'In', 'values': ['yes']}]}}}},
            {'name': 'b', 'port': 8443, 'protocol': 'HTTPS', 'tls': {'certificateRefs': [{'name': 'tls'}]}}]
          """
              .formatted(CA),
          HTTPRoute.class,
          """
          %s, 'rules': [
            {'name': 'first', 'timeouts': {'request': '2s', 'backendRequest': '1s'},
              'matches': [{'path': {'type': 'PathPrefix', 'value': '/a'}, 'method': 'GET',
                'headers': [{'type': 'Exact', 'name': 'a', 'value': 'b'}],
                'queryParams': [{'type': 'Exact', 'name': 'a', 'value': 'b'}]}],
              'filters': [%s, {'type': 'URLRewrite', 'urlRewrite': {%s}},
                {'type': 'CORS', 'cors': {'allowOrigins': ['*'], 'allowCredentials': true, 'allowMethods': ['GET'],
                  'allowHeaders': ['a'], 'exposeHeaders': ['b'], 'maxAge': 1}}],
              'backendRefs': [{%s, 'filters': [%2$s, {'type': 'URLRewrite', 'urlRewrite': {%3$s}}]}]},
            {'filters': [{'type': 'URLRewrite', 'urlRewrite': {%s}}],
              'backendRefs': [{%4$s, 'filters': [{'type': 'URLRewrite', 'urlRewrite': {%5$s}}]}]},
            {'filters': [{'type': 'RequestRedirect', 'requestRedirect': {%3$s, 'scheme': 'http', 'port': 1, 'statusCode': 301}}]},
            {'filters': [{'type': 'RequestRedirect', 'requestRedirect': {%5$s}}]}]
          """
              .formatted(ATTACHED, MODIFIERS, FULL, BACKEND, PREFIX),
          GRPCRoute.class,
          """
          %s, 'rules': [{'name': 'first', 'filters': [%s], 'backendRefs': [{%s, 'filters': [%2$s]}],
            'matches': [{'method': {'type': 'Exact', 'service': 's', 'method': 'm'},
              'headers': [{'type': 'Exact', 'name': 'a', 'value': 'b'}]}]}]
          """
              .formatted(ATTACHED, MODIFIERS, BACKEND));

  @ParameterizedTest
  @ValueSource(classes = {Gateway.class, HTTPRoute.class, GRPCRoute.class})
  void everyFieldIsImplementedOrReported(Class<? extends HasMetadata> kind)
      throws NoSuchFieldException {
    String unchanged = translate(kind, example(kind));
    assertThat(unchanged).contains("shop/web:80").doesNotContain("UnsupportedValue", "Invalid");
    List<List<Field>> leaves = leaves(kind.getDeclaredField("spec").getType(), List.of());
    assertThat(leaves).hasSizeGreaterThan(30);
    assertThat(
            leaves.stream()
                .filter(path -> !isAccountedFor(kind, path, unchanged))
                .map(SchemaCoverageTest::text))
        .as("fields without an effect or a condition")
        .isSubsetOf(WITHOUT_EFFECT);
  }

  /** Finds the path to each leaf field. */
  private static List<List<Field>> leaves(Class<?> type, List<Field> path) {
    List<List<Field>> leaves = new ArrayList<>();
    for (Field field : type.getDeclaredFields()) {
      if (field.isAnnotationPresent(JsonProperty.class)) {
        List<Field> longer = Stream.concat(path.stream(), Stream.of(field)).toList();
        boolean isObject = element(field).getName().startsWith("io.fabric8.");
        leaves.addAll(isObject ? leaves(element(field), longer) : List.of(longer));
      }
    }
    return leaves;
  }

  private static Class<?> element(Field field) {
    return field.getType() == List.class
        ? (Class<?>) ((ParameterizedType) field.getGenericType()).getActualTypeArguments()[0]
        : field.getType();
  }

  private static String name(Field field) {
    return field.getAnnotation(JsonProperty.class).value();
  }

  private static String text(List<Field> path) {
    return path.stream().map(SchemaCoverageTest::name).collect(Collectors.joining("."));
  }

  private static boolean isAccountedFor(
      Class<? extends HasMetadata> kind, List<Field> path, String unchanged) {
    JsonNode spec = example(kind);
    List<JsonNode> parents = List.of(spec);
    for (int depth = 0; ; depth++) {
      String name = name(path.get(depth));
      List<JsonNode> having = parents.stream().filter(parent -> parent.has(name)).toList();
      if (having.isEmpty() || depth == path.size() - 1) {
        ObjectNode parent = (ObjectNode) (having.isEmpty() ? parents : having).getFirst();
        parent.putPOJO(name, otherValue(path.subList(depth, path.size())));
        String changed = translate(kind, spec);
        return having.isEmpty()
            ? changed.contains("." + name) && !unchanged.contains("." + name)
            : !changed.equals(unchanged);
      }
      parents =
          having.stream()
              .map(parent -> parent.get(name))
              .flatMap(child -> child.isArray() ? child.valueStream() : Stream.of(child))
              .toList();
    }
  }

  /** Returns a value for the first field of a path that sets its last field. */
  private static Object otherValue(List<Field> path) {
    Field field = path.getFirst();
    Object value =
        path.size() > 1
            ? Map.of(name(path.get(1)), otherValue(path.subList(1, path.size())))
            : switch (element(field).getSimpleName()) {
              case "String" -> "other";
              case "Boolean" -> false;
              case "Map" -> Map.of("other", "other");
              default -> 7;
            };
    return field.getType() == List.class ? List.of(value) : value;
  }

  private static JsonNode example(Class<? extends HasMetadata> kind) {
    return Json.tree(
        ("{" + EXAMPLES.get(kind) + "}").replace('\'', '"').getBytes(StandardCharsets.UTF_8));
  }

  /** Returns the complete translation of the examples, with this spec for one of them. */
  private static String translate(Class<? extends HasMetadata> kind, JsonNode spec) {
    GatewayApiFixture cluster = new GatewayApiFixture();
    cluster.assignsAddresses = true;
    cluster.caCertificates.put("default/ca", "PEM");
    for (Class<? extends HasMetadata> one :
        List.of(Gateway.class, HTTPRoute.class, GRPCRoute.class)) {
      String json = Json.text(one == kind ? spec : example(one));
      cluster.add(
          one, one == Gateway.class ? "default/g" : "shop/r", json.substring(1, json.length() - 1));
    }
    TranslationResult translation = cluster.translate().translation();
    return Stream.concat(
            translation.statuses().stream().map(status -> Json.text(status.desired())),
            translation.dedicatedAddresses().stream()
                .flatMap(address -> address.ports().stream())
                .map(port -> port.listeners().routes() + " " + port.listeners().allTlsSettings()))
        .collect(Collectors.joining("\n"));
  }
}
