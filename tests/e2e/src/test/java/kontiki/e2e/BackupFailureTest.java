package kontiki.e2e;

import static kontiki.e2e.fixture.Poll.within;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A cluster of {@code up} is backed up to a directory and restored, while commands are killed, a
 * hook fails, and the destination is full or damaged.
 */
@Tag("long")
class BackupFailureTest {
  private static final int KILLS = Integer.parseInt(System.getenv().getOrDefault("KILLS", "3"));
  private static final String DESTINATION = "/var/lib/destination";
  private static final String PHRASE = " --passphrase-file /var/lib/phrase";
  private static final String RESTORE = "backup restore --yes " + DESTINATION + PHRASE;

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  private Host host;
  private Cluster cluster;
  private Random random;

  @Test
  @Timeout(value = 60, unit = TimeUnit.MINUTES)
  void earlierBackupsSurviveAndARepeatSucceeds() {
    long seed = Long.parseLong(System.getenv().getOrDefault("SEED", "" + System.nanoTime()));
    testbed.step("SEED=" + seed);
    random = new Random(seed);
    host = testbed.addHost("alpha");
    host.shell("mkdir %1$s; mount -t tmpfs -o size=600m none %1$s".formatted(DESTINATION))
        .succeeds();
    cluster = new Cluster(host);
    cluster.up(host.launcher(), "--isolated");
    cluster
        .kubectl("apply -f", LocalCommands.resource("backup/writers.yaml").toString())
        .succeeds();
    cluster.kubectl("wait --for=condition=Ready --timeout=120s pod --all").succeeds();
    host.kontiki("pki issue apiserver eve --out /var/lib").succeeds();
    Duration backupTime = takeFirstBackup();
    killBackups(backupTime);
    failHook();
    fillDestination();
    rollBackToLocalSnapshot();
    killRestores();
    damageDestination();
    cluster.down();
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.1.0-de3bd7f8", "0.1.0-3c69692d", "1.0.0", "1.1.0"})
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void theFileOfAReleaseVerifiesAndRestores(String release) {
    host = testbed.addHost("alpha");
    host.write("/var/lib/phrase", "released\n");
    Path file = LocalCommands.ROOT.resolve("tests/released/" + release + "/cluster.backup");
    cluster = new Cluster(host);

    host.kontiki("backup verify" + PHRASE, file.toString()).succeeds("is intact");
    host.kontiki("backup restore --yes" + PHRASE, file.toString()).succeeds();

    host.kubectl("-n keep get secret pass -o", "go-template={{.data.key | base64decode}}")
        .succeeds("^s3cret$");
    cluster.down();
  }

  @ParameterizedTest
  @ValueSource(strings = {"1.0.0", "1.1.0"})
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void theWholeBackupOfAReleaseRestoresWithItsVolumes(String release) {
    host = testbed.addHost("alpha");
    host.write("/var/lib/phrase", "released\n");
    Path archive = LocalCommands.ROOT.resolve("tests/released/" + release + "/whole-backup.tar.gz");
    host.run("mkdir", "-p", DESTINATION).succeeds();
    host.run("tar", "xzf", archive.toString(), "-C", DESTINATION).succeeds();
    cluster = new Cluster(host);

    host.kontiki(RESTORE).succeeds();

    host.kubectl("-n keep get secret pass -o", "go-template={{.data.key | base64decode}}")
        .succeeds("^s3cret$");
    assertThat(host.shell("cat " + Host.DATA_DIR + "/nodes/kn1/volumes/*/file").output())
        .isEqualTo("kept\nkept");
    cluster.down();
  }

  private Duration takeFirstBackup() {
    testbed.step("the first backup says what it has, and what it leaves out");
    host.write("/var/lib/phrase", "correct horse battery staple\n");
    host.write("/var/lib/wrong", "another phrase\n");
    host.kontiki("backup configure /var/lib/missing" + PHRASE).fails("does not exist");

    host.kontiki("backup configure --keep 2 --schedule off " + DESTINATION + PHRASE).succeeds();
    host.kontiki("backup configure --passphrase-file /var/lib/wrong " + DESTINATION)
        .fails("wrong password");
    long start = System.nanoTime();
    host.kontiki("backup create")
        .succeeds(
            "default/counter, .* its pods were paused",
            "default/hooked, .* nothing wrote to it",
            "Left out: the data of elsewhere, .* CSI driver other.example");
    return Duration.ofNanos(System.nanoTime() - start);
  }

  /** Kills either the command alone, or with its children. Returns 0 if it had finished, else 1. */
  private int killWithin(Duration limit, String command) {
    String seconds = String.valueOf(random.nextLong(500, limit.toMillis()) / 1000.0);
    String alone = random.nextBoolean() ? "--foreground" : "--verbose";
    List<String> timeout = List.of("timeout", alone, "--signal=KILL", seconds, host.launcher());
    Result result = host.run(LocalCommands.concat(timeout, command.split(" ")));
    testbed.step("timeout %s %s: exit code %d".formatted(alone, seconds, result.exitCode()));
    assertThat(result.exitCode()).as(result.toString()).isIn(0, 137);
    return Integer.signum(result.exitCode());
  }

  private void killBackups(Duration backupTime) {
    testbed.step("a backup that is killed while a pod is paused or locked leaves neither so");
    for (String state : List.of("\"paused\":\\[\"", "default/hooked")) {
      host.run(
              "sh",
              "-c",
              "\"$0\" backup create & until grep -qs \"$1\" \"$2\"; do kill -0 $! || exit; done;"
                  + " kill -9 $!",
              host.launcher(),
              state,
              Host.DATA_DIR + "/backups/pending/kn1.json")
          .succeeds();
      assertPodsAreFree();
    }
    for (int kills = 0; kills < KILLS; ) {
      kills += killWithin(backupTime, "backup create");
      assertPodsAreFree();
      host.kontiki("backup verify").succeeds("is intact");
    }
    host.kontiki("backup create").succeeds();
  }

  private void assertPodsAreFree() {
    within(
        60, () -> assertThat(host.exists(Host.DATA_DIR + "/backups/pending/kn1.json")).isFalse());
    cluster.kubectl("exec counter -- true").succeeds();
    cluster.kubectl("exec hooked -- test ! -e /tmp/locked").succeeds();
  }

  private void failHook() {
    testbed.step("a volume whose hook fails keeps its last copy, and no complete backup expires");
    cluster.kubectl("exec hooked -- touch /tmp/fail").succeeds();
    for (int i = 0; i < 3; i++) {
      host.kontiki("backup create").fails("pre hook of pod default/hooked exited with code 1");
    }
    String list =
        host.kontiki("backup ls")
            .succeeds("default/hooked +\\S+ ago .* failed: the pre hook")
            .output();
    assertThat(list.lines().filter(line -> line.endsWith("complete")))
        .map(line -> line.endsWith("incomplete"))
        .containsExactly(false, false, true, true);
    host.kontiki("backup verify").succeeds("Has default/hooked from the earlier backup");
    host.kontiki("status").succeeds("Warning: the last backup failed .* pre hook");
    assertThat(host.kontiki("ctl problems -A").stdout())
        .contains("KontikiBackupFailed", "KontikiVolumeNotBackedUp");
    cluster.kubectl("exec hooked -- rm /tmp/fail").succeeds();
  }

  private void fillDestination() {
    testbed.step("a full destination fails a backup, and keeps the earlier ones");
    host.shell("cat /dev/zero >" + DESTINATION + "/filler").fails("No space left");
    host.kontiki("backup create").fails("no space left on device");
    assertPodsAreFree();
    host.kontiki("backup verify").succeeds("is intact");
    host.run("rm", DESTINATION + "/filler").succeeds();
    host.kontiki("backup create").succeeds();
    assertThat(host.kontiki("status").output()).doesNotContain("backup");
  }

  private void rollBackToLocalSnapshot() {
    testbed.step("a scheduled local snapshot replaces the datastore, and the volumes stay");
    cluster.kubectl("create secret generic before --from-literal=a=b").succeeds();
    host.kontiki("backup configure --snapshot-keep 1 --snapshot-schedule", "@every 1s").succeeds();
    String files = "ls " + Host.DATA_DIR + "/backups/snapshots/*";
    within(120, () -> host.shell(files).succeeds());
    host.kontiki("backup configure --snapshot-schedule off").succeeds();
    host.kontiki("backup create --snapshot").succeeds();
    String snapshot = host.shell(files).output();
    assertThat(snapshot).hasLineCount(1);
    cluster.kubectl("delete secret before").succeeds();
    host.kontiki("backup restore " + snapshot).fails("confirm the prompt, or use --yes");
    host.kontiki("backup restore --yes " + snapshot)
        .succeeds("restored the datastore", "Backups are suspended");
    cluster.kubectl("get secret before").succeeds();
    within(120, () -> cluster.kubectl("exec hooked -- cat /data/dump").succeeds("^hooked$"));
  }

  private void killRestores() {
    testbed.step("the cluster is deleted, and restores are killed");
    cluster.down();
    host.kontiki("backup restore --passphrase-file /var/lib/wrong " + DESTINATION)
        .fails("wrong password");
    long start = System.nanoTime();
    host.kontiki(RESTORE).succeeds("The cluster is restored from backup");
    Duration restoreTime = Duration.ofNanos(System.nanoTime() - start);
    assertThat(host.kontiki("status").output())
        .as("the failure before the restored backup is not reported again")
        .doesNotContain("backup failed")
        .contains("backups are suspended");
    host.kontiki("backup configure --resume").succeeds();
    assertThat(host.kontiki("status").output()).doesNotContain("backup");
    host.kontiki("pki revoke apiserver/eve").succeeds();
    assertVolumesAreComplete();
    for (int kills = 0; kills < KILLS; ) {
      cluster.down();
      kills += killWithin(restoreTime, RESTORE);
      host.kontiki(RESTORE).succeeds();
      assertVolumesAreComplete();
    }
  }

  private void assertVolumesAreComplete() {
    within(120, () -> cluster.kubectl("exec counter -- cat /tmp/found").succeeds("^complete$"));
    cluster.kubectl("exec counter -- readlink /data/link").succeeds("^/etc/hostname$");
    within(120, () -> cluster.kubectl("exec hooked -- cat /data/dump").succeeds("^hooked$"));
  }

  private void damageDestination() {
    testbed.step("damaged data fails verify and restore, and no pod gets a part of a volume");
    host.shell(
            "for file in $(find %s/nodes -size +1M); do echo damage | dd of=$file bs=1 seek=500000 conv=notrunc; done"
                .formatted(DESTINATION))
        .succeeds();
    host.kontiki("backup verify").fails("verifying .* failed");
    host.kontiki("status").succeeds("the stored backups are damaged");
    host.kontiki("backup restore -n default --as copy").fails("persistentvolumeclaims/counter");
    host.kontiki("backup start copy").succeeds();
    within(
        120, () -> cluster.kubectl("-n copy exec hooked -- cat /data/dump").succeeds("^hooked$"));
    within(
        60, () -> cluster.kubectl("-n copy describe pod counter").succeeds("is missing on node"));
    String disks = Host.DATA_DIR + "/nodes/kn1/volumes";
    assertThat(host.run("find", disks, "-name", "middle", "-o", "-name", ".restore").output())
        .as("only the original has the damaged file")
        .hasLineCount(1);

    cluster.down();
    host.kontiki(RESTORE).fails("default/counter is not restored");
    within(120, () -> cluster.kubectl("exec hooked -- cat /data/dump").succeeds("^hooked$"));
    assertThat(host.run("find", disks, "-name", "middle", "-o", "-name", "sum").output()).isEmpty();
  }
}
