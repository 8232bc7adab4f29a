package kontiki.orchestrator.apiserver.registry;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.orchestrator.apiserver.status.StatusException;
import org.jspecify.annotations.Nullable;

/** The strategy for Services: allocates, preserves and releases cluster IPs and node ports. */
public final class ServiceStrategy implements ResourceStrategy {
  private static final String HEALTH_PORT = "healthCheckNodePort";
  private static final List<String> ADDRESS_FIELDS =
      List.of("clusterIP", "clusterIPs", "ipFamilies", "ipFamilyPolicy");

  private final ServiceAllocator allocator;
  private final ClusterIpAllocator addresses;

  public ServiceStrategy(ServiceAllocator allocator) {
    this.allocator = allocator;
    this.addresses = new ClusterIpAllocator(allocator);
  }

  private static boolean isExternalName(JsonObject spec) {
    return spec.string("type", "").equals("ExternalName");
  }

  private static boolean usesNodePorts(JsonObject spec) {
    return Set.of("NodePort", "LoadBalancer").contains(spec.string("type", ""));
  }

  /** Returns whether only the ports that request a node port get one. */
  private static boolean hasOnlyExplicitNodePorts(JsonObject spec) {
    return spec.string("type", "").equals("LoadBalancer")
        && Boolean.FALSE.equals(spec.get("allocateLoadBalancerNodePorts"));
  }

  private static boolean allocatesNodePorts(JsonObject spec) {
    return usesNodePorts(spec) && !hasOnlyExplicitNodePorts(spec);
  }

  private static boolean isExternallyAccessible(JsonObject spec) {
    return usesNodePorts(spec) || !isExternalName(spec) && !spec.strings("externalIPs").isEmpty();
  }

  /** Returns whether the load balancer must probe each node for local endpoints. */
  private static boolean needsHealthCheckPort(JsonObject spec) {
    return spec.string("type", "").equals("LoadBalancer")
        && spec.string("externalTrafficPolicy", "").equals("Local");
  }

  @Override
  public boolean createsOnUpdate() {
    return true;
  }

  /** Resets the status, and defaults clusterIPs from clusterIP. */
  @Override
  public void prepareForCreate(JsonObject service, Instant now) {
    service.put("status", JsonObject.of("loadBalancer", new JsonObject()));
    JsonObject spec = service.ensureObject("spec");
    dropInternalTrafficPolicy(spec);
    String address = spec.string("clusterIP", "");
    if (!address.isEmpty() && spec.strings("clusterIPs").isEmpty()) {
      spec.put("clusterIPs", JsonArray.of(address));
    }
  }

  /** Preserves allocated values that the update omits, if the Service's type still uses them. */
  @Override
  public void prepareForUpdate(JsonObject service, JsonObject old) {
    JsonObject spec = service.ensureObject("spec");
    JsonObject oldSpec = old.ensureObject("spec");
    String address = spec.string("clusterIP", "");
    boolean sameList = Objects.equals(spec.get("clusterIPs"), oldSpec.get("clusterIPs"));
    if (sameList && !address.equals(oldSpec.string("clusterIP", ""))) {
      spec.remove("clusterIPs");
      if (!address.isEmpty()) {
        spec.put("clusterIPs", JsonArray.of(address));
      }
    }
    if (!isExternalName(spec) && !isExternalName(oldSpec)) {
      keepAddresses(spec, oldSpec);
    }
    if (allocatesNodePorts(spec) && allocatesNodePorts(oldSpec)) {
      keepPorts(spec, oldSpec);
    }
    if (needsHealthCheckPort(spec) && !spec.has(HEALTH_PORT) && oldSpec.has(HEALTH_PORT)) {
      spec.put(HEALTH_PORT, oldSpec.get(HEALTH_PORT));
    }
    dropIfUnchanged(spec, oldSpec);
    dropInternalTrafficPolicy(spec);
    if (!spec.string("type", "").equals("LoadBalancer")) {
      service.ensureObject("status").put("loadBalancer", new JsonObject());
    }
  }

  private static void dropInternalTrafficPolicy(JsonObject spec) {
    if (isExternalName(spec)) {
      spec.remove("internalTrafficPolicy");
    }
  }

  private static void keepAddresses(JsonObject spec, JsonObject oldSpec) {
    if (spec.string("clusterIP", "").isEmpty() && oldSpec.has("clusterIP")) {
      spec.put("clusterIP", oldSpec.get("clusterIP"));
    }
    boolean isSame = spec.string("clusterIP", "").equals(oldSpec.string("clusterIP", ""));
    if (isSame && spec.strings("clusterIPs").isEmpty() && oldSpec.has("clusterIPs")) {
      spec.put("clusterIPs", JsonObject.deepCopyOf(oldSpec.get("clusterIPs")));
    }
  }

  /** Drops unchanged fields that belonged to the old type and are invalid for the new one. */
  private static void dropIfUnchanged(JsonObject spec, JsonObject oldSpec) {
    String type = spec.string("type", "");
    if (type.equals("ExternalName")) {
      ADDRESS_FIELDS.forEach(key -> dropIfUnchanged(spec, oldSpec, key));
    }
    if (!usesNodePorts(spec) && nodePorts(oldSpec).containsAll(nodePorts(spec))) {
      spec.objects("ports").forEach(port -> port.remove("nodePort"));
    }
    boolean isLoadBalancer = type.equals("LoadBalancer");
    if (!isLoadBalancer) {
      dropIfUnchanged(spec, oldSpec, "allocateLoadBalancerNodePorts");
      dropIfUnchanged(spec, oldSpec, "loadBalancerClass");
    }
    if (!needsHealthCheckPort(spec)) {
      dropIfUnchanged(spec, oldSpec, HEALTH_PORT);
    }
    if (!isExternallyAccessible(spec)) {
      dropIfUnchanged(spec, oldSpec, "externalTrafficPolicy");
    }
  }

  private static void dropIfUnchanged(JsonObject spec, JsonObject oldSpec, String key) {
    if (Objects.equals(spec.get(key), oldSpec.get(key))) {
      spec.remove(key);
    }
  }

  /** Gives a port without a node port that of the old port of the same name, if it is free. */
  private static void keepPorts(JsonObject spec, JsonObject oldSpec) {
    Set<Long> taken = nodePorts(spec);
    Map<String, Long> byName = new HashMap<>();
    oldSpec
        .objects("ports")
        .forEach(port -> byName.put(port.string("name", ""), port.integer("nodePort", 0)));
    for (JsonObject port : spec.objects("ports")) {
      long number = byName.getOrDefault(port.string("name", ""), 0L);
      if (port.integer("nodePort", 0) == 0 && number > 0 && !taken.contains(number)) {
        port.put("nodePort", number);
      }
    }
  }

  private static Set<Long> nodePorts(JsonObject spec) {
    return spec.objects("ports").stream()
        .map(port -> port.integer("nodePort", 0))
        .filter(number -> number != 0)
        .collect(Collectors.toSet());
  }

  @Override
  public Runnable allocate(JsonObject service, @Nullable JsonObject old, boolean dryRun) {
    JsonObject spec = service.ensureObject("spec");
    JsonObject oldSpec = old == null ? new JsonObject() : old.ensureObject("spec");
    List<Runnable> undo = new ArrayList<>();
    Runnable undoAll = () -> undo.forEach(Runnable::run);
    try {
      addresses.allocate(service, oldSpec, dryRun, undo);
      if (usesNodePorts(spec)) {
        allocateNodePorts(service, spec, oldSpec, dryRun, undo);
      }
      if (needsHealthCheckPort(spec)) {
        allocateHealthCheckPort(service, spec, oldSpec, dryRun, undo);
      }
      return undoAll;
    } catch (RuntimeException e) {
      undoAll.run();
      throw e;
    }
  }

  private void allocateNodePorts(
      JsonObject service,
      JsonObject spec,
      JsonObject oldSpec,
      boolean dryRun,
      List<Runnable> undo) {
    String namespace = ObjectMetadataAccessor.namespace(service);
    String name = ObjectMetadataAccessor.name(service);
    Set<String> existing = portsOf(oldSpec);
    int index = 0;
    for (JsonObject port : spec.objects("ports")) {
      String protocol = port.string("protocol", "TCP");
      int requested = (int) port.integer("nodePort", 0);
      if (requested == 0 && !hasOnlyExplicitNodePorts(spec)) {
        int allocated = allocator.allocateNextPort(protocol, namespace, name, dryRun);
        if (allocated < 0) {
          throw ApiErrors.internal(
              "failed to allocate a nodePort: no free port in the range " + allocator.ports());
        }
        port.put("nodePort", (long) allocated);
        if (!dryRun) {
          undo.add(() -> allocator.releasePort(allocated, protocol));
        }
      } else if (requested != 0 && !existing.contains(requested + "-" + protocol) && !dryRun) {
        allocateSpecificPort(service, "spec.ports[" + index + "].nodePort", requested, protocol);
        undo.add(() -> allocator.releasePort(requested, protocol));
      }
      index++;
    }
  }

  /** As in Kubernetes, a dry run checks neither the range nor whether the port is free. */
  private void allocateSpecificPort(JsonObject service, String field, int port, String protocol) {
    ServiceAllocator.PortRange range = allocator.ports();
    if (port < range.first() || port > range.last()) {
      throw invalid(
          service,
          FieldError.invalid(
              field,
              (long) port,
              "provided port is not in the valid range. The range of valid ports is " + range));
    }
    if (!allocator.allocatePort(
        port,
        protocol,
        ObjectMetadataAccessor.namespace(service),
        ObjectMetadataAccessor.name(service))) {
      throw invalid(
          service, FieldError.invalid(field, (long) port, "provided port is already allocated"));
    }
  }

  private void allocateHealthCheckPort(
      JsonObject service,
      JsonObject spec,
      JsonObject oldSpec,
      boolean dryRun,
      List<Runnable> undo) {
    JsonObject port = JsonObject.of("nodePort", spec.integer(HEALTH_PORT, 0));
    JsonObject portSpec = JsonObject.of("ports", JsonArray.of(port));
    allocateNodePorts(service, portSpec, oldSpec, dryRun, undo);
    spec.put(HEALTH_PORT, portSpec.objects("ports").getFirst().get("nodePort"));
  }

  /** Returns the node ports of a Service, as in {@code 30080-TCP}. */
  static Set<String> portsOf(JsonObject spec) {
    Set<String> ports = new HashSet<>();
    if (spec.integer(HEALTH_PORT, 0) > 0) {
      ports.add(spec.integer(HEALTH_PORT, 0) + "-TCP");
    }
    for (JsonObject port : spec.objects("ports")) {
      long number = port.integer("nodePort", 0);
      if (number > 0) {
        ports.add(number + "-" + port.string("protocol", "TCP"));
      }
    }
    return ports;
  }

  private static StatusException invalid(JsonObject service, FieldError error) {
    return ApiErrors.invalid("", "Service", ObjectMetadataAccessor.name(service), List.of(error));
  }

  @Override
  public void release(@Nullable JsonObject service, JsonObject old) {
    JsonObject spec = service == null ? new JsonObject() : service.ensureObject("spec");
    JsonObject oldSpec = old.ensureObject("spec");
    addresses.release(spec, oldSpec);
    Set<String> retained = portsOf(spec);
    for (String port : portsOf(oldSpec)) {
      if (!retained.contains(port)) {
        int dash = port.indexOf('-');
        allocator.releasePort(Integer.parseInt(port.substring(0, dash)), port.substring(dash + 1));
      }
    }
  }

  @Override
  public boolean returnsDeletedObject() {
    return true;
  }
}
