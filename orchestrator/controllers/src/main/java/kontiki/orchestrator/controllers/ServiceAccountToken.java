package kontiki.orchestrator.controllers;

import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.fabric8.kubernetes.api.model.authentication.TokenRequest;
import io.fabric8.kubernetes.api.model.authentication.TokenRequestBuilder;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicReference;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.Resource;
import org.jspecify.annotations.Nullable;

/**
 * The cached token of a controller's service account, which is created if it is missing.
 * Thread-safe; concurrent callers wait for the one that requests a token.
 */
final class ServiceAccountToken {
  static final String NAMESPACE = "kube-system";

  private static final Duration LIFETIME = Duration.ofHours(1);
  private static final Duration REFRESH_AFTER = Duration.ofMinutes(45);

  private record Issued(String token, Instant refreshAt) {}

  private final Resource<ServiceAccount> accounts;
  private final String name;
  private final InstantSource clock;
  private final AtomicReference<@Nullable Issued> cached = new AtomicReference<>();

  ServiceAccountToken(ApiClient manager, String name, InstantSource clock) {
    this.accounts = manager.resource(ServiceAccount.class).inNamespace(NAMESPACE);
    this.name = name;
    this.clock = clock;
  }

  /**
   * Returns a valid token.
   *
   * @throws ApiException if the API server issues none
   */
  synchronized String current() {
    Issued issued = cached.get();
    if (issued == null || !clock.instant().isBefore(issued.refreshAt())) {
      issued = new Issued(issue(), clock.instant().plus(REFRESH_AFTER));
      cached.set(issued);
    }
    return issued.token();
  }

  /** Forgets a token that the API server rejected. */
  void invalidate(String token) {
    cached.updateAndGet(issued -> issued != null && issued.token().equals(token) ? null : issued);
  }

  private String issue() {
    try {
      if (accounts.find(name).isEmpty()) {
        ApiCalls.createIfAbsent(
            accounts,
            new ServiceAccountBuilder()
                .withNewMetadata()
                .withNamespace(NAMESPACE)
                .withName(name)
                .endMetadata()
                .build());
      }
      TokenRequest request =
          new TokenRequestBuilder()
              .withNewSpec()
              .withExpirationSeconds(LIFETIME.toSeconds())
              .endSpec()
              .build();
      byte[] response = accounts.subresource("POST", name, "token", request);
      return Json.read(response, TokenRequest.class).getStatus().getToken();
    } catch (ApiException e) {
      // Use another status: a controller would take a 404 or 409 for the state of its own object.
      throw new ApiException(
          503,
          "ServiceUnavailable",
          "cannot get a token for service account %s/%s: %s; check the kubeconfig's permissions and the API server's --service-account-signing-key-file"
              .formatted(NAMESPACE, name, e.getMessage()));
    }
  }
}
