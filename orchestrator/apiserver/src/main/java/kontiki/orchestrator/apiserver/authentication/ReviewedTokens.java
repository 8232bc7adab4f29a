package kontiki.orchestrator.apiserver.authentication;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Sha256;
import kontiki.orchestrator.apiserver.authentication.AuthenticationSettings.TokenWebhook;
import kontiki.orchestrator.apiserver.outbound.Remembered;
import kontiki.orchestrator.apiserver.outbound.ReviewServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates tokens by sending a TokenReview to a webhook, and caches the responses. If the call
 * fails, the token is rejected for this request only. Thread-safe.
 */
public final class ReviewedTokens implements TokenAuthenticator, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReviewedTokens.class);
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final TokenWebhook webhook;
  private final ReviewServer server;
  private final Remembered<String, Optional<Bearer>> known = new Remembered<>();

  public ReviewedTokens(TokenWebhook webhook) {
    this.webhook = webhook;
    this.server = new ReviewServer(webhook.server());
  }

  @Override
  public Optional<Bearer> authenticate(String token, List<String> audiences) {
    String question = Sha256.hex(token) + audiences;
    Optional<Bearer> answer = known.find(question);
    if (answer != null) {
      return answer;
    }
    JsonObject spec = JsonObject.of("token", token);
    if (!audiences.isEmpty()) {
      spec.put("audiences", JsonArray.copyOf(audiences));
    }
    JsonObject review =
        JsonObject.of(
            "kind",
            "TokenReview",
            "apiVersion",
            "authentication.k8s.io/" + webhook.version(),
            "spec",
            spec);
    try {
      JsonObject status = server.complete(review, PATIENCE).object("status");
      Optional<Bearer> bearer = status == null ? Optional.empty() : bearer(status, audiences);
      known.keep(question, bearer, webhook.cached().toNanos());
      return bearer;
    } catch (IOException e) {
      LOG.warn("token authentication webhook failed cause={}", e.getMessage());
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  private static Optional<Bearer> bearer(JsonObject status, List<String> asked) {
    JsonObject user = status.object("user");
    if (!status.bool("authenticated") || user == null || user.string("username", "").isEmpty()) {
      return Optional.empty();
    }
    List<String> good = asked.stream().filter(status.strings("audiences")::contains).toList();
    if (!asked.isEmpty() && good.isEmpty()) {
      return Optional.empty();
    }
    Map<String, List<String>> extra = new TreeMap<>();
    JsonObject given = user.object("extra");
    if (given != null) {
      given.keys().forEach(key -> extra.put(key, given.strings(key)));
    }
    String name = user.string("username", "");
    return Optional.of(
        new Bearer(new User(name, user.string("uid", ""), user.strings("groups"), extra), good));
  }

  @Override
  public void close() {
    server.close();
  }
}
