package kontiki.kvstore.cli;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import kontiki.base.cli.BackupRecord;
import kontiki.base.cli.DataLoss;
import kontiki.base.cli.DataLoss.Item;
import kontiki.base.cli.DataLoss.LastBackup;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.RangeSize;
import kontiki.kvstore.api.pb.KVGrpc;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.cli.direct.ClientTlsConfig;

/**
 * Asks before a command destroys keys that its user may not have meant. Unlike etcdctl, {@code kv}
 * finds the credentials of this host's cluster by itself, so a script that was written for another
 * datastore can reach the cluster's API objects. Other requests are sent without a question.
 *
 * @param yes whether the user gave {@code --yes}
 */
record KeyLossGuard(AbstractKvCommand command, boolean yes) {
  static final String YES_HELP = "Do not ask before changing the objects of this host's cluster.";

  private static final String OBJECTS = "/registry/";

  /** Asks if any of the ranges has API objects of this host's cluster. */
  void confirmWrites(List<KeyRange> ranges) throws IOException {
    if (!usesClusterCredentials()) {
      return;
    }
    List<KeyRange> objects =
        ranges.stream().flatMap(range -> objectsIn(range).stream()).distinct().toList();
    confirm(objects, "API objects, below " + OBJECTS);
  }

  /** Asks in any datastore that has keys. */
  void confirmAllKeys() throws IOException {
    confirm(List.of(KeyRange.all()), "all that it has");
  }

  /** Asks before the history of this host's cluster is compacted. */
  void confirmCompaction(long revision) throws IOException {
    if (usesClusterCredentials()) {
      String history = "the history before revision " + revision + ", which 'ctl undo' uses";
      loss(new Item(history)).confirm(yes, command.err());
    }
  }

  private void confirm(List<KeyRange> ranges, String what) throws IOException {
    long count = ranges.stream().mapToLong(this::count).sum();
    if (count > 0) {
      String keys = count == 1 ? "1 key" : count + " keys";
      loss(new Item(keys + ": " + what, size(ranges))).confirm(yes, command.err());
    }
  }

  private OptionalLong size(List<KeyRange> ranges) {
    try (var store = command.connection().open()) {
      return RangeSize.measure(
          ranges, page -> store.call(KVGrpc.getRangeMethod(), page), DataLoss.MEASURING_TIMEOUT);
    }
  }

  private DataLoss loss(Item item) throws IOException {
    String endpoints =
        command.connection().endpoints().stream()
            .map(URI::toString)
            .collect(Collectors.joining(","));
    if (!usesClusterCredentials()) {
      return new DataLoss("the datastore at " + endpoints, List.of(item), LastBackup.UNKNOWN);
    }
    Path directory = command.options().dataDirectory();
    return new DataLoss(
        "the cluster in %s, at %s".formatted(directory, endpoints),
        List.of(item),
        BackupRecord.lastBackup(directory));
  }

  /** A client certificate that no flag has named is that of this host's cluster. */
  private boolean usesClusterCredentials() {
    ClientTlsConfig certificates = command.connection().certificates();
    return command.options().cert() == null && certificates != null && certificates.cert() != null;
  }

  /** Returns the part of a range that is below {@link #OBJECTS}. */
  static Optional<KeyRange> objectsIn(KeyRange range) {
    KeyRange objects = KeyRange.prefix(OBJECTS);
    if (range.isSingle()) {
      return Optional.of(range).filter(single -> objects.contains(single.key()));
    }
    ByteString start =
        KeyRange.compare(range.key(), objects.key()) > 0 ? range.key() : objects.key();
    boolean endsWithin = !range.isUnbounded() && KeyRange.compare(range.end(), objects.end()) < 0;
    return Optional.of(new KeyRange(start, endsWithin ? range.end() : objects.end()))
        .filter(overlap -> !overlap.isEmpty());
  }

  private long count(KeyRange range) {
    var request =
        RangeRequest.newBuilder().setKey(range.key()).setRangeEnd(range.end()).setCountOnly(true);
    return command.call(KVGrpc.getRangeMethod(), request.build()).getCount();
  }
}
