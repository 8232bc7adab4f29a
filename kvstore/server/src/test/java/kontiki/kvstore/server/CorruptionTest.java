package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.AlarmMember;
import kontiki.kvstore.api.pb.AlarmRequest;
import kontiki.kvstore.api.pb.AlarmType;
import kontiki.kvstore.api.pb.CompactionRequest;
import kontiki.kvstore.api.pb.MemberAddRequest;
import kontiki.kvstore.api.pb.MemberRemoveRequest;
import kontiki.kvstore.mvcc.Cursor;
import kontiki.kvstore.mvcc.EngineView;
import kontiki.kvstore.mvcc.Table;
import kontiki.kvstore.mvcc.WriteSet;
import kontiki.kvstore.mvcc.rocks.RocksEngine;
import kontiki.kvstore.mvcc.rocks.RocksSettings;
import kontiki.kvstore.server.corruption.CorruptionCheck;
import kontiki.kvstore.server.corruption.MemberHashComparison;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a member with a divergent value in otherwise intact files is detected and identified.
 */
@Tag("long")
class CorruptionTest {
  private static final int KEYS = 30;
  private static final String GOOD = "value-17";
  private static final String BAD = "value-71";

  @TempDir Path directory;

  @Test
  void alarmIdentifiesMemberAndIsDisarmedAfterReplacement()
      throws IOException, InterruptedException {
    Assumptions.assumeTrue(Etcdctl.isInstalled(), "etcdctl is not installed (etcd-client)");
    try (TestCluster cluster =
        startCluster(new CorruptionCheck.Settings(false, shortInterval(), disabled()))) {
      agree(cluster);
      int bad = cluster.leader() % 3 + 1;
      long id = cluster.server(bad).role().self();
      cluster.stop(bad);
      corruptValue(cluster, bad, Table.HISTORY, GOOD, BAD);
      cluster.start(bad);
      cluster.awaitReady(bad);
      int good = bad % 3 + 1;
      Etcdctl etcdctl = new Etcdctl(cluster.endpoint(good).toString(), cluster.pki());
      try (KvClient client = cluster.client(good)) {
        TestCluster.await("the alarm", () -> !alarms(client).isEmpty());
        assertThat(etcdctl.run("alarm", "list"))
            .isEqualTo("memberID:" + Long.toUnsignedString(id) + " alarm:CORRUPT");
        assertThatThrownBy(() -> client.put(key(1), key(1)))
            .isInstanceOf(StatusRuntimeException.class)
            .hasMessageContaining(EtcdError.CORRUPT.message());
        assertThat(client.range(KeyRange.prefix("k/")).getCount()).isEqualTo(KEYS);

        replace(cluster, client, bad, id);
        assertThat(etcdctl.run("alarm", "disarm")).contains("alarm:CORRUPT");
        client.put(key(1), key(1));
        agree(cluster);
        assertThat(alarms(client)).isEmpty();
      }
    }
  }

  @Test
  void comparesTheIndexAsWellAsTheHistory() throws IOException, InterruptedException {
    try (TestCluster cluster =
        startCluster(new CorruptionCheck.Settings(false, disabled(), shortInterval()))) {
      int bad = cluster.leader() % 3 + 1;
      long id = cluster.server(bad).role().self();
      cluster.stop(bad);
      // Each index entry has the version 1, followed by the lease 0.
      corruptValue(cluster, bad, Table.LATEST, "\1\0", "\2\0");
      cluster.start(bad);
      cluster.awaitReady(bad);
      try (KvClient client = cluster.client(bad)) {
        // The check runs only after a compaction.
        client.compact(CompactionRequest.newBuilder().setRevision(KEYS).build());
        TestCluster.await("the alarm", () -> !alarms(client).isEmpty());
        assertThat(alarms(client))
            .containsExactly(
                AlarmMember.newBuilder().setMemberID(id).setAlarm(AlarmType.CORRUPT).build());
      }
    }
  }

  @Test
  void memberWithDivergentDataDoesNotStart() throws IOException, InterruptedException {
    try (TestCluster cluster =
        startCluster(new CorruptionCheck.Settings(true, disabled(), disabled()))) {
      cluster.stop(2);
      corruptValue(cluster, 2, Table.HISTORY, GOOD, BAD);
      assertThatThrownBy(() -> cluster.start(2))
          .isInstanceOf(EtcdMemberStartException.class)
          .hasMessageContaining("this member's data differs from the other members'")
          .hasMessageContaining("kontiki kv member remove");
      corruptValue(cluster, 2, Table.HISTORY, BAD, GOOD);
      cluster.start(2);
      cluster.awaitReady(2);
    }
  }

  private static Duration shortInterval() {
    return Duration.ofMillis(200);
  }

  private static Duration disabled() {
    return Duration.ZERO;
  }

  /** Starts three members that have all flushed the same keys to disk. */
  private TestCluster startCluster(CorruptionCheck.Settings settings)
      throws IOException, InterruptedException {
    TestCluster cluster = new TestCluster(directory, 3).with(settings);
    cluster.startAll();
    try (KvClient client = cluster.client(1)) {
      for (int i = 0; i < KEYS; i++) {
        client.put(key(i), ByteString.copyFromUtf8("value-%02d".formatted(i)));
      }
    }
    long revision = cluster.server(1).node().store().state().revision();
    TestCluster.await(
        "the same revision on all members",
        () ->
            cluster.running().stream()
                .allMatch(m -> cluster.server(m).node().store().state().revision() >= revision));
    return cluster;
  }

  private static void agree(TestCluster cluster) throws InterruptedException {
    MemberHashComparison comparison = cluster.server(cluster.leader()).corruption().compare();
    assertThat(comparison.isComplete()).isTrue();
    assertThat(comparison.corruptMembers()).isEmpty();
  }

  /** Changes a single value in one table of a stopped member. */
  private static void corruptValue(
      TestCluster cluster, int member, Table table, String from, String to) {
    Path data = cluster.dataDirectory(member).resolve("member/db");
    try (RocksEngine engine = RocksEngine.open(data, RocksSettings.TINY)) {
      WriteSet writes = new WriteSet();
      try (EngineView view = engine.view();
          Cursor cursor = view.cursor(table, new byte[0], null)) {
        for (; cursor.valid(); cursor.next()) {
          String value = new String(cursor.value(), StandardCharsets.ISO_8859_1);
          if (value.contains(from)) {
            byte[] changed = value.replace(from, to).getBytes(StandardCharsets.ISO_8859_1);
            writes.put(table, cursor.key(), changed);
          }
        }
      }
      assertThat(writes.isEmpty()).isFalse();
      engine.write(writes);
      engine.flush();
    }
  }

  private static void replace(TestCluster cluster, KvClient client, int member, long id)
      throws IOException, InterruptedException {
    var removed = client.cluster().memberRemove(MemberRemoveRequest.newBuilder().setID(id).build());
    assertThat(removed.getMembersCount()).isEqualTo(2);
    assertThat(cluster.awaitFault(member)).hasMessageContaining("was removed from the cluster");
    cluster.stop(member);
    cluster.wipe(member);
    var added =
        client
            .cluster()
            .memberAdd(MemberAddRequest.newBuilder().addPeerURLs(cluster.peerUrl(member)).build());
    assertThat(added.getMembersCount()).isEqualTo(3);
    cluster.join(member);
    cluster.awaitReady(member);
  }

  private static List<AlarmMember> alarms(KvClient client) {
    return client.maintenance().alarm(AlarmRequest.getDefaultInstance()).getAlarmsList();
  }

  private static ByteString key(int number) {
    return ByteString.copyFromUtf8("k/" + number);
  }
}
