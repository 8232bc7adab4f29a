package kontiki.integration.controlplane;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClass;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimStatus;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Generates two nodes with devices, some of them allocated, and one pod that asks for devices. It
 * avoids the inputs for which Kubernetes 1.34 differs from 1.36, or docs/dynamic-resources.md lists
 * a difference.
 *
 * <p>With consumable capacity, kube-scheduler 1.34 checks the wrong device of a slice, and can
 * crash. Scenarios with that feature therefore have one device in each slice, and their own
 * scheduler. 1.34 also treats the attributes of any two devices as distinct, so that constraint is
 * used only with a unique attribute.
 */
final class DeviceScenario {
  private static final List<String> SELECTORS =
      List.of(
          "device.attributes['a.io'].numa == 0",
          "device.attributes['a.io'].numa in [1, 2]",
          "has(device.attributes['b.io'].model) && device.attributes['b.io'].model.startsWith('x')",
          "'b.io' in device.attributes",
          "device.attributes['b.io'].?model.orValue('z') != 'x1'",
          "cel.bind(a, device.attributes['a.io'], a.v.isGreaterThan(semver('1.9.0')))",
          "device.capacity['a.io'].memory.compareTo(quantity('6Gi')) >= 0",
          "device.attributes['a.io'].exists(name, name == 'fast')");

  private enum Kind {
    PLAIN,
    PARTITIONED,
    SHARED
  }

  final String name;

  /** The specs of the objects, for a failure message. */
  final StringBuilder description = new StringBuilder();

  private final Kind kind;
  private final Random random;
  private final LoopbackControlPlane cluster;
  private final boolean hasCounterSlices;
  private int nextSerial;

  /** Since Kubernetes 1.35, shared counters are in a slice of their own. */
  DeviceScenario(long seed, LoopbackControlPlane cluster, boolean hasCounterSlices) {
    this.random = new Random(new SplittableRandom(seed).nextLong());
    this.name = "s" + seed;
    this.cluster = cluster;
    this.hasCounterSlices = hasCounterSlices;
    this.kind =
        List.of(Kind.PLAIN, Kind.PLAIN, Kind.PARTITIONED, Kind.SHARED).get(random.nextInt(4));
  }

  static void createClasses(LoopbackControlPlane cluster) {
    cluster.create(
        DeviceClass.class, "{metadata: {name: any}, spec: {extendedResourceName: a.io/any}}");
    cluster.create(
        DeviceClass.class,
        "{metadata: {name: fast}, spec: {selectors: [{cel: {expression:"
            + " \"has(device.attributes['a.io'].fast)\"}}]}}");
    cluster
        .resource(Namespace.class)
        .mergePatch(
            "default",
            Map.of(
                "metadata",
                Map.of("labels", Map.of("resource.kubernetes.io/admin-access", "true"))));
  }

  void create() {
    for (String node : List.of(name + "-a", name + "-b")) {
      cluster.node(node, "scenario: " + name);
      pool(node, "nodeName: " + node, false);
    }
    if (oneIn(3)) {
      pool(
          name,
          "nodeSelector: {nodeSelectorTerms: [{matchExpressions: [{key: scenario, operator: In,"
              + " values: ["
              + name
              + "]}]}]}",
          oneIn(2));
    }
    String claims =
        list(
            oneIn(4) ? 2 : 1,
            i -> {
              add(ResourceClaim.class, name + "-c" + i, claim());
              return "{name: c%1$d, resourceClaimName: %2$s-c%1$d}".formatted(i, name);
            });
    String limits = kind == Kind.PLAIN ? maybe(6, "a.io/any: '" + random.nextInt(1, 3) + "'") : "";
    description.append(limits);
    cluster.pod(
        name,
        limits,
        (kind == Kind.SHARED ? "schedulerName: sharing, " : "")
            + "nodeSelector: {scenario: "
            + name
            + "}, resourceClaims: "
            + claims);
  }

  private <T extends HasMetadata> T add(Class<T> type, String objectName, String spec) {
    description.append(objectName).append(": ").append(spec).append('\n');
    return cluster.create(type, "{metadata: {name: " + objectName + "}, spec: {" + spec + "}}");
  }

  private void pool(String pool, String nodes, boolean perDevice) {
    int count = random.nextInt(1, kind == Kind.SHARED ? 3 : 6);
    List<String> each =
        IntStream.range(0, count)
            .mapToObj(
                i -> device(i, !perDevice ? "" : oneIn(2) ? nodes : "nodeName: " + name + "-a"))
            .toList();
    String devices = "devices: " + each;
    String counters =
        kind == Kind.PARTITIONED
            ? "sharedCounters: [{name: set, counters: {units: {value: '"
                + random.nextInt(3, 7)
                + "'}}}],"
            : "";
    List<String> slices =
        hasCounterSlices && !counters.isEmpty()
            ? List.of(counters, devices)
            : List.of(counters + devices);
    if (kind == Kind.SHARED) {
      slices = each.stream().map(device -> "devices: [" + device + "]").toList();
    }
    String header = "driver: a.io, %s, pool: {name: %s, generation: %d, resourceSliceCount: %d}, ";
    for (int i = 0; i < slices.size(); i++) {
      add(
          ResourceSlice.class,
          pool + "-" + i,
          header.formatted(
                  perDevice ? "perDeviceNodeSelection: true" : nodes, pool, 2, slices.size())
              + slices.get(i));
    }
    if (!perDevice && oneIn(8)) {
      add(
          ResourceSlice.class,
          pool + "-old",
          header.formatted(nodes, pool, 1, 1) + "devices: [{name: old}]");
    }
    if (oneIn(2)) {
      String use =
          kind == Kind.SHARED
              ? "shareID: 11111111-1111-4111-8111-111111111111, consumedCapacity: {memory: 2Gi}"
              : maybe(4, "adminAccess: true");
      String status =
          "allocation: {devices: {results: [{request: r, driver: a.io, pool: %s, device: d%d, %s}]}}"
              .formatted(pool, random.nextInt(count), use);
      ResourceClaim used =
          add(
              ResourceClaim.class,
              pool + "-used",
              "devices: {requests: [{name: r, exactly: {deviceClassName: any}}]}");
      description.append(status).append('\n');
      used.setStatus(LoopbackControlPlane.parse(ResourceClaimStatus.class, status));
      cluster.resource(ResourceClaim.class).updateStatus(used);
    }
  }

  private String device(int index, String nodes) {
    String attributes =
        "serial: {int: "
            + nextSerial++
            + "}, "
            + "numa: {int: %d}, v: {version: 1.%d.0}, %s%s"
                .formatted(
                    random.nextInt(3),
                    random.nextInt(8, 13),
                    maybe(2, "fast: {bool: true}"),
                    maybe(2, "b.io/model: {string: " + pick("x1", "x2", "z") + "}"));
    String policy =
        kind != Kind.SHARED
            ? ""
            : pick(
                "",
                "requestPolicy: {default: 1Gi, validValues: [1Gi, 4Gi]}",
                "requestPolicy: {default: 2Gi, validRange: {min: 2Gi, step: 2Gi}}",
                "requestPolicy: {default: 1Gi, validRange: {min: 1Gi, max: 3Gi}}");
    String special =
        switch (kind) {
          case PLAIN ->
              maybe(
                  4,
                  "taints: [{key: %s, value: v, effect: %s}]"
                      .formatted(pick("k", "l"), pick("NoSchedule", "NoExecute")));
          case PARTITIONED ->
              "consumesCounters: [{counterSet: set, counters: {units: {value: '"
                  + random.nextInt(1, 4)
                  + "'}}}], ";
          case SHARED -> "allowMultipleAllocations: true, ";
        };
    return "{name: d%d, attributes: {%s}, capacity: {memory: {value: %s, %s}}, %s%s}"
        .formatted(index, attributes, pick("4Gi", "6Gi", "8Gi"), policy, special, nodes);
  }

  private String claim() {
    String constraint =
        kind == Kind.PARTITIONED ? "" : pick("", "", "matchAttribute", "distinctAttribute");
    boolean single = kind == Kind.SHARED || constraint.equals("distinctAttribute");
    String requests =
        list(
            random.nextInt(1, single ? 4 : 3),
            i ->
                oneIn(4)
                    ? "{name: r"
                        + i
                        + ", firstAvailable: "
                        + list(2, j -> "{name: s" + j + ", " + request(single, false) + "}")
                        + "}"
                    : "{name: r"
                        + i
                        + ", exactly: {"
                        + request(single, constraint.isEmpty())
                        + maybe(8, "adminAccess: true")
                        + "}}");
    String constraints =
        constraint.isEmpty()
            ? ""
            : "{%s: %s, %s}"
                .formatted(
                    constraint,
                    constraint.equals("distinctAttribute")
                        ? "a.io/serial"
                        : pick("a.io/numa", "a.io/numa", "a.io/v", "b.io/model"),
                    maybe(4, "requests: [r0]"));
    return "devices: {requests: " + requests + ", constraints: [" + constraints + "]}";
  }

  private String request(boolean single, boolean mayWantAll) {
    return "deviceClassName: "
        + (oneIn(100) ? "missing" : pick("any", "any", "any", "fast"))
        + ", "
        + (single
            ? ""
            : mayWantAll && oneIn(5)
                ? "allocationMode: All, "
                : maybe(3, "count: " + random.nextInt(2, 4)))
        + maybe(
            3,
            "selectors: [{cel: {expression: \""
                + SELECTORS.get(random.nextInt(SELECTORS.size()))
                + "\"}}]")
        + maybe(
            3,
            "tolerations: [{"
                + pick(
                    "operator: Exists",
                    "key: k, value: v",
                    "key: k, value: w",
                    "key: l, operator: Exists, effect: NoSchedule")
                + "}]")
        + (kind == Kind.SHARED
            ? maybe(2, "capacity: {requests: {memory: " + random.nextInt(1, 7) + "Gi}}")
            : "");
  }

  private boolean oneIn(int times) {
    return random.nextInt(times) == 0;
  }

  private String maybe(int times, String field) {
    return oneIn(times) ? field + ", " : "";
  }

  private String pick(String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private static String list(int size, IntFunction<String> item) {
    return IntStream.range(0, size).mapToObj(item).collect(Collectors.joining(", ", "[", "]"));
  }
}
