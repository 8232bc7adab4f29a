package kontiki.orchestrator.apiserver.authentication;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import kontiki.orchestrator.api.cel.Budget;
import kontiki.orchestrator.api.cel.BudgetException;
import kontiki.orchestrator.api.cel.EvaluationException;
import kontiki.orchestrator.api.cel.Expression;
import kontiki.orchestrator.api.cel.IdentityExpressions;
import kontiki.orchestrator.api.cel.Variables;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The claim validation rules, claim mappings and user validation rules of an issuer. Immutable and
 * thread-safe.
 *
 * @param required claims that must have the given values
 * @param claimRules rules that the claims must satisfy
 * @param userRules rules that the mapped user must satisfy
 */
public record OidcClaimRules(
    Map<String, String> required,
    List<ValidationRule> claimRules,
    Mappings mappings,
    List<ValidationRule> userRules) {
  private static final Logger LOG = LoggerFactory.getLogger(OidcClaimRules.class);

  /**
   * Maps claims to user attributes.
   *
   * @param groups null if groups are not mapped
   * @param uid null if the uid is not mapped
   * @param extra the mapping for each extra key
   */
  public record Mappings(
      ClaimMapping username,
      @Nullable ClaimMapping groups,
      @Nullable ClaimMapping uid,
      Map<String, ClaimMapping> extra) {}

  /** An expression that must be true, and the message to log if it is not. */
  public record ValidationRule(Expression expression, String message) {}

  public OidcClaimRules {
    required = Map.copyOf(required);
    claimRules = List.copyOf(claimRules);
    userRules = List.copyOf(userRules);
  }

  /** Returns the user for a token's claims, or empty if the claims or the user fail validation. */
  Optional<ApiUserInfo> user(JsonObject token) {
    try {
      boolean valid =
          required.entrySet().stream()
                  .allMatch(each -> each.getValue().equals(token.get(each.getKey())))
              && allPass(claimRules, IdentityExpressions.claims(token));
      return valid ? mapUser(token).filter(this::isValidUser) : Optional.empty();
    } catch (EvaluationException | BudgetException e) {
      LOG.info("token rejected cause={}", e.getMessage());
      return Optional.empty();
    }
  }

  private static boolean allPass(List<ValidationRule> rules, Variables variables) {
    for (ValidationRule rule : rules) {
      if (!rule.expression().test(variables, Budget.ofMatchConditions())) {
        String message = rule.message();
        LOG.info("token rejected cause={}", message.isEmpty() ? rule.expression().text() : message);
        return false;
      }
    }
    return true;
  }

  private Optional<ApiUserInfo> mapUser(JsonObject token) {
    List<String> names = mappings.username().read(token);
    if (names.size() != 1) {
      return Optional.empty();
    }
    Map<String, List<String>> extra = new TreeMap<>();
    mappings
        .extra()
        .forEach((key, source) -> {
          List<String> values = source.read(token);
          if (!values.isEmpty()) {
            extra.put(key, values);
          }
        });
    return Optional.of(
        new ApiUserInfo(
            names.getFirst(),
            String.join("", read(mappings.uid(), token)),
            read(mappings.groups(), token),
            extra));
  }

  private static List<String> read(@Nullable ClaimMapping source, JsonObject token) {
    return source == null ? List.of() : source.read(token);
  }

  private boolean isValidUser(ApiUserInfo user) {
    JsonObject tree =
        JsonObject.of(
            "username",
            user.name(),
            "uid",
            user.uid(),
            "groups",
            JsonArray.copyOf(user.groups()),
            "extra",
            user.extraJson());
    return allPass(userRules, IdentityExpressions.user(tree));
  }
}
