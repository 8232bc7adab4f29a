package kontiki.orchestrator.api.cel;

import static kontiki.orchestrator.api.cel.Kind.BOOL;
import static kontiki.orchestrator.api.cel.Kind.STRING;

import java.util.List;
import kontiki.orchestrator.api.cel.Authorizer.Decision;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Names;

/**
 * The CEL authorizer library, as in {@code authorizer.group('apps').resource('deployments')
 * .check('delete').allowed()} (apiserver, pkg/cel/library/authz.go).
 */
final class AuthorizerFunctions {
  /** An authorization check that is still being built. */
  record Question(Authorizer authorizer, JsonObject spec) {
    private Question with(String part, String key, Object value) {
      JsonObject more = spec.deepCopy();
      (part.isEmpty() ? more : more.ensureObject(part)).put(key, value);
      return new Question(authorizer, more);
    }

    private Question about(String key, Object value) {
      return with(RESOURCE, key, value);
    }

    /** Returns a check on the resource of an admission request, with the verb still unset. */
    static Question ofRequest(Authorizer authorizer, JsonObject request) {
      JsonObject resource = new JsonObject();
      JsonObject named = request.object("resource");
      resource.put("group", named == null ? "" : named.string("group", ""));
      resource.put("resource", named == null ? "" : named.string("resource", ""));
      resource.put("subresource", request.string("subResource", ""));
      resource.put("namespace", request.string("namespace", ""));
      resource.put("name", request.string("name", ""));
      return new Question(authorizer, JsonObject.of(RESOURCE, resource));
    }
  }

  static final Kind AUTHORIZER = Kind.own("kubernetes.authorization.Authorizer", Question.class);
  static final Kind RESOURCE_CHECK =
      Kind.own("kubernetes.authorization.ResourceCheck", Question.class);
  private static final Kind PATH_CHECK =
      Kind.own("kubernetes.authorization.PathCheck", Question.class);
  private static final Kind GROUP_CHECK =
      Kind.own("kubernetes.authorization.GroupCheck", Question.class);
  private static final Kind DECISION =
      Kind.own("kubernetes.authorization.Decision", Decision.class);

  private static final String RESOURCE = "resourceAttributes";
  private static final String PATH = "nonResourceAttributes";

  private AuthorizerFunctions() {}

  static void addTo(Functions functions) {
    functions
        .member("path", PATH_CHECK, of -> path(of), AUTHORIZER, STRING)
        .member("group", GROUP_CHECK, of -> part(of, "group"), AUTHORIZER, STRING)
        .member("serviceAccount", AUTHORIZER, of -> account(of), AUTHORIZER, STRING, STRING)
        .member("resource", RESOURCE_CHECK, of -> resource(of), GROUP_CHECK, STRING)
        .member("fieldSelector", RESOURCE_CHECK, of -> fields(of), RESOURCE_CHECK, STRING)
        .member("labelSelector", RESOURCE_CHECK, of -> labels(of), RESOURCE_CHECK, STRING)
        .member("check", DECISION, of -> check(of), PATH_CHECK, STRING)
        .member("check", DECISION, of -> check(of), RESOURCE_CHECK, STRING)
        .member("allowed", BOOL, of -> ((Decision) of[0]).allowed(), DECISION)
        .member("reason", STRING, of -> ((Decision) of[0]).reason(), DECISION)
        .member("error", STRING, of -> ((Decision) of[0]).error(), DECISION)
        .member("errored", BOOL, of -> !((Decision) of[0]).error().isEmpty(), DECISION);
    for (String key : List.of("subresource", "namespace", "name")) {
      functions.member(key, RESOURCE_CHECK, of -> part(of, key), RESOURCE_CHECK, STRING);
    }
  }

  private static Question path(Object[] of) {
    String path = (String) of[1];
    if (path.isEmpty()) {
      throw new EvaluationException("path must not be empty");
    }
    return ((Question) of[0]).with(PATH, "path", path);
  }

  private static Question part(Object[] of, String key) {
    return ((Question) of[0]).about(key, of[1]);
  }

  private static Question resource(Object[] of) {
    if ("".equals(of[1])) {
      throw new EvaluationException("resource must not be empty");
    }
    return part(of, "resource");
  }

  private static Question fields(Object[] of) {
    return part(new Object[] {of[0], JsonObject.of("rawSelector", of[1])}, "fieldSelector");
  }

  private static Question labels(Object[] of) {
    return part(new Object[] {of[0], JsonObject.of("rawSelector", of[1])}, "labelSelector");
  }

  private static Question account(Object[] of) {
    String namespace = (String) of[1];
    String name = (String) of[2];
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
    return ((Question) of[0])
        .with("", "user", "system:serviceaccount:" + namespace + ":" + name)
        .with("", "groups", groups);
  }

  private static Decision check(Object[] of) {
    Question asked = (Question) of[0];
    Question question = asked.with(asked.spec().has(PATH) ? PATH : RESOURCE, "verb", of[1]);
    return question.authorizer().check(question.spec());
  }
}
