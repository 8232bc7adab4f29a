package kontiki.orchestrator.apiserver.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.orchestrator.apiserver.authentication.AuthenticationSettings.Issuer;
import kontiki.orchestrator.apiserver.authentication.ClaimMapping.Claim;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AuthenticationConfigFileTest {
  private static final String HEAD =
      "apiVersion: apiserver.config.k8s.io/v1\nkind: AuthenticationConfiguration\n";

  private static List<Issuer> read(String text) {
    return AuthenticationConfigFile.read(text.getBytes(StandardCharsets.UTF_8), Set.of("RS256"))
        .issuers();
  }

  @Test
  void readsSeveralIssuers() {
    List<Issuer> issuers =
        read(
            HEAD
                + """
                jwt:
                - issuer: {url: "https://one.example.com", audiences: [a, b]}
                  claimValidationRules: [{claim: hd, requiredValue: example.com}]
                  claimMappings:
                    username: {claim: email, prefix: ""}
                    groups: {claim: roles, prefix: "one:"}
                - issuer: {url: "https://two.example.com/x", audiences: [c]}
                  claimMappings: {username: {claim: sub, prefix: "two:"}}
                """);
    assertThat(issuers).hasSize(2);
    assertThat(issuers.getFirst().issuer().audiences()).containsExactly("a", "b");
    assertThat(issuers.getFirst().issuer().rules().required())
        .isEqualTo(Map.of("hd", "example.com"));
    assertThat(issuers.getFirst().issuer().rules().mappings().groups())
        .isEqualTo(new Claim("roles", "one:"));
    assertThat(issuers.getLast().issuer().rules().mappings().username())
        .isEqualTo(new Claim("sub", "two:"));
  }

  @Test
  void rejectsUnsupportedFieldsByName() {
    String issuer = HEAD + "jwt: [{issuer: {url: 'https://a.b', audiences: [c]}, claimMappings: ";
    assertThatThrownBy(() -> read(issuer + "{username: {expression: 'claims.sub +'}}}]"))
        .hasMessageContaining("jwt[0].claimMappings.username.expression: compilation failed");
    assertThatThrownBy(() -> read(issuer + "{username: {expression: '1'}}}]"))
        .hasMessageContaining("must evaluate to one of [string dyn] but got int");
    assertThatThrownBy(() -> read(issuer + "{username: {expression: claims.email}}}]"))
        .hasMessageContaining("claims.email_verified must be used");
    assertThatThrownBy(() -> read(issuer + "{username: {claim: sub, prefix: ''}, other: 1}}]"))
        .hasMessageContaining("jwt[0].claimMappings.other");
    assertThatThrownBy(() -> read(issuer + "{username: {claim: sub}}}]"))
        .hasMessageContaining("prefix");
    assertThatThrownBy(() -> read(issuer + "{}}]")).hasMessageContaining("username");
    assertThatThrownBy(() -> read("kind: AuthenticationConfiguration"))
        .hasMessageContaining("apiVersion");
    assertThatThrownBy(() ->
            read(
                HEAD
                    + "jwt: [{issuer: {url: 'http://a.b', audiences: [c]},"
                    + " claimMappings: {username: {claim: sub, prefix: ''}}}]"))
        .hasMessageContaining("https://");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          claimValidationRules: {claim: hd, requiredValue: a}                       | must be a list
          userValidationRules: ["user.username != 'root'"]                          | must be a map
          claimValidationRules: [{claim: hd}], claimValidationRules: []             | claimValidationRules
          claimValidationRules: [{claim: hd, requiredValue: a}, {claim: hd}]        | has two rules
          """)
  void rejectsRuleThatWouldBeDropped(String rules, String message) {
    String jwt =
        "jwt: [{issuer: {url: 'https://a.b', audiences: [c]}, claimMappings: {username: {claim:"
            + " sub, prefix: ''}}, %s}]";
    assertThatThrownBy(() -> read(HEAD + jwt.formatted(rules))).hasMessageContaining(message);
  }

  @Test
  void rejectsAnonymousThatIsNoMap() {
    assertThatThrownBy(() -> read(HEAD + "anonymous: false"))
        .hasMessage("anonymous: must be a map");
  }

  @Test
  void rejectsUnknownAudienceMatchPolicy() {
    String file =
        HEAD
            + "jwt: [{issuer: {url: 'https://a.b', audiences: [c, d], audienceMatchPolicy: %s},"
            + " claimMappings: {username: {claim: sub, prefix: ''}}}]";

    assertThat(read(file.formatted("MatchAny"))).isNotNull();
    assertThatThrownBy(() -> read(file.formatted("MatchAll")))
        .hasMessageContaining("jwt[0].issuer.audienceMatchPolicy: must be MatchAny");
  }
}
