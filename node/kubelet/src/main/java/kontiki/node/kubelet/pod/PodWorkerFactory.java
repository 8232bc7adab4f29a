package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.function.Supplier;
import kontiki.node.kubelet.probe.ContainerPauses;
import kontiki.node.kubelet.probe.PodProbeManager;
import kontiki.node.kubelet.probe.ProbeAndHookRunner;
import kontiki.node.kubelet.probe.ProbeMetrics;
import kontiki.node.kubelet.runtime.CgroupLayout;
import kontiki.node.kubelet.runtime.ContainerConfigBuilder;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.node.kubelet.runtime.RuntimeStateReader;
import kontiki.node.kubelet.runtime.SandboxConfigBuilder;
import kontiki.node.kubelet.settings.KubeletConfig;
import kontiki.node.kubelet.volume.ImageVolumes;
import kontiki.node.kubelet.volume.SubPathMounter;
import kontiki.node.kubelet.volume.VolumeManager;
import kontiki.orchestrator.api.value.IpFamily;

/**
 * Creates the services that all pods share, and gives each class those that it uses. Thread-safe.
 */
final class PodWorkerFactory {
  private final KubeletConfig config;
  private final PodWorkerDependencies deps;
  private final PodWorkerDependencies.Api api;
  private final PodPaths paths;
  private final RuntimeStateReader reader;
  private final PodRuntimeManager runtime;
  private final ContainerLifecycle lifecycle;
  private final PodAdmissionManager admissions;
  private final ProbeAndHookRunner handlers;
  private final PodOutputRedactor redactor;
  private final ImagePullManager pulls;
  private final VolumeManager volumes;
  private final TerminationMessageReader terminationMessages;
  private final String runtimeName;
  private final ProbeMetrics probeCounts = new ProbeMetrics();
  private final PodWorkerMetrics metrics = new PodWorkerMetrics();
  private final PodStartLimiter startLimiter = new PodStartLimiter();

  PodWorkerFactory(KubeletConfig config, PodWorkerDependencies deps, PodWorkers pods) {
    this.config = config;
    this.deps = deps;
    api = deps.api();
    paths = new PodPaths(config.rootDir(), config.logDir());
    handlers = new ProbeAndHookRunner(deps.runtime());
    runtime = runtimeManager(config, deps, paths);
    reader =
        new RuntimeStateReader(
            deps.runtime(), IpFamily.of(config.nodeIp()), config.settings().cgroups().driver());
    redactor = new PodOutputRedactor(api.objects());
    lifecycle =
        new ContainerLifecycle(deps.runtime(), handlers, redactor, api.events(), deps.clock());
    admissions =
        new PodAdmissionManager(
            runtime,
            deps.admitHandler(),
            pods,
            deps.host().machine().allocatable(),
            config.settings().pods().sysctls());
    pulls =
        new ImagePullManager(
            deps.runtime(),
            api.events(),
            api.credentials(),
            deps.clock(),
            config.settings().images().pulls(),
            new ImagePullRecords(
                config.rootDir().resolve("image-pulls"),
                deps.runtime(),
                config.settings().images().verification()));
    volumes =
        new VolumeManager(
            paths,
            api.objects(),
            deps.host().mounts(),
            deps.drivers(),
            new ImageVolumes(paths, deps.host().mounts(), deps.runtime()));
    terminationMessages = new TerminationMessageReader(paths);
    runtimeName = deps.runtime().version().getRuntimeName();
  }

  private static PodRuntimeManager runtimeManager(
      KubeletConfig config, PodWorkerDependencies deps, PodPaths paths) {
    PodWorkerDependencies.Api api = deps.api();
    return new PodRuntimeManager(
        deps.runtime(),
        new RuntimeFeatureDetector(deps.runtime()),
        new SandboxConfigBuilder(config, paths, deps.host().resolver()),
        new PodLimitManager(
            config,
            deps.host().machine(),
            new ContainerConfigBuilder(
                paths,
                api.objects(),
                new SubPathMounter(deps.host().mounts()),
                new ContainerConfigBuilder.NodeInfo(
                    config.rootDir().resolve("seccomp"),
                    deps.host().machine().memoryBytes(),
                    deps.host().machine().swapBytes(),
                    deps.host().cgroups().unified(),
                    deps.host().cgroups().canLimitSwap(CgroupLayout.of(config).allPods()),
                    config.settings().cgroups(),
                    config.settings().pods().seccompDefault())),
            deps.host().cgroups(),
            deps.allocators().topology()),
        deps.allocators(),
        deps.host().cgroups(),
        paths,
        deps.logs(),
        api.objects(),
        api.events());
  }

  PodWorkers.Services podWorkersServices() {
    return new PodWorkers.Services(
        paths, reader, runtime, lifecycle, admissions, probeCounts, metrics, volumes);
  }

  FinishedPodCollector finishedPodCollector(Supplier<List<Pod>> pods) {
    return new FinishedPodCollector(
        new FinishedPodCollector.Services(paths, reader, runtime, api.statuses(), deps.logs()),
        pods);
  }

  /**
   * @param onCleanedUp called once, when the pod is fully cleaned up
   */
  PodWorker worker(Pod pod, Runnable onCleanedUp) {
    var mailbox = new PodWorkerMailbox(pod, deps.clock());
    var syncer =
        new PodSyncer(
            new PodSyncer.Services(
                reader, runtime, admissions, startLimiter, pulls, api.events(), deps.clock()),
            parts(mailbox),
            mailbox,
            metrics.newPod());
    return new PodWorker(
        new PodWorker.Services(deps.tracer(), api.events(), deps.clock()),
        mailbox,
        syncer,
        onCleanedUp);
  }

  private PodSyncer.Parts parts(PodWorkerMailbox mailbox) {
    ObjectMeta pod = mailbox.desired().pod().getMetadata();
    Runnable wake = mailbox::wake;
    var probes =
        new PodProbeManager(
            handlers,
            new ContainerPauses(paths.rootDir()),
            wake,
            unhealthy ->
                api.events()
                    .warning(
                        mailbox.desired().pod(),
                        unhealthy.container(),
                        unhealthy.reason(),
                        redactor.redact(mailbox.desired().pod(), unhealthy.message())),
            probeCounts,
            pod);
    var starter =
        new ContainerStarter(
            new ContainerStarter.Services(config, runtime, lifecycle, pulls, volumes, api.events()),
            wake);
    var resizer =
        new PodResizeManager(
            new PodResizeManager.Services(paths, runtime, admissions, api.events(), deps.clock()),
            pod.getUid(),
            wake);
    var reporter =
        new PodStatusReporter(
            new PodStatusReporter.Services(
                config,
                runtime,
                admissions,
                terminationMessages,
                api.events(),
                api.statuses(),
                runtimeName,
                deps.clock()),
            probes,
            starter,
            resizer);
    var files =
        new PodFileManager(
            new PodFileManager.Services(
                config,
                paths,
                volumes,
                api.events(),
                api.objects(),
                deps.host().machine().allocatable(),
                deps.clock()));
    var stopper = new PodStopper(lifecycle, wake);
    var terminator =
        new PodTerminator(
            new PodTerminator.Services(
                runtime, admissions, pulls, volumes, api.statuses(), deps.logs(), deps.clock()),
            probes,
            reporter,
            files,
            stopper,
            wake);
    return new PodSyncer.Parts(
        probes,
        starter,
        resizer,
        reporter,
        files,
        stopper,
        terminator,
        new PodRestarts(paths.pod(pod.getUid())));
  }
}
