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
    paths = new PodPaths(config.rootDir(), config.logDir());
    handlers = new ProbeAndHookRunner(deps.runtime());
    runtime = runtimeManager(config, deps, paths);
    reader =
        new RuntimeStateReader(
            deps.runtime(), IpFamily.of(config.nodeIp()), config.settings().cgroups().driver());
    redactor = new PodOutputRedactor(deps.objects());
    lifecycle =
        new ContainerLifecycle(deps.runtime(), handlers, redactor, deps.events(), deps.clock());
    admissions =
        new PodAdmissionManager(
            runtime,
            deps.admitHandler(),
            pods,
            deps.machine().allocatable(),
            config.settings().sysctls());
    pulls =
        new ImagePullManager(
            deps.runtime(),
            deps.events(),
            deps.credentials(),
            deps.clock(),
            config.settings().pulls(),
            new ImagePullRecords(
                config.rootDir().resolve("image-pulls"),
                deps.runtime(),
                config.settings().imageVerification()));
    volumes =
        new VolumeManager(
            paths,
            deps.objects(),
            deps.mounts(),
            deps.drivers(),
            new ImageVolumes(paths, deps.mounts(), deps.runtime()));
    terminationMessages = new TerminationMessageReader(paths);
    runtimeName = deps.runtime().version().getRuntimeName();
  }

  private static PodRuntimeManager runtimeManager(
      KubeletConfig config, PodWorkerDependencies deps, PodPaths paths) {
    return new PodRuntimeManager(
        deps.runtime(),
        new RuntimeFeatureDetector(deps.runtime()),
        new SandboxConfigBuilder(config, paths, deps.resolver()),
        new PodLimitManager(
            config,
            deps.machine(),
            new ContainerConfigBuilder(
                paths,
                deps.objects(),
                new SubPathMounter(deps.mounts()),
                new ContainerConfigBuilder.NodeInfo(
                    config.rootDir().resolve("seccomp"),
                    deps.machine().memoryBytes(),
                    deps.machine().swapBytes(),
                    deps.cgroups().unified(),
                    deps.cgroups().canLimitSwap(CgroupLayout.of(config).allPods()),
                    config.settings().cgroups(),
                    config.settings().seccompDefault())),
            deps.cgroups(),
            deps.allocators().topology()),
        deps.allocators(),
        deps.cgroups(),
        paths,
        deps.logs(),
        deps.objects(),
        deps.events());
  }

  PodWorkers.Services podWorkersServices() {
    return new PodWorkers.Services(
        paths,
        reader,
        runtime,
        lifecycle,
        admissions,
        probeCounts,
        metrics,
        volumes,
        deps.objects(),
        deps.logs(),
        deps.clock());
  }

  FinishedPodCollector finishedPodCollector(Supplier<List<Pod>> pods) {
    return new FinishedPodCollector(
        new FinishedPodCollector.Services(paths, reader, runtime, deps.statuses(), deps.logs()),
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
                reader, runtime, admissions, startLimiter, pulls, deps.events(), deps.clock()),
            parts(mailbox),
            mailbox,
            metrics.newPod());
    return new PodWorker(
        new PodWorker.Services(deps.tracer(), deps.events(), deps.clock()),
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
                deps.events()
                    .warning(
                        mailbox.desired().pod(),
                        unhealthy.container(),
                        unhealthy.reason(),
                        redactor.redact(mailbox.desired().pod(), unhealthy.message())),
            probeCounts,
            pod);
    var starter =
        new ContainerStarter(
            new ContainerStarter.Services(
                config, runtime, lifecycle, pulls, volumes, deps.events()),
            wake);
    var resizer =
        new PodResizeManager(
            new PodResizeManager.Services(paths, runtime, admissions, deps.events(), deps.clock()),
            pod.getUid(),
            wake);
    var reporter =
        new PodStatusReporter(
            new PodStatusReporter.Services(
                config,
                runtime,
                admissions,
                terminationMessages,
                deps.events(),
                deps.statuses(),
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
                deps.events(),
                deps.objects(),
                deps.machine().allocatable(),
                deps.clock()));
    var stopper = new PodStopper(lifecycle, wake);
    var terminator =
        new PodTerminator(
            new PodTerminator.Services(
                runtime, admissions, pulls, volumes, deps.statuses(), deps.logs(), deps.clock()),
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
