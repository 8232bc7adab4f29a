package kontiki.orchestrator.controllers;

import io.fabric8.kubernetes.api.model.PartialObjectMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import kontiki.orchestrator.client.ElectedProcess;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.InformerSet;
import kontiki.orchestrator.client.WorkLoop;
import kontiki.orchestrator.controllers.attachdetach.AttachDetachController;
import kontiki.orchestrator.controllers.autoscaling.AutoscalerController;
import kontiki.orchestrator.controllers.bootstrap.BootstrapSigner;
import kontiki.orchestrator.controllers.bootstrap.TokenCleaner;
import kontiki.orchestrator.controllers.certificates.ApprovingController;
import kontiki.orchestrator.controllers.certificates.CleaningController;
import kontiki.orchestrator.controllers.certificates.SigningController;
import kontiki.orchestrator.controllers.clusterrole.ClusterRoleAggregation;
import kontiki.orchestrator.controllers.cronjob.CronJobController;
import kontiki.orchestrator.controllers.daemonset.DaemonSetController;
import kontiki.orchestrator.controllers.deployment.DeploymentController;
import kontiki.orchestrator.controllers.disruption.DisruptionController;
import kontiki.orchestrator.controllers.dnsservice.DnsServiceController;
import kontiki.orchestrator.controllers.endpoint.EndpointSliceController;
import kontiki.orchestrator.controllers.endpoint.EndpointsController;
import kontiki.orchestrator.controllers.endpoint.MirroringController;
import kontiki.orchestrator.controllers.garbage.GarbageCollector;
import kontiki.orchestrator.controllers.job.FinishedJobController;
import kontiki.orchestrator.controllers.job.JobController;
import kontiki.orchestrator.controllers.loadbalancer.LoadBalancerController;
import kontiki.orchestrator.controllers.namespace.NamespaceController;
import kontiki.orchestrator.controllers.nodeipam.NodeIpamController;
import kontiki.orchestrator.controllers.nodelifecycle.NodeLifecycleController;
import kontiki.orchestrator.controllers.nodelifecycle.TaintEvictionController;
import kontiki.orchestrator.controllers.persistentvolume.ClaimGrowthController;
import kontiki.orchestrator.controllers.persistentvolume.EphemeralVolumeController;
import kontiki.orchestrator.controllers.persistentvolume.NodeDiskController;
import kontiki.orchestrator.controllers.persistentvolume.PersistentVolumeController;
import kontiki.orchestrator.controllers.podgc.PodGcController;
import kontiki.orchestrator.controllers.replicaset.ReplicaSetController;
import kontiki.orchestrator.controllers.resourcequota.ResourceQuotaController;
import kontiki.orchestrator.controllers.serviceaccount.RootCaPublisher;
import kontiki.orchestrator.controllers.serviceaccount.ServiceAccountController;
import kontiki.orchestrator.controllers.serviceaccount.TokenController;
import kontiki.orchestrator.controllers.servicecidr.ServiceCidrController;
import kontiki.orchestrator.controllers.statefulset.StatefulSetController;
import kontiki.orchestrator.controllers.storageprotection.InUseProtection;

/** All controllers of a process, sharing one set of informers. */
public final class ControllerSet implements ElectedProcess.Loops {
  private final InformerSet views;
  private final List<Controller> controllers;
  private final int workers;

  /** Creates all controllers. Informers that they add later for further kinds start immediately. */
  public ControllerSet(ControllerContext context, ControllerOptions options) {
    this(context, options, Informer::start);
  }

  ControllerSet(
      ControllerContext context,
      ControllerOptions options,
      Consumer<Informer<PartialObjectMetadata>> opener) {
    this.views = context.cluster().informers();
    this.workers = options.workers();
    ResourceQuotaController quotas = new ResourceQuotaController(context);
    List<Controller> all =
        new ArrayList<>(
            List.of(
                new ServiceAccountController(context),
                new RootCaPublisher(context, options.rootCa()),
                new NodeIpamController(context, options.podRanges()),
                ReplicaSetController.ofSets(context),
                ReplicaSetController.ofReplicationControllers(context),
                new DeploymentController(context),
                new DaemonSetController(context),
                new StatefulSetController(context),
                new AutoscalerController(context, options.autoscaling()),
                new DisruptionController(context),
                new JobController(context),
                new FinishedJobController(context),
                new CronJobController(context),
                new EndpointSliceController(context),
                new EndpointsController(context),
                new MirroringController(context),
                new NodeLifecycleController(context, options.nodeGrace(), options.evictions()),
                new TaintEvictionController(context),
                new PodGcController(context),
                new PersistentVolumeController(context),
                new EphemeralVolumeController(context),
                new AttachDetachController(context),
                new ClaimGrowthController(context),
                InUseProtection.ofClaims(context),
                InUseProtection.ofVolumes(context),
                InUseProtection.ofAttributesClasses(context),
                new GarbageCollector(context, opener, quotas::observer),
                quotas,
                new BootstrapSigner(context),
                new TokenCleaner(context),
                new ApprovingController(context),
                new SigningController(context, options.signing()),
                new CleaningController(context),
                new ClusterRoleAggregation(context),
                new ServiceCidrController(context),
                new NamespaceController(context)));
    options
        .tokens()
        .ifPresent(signer -> all.add(new TokenController(context, signer, options.rootCa())));
    options.clusterDns().ifPresent(address -> all.add(new DnsServiceController(context, address)));
    options.balancers().ifPresent(pool -> all.add(new LoadBalancerController(context, pool)));
    options.diskClass().ifPresent(name -> all.add(new NodeDiskController(context, name)));
    this.controllers = List.copyOf(all);
  }

  public List<Controller> controllers() {
    return controllers;
  }

  @Override
  public InformerSet views() {
    return views;
  }

  @Override
  public void start() {
    for (Controller controller : controllers) {
      controller.loops().forEach(loop -> loop.start(workers));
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
