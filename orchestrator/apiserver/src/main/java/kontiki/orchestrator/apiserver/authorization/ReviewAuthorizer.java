package kontiki.orchestrator.apiserver.authorization;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import kontiki.orchestrator.api.cel.Budget;
import kontiki.orchestrator.api.cel.BudgetException;
import kontiki.orchestrator.api.cel.EvaluationException;
import kontiki.orchestrator.api.cel.Expression;
import kontiki.orchestrator.api.cel.IdentityExpressions;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.authentication.User;
import kontiki.orchestrator.apiserver.outbound.Kubeconfig;
import kontiki.orchestrator.apiserver.outbound.Remembered;
import kontiki.orchestrator.apiserver.outbound.ReviewServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authorizes requests by sending a SubjectAccessReview to a webhook, and caches the responses.
 * Thread-safe; blocks on a cache miss.
 */
public final class ReviewAuthorizer implements Authorizer, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReviewAuthorizer.class);
  private static final String GROUP = "authorization.k8s.io/";

  private final Settings settings;
  private final ReviewServer server;
  private final Remembered<JsonObject, Decision> known = new Remembered<>();

  /**
   * The webhook and the requests to send to it.
   *
   * @param version the SubjectAccessReview version that the webhook accepts
   * @param conditions match conditions that must all hold for a request to be sent
   * @param denies whether to deny a request if the webhook or a condition fails
   */
  public record Settings(
      Kubeconfig server,
      String version,
      List<Expression> conditions,
      boolean denies,
      Patience patience) {
    public Settings {
      conditions = List.copyOf(conditions);
    }
  }

  /**
   * The request timeout and the cache TTLs.
   *
   * @param allowed the TTL of responses that allow a request
   * @param others the TTL of all other responses
   */
  public record Patience(Duration answer, Duration allowed, Duration others) {}

  public ReviewAuthorizer(Settings settings) {
    this.settings = settings;
    this.server = new ReviewServer(settings.server());
  }

  @Override
  public Decision decide(Attributes attributes) {
    JsonObject spec = spec(attributes);
    try {
      return concerns(spec) ? ask(spec) : new Decision.NoOpinion("");
    } catch (EvaluationException | BudgetException | IOException e) {
      LOG.warn(
          "authorization webhook failed url={} cause={}", settings.server().url(), e.getMessage());
      return unknown();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return unknown();
    }
  }

  private Decision unknown() {
    String reason = "failed to call the authorization webhook";
    return settings.denies() ? new Decision.Deny(reason) : new Decision.NoOpinion(reason);
  }

  private boolean concerns(JsonObject spec) {
    EvaluationException failed = null;
    for (Expression each : settings.conditions()) {
      try {
        if (!each.test(IdentityExpressions.request(spec), Budget.ofMatchConditions())) {
          return false;
        }
      } catch (EvaluationException e) {
        failed = e;
      }
    }
    if (failed != null) {
      throw failed;
    }
    return true;
  }

  private Decision ask(JsonObject spec) throws IOException, InterruptedException {
    Decision answered = known.find(spec);
    if (answered != null) {
      return answered;
    }
    JsonObject sent = spec.deepCopy();
    if (settings.version().equals("v1beta1") && sent.has("groups")) {
      sent.put("group", sent.get("groups"));
      sent.remove("groups");
    }
    JsonObject review =
        JsonObject.of(
            "kind", "SubjectAccessReview", "apiVersion", GROUP + settings.version(), "spec", sent);
    JsonObject status = server.complete(review, settings.patience().answer()).object("status");
    if (status == null) {
      throw new IOException("the response has no status");
    }
    String reason = status.string("reason", "");
    Decision decision =
        status.bool("denied")
            ? new Decision.Deny(reason)
            : status.bool("allowed") ? new Decision.Allow(reason) : new Decision.NoOpinion(reason);
    boolean allowed = decision instanceof Decision.Allow;
    Duration counts = allowed ? settings.patience().allowed() : settings.patience().others();
    known.keep(spec, decision, counts.toNanos());
    return decision;
  }

  private static JsonObject spec(Attributes attributes) {
    JsonObject spec = new JsonObject();
    if (attributes.resourceRequest()) {
      JsonObject resource = new JsonObject();
      put(resource, "namespace", attributes.namespace());
      put(resource, "verb", attributes.verb());
      put(resource, "group", attributes.group());
      put(resource, "version", attributes.version());
      put(resource, "resource", attributes.resource());
      put(resource, "subresource", attributes.subresource());
      put(resource, "name", attributes.name());
      spec.put("resourceAttributes", resource);
    } else {
      spec.put(
          "nonResourceAttributes",
          JsonObject.of("path", attributes.path(), "verb", attributes.verb()));
    }
    User user = attributes.user();
    put(spec, "user", user.name());
    put(spec, "uid", user.uid());
    if (!user.groups().isEmpty()) {
      spec.put("groups", JsonArray.copyOf(user.groups()));
    }
    if (!user.extra().isEmpty()) {
      JsonObject extra = new JsonObject();
      user.extra().forEach((key, values) -> extra.put(key, JsonArray.copyOf(values)));
      spec.put("extra", extra);
    }
    return spec;
  }

  private static void put(JsonObject object, String key, String value) {
    if (!value.isEmpty()) {
      object.put(key, value);
    }
  }

  @Override
  public void close() {
    server.close();
  }
}
