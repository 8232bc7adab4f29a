package kontiki.orchestrator.controllers.endpoint;

import static kontiki.orchestrator.controllers.OptionalFields.annotations;

import io.fabric8.kubernetes.api.model.Endpoints;
import io.fabric8.kubernetes.api.model.Service;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.objects.LabelSelectors;
import org.jspecify.annotations.Nullable;

/**
 * Mirrors the user-managed Endpoints of selectorless Services into EndpointSlices, which the
 * proxies and DNS read. Level-triggered by Service key.
 */
public final class EndpointSliceMirroringController extends Controller {
  private static final String SKIP = "endpointslice.kubernetes.io/skip-mirror";
  private static final String LEADER = "control-plane.alpha.kubernetes.io/leader";

  private final Store<Service> services = cluster.services.store();
  private final Store<Endpoints> endpoints = cluster.endpoints.store();
  private final EndpointSliceReconciler slices;
  private final Events events = eventRecorder("endpoint-slice-mirroring-controller");

  public EndpointSliceMirroringController(ControllerContext context) {
    super("endpointslice-mirroring", context);
    addLoop(cluster.services, this::reconcile);
    enqueueChanges(cluster.services);
    enqueueChanges(cluster.endpoints);
    this.slices =
        new EndpointSliceReconciler(context, EndpointSliceMirroringPlan.CONTROLLER, queue);
  }

  private @Nullable Duration reconcile(String key) {
    boolean selectorless =
        services
            .get(key)
            .filter(service ->
                Objects.requireNonNullElse(service.getSpec().getSelector(), Map.of()).isEmpty())
            .isPresent();
    if (endpoints.unreadable(key).isPresent()) {
      return null;
    }
    Optional<Endpoints> source =
        endpoints.get(key).filter(EndpointSliceMirroringController::shouldMirror);
    if (!selectorless || source.isEmpty()) {
      slices.forget(key);
      slices.forService(key).forEach(slices::delete);
    } else if (slices.isUpToDate(key)) {
      if (source.get().getSubsets().size() > EndpointSliceMirroringPlan.MAX_SUBSETS) {
        events.warning(
            source.get(),
            "TooManySubsets",
            "Only the first "
                + EndpointSliceMirroringPlan.MAX_SUBSETS
                + " subsets get traffic. Use EndpointSlices instead.");
      }
      if (EndpointSliceMirroringPlan.hasTooManyAddresses(source.get())) {
        events.warning(
            source.get(),
            "TooManyAddressesToMirror",
            "Only the first "
                + EndpointSliceMirroringPlan.MAX_ADDRESSES_PER_SUBSET
                + " addresses with the same ports get traffic. Use EndpointSlices instead.");
      }
      slices.apply(key, EndpointSliceMirroringPlan.decide(source.get(), slices.forService(key)));
    }
    return null;
  }

  private static boolean shouldMirror(Endpoints object) {
    return !"true".equals(LabelSelectors.labels(object).get(SKIP))
        && !annotations(object).containsKey(LEADER);
  }
}
