package kontiki.node.setup.maintenance.backup;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.node.setup.maintenance.backup.BackupRepository.Entry;
import kontiki.node.setup.maintenance.backup.Manifest.VolumeCopy;
import kontiki.node.setup.spec.ProgramName;

/**
 * What a destination holds, and the decisions about what to delete there. Pure.
 *
 * @param entries the backups, oldest first
 * @param manifests by backup ID; an unreadable one is absent
 * @param snapshots by node; those of a repository that cannot be listed are absent
 * @param errors why something is absent
 */
public record BackupCatalog(
    List<Entry> entries,
    SortedMap<String, Manifest> manifests,
    SortedMap<String, List<Restic.Snapshot>> snapshots,
    List<String> errors) {

  /** Returns the manifests that later backups may rely on, oldest first. */
  List<Manifest> confirmed() {
    return confirmedAmong(entries).toList();
  }

  private Stream<Manifest> confirmedAmong(List<Entry> backups) {
    return backups.stream()
        .filter(Entry::isConfirmed)
        .flatMap(entry -> Stream.ofNullable(manifests.get(entry.id())));
  }

  /** Leaves out the copies whose snapshots are known to be gone. */
  public CopyHistory history(Set<String> discarded) {
    Map<String, Predicate<String>> stored = new HashMap<>();
    snapshots.forEach((node, list) -> stored.put(node, isAmong(list)));
    return new CopyHistory(
        confirmedAmong(entries)
            .flatMap(Manifest::allCopies)
            .filter(copy -> stored.getOrDefault(copy.node(), _ -> true).test(copy.snapshot())),
        discarded);
  }

  /** restic 0.14 reports only the first digits of a new snapshot's ID. */
  private static Predicate<String> isAmong(List<Restic.Snapshot> snapshots) {
    TreeSet<String> ids = new TreeSet<>();
    snapshots.forEach(snapshot -> ids.add(snapshot.id()));
    return prefix -> Objects.requireNonNullElse(ids.ceiling(prefix), "").startsWith(prefix);
  }

  /**
   * Returns the backups that expire. These stay: the newest, the newest complete ones, those of the
   * tiers, those that cannot be read, and any that is the last to have a protected copy. A backup
   * of some volumes takes the place of no other, and stays until enough full ones have followed it.
   */
  public List<Entry> expired(BackupSettings.Schedule schedule, Set<String> discarded) {
    int keep = schedule.keep();
    List<Entry> full = entries.reversed().stream().filter(entry -> entry.scope().isAll()).toList();
    List<Entry> complete = full.stream().filter(Entry::isComplete).toList();
    Set<String> ofTiers = schedule.tiers().select(complete.stream().map(Entry::id).toList());
    Set<Entry> kept = new HashSet<>();
    Set<String> ids = new HashSet<>();
    full.stream().filter(entry -> ids.add(entry.id())).limit(keep).forEach(kept::add);
    complete.stream().limit(keep).forEach(kept::add);
    complete.stream().filter(entry -> ofTiers.contains(entry.id())).forEach(kept::add);
    String oldest = complete.size() < keep ? "" : complete.get(keep - 1).id();
    entries.stream()
        .filter(entry -> !entry.scope().isAll() && entry.id().compareTo(oldest) > 0)
        .forEach(kept::add);
    entries.stream().filter(entry -> !manifests.containsKey(entry.id())).forEach(kept::add);
    List<Entry> expired = new ArrayList<>(entries);
    expired.removeAll(kept);
    Set<String> atRisk = new HashSet<>();
    lostWith(expired, discarded).forEach(copy -> atRisk.add(identity(copy)));
    for (Entry entry : List.copyOf(expired.reversed())) {
      if (atRisk.removeAll(identities(List.of(entry)))) {
        expired.remove(entry);
      }
    }
    return expired;
  }

  /** Returns the protected copies that only these backups have. */
  public List<VolumeCopy> lostWith(List<Entry> deleted, Set<String> discarded) {
    if (deleted.isEmpty()) {
      return List.of();
    }
    Set<String> remaining = identities(without(deleted).entries);
    return history(discarded).protectedCopies().stream()
        .filter(copy -> !remaining.contains(identity(copy)))
        .toList();
  }

  private Set<String> identities(List<Entry> backups) {
    return confirmedAmong(backups)
        .flatMap(Manifest::allCopies)
        .map(BackupCatalog::identity)
        .collect(Collectors.toSet());
  }

  private static String identity(VolumeCopy copy) {
    return copy.handle() + " " + copy.snapshot();
  }

  BackupCatalog without(List<Entry> deleted) {
    List<Entry> remaining = new ArrayList<>(entries);
    remaining.removeAll(deleted);
    SortedMap<String, Manifest> readable = new TreeMap<>(manifests);
    readable.keySet().retainAll(remaining.stream().map(Entry::id).collect(Collectors.toSet()));
    return new BackupCatalog(remaining, readable, snapshots, errors);
  }

  boolean isReadable() {
    return entries.stream().allMatch(entry -> manifests.containsKey(entry.id()));
  }

  private Set<String> neededSnapshots(String node) {
    Set<String> needed = new TreeSet<>();
    manifests.values().forEach(manifest -> needed.addAll(manifest.snapshotsOf(node)));
    return needed;
  }

  /**
   * Returns the snapshots of a node that no backup needs; none if a manifest is unreadable.
   *
   * @param newestBackup the snapshots of later backups stay, because those may still be running
   */
  List<String> unusedSnapshots(String node, String newestBackup) {
    if (!isReadable()) {
      return List.of();
    }
    Set<String> needed = neededSnapshots(node);
    return snapshots.getOrDefault(node, List.of()).stream()
        .filter(snapshot -> {
          // A snapshot without the tag is not ours.
          String backup = snapshot.tag(BackupRepository.BACKUP_TAG);
          return !backup.isEmpty() && backup.compareTo(newestBackup) <= 0;
        })
        .map(Restic.Snapshot::id)
        .filter(id -> needed.stream().noneMatch(id::startsWith))
        .toList();
  }

  /** Names the backups that cannot restore all their volumes, because snapshots are gone. */
  List<String> missingData() {
    List<String> missing = new ArrayList<>();
    snapshots.forEach((node, list) -> {
      Predicate<String> isStored = isAmong(list);
      List<String> ids =
          confirmedAmong(entries)
              .filter(manifest ->
                  manifest.volumes().stream()
                      .anyMatch(
                          copy -> copy.node().equals(node) && !isStored.test(copy.snapshot())))
              .map(Manifest::id)
              .toList();
      if (!ids.isEmpty()) {
        missing.add(
            "the repository of node %s has lost data of these backups, which '%s backup rm' deletes: %s"
                .formatted(node, ProgramName.NAME, String.join(" ", ids)));
      }
    });
    return missing;
  }
}
