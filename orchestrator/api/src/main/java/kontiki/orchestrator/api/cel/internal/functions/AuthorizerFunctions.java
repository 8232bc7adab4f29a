package kontiki.orchestrator.api.cel.internal.functions;

import static kontiki.orchestrator.api.cel.internal.types.CelValueType.BOOL;
import static kontiki.orchestrator.api.cel.internal.types.CelValueType.STRING;

import java.util.List;
import kontiki.orchestrator.api.cel.Authorizer;
import kontiki.orchestrator.api.cel.Authorizer.Decision;
import kontiki.orchestrator.api.cel.EvaluationException;
import kontiki.orchestrator.api.cel.internal.runtime.CelFunctionRegistry;
import kontiki.orchestrator.api.cel.internal.runtime.CelTypeValue;
import kontiki.orchestrator.api.cel.internal.types.CelValueType;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Names;

/**
 * The CEL authorizer library, as in {@code authorizer.group('apps').resource('deployments')
 * .check('delete').allowed()} (apiserver, pkg/cel/library/authz.go).
 */
public final class AuthorizerFunctions {
  /** An authorization check that is still being built. */
  public record PendingCheck(Authorizer authorizer, JsonObject spec)
      implements CelTypeValue.Opaque {
    @Override
    public String typeName() {
      CelValueType check = spec.at(RESOURCE, "resource") == null ? GROUP_CHECK : RESOURCE_CHECK;
      return (spec.has(PATH) ? PATH_CHECK : spec.has(RESOURCE) ? check : AUTHORIZER).type().name();
    }

    private PendingCheck with(String section, String key, Object value) {
      JsonObject copy = spec.deepCopy();
      (section.isEmpty() ? copy : copy.ensureObject(section)).put(key, value);
      return new PendingCheck(authorizer, copy);
    }

    private PendingCheck withResourceAttribute(String key, Object value) {
      return with(RESOURCE, key, value);
    }

    /** Returns a check on the resource of an admission request, with the verb still unset. */
    public static PendingCheck ofRequest(Authorizer authorizer, JsonObject request) {
      JsonObject resource = new JsonObject();
      JsonObject requestResource = request.objectOrEmpty("resource");
      resource.put("group", requestResource.string("group", ""));
      resource.put("resource", requestResource.string("resource", ""));
      resource.put("subresource", request.string("subResource", ""));
      resource.put("namespace", request.string("namespace", ""));
      resource.put("name", request.string("name", ""));
      return new PendingCheck(authorizer, JsonObject.of(RESOURCE, resource));
    }
  }

  public static final CelValueType AUTHORIZER =
      CelValueType.opaque("kubernetes.authorization.Authorizer", PendingCheck.class);
  public static final CelValueType RESOURCE_CHECK =
      CelValueType.opaque("kubernetes.authorization.ResourceCheck", PendingCheck.class);
  private static final CelValueType PATH_CHECK =
      CelValueType.opaque("kubernetes.authorization.PathCheck", PendingCheck.class);
  private static final CelValueType GROUP_CHECK =
      CelValueType.opaque("kubernetes.authorization.GroupCheck", PendingCheck.class);
  private static final CelValueType DECISION =
      CelValueType.opaque("kubernetes.authorization.Decision", Decision.class);

  private static final String RESOURCE = "resourceAttributes";
  private static final String PATH = "nonResourceAttributes";

  private AuthorizerFunctions() {}

  static void addTo(CelFunctionRegistry functions) {
    functions
        .member("path", PATH_CHECK, args -> path(args), AUTHORIZER, STRING)
        .member("group", GROUP_CHECK, args -> resourceAttribute(args, "group"), AUTHORIZER, STRING)
        .member(
            "serviceAccount", AUTHORIZER, args -> serviceAccount(args), AUTHORIZER, STRING, STRING)
        .member("resource", RESOURCE_CHECK, args -> resource(args), GROUP_CHECK, STRING)
        .member("check", DECISION, args -> check(args), PATH_CHECK, STRING)
        .member("check", DECISION, args -> check(args), RESOURCE_CHECK, STRING)
        .member("allowed", BOOL, args -> ((Decision) args[0]).allowed(), DECISION)
        .member("reason", STRING, args -> ((Decision) args[0]).reason(), DECISION)
        .member("error", STRING, args -> ((Decision) args[0]).error(), DECISION)
        .member("errored", BOOL, args -> !((Decision) args[0]).error().isEmpty(), DECISION);
    for (String key : List.of("fieldSelector", "labelSelector")) {
      functions.member(key, RESOURCE_CHECK, args -> selector(args, key), RESOURCE_CHECK, STRING);
    }
    for (String key : List.of("subresource", "namespace", "name")) {
      functions.member(
          key, RESOURCE_CHECK, args -> resourceAttribute(args, key), RESOURCE_CHECK, STRING);
    }
  }

  private static PendingCheck path(Object[] args) {
    String path = (String) args[1];
    if (path.isEmpty()) {
      throw new EvaluationException("path must not be empty");
    }
    return ((PendingCheck) args[0]).with(PATH, "path", path);
  }

  private static PendingCheck resourceAttribute(Object[] args, String key) {
    return ((PendingCheck) args[0]).withResourceAttribute(key, args[1]);
  }

  private static PendingCheck resource(Object[] args) {
    if ("".equals(args[1])) {
      throw new EvaluationException("resource must not be empty");
    }
    return resourceAttribute(args, "resource");
  }

  private static PendingCheck selector(Object[] args, String key) {
    return ((PendingCheck) args[0])
        .withResourceAttribute(key, JsonObject.of("rawSelector", args[1]));
  }

  private static PendingCheck serviceAccount(Object[] args) {
    String namespace = (String) args[1];
    String name = (String) args[2];
    if (!Names.dnsSubdomain(name).isEmpty()) {
      throw new EvaluationException("Invalid service account name");
    }
    if (!Names.dnsLabel(namespace).isEmpty()) {
      throw new EvaluationException("Invalid service account namespace");
    }
    JsonArray groups =
        JsonArray.of(
            "system:serviceaccounts",
            "system:serviceaccounts:" + namespace,
            "system:authenticated");
    return ((PendingCheck) args[0])
        .with("", "user", "system:serviceaccount:" + namespace + ":" + name)
        .with("", "groups", groups);
  }

  private static Decision check(Object[] args) {
    PendingCheck pending = (PendingCheck) args[0];
    PendingCheck complete =
        pending.with(pending.spec().has(PATH) ? PATH : RESOURCE, "verb", args[1]);
    return complete.authorizer().check(complete.spec());
  }
}
