package kontiki.orchestrator.controllers.settings;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.ResourceRef;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.controllers.OptionalFields;
import kontiki.orchestrator.objects.LabelSelectors;
import kontiki.orchestrator.objects.settings.KubeDnsConfig;
import kontiki.orchestrator.objects.settings.SettingChecker;
import org.jspecify.annotations.Nullable;

/**
 * Records a Warning event for each new problem that {@link SettingChecker} finds in an object of
 * any kind. Only the leader runs it, so a setting that all nodes read gets one event. Keyed by UID.
 */
public final class SettingsController extends Controller {
  private static final String REASON = "InvalidSetting";

  /** Their checks read more than annotations and labels. */
  private static final Set<String> KINDS_WITH_BODY =
      Set.of("ConfigMap", "ResourceQuota", "Service");

  private final Events events = eventRecorder("settings-controller");

  /** The objects that have problems, by UID. They are those of the informers, and not copies. */
  private final Map<String, Suspect> suspects = new ConcurrentHashMap<>();

  /** The hash codes of the problems that have an event, by UID. */
  private final Map<String, List<Integer>> recorded = new ConcurrentHashMap<>();

  private record Suspect(ResourceRef ref, HasMetadata object) {
    Supplier<JsonObject> json() {
      return () -> Json.parseObject(kontiki.orchestrator.client.Json.write(object));
    }

    List<String> problems() {
      return SettingChecker.check(
          ref.kind(), OptionalFields.annotations(object), LabelSelectors.labels(object), json());
    }
  }

  public SettingsController(ControllerContext context) {
    super("settings", context);
    addLoop(this::reconcile);
    for (Informer<? extends HasMetadata> informer : cluster.informers().all()) {
      // The garbage collector's informer has all Secrets.
      if (informer != cluster.tokenSecrets && informer != cluster.bootstrapTokens) {
        informer.handler(observer(informer.ref()));
      }
    }
    cluster.endpointSlices.handler(
        ResourceHandler.each((EndpointSlice slice) -> {
          if (isOfClusterDns(slice)) {
            cluster.configMaps.store().inNamespace(SettingChecker.NAMESPACE).stream()
                .filter(SettingsController::hasSettings)
                .forEach(configMap -> queue.add(configMap.getMetadata().getUid()));
          }
        }));
  }

  /** Returns the handler for a kind, also for those that only the garbage collector watches. */
  public ResourceHandler<HasMetadata> observer(ResourceRef ref) {
    return ResourceHandler.of(
        object -> update(new Suspect(ref, object)),
        (old, object) -> {
          if (!uid(old).equals(uid(object))) {
            forget(old);
          }
          if (!uid(old).equals(uid(object))
              || KINDS_WITH_BODY.contains(ref.kind())
              || !OptionalFields.annotations(old).equals(OptionalFields.annotations(object))
              || !LabelSelectors.labels(old).equals(LabelSelectors.labels(object))) {
            update(new Suspect(ref, object));
          } else {
            suspects.computeIfPresent(uid(object), (_, _) -> new Suspect(ref, object));
          }
        },
        this::forget);
  }

  private static String uid(HasMetadata object) {
    return String.valueOf(object.getMetadata().getUid());
  }

  /** The data of a ConfigMap takes longer to check than an informer's thread should. */
  private void update(Suspect suspect) {
    if (hasSettings(suspect.object) || !suspect.problems().isEmpty()) {
      suspects.put(uid(suspect.object), suspect);
      queue.add(uid(suspect.object));
    } else {
      forget(suspect.object);
    }
  }

  private void forget(HasMetadata object) {
    suspects.remove(uid(object));
    recorded.remove(uid(object));
  }

  private static boolean hasSettings(HasMetadata object) {
    return object instanceof ConfigMap
        && SettingChecker.NAMESPACE.equals(object.getMetadata().getNamespace())
        && SettingChecker.CONFIG_MAPS.contains(object.getMetadata().getName());
  }

  private static boolean isOfClusterDns(EndpointSlice slice) {
    return SettingChecker.NAMESPACE.equals(slice.getMetadata().getNamespace())
        && KubeDnsConfig.NAME.equals(
            LabelSelectors.labels(slice).get("kubernetes.io/service-name"));
  }

  private @Nullable Duration reconcile(String uid) {
    Suspect suspect = suspects.get(uid);
    if (suspect == null) {
      return null;
    }
    List<String> problems = new ArrayList<>(suspect.problems());
    if (hasSettings(suspect.object)) {
      boolean podsServeDns =
          cluster.endpointSlices.store().inNamespace(SettingChecker.NAMESPACE).stream()
              .anyMatch(slice -> isOfClusterDns(slice) && !slice.getEndpoints().isEmpty());
      problems.addAll(SettingChecker.checkConfigMap(suspect.json().get(), podsServeDns));
    }
    List<Integer> before = recorded.put(uid, problems.stream().map(String::hashCode).toList());
    if (!suspects.containsKey(uid)) {
      recorded.remove(uid);
    }
    // The object of a metadata informer does not know its kind.
    GenericKubernetesResource subject = new GenericKubernetesResource();
    subject.setApiVersion(suspect.ref.apiVersion());
    subject.setKind(suspect.ref.kind());
    subject.setMetadata(suspect.object.getMetadata());
    problems.stream()
        .filter(problem -> before == null || !before.contains(problem.hashCode()))
        .forEach(problem -> events.warning(subject, REASON, problem));
    return null;
  }
}
