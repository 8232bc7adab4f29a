package kontiki.orchestrator.controllers;

import io.fabric8.kubernetes.api.model.PartialObjectMetadata;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import kontiki.orchestrator.client.ElectedProcess;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.InformerSet;
import kontiki.orchestrator.client.WorkLoop;
import kontiki.orchestrator.controllers.attachdetach.AttachDetachController;
import kontiki.orchestrator.controllers.autoscaling.HorizontalPodAutoscalerController;
import kontiki.orchestrator.controllers.bootstrap.BootstrapSigner;
import kontiki.orchestrator.controllers.bootstrap.TokenCleaner;
import kontiki.orchestrator.controllers.certificates.CsrApprovingController;
import kontiki.orchestrator.controllers.certificates.CsrCleanerController;
import kontiki.orchestrator.controllers.certificates.CsrSigningController;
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
import kontiki.orchestrator.controllers.nodelifecycle.TaintEvictionController;
import kontiki.orchestrator.controllers.persistentvolume.EphemeralVolumeController;
import kontiki.orchestrator.controllers.persistentvolume.NodeDiskProvisioner;
import kontiki.orchestrator.controllers.persistentvolume.PersistentVolumeController;
import kontiki.orchestrator.controllers.persistentvolume.VolumeExpansionController;
import kontiki.orchestrator.controllers.podgc.PodGcController;
import kontiki.orchestrator.controllers.replicaset.ReplicaSetController;
import kontiki.orchestrator.controllers.resourcequota.ResourceQuotaController;
import kontiki.orchestrator.controllers.serviceaccount.RootCaPublisher;
import kontiki.orchestrator.controllers.serviceaccount.ServiceAccountController;
import kontiki.orchestrator.controllers.serviceaccount.ServiceAccountTokenController;
import kontiki.orchestrator.controllers.servicecidr.ServiceCidrController;
import kontiki.orchestrator.controllers.statefulset.StatefulSetController;
import kontiki.orchestrator.controllers.storageprotection.StorageProtectionController;

/** All controllers of a process, sharing one set of informers. */
public final class ControllerSet implements ElectedProcess.Loops {
  private final InformerSet informers;
  private final List<Controller> controllers;
  private final Set<String> disabled = new HashSet<>();
  private final int workers;

  /** Creates all controllers. Informers that they add later for further kinds start immediately. */
  public ControllerSet(ControllerContext context, ControllerOptions options) {
    this(context, options, Informer::start);
  }

  /** Creates all controllers, and passes the informers that they add later to the starter. */
  public ControllerSet(
      ControllerContext context,
      ControllerOptions options,
      Consumer<Informer<PartialObjectMetadata>> informerStarter) {
    this.informers = context.cluster().informers();
    this.workers = options.workers();
    ResourceQuotaController quotas = new ResourceQuotaController(context);
    List<Controller> all =
        new ArrayList<>(
            List.of(
                new ServiceAccountController(context),
                new RootCaPublisher(context, options.rootCa()),
                new NodeIpamController(context, options.podCidrs()),
                ReplicaSetController.ofReplicaSets(context),
                ReplicaSetController.ofReplicationControllers(context),
                new DeploymentController(context),
                new DaemonSetController(context),
                new StatefulSetController(context),
                new HorizontalPodAutoscalerController(context, options.autoscaling()),
                new DisruptionController(context),
                new JobController(context),
                new TtlAfterFinishedController(context),
                new CronJobController(context),
                new EndpointSliceController(context),
                new EndpointsController(context),
                new EndpointSliceMirroringController(context),
                new NodeLifecycleController(
                    context, options.nodeGracePeriod(), options.evictions()),
                new TaintEvictionController(context),
                new PodGcController(context),
                new PersistentVolumeController(context),
                new EphemeralVolumeController(context),
                new AttachDetachController(context),
                new VolumeExpansionController(context),
                StorageProtectionController.ofClaims(context),
                StorageProtectionController.ofVolumes(context),
                StorageProtectionController.ofAttributesClasses(context),
                new GarbageCollector(context, informerStarter, quotas::observer),
                quotas,
                new BootstrapSigner(context),
                new TokenCleaner(context),
                new CsrApprovingController(context),
                new CsrSigningController(context, options.signing()),
                new CsrCleanerController(context),
                new ClusterRoleAggregationController(context),
                new ServiceCidrController(context),
                new NamespaceController(context)));
    options
        .tokens()
        .ifPresent(signer ->
            all.add(new ServiceAccountTokenController(context, signer, options.rootCa())));
    options.clusterDns().ifPresent(address -> all.add(new DnsServiceController(context, address)));
    options
        .loadBalancerPool()
        .ifPresent(pool -> all.add(new LoadBalancerController(context, pool)));
    options.diskClass().ifPresent(name -> all.add(new NodeDiskProvisioner(context, name)));
    this.controllers = List.copyOf(all);
  }

  /** Keeps the named controllers from running. Call it before {@link #start}. */
  void disable(Set<String> names) {
    disabled.addAll(names);
    controllers.stream()
        .filter(controller -> names.contains(controller.name()))
        .forEach(controller -> controller.loops().forEach(WorkLoop::close));
  }

  public List<Controller> controllers() {
    return controllers;
  }

  @Override
  public InformerSet views() {
    return informers;
  }

  @Override
  public void start() {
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
    for (Controller controller : controllers) {
      controller.loops().forEach(WorkLoop::close);
    }
  }
}
