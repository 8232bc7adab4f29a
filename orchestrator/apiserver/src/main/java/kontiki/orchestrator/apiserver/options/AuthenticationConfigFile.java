package kontiki.orchestrator.apiserver.options;

import static kontiki.orchestrator.apiserver.options.ApiServerConfigParser.compileAt;
import static kontiki.orchestrator.apiserver.options.ApiServerConfigParser.field;
import static kontiki.orchestrator.apiserver.options.ApiServerConfigParser.invalidField;
import static kontiki.orchestrator.apiserver.options.ApiServerConfigParser.items;
import static kontiki.orchestrator.apiserver.options.ApiServerConfigParser.rejectUnknownFields;

import com.google.re2j.Pattern;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import kontiki.orchestrator.api.cel.Expression;
import kontiki.orchestrator.api.cel.IdentityExpressions;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.RegularExpressions;
import kontiki.orchestrator.apiserver.authentication.AnonymousAccess;
import kontiki.orchestrator.apiserver.authentication.AuthenticationSettings.Issuer;
import kontiki.orchestrator.apiserver.authentication.ClaimMapping;
import kontiki.orchestrator.apiserver.authentication.ClaimMapping.CelExpression;
import kontiki.orchestrator.apiserver.authentication.ClaimMapping.Claim;
import kontiki.orchestrator.apiserver.authentication.OidcClaimRules;
import kontiki.orchestrator.apiserver.authentication.OidcClaimRules.ValidationRule;
import kontiki.orchestrator.apiserver.authentication.OidcIssuer;
import kontiki.orchestrator.apiserver.egress.EgressSelector;
import org.jspecify.annotations.Nullable;

/**
 * A parsed {@code AuthenticationConfiguration} of apiserver.config.k8s.io. Unlike the flags, it can
 * configure several issuers and restrict anonymous access to certain paths. Unsupported fields are
 * rejected by name.
 *
 * @param anonymous null if the file leaves anonymous access to the flag
 */
record AuthenticationConfigFile(List<Issuer> issuers, @Nullable AnonymousAccess anonymous) {
  private static final Pattern EMAIL = RegularExpressions.compile("\\bemail\\b");
  private static final Pattern VERIFIED = RegularExpressions.compile("\\bemail_verified\\b");

  /** The allowed result types of claim expressions. Claim types are not known at compile time. */
  private static final String[] STRING_TYPES = {"string", "dyn"};

  private static final String[] STRING_OR_LIST_TYPES = {
    "string", "list(string)", "list(dyn)", "dyn"
  };

  /**
   * @param algorithms the accepted token signing algorithms
   * @throws IllegalArgumentException if the file is invalid, naming the field
   */
  static AuthenticationConfigFile read(byte[] text, Set<String> algorithms) {
    JsonObject file =
        ApiServerConfigParser.read(text, "AuthenticationConfiguration", "jwt", "anonymous");
    List<Issuer> issuers = new ArrayList<>();
    Set<URI> urls = new HashSet<>();
    for (JsonObject each : items(file, "jwt", JsonObject.class)) {
      String path = "jwt[" + issuers.size() + "]";
      Issuer issuer = issuer(each, path, algorithms);
      if (!urls.add(issuer.issuer().url())) {
        throw invalidField(path + ".issuer.url", "duplicate issuer URL");
      }
      issuers.add(issuer);
    }
    return new AuthenticationConfigFile(issuers, anonymous(file));
  }

  /**
   * Returns the issuers from a reloaded file, whose anonymous section must be unchanged.
   *
   * @throws IllegalArgumentException if the file is invalid, naming the field
   */
  List<Issuer> reloadIssuers(byte[] text, Set<String> algorithms) {
    AuthenticationConfigFile reloaded = read(text, algorithms);
    if (!Objects.equals(reloaded.anonymous, anonymous)) {
      throw invalidField("anonymous", "cannot be changed at runtime: restart the API server");
    }
    return reloaded.issuers;
  }

  private static @Nullable AnonymousAccess anonymous(JsonObject file) {
    if (file.get("anonymous") == null) {
      return null;
    }
    JsonObject anonymous = field(file, "anonymous", JsonObject.class, new JsonObject());
    rejectUnknownFields(anonymous, "anonymous", "enabled", "conditions");
    List<String> paths = new ArrayList<>();
    for (JsonObject condition : items(anonymous, "conditions", JsonObject.class)) {
      rejectUnknownFields(condition, "anonymous.conditions", "path");
      paths.add(condition.string("path", ""));
    }
    if (!paths.isEmpty() && !anonymous.bool("enabled")) {
      throw invalidField("anonymous.conditions", "requires enabled: true");
    }
    return new AnonymousAccess(anonymous.bool("enabled"), paths);
  }

  private static Issuer issuer(JsonObject jwt, String path, Set<String> algorithms) {
    rejectUnknownFields(
        jwt, path, "issuer", "claimValidationRules", "claimMappings", "userValidationRules");
    JsonObject issuer = jwt.ensureObject("issuer");
    rejectUnknownFields(
        issuer,
        path + ".issuer",
        "url",
        "discoveryURL",
        "certificateAuthority",
        "egressSelectorType",
        "audiences",
        "audienceMatchPolicy");
    if (!Set.of("", "MatchAny").contains(issuer.string("audienceMatchPolicy", ""))) {
      throw invalidField(path + ".issuer.audienceMatchPolicy", "must be MatchAny or unset");
    }
    OidcClaimRules rules = rules(jwt, path);
    OidcIssuer oidcIssuer =
        ApiServerFlagParser.parseOrFail(
            path + ".issuer",
            issuer.string("url", ""),
            text -> {
              URI url = ApiServerFlagParser.uri("url", text);
              String discoveryUrl = issuer.string("discoveryURL", "");
              if (discoveryUrl.equals(text)) {
                throw invalidField("discoveryURL", "must be different from url");
              }
              URI discovery =
                  discoveryUrl.isEmpty()
                      ? OidcIssuer.defaultDiscoveryUrl(url)
                      : ApiServerFlagParser.uri("discoveryURL", discoveryUrl);
              return new OidcIssuer(
                  url, discovery, items(issuer, "audiences", String.class), algorithms, rules);
            });
    String egress = ApiServerConfigParser.field(issuer, "egressSelectorType", String.class, "");
    if (!Set.of("", EgressSelector.CLUSTER, EgressSelector.CONTROL_PLANE).contains(egress)) {
      throw invalidField(path + ".issuer.egressSelectorType", "must be cluster or controlplane");
    }
    return new Issuer(oidcIssuer, issuer.string("certificateAuthority"), egress);
  }

  private static OidcClaimRules rules(JsonObject jwt, String path) {
    Map<String, String> required = new LinkedHashMap<>();
    List<ValidationRule> claims = new ArrayList<>();
    for (JsonObject rule : items(jwt, "claimValidationRules", JsonObject.class)) {
      String fieldPath = path + ".claimValidationRules";
      if (rule.has("expression")) {
        rejectUnknownFields(rule, fieldPath, "expression", "message");
        claims.add(
            validationRule(
                rule, fieldPath, text -> IdentityExpressions.ofClaims(text, "bool", "dyn")));
      } else {
        rejectUnknownFields(rule, fieldPath, "claim", "requiredValue");
        String claim = rule.string("claim", "");
        if (required.put(claim, field(rule, "requiredValue", String.class, "")) != null) {
          throw invalidField(fieldPath, "the claim \"" + claim + "\" has two rules");
        }
      }
    }
    List<ValidationRule> users = new ArrayList<>();
    for (JsonObject rule : items(jwt, "userValidationRules", JsonObject.class)) {
      String fieldPath = path + ".userValidationRules";
      rejectUnknownFields(rule, fieldPath, "expression", "message");
      users.add(validationRule(rule, fieldPath, text -> IdentityExpressions.ofUser(text, "bool")));
    }
    OidcClaimRules.Mappings mappings = mappings(jwt.ensureObject("claimMappings"), path);
    checkEmail(mappings, claims, path);
    return new OidcClaimRules(required, claims, mappings, users);
  }

  private static ValidationRule validationRule(
      JsonObject rule, String path, Function<String, Expression> compiler) {
    String text = rule.string("expression", "");
    Expression expression = compileAt(path + ".expression", () -> compiler.apply(text));
    return new ValidationRule(expression, rule.string("message", ""));
  }

  private static OidcClaimRules.Mappings mappings(JsonObject mappings, String jwt) {
    String path = jwt + ".claimMappings";
    rejectUnknownFields(mappings, path, "username", "groups", "uid", "extra");
    ClaimMapping username = source(mappings, "username", path, STRING_TYPES);
    if (username == null) {
      throw invalidField(path + ".username", "is required");
    }
    Map<String, ClaimMapping> extra = new LinkedHashMap<>();
    for (JsonObject each : items(mappings, "extra", JsonObject.class)) {
      rejectUnknownFields(each, path + ".extra", "key", "valueExpression");
      String key = each.string("key", "");
      if (!key.matches("[a-z0-9.-]+/[^A-Z]+") || extra.containsKey(key)) {
        throw invalidField(
            path + ".extra.key",
            "\"" + key + "\" must be unique, lower case and of the form domain/name");
      }
      extra.put(
          key, computed(each.string("valueExpression", ""), path + ".extra", STRING_OR_LIST_TYPES));
    }
    return new OidcClaimRules.Mappings(
        username,
        source(mappings, "groups", path, STRING_OR_LIST_TYPES),
        source(mappings, "uid", path, STRING_TYPES),
        extra);
  }

  private static @Nullable ClaimMapping source(
      JsonObject mappings, String key, String path, String... resultTypes) {
    JsonObject source = mappings.object(key);
    if (source == null || source.isEmpty()) {
      return null;
    }
    String fieldPath = path + "." + key;
    if (source.has("expression")) {
      rejectUnknownFields(source, fieldPath, "expression");
      return computed(source.string("expression", ""), fieldPath + ".expression", resultTypes);
    }
    boolean isUid = key.equals("uid");
    rejectUnknownFields(source, fieldPath, "claim", isUid ? "claim" : "prefix");
    String prefix = isUid ? "" : source.string("prefix");
    if (source.string("claim", "").isEmpty() || prefix == null) {
      throw invalidField(
          fieldPath, "requires either a claim and a prefix (which may be empty) or an expression");
    }
    return new Claim(source.string("claim", ""), prefix);
  }

  private static CelExpression computed(String text, String path, String... resultTypes) {
    return new CelExpression(
        compileAt(path, () -> IdentityExpressions.ofClaims(text, resultTypes)));
  }

  /**
   * Requires a check of email_verified if the username uses the email claim, since anyone can claim
   * an unverified address.
   */
  private static void checkEmail(
      OidcClaimRules.Mappings mappings, List<ValidationRule> claims, String path) {
    if (!(mappings.username() instanceof CelExpression name)
        || !EMAIL.matcher(name.expression().text()).find()) {
      return;
    }
    Stream<String> expressions =
        Stream.concat(
            claims.stream().map(each -> each.expression().text()),
            Stream.concat(Stream.of(name), mappings.extra().values().stream())
                .map(each -> each instanceof CelExpression one ? one.expression().text() : ""));
    if (expressions.noneMatch(text -> VERIFIED.matcher(text).find())) {
      throw invalidField(
          path + ".claimMappings.username.expression",
          "claims.email_verified must be used in claimMappings.username.expression or"
              + " claimMappings.extra[*].valueExpression or claimValidationRules[*].expression when"
              + " claims.email is used in claimMappings.username.expression");
    }
  }
}
