package kontiki.orchestrator.controllers;

import io.fabric8.kubernetes.api.model.authorization.v1.SelfSubjectAccessReview;
import io.fabric8.kubernetes.api.model.authorization.v1.SelfSubjectAccessReviewBuilder;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.ApiTransport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the client of each controller, which authenticates as that controller's service account
 * in {@code kube-system}. Nothing is requested until a client is first used. Thread-safe.
 */
final class ServiceAccountClients {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceAccountClients.class);

  private final ApiClient manager;
  private final ApiClient anonymous;
  private final InstantSource clock;
  private final Map<String, ApiClient> clients = new ConcurrentHashMap<>();
  private @Nullable Boolean enabled;

  /**
   * @param manager has the kubeconfig's credentials, and requests the tokens
   * @param anonymous has no credentials, which would take precedence over a token
   * @param enabled whether to use service accounts; null to use them if the manager needs them
   */
  ServiceAccountClients(
      ApiClient manager, ApiClient anonymous, InstantSource clock, @Nullable Boolean enabled) {
    this.manager = manager;
    this.anonymous = anonymous;
    this.clock = clock;
    this.enabled = enabled;
  }

  ApiClient of(String account) {
    return clients.computeIfAbsent(
        account,
        name -> new ApiClient(new TokenTransport(new ServiceAccountToken(manager, name, clock))));
  }

  /** The controllers start together, and wait here for the first one to ask. */
  private synchronized boolean isEnabled() {
    Boolean decided = enabled;
    if (decided == null) {
      // The garbage collector needs the widest permissions: it deletes any resource.
      decided =
          !isAllowed("delete", "*", "*", null)
              && isAllowed("create", "", "serviceaccounts", "token");
      LOG.debug("event=credentials-chosen service-accounts={}", decided);
      enabled = decided;
    }
    return decided;
  }

  private boolean isAllowed(
      String verb, String group, String resource, @Nullable String subresource) {
    SelfSubjectAccessReview review =
        new SelfSubjectAccessReviewBuilder()
            .withNewMetadata()
            .endMetadata()
            .withNewSpec()
            .withNewResourceAttributes()
            .withNamespace(ServiceAccountToken.NAMESPACE)
            .withVerb(verb)
            .withGroup(group)
            .withResource(resource)
            .withSubresource(subresource)
            .endResourceAttributes()
            .endSpec()
            .build();
    var status = manager.resource(SelfSubjectAccessReview.class).create(review).getStatus();
    return status != null && Boolean.TRUE.equals(status.getAllowed());
  }

  private final class TokenTransport implements ApiTransport {
    private final ServiceAccountToken token;

    TokenTransport(ServiceAccountToken token) {
      this.token = token;
    }

    @Override
    public Answer send(ApiRequest request) {
      if (!isEnabled()) {
        return manager.raw(request);
      }
      String bearer = token.current();
      Answer response = send(request, bearer);
      if (response.status() != 401) {
        return response;
      }
      // The service account was deleted, or the signing key was rotated.
      response.close();
      token.invalidate(bearer);
      return send(request, token.current());
    }

    private Answer send(ApiRequest request, String bearer) {
      return anonymous.raw(request.withHeader("Authorization", "Bearer " + bearer));
    }

    @Override
    public String server() {
      return manager.server();
    }

    /** Does nothing: the connections are shared, and belong to the caller of the constructor. */
    @Override
    public void close() {}
  }
}
