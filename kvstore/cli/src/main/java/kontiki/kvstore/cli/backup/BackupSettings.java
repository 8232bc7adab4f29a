package kontiki.kvstore.cli.backup;

import java.time.Duration;

/**
 * The settings of a backup run.
 *
 * @param once whether to exit once the changes made before the start are recorded
 * @param baseEvery the snapshot age at which a new snapshot is taken
 * @param baseBytes the size of the changes at which a new snapshot is taken
 * @param keep the number of snapshots to keep, with their changes
 */
record BackupSettings(boolean once, Duration baseEvery, long baseBytes, int keep) {}
