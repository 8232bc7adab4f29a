package kontiki.node.setup.maintenance.backup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import kontiki.base.cli.DataLoss.Item;
import kontiki.base.cli.DataLoss.LastBackup;
import kontiki.node.setup.host.system.ErrorText;
import kontiki.node.setup.maintenance.backup.BackupRepository.Entry;
import kontiki.node.setup.maintenance.backup.Manifest.VolumeCopy;
import kontiki.node.setup.spec.ProgramName;

/**
 * Deletes backups, and then the nodes' data that no other backup needs. Only control planes delete,
 * so workers need no right to. The caller keeps backups from running.
 */
public record BackupCleaner(BackupRepository repository, Consumer<String> progress) {
  /** Shows the operator what would be lost, and throws unless the operator accepts it. */
  public interface Confirmation {
    void confirm(List<Item> lost, LastBackup remaining) throws IOException;
  }

  BackupCatalog expire(
      BackupCatalog catalog, BackupSettings.Schedule keep, Set<String> discarded, String newest) {
    return delete(catalog, catalog.expired(keep, discarded), newest);
  }

  /**
   * Deletes the backups that the operator has named.
   *
   * @param force whether they may have the last good copy of a volume
   * @return the errors
   */
  public List<String> remove(
      List<String> ids, Set<String> discarded, boolean force, Confirmation confirmation)
      throws IOException {
    repository.unlock();
    BackupCatalog catalog = repository.catalog(repository.list(), Set.of());
    for (String id : ids) {
      if (catalog.entries().stream().noneMatch(entry -> entry.id().equals(id))) {
        throw repository.noSuchBackup(id);
      }
    }
    List<Entry> named =
        catalog.entries().stream().filter(entry -> ids.contains(entry.id())).toList();
    if (!force && !catalog.isReadable()) {
      throw new IOException(
          "nothing was deleted, because it is unknown what would be lost; add --force to go on: "
              + catalog.errors().getFirst());
    }
    List<VolumeCopy> lastCopies = catalog.lostWith(named, discarded);
    List<String> lost = lastCopies.stream().map(VolumeCopy::claim).distinct().toList();
    if (!force && !lost.isEmpty()) {
      throw new IOException(
          "nothing was deleted, because that would lose the newest good copy of %s: take a backup first, or add --force"
              .formatted(ErrorText.oneLine(String.join(", ", lost))));
    }
    List<Item> items = new ArrayList<>();
    named.forEach(entry -> items.add(new Item("backup " + entry.id(), entry.bytes())));
    lastCopies.forEach(copy -> items.add(lastCopy(copy)));
    confirmation.confirm(items, newest(catalog.without(named).entries()));
    BackupCatalog unread =
        new BackupCatalog(catalog.entries(), catalog.manifests(), catalog.snapshots(), List.of());
    return delete(unread, named, catalog.entries().getLast().id()).errors();
  }

  /**
   * Lets the last copies of volumes expire that the newest backup has only retained.
   *
   * @param isSelected whether a PVC is meant, given as NAMESPACE/NAME
   */
  public void discard(Predicate<String> isSelected, BackupStatus status, Confirmation confirmation)
      throws IOException {
    Manifest newest = repository.manifest(repository.find(null));
    Map<String, VolumeCopy> copies = new TreeMap<>();
    newest.retained().stream()
        .filter(copy -> isSelected.test(copy.claim()))
        .forEach(copy -> copies.put(copy.handle(), copy));
    newest.volumes().forEach(copy -> copies.remove(copy.handle()));
    if (copies.isEmpty()) {
      throw new IOException(
          "the newest backup keeps no copy of such a deleted volume: see '%s backup ls'"
              .formatted(ProgramName.NAME));
    }
    confirmation.confirm(
        copies.values().stream().map(BackupCleaner::lastCopy).toList(),
        new LastBackup.Taken(BackupIds.time(newest.id())));
    status.discard(copies.keySet());
    copies.values().forEach(copy -> progress.accept("later backups will not have " + copy.claim()));
  }

  private static Item lastCopy(VolumeCopy copy) {
    return new Item("the newest good copy of PVC " + copy.claim(), copy.details().bytes());
  }

  private static LastBackup newest(List<Entry> remaining) {
    return remaining.isEmpty()
        ? new LastBackup.Absent("none would be left")
        : new LastBackup.Taken(BackupIds.time(remaining.getLast().id()));
  }

  /** Returns what remains, with any errors. */
  private BackupCatalog delete(BackupCatalog catalog, List<Entry> entries, String newest) {
    List<String> errors = new ArrayList<>(catalog.errors());
    BackupCatalog remaining = catalog;
    try {
      repository.forget(entries);
      entries.forEach(entry -> progress.accept("deleted backup " + entry.id()));
      remaining = catalog.without(entries);
    } catch (IOException failed) {
      errors.add("old backups are not deleted: " + ErrorText.of(failed));
    }
    for (String node : remaining.snapshots().keySet()) {
      try {
        repository.forget(node, remaining.unusedSnapshots(node, newest));
      } catch (IOException failed) {
        errors.add("old backups of node " + node + " are not deleted: " + ErrorText.of(failed));
      }
    }
    return new BackupCatalog(
        remaining.entries(), remaining.manifests(), remaining.snapshots(), errors);
  }
}
