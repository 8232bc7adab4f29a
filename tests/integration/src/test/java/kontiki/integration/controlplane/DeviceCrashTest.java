package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClass;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequestAllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimTemplate;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import kontiki.node.host.Main;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.objects.device.ResourceClaims;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills the scheduler's process while it allocates devices, and checks every version of every
 * claim.
 */
@Tag("long")
class DeviceCrashTest {
  private static final int DEVICES = 20;
  private static final int KILLS = 5;

  private final Set<String> duplicates = ConcurrentHashMap.newKeySet();
  private final Semaphore allocations = new Semaphore(0);

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void noDeviceIsAllocatedTwice(@TempDir Path directory) throws Exception {
    try (LoopbackControlPlane cluster = new LoopbackControlPlane(directory, Optional.empty());
        Informer<ResourceClaim> claims = Informer.of(cluster.resource(ResourceClaim.class))) {
      cluster.startApiServer();
      cluster.startControllers(List.of("--controllers=*,-node-lifecycle"));
      claims
          .handler(ResourceHandler.each((ResourceClaim claim) -> check(claim, claims.store())))
          .start();
      createObjects(cluster);
      for (int kill = 0; kill < KILLS; kill++) {
        try (ComponentProcess _ = cluster.startScheduler("")) {
          allocations.drainPermits();
          assertThat(allocations.tryAcquire(2, TimeUnit.MINUTES)).isTrue();
        }
        // Deletes bound pods, and pods that got devices but were not bound.
        claims.store().list().stream()
            .flatMap(claim -> ResourceClaims.consumers(claim).stream())
            .limit(DEVICES / 2)
            .forEach(pod ->
                cluster
                    .resource(Pod.class)
                    .deleteIfPresent(pod.getName(), DeleteOptions.force(null)));
      }
      cluster.startScheduler("");
      FederationCluster.await("a pod on each device", () -> boundPods(cluster).size() >= DEVICES);
      assertThat(boundPods(cluster))
          .hasSize(DEVICES)
          .allMatch(pod ->
              ResourceClaims.isReservedFor(
                  cluster
                      .resource(ResourceClaim.class)
                      .get(Store.nameOf(ResourceClaims.keysOf(pod).getFirst())),
                  pod));
      assertThat(explainPendingPod(cluster))
          .contains("needs 1 device(s) of class gpu, and the node has " + DEVICES + " in use");
      cluster.resource(Pod.class).deleteCollection(DeleteOptions.force(null), ListOptions.ALL);
      FederationCluster.await("the deletion of all claims", () -> claims.store().size() == 0);
      assertThat(duplicates).isEmpty();
    }
  }

  private void check(ResourceClaim changed, Store<ResourceClaim> claims) {
    Set<String> seen = new HashSet<>();
    claims.list().stream()
        .flatMap(claim -> ResourceClaims.devices(claim).stream())
        .map(DeviceRequestAllocationResult::getDevice)
        .filter(device -> !seen.add(device))
        .forEach(duplicates::add);
    if (!changed.isMarkedForDeletion()) {
      allocations.release(ResourceClaims.devices(changed).size());
    }
  }

  private static void createObjects(LoopbackControlPlane cluster) {
    cluster.node("a", "");
    cluster.create(
        DeviceClass.class, "{metadata: {name: gpu}, spec: {extendedResourceName: a.io/gpu}}");
    cluster.create(
        ResourceSlice.class,
        "{metadata: {name: a}, spec: {driver: a.io, nodeName: a, pool: {name: a, resourceSliceCount: 1}, devices: %s}}"
            .formatted(IntStream.range(0, DEVICES).mapToObj(i -> "{name: d" + i + "}").toList()));
    cluster.create(
        ResourceClaimTemplate.class,
        "{metadata: {name: t}, spec: {spec: {devices: {requests: [{name: r, exactly:"
            + " {deviceClassName: gpu}}]}}}}");
    for (int i = 0; i < 2 * DEVICES; i++) {
      cluster.pod(
          "p" + i + "-claim", "", "resourceClaims: [{name: c, resourceClaimTemplateName: t}]");
      cluster.pod("p" + i + "-limit", "a.io/gpu: '1'", "");
    }
  }

  private static List<Pod> boundPods(LoopbackControlPlane cluster) {
    return cluster.list(Pod.class).stream().filter(pod -> !Pods.nodeName(pod).isEmpty()).toList();
  }

  private static String explainPendingPod(LoopbackControlPlane cluster) throws IOException {
    Pod pod =
        cluster.list(Pod.class).stream()
            .filter(each -> Pods.nodeName(each).isEmpty())
            .findFirst()
            .orElseThrow();
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output, true);
    Main.run(
        writer,
        writer,
        "ctl",
        "why",
        "pod/" + pod.getMetadata().getName(),
        "--kubeconfig=" + cluster.kubeconfig("admin"));
    return output.toString();
  }
}
