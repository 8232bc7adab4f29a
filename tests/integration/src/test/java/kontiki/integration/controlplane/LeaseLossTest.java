package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import kontiki.orchestrator.client.Resource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The controllers and the scheduler share a process, which must outlive the loss of their Leases.
 */
class LeaseLossTest {
  private static final List<String> LEASES = List.of("kube-controller-manager", "kube-scheduler");
  private static final String REPLICA_SET =
      """
      {metadata: {name: %1$s}, spec: {selector: {matchLabels: {app: %1$s}}, template: {
        metadata: {labels: {app: %1$s}},
        spec: {containers: [{name: c, image: i}], tolerations: [{operator: Exists}]}}}}
      """;

  @TempDir Path directory;

  @Test
  void leadsAgainInTheSameProcessAndLeavesNothingBehind() throws Exception {
    try (LoopbackControlPlane plane = new LoopbackControlPlane(directory, Optional.empty())) {
      plane.startApiServer();
      plane.node("a", "");
      try (ComponentProcess process = startTogether(plane)) {
        plane.create(ReplicaSet.class, REPLICA_SET.formatted("first"));
        awaitScheduledPods(plane, 1);
        FederationCluster.await(
            "the garbage collector",
            () -> threads(process).containsKey("informer-roles.rbac.authorization.k8s.io"));

        setHolder(plane, "another");
        awaitLines(process, "event=synced", 2 * LEASES.size());
        plane.create(ReplicaSet.class, REPLICA_SET.formatted("second"));
        plane.pod("unscheduled", "", "");
        FederationCluster.await(
            "the workers to exit",
            () -> threads(process).keySet().stream().noneMatch(LeaseLossTest::isLeaderThread));
        assertThat(plane.list(Pod.class)).hasSize(2);
        assertThat(scheduledPods(plane)).isOne();
        // Each component has one informer for nodes, and the garbage collector's are closed.
        assertThat(threads(process))
            .containsEntry("informer-nodes", 2L)
            .containsEntry("events-default-scheduler", 1L);

        setHolder(plane, "");
        awaitScheduledPods(plane, 3);

        try (var _ = plane.pauseApiServer()) {
          awaitLines(process, "not renewed in time", LEASES.size());
        }
        plane.create(ReplicaSet.class, REPLICA_SET.formatted("third"));
        awaitScheduledPods(plane, 4);
        assertThat(instances(process))
            .containsEntry("kontiki.orchestrator.controllers.ControllerSharedInformers", 1L)
            .containsEntry("kontiki.orchestrator.controllers.serviceaccount.RootCaPublisher", 1L)
            .containsEntry("kontiki.orchestrator.controllers.garbage.GarbageCollector", 1L)
            .containsEntry("kontiki.orchestrator.scheduler.SchedulerInformers", 1L);
      }
    }
  }

  private static boolean isLeaderThread(String name) {
    return name.matches("(replicaset|garbage-collector)-\\d+")
        || name.startsWith("informer-roles.");
  }

  private ComponentProcess startTogether(LoopbackControlPlane plane) throws IOException {
    List<String> arguments = new ArrayList<>();
    for (String component : List.of("controllers", "scheduler")) {
      arguments.addAll(
          List.of(
              arguments.isEmpty() ? "together" : "+",
              component,
              "--kubeconfig=" + plane.kubeconfig(component),
              "--secure-port=0",
              "--leader-elect-retry-period=500ms"));
    }
    return ComponentProcess.start(directory, "info", arguments);
  }

  private static void setHolder(LoopbackControlPlane plane, String holder) {
    Resource<Lease> leases = plane.client.resource(Lease.class).inNamespace("kube-system");
    for (String name : LEASES) {
      leases.mergePatch(
          name, Map.of("spec", Map.of("holderIdentity", holder, "leaseDurationSeconds", 3600)));
    }
  }

  private static long scheduledPods(LoopbackControlPlane plane) {
    return plane.list(Pod.class).stream()
        .filter(pod -> pod.getSpec().getNodeName() != null)
        .count();
  }

  private static void awaitScheduledPods(LoopbackControlPlane plane, int count)
      throws InterruptedException {
    FederationCluster.await(count + " scheduled pods", () -> scheduledPods(plane) == count);
  }

  private static void awaitLines(ComponentProcess process, String text, int count)
      throws InterruptedException {
    FederationCluster.await(
        text,
        () -> {
          assertThat(process.lines()).noneMatch(line -> line.contains("stopping this process"));
          return process.lines().stream().filter(line -> line.contains(text)).count() >= count;
        });
  }

  /** Returns the number of threads with each name, including virtual ones. */
  private Map<String, Long> threads(ComponentProcess process) {
    Path dump = directory.resolve("threads.txt");
    var _ = jcmd(process, "Thread.dump_to_file", "-overwrite", dump.toString());
    try {
      return Files.readAllLines(dump).stream()
          .filter(line -> line.startsWith("#"))
          .collect(Collectors.groupingBy(line -> line.split("\"", -1)[1], Collectors.counting()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the number of reachable instances of each class. */
  private static Map<String, Long> instances(ComponentProcess process) {
    return jcmd(process, "GC.class_histogram").stream()
        .filter(line -> line.contains(" kontiki."))
        .map(line -> line.strip().split(" +", -1))
        .collect(Collectors.toMap(row -> row[3], row -> Long.parseLong(row[1])));
  }

  private static List<String> jcmd(ComponentProcess process, String... arguments) {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                Long.toString(process.pid())));
    command.addAll(List.of(arguments));
    try (var output = new ProcessBuilder(command).redirectErrorStream(true).start().inputReader()) {
      return output.lines().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
