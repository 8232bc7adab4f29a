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
import kontiki.orchestrator.apiserver.status.Failures;
import kontiki.orchestrator.apiserver.status.StatusException;
import org.jspecify.annotations.Nullable;

/** The strategy for Services: allocates, preserves and releases cluster IPs and node ports. */
public final class ServiceStrategy implements Strategy {
  private static final String HEALTH_PORT = "healthCheckNodePort";
  private static final List<String> ADDRESS_FIELDS =
      List.of("clusterIP", "clusterIPs", "ipFamilies", "ipFamilyPolicy");

  private final ServiceAllocations allocations;
  private final ClusterAddresses addresses;

  public ServiceStrategy(ServiceAllocations allocations) {
    this.allocations = allocations;
    this.addresses = new ClusterAddresses(allocations);
  }

  private static boolean isNameForAnother(JsonObject spec) {
    return spec.string("type", "").equals("ExternalName");
  }

  private static boolean wantsPorts(JsonObject spec) {
    String type = spec.string("type", "");
    return type.equals("NodePort")
        || (type.equals("LoadBalancer")
            && !Boolean.FALSE.equals(spec.get("allocateLoadBalancerNodePorts")));
  }

  /** Returns whether the load balancer must probe each node for local endpoints. */
  private static boolean wantsHealthPort(JsonObject spec) {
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
    JsonObject before = old.ensureObject("spec");
    String address = spec.string("clusterIP", "");
    boolean sameList = Objects.equals(spec.get("clusterIPs"), before.get("clusterIPs"));
    if (sameList && !address.equals(before.string("clusterIP", ""))) {
      spec.remove("clusterIPs");
      if (!address.isEmpty()) {
        spec.put("clusterIPs", JsonArray.of(address));
      }
    }
    if (!isNameForAnother(spec) && !isNameForAnother(before)) {
      keepAddresses(spec, before);
    }
    if (wantsPorts(spec)) {
      keepPorts(spec, before);
    } else {
      spec.objects("ports").forEach(port -> dropCarriedPort(port, before));
    }
    if (wantsHealthPort(spec) && !spec.has(HEALTH_PORT) && before.has(HEALTH_PORT)) {
      spec.put(HEALTH_PORT, before.get(HEALTH_PORT));
    }
    dropCarried(spec, before);
  }

  private static void keepAddresses(JsonObject spec, JsonObject before) {
    if (spec.string("clusterIP", "").isEmpty() && before.has("clusterIP")) {
      spec.put("clusterIP", before.get("clusterIP"));
    }
    boolean isSame = spec.string("clusterIP", "").equals(before.string("clusterIP", ""));
    if (isSame && spec.strings("clusterIPs").isEmpty() && before.has("clusterIPs")) {
      spec.put("clusterIPs", JsonObject.deepCopyOf(before.get("clusterIPs")));
    }
  }

  /** Drops unchanged fields that belonged to the old type and are invalid for the new one. */
  private static void dropCarried(JsonObject spec, JsonObject before) {
    String type = spec.string("type", "");
    if (type.equals("ExternalName")) {
      ADDRESS_FIELDS.forEach(key -> dropCarried(spec, before, key));
    }
    boolean balanced = type.equals("LoadBalancer");
    if (!balanced) {
      dropCarried(spec, before, "allocateLoadBalancerNodePorts");
      dropCarried(spec, before, "loadBalancerClass");
    }
    if (!wantsHealthPort(spec)) {
      dropCarried(spec, before, HEALTH_PORT);
    }
    if (!balanced && !type.equals("NodePort") && spec.strings("externalIPs").isEmpty()) {
      dropCarried(spec, before, "externalTrafficPolicy");
    }
  }

  private static void dropCarried(JsonObject spec, JsonObject before, String key) {
    if (Objects.equals(spec.get(key), before.get(key))) {
      spec.remove(key);
    }
  }

  private static void keepPorts(JsonObject spec, JsonObject before) {
    Set<Long> taken = new HashSet<>();
    spec.objects("ports").forEach(port -> taken.add(port.integer("nodePort", 0)));
    for (JsonObject port : spec.objects("ports")) {
      JsonObject same = samePort(port, before);
      if (port.integer("nodePort", 0) == 0 && same != null) {
        long number = same.integer("nodePort", 0);
        if (number > 0 && taken.add(number)) {
          port.put("nodePort", number);
        }
      }
    }
  }

  /** Drops an unchanged node port that belonged to the old type. */
  private static void dropCarriedPort(JsonObject port, JsonObject before) {
    JsonObject same = samePort(port, before);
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
    ServiceAllocations.PortRange range = allocations.ports();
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
  public Runnable claim(JsonObject service, @Nullable JsonObject old, boolean dryRun) {
    JsonObject spec = service.ensureObject("spec");
    JsonObject before = old == null ? new JsonObject() : old.ensureObject("spec");
    List<Runnable> undo = new ArrayList<>();
    Runnable undoAll = () -> undo.forEach(Runnable::run);
    try {
      addresses.claim(service, before, dryRun, undo);
      if (wantsPorts(spec)) {
        claimPorts(service, spec, before, dryRun, undo);
      }
      if (wantsHealthPort(spec)) {
        claimHealthPort(service, spec, before, dryRun, undo);
      }
      return undoAll;
    } catch (RuntimeException e) {
      undoAll.run();
      throw e;
    }
  }

  private void claimPorts(
      JsonObject service, JsonObject spec, JsonObject before, boolean dryRun, List<Runnable> undo) {
    String namespace = ObjectMeta.namespace(service);
    String name = ObjectMeta.name(service);
    Set<String> own = portsOf(before);
    int index = 0;
    for (JsonObject port : spec.objects("ports")) {
      String protocol = port.string("protocol", "TCP");
      int wanted = (int) port.integer("nodePort", 0);
      if (wanted == 0) {
        int given = allocations.takeAnyPort(protocol, namespace, name, dryRun);
        if (given < 0) {
          throw Failures.internal(
              "failed to allocate a nodePort: no free port in the range " + allocations.ports());
        }
        port.put("nodePort", (long) given);
        if (!dryRun) {
          undo.add(() -> allocations.givePort(given, protocol));
        }
      } else if (!own.contains(wanted + "-" + protocol) && !dryRun) {
        if (!allocations.takePort(wanted, protocol, namespace, name)) {
          throw invalid(
              service,
              FieldError.invalid(
                  "spec.ports[" + index + "].nodePort",
                  (long) wanted,
                  "provided port is already allocated"));
        }
        undo.add(() -> allocations.givePort(wanted, protocol));
      }
      index++;
    }
  }

  private void claimHealthPort(
      JsonObject service, JsonObject spec, JsonObject before, boolean dryRun, List<Runnable> undo) {
    JsonObject port = JsonObject.of("nodePort", spec.integer(HEALTH_PORT, 0));
    JsonObject asked = JsonObject.of("ports", JsonArray.of(port));
    claimPorts(service, asked, before, dryRun, undo);
    spec.put(HEALTH_PORT, asked.objects("ports").getFirst().get("nodePort"));
  }

  private static Set<String> portsOf(JsonObject spec) {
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
    return Failures.invalid("", "Service", ObjectMeta.name(service), List.of(error));
  }

  @Override
  public void release(@Nullable JsonObject service, JsonObject old) {
    JsonObject spec = service == null ? new JsonObject() : service.ensureObject("spec");
    JsonObject before = old.ensureObject("spec");
    addresses.release(spec, before);
    Set<String> kept = portsOf(spec);
    for (String port : portsOf(before)) {
      if (!kept.contains(port)) {
        int dash = port.indexOf('-');
        allocations.givePort(Integer.parseInt(port.substring(0, dash)), port.substring(dash + 1));
      }
    }
  }

  @Override
  public boolean returnsDeletedObject() {
    return true;
  }
}
