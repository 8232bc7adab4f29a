package kontiki.orchestrator.federation.services;

import static kontiki.orchestrator.federation.api.ObjectFields.isTerminating;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.federation.agent.AgentConfig;
import kontiki.orchestrator.federation.api.ApiKind;
import kontiki.orchestrator.federation.api.ClusterClient;
import kontiki.orchestrator.federation.api.FederationInstaller;
import kontiki.orchestrator.federation.api.ObjectFields;
import kontiki.orchestrator.federation.api.PeriodicController;
import kontiki.orchestrator.federation.api.StatusCondition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Exports a member's Services to the hub, and imports those of all members. */
public final class MultiClusterServiceController implements PeriodicController {
  private static final Logger LOG = LoggerFactory.getLogger(MultiClusterServiceController.class);

  private final ClusterClient member;
  private final Duration interval;
  private final InstantSource clock;
  private final ServiceImporter importer;
  private volatile @Nullable ServiceReportClient hub;
  private @Nullable StatusCondition lastReady;

  public MultiClusterServiceController(KubeConfig config, Duration interval, InstantSource clock) {
    this.member = new ClusterClient(config);
    this.interval = interval;
    this.clock = clock;
    this.importer = new ServiceImporter(member, clock);
  }

  @Override
  public void sync() throws IOException, InterruptedException {
    AgentConfig config =
        AgentConfig.load(member)
            .orElseThrow(() ->
                new IOException(
                    "this cluster has not joined a hub; run 'kontiki federation join'"));
    ServiceReportClient client = connect(config);
    Predicate<String> isAllowed =
        namespace -> config.namespaces().isEmpty() || config.namespaces().contains(namespace);
    List<LocalExport> exports = LocalExport.readAll(member, isAllowed);
    List<JsonObject> entries =
        exports.stream().filter(LocalExport::isValid).map(LocalExport::entry).toList();

    ServiceReportStore store = new ServiceReportStore(member);
    ServiceReportClient.Result result =
        client.exchange(store.updateOwn(config.cluster(), entries, clock.instant()));
    result.reports().forEach(report -> store.receive(report, config.cluster()));
    if (!result.ready().equals(lastReady)) {
      LOG.info(
          "event=hub-status reason={} message=\"{}\"",
          result.ready().reason(),
          result.ready().message());
      lastReady = result.ready();
    }

    Set<String> namespaces =
        member.poll(ApiKind.NAMESPACE, "", "").stream()
            .filter(namespace -> !isTerminating(namespace))
            .map(ObjectFields::name)
            .filter(isAllowed)
            .collect(Collectors.toSet());
    Map<ServiceName, MergedService> services = new HashMap<>(MergedService.merge(store.all()));
    services.keySet().removeIf(service -> !namespaces.contains(service.namespace()));
    Map<ServiceName, String> errors = importer.sync(services, config.cluster());
    for (LocalExport export : exports) {
      ServiceName service = ServiceName.of(export.object());
      String error = export.isValid() ? errors.get(service) : export.valid().message();
      updateStatus(
          export,
          error == null ? result.ready() : StatusCondition.of("Ready", false, "Failed", error),
          services.get(service));
    }
  }

  private void updateStatus(
      LocalExport export, StatusCondition ready, @Nullable MergedService merged) {
    List<StatusCondition> conditions = new ArrayList<>(List.of(export.valid(), ready));
    if (export.isValid() && merged != null) {
      conditions.add(merged.conflict());
    }
    try {
      member.updateStatus(
          ApiKind.SERVICE_EXPORT,
          export.object(),
          StatusCondition.toStatus(conditions, export.object(), clock.instant()));
    } catch (ApiException e) {
      if (!e.isConflict() && !e.isNotFound()) {
        LOG.warn(
            "event=status-update-failed export={} error={}",
            ServiceName.of(export.object()),
            e.getMessage());
      }
    }
  }

  /** Reconnects when the member joins again or the agent renews its certificate. */
  private ServiceReportClient connect(AgentConfig config) throws IOException, InterruptedException {
    ServiceReportClient client = hub;
    if (client == null) {
      FederationInstaller.installServices(member);
    } else if (client.config().equals(config)) {
      return client;
    } else {
      client.close();
    }
    client = new ServiceReportClient(config, interval, clock);
    hub = client;
    return client;
  }

  @Override
  public void close() {
    Optional.ofNullable(hub).ifPresent(ServiceReportClient::close);
    member.close();
  }
}
