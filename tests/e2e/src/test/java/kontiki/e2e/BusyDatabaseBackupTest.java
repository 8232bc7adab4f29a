package kontiki.e2e;

import static kontiki.e2e.fixture.Poll.within;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.DetachedCommand;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * PostgreSQL and LMDB are backed up while they write, and each copy is restored and checked. {@code
 * ROUNDS} repeats that, and {@code SCALE} is the size of pgbench's tables.
 */
@Tag("long")
class BusyDatabaseBackupTest {
  private static final int ROUNDS = Integer.parseInt(System.getenv().getOrDefault("ROUNDS", "1"));
  private static final int SCALE = Integer.parseInt(System.getenv().getOrDefault("SCALE", "10"));
  private static final Duration TIMEOUT = Duration.ofMinutes(20);

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  private Host host;
  private Cluster cluster;

  @Test
  @Timeout(value = 3, unit = TimeUnit.HOURS)
  void xfs() throws IOException {
    eachCopyIsConsistent("xfs");
  }

  @Test
  @Timeout(value = 3, unit = TimeUnit.HOURS)
  void ext4() throws IOException {
    eachCopyIsConsistent("ext4");
  }

  private void eachCopyIsConsistent(String fileSystem) throws IOException {
    host = testbed.addHost("alpha");
    String disks = Host.DATA_DIR + "/nodes/kn1/volumes";
    host.shell(
            "mkdir -p %1$s; truncate -s %2$dM /var/lib/disk; mkfs.%3$s -q /var/lib/disk; mount /var/lib/disk %1$s"
                .formatted(disks, 6000 + 60 * SCALE, fileSystem))
        .succeeds();
    cluster = new Cluster(host);
    cluster.up(host.launcher(), "--isolated", "--nodes=1");
    startDatabases();
    host.shell("mkdir /var/lib/backups; echo a-passphrase >/var/lib/phrase").succeeds();
    host.kontiki(
            "backup configure /var/lib/backups --schedule off --keep 1 --max-pause 1m"
                + " --passphrase-file /var/lib/phrase")
        .succeeds();
    for (int round = 0; round < ROUNDS; round++) {
      List<String> saved =
          kontiki("backup create").lines().filter(line -> line.contains("saved shop/")).toList();
      saved.forEach(line -> testbed.step(fileSystem + ": " + line));
      assertThat(saved).hasSize(2).allMatch(line -> line.contains("its pods were paused"));
      checkCopy();
    }
    cluster.kubectl("-n shop get events").succeeds("PausedForBackup");
    assertThat(cluster.kubectl("-n shop get events").output()).doesNotContain("Killing");
  }

  private void startDatabases() throws IOException {
    String image = testbed.directory().resolve("postgres.tar").toString();
    String name = "docker.io/local/postgres:latest";
    LocalCommands.run(
            LocalCommands.ROOT + "/tests/tools/installing/image",
            name,
            image,
            "postgresql-15",
            "python3-lmdb")
        .succeeds();
    host.kontiki("image load", image).succeeds();
    String postgres = Files.readString(LocalCommands.resource("backup/postgres.yaml"));
    host.write(
        "/var/lib/db.yaml",
        postgres.replace("replicas: 2", "replicas: 1").replace("=32MB", "=1GB"));
    cluster.kubectl("create namespace shop").succeeds();
    cluster
        .kubectl(
            "-n shop apply -f /var/lib/db.yaml -f",
            LocalCommands.resource("backup/lmdb.yaml").toString())
        .succeeds();
    within(300, () -> cluster.kubectl("-n shop exec db-0 -- pg_isready").succeeds());
    inDatabase("shop", "pgbench --initialize --quiet --init-steps=dtGp --scale=" + SCALE);
    new DetachedCommand(
        host,
        "pgbench",
        cluster.kubectlCommand("-n shop exec db-0 -- pgbench -n -c 4 -R 200 -T 20000"));
    within(
        60,
        () ->
            cluster
                .kubectl("-n shop exec db-0 -- psql -Atc", "table pgbench_history limit 1")
                .succeeds("\\d"));
  }

  /** With data checksums, reading a damaged page is an error, and pg_amcheck reads them all. */
  private void checkCopy() {
    kontiki("backup restore -n shop --as copy");
    kontiki("backup start copy");
    within(120, () -> cluster.kubectl("-n copy logs lmdb-0").succeeds("^consistent after [1-9]"));
    within(900, () -> cluster.kubectl("-n copy exec db-0 -- pg_isready").succeeds());
    inDatabase("copy", "pg_amcheck --install-missing --heapallindexed postgres");
    assertThat(inDatabase("copy", "psql -Atc", WholeBackupTest.BALANCES_AGREE)).isEqualTo("1");
    cluster.kubectl("-n copy delete statefulset,pvc --all").succeeds();
    for (String claim : List.of("data-db-0", "data-lmdb-0")) {
      within(120, () -> host.kontiki("ctl claims -n copy --yes --purge " + claim).succeeds());
    }
    cluster.kubectl("delete namespace copy").succeeds();
  }

  private String kontiki(String line) {
    return host.run(TIMEOUT, "", LocalCommands.concat(List.of(host.launcher()), line.split(" ")))
        .output();
  }

  private String inDatabase(String namespace, String line, String... more) {
    List<String> command = cluster.kubectlCommand("-n " + namespace + " exec db-0 -- " + line);
    return host.run(TIMEOUT, "", LocalCommands.concat(command, more)).output();
  }
}
