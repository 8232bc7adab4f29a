package kontiki.node.setup.maintenance.backup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import kontiki.node.setup.host.system.ErrorText;
import kontiki.node.setup.maintenance.backup.BackupRepository.Entry;
import kontiki.node.setup.maintenance.backup.Manifest.VolumeCopy;
import kontiki.node.setup.spec.ProgramName;

/**
 * Deletes backups, and then the nodes' data that no other backup needs. Only control planes delete,
 * so workers need no right to. The caller keeps backups from running.
 */
public record BackupCleaner(BackupRepository repository, Consumer<String> progress) {
  BackupCatalog expire(BackupCatalog catalog, int keep, Set<String> discarded, String newest) {
    return delete(catalog, catalog.expired(keep, discarded), newest);
  }

  /**
   * Deletes the backups that the operator has named.
   *
   * @param force whether they may have the last good copy of a volume
   * @return the errors
   */
  public List<String> remove(List<String> ids, Set<String> discarded, boolean force)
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
    List<String> lost =
        catalog.lostWith(named, discarded).stream().map(VolumeCopy::claim).distinct().toList();
    if (!force && !lost.isEmpty()) {
      throw new IOException(
          "nothing was deleted, because that would lose the newest good copy of %s: take a backup first, or add --force"
              .formatted(ErrorText.oneLine(String.join(", ", lost))));
    }
    BackupCatalog unread =
        new BackupCatalog(catalog.entries(), catalog.manifests(), catalog.snapshots(), List.of());
    return delete(unread, named, catalog.entries().getLast().id()).errors();
  }

  /**
   * Lets the last copies of volumes expire that the newest backup has only retained.
   *
   * @param scope a namespace, NAMESPACE/PVC, or empty for all
   */
  public void discard(String scope, BackupStatus status) throws IOException {
    Manifest newest = repository.manifest(repository.find(null));
    Map<String, String> claims = new TreeMap<>();
    newest.retained().stream()
        .filter(copy ->
            scope.isEmpty()
                || scope.equals(copy.claim())
                || scope.equals(BackupPlan.namespaceOf(copy.claim())))
        .forEach(copy -> claims.put(copy.handle(), copy.claim()));
    newest.volumes().forEach(copy -> claims.remove(copy.handle()));
    if (claims.isEmpty()) {
      throw new IOException(
          "the newest backup keeps no copy of such a deleted volume: see '%s backup ls'"
              .formatted(ProgramName.NAME));
    }
    status.discard(claims.keySet());
    claims.values().forEach(claim -> progress.accept("later backups will not have " + claim));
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
