package kontiki.orchestrator.apiserver.authentication;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import kontiki.orchestrator.api.cel.Budget;
import kontiki.orchestrator.api.cel.EvaluationException;
import kontiki.orchestrator.api.cel.Expression;
import kontiki.orchestrator.api.cel.IdentityExpressions;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/** Maps a token's claims to one user attribute. Immutable. */
public sealed interface ClaimMapping {
  /** Returns the attribute's values, or an empty list if the claims have none. */
  List<String> read(JsonObject claims);

  /** A claim, with a prefix that prevents clashes with other users' names. */
  record Claim(String name, String prefix) implements ClaimMapping {
    @Override
    public List<String> read(JsonObject claims) {
      // An unverified email address could belong to anyone.
      boolean unverified =
          name.equals("email")
              && claims.has("email_verified")
              && !Objects.equals(claims.get("email_verified"), true);
      return unverified
          ? List.of()
          : strings(claims.get(name)).stream().map(text -> prefix + text).toList();
    }
  }

  /** A CEL expression. */
  record CelExpression(Expression expression) implements ClaimMapping {
    /** Throws {@link EvaluationException} if the expression fails. */
    @Override
    public List<String> read(JsonObject claims) {
      return strings(
          expression.tree(IdentityExpressions.claims(claims), Budget.ofMatchConditions()));
    }
  }

  /** Returns the non-empty strings in a single value or a list. */
  private static List<String> strings(@Nullable Object value) {
    List<String> strings = new ArrayList<>();
    for (Object each : value instanceof List<?> list ? list : Collections.singletonList(value)) {
      if (each instanceof String text && !text.isEmpty()) {
        strings.add(text);
      }
    }
    return strings;
  }
}
