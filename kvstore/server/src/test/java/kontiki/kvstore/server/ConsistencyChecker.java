package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.HashKVRequest;
import kontiki.kvstore.api.pb.RangeRequest;

/**
 * Checks the invariants that hold after any failure: no acknowledged write is lost, and all members
 * agree.
 */
final class ConsistencyChecker {
  private static final Duration DEADLINE = Duration.ofSeconds(30);

  private ConsistencyChecker() {}

  /**
   * Asserts that every running member has the acknowledged keys and the same history. Writers may
   * keep running.
   */
  static void check(ProcessCluster cluster, Collection<String> acknowledged) {
    List<String> before = List.copyOf(acknowledged);
    long revision = 0;
    int hash = 0;
    for (int member : cluster.runningMembers()) {
      try (KvClient client = cluster.client(List.of(member), DEADLINE)) {
        // Avoids containsAll(), which scans all keys for each key.
        Set<String> lost = new HashSet<>(before);
        lost.removeAll(keys(client));
        assertThat(lost).as("acknowledged keys missing from m%d", member).isEmpty();
        if (revision == 0) {
          revision = client.range(KeyRange.single("none")).getHeader().getRevision();
          hash = hash(client, revision);
        } else {
          assertThat(hash(client, revision))
              .as("hash of revision %d on m%d", revision, member)
              .isEqualTo(hash);
        }
      }
    }
  }

  private static Set<String> keys(KvClient client) {
    RangeRequest all =
        RangeRequest.newBuilder()
            .setKey(KeyRange.prefix("w/").key())
            .setRangeEnd(KeyRange.prefix("w/").end())
            .setKeysOnly(true)
            .build();
    return client.range(all).getKvsList().stream()
        .map(kv -> kv.getKey())
        .map(ByteString::toStringUtf8)
        .collect(Collectors.toSet());
  }

  private static int hash(KvClient client, long revision) {
    return client
        .maintenance()
        .hashKV(HashKVRequest.newBuilder().setRevision(revision).build())
        .getHash();
  }
}
