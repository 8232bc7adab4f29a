package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import kontiki.e2e.datastore.ManualDatastore;
import kontiki.e2e.fixture.DetachedCommand;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Testbed;
import kontiki.e2e.support.Manual;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Follows each procedure of docs/etcd/recovery.md with the commands on that page. */
@Tag("long")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class DatastoreRecoveryTest {
  private static final String REVISION = "kontiki kv get key -w json | jq .header.revision";

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  private Host host;
  private ManualDatastore store;

  @BeforeEach
  void createCertificates() {
    host = testbed.addHost("store");
    store = new ManualDatastore(host);
  }

  /** Moves the manual's directories to where the host has files of its own. */
  private static String commands(String text) {
    return Manual.codeBlock("etcd/recovery.md", "sh", text)
        .replace(" /backup", " /var/lib/backup")
        .replace(" /tmp/try", " /var/lib/try");
  }

  @Test
  void restoreACluster() {
    store.startAll("");
    store.run("kontiki kv put key saved").succeeds();
    store.run(commands("snapshot save")).succeeds();
    store.run("kontiki kv put key later").succeeds();
    store.stopAll();
    for (int member = 1; member <= 3; member++) {
      restore(member, "backup.db", "");
      store.start(member, "--data-dir /var/lib/m%d-new".formatted(member));
    }
    store.awaitHealthy();
    assertAllHave("key", "saved");
    assertThat(Long.parseLong(store.run(REVISION).output())).isGreaterThan(1_000_000_000);
  }

  @Test
  void pointInTimeRecovery() {
    store.startAll("");
    String[] backupAndVerify = commands("kv backup --dir").lines().toArray(String[]::new);
    DetachedCommand backup = store.startScript("backup", "exec " + backupAndVerify[0]);
    backup.await(60, () -> store.run("kontiki kv backup list /var/lib/backup").succeeds());
    store.run("kontiki kv put /config/key wanted").succeeds();
    String revision = store.run(REVISION).output();
    store.run("kontiki kv del /config/key").succeeds();
    backup.await(60, () -> store.run(commands("backup changes")).succeeds("/config/key"));
    store.run(backupAndVerify[1]).succeeds();

    String restoreAndStart =
        commands("--to-time")
            .replaceFirst("--to-time \\S+", "--to-revision " + revision)
            .replace("kontiki etcd", "exec kontiki etcd");
    store.startScript("try", restoreAndStart).awaitOutput(120, "ready to serve");
    DetachedCommand mirror = store.startScript("mirror", commands("make-mirror"));
    mirror.await(60, () -> assertAllHave("/config/key", "wanted"));
  }

  @Test
  void lostQuorum() {
    store.startAll("");
    store.run("kontiki kv put key kept").succeeds();
    assertAllHave("key", "kept");
    for (int member = 1; member <= 3; member++) {
      store.kill(member);
    }
    store.start(1, "--force-new-cluster").awaitOutput(120, "ready to serve");
    assertThat(store.run("kontiki kv member list").output().lines()).hasSize(1);
    store.kill(1);
    store.start(1, "").awaitOutput(120, "ready to serve");
    String cluster = "m1=https://10.0.0.1:2380";
    for (int member = 2; member <= 3; member++) {
      String url = "https://10.0.0.%d:2380".formatted(member);
      cluster += ",m%d=%s".formatted(member, url);
      host.run("rm", "-r", "/var/lib/m" + member).succeeds();
      String add = "kontiki kv member add m%d --peer-urls=%s".formatted(member, url);
      store.run(add).succeeds();
      store.start(member, "--initial-cluster-state existing --initial-cluster " + cluster);
      store.awaitHealthy();
    }
    assertAllHave("key", "kept");
  }

  @Test
  void exceededQuota() {
    store.startAll("--quota-backend-bytes 8000000");
    fill();
    store.run("kontiki kv del --prefix /old/").succeeds();
    store.run(commands("alarm disarm")).succeeds();
    store.run("kontiki kv alarm list").lacks(".");
    store.run("kontiki kv put key value").succeeds();
  }

  @Test
  void fullDisks() {
    for (int member = 1; member <= 3; member++) {
      host.shell("d=/var/lib/m%d; mkdir $d; mount -t tmpfs -o size=256m none $d".formatted(member))
          .succeeds();
    }
    store.startAll("");
    store.run("kontiki kv put /old/1 value; kontiki kv put /old/2 value").succeeds();
    host.shell("for n in 1 2 3; do fallocate -l 228m /var/lib/m$n/other; done").succeeds();
    Poll.within(60, () -> store.run("kontiki kv put key value").fails("database space exceeded"));
    store.run(commands("--keys-only")).succeeds("^1$");
    host.shell("rm /var/lib/m?/other").succeeds();
    Poll.within(60, () -> store.run("kontiki kv put key value").succeeds());
  }

  @Test
  void damagedFile() {
    store.startAll("");
    store.run("kontiki kv put key kept").succeeds();
    String id = store.id(1);
    store.kill(1);
    host.shell("echo damaged >/var/lib/m1/member/db/CURRENT").succeeds();
    store.start(1, "").awaitExit(120).fails("CURRENT");
    replaceFirstMember(id);
    assertAllHave("key", "kept");
  }

  @Test
  void divergedMember() {
    store.startAll("");
    store.run(commands("snapshot save")).succeeds();
    // Two snapshots of the same revision have different values.
    for (String value : new String[] {"wrong", "right"}) {
      restoreAll("backup.db", "backup.db", "");
      store.run("kontiki kv put key " + value).succeeds();
      store.run(commands("snapshot save").replace("backup.db", value + ".db")).succeeds();
    }
    // The check at the start would keep the member from serving, and this test needs the alarm.
    restoreAll("wrong.db", "right.db", "--feature-gates InitialCorruptCheck=false");
    String id = store.id(1);
    store.run("kontiki kv compaction $(" + REVISION + ")").succeeds();
    String alarm =
        "memberID:" + Long.toUnsignedString(Long.parseUnsignedLong(id, 16)) + " alarm:CORRUPT";
    Poll.within(120, () -> store.run("kontiki kv alarm list").succeeds(alarm));
    store.run("kontiki kv put key value").fails("corrupt");

    store.kill(1);
    store.start(1, "--data-dir /var/lib/m1-new").awaitExit(120).fails("differs from the other");
    replaceFirstMember(id);
    store.run("kontiki kv alarm disarm").succeeds();
    store.awaitHealthy();
    assertAllHave("key", "right");
    store.run("kontiki kv put key value").succeeds();
  }

  private void restoreAll(String firstSnapshot, String otherSnapshots, String flags) {
    store.stopAll();
    host.shell("rm -rf /var/lib/m?-new").succeeds();
    for (int member = 1; member <= 3; member++) {
      restore(member, member == 1 ? firstSnapshot : otherSnapshots, "--keep-revision");
      store.start(member, flags + " --data-dir /var/lib/m%d-new".formatted(member));
    }
    store.awaitHealthy();
  }

  private void restore(int member, String snapshot, String flags) {
    String restore =
        commands("m1-new")
            .replace("backup.db", snapshot + " " + flags)
            .replace("--name m1", "--name m" + member)
            .replace("m1-new", "m%d-new".formatted(member))
            .replace("-urls https://10.0.0.1", "-urls https://10.0.0." + member);
    store.run(restore).succeeds();
  }

  private void replaceFirstMember(String id) {
    String commands = Manual.codeBlock("etcd/members.md", "sh", "member add m1");
    store.run(commands.replace(" ID", " " + id)).succeeds();
    host.run("rm", "-r", "/var/lib/m1").succeeds();
    store.start(1, "--initial-cluster-state existing").awaitOutput(120, "ready to serve");
  }

  private void fill() {
    String put = "head -c 1000000 /dev/urandom | kontiki kv put /old/$n";
    store.run("for n in $(seq 50); do " + put + "; done").fails("database space exceeded");
  }

  private void assertAllHave(String key, String value) {
    Poll.within(
        60,
        () -> {
          for (int member = 1; member <= 3; member++) {
            assertThat(store.localValue(member, key)).as("member %d", member).isEqualTo(value);
          }
        });
  }
}
