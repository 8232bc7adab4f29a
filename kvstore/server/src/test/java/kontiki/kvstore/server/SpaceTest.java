package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.AlarmMember;
import kontiki.kvstore.api.pb.AlarmRequest;
import kontiki.kvstore.api.pb.AlarmType;
import kontiki.kvstore.api.pb.AuthGrpc;
import kontiki.kvstore.api.pb.AuthRoleAddRequest;
import kontiki.kvstore.api.pb.CompactionRequest;
import kontiki.kvstore.api.pb.DefragmentRequest;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests an exceeded quota and a full disk. */
class SpaceTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("k");
  private static final ByteString LARGE = incompressible(100_000);

  @TempDir Path directory;

  @Test
  @Tag("long")
  void exceededQuotaBlocksPutsOnAllMembersUntilSpaceIsFreed()
      throws IOException, InterruptedException {
    try (TestCluster cluster = new TestCluster(directory, 3).with(TestLimits.withQuota(4 << 20))) {
      cluster.startAll();
      try (KvClient one = cluster.client(1);
          KvClient two = cluster.client(2)) {
        one.leaseGrant(60, 7);
        assertThat(error(() -> fill(one))).isEqualTo(EtcdError.NO_SPACE.message());
        assertThat(alarms(one)).contains(AlarmType.NOSPACE);
        TestCluster.await("the alarm on the other members", () -> !alarms(two).isEmpty());
        assertThat(error(() -> two.put(KEY, KEY))).isEqualTo(EtcdError.NO_SPACE.message());
        assertThat(error(() -> two.leaseGrant(60, 8))).isEqualTo(EtcdError.NO_SPACE.message());
        assertThat(two.range(KeyRange.single("k")).getCount()).isEqualTo(1);
        assertThat(two.status().getErrorsList()).anyMatch(e -> e.contains("alarm:NOSPACE"));
        assertThat(cluster.get(2, "/health"))
            .isEqualTo("503 {\"health\":\"false\",\"reason\":\"ALARM NOSPACE\"}");
        two.delete(DeleteRangeRequest.newBuilder().setKey(KEY).build());
        one.leaseRevoke(7);
      }
      cluster.stop(1);
      cluster.start(1);
      cluster.awaitReady(1);
      try (KvClient one = cluster.client(1)) {
        assertThat(error(() -> one.put(KEY, KEY))).isEqualTo(EtcdError.NO_SPACE.message());
        one.compact(
            CompactionRequest.newBuilder()
                .setRevision(one.status().getHeader().getRevision())
                .setPhysical(true)
                .build());
      }
      for (int member = 1; member <= 3; member++) {
        try (KvClient client = cluster.client(member)) {
          client.maintenance().defragment(DefragmentRequest.getDefaultInstance());
          assertThat(client.status().getDbSize()).isLessThan(1 << 20);
        }
      }
      try (KvClient one = cluster.client(1)) {
        disarm(one);
        one.put(KEY, KEY);
        assertThat(alarms(one)).isEmpty();
        assertThat(cluster.get(1, "/health")).startsWith("200 ");
      }
    }
  }

  /** etcd's own alarm test uses a quota of thirteen pages. */
  @Test
  void tinyQuotaStillAcceptsSmallWrites() throws IOException, InterruptedException {
    ByteString page = ByteString.copyFrom(LARGE.toByteArray(), 0, 4096);
    try (TestCluster cluster =
        new TestCluster(directory, 1).with(TestLimits.withQuota(13 * 4096))) {
      cluster.startAll();
      try (KvClient client = cluster.client(1)) {
        TestCluster.await(
            "the alarm",
            () -> error(() -> client.put(KEY, page)).equals(EtcdError.NO_SPACE.message()));
        long revision = client.status().getHeader().getRevision();
        assertThat(revision).isGreaterThan(3);
        client.compact(
            CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
        client.maintenance().defragment(DefragmentRequest.getDefaultInstance());
        disarm(client);
        client.put(KEY, KEY);
        assertThat(alarms(client)).isEmpty();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void alarmForAFullDiskEndsWhenTheSpaceIsBack(boolean restarts) throws Exception {
    try (SmallDisk disk = SmallDisk.mount(directory.resolve("disk"), 64);
        TestCluster cluster = TestCluster.started(disk.path(), 1)) {
      Path filler;
      try (KvClient client = cluster.client(1)) {
        client.put(KEY, KEY);
        String metric = "kontiki_datastore_alarm_active{type=\"%s\"} %d";
        assertThat(cluster.get(1, "/metrics").lines()).contains(metric.formatted("NOSPACE", 0));
        filler = disk.fill(4 << 20);
        TestCluster.await("the alarm", () -> alarms(client).contains(AlarmType.NOSPACE));
        assertThat(cluster.get(1, "/metrics").lines())
            .contains(metric.formatted("NOSPACE", 1), metric.formatted("CORRUPT", 0));
        assertThat(error(() -> client.put(KEY, LARGE))).isEqualTo(EtcdError.NO_SPACE.message());
        assertThat(client.range(KeyRange.single("k")).getKvs(0).getValue()).isEqualTo(KEY);
        client.delete(DeleteRangeRequest.newBuilder().setKey(KEY).build());
      }
      if (restarts) {
        cluster.stop(1);
      }
      Files.delete(filler);
      if (restarts) {
        cluster.startAll();
      }
      try (KvClient client = cluster.client(1)) {
        TestCluster.await("the alarm to end", () -> alarms(client).isEmpty());
        assertThat(error(() -> client.put(KEY, LARGE))).isEqualTo("none");
      }
    }
  }

  @Test
  void alarmFromAClientStaysAcrossARestart() throws Exception {
    try (TestCluster cluster = TestCluster.started(directory, 1)) {
      Path marker = cluster.dataDirectory(1).resolve("member/lasting-alarm");
      try (KvClient client = cluster.client(1)) {
        var alarm = AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.ACTIVATE);
        alarm.setAlarm(AlarmType.NOSPACE).setMemberID(cluster.server(1).role().self());
        var _ = client.maintenance().alarm(alarm.build());
        TestCluster.await("the marker", () -> Files.exists(marker));
      }
      cluster.stop(1);
      cluster.startAll();
      try (KvClient client = cluster.client(1)) {
        // A defragmentation ends with a measurement of the disk.
        var _ = client.maintenance().defragment(DefragmentRequest.getDefaultInstance());
        assertThat(error(() -> client.put(KEY, KEY))).isEqualTo(EtcdError.NO_SPACE.message());
        client.delete(DeleteRangeRequest.newBuilder().setKey(KEY).build());
        assertThat(alarms(client)).containsExactly(AlarmType.NOSPACE);
        disarm(client);
        TestCluster.await("the marker to go", () -> !Files.exists(marker));
      }
    }
  }

  @Tag("long")
  @Test
  void fullDiskStopsMemberWithoutDataLoss() throws Exception {
    try (SmallDisk disk = SmallDisk.mount(directory.resolve("disk"), 64);
        ProcessCluster cluster = new ProcessCluster(directory, disk.path(), 1)) {
      cluster.startAll();
      cluster.awaitServing();
      int acknowledged = 0;
      Path filler;
      try (KvClient client = cluster.client(cluster.runningMembers(), Duration.ofSeconds(3))) {
        client.put(KEY, KEY);
        filler = disk.fill(0);
        // As in etcd, roles can be added during the alarm, until the log runs out of space.
        var auth = AuthGrpc.newBlockingStub(client.channel());
        var role = AuthRoleAddRequest.newBuilder();
        while (error(() -> auth.roleAdd(role.setName(role.getName() + "r".repeat(10_000)).build()))
            .equals("none")) {
          acknowledged++;
        }
      }
      assertThat(acknowledged).isPositive();
      cluster.awaitExit(1);
      assertThat(Files.readString(cluster.log(1)))
          .contains("error: the store cannot continue")
          .contains("No space left on device")
          .contains("free some space");
      Files.delete(filler);
      cluster.start(1);
      cluster.awaitServing();
      try (KvClient client = cluster.client(cluster.runningMembers(), Duration.ofSeconds(3))) {
        assertThat(client.range(KeyRange.single("k")).getCount()).isEqualTo(1);
        TestCluster.await("a put", () -> error(() -> client.put(KEY, LARGE)).equals("none"));
      }
    }
  }

  @Tag("long")
  @Test
  void servesPutsDuringDefragmentation() throws Exception {
    try (TestCluster cluster = TestCluster.started(directory, 1);
        KvClient client = cluster.client(1)) {
      for (int i = 0; i < 4; i++) {
        fill(client);
      }
      long begin = System.nanoTime();
      FutureTask<Long> defragmentation =
          new FutureTask<>(() -> {
            client.maintenance().defragment(DefragmentRequest.getDefaultInstance());
            return System.nanoTime();
          });
      Thread.ofVirtual().start(defragmentation);
      List<Interval> puts = new ArrayList<>();
      while (!defragmentation.isDone()) {
        long putBegin = System.nanoTime();
        client.put(KEY, KEY);
        puts.add(new Interval(putBegin, System.nanoTime()));
      }
      long end = defragmentation.get();
      // If defragmentation blocked puts, one put would last from its first half to its end.
      long middle = begin + (end - begin) / 2;
      assertThat(puts).anyMatch(put -> put.begin > middle && put.end < end);
    }
  }

  private record Interval(long begin, long end) {}

  private static ByteString incompressible(int size) {
    byte[] bytes = new byte[size];
    new SplittableRandom(1).nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }

  private static @Nullable Void fill(KvClient client) {
    for (int i = 0; i < 100; i++) {
      client.put(KEY, LARGE);
    }
    return null;
  }

  private static String error(Callable<?> call) {
    try {
      var _ = call.call();
      return "none";
    } catch (StatusRuntimeException e) {
      return String.valueOf(e.getStatus().getDescription());
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  private static List<AlarmType> alarms(KvClient client) {
    return client.maintenance().alarm(AlarmRequest.getDefaultInstance()).getAlarmsList().stream()
        .map(AlarmMember::getAlarm)
        .toList();
  }

  private static void disarm(KvClient client) {
    for (AlarmMember alarm :
        client.maintenance().alarm(AlarmRequest.getDefaultInstance()).getAlarmsList()) {
      client
          .maintenance()
          .alarm(
              AlarmRequest.newBuilder()
                  .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                  .setAlarm(alarm.getAlarm())
                  .setMemberID(alarm.getMemberID())
                  .build());
    }
  }
}
