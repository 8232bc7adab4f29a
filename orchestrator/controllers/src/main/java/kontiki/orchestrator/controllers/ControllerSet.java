package kontiki.orchestrator.controllers;

import io.fabric8.kubernetes.api.model.PartialObjectMetadata;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import kontiki.base.metrics.MetricsWriter;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.InformerSet;
import kontiki.orchestrator.client.WorkLoop;
import kontiki.orchestrator.component.ElectedProcess;
import kontiki.orchestrator.controllers.attachdetach.AttachDetachController;
import kontiki.orchestrator.controllers.autoscaling.HorizontalPodAutoscalerController;
import kontiki.orchestrator.controllers.bootstrap.BootstrapSigner;
import kontiki.orchestrator.controllers.bootstrap.TokenCleaner;
import kontiki.orchestrator.controllers.certificates.CsrApprovingController;
import kontiki.orchestrator.controllers.certificates.CsrCleanerController;
import kontiki.orchestrator.controllers.certificates.CsrSigningController;
import kontiki.orchestrator.controllers.certificates.PodCertificateRequestCleaner;
import kontiki.orchestrator.controllers.certificates.ServingTrustBundlePublisher;
import kontiki.orchestrator.controllers.certificates.WorkloadSigner;
import kontiki.orchestrator.controllers.clusterrole.ClusterRoleAggregationController;
import kontiki.orchestrator.controllers.cronjob.CronJobController;
import kontiki.orchestrator.controllers.daemonset.DaemonSetController;
import kontiki.orchestrator.controllers.deployment.DeploymentController;
import kontiki.orchestrator.controllers.disruption.DisruptionController;
import kontiki.orchestrator.controllers.dnsservice.DnsServiceController;
import kontiki.orchestrator.controllers.endpoint.EndpointSliceController;
import kontiki.orchestrator.controllers.endpoint.EndpointSliceMirroringController;
import kontiki.orchestrator.controllers.endpoint.EndpointsController;
import kontiki.orchestrator.controllers.garbage.GarbageCollector;
import kontiki.orchestrator.controllers.job.JobController;
import kontiki.orchestrator.controllers.job.TtlAfterFinishedController;
import kontiki.orchestrator.controllers.loadbalancer.LoadBalancerController;
import kontiki.orchestrator.controllers.namespace.NamespaceController;
import kontiki.orchestrator.controllers.nodeipam.NodeIpamController;
import kontiki.orchestrator.controllers.nodelifecycle.NodeLifecycleController;
import kontiki.orchestrator.controllers.nodelifecycle.NodeTtlController;
import kontiki.orchestrator.controllers.nodelifecycle.TaintEvictionController;
import kontiki.orchestrator.controllers.persistentvolume.EphemeralVolumeController;
import kontiki.orchestrator.controllers.persistentvolume.NodeDiskProvisioner;
import kontiki.orchestrator.controllers.persistentvolume.PersistentVolumeController;
import kontiki.orchestrator.controllers.persistentvolume.VolumeExpansionController;
import kontiki.orchestrator.controllers.podgc.PodGcController;
import kontiki.orchestrator.controllers.replicaset.ReplicaSetController;
import kontiki.orchestrator.controllers.resourceclaim.DeviceTaintEvictionController;
import kontiki.orchestrator.controllers.resourceclaim.ResourceClaimController;
import kontiki.orchestrator.controllers.resourcequota.ResourceQuotaController;
import kontiki.orchestrator.controllers.serviceaccount.LegacyTokenCleaner;
import kontiki.orchestrator.controllers.serviceaccount.RootCaPublisher;
import kontiki.orchestrator.controllers.serviceaccount.ServiceAccountController;
import kontiki.orchestrator.controllers.serviceaccount.ServiceAccountTokenController;
import kontiki.orchestrator.controllers.servicecidr.ServiceCidrController;
import kontiki.orchestrator.controllers.settings.SettingsController;
import kontiki.orchestrator.controllers.statefulset.StatefulSetController;
import kontiki.orchestrator.controllers.storagemigration.StorageVersionMigrator;
import kontiki.orchestrator.controllers.storageprotection.StorageProtectionController;
import kontiki.orchestrator.controllers.volumemove.VolumeMoveController;
import kontiki.pki.ca.SecretCipher;

/** All controllers of a process, sharing one set of informers. */
public final class ControllerSet implements ElectedProcess.Loops {
  private final ControllerSharedInformers cluster;
  private final List<Controller> controllers;
  private final Set<String> disabled = new HashSet<>();
  private final int workers;
  private volatile boolean started;
  private volatile boolean running;

  /** Creates all controllers. Informers that they add later for further kinds start immediately. */
  public ControllerSet(ControllerContext context, ControllerOptions options) {
    this(context, options, Informer::start);
  }

  /** Creates all controllers, and passes the informers that they add later to the starter. */
  public ControllerSet(
      ControllerContext context,
      ControllerOptions options,
      Consumer<Informer<PartialObjectMetadata>> informerStarter) {
    this(context, options, informerStarter, _ -> context.client());
  }

  /**
   * Creates all controllers with the identities that Kubernetes' bootstrap policy expects.
   * Informers, events, the token controller and the DNS Service use the context's own client.
   *
   * @param accounts returns the client for the name of a service account in kube-system
   */
  ControllerSet(
      ControllerContext context,
      ControllerOptions options,
      Consumer<Informer<PartialObjectMetadata>> informerStarter,
      Function<String, ApiClient> accounts) {
    Function<String, ControllerContext> as = accounts.andThen(context::withClient);
    this.cluster = context.cluster();
    this.workers = options.workers();
    ResourceQuotaController quotas =
        new ResourceQuotaController(as.apply("resourcequota-controller"));
    SettingsController settings = new SettingsController(context);
    StorageVersionMigrator migrator =
        new StorageVersionMigrator(as.apply("storage-version-migrator-controller"));
    List<Controller> all =
        new ArrayList<>(
            List.of(
                new ServiceAccountController(as.apply("service-account-controller")),
                new RootCaPublisher(
                    as.apply("root-ca-cert-publisher"), options.credentials().rootCa()),
                new NodeIpamController(as.apply("node-controller"), options.network().podCidrs()),
                ReplicaSetController.ofReplicaSets(as.apply("replicaset-controller")),
                ReplicaSetController.ofReplicationControllers(as.apply("replication-controller")),
                new DeploymentController(as.apply("deployment-controller")),
                new DaemonSetController(as.apply("daemon-set-controller")),
                new StatefulSetController(as.apply("statefulset-controller")),
                new HorizontalPodAutoscalerController(
                    as.apply("horizontal-pod-autoscaler"), options.autoscaling()),
                new DisruptionController(as.apply("disruption-controller")),
                new JobController(as.apply("job-controller")),
                new TtlAfterFinishedController(as.apply("ttl-after-finished-controller")),
                new CronJobController(as.apply("cronjob-controller")),
                new EndpointSliceController(as.apply("endpointslice-controller")),
                new EndpointsController(as.apply("endpoint-controller")),
                new EndpointSliceMirroringController(as.apply("endpointslicemirroring-controller")),
                new NodeLifecycleController(
                    as.apply("node-controller"), options.nodeGracePeriod(), options.evictions()),
                new TaintEvictionController(as.apply("node-controller")),
                new ResourceClaimController(as.apply("resource-claim-controller")),
                new DeviceTaintEvictionController(as.apply("device-taint-eviction-controller")),
                new NodeTtlController(as.apply("ttl-controller")),
                new PodGcController(
                    as.apply("pod-garbage-collector"), options.terminatedPodThreshold()),
                new PersistentVolumeController(
                    as.apply("persistent-volume-binder"), accounts.apply("node-disk-provisioner")),
                new EphemeralVolumeController(as.apply("ephemeral-volume-controller")),
                new AttachDetachController(as.apply("attachdetach-controller")),
                new VolumeExpansionController(as.apply("expand-controller")),
                StorageProtectionController.ofClaims(as.apply("pvc-protection-controller")),
                StorageProtectionController.ofVolumes(as.apply("pv-protection-controller")),
                StorageProtectionController.ofAttributesClasses(
                    as.apply("volumeattributesclass-protection-controller")),
                new GarbageCollector(
                    as.apply("generic-garbage-collector"),
                    informerStarter,
                    List.of(quotas::observer, settings::observer, migrator::observer)),
                quotas,
                settings,
                migrator,
                new BootstrapSigner(
                    as.apply("bootstrap-signer"),
                    options
                        .credentials()
                        .tokens()
                        .map(key -> key.cipher(SecretCipher.BOOTSTRAP_TOKENS))),
                new TokenCleaner(as.apply("token-cleaner")),
                new LegacyTokenCleaner(
                    as.apply("legacy-service-account-token-cleaner"),
                    context.client(),
                    options.credentials().tokenCleanUpPeriod()),
                new CsrApprovingController(as.apply("certificate-controller")),
                new CsrSigningController(
                    as.apply("certificate-controller"), options.credentials().signing()),
                new CsrCleanerController(as.apply("certificate-controller")),
                new PodCertificateRequestCleaner(as.apply("podcertificaterequestcleaner")),
                new ServingTrustBundlePublisher(
                    as.apply("kube-apiserver-serving-clustertrustbundle-publisher"),
                    options.credentials().rootCa()),
                new ClusterRoleAggregationController(
                    as.apply("clusterrole-aggregation-controller")),
                new ServiceCidrController(as.apply("service-cidrs-controller")),
                new NamespaceController(as.apply("namespace-controller"))));
    options
        .credentials()
        .tokens()
        .ifPresent(signer -> {
          all.add(
              new ServiceAccountTokenController(context, signer, options.credentials().rootCa()));
          all.add(
              new WorkloadSigner(
                  as.apply("workload-signer"),
                  options.network().clusterDomain(),
                  signer.cipher(WorkloadSigner.SECRET)));
        });
    options
        .network()
        .clusterDns()
        .ifPresent(address -> all.add(new DnsServiceController(context, address)));
    options
        .network()
        .loadBalancerPool()
        .ifPresent(
            pool -> all.add(new LoadBalancerController(as.apply("service-controller"), pool)));
    options
        .diskClass()
        .ifPresent(name -> {
          all.add(new NodeDiskProvisioner(as.apply("node-disk-provisioner"), name));
          all.add(new VolumeMoveController(as.apply("node-disk-provisioner")));
        });
    this.controllers = List.copyOf(all);
  }

  /** Keeps the named controllers from running. Call it before {@link #start}. */
  void disable(Set<String> names) {
    disabled.addAll(names);
    controllers.stream()
        .filter(controller -> names.contains(controller.name()))
        .forEach(controller -> controller.loops().forEach(WorkLoop::close));
  }

  /** Returns whether the controllers run, which they do only in the leader. */
  boolean running() {
    return running;
  }

  /**
   * Writes the work queue metrics of the running controllers. A standby has none, as in Kubernetes:
   * its queues fill up by design.
   */
  void writeMetrics(MetricsWriter out) {
    if (!started) {
      return;
    }
    for (Controller controller : controllers) {
      if (!disabled.contains(controller.name())) {
        controller
            .loops()
            .forEach(loop -> loop.queue().writeMetrics(out, WorkQueueNames.of(loop.name())));
      }
    }
  }

  public List<Controller> controllers() {
    return controllers;
  }

  @Override
  public InformerSet views() {
    return cluster.informers();
  }

  ControllerSharedInformers cluster() {
    return cluster;
  }

  @Override
  public void start() {
    started = true;
    running = true;
    for (Controller controller : controllers) {
      if (!disabled.contains(controller.name())) {
        controller.loops().forEach(loop -> loop.start(workers));
      }
    }
  }

  @Override
  public Optional<String> stuck() {
    return controllers.stream()
        .flatMap(controller -> controller.loops().stream())
        .flatMap(loop -> loop.stuck().stream())
        .findFirst();
  }

  @Override
  public void stop() {
    running = false;
    controllers.forEach(Controller::stop);
  }
}
