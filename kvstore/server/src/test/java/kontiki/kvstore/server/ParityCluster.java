package kontiki.kvstore.server;

import io.grpc.ManagedChannel;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import kontiki.kvstore.server.watch.WatchLimits;
import kontiki.pki.transport.TlsIdentity;

/**
 * One of the two clusters in a parity test: Debian's etcd or this store. Members are numbered from
 * 1. Both clusters use the same certificates.
 */
public interface ParityCluster extends AutoCloseable {
  /** The etcd 3.7 program to compare with, instead of Debian's 3.4. */
  Optional<String> NEWER_ETCD = Optional.ofNullable(System.getenv("ETCD37"));

  /** The progress notification interval for idle watchers. */
  Duration PROGRESS_INTERVAL = Duration.ofMillis(300);

  int size();

  boolean isEtcd();

  URI endpoint(int member);

  /** Returns a channel to the member. The cluster closes it. */
  ManagedChannel channel(int member);

  /** Stops the member immediately. */
  void stop(int member) throws InterruptedException;

  /** Returns the members that have not been stopped, in order. */
  List<Integer> running();

  TlsIdentity identity();

  /** Runs etcdctl and returns its stdout and stderr. */
  String etcdctl(String endpoint, String input, String... words)
      throws IOException, InterruptedException;

  @Override
  void close();

  /** Waits for a condition, long enough for a busy host; fails on timeout. */
  static void await(String what, BooleanSupplier condition) throws InterruptedException {
    TestCluster.await(what, condition);
  }

  /** Two clusters, etcd's first. */
  record Pair(TestCluster cluster, ParityCluster etcd, ParityCluster store)
      implements AutoCloseable {
    public static Pair start(Path directory, int members) throws IOException, InterruptedException {
      WatchLimits usual = WatchLimits.DEFAULT;
      TestCluster cluster =
          new TestCluster(directory, members)
              .with(
                  new WatchLimits(
                      usual.queuedChanges(),
                      usual.streamBufferBytes(),
                      usual.totalBufferBytes(),
                      usual.catchUpBytes(),
                      usual.fragmentBytes(),
                      PROGRESS_INTERVAL));
      EtcdParityCluster etcd = EtcdParityCluster.start(directory.resolve("etcd"), cluster, members);
      try {
        cluster.startAll();
      } catch (RuntimeException | InterruptedException e) {
        etcd.close();
        cluster.close();
        throw e;
      }
      return new Pair(cluster, etcd, new StoreParityCluster(cluster, members));
    }

    public List<ParityCluster> both() {
      return List.of(etcd, store);
    }

    @Override
    public void close() {
      etcd.close();
      store.close();
    }
  }
}
