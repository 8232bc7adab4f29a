package kontiki.node.setup.maintenance.backup;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.node.setup.host.system.ErrorText;
import kontiki.node.setup.maintenance.backup.Manifest.HostCopy;
import kontiki.node.setup.maintenance.backup.Manifest.VolumeCopy;

/**
 * Decides what a backup claims to have, from what the nodes report. A node is trusted only about
 * its own volumes. A volume without a new good copy gets its last one. Pure; used once.
 */
final class ManifestBuilder {
  private static final Pattern SNAPSHOT_ID = Pattern.compile("[0-9a-f]{8,64}");

  private final String id;
  private final Instant time;
  private final BackupPlan plan;
  private final BackupScope scope;
  private final Set<String> deleted;
  private final Map<String, VolumeCopy> fresh = new TreeMap<>();
  private final Map<String, HostCopy> hosts = new TreeMap<>();
  private final Map<String, String> errors = new HashMap<>();
  private final Set<String> failures = new LinkedHashSet<>();
  private final List<String> omitted = new ArrayList<>();
  private final Map<String, String> unsaved = new TreeMap<>();
  private final Set<String> nodes = new HashSet<>();

  /**
   * @param deleted the planned volumes that no longer exist, which a backup may therefore lack
   */
  ManifestBuilder(
      String id, Instant time, BackupPlan plan, BackupScope scope, Set<String> deleted) {
    this.scope = scope;
    this.id = id;
    this.time = time;
    this.plan = plan;
    this.deleted = deleted;
    plan.omitted().forEach(this::omit);
    if (!scope.isAll()) {
      omitted.add("the latest data of the volumes other than those of " + scope);
    }
  }

  /** Goes on reporting the failures of the volumes that this backup does not try again. */
  void inheritProblems(Manifest previous) {
    for (BackupPlan.Planned volume : plan.volumes().values()) {
      String problem = previous.unsaved().get(volume.claim());
      if (problem != null && !scope.includesClaim(volume.claim())) {
        unsaved.put(volume.claim(), problem);
      }
    }
  }

  /** Names something that the backup leaves out by design. */
  void omit(String claim, String reason) {
    omitted.add("the data of " + claim + ", which " + reason);
    unsaved.put(claim, "left out: it " + reason);
  }

  /** Makes the backup incomplete. */
  void addFailure(String failure) {
    failures.add(failure);
  }

  void failVolume(String handle, String cause) {
    BackupPlan.Planned volume = Objects.requireNonNull(plan.volumes().get(handle));
    fail(List.of(volume), volume.claim(), cause);
  }

  private void fail(List<BackupPlan.Planned> volumes, String subject, String cause) {
    volumes.forEach(volume -> errors.putIfAbsent(volume.handle(), cause));
    if (!volumes.stream().allMatch(each -> deleted.contains(each.handle()))) {
      failures.add(subject + ": " + cause);
    }
  }

  void addNode(String node, NodeChannel.Outcome outcome) {
    nodes.add(node);
    List<BackupPlan.Planned> own =
        plan.volumes().values().stream()
            .filter(volume -> volume.node().equals(node) && scope.includesClaim(volume.claim()))
            .toList();
    switch (outcome) {
      case NodeChannel.Done(var result) -> addResult(node, result);
      case NodeChannel.Failed(var cause) when own.isEmpty() ->
          omitted.add("the settings of node " + node + ", which has no volumes: " + cause);
      case NodeChannel.Failed(var cause) -> fail(own, "the volumes of node " + node, cause);
    }
  }

  private void addResult(String node, NodeTask.Result result) {
    for (NodeTask.Failure failure : result.failures()) {
      String cause = ErrorText.oneLine(failure.cause());
      if (failure.handle() == null) {
        addFailure("the settings of node " + node + ": " + cause);
      } else if (plan.volumes().get(failure.handle()) instanceof BackupPlan.Planned volume
          && volume.node().equals(node)) {
        failVolume(volume.handle(), cause);
      }
    }
    for (VolumeCopy copy : result.volumes()) {
      BackupPlan.Planned volume = plan.volumes().get(copy.handle());

      if (volume != null
          && volume.node().equals(node)
          && SNAPSHOT_ID.matcher(copy.snapshot()).matches()) {
        var details =
            new Manifest.Details(
                time.getEpochSecond(),
                Math.max(0, copy.details().bytes()),
                volume.capacity(),
                !errors.containsKey(volume.handle()),
                volume.isEphemeral(),
                Math.max(0, copy.details().entries()),
                volume.hostPath());
        fresh.put(
            volume.handle(),
            new VolumeCopy(
                volume.handle(),
                volume.claim(),
                node,
                copy.snapshot(),
                id,
                copy.consistency(),
                details));
      }
    }
    if (SNAPSHOT_ID.matcher(result.hostSnapshot()).matches()) {
      hosts.put(node, new HostCopy(node, result.hostSnapshot()));
    }
  }

  /**
   * @param earlierHosts those of the newest backup
   * @param password returns that of a node's repository
   */
  Manifest build(CopyHistory earlier, List<HostCopy> earlierHosts, UnaryOperator<String> password) {
    CopyHistory history = earlier.with(fresh.values());
    Map<String, VolumeCopy> volumes = new TreeMap<>();
    for (BackupPlan.Planned volume : plan.volumes().values()) {
      Optional<VolumeCopy> best = history.best(volume.handle());
      best.ifPresent(copy -> volumes.put(volume.handle(), copy.withClaim(volume.claim())));
      if (!scope.includesClaim(volume.claim())) {
        if (best.isEmpty() && volume.hasData()) {
          unsaved.putIfAbsent(
              volume.claim(), "left out: the last backup was only of other volumes");
        }
      } else if (best.filter(copy -> copy.isGood() && copy.backup().equals(id)).isEmpty()) {
        explainMissing(volume, best.isPresent());
      }
    }
    List<VolumeCopy> retained =
        history.protectedCopies().stream()
            .filter(copy -> Stream.ofNullable(volumes.get(copy.handle())).noneMatch(copy::isSameAs))
            .toList();
    earlierHosts.stream()
        .filter(host -> !scope.isAll() || nodes.contains(host.node()))
        .forEach(host -> hosts.putIfAbsent(host.node(), host));
    Map<String, String> passwords = new TreeMap<>();
    Stream.concat(
            hosts.keySet().stream(),
            Stream.concat(volumes.values().stream(), retained.stream()).map(VolumeCopy::node))
        .forEach(node -> passwords.computeIfAbsent(node, password));
    return new Manifest(
        Manifest.FORMAT,
        id,
        passwords,
        List.copyOf(hosts.values()),
        List.copyOf(volumes.values()),
        omitted,
        List.copyOf(failures),
        retained,
        unsaved);
  }

  /** A volume that no pod has used yet has no directory, and needs no copy. */
  private void explainMissing(BackupPlan.Planned volume, boolean hasCopy) {
    String handle = volume.handle();
    if (deleted.contains(handle)) {
      omitted.add("the latest data of " + volume.claim() + ", which was deleted during the backup");
      return;
    }
    if (!errors.containsKey(handle) && (volume.hasData() || hasCopy)) {
      failVolume(handle, "node " + volume.node() + " did not save it");
    }
    if (errors.containsKey(handle)) {
      unsaved.put(volume.claim(), "failed: " + errors.get(handle));
    }
  }
}
