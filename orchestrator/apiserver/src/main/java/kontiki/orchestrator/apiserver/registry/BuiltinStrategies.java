package kontiki.orchestrator.apiserver.registry;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Timestamps;

/** The strategies of built-in kinds that need special handling, by resource. */
public final class BuiltinStrategies {
  /** How long events are kept: the default of {@code --event-ttl}. */
  static final int EVENT_TTL_SECONDS = 3_600;

  /** Resources whose spec changes increment metadata.generation. */
  private static final List<String> WITH_GENERATION =
      List.of(
          "podtemplates",
          "cronjobs.batch",
          "horizontalpodautoscalers.autoscaling",
          "ingresses.networking.k8s.io",
          "networkpolicies.networking.k8s.io",
          "ingressclasses.networking.k8s.io",
          "flowschemas.flowcontrol.apiserver.k8s.io",
          "prioritylevelconfigurations.flowcontrol.apiserver.k8s.io",
          "deviceclasses.resource.k8s.io");

  private static final List<String> ADMISSION_CONFIGURATION =
      List.of(
          "mutatingwebhookconfigurations.admissionregistration.k8s.io",
          "validatingwebhookconfigurations.admissionregistration.k8s.io",
          "mutatingadmissionpolicies.admissionregistration.k8s.io",
          "mutatingadmissionpolicybindings.admissionregistration.k8s.io",
          "validatingadmissionpolicies.admissionregistration.k8s.io",
          "validatingadmissionpolicybindings.admissionregistration.k8s.io");

  private static final List<String> CREATE_ON_UPDATE =
      List.of(
          "endpoints",
          "roles.rbac.authorization.k8s.io",
          "rolebindings.rbac.authorization.k8s.io",
          "clusterroles.rbac.authorization.k8s.io",
          "clusterrolebindings.rbac.authorization.k8s.io");

  private static final List<String> RESOURCE_VERSION_REQUIRED =
      List.of(
          "apiservices.apiregistration.k8s.io",
          "clustertrustbundles.certificates.k8s.io",
          "csinodes.storage.k8s.io",
          "csistoragecapacities.storage.k8s.io",
          "storageversionmigrations.storagemigration.k8s.io",
          "volumeattachments.storage.k8s.io");

  private BuiltinStrategies() {}

  /**
   * @param services the strategy that allocates the IPs and ports of Services
   * @param secrets the strategy that encrypts bootstrap tokens
   */
  public static Map<String, ResourceStrategy> all(
      ResourceStrategy services, ResourceStrategy secrets) {
    Map<String, ResourceStrategy> all = new HashMap<>();
    all.put("pods", new PodStrategy());
    all.put("namespaces", new NamespaceStrategy());
    all.put("services", services);
    all.put("secrets", secrets);
    all.put("events", new EventStrategy());
    all.put("persistentvolumes", new PvStrategy());
    all.put("persistentvolumeclaims", new PvcStrategy());
    all.put("priorityclasses.scheduling.k8s.io", new PriorityClassStrategy());
    all.put("csidrivers.storage.k8s.io", new CsiDriverStrategy());
    all.put("replicationcontrollers", new WorkloadStrategy(true, List.of()));
    all.put("replicasets.apps", new WorkloadStrategy(false, List.of()));
    all.put("deployments.apps", new WorkloadStrategy(false, List.of("annotations")));
    all.put("daemonsets.apps", new DaemonSetStrategy());
    all.put("statefulsets.apps", new WorkloadStrategy(false, List.of()));
    all.put("jobs.batch", new JobStrategy());
    all.put("certificatesigningrequests.certificates.k8s.io", new CsrStrategy());
    all.put("podcertificaterequests.certificates.k8s.io", new PodCertificateRequestStrategy());
    all.put("customresourcedefinitions.apiextensions.k8s.io", new CrdStrategy());
    WITH_GENERATION.forEach(
        resource -> all.put(resource, new SimpleStrategy(true, false, false, List.of())));
    ADMISSION_CONFIGURATION.forEach(resource -> all.put(resource, new AdmissionConfigStrategy()));
    all.put("poddisruptionbudgets.policy", new SimpleStrategy(true, false, true, List.of()));
    CREATE_ON_UPDATE.forEach(
        resource -> all.put(resource, new SimpleStrategy(false, true, false, List.of())));
    RESOURCE_VERSION_REQUIRED.forEach(
        resource -> all.put(resource, new SimpleStrategy(false, false, true, List.of())));
    all.put("leases.coordination.k8s.io", new SimpleStrategy(false, true, true, List.of()));
    all.put("runtimeclasses.node.k8s.io", new SimpleStrategy(false, true, true, List.of()));
    all.put("endpointslices.discovery.k8s.io", new EndpointSliceStrategy());
    all.put("nodes", new NodeStrategy());
    all.put("devicetaintrules.resource.k8s.io", new DeviceTaintRuleStrategy());
    all.put("resourceslices.resource.k8s.io", new ResourceSliceStrategy());
    all.put("resourceclaims.resource.k8s.io", new ResourceClaimStrategy());
    all.put("serviceaccounts", new ServiceAccountStrategy());
    all.put("limitranges", new LimitRangeStrategy());
    return all;
  }

  /** A strategy defined only by flags, with no logic of its own. */
  private record SimpleStrategy(
      boolean hasGeneration,
      boolean createsOnUpdate,
      boolean requiresResourceVersion,
      List<String> generationMetadata)
      implements ResourceStrategy {}

  private static final class EventStrategy implements ResourceStrategy {
    @Override
    public boolean createsOnUpdate() {
      return true;
    }

    @Override
    public boolean supportsGarbageCollection() {
      return false;
    }

    @Override
    public int ttlSeconds() {
      return EVENT_TTL_SECONDS;
    }
  }

  /** Records when a PV last changed phase. */
  private static final class PvStrategy implements ResourceStrategy {
    private static final String TRANSITION_TIME = "lastPhaseTransitionTime";

    @Override
    public void prepareForCreate(JsonObject volume, Instant now) {
      volume.put(
          "status", JsonObject.of("phase", "Pending", TRANSITION_TIME, Timestamps.seconds(now)));
    }

    /** Keeps a transition time that the client sends with the new phase. */
    @Override
    public void prepareForStatusUpdate(JsonObject volume, JsonObject old, Instant now) {
      JsonObject status = volume.ensureObject("status");
      Object transitionTime = status.get(TRANSITION_TIME);
      Object oldTime = old.at("status", TRANSITION_TIME);
      if (Objects.equals(status.get("phase"), old.at("status", "phase"))) {
        status.putOrRemove(TRANSITION_TIME, transitionTime == null ? oldTime : transitionTime);
      } else if (transitionTime == null || transitionTime.equals(oldTime)) {
        status.put(TRANSITION_TIME, Timestamps.seconds(now));
      }
    }

    @Override
    public boolean returnsDeletedObject() {
      return true;
    }
  }

  /** A PriorityClass has generation 1 for as long as it exists. */
  private static final class PriorityClassStrategy implements ResourceStrategy {
    @Override
    public void prepareForCreate(JsonObject object, Instant now) {
      ObjectMetadataAccessor.of(object).put("generation", 1L);
    }
  }

  /** A CSIDriver has no generation until its spec first changes. */
  private static final class CsiDriverStrategy implements ResourceStrategy {
    @Override
    public void prepareForUpdate(JsonObject driver, JsonObject old) {
      if (!Objects.equals(driver.get("spec"), old.get("spec"))) {
        long generation = ObjectMetadataAccessor.of(old).integer("generation", 0);
        ObjectMetadataAccessor.of(driver).put("generation", generation + 1);
      }
    }

    @Override
    public boolean requiresResourceVersion() {
      return true;
    }
  }

  /** A namespace waits for its spec.finalizers, which the namespace controller removes. */
  private static final class NamespaceStrategy implements ResourceStrategy {
    @Override
    public void prepareForCreate(JsonObject object, Instant now) {
      object.put("status", JsonObject.of("phase", "Active"));
      JsonArray finalizers = object.ensureObject("spec").ensureList("finalizers");
      if (!finalizers.contains("kubernetes")) {
        finalizers.add("kubernetes");
      }
    }

    @Override
    public void prepareForUpdate(JsonObject object, JsonObject old) {
      object.put("spec", JsonObject.deepCopyOf(old.get("spec")));
    }

    @Override
    public boolean blocksDeletion(JsonObject object) {
      return !object.objectOrEmpty("spec").strings("finalizers").isEmpty();
    }

    @Override
    public void prepareForDelete(JsonObject object) {
      object.ensureObject("status").put("phase", "Terminating");
      object.ensureObject("metadata").remove("deletionGracePeriodSeconds");
    }

    @Override
    public boolean returnsDeletedObject() {
      return true;
    }
  }

  /** Records when a device was tainted, which is when tolerationSeconds starts. */
  private static final class ResourceSliceStrategy implements ResourceStrategy {
    @Override
    public boolean hasGeneration() {
      return true;
    }

    @Override
    public void setDefaultTimes(JsonObject slice, Instant now) {
      slice.objectOrEmpty("spec").objects("devices").stream()
          .flatMap(device -> device.objects("taints").stream())
          .filter(taint -> taint.get("timeAdded") == null)
          .forEach(taint -> taint.put("timeAdded", Timestamps.seconds(now)));
    }
  }

  /** Deallocating a ResourceClaim also removes the status of the devices that it had. */
  private static final class ResourceClaimStrategy implements ResourceStrategy {
    @Override
    public void prepareForStatusUpdate(JsonObject claim, JsonObject old, Instant now) {
      JsonObject status = claim.ensureObject("status");
      if (status.get("allocation") == null) {
        List<List<String>> released =
            old.objectOrEmpty("status", "allocation", "devices").objects("results").stream()
                .map(ResourceClaimStrategy::deviceId)
                .toList();
        status.put(
            "devices",
            JsonArray.copyOf(
                status.objects("devices").stream()
                    .filter(device -> !released.contains(deviceId(device)))
                    .toList()));
      }
    }

    private static List<String> deviceId(JsonObject device) {
      return Stream.of("driver", "pool", "device", "shareID")
          .map(key -> device.string(key, ""))
          .toList();
    }
  }
}
