package kontiki.orchestrator.scheduler;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.scheduler.model.ClusterSnapshot;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.model.PodInfo;

/** Builds nodes and pods from JSON fragments that use ' in place of ". */
final class SchedulerFixtures {
  static final String TAINTED = "'taints':[{'key':'k','effect':'NoSchedule'}]";

  private SchedulerFixtures() {}

  static <T> T read(String json, Class<T> type) {
    return Json.read(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8), type);
  }

  /** Returns a node with two CPUs, one GPU and a limit of four pods. */
  static Node node(String name, String labels, String spec) {
    return read(
        "{'metadata':{'name':'%s','labels':{%s}},'spec':{%s},'status':{'allocatable':{'cpu':'2','memory':'4Gi','ephemeral-storage':'1Gi','pods':'4','a.io/gpu':'1'}}}"
            .formatted(name, labels, spec),
        Node.class);
  }

  /** Returns a pod with the labels app=web and name=NAME. */
  static Pod pod(String name, String requests, String... spec) {
    String more = spec.length == 0 ? "" : "," + String.join(",", spec);
    return read(
        "{'metadata':{'name':'%1$s','namespace':'default','labels':{'app':'web','name':'%1$s'}},'spec':{'containers':[{'name':'c','resources':{'requests':{%2$s}}}]%3$s}}"
            .formatted(name, requests, more),
        Pod.class);
  }

  /** Returns a spec fragment that spreads the app=web pods over each key, with extra fields. */
  static String spread(String when, String more, String... keys) {
    return Stream.of(keys)
        .map(key ->
            "{'maxSkew':1,'topologyKey':'%s','whenUnsatisfiable':'%s','labelSelector':{'matchLabels':{'app':'web'}}%s}"
                .formatted(key, when, more))
        .collect(Collectors.joining(",", "'topologySpreadConstraints':[", "]"));
  }

  static NodeInfo nodeWithPods(Node node, Pod... pods) {
    return NodeInfo.of(node, Stream.of(pods).map(PodInfo::of).toList());
  }

  static ClusterSnapshot snapshot(NodeInfo... nodes) {
    return new ClusterSnapshot(List.of(nodes), Map.of(), _ -> Optional.empty());
  }
}
