package kontiki.node.setup.maintenance.backup.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import kontiki.node.setup.maintenance.backup.FakeRestic;
import kontiki.node.setup.maintenance.backup.Manifest;
import kontiki.node.setup.maintenance.backup.Manifest.Consistency;
import kontiki.node.setup.maintenance.backup.Manifest.VolumeCopy;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.Json;

/**
 * What is known to be true of the stored backups. It reads the storage directly, and checks the
 * promises about completeness and expiry.
 */
final class BackupModel {
  static final String LOCATION = "s3:https://storage/backups";
  private static final Set<Consistency> CONSISTENT =
      Set.of(Consistency.UNCHANGED, Consistency.PAUSED, Consistency.HOOKS);

  /**
   * A volume when a backup began.
   *
   * @param mayBeTorn whether its pod or the settings have turned pausing off
   */
  record VolumeState(String claim, String identity, long a, long b, boolean mayBeTorn) {}

  /**
   * A stored backup.
   *
   * @param files what each copy has, by handle and then by name
   * @param isConfirmed if not, it is listed as incomplete, and nothing is promised about its data
   */
  record Stored(
      Manifest manifest,
      SortedMap<String, JsonObject> datastore,
      Map<String, Map<String, String>> files,
      boolean isConfirmed) {
    boolean isComplete() {
      return isConfirmed && manifest.failures().isEmpty();
    }
  }

  /** The cluster when a backup began, with its volumes by handle. */
  record Start(Map<String, VolumeState> volumes, SortedMap<String, JsonObject> datastore) {}

  /** By the content of the backup's {@code store.db}. */
  private final Map<String, Start> starts = new HashMap<>();

  /** By the ID of the snapshot in the cluster's repository. */
  private final Map<String, Stored> known = new LinkedHashMap<>();

  /** The newest good and the newest consistent copy of each volume. */
  private final Map<String, VolumeCopy> newest = new TreeMap<>();

  private final Map<String, Map<String, String>> filesOfCopies = new HashMap<>();
  private final Set<String> lostSnapshots = new HashSet<>();
  private final FakeRestic restic;

  BackupModel(FakeRestic restic) {
    this.restic = restic;
  }

  FakeRestic.Repository cluster() {
    return restic.repositories().get(LOCATION + "/cluster");
  }

  FakeRestic.Repository repositoryOf(String node) {
    return restic.repositories().get(LOCATION + "/nodes/" + node);
  }

  /** Returns the backups that exist now, oldest first. */
  List<Stored> backups() {
    return distinct(
        cluster().snapshots().keySet().stream().map(known::get).filter(Objects::nonNull));
  }

  /** Returns the backups that were observed after {@link #observedCount} had this value. */
  List<Stored> observedSince(int index) {
    return known.values().stream().skip(index).toList();
  }

  int observedCount() {
    return known.size();
  }

  /** Sorts backups. Of two with one ID, the confirmed one counts. */
  static List<Stored> distinct(Stream<Stored> backups) {
    SortedMap<String, Stored> byId = new TreeMap<>();
    backups.forEach(backup ->
        byId.merge(
            backup.manifest().id(), backup, (old, later) -> old.isConfirmed() ? old : later));
    return List.copyOf(byId.values());
  }

  List<String> ids() {
    return backups().stream().map(backup -> backup.manifest().id()).toList();
  }

  private FakeRestic.Snapshot snapshotOf(VolumeCopy copy) {
    FakeRestic.Repository repository = repositoryOf(copy.node());
    return repository == null ? null : repository.find(copy.snapshot());
  }

  boolean isRestorable(VolumeCopy copy) {
    return snapshotOf(copy) != null
        && repositoryOf(copy.node()).isIntact(snapshotOf(copy), copy.handle());
  }

  /** Returns what a backup that begins now stores as its datastore. */
  String begin(Start start) {
    String content = "datastore " + starts.size();
    starts.put(content, start);
    return content;
  }

  /** Checks the backups that have been stored since the last call. */
  void observe(Set<String> alive) {
    for (var entry : cluster().snapshots().entrySet()) {
      if (!known.containsKey(entry.getKey())) {
        known.put(entry.getKey(), observe(entry.getValue(), alive));
      }
    }
  }

  private Stored observe(FakeRestic.Snapshot snapshot, Set<String> alive) {
    Start start = starts.get(snapshot.items().get("store.db").text());
    String json = snapshot.items().get("manifest.json").text();
    Manifest manifest = Json.read(json.getBytes(StandardCharsets.UTF_8), Manifest.class);
    boolean isConfirmed = !snapshot.tags().contains("unconfirmed");
    Stored stored = new Stored(manifest, start.datastore(), new HashMap<>(), isConfirmed);
    manifest.allCopies().forEach(copy -> observe(stored, copy, start.volumes().get(copy.handle())));
    if (manifest.failures().isEmpty()) {
      Set<String> lacking = new TreeSet<>(start.volumes().keySet());
      lacking.retainAll(alive);
      freshCopies(manifest).forEach(copy -> lacking.remove(copy.handle()));
      assertThat(lacking).as("volumes that the complete backup %s lacks", manifest.id()).isEmpty();
    }
    return stored;
  }

  static Stream<VolumeCopy> freshCopies(Manifest manifest) {
    return manifest.volumes().stream().filter(copy -> copy.backup().equals(manifest.id()));
  }

  /** The state is null for a volume that was created during the backup. */
  private void observe(Stored stored, VolumeCopy copy, VolumeState state) {
    Map<String, String> files =
        filesOfCopies.computeIfAbsent(copy.snapshot() + copy.handle(), _ -> new TreeMap<>());
    stored.files().putIfAbsent(copy.handle(), files);
    if (!copy.backup().equals(stored.manifest().id()) || snapshotOf(copy) == null) {
      return;
    }
    snapshotOf(copy)
        .items()
        .subMap(copy.handle() + "/", copy.handle() + "0")
        .forEach(
            (path, item) -> files.put(path.substring(copy.handle().length() + 1), item.text()));
    assertThat(files).as("the files of %s", copy).containsKeys("static", "a", "b");
    boolean isConsistent = CONSISTENT.contains(copy.consistency());
    if (isConsistent) {
      // A volume that was restored from a torn copy is torn until its next transaction.
      boolean isAsBefore = state != null && files.get("a").equals("" + state.a());
      assertThat(files.get("b"))
          .as("the second counter of %s", copy)
          .isEqualTo(isAsBefore ? "" + state.b() : files.get("a"));
      promise(stored, copy.handle() + " consistent", copy);
    }
    if (state != null) {
      assertThat(files.get("static")).isEqualTo(state.identity());
      assertThat(Math.min(Long.parseLong(files.get("a")), Long.parseLong(files.get("b"))))
          .as("the age of %s", copy)
          .isGreaterThanOrEqualTo(Math.min(state.a(), state.b()));
      assertThat(isConsistent || state.mayBeTorn() || !copy.isGood())
          .as("%s is called good", copy)
          .isTrue();
    }
    if (copy.isGood()) {
      promise(stored, copy.handle() + " good", copy);
    } else {
      assertThat(stored.manifest().failures()).as("the failures with %s", copy).isNotEmpty();
    }
  }

  private void promise(Stored stored, String key, VolumeCopy copy) {
    if (stored.isConfirmed()) {
      newest.merge(
          key, copy, (old, added) -> old.backup().compareTo(added.backup()) > 0 ? old : added);
    }
  }

  /** Returns null if the volume has none. */
  VolumeCopy newestGood(String handle) {
    return newest.get(handle + " good");
  }

  /** The operator has given these copies up, or the storage has lost them. */
  void release(Predicate<VolumeCopy> isReleased) {
    newest.values().removeIf(isReleased);
  }

  void loseRepository(String node) {
    FakeRestic.Repository lost = restic.repositories().remove(LOCATION + "/nodes/" + node);
    if (lost != null) {
      lostSnapshots.addAll(lost.snapshots().keySet());
      release(copy -> copy.node().equals(node));
    }
  }

  boolean isReferenced(VolumeCopy copy) {
    return backups().stream()
        .filter(Stored::isConfirmed)
        .flatMap(backup -> backup.manifest().allCopies())
        .anyMatch(
            each -> each.handle().equals(copy.handle()) && each.snapshot().equals(copy.snapshot()));
  }

  /** Checks what must hold at all times. */
  void checkStorage() {
    Set<String> referenced = new HashSet<>();
    for (Stored backup : backups().stream().filter(Stored::isConfirmed).toList()) {
      backup
          .manifest()
          .allCopies()
          .forEach(copy -> {
            referenced.add(copy.snapshot() + copy.handle());
            if (snapshotOf(copy) == null && !lostSnapshots.contains(copy.snapshot())) {
              throw new AssertionError("backup " + backup.manifest().id() + " has lost " + copy);
            }
          });
    }
    for (VolumeCopy copy : newest.values()) {
      if (!referenced.contains(copy.snapshot() + copy.handle())) {
        throw new AssertionError("the newest good or consistent copy was deleted: " + copy);
      }
    }
  }

  /** Checks the storage after a backup whose cleanup has succeeded. */
  void checkCleanup(int keep) {
    assertThat(backups().size()).as("the number of backups").isLessThanOrEqualTo(2 * keep);
    Set<String> needed = new HashSet<>();
    for (Stored backup : backups()) {
      backup.manifest().allCopies().forEach(copy -> needed.add(copy.snapshot()));
      backup.manifest().hosts().forEach(host -> needed.add(host.snapshot()));
    }
    String last = "backup=" + ids().getLast();
    for (String node : backups().getLast().manifest().nodes()) {
      repositoryOf(node)
          .snapshots()
          .forEach((id, snapshot) -> {
            if (!needed.contains(id) && snapshot.tags().getFirst().compareTo(last) <= 0) {
              throw new AssertionError("no backup needs snapshot " + id + " of " + node);
            }
          });
    }
  }
}
