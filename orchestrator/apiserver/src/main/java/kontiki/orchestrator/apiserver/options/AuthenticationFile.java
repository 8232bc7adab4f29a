package kontiki.orchestrator.apiserver.options;

import static kontiki.orchestrator.apiserver.options.ConfigurationFile.compiled;
import static kontiki.orchestrator.apiserver.options.ConfigurationFile.onlyKnows;
import static kontiki.orchestrator.apiserver.options.ConfigurationFile.wrong;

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
import kontiki.orchestrator.apiserver.authentication.ClaimSource;
import kontiki.orchestrator.apiserver.authentication.ClaimSource.Claim;
import kontiki.orchestrator.apiserver.authentication.ClaimSource.Computed;
import kontiki.orchestrator.apiserver.authentication.OidcIssuer;
import kontiki.orchestrator.apiserver.authentication.TokenRules;
import kontiki.orchestrator.apiserver.authentication.TokenRules.Demand;
import org.jspecify.annotations.Nullable;

/**
 * A parsed {@code AuthenticationConfiguration} of apiserver.config.k8s.io. Unlike the flags, it can
 * configure several issuers and restrict anonymous access to certain paths. Unsupported fields are
 * rejected by name.
 *
 * @param anonymous null if the file leaves anonymous access to the flag
 */
record AuthenticationFile(List<Issuer> issuers, @Nullable AnonymousAccess anonymous) {
  private static final Pattern EMAIL = RegularExpressions.compile("\\bemail\\b");
  private static final Pattern VERIFIED = RegularExpressions.compile("\\bemail_verified\\b");

  /** The allowed result types of claim expressions. Claim types are not known at compile time. */
  private static final String[] TEXT = {"string", "dyn"};

  private static final String[] TEXTS = {"string", "list(string)", "list(dyn)", "dyn"};

  /**
   * @param algorithms the accepted token signing algorithms
   * @throws IllegalArgumentException if the file is invalid, naming the field
   */
  static AuthenticationFile read(byte[] text, Set<String> algorithms) {
    JsonObject file =
        ConfigurationFile.read(text, "AuthenticationConfiguration", "jwt", "anonymous");
    List<Issuer> issuers = new ArrayList<>();
    Set<URI> urls = new HashSet<>();
    for (JsonObject each : file.objects("jwt")) {
      String at = "jwt[" + issuers.size() + "]";
      Issuer issuer = issuer(each, at, algorithms);
      if (!urls.add(issuer.issuer().url())) {
        throw wrong(at + ".issuer.url", "duplicate issuer URL");
      }
      issuers.add(issuer);
    }
    return new AuthenticationFile(issuers, anonymous(file.object("anonymous")));
  }

  /**
   * Returns the issuers from a reloaded file, whose anonymous section must be unchanged.
   *
   * @throws IllegalArgumentException if the file is invalid, naming the field
   */
  List<Issuer> laterIssuers(byte[] text, Set<String> algorithms) {
    AuthenticationFile later = read(text, algorithms);
    if (!Objects.equals(later.anonymous, anonymous)) {
      throw wrong("anonymous", "cannot be changed at runtime: restart the API server");
    }
    return later.issuers;
  }

  private static @Nullable AnonymousAccess anonymous(@Nullable JsonObject anonymous) {
    if (anonymous == null) {
      return null;
    }
    onlyKnows(anonymous, "anonymous", "enabled", "conditions");
    List<String> paths = new ArrayList<>();
    for (JsonObject condition : anonymous.objects("conditions")) {
      onlyKnows(condition, "anonymous.conditions", "path");
      paths.add(condition.string("path", ""));
    }
    if (!paths.isEmpty() && !anonymous.bool("enabled")) {
      throw wrong("anonymous.conditions", "requires enabled: true");
    }
    return new AnonymousAccess(anonymous.bool("enabled"), paths);
  }

  private static Issuer issuer(JsonObject jwt, String at, Set<String> algorithms) {
    onlyKnows(jwt, at, "issuer", "claimValidationRules", "claimMappings", "userValidationRules");
    JsonObject issuer = jwt.ensureObject("issuer");
    onlyKnows(
        issuer,
        at + ".issuer",
        "url",
        "discoveryURL",
        "certificateAuthority",
        "audiences",
        "audienceMatchPolicy");
    TokenRules rules = rules(jwt, at);
    OidcIssuer made =
        Flags.checked(
            at + ".issuer",
            issuer.string("url", ""),
            text -> {
              URI url = Flags.uri("url", text);
              String other = issuer.string("discoveryURL", "");
              if (other.equals(text)) {
                throw wrong("discoveryURL", "must be different from url");
              }
              URI discovery =
                  other.isEmpty() ? OidcIssuer.discoveryOf(url) : Flags.uri("discoveryURL", other);
              return new OidcIssuer(url, discovery, issuer.strings("audiences"), algorithms, rules);
            });
    return new Issuer(made, issuer.string("certificateAuthority"));
  }

  private static TokenRules rules(JsonObject jwt, String at) {
    Map<String, String> required = new LinkedHashMap<>();
    List<Demand> claims = new ArrayList<>();
    for (JsonObject rule : jwt.objects("claimValidationRules")) {
      String where = at + ".claimValidationRules";
      if (rule.has("expression")) {
        onlyKnows(rule, where, "expression", "message");
        claims.add(demand(rule, where, text -> IdentityExpressions.ofClaims(text, "bool", "dyn")));
      } else {
        onlyKnows(rule, where, "claim", "requiredValue");
        required.put(rule.string("claim", ""), rule.string("requiredValue", ""));
      }
    }
    List<Demand> users = new ArrayList<>();
    for (JsonObject rule : jwt.objects("userValidationRules")) {
      String where = at + ".userValidationRules";
      onlyKnows(rule, where, "expression", "message");
      users.add(demand(rule, where, text -> IdentityExpressions.ofUser(text, "bool")));
    }
    TokenRules.Mappings mappings = mappings(jwt.ensureObject("claimMappings"), at);
    checkEmail(mappings, claims, at);
    return new TokenRules(required, claims, mappings, users);
  }

  private static Demand demand(JsonObject rule, String at, Function<String, Expression> compiler) {
    String text = rule.string("expression", "");
    Expression expression = compiled(at + ".expression", () -> compiler.apply(text));
    return new Demand(expression, rule.string("message", ""));
  }

  private static TokenRules.Mappings mappings(JsonObject mappings, String jwt) {
    String at = jwt + ".claimMappings";
    onlyKnows(mappings, at, "username", "groups", "uid", "extra");
    ClaimSource username = source(mappings, "username", at, TEXT);
    if (username == null) {
      throw wrong(at + ".username", "is required");
    }
    Map<String, ClaimSource> extra = new LinkedHashMap<>();
    for (JsonObject each : mappings.objects("extra")) {
      onlyKnows(each, at + ".extra", "key", "valueExpression");
      String key = each.string("key", "");
      if (!key.matches("[a-z0-9.-]+/[^A-Z]+") || extra.containsKey(key)) {
        throw wrong(
            at + ".extra.key",
            "\"" + key + "\" must be unique, lower case and of the form domain/name");
      }
      extra.put(key, computed(each.string("valueExpression", ""), at + ".extra", TEXTS));
    }
    return new TokenRules.Mappings(
        username, source(mappings, "groups", at, TEXTS), source(mappings, "uid", at, TEXT), extra);
  }

  private static @Nullable ClaimSource source(
      JsonObject mappings, String key, String at, String... results) {
    JsonObject source = mappings.object(key);
    if (source == null || source.isEmpty()) {
      return null;
    }
    String where = at + "." + key;
    if (source.has("expression")) {
      onlyKnows(source, where, "expression");
      return computed(source.string("expression", ""), where + ".expression", results);
    }
    boolean named = key.equals("uid");
    onlyKnows(source, where, "claim", named ? "claim" : "prefix");
    String prefix = named ? "" : source.string("prefix");
    if (source.string("claim", "").isEmpty() || prefix == null) {
      throw wrong(
          where, "requires either a claim and a prefix (which may be empty) or an expression");
    }
    return new Claim(source.string("claim", ""), prefix);
  }

  private static Computed computed(String text, String at, String... results) {
    return new Computed(compiled(at, () -> IdentityExpressions.ofClaims(text, results)));
  }

  /**
   * Requires a check of email_verified if the username uses the email claim, since anyone can claim
   * an unverified address.
   */
  private static void checkEmail(TokenRules.Mappings mappings, List<Demand> claims, String at) {
    if (!(mappings.username() instanceof Computed name)
        || !EMAIL.matcher(name.expression().text()).find()) {
      return;
    }
    Stream<String> looking =
        Stream.concat(
            claims.stream().map(each -> each.expression().text()),
            Stream.concat(Stream.of(name), mappings.extra().values().stream())
                .map(each -> each instanceof Computed one ? one.expression().text() : ""));
    if (looking.noneMatch(text -> VERIFIED.matcher(text).find())) {
      throw wrong(
          at + ".claimMappings.username.expression",
          "claims.email_verified must be used in claimMappings.username.expression or"
              + " claimMappings.extra[*].valueExpression or claimValidationRules[*].expression when"
              + " claims.email is used in claimMappings.username.expression");
    }
  }
}
