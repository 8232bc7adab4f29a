package kontiki.orchestrator.controllers.serviceaccount;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.Optional;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.ResourceList;
import kontiki.orchestrator.client.Timestamps;
import kontiki.orchestrator.controllers.ApiCalls;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.controllers.OptionalFields;
import kontiki.orchestrator.objects.LabelSelectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Invalidates the token Secrets that Kubernetes generated before 1.24 once they have been unused
 * for the cleanup period, and deletes them after another period. It checks once a day, so a token
 * that an administrator has enabled again can be used before then.
 */
public final class LegacyTokenCleaner extends Controller {
  public static final Duration DEFAULT_PERIOD = Duration.ofDays(365);

  private static final Logger LOG = LoggerFactory.getLogger(LegacyTokenCleaner.class);
  private static final String TRACKING = "kube-apiserver-legacy-service-account-token-tracking";
  private static final String LAST_USED = "kubernetes.io/legacy-token-last-used";
  private static final String INVALID_SINCE = "kubernetes.io/legacy-token-invalid-since";

  private final Resource<Secret> secrets = client.resource(Secret.class);
  private final Resource<Pod> pods;
  private final Duration period;

  /** The reader lists pods, because the cached ones lack their references to Secrets. */
  public LegacyTokenCleaner(ControllerContext context, ApiClient reader, Duration period) {
    super("legacy-serviceaccount-token-cleaner", context);
    this.pods = reader.resource(Pod.class);
    this.period = period;
    addLoop(cluster.tokenSecrets, this::reconcile);
    cluster.tokenSecrets.handler(
        ResourceHandler.<Secret>of(this::enqueue, (_, _) -> {}, this::enqueue));
  }

  private @Nullable Duration reconcile(String key) {
    Secret secret =
        cluster
            .tokenSecrets
            .store()
            .get(key)
            .filter(each -> !each.isMarkedForDeletion())
            .orElse(null);
    if (secret == null) {
      return null;
    }
    Instant now = clock.instant();
    Instant cutoff = now.minus(period);
    ObjectMeta meta = secret.getMetadata();
    if (isGenerated(secret) && isUnusedSince(secret, cutoff) && !isUsedByPod(meta)) {
      String invalidSince = LabelSelectors.labels(secret).get(INVALID_SINCE);
      if (date(invalidSince).isEmpty()) {
        ApiCalls.patchMetadata(
            secrets,
            secret,
            Map.of(
                "labels",
                Map.of(INVALID_SINCE, LocalDate.ofInstant(now, ZoneOffset.UTC).toString())));
        LOG.info("secret={} event=unused-token-invalidated", key);
      } else if (isDayBefore(invalidSince, cutoff)) {
        secrets
            .inNamespace(meta.getNamespace())
            .deleteIfPresent(
                meta.getName(),
                new DeleteOptions(null, meta.getUid(), meta.getResourceVersion(), null));
        LOG.info("secret={} event=unused-token-deleted", key);
      }
    }
    return Duration.ofDays(1);
  }

  /** Only a generated Secret is listed in its service account. */
  private boolean isGenerated(Secret secret) {
    Map<String, String> annotations = OptionalFields.annotations(secret);
    String uid = annotations.getOrDefault("kubernetes.io/service-account.uid", "");
    return cluster
        .serviceAccounts
        .store()
        .get(
            secret.getMetadata().getNamespace(),
            annotations.getOrDefault("kubernetes.io/service-account.name", ""))
        .stream()
        .filter(account -> uid.isEmpty() || uid.equals(account.getMetadata().getUid()))
        .flatMap(account -> account.getSecrets().stream())
        .anyMatch(reference -> secret.getMetadata().getName().equals(reference.getName()));
  }

  private boolean isUnusedSince(Secret secret, Instant cutoff) {
    String lastUsed = LabelSelectors.labels(secret).get(LAST_USED);
    return Timestamps.parse(secret.getMetadata().getCreationTimestamp())
            .filter(cutoff::isAfter)
            .isPresent()
        && (lastUsed == null || isDayBefore(lastUsed, cutoff))
        && cluster
            .configMaps
            .store()
            .get("kube-system", TRACKING)
            .filter(map -> isDayBefore(map.getData().get("since"), cutoff))
            .isPresent();
  }

  /** Any string in a pod's spec that equals the name is treated as a reference. */
  private boolean isUsedByPod(ObjectMeta secret) {
    String quotedName = Json.text(secret.getName());
    String token = null;
    do {
      ResourceList<Pod> page =
          pods.inNamespace(secret.getNamespace()).list(ListOptions.ALL.page(Resource.CHUNK, token));
      if (page.items().stream().anyMatch(pod -> Json.text(pod.getSpec()).contains(quotedName))) {
        return true;
      }
      token = page.continueToken();
    } while (token != null);
    return false;
  }

  private static boolean isDayBefore(@Nullable String text, Instant time) {
    return date(text).filter(LocalDate.ofInstant(time, ZoneOffset.UTC)::isAfter).isPresent();
  }

  private static Optional<LocalDate> date(@Nullable String text) {
    try {
      return Optional.ofNullable(text).map(LocalDate::parse);
    } catch (DateTimeParseException malformed) {
      return Optional.empty();
    }
  }
}
