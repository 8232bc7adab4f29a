package kontiki.orchestrator.federation.hub;

import static kontiki.orchestrator.federation.api.FederationNames.NAMESPACE;
import static kontiki.orchestrator.federation.api.ObjectFields.generation;
import static kontiki.orchestrator.federation.api.ObjectFields.isTerminating;

import java.io.IOException;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import kontiki.base.time.MonotonicClock;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.federation.api.ApiKind;
import kontiki.orchestrator.federation.api.ClusterClient;
import kontiki.orchestrator.federation.api.FederationInstaller;
import kontiki.orchestrator.federation.api.FederationNames;
import kontiki.orchestrator.federation.api.ManifestId;
import kontiki.orchestrator.federation.api.PeriodicController;
import kontiki.orchestrator.federation.api.StatusCondition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the hub's controllers. It connects only to the hub's own API server. */
public final class HubController implements PeriodicController {
  private static final Logger LOG = LoggerFactory.getLogger(HubController.class);

  private final ClusterClient hub;
  private final InstantSource clock;
  private final HeartbeatMonitor heartbeats = new HeartbeatMonitor();
  private final ServiceReportController services = new ServiceReportController();
  private boolean installed;

  public HubController(KubeConfig config, InstantSource clock) {
    this.hub = new ClusterClient(config);
    this.clock = clock;
  }

  @Override
  public void sync() throws IOException, InterruptedException {
    if (!installed) {
      FederationInstaller.installHub(hub);
      installed = true;
    }
    forEach(
        hub.poll(ApiKind.CSR, "", FederationNames.CLUSTER_LABEL), new MemberCsrApprover(hub)::sync);

    List<JsonObject> profiles =
        new MemberRegistry(hub).profiles().stream().filter(MemberRegistry::hasJoined).toList();
    List<MemberCluster> members =
        heartbeats.observe(
            profiles,
            hub.list(ApiKind.LEASE, "", FederationNames.CLUSTER_LABEL),
            MonotonicClock.of(clock).instant());
    forEach(
        profiles,
        profile -> updateConditions(profile, members.get(profiles.indexOf(profile)), profiles));

    forEach(
        services.changedReports(hub, profiles, MonotonicClock.of(clock).instant()),
        report -> hub.save(ApiKind.SERVICE_REPORT, report));

    // Read the Works first. If another process updates one from a newer spec, our write conflicts.
    List<JsonObject> works = hub.poll(ApiKind.WORK, "", FederationNames.SET_LABEL);
    List<JsonObject> revisions =
        hub.poll(ApiKind.CONTROLLER_REVISION, NAMESPACE, FederationNames.SET_LABEL);
    RolloutController rollouts = new RolloutController(hub, clock);
    forEach(
        hub.poll(ApiKind.MANIFEST_SET, "", ""),
        set ->
            rollouts.sync(
                set,
                members,
                SetDependents.works(set, works),
                SetDependents.revisions(set, revisions)));
  }

  private void updateConditions(
      JsonObject profile, MemberCluster member, List<JsonObject> profiles) {
    JsonObject status = profile.objectOrEmpty("status");
    Map<String, JsonObject> conditions = new LinkedHashMap<>();
    status
        .objects("conditions")
        .forEach(condition -> conditions.put(condition.stringOrEmpty("type"), condition));
    for (StatusCondition condition :
        List.of(
            ProfileConditions.healthy(member), ProfileConditions.uniqueCidrs(profile, profiles))) {
      conditions.put(
          condition.type(), condition.toJson(status, generation(profile), clock.instant()));
    }
    hub.updateStatus(
        ApiKind.CLUSTER_PROFILE,
        profile,
        JsonObject.of("conditions", JsonArray.copyOf(List.copyOf(conditions.values()))));
  }

  /** An object that fails does not affect the others, and is retried in the next pass. */
  private static void forEach(List<JsonObject> objects, Consumer<JsonObject> action) {
    for (JsonObject object : objects) {
      try {
        if (!isTerminating(object)) {
          action.accept(object);
        }
      } catch (RuntimeException e) {
        if (!(e instanceof ApiException api && api.isConflict())) {
          LOG.atWarn()
              .setCause(e instanceof ApiException ? null : e)
              .log("event=sync-failed object=\"{}\" error={}", ManifestId.of(object), e.toString());
        }
      }
    }
  }

  @Override
  public void close() {
    hub.close();
  }
}
