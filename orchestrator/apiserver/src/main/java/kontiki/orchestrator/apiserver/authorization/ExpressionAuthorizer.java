package kontiki.orchestrator.apiserver.authorization;

import java.util.Map;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.authentication.User;

/** Backs the {@code authorizer} CEL variable in admission policies and match conditions. */
public final class ExpressionAuthorizer {
  private ExpressionAuthorizer() {}

  /**
   * @param user the requesting user, who is the subject of checks that name no other
   */
  public static kontiki.orchestrator.api.cel.Authorizer of(Authorizer authorizer, User user) {
    return question -> {
      String name = question.string("user", "");
      User asked = name.isEmpty() ? user : new User(name, "", question.strings("groups"), Map.of());
      Decision decision = authorizer.decide(attributes(asked, question));
      return new kontiki.orchestrator.api.cel.Authorizer.Decision(
          decision instanceof Decision.Allow, decision.reason(), "");
    };
  }

  private static Attributes attributes(User user, JsonObject question) {
    JsonObject path = question.object("nonResourceAttributes");
    if (path != null) {
      return Attributes.ofPath(user, path.string("verb", ""), path.string("path", ""));
    }
    JsonObject resource = question.ensureObject("resourceAttributes");
    return new Attributes(
        user,
        resource.string("verb", ""),
        true,
        resource.string("group", ""),
        "*",
        resource.string("resource", ""),
        resource.string("subresource", ""),
        resource.string("namespace", ""),
        resource.string("name", ""),
        "");
  }
}
