package kontiki.node.setup.maintenance.backup;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import kontiki.node.setup.maintenance.backup.Manifest.Consistency;
import kontiki.node.setup.maintenance.backup.Manifest.VolumeCopy;

/**
 * The newest copies of each volume in the stored backups, and which of them must never expire: the
 * newest good one and the newest consistent one, or else the newest of all. That also holds for
 * deleted volumes, unless they were ephemeral or the operator has discarded them. Immutable.
 */
public final class CopyHistory {
  /** Each list is sorted, with the newest first. */
  private final SortedMap<String, List<VolumeCopy>> byHandle = new TreeMap<>();

  private final Set<String> discarded;

  /**
   * @param copies in any order; of two entries for one copy, the later has its PVC's current name
   * @param discarded the handles of the deleted volumes whose copies may expire
   */
  public CopyHistory(Stream<VolumeCopy> copies, Set<String> discarded) {
    this.discarded = discarded;
    copies.forEachOrdered(copy -> {
      List<VolumeCopy> known = byHandle.computeIfAbsent(copy.handle(), _ -> new ArrayList<>());
      known.removeIf(copy::isSameAs);
      known.add(copy);
    });
    byHandle.values().forEach(all -> all.sort(Comparator.comparing(VolumeCopy::backup).reversed()));
  }

  CopyHistory with(Collection<VolumeCopy> more) {
    return new CopyHistory(
        Stream.concat(byHandle.values().stream().flatMap(List::stream), more.stream()), discarded);
  }

  /** Returns the copy to restore: the newest good one, or else the newest. */
  public Optional<VolumeCopy> best(String handle) {
    return newest(handle, VolumeCopy::isGood).or(() -> newest(handle, _ -> true));
  }

  private Optional<VolumeCopy> newest(String handle, Predicate<VolumeCopy> kind) {
    return byHandle.getOrDefault(handle, List.of()).stream().filter(kind).findFirst();
  }

  public Set<String> handles() {
    return byHandle.keySet();
  }

  /** Returns the copies that must not expire. */
  List<VolumeCopy> protectedCopies() {
    List<VolumeCopy> copies = new ArrayList<>();
    for (String handle : handles()) {
      VolumeCopy best = best(handle).orElseThrow();
      if (!discarded.contains(handle) && !best.details().isEphemeral()) {
        copies.add(best);
        newest(handle, copy -> copy.consistency() != Consistency.LIVE)
            .filter(consistent -> !consistent.isSameAs(best))
            .ifPresent(copies::add);
      }
    }
    return copies;
  }
}
