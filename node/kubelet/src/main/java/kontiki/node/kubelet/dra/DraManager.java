package kontiki.node.kubelet.dra;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ResourceHealth;
import io.fabric8.kubernetes.api.model.ResourceStatus;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import kontiki.node.deviceplugin.pb.dra.DriverDevice;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.node.kubelet.runtime.PodStateFiles;
import kontiki.node.kubelet.task.KeyedLock;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has drivers prepare a ResourceClaim before its first pod starts, and unprepare it after its last
 * pod has stopped. A claim is recorded in the pod's directory before the first call and until after
 * the last, so a crash leaks no device. Called by pod worker threads.
 */
public final class DraManager {
  private static final Logger LOG = LoggerFactory.getLogger(DraManager.class);

  /** Each preparation reads the files of all pods, so one pod's file must stay small. */
  private static final int MAX_CLAIMS_PER_POD = 256;

  private final DraDriverRegistry drivers;
  private final ApiClient client;
  private final PodStateFiles<Checkpoint> files;

  /**
   * The claims that this process has prepared, by UID. After a restart, drivers are called again.
   */
  private final Map<String, PreparedClaim> prepared = new ConcurrentHashMap<>();

  /** Serializes the work on each claim, by its UID. */
  private final KeyedLock claimLocks = new KeyedLock();

  /** Makes the check for conflicts and the record atomic. Never held while a driver is called. */
  private final Lock reservations = new ReentrantLock();

  /** A pod's claims by name. */
  record Checkpoint(Map<String, PreparedClaim> claims) {
    Checkpoint {
      claims = Map.copyOf(claims);
    }
  }

  public DraManager(DraDriverRegistry drivers, ApiClient client, PodPaths paths) {
    this.drivers = drivers;
    this.client = client;
    this.files = new PodStateFiles<>(paths, "resource-claims", Checkpoint.class);
  }

  /** Prepares all of a pod's claims. The message of an exception is for the pod's owner. */
  public void prepare(Pod pod) throws IOException {
    Map<String, Boolean> names = PodClaims.names(pod);
    if (names.size() > MAX_CLAIMS_PER_POD) {
      throw new IOException("a pod can have at most " + MAX_CLAIMS_PER_POD + " ResourceClaims");
    }
    // Nothing is recorded yet, so a pod whose driver is not installed can still be deleted.
    List<PreparedClaim> claims = new ArrayList<>();
    for (Map.Entry<String, Boolean> name : names.entrySet()) {
      claims.add(fetch(pod, name.getKey(), name.getValue()));
      for (String driver : claims.getLast().drivers()) {
        var _ = drivers.client(driver);
      }
    }
    for (PreparedClaim claim : claims) {
      try (var _ = claimLocks.lock(claim.uid())) {
        prepare(pod.getMetadata().getUid(), claim);
      }
    }
  }

  private void prepare(String uid, PreparedClaim claim) throws IOException {
    reserve(uid, claim);
    PreparedClaim result = prepared.get(claim.uid());
    if (result == null || result.conflictsWith(claim)) {
      List<PreparedClaim.Device> devices = new ArrayList<>();
      for (String driver : claim.drivers()) {
        for (DriverDevice device : drivers.client(driver).prepare(claim.reference())) {
          devices.add(
              new PreparedClaim.Device(
                  new PreparedClaim.DeviceId(driver, device.getPool(), device.getName()),
                  device.getShareId(),
                  List.copyOf(device.getRequestsList()),
                  List.copyOf(device.getCdiIdsList())));
        }
      }
      result = claim.with(devices);
      prepared.put(claim.uid(), result);
      LOG.info(
          "claim={}/{} event=claim-prepared devices={}",
          claim.namespace(),
          claim.name(),
          claim.allocated());
    }
    save(uid, result);
  }

  private PreparedClaim fetch(Pod pod, String name, boolean mustOwn) throws IOException {
    ObjectMeta meta = pod.getMetadata();
    ResourceClaim claim;
    try {
      claim = client.resource(ResourceClaim.class).inNamespace(meta.getNamespace()).get(name);
    } catch (ApiException failure) {
      throw new IOException("fetch ResourceClaim " + name + ": " + failure.getMessage(), failure);
    }
    if (mustOwn
        && claim.getMetadata().getOwnerReferences().stream()
            .noneMatch(owner ->
                Boolean.TRUE.equals(owner.getController())
                    && meta.getUid().equals(owner.getUid()))) {
      throw new IOException(
          "ResourceClaim %s/%s was not created for pod %1$s/%s (pod is not owner)"
              .formatted(meta.getNamespace(), name, meta.getName()));
    }
    if (claim.getStatus() == null
        || claim.getStatus().getAllocation() == null
        || claim.getStatus().getReservedFor().stream()
            .noneMatch(consumer -> meta.getUid().equals(consumer.getUid()))) {
      throw new IOException(
          "pod %s (%s) is not allowed to use ResourceClaim %s (%s)"
              .formatted(meta.getName(), meta.getUid(), name, claim.getMetadata().getUid()));
    }
    return PreparedClaim.of(claim);
  }

  /** The scheduler reallocates the devices of a force-deleted pod that may still be running. */
  private void reserve(String uid, PreparedClaim claim) throws IOException {
    reservations.lock();
    try {
      PreparedClaim own = claims(uid).get(claim.name());
      if (own != null && (!own.uid().equals(claim.uid()) || own.conflictsWith(claim))) {
        throw new IOException(
            "ResourceClaim "
                + claim.name()
                + " has changed since the pod first used it: recreate the pod");
      }
      if (claimsOfOtherPods(uid).anyMatch(claim::conflictsWith)) {
        throw new IOException(
            "ResourceClaim "
                + claim.name()
                + " must wait until an earlier pod has released its devices");
      }
      if (own == null) {
        save(uid, claim);
      }
    } finally {
      reservations.unlock();
    }
  }

  /** Releases the claims of a pod whose containers have stopped for good. Idempotent. */
  public void release(String uid) throws IOException {
    Map<String, PreparedClaim> remaining;
    try {
      remaining = claims(uid);
    } catch (PodStateFiles.DamagedException damaged) {
      LOG.error("uid={} event=claims-not-unprepared", uid, damaged);
      remaining = new TreeMap<>();
    }
    for (PreparedClaim claim : List.copyOf(remaining.values())) {
      try (var _ = claimLocks.lock(claim.uid())) {
        if (claimsOfOtherPods(uid).noneMatch(other -> other.uid().equals(claim.uid()))) {
          prepared.remove(claim.uid());
          for (String driver : claim.drivers()) {
            drivers.client(driver).unprepare(claim.reference());
          }
          LOG.info("claim={}/{} event=claim-unprepared", claim.namespace(), claim.name());
        }
        remaining.remove(claim.name());
        files.write(uid, new Checkpoint(remaining));
      }
    }
    files.delete(uid);
  }

  /** Returns the CDI devices of a container, or throws if one of its claims is not prepared. */
  public List<String> cdiIds(Pod pod, Container container) throws IOException {
    Map<String, PreparedClaim> claims = claims(pod.getMetadata().getUid());
    List<String> ids = new ArrayList<>();
    for (PodClaims.Use use : PodClaims.uses(pod, container)) {
      PreparedClaim claim = claims.get(use.claim());
      if (claim == null || claim.devices() == null) {
        throw new IOException(
            "ResourceClaim " + use.claim() + " is not prepared: recreate the pod");
      }
      claim.devicesOf(use.request()).forEach(device -> ids.addAll(device.cdiIds()));
    }
    return ids;
  }

  /** Returns the recorded claims that a container uses. */
  public List<PreparedClaim> claimsOf(Pod pod, Container container) throws IOException {
    Map<String, PreparedClaim> claims = claims(pod.getMetadata().getUid());
    if (!claims.isEmpty()) {
      claims
          .keySet()
          .retainAll(PodClaims.uses(pod, container).stream().map(PodClaims.Use::claim).toList());
    }
    return List.copyOf(claims.values());
  }

  /** Returns the health of a container's devices. */
  public List<ResourceStatus> health(Pod pod, Container container) throws IOException {
    Map<String, PreparedClaim> claims = claims(pod.getMetadata().getUid());
    List<ResourceStatus> statuses = new ArrayList<>();
    for (PodClaims.Use use :
        claims.isEmpty() ? List.<PodClaims.Use>of() : PodClaims.uses(pod, container)) {
      PreparedClaim claim = claims.get(use.claim());
      if (claim == null || use.statusName().isEmpty()) {
        continue;
      }
      Map<String, ResourceHealth> byId = new TreeMap<>();
      for (PreparedClaim.Device device : claim.devicesOf(use.request())) {
        String id = device.cdiIds().isEmpty() ? device.id().toString() : device.cdiIds().getFirst();
        DeviceHealthCache.Report report = drivers.health(device.id());
        byId.putIfAbsent(id, new ResourceHealth(report.health(), report.message(), id));
      }
      if (!byId.isEmpty()) {
        statuses.add(new ResourceStatus(use.statusName(), List.copyOf(byId.values())));
      }
    }
    return statuses;
  }

  private Map<String, PreparedClaim> claims(String uid) throws IOException {
    return new TreeMap<>(files.read(uid).map(Checkpoint::claims).orElse(Map.of()));
  }

  private Stream<PreparedClaim> claimsOfOtherPods(String uid) throws IOException {
    return files.readOthers(uid).stream().flatMap(other -> other.claims.values().stream());
  }

  private void save(String uid, PreparedClaim claim) throws IOException {
    Map<String, PreparedClaim> claims = claims(uid);
    claims.put(claim.name(), claim);
    files.write(uid, new Checkpoint(claims));
  }
}
