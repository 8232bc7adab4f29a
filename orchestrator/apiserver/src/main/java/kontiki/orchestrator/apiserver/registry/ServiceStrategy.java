package kontiki.orchestrator.apiserver.registry;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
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
    if (!usesNodePorts(spec)) {
      spec.objects("ports").forEach(port -> dropNodePortIfUnchanged(port, oldSpec));
    } else if (!hasOnlyExplicitNodePorts(spec)) {
      keepPorts(spec, oldSpec);
    }
    if (needsHealthCheckPort(spec) && !spec.has(HEALTH_PORT) && oldSpec.has(HEALTH_PORT)) {
      spec.put(HEALTH_PORT, oldSpec.get(HEALTH_PORT));
    }
    dropIfUnchanged(spec, oldSpec);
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
    boolean isLoadBalancer = type.equals("LoadBalancer");
    if (!isLoadBalancer) {
      dropIfUnchanged(spec, oldSpec, "allocateLoadBalancerNodePorts");
      dropIfUnchanged(spec, oldSpec, "loadBalancerClass");
    }
    if (!needsHealthCheckPort(spec)) {
      dropIfUnchanged(spec, oldSpec, HEALTH_PORT);
    }
    if (!usesNodePorts(spec) && spec.strings("externalIPs").isEmpty()) {
      dropIfUnchanged(spec, oldSpec, "externalTrafficPolicy");
    }
  }

  private static void dropIfUnchanged(JsonObject spec, JsonObject oldSpec, String key) {
    if (Objects.equals(spec.get(key), oldSpec.get(key))) {
      spec.remove(key);
    }
  }

  private static void keepPorts(JsonObject spec, JsonObject oldSpec) {
    Set<Long> taken = new HashSet<>();
    spec.objects("ports").forEach(port -> taken.add(port.integer("nodePort", 0)));
    for (JsonObject port : spec.objects("ports")) {
      JsonObject same = samePort(port, oldSpec);
      if (port.integer("nodePort", 0) == 0 && same != null) {
        long number = same.integer("nodePort", 0);
        if (number > 0 && taken.add(number)) {
          port.put("nodePort", number);
        }
      }
    }
  }

  /** Drops an unchanged node port that belonged to the old type. */
  private static void dropNodePortIfUnchanged(JsonObject port, JsonObject oldSpec) {
    JsonObject same = samePort(port, oldSpec);
    if (same != null && Objects.equals(same.get("nodePort"), port.get("nodePort"))) {
      port.remove("nodePort");
    }
  }

  private static @Nullable JsonObject samePort(JsonObject port, JsonObject spec) {
    for (JsonObject other : spec.objects("ports")) {
      if (other.integer("port", 0) == port.integer("port", 0)
          && other.string("protocol", "TCP").equals(port.string("protocol", "TCP"))) {
        return other;
      }
    }
    return null;
  }

  /** Checks that the requested node ports are in the cluster's range. */
  @Override
  public List<FieldError> validate(JsonObject service) {
    List<FieldError> errors = new ArrayList<>();
    JsonObject spec = service.ensureObject("spec");
    ServiceAllocator.PortRange range = allocator.ports();
    int index = 0;
    for (JsonObject port : spec.objects("ports")) {
      long nodePort = port.integer("nodePort", 0);
      if (nodePort != 0 && (nodePort < range.first() || nodePort > range.last())) {
        errors.add(
            FieldError.invalid(
                "spec.ports[" + index + "].nodePort",
                nodePort,
                "provided port is not in the valid range. The range of valid ports is " + range));
      }
      index++;
    }
    return errors;
  }

  @Override
  public List<FieldError> validateUpdate(JsonObject service, JsonObject old) {
    return validate(service);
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
        if (!allocator.allocatePort(requested, protocol, namespace, name)) {
          throw invalid(
              service,
              FieldError.invalid(
                  "spec.ports[" + index + "].nodePort",
                  (long) requested,
                  "provided port is already allocated"));
        }
        undo.add(() -> allocator.releasePort(requested, protocol));
      }
      index++;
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
