package kontiki.node.setup.maintenance.backup.restore;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.node.setup.maintenance.backup.BackupContext;
import kontiki.node.setup.maintenance.backup.BackupIds;
import kontiki.node.setup.maintenance.backup.BackupPlan;
import kontiki.node.setup.maintenance.backup.ClusterApi;
import kontiki.node.setup.maintenance.backup.Manifest.VolumeCopy;
import kontiki.node.setup.maintenance.backup.restore.StoredObjects.Stored;
import kontiki.node.setup.maintenance.backup.restore.VolumeOptions.Choice;
import kontiki.node.setup.spec.ProgramName;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Decides which PVCs get the data that their nodes still keep, in place of the backup's older data.
 * Where the user could want either, it stops the restore. It changes nothing. Used once.
 */
final class KeptVolumes {
  /**
   * The PVCs that need data.
   *
   * @param isWanted selects them by name
   * @param copies their copies in the backup, by name
   * @param obstacle why they cannot get kept data, and what the user can do; empty if they can
   */
  record Query(
      String namespace,
      Predicate<String> isWanted,
      Map<String, VolumeCopy> copies,
      String obstacle) {}

  private final BackupContext context;
  private final BackupSource backup;
  private final NamespaceContent content;
  private final VolumeOptions options;
  private final Query query;

  /** Another namespace of the same name may have been another tenant's. */
  private final Set<String> ownNamespaceUids = new HashSet<>();

  KeptVolumes(
      BackupContext context,
      BackupSource backup,
      NamespaceContent content,
      VolumeOptions options,
      Query query) {
    this.context = context;
    this.backup = backup;
    this.content = content;
    this.options = options;
    this.query = query;
  }

  /**
   * Returns the data for each PVC that does not get the backup's, by the PVC's name.
   *
   * @param isResumed whether an interrupted run may have taken some of the selected volumes
   */
  SortedMap<String, KeptData> choose(boolean isResumed) throws IOException {
    SortedMap<String, KeptData> chosen = new TreeMap<>();
    if (options.choice() == Choice.BACKUP && options.volumes().isEmpty()) {
      return chosen;
    }
    List<KeptData> all = list();
    for (String volume : options.volumes()) {
      Optional<KeptData> found =
          all.stream().filter(each -> each.volume().equals(volume)).findAny();
      if (found.isEmpty() && !isResumed) {
        throw new IOException(
            "no node keeps a volume %s of what is to be restored: see '%s ctl claims --deleted -A'"
                .formatted(volume, ProgramName.NAME));
      } else if (found.isPresent() && chosen.put(found.get().claim(), found.get()) != null) {
        throw new IOException("--volume names two volumes of the PVC " + found.get().claim());
      }
    }
    SortedMap<String, List<KeptData>> newer = new TreeMap<>();
    all.stream()
        .filter(data -> !chosen.containsKey(data.claim()) && isNewer(data))
        .forEach(data -> newer.computeIfAbsent(data.claim(), _ -> new ArrayList<>()).add(data));
    List<KeptData> unclear = new ArrayList<>();
    for (List<KeptData> candidates : newer.values()) {
      KeptData last = candidates.getLast();
      switch (options.choice()) {
        case BACKUP -> {}
        case KEPT -> lastOwn(candidates).ifPresent(data -> chosen.put(data.claim(), data));
        case NEWEST, UNDECIDED -> {
          if (candidates.size() == 1 && isClearlyWanted(last)) {
            chosen.put(last.claim(), last);
          } else {
            unclear.addAll(candidates);
          }
        }
      }
    }
    if (!query.obstacle().isEmpty()) {
      unclear.addAll(chosen.values());
    }
    if (!unclear.isEmpty()) {
      throw undecided(unclear);
    }
    return chosen;
  }

  /** Lists retained PVs, and then deleted volumes, oldest first. */
  private List<KeptData> list() throws IOException {
    var released = new ReleasedPvs(context, query.namespace(), query.isWanted());
    boolean needsAll = options.choice() != Choice.BACKUP;
    if (needsAll) {
      released.awaitDeletions();
    }
    JsonObject list = context.api().get("/deletedvolumes/v1");
    if (needsAll && !list.strings("failedNodes").isEmpty()) {
      throw new IOException(
          "nothing was changed, because these nodes do not respond, and may keep newer data than the backup: %s. Start or remove them, or use --backup-volumes"
              .formatted(String.join(", ", list.strings("failedNodes"))));
    } else if (needsAll && list.bool("truncated")) {
      throw new IOException(
          "nothing was changed, because the nodes keep too many volumes to list them: purge some,"
              + " or use --backup-volumes");
    }
    ownNamespaceUids.add(content.namespace().stringOrEmpty("metadata", "uid"));
    context
        .api()
        .find(ClusterApi.NAMESPACES, query.namespace())
        .ifPresent(current -> ownNamespaceUids.add(current.stringOrEmpty("metadata", "uid")));
    return Stream.concat(
            released.retained().stream()
                .filter(pv -> !BackupPlan.handleOf(pv).isEmpty())
                .map(KeptData::ofRetained)
                .filter(
                    data -> saved(data).isPresent() || query.copies().containsKey(data.claim())),
            list.objects("items").stream()
                .filter(item -> !item.has("replaces"))
                .filter(item ->
                    item.stringOrEmpty("pvc", "metadata", "namespace").equals(query.namespace()))
                .map(KeptData::ofDeleted)
                .filter(data -> query.isWanted().test(data.claim()))
                .sorted(Comparator.comparing(KeptData::deleted)))
        .toList();
  }

  /** Returns the PVC of that name in the backup. */
  private Optional<Stored> saved(KeptData data) {
    return content.objects().stream()
        .filter(stored ->
            stored.resource().equals(NamespaceContent.PVCS) && stored.name().equals(data.claim()))
        .findFirst();
  }

  /** Returns whether it is the same volume that the backup has for its PVC. */
  private boolean isOriginal(KeptData data) {
    VolumeCopy copy = query.copies().get(data.claim());
    return (copy != null && copy.handle().equals(data.volume()))
        || saved(data)
            .filter(pvc -> BackupPlan.handleOf(content.pvOf(pvc)).equals(data.volume()))
            .isPresent();
  }

  private boolean isNewer(KeptData data) {
    VolumeCopy copy = query.copies().get(data.claim());
    if (isOriginal(data)) {
      return true;
    } else if (data.isRetainedPv()) {
      // A PV from before the backup was released by an earlier PVC of that name.
      return !content.pvs().containsKey(data.volume());
    } else if (!(backup instanceof BackupSource.Whole)
        || (copy == null && options.choice() == Choice.KEPT)) {
      return true;
    }
    Instant saved = copy == null ? BackupIds.time(backup.id()) : copy.time();
    return !Instant.parse(data.deleted()).isBefore(saved);
  }

  private boolean isOwn(KeptData data) {
    return data.isRetainedPv()
        ? isOriginal(data)
        : ownNamespaceUids.contains(data.item().stringOrEmpty("namespaceUid"));
  }

  /** A later PVC of the same name may be an empty one that a StatefulSet has created. */
  private boolean isClearlyWanted(KeptData data) {
    return options.choice() == Choice.NEWEST
        && isOwn(data)
        && (isOriginal(data) || !query.copies().containsKey(data.claim()));
  }

  private Optional<KeptData> lastOwn(List<KeptData> candidates) {
    candidates.stream()
        .filter(data -> !isOwn(data))
        .forEach(data ->
            context
                .progress()
                .accept(
                    "not using %s: it may be another tenant's. --volume selects it."
                        .formatted(data)));
    return candidates.reversed().stream().filter(this::isOwn).findFirst();
  }

  private IOException undecided(List<KeptData> unclear) {
    String ways =
        unclear.stream().allMatch(this::isOwn)
            ? "Use --kept-volumes for the newest data, --volume VOLUME for one of these"
            : "Some is of another namespace or PV. Use --kept-volumes for the newest data of the"
                + " original ones, --volume VOLUME for one of these";
    return new IOException(
        "nothing was changed, because nodes keep newer data than backup %s for these PVCs: %s. %s, or --backup-volumes for the backup's data"
            .formatted(
                backup.id(),
                unclear.stream().map(KeptData::toString).collect(Collectors.joining(", ")),
                query.obstacle().isEmpty() ? ways : query.obstacle()));
  }
}
