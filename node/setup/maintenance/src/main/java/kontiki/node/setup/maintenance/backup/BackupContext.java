package kontiki.node.setup.maintenance.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import kontiki.node.setup.host.system.Host;
import kontiki.node.setup.spec.ClusterDataDirLayout;

/**
 * What a control plane's part of a backup or a restore acts on.
 *
 * @param progress gets lines for the operator, from any thread
 */
public record BackupContext(
    Host host,
    ClusterApi api,
    NodeChannel nodes,
    ClusterDataDirLayout layout,
    Consumer<String> progress) {

  /** Opens the cluster's own destination, with the cache that this host keeps for it. */
  public BackupRepository open(BackupSettings settings) throws IOException {
    return new BackupRepository(
        new Restic.Access(host, settings.requireDestination(), cache(), progress),
        settings.passphrase(),
        false);
  }

  /** Like {@link #open}, for a caller that stores or deletes backups. */
  public BackupRepository openForWriting(BackupSettings settings, BackupLease lease)
      throws IOException {
    BackupRepository repository = open(settings);
    repository.allowWrites(lease);
    return repository;
  }

  private Path cache() {
    return layout.backups().resolve("cache");
  }

  public BackupSettingsSecret settings() {
    return new BackupSettingsSecret(host, layout, api);
  }

  public BackupStatus status() {
    return new BackupStatus(api);
  }
}
