package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Election;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Lease;
import io.etcd.jetcd.Lock;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.election.CampaignResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import io.grpc.netty.GrpcSslContexts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import kontiki.pki.transport.TlsIdentity;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the third-party jetcd client against three members over mutual TLS. */
class JetcdTest {
  private static final int TIMEOUT_SECONDS = 60;

  @TempDir static Path directory;
  private static TestCluster cluster;
  private static Client client;

  @BeforeAll
  static void start() throws IOException, InterruptedException {
    cluster = TestCluster.started(directory, 3);
    TlsIdentity identity = cluster.clientIdentity();
    List<URI> endpoints = List.of(cluster.endpoint(1), cluster.endpoint(2), cluster.endpoint(3));
    client =
        Client.builder()
            .endpoints(endpoints)
            .sslContext(
                GrpcSslContexts.forClient()
                    .keyManager(identity.keyManager())
                    .trustManager(identity.trustManager())
                    .build())
            .build();
  }

  @AfterAll
  static void stop() {
    client.close();
    cluster.close();
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, StandardCharsets.UTF_8);
  }

  private static <T> T await(CompletableFuture<T> response) throws Exception {
    return response.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  @Test
  void keysAndTransactions() throws Exception {
    KV kv = client.getKVClient();
    await(kv.put(bytes("k/1"), bytes("a")));
    var second = await(kv.put(bytes("k/1"), bytes("b"), PutOption.builder().withPrevKV().build()));
    assertThat(second.getPrevKv().getValue()).isEqualTo(bytes("a"));
    await(kv.put(bytes("k/2"), bytes("c")));
    var got = await(kv.get(bytes("k/"), GetOption.builder().isPrefix(true).build()));
    assertThat(got.getKvs()).extracting(KeyValue::getValue).containsExactly(bytes("b"), bytes("c"));
    var txn =
        await(
            kv.txn()
                .If(new Cmp(bytes("k/1"), Cmp.Op.EQUAL, CmpTarget.version(2)))
                .Then(Op.put(bytes("k/3"), bytes("d"), PutOption.DEFAULT))
                .Else(Op.get(bytes("k/1"), GetOption.DEFAULT))
                .commit());
    assertThat(txn.isSucceeded()).isTrue();
    assertThat(txn.getPutResponses()).hasSize(1);
    assertThat(await(kv.delete(bytes("k/3"))).getDeleted()).isEqualTo(1);
    GetOption future = GetOption.builder().withRevision(1_000_000).build();
    assertThatThrownBy(() -> await(kv.get(bytes("k/1"), future)))
        .hasMessageContaining("etcdserver: mvcc: required revision is a future revision");
  }

  @Test
  void watches() throws Exception {
    BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();
    long first = await(client.getKVClient().put(bytes("w"), bytes("1"))).getHeader().getRevision();
    WatchOption option = WatchOption.builder().withRevision(first).withPrevKV(true).build();
    try (Watch.Watcher _ =
        client
            .getWatchClient()
            .watch(bytes("w"), option, response -> events.addAll(response.getEvents()))) {
      await(client.getKVClient().put(bytes("w"), bytes("2")));
      await(client.getKVClient().delete(bytes("w")));
      assertThat(next(events).getKeyValue().getModRevision()).isEqualTo(first);
      assertThat(next(events).getPrevKV().getValue()).isEqualTo(bytes("1"));
      assertThat(next(events).getEventType()).isEqualTo(WatchEvent.EventType.DELETE);
    }
  }

  private static WatchEvent next(BlockingQueue<WatchEvent> events) throws InterruptedException {
    WatchEvent event = events.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    assertThat(event).isNotNull();
    return event;
  }

  @Test
  void leasesLocksAndElections() throws Exception {
    Lease leases = client.getLeaseClient();
    long lease = await(leases.grant(600)).getID();
    assertThat(await(leases.keepAliveOnce(lease)).getTTL()).isEqualTo(600);
    Lock locks = client.getLockClient();
    ByteSequence held = await(locks.lock(bytes("lock"), lease)).getKey();
    long other = await(leases.grant(600)).getID();
    CompletableFuture<?> waits = locks.lock(bytes("lock"), other);
    assertThat(await(leases.timeToLive(lease, LeaseOption.builder().withAttachedKeys().build())))
        .satisfies(status -> assertThat(status.getKeys()).contains(held));
    assertThat(waits).isNotDone();
    await(locks.unlock(held));
    await(waits);

    Election elections = client.getElectionClient();
    CampaignResponse won = await(elections.campaign(bytes("e"), lease, bytes("one")));
    assertThat(await(elections.leader(bytes("e"))).getKv().getValue()).isEqualTo(bytes("one"));
    await(elections.proclaim(won.getLeader(), bytes("two")));
    assertThat(await(elections.leader(bytes("e"))).getKv().getValue()).isEqualTo(bytes("two"));
    await(elections.resign(won.getLeader()));
    await(leases.revoke(other));
    await(leases.revoke(lease));
  }

  @Test
  void maintenance() throws Exception {
    assertThat(await(client.getClusterClient().listMember()).getMembers()).hasSize(3);
    var maintenance = client.getMaintenanceClient();
    for (int member = 1; member <= 3; member++) {
      String endpoint = cluster.endpoint(member).toString();
      assertThat(await(maintenance.statusMember(endpoint)).getVersion())
          .isEqualTo(EtcdVersion.SERVER);
      await(maintenance.defragmentMember(endpoint));
    }
    assertThat(await(maintenance.listAlarms()).getAlarms()).isEmpty();
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    assertThat(await(maintenance.snapshot(file)) % 512).isEqualTo(32);
    assertThat(file.size() % 512).isEqualTo(32);
  }
}
