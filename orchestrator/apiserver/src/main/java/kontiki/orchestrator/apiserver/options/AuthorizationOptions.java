package kontiki.orchestrator.apiserver.options;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import kontiki.base.text.GoDurationParser;
import kontiki.orchestrator.apiserver.ApiServerConfiguration.AuthorizationMode;
import kontiki.orchestrator.apiserver.ApiServerConfiguration.AuthorizationWebhook;
import kontiki.orchestrator.apiserver.ApiServerConfiguration.AuthorizerConfig;
import kontiki.orchestrator.apiserver.authorization.WebhookAuthorizer.Settings;
import kontiki.orchestrator.apiserver.authorization.WebhookAuthorizer.Timeouts;
import kontiki.orchestrator.apiserver.outbound.WebhookKubeconfig;
import kontiki.orchestrator.apiserver.reload.ReloadableConfig;
import kontiki.orchestrator.apiserver.reload.ReloadableConfig.Source;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Flags for authorization. */
public final class AuthorizationOptions {
  private static final Duration WEBHOOK_TIMEOUT = Duration.ofSeconds(30);

  @Option(
      names = "--authorization-mode",
      split = ",",
      paramLabel = "MODE",
      description =
          "Authorizers to use, in order: Node, RBAC, AlwaysAllow, Webhook. Default: Node,RBAC.")
  private List<String> modes = List.of();

  @Option(
      names = "--authorization-config",
      paramLabel = "FILE",
      description = "AuthorizationConfiguration file; replaces the other --authorization flags.")
  private @Nullable Path file;

  @Option(
      names = "--authorization-webhook-config-file",
      paramLabel = "FILE",
      description = "Kubeconfig file for the authorization webhook, used in Webhook mode.")
  private @Nullable Path webhook;

  @Option(
      names = "--authorization-webhook-version",
      paramLabel = "VERSION",
      defaultValue = "v1beta1",
      description =
          "API version of the SubjectAccessReviews sent to the webhook. Default: ${DEFAULT-VALUE}.")
  private String version = "";

  @Option(
      names = "--authorization-webhook-cache-authorized-ttl",
      paramLabel = "DURATION",
      defaultValue = "5m",
      description =
          "How long to cache approvals from the authorization webhook. Default: ${DEFAULT-VALUE}.")
  private String authorizedTtl = "";

  @Option(
      names = "--authorization-webhook-cache-unauthorized-ttl",
      paramLabel = "DURATION",
      defaultValue = "30s",
      description =
          "How long to cache denials from the authorization webhook. Default: ${DEFAULT-VALUE}.")
  private String unauthorizedTtl = "";

  /** Returns the authorizers in the order in which they are consulted. */
  public ReloadableConfig<List<AuthorizerConfig>> authorizers() {
    if (file != null) {
      if (!modes.isEmpty() || webhook != null) {
        throw new IllegalArgumentException(
            "--authorization-config and --authorization-mode are mutually exclusive");
      }
      byte[] content = ApiServerFlagParser.readFile("--authorization-config", file);
      List<AuthorizerConfig> initial =
          ApiServerFlagParser.parseOrFail(
              "--authorization-config", content, AuthorizationConfigFile::read);
      return new ReloadableConfig<>(
          initial,
          new Source<>(file, content, text -> AuthorizationConfigFile.reload(text, initial)));
    }
    return ReloadableConfig.fixed(fromModes());
  }

  private List<AuthorizerConfig> fromModes() {
    List<AuthorizerConfig> authorizers = new ArrayList<>();
    for (String mode : modes.isEmpty() ? List.of("Node", "RBAC") : modes) {
      authorizers.add(
          switch (mode) {
            case "Node" -> AuthorizationMode.NODE;
            case "RBAC" -> AuthorizationMode.RBAC;
            case "AlwaysAllow" -> AuthorizationMode.ALWAYS_ALLOW;
            case "Webhook" -> webhook();
            default ->
                throw new IllegalArgumentException(
                    "--authorization-mode: \""
                        + mode
                        + "\" is not one of Node, RBAC, AlwaysAllow, Webhook");
          });
    }
    return authorizers;
  }

  private AuthorizationWebhook webhook() {
    String flag = "--authorization-webhook-config-file";
    Path given = webhook;
    if (given == null) {
      throw new IllegalArgumentException(flag + ": required for Webhook mode");
    }
    return new AuthorizationWebhook(
        new Settings(
            ApiServerFlagParser.parseOrFail(flag, given, WebhookKubeconfig::read),
            ApiServerFlagParser.reviewVersion("--authorization-webhook-version", version),
            List.of(),
            false,
            new Timeouts(
                WEBHOOK_TIMEOUT,
                GoDurationParser.parseUnsigned(
                    "--authorization-webhook-cache-authorized-ttl", authorizedTtl),
                GoDurationParser.parseUnsigned(
                    "--authorization-webhook-cache-unauthorized-ttl", unauthorizedTtl))));
  }
}
