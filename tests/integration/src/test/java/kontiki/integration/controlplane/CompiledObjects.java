package kontiki.integration.controlplane;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import kontiki.integration.controlplane.SizedRequestGenerator.Request;

/** The shapes of CRDs and admission policies that need far more memory than their JSON. */
enum CompiledObjects {
  PROPERTIES(5_000),
  PATTERNS(100),
  RULES(1_500),
  VERSIONS(300),
  POLICY_EXPRESSIONS(1_500),
  LONG_POLICY_EXPRESSION(5_000);

  private static final String CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
  private static final String POLICIES =
      "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies";

  private static final String RULE =
      "'p%d': {'type': 'integer', 'x-kubernetes-validations': [{'rule': 'self > 1 || self < 0'}]}";

  final int maxParts;

  CompiledObjects(int maxParts) {
    this.maxParts = maxParts;
  }

  /** Returns the request that creates an object. The name is a DNS label. */
  Request create(String name, int parts) {
    return switch (this) {
      case PROPERTIES -> crd(name, 1, join(parts, "'p%d': {'type': 'string'}"::formatted));
      case PATTERNS ->
          crd(
              name,
              1,
              join(
                  parts,
                  i ->
                      "'p%d': {'type': 'string', 'pattern': '%s'}"
                          .formatted(i, "a{1000}".repeat(19))));
      case RULES -> crd(name, 1, join(parts, RULE::formatted));
      case VERSIONS -> crd(name, parts, "");
      case POLICY_EXPRESSIONS ->
          policy(name, join(parts, "{'expression': 'size(object.kind) != %d'}"::formatted));
      case LONG_POLICY_EXPRESSION ->
          policy(
              name, "{'expression': 'size([%s]) > 0'}".formatted(join(parts, _ -> "object.a.b")));
    };
  }

  /** Returns the request that binds a policy, which makes the next write of a Role compile it. */
  static Request bind(String name) {
    return post(
        "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicybindings",
        name,
        "{'metadata': {'name': '%1$s'}, 'spec': {'policyName': '%1$s', 'validationActions': ['Audit']}}"
            .formatted(name));
  }

  private static Request crd(String name, int versions, String properties) {
    return post(
        CRDS,
        "things." + name + ".example.com",
        """
        {'metadata': {'name': 'things.%1$s.example.com'}, 'spec': {'group': '%1$s.example.com',
         'scope': 'Cluster', 'names': {'kind': 'Thing', 'plural': 'things'}, 'versions': [%2$s]}}
        """
            .formatted(name, join(versions, i -> version(i + 1, properties))));
  }

  private static String version(int number, String properties) {
    return """
    {'name': 'v%d', 'served': true, 'storage': %b,
     'schema': {'openAPIV3Schema': {'type': 'object', 'properties': {%s}}}}
    """
        .formatted(number, number == 1, properties);
  }

  private static Request policy(String name, String validations) {
    return post(
        POLICIES,
        name,
        """
        {'metadata': {'name': '%s'}, 'spec': {'validations': [%s], 'matchConstraints': {'resourceRules':
         [{'apiGroups': ['*'], 'apiVersions': ['*'], 'operations': ['CREATE'], 'resources': ['roles']}]}}}
        """
            .formatted(name, validations));
  }

  private static Request post(String collection, String name, String json) {
    return new Request(
        "POST",
        collection,
        collection + "/" + name,
        "application/json",
        json.replace('\'', '"').getBytes(UTF_8));
  }

  private static String join(int count, IntFunction<String> part) {
    return IntStream.range(0, count).mapToObj(part).collect(Collectors.joining(","));
  }
}
