package kontiki.orchestrator.apiserver.options;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.base.text.GoDurationParser;
import kontiki.orchestrator.apiserver.authentication.AnonymousAccess;
import kontiki.orchestrator.apiserver.authentication.AuthenticationSettings;
import kontiki.orchestrator.apiserver.authentication.AuthenticationSettings.Issuer;
import kontiki.orchestrator.apiserver.authentication.AuthenticationSettings.Proxy;
import kontiki.orchestrator.apiserver.authentication.AuthenticationSettings.TokenWebhook;
import kontiki.orchestrator.apiserver.authentication.ClaimMapping.Claim;
import kontiki.orchestrator.apiserver.authentication.OidcIssuer;
import kontiki.orchestrator.apiserver.authentication.RequestHeaderAuthenticator.Config;
import kontiki.orchestrator.apiserver.authentication.TokenFileAuthenticator;
import kontiki.orchestrator.apiserver.outbound.WebhookKubeconfig;
import kontiki.orchestrator.apiserver.reload.ReloadableConfig;
import kontiki.orchestrator.apiserver.reload.ReloadableConfig.Source;
import kontiki.pki.ca.TextFiles;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Flags for authentication methods other than client certificates and service account tokens. */
public final class AuthenticationOptions {
  private static final Set<String> ALGORITHMS =
      Set.of("RS256", "RS384", "RS512", "ES256", "ES384", "ES512", "PS256", "PS384", "PS512");

  @Option(
      names = "--anonymous-auth",
      arity = "0..1",
      paramLabel = "BOOL",
      fallbackValue = "true",
      description = "Allow anonymous requests. Default: true.")
  private @Nullable Boolean anonymous;

  @Option(
      names = "--anonymous-auth-paths",
      split = ",",
      paramLabel = "URL-PATH",
      description =
          "The only paths that allow anonymous requests; empty for none. The section anonymous of"
              + " --authentication-config overrides it. Default: all.")
  private @Nullable List<String> anonymousPaths;

  @Option(
      names = "--token-auth-file",
      paramLabel = "FILE",
      description = "Static token file, with one entry per line: token,user,uid,\"group1,group2\".")
  private @Nullable Path tokens;

  @Option(
      names = "--enable-bootstrap-token-auth",
      arity = "0..1",
      paramLabel = "BOOL",
      defaultValue = "false",
      fallbackValue = "true",
      description = "Let new nodes authenticate with bootstrap tokens from Secrets in kube-system.")
  private boolean bootstrapTokens;

  @Option(
      names = "--requestheader-client-ca-file",
      paramLabel = "FILE",
      description = "CA of the front proxies whose identity headers are trusted.")
  private @Nullable Path proxyCaFile;

  @Option(
      names = "--requestheader-allowed-names",
      split = ",",
      paramLabel = "NAME",
      description = "Allowed common names in front proxy certificates. Default: any.")
  private List<String> proxyNames = List.of();

  @Option(
      names = "--requestheader-username-headers",
      split = ",",
      paramLabel = "HEADER",
      defaultValue = "X-Remote-User",
      description = "Headers that carry the username. Default: ${DEFAULT-VALUE}.")
  private List<String> userHeaders = List.of();

  @Option(
      names = "--requestheader-group-headers",
      split = ",",
      paramLabel = "HEADER",
      defaultValue = "X-Remote-Group",
      description = "Headers that carry the user's groups. Default: ${DEFAULT-VALUE}.")
  private List<String> groupHeaders = List.of();

  @Option(
      names = "--requestheader-uid-headers",
      split = ",",
      paramLabel = "HEADER",
      description = "Headers that carry the user's UID, including X-Remote-Uid. Default: none.")
  private List<String> uidHeaders = List.of();

  @Option(
      names = "--requestheader-extra-headers-prefix",
      split = ",",
      paramLabel = "PREFIX",
      defaultValue = "X-Remote-Extra-",
      description = "Prefixes of headers that carry extra user info. Default: ${DEFAULT-VALUE}.")
  private List<String> extraPrefixes = List.of();

  @Option(
      names = "--oidc-issuer-url",
      paramLabel = "URL",
      description = "HTTPS URL of the OpenID Connect issuer whose ID tokens are trusted.")
  private @Nullable String issuer;

  @Option(
      names = "--oidc-client-id",
      paramLabel = "ID",
      description = "Client ID that tokens must be issued for.")
  private @Nullable String clientId;

  @Option(
      names = "--oidc-username-claim",
      paramLabel = "CLAIM",
      defaultValue = "sub",
      description = "Claim to use as the username. Default: ${DEFAULT-VALUE}.")
  private String usernameClaim = "";

  @Option(
      names = "--oidc-username-prefix",
      paramLabel = "TEXT",
      description = "Prefix for usernames; - for none. Default: URL#, or none for the email claim.")
  private @Nullable String usernamePrefix;

  @Option(
      names = "--oidc-groups-claim",
      paramLabel = "CLAIM",
      description = "Claim to use as the user's groups.")
  private @Nullable String groupsClaim;

  @Option(
      names = "--oidc-groups-prefix",
      paramLabel = "TEXT",
      defaultValue = "",
      description = "Prefix for group names.")
  private String groupsPrefix = "";

  @Option(
      names = "--oidc-required-claim",
      paramLabel = "CLAIM=VALUE",
      description = "Claim and value that a token must have; may be repeated.")
  private Map<String, String> requiredClaims = new LinkedHashMap<>();

  @Option(
      names = "--oidc-signing-algs",
      split = ",",
      paramLabel = "ALGORITHM",
      defaultValue = "RS256",
      description = "Accepted token signing algorithms. Default: ${DEFAULT-VALUE}.")
  private List<String> algorithms = List.of();

  @Option(
      names = "--oidc-ca-file",
      paramLabel = "FILE",
      description = "CA of the issuer's serving certificate. Default: the host's CAs.")
  private @Nullable Path issuerCaFile;

  @Option(
      names = "--authentication-config",
      paramLabel = "FILE",
      description =
          "AuthenticationConfiguration file, which supports several issuers; replaces --oidc-*.")
  private @Nullable Path file;

  @Option(
      names = "--authentication-token-webhook-config-file",
      paramLabel = "FILE",
      description = "Kubeconfig file for the webhook that authenticates otherwise unknown tokens.")
  private @Nullable Path webhook;

  @Option(
      names = "--authentication-token-webhook-version",
      paramLabel = "VERSION",
      defaultValue = "v1beta1",
      description =
          "API version of the TokenReviews sent to the webhook. Default: ${DEFAULT-VALUE}.")
  private String webhookVersion = "";

  @Option(
      names = "--authentication-token-webhook-cache-ttl",
      paramLabel = "DURATION",
      defaultValue = "2m",
      description =
          "How long to cache responses from the token webhook. Default: ${DEFAULT-VALUE}.")
  private String webhookCacheTtl = "";

  public AuthenticationSettings settings() {
    return file == null
        ? settings(anonymousAccess(), ReloadableConfig.fixed(issuers()))
        : settings(file);
  }

  private AuthenticationSettings settings(
      AnonymousAccess access, ReloadableConfig<List<Issuer>> trustedIssuers) {
    return new AuthenticationSettings(
        access,
        tokens == null ? null : staticTokens(tokens),
        bootstrapTokens,
        proxy(),
        trustedIssuers,
        webhook == null ? null : webhook(webhook));
  }

  private static TokenFileAuthenticator staticTokens(Path path) {
    String flag = "--token-auth-file";
    String text = TextFiles.decodeLeniently(ApiServerFlagParser.readFile(flag, path));
    if (text.indexOf(0) >= 0) {
      throw new IllegalArgumentException(flag + ": " + path + TextFiles.WRONG_ENCODING);
    }
    return ApiServerFlagParser.parseOrFail(flag, text, TokenFileAuthenticator::new);
  }

  private AuthenticationSettings settings(Path path) {
    if (issuer != null || clientId != null) {
      throw new IllegalArgumentException(
          "--authentication-config and --oidc-issuer-url are mutually exclusive");
    }
    String flag = "--authentication-config";
    byte[] content = ApiServerFlagParser.readFile(flag, path);
    AuthenticationConfigFile initial =
        ApiServerFlagParser.parseOrFail(
            flag, content, text -> AuthenticationConfigFile.read(text, ALGORITHMS));
    AnonymousAccess access = initial.anonymous();
    if (access != null && anonymous != null) {
      throw new IllegalArgumentException(
          "--anonymous-auth cannot be set when --authentication-config configures anonymous"
              + " access");
    }
    return settings(
        access == null ? anonymousAccess() : access,
        new ReloadableConfig<>(
            initial.issuers(),
            new Source<>(path, content, text -> initial.reloadIssuers(text, ALGORITHMS))));
  }

  private AnonymousAccess anonymousAccess() {
    if (Boolean.FALSE.equals(anonymous)) {
      return AnonymousAccess.DISABLED;
    }
    if (anonymousPaths == null) {
      return AnonymousAccess.ENABLED;
    }
    List<String> paths = anonymousPaths.stream().filter(path -> !path.isEmpty()).toList();
    return new AnonymousAccess(!paths.isEmpty(), paths);
  }

  private TokenWebhook webhook(Path kubeconfig) {
    return new TokenWebhook(
        ApiServerFlagParser.parseOrFail(
            "--authentication-token-webhook-config-file", kubeconfig, WebhookKubeconfig::read),
        ApiServerFlagParser.reviewVersion("--authentication-token-webhook-version", webhookVersion),
        GoDurationParser.parseUnsigned(
            "--authentication-token-webhook-cache-ttl", webhookCacheTtl));
  }

  private @Nullable Proxy proxy() {
    List<String> uids = uidHeaders.stream().filter(header -> !header.isEmpty()).toList();
    if (!uids.isEmpty() && uids.stream().noneMatch("X-Remote-Uid"::equalsIgnoreCase)) {
      throw new IllegalArgumentException(
          "--requestheader-uid-headers: add X-Remote-Uid, which aggregated API servers get");
    }
    return proxyCaFile == null
        ? null
        : new Proxy(
            ApiServerFlagParser.file("--requestheader-client-ca-file", proxyCaFile),
            new Config(proxyNames, userHeaders, groupHeaders, extraPrefixes, uids));
  }

  private List<Issuer> issuers() {
    if (issuer == null && clientId == null) {
      return List.of();
    }
    if (issuer == null || clientId == null) {
      throw new IllegalArgumentException(
          "--oidc-issuer-url and --oidc-client-id must be specified together");
    }
    if (!ALGORITHMS.containsAll(algorithms)) {
      throw new IllegalArgumentException(
          "--oidc-signing-algs: " + algorithms + " must be a subset of " + ALGORITHMS);
    }
    String client = clientId;
    String url = issuer;
    Claim groups = groupsClaim == null ? null : new Claim(groupsClaim, groupsPrefix);
    OidcIssuer oidcIssuer =
        ApiServerFlagParser.parseOrFail(
            "--oidc-issuer-url",
            url,
            text ->
                OidcIssuer.of(
                    ApiServerFlagParser.uri("--oidc-issuer-url", text),
                    List.of(client),
                    new Claim(usernameClaim, usernamePrefix(text)),
                    groups,
                    requiredClaims,
                    Set.copyOf(algorithms)));
    String caPem =
        issuerCaFile == null
            ? null
            : TextFiles.decodeLeniently(
                ApiServerFlagParser.readFile("--oidc-ca-file", issuerCaFile));
    return List.of(new Issuer(oidcIssuer, caPem));
  }

  /** Without a prefix, an issuer could assert any username, even that of a cluster component. */
  private String usernamePrefix(String url) {
    if (usernamePrefix == null) {
      return usernameClaim.equals("email") ? "" : url + "#";
    }
    return usernamePrefix.equals("-") ? "" : usernamePrefix;
  }
}
